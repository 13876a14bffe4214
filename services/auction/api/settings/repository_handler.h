#pragma once

#include <memory>

namespace gavel {
class JSONRequestHandler;
}

namespace gavel::auction {

class AuctionHouse;

// The routes by which the process that makes the off-site copies reports what the repository
// contains (services/backup/schedule/off_site_listing.h):
//
//     GET    /house_setup/repository   {is_in_use, ticket}; unless the ticket is 0, the house waits
//                                      for a listing
//     PUT    /house_setup/repository   takes {ticket, successors, left_out?, passed_over_at}, the
//                                      result of a listing; returns the log's {index} after it
//     DELETE /house_setup/repository   the house has no repository
//
// Loop thread only; borrows the house.
std::unique_ptr<JSONRequestHandler> repository_handler(AuctionHouse& house);

}  // namespace gavel::auction
