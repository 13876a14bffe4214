#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/book/command.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"

// Requests and answers about lots after the end of their auctions. The functions `read_...` throw
// HTTPError 400.
namespace gavel::auction {

// `{"auctions": ["17", …], "paid": true, "collected": true}`, with at least one of the marks, and
// perhaps `bidder`.
MarkSettlement read_marks(const nlohmann::json& object);

// How long an offer is valid: the member `seconds`, or its default.
std::int64_t read_offer_seconds(const nlohmann::json& object);

struct SettlementQuery {
    std::optional<std::string> bidder = {};  // only the lots that this bidder has won or can accept
    std::optional<SaleId> sale_id = {};      // only its lots
    std::optional<AuctionId> after = {};     // the last lot of the page before
    std::size_t limit = limits::max_settlement_page;
    bool is_public = false;  // the lots of sales are shown without their invoices
    // Adds "debts": [{"bidder", "sale_id", "sale_name", "currency", "owed"}], the open invoices
    // without lots.
    bool has_debts = false;
    AccessMode mode = AccessMode::open;  // decides whether case matters in free names
};

// {"winners": [{"bidder", "lots": […], "sums": [{"currency", "total", "owed"}]}], "next"}. The
// lots of a winner can continue on the next page, and the sums are those of the listed lots. Lots
// that have bids but no winner are in a row without bidder. With SettlementQuery::bidder the object
// also has the lots that the bidder can accept, as `offers`, and no lot has a `next_offer`.
// `now_us` is log time; `archived` has the auctions that have left the book and come next.
std::string settlement_page(const LiveBook& live, const SalesWithLedgers& sales,
                            const SettlementQuery& query, const SettlementIndex::Place& start,
                            std::int64_t now_us,
                            const std::map<SettlementIndex::Place, Auction>& archived = {});
// The place after which the page starts. `last` is the auction SettlementQuery::after, or null.
SettlementIndex::Place start_of(const SettlementQuery& query, const Auction* last);

// That page, with the auctions that have left the book. Throws HTTPError 400 if `after` is no
// auction, 404 for an unknown sale, and 503 if the archive cannot be read now. Borrows the house.
Task<Response> settlement_response(AuctionHouse* house, SettlementQuery query);

}  // namespace gavel::auction
