#pragma once

#include "common/runtime/task.h"
#include "services/auction/api/lots/auction_page.h"
#include "services/auction/house/auction_house.h"

namespace gavel::auction {

// Like auction_list_response(), for a query that has_filters(). It reads the indexes of the book
// and of the archive (house/lot_terms.h), so its time hardly depends on the number of lots. A
// search for words leaves out the archive. Also throws HTTPError 401 for an anonymous caller who
// asks for a reference.
Task<Response> filtered_list_response(AuctionHouse* house, AuctionListQuery query,
                                      ListReader reader);

}  // namespace gavel::auction
