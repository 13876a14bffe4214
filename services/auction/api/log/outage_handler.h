#pragma once

#include <memory>

#include "common/http/json_request_handler.h"
#include "services/auction/api/submitter.h"

namespace gavel::auction {

// The routes about outages (house/outage_watch.h), for other services:
//
//     POST /outage/gateway   a gateway reports that it runs, and gets {next_ms}
//     GET /outage            {outage: {from, until, extended, overdue}}; null if the lots that the
//                            last one has moved are over, or an operator has dismissed it
//
// Loop thread only; borrows the submitter.
std::unique_ptr<JSONRequestHandler> outage_handler(Submitter& submitter);

}  // namespace gavel::auction
