#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/api/lots/auction_page.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/input.h"

namespace gavel::auction {

// {"auctions": […]} in order of creation, from the book and the archive, and for all pages but the
// last one "next", the `after` of the next page. A sale's lots are in catalogue order; other
// searches leave out the archive. Throws HTTPError 400 if `after` is no auction, 404 for an unknown
// sale, and 503 if the archive cannot be read now. Borrows the house.
// REQUIRES: !query.has_filters()
Task<Response> auction_list_response(AuctionHouse* house, AuctionListQuery query,
                                     ListReader reader);

// The lots of the sale that have left the book, at most `most` from this position in its catalogue.
std::vector<AuctionId> archived_lots(const AuctionBook& book, const Sale& sale,
                                     std::size_t first = 0, std::size_t most = SIZE_MAX);
using ArchiveReader = std::function<std::vector<LeftAuction>(Archive&)>;
ArchiveReader reader_of(std::vector<AuctionId> ids);
// The result of AuctionHouse::read_archive(). Throws HTTPError 503 if there is none.
Task<std::vector<LeftAuction>> left_auctions(AuctionHouse* house, ArchiveReader read);
// Passes each of these archived lots to `visit`, which runs on another thread for most of them and
// can see a lot twice. Then calls `then` on the loop, with false if the archive cannot be read now.
void visit_archived(AuctionHouse& house, std::vector<AuctionId> ids,
                    const std::function<void(const Auction&)>& visit,
                    const std::function<void(bool)>& then);

// The auction after which a list continues, from the archive if necessary; null if `after` is
// nothing. It is valid until the caller suspends. Throws HTTPError 400 if there is no such auction,
// and 503 if it cannot be read now.
Task<const Auction*> last_listed(AuctionHouse* house, std::optional<AuctionId> after);

}  // namespace gavel::auction
