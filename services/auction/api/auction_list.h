#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "common/http/response.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/input.h"

namespace gavel::auction {

// {"auctions": […]} in order of creation, from the book and the archive, and for all pages but the
// last one "next", the `after` of the next page. A sale's lots are in catalogue order; other
// searches leave out the archive. 400 if `after` is no auction; 404 for an unknown sale; 503 if the
// archive cannot be read now. Borrows the house.
void answer_with_auctions(AuctionHouse& house, const AuctionListQuery& query,
                          const Responder& respond);

// The lots of the sale that have left the book, at most `most` from this position in its catalogue.
std::vector<AuctionId> archived_lots(const AuctionBook& book, const Sale& sale,
                                     std::size_t first = 0, std::size_t most = SIZE_MAX);
// For AuctionHouse::read_archive().
std::function<std::vector<LeftAuction>(Archive&)> reader_of(std::vector<AuctionId> ids);
// Passes each of these archived lots to `visit`, which runs on another thread for most of them and
// can see a lot twice. Then calls `then` on the loop, with false if the archive cannot be read now.
void visit_archived(AuctionHouse& house, std::vector<AuctionId> ids,
                    const std::function<void(const Auction&)>& visit,
                    const std::function<void(bool)>& then);

// For a list that continues after an auction: reads it, from the archive if necessary, and passes
// it to `then`, which may use it until it returns. Passes null if `after` is nothing. Answers with
// 400 or 503 if there is no such auction or it cannot be read.
void when_found(AuctionHouse& house, std::optional<AuctionId> after, const Responder& respond,
                const std::function<void(const Auction* last)>& then);

}  // namespace gavel::auction
