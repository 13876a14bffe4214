#pragma once

#include <string>

#include "common/http/response.h"

namespace gavel::gateway {

// Turns the `Location` of a new resource, which a service sends as its internal path, into the
// public path.
void add_location(Response& response);

// Turns the next_header of a page into a `Link` to the next page (RFC 8288): `target`, the URL of
// this page, with another `after`. An empty header marks the last page.
void add_link(Response& response, const std::string& target);

// For a page of a list. If the service has not sent next_header, this takes the header from the
// page's member `next`.
Response with_next_page(Response page);

}  // namespace gavel::gateway
