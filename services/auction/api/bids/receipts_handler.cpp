#include <memory>
#include <utility>

#include "common/base/json_writer.h"
#include "common/base/signature.h"
#include "common/http/server/client_limits.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/proofs/bid_receipt.h"
#include "services/auction/proofs/receipt_writer.h"
#include "services/contract/bidder_tokens.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t pause_between_pieces_ms = 1;

// Signed bid receipts, and the keys that sign them.
class ReceiptsHandler : public SubjectHandler {
  public:
    explicit ReceiptsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/auctions/<auction_id>/receipt", internal(AnsweredBy::leader),
              &ReceiptsHandler::read_receipt);
        route("GET", "/log/keys", internal(AnsweredBy::any_node), &ReceiptsHandler::list_keys);
        route("POST", "/log/keys", internal(AnsweredBy::leader), &ReceiptsHandler::replace_key);
    }

  private:
    // ---- Keys -----------------------------------------------------------------------------------

    Response keys_response(int status) const {
        return object_response(status, [this](JSONObject& out) {
            JSONList list = out.list("keys");
            const auto& keys = book().receipt_keys();
            for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
                JSONObject members = list.object();
                members.text("fingerprint", key->signer().fingerprint());
                members.text("public_key", key->signer().public_key());
                members.time("since", key->since_us());
            }
        });
    }

    Response list_keys(const JSONRequest&) { return keys_response(200); }

    void replace_key(const JSONRequest& request, const Responder& respond) {
        const auto render = [this](const Outcome& outcome) -> Response {
            if (outcome.code == OutcomeCode::ignored) {
                return JSONResponse::error(409, "the house already has " +
                                                    std::to_string(limits::max_receipt_keys) +
                                                    " keys, and can keep no more");
            }
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            Response response = keys_response(201);
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        submitter_.submit(request, AddReceiptKey{true}, render, respond);
    }

    // ---- Receipts -------------------------------------------------------------------------------

    // All names under which the caller may have bid. They come from the credentials, so nobody can
    // request the receipt of another bidder.
    std::vector<std::string> names_of(const CallingAccount& caller,
                                      const JSONRequest& request) const {
        std::vector<std::string> names;
        if (caller.number != house_account) {
            for (const AccountNumber number : book().accounts().numbers_of(caller.number)) {
                names.push_back(name_of_account(number));
            }
            return names;
        }
        if (caller.role) throw HTTPError(403, "a receipt is for the bidder's own account only");
        if (submitter_.mode() != AccessMode::tokens) throw unauthorized(account_needed_message);
        if (request.caller().name.empty()) throw token_refusal(request.caller());
        return {request.caller().name};
    }

    Task<Response> read_receipt(JSONRequest request) {
        require_caught_up(house_);
        const CallingAccount caller = caller_of(request);
        std::vector<std::string> names = names_of(caller, request);
        const AuctionId id = auction_id_of(request);
        name_account(caller, request);
        const Auction* const auction = house_.live().find(id);
        if (auction == nullptr) throw HTTPError(404, "auction not found");
        if (!auction->journal.is_kept()) {
            throw HTTPError(
                404, "this auction has no proof, because it was created before Gavel kept proofs");
        }
        // All guests in a hall share one IP address, so the limit is per account where there is
        // one.
        const FairShare::Place place =
            drafts_.take(caller.role ? caller.name() : client_of(request));
        if (place == nullptr) {
            co_return JSONResponse::unavailable("too many receipts are being made, try again");
        }
        const auto& generations = book().generations();
        ReceiptWriter writer(*auction, std::move(names), house_.log_id(),
                             generations.empty() ? "" : generations.rbegin()->second);
        const auto archived = house_.live().archived(id);  // null if the lot is in the book
        // There is no key yet if the house has logged no command since an old backup was restored,
        // so add one first.
        if (book().receipt_keys().empty()) {
            const AddReceiptKey first_key{};
            const LogResult added = co_await submit_command(house_, first_key);
            if (!added.outcome) co_return answer_for(added.error);
        }
        // A long journal is read in pieces, so that the event loop can serve bids in between.
        while (true) {
            const Auction* lot = book().find(id);
            if (lot == nullptr && archived != nullptr) lot = &archived->auction;
            if (lot == nullptr || book().receipt_keys().empty()) {
                co_return JSONResponse::unavailable("the receipt cannot be made now");
            }
            writer.read_piece(*lot);
            if (writer.finished()) break;
            co_await pause_ms(house_.scheduler(), pause_between_pieces_ms);
        }
        if (!writer.has_bids()) throw HTTPError(404, "you have no bid on this lot");
        const SigningKey& key = book().receipt_keys().back().signer();
        co_return JSONResponse::rendered(200, signed_receipt(writer.statement(), key));
    }

    FairShare drafts_{limits::max_long_responses};
};

}  // namespace

std::unique_ptr<SubjectHandler> receipts_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<ReceiptsHandler>(parts);
}

}  // namespace gavel::auction
