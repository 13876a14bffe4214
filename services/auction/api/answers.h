#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "services/auction/book/command.h"
#include "services/auction/book/public_clock.h"
#include "services/auction/book/tables/transaction_table.h"
#include "services/contract/auction_document.h"

// HTTP answers. They follow from the outcome and the auction alone, so a repeated request gets the
// first answer again, at any later time.
namespace gavel::auction {

inline constexpr auto no_sale_message = "sale not found";
inline constexpr auto no_payment_message = "the sale has no such payment, refund or payout";

// The answer to a command about one auction. `document` may be null only if the outcome has no
// auction. `lean` leaves out the bids.
Response answer_for(const Outcome& outcome, const AuctionDocument* document, int success_status,
                    bool lean);

// A bid of a bulk request, as the answer repeats it.
struct BulkItem {
    std::string bidder_json;  // any JSON value
    std::string amount_json;  // any JSON value
    std::string refusal;      // the error in the input; "": the bid is part of the command
};

// The answer to a bulk request: 200 if a bid was accepted, else 409. The result of each accepted
// bid has the auction with all bids so far, so a long answer is rendered while the client reads it.
// `document` may be null only if the outcome has no auction. Borrows the scheduler.
Response bulk_answer_for(Scheduler& scheduler, std::shared_ptr<const AuctionDocument> document,
                         const Outcome& outcome, std::vector<BulkItem> items, bool lean);

// The answer to a command without an outcome.
Response answer_for(SubmitError refusal);
// The auction that the path names. Throws HTTPError 404 if that is no id.
AuctionId auction_id_of(const JSONRequest& request);
// When an auction that has left the book is needed, and the archive cannot be read.
Response archive_unavailable();

// The error text of the outcome; "" if it is no refusal.
std::string_view refusal_text(const Outcome& outcome);

// The name of the auction service among a transaction's participants.
inline constexpr const char* own_participant_name = "auction_service";
// The reason for the abort of a transaction whose action has succeeded without an effect.
inline constexpr const char* no_change_reason = "there was nothing to change";

// A transaction for operators: `id`, `kind`, `auction_id`, `name`, `state` (PENDING, COMMIT or
// ABORT), `votes`, `acknowledged`, `reason`, `refused_by`, the times `started`,
// `deadline`, `decided` and `finished`, and `position`, before which the next page of a list
// continues.
nlohmann::json transaction_json(const std::string& id, const TransactionTable::Entry& entry,
                                const PublicClock& clock);

}  // namespace gavel::auction
