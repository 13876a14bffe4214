#include <memory>
#include <utility>

#include "common/base/json_writer.h"
#include "common/base/signature.h"
#include "common/http/server/client_limits.h"
#include "common/runtime/lifetime.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/proofs/bid_receipt.h"
#include "services/auction/proofs/receipt_writer.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t pause_between_pieces_ms = 1;

class ReceiptsHandler : public JSONRequestHandler {
  public:
    explicit ReceiptsHandler(Submitter& submitter)
        : JSONRequestHandler("auction_service"), house_(submitter.house()), submitter_(submitter) {
        route("GET", "/auctions/<auction_id>/receipt", internal(AnsweredBy::leader),
              &ReceiptsHandler::read_receipt);
        route("GET", "/log/keys", internal(AnsweredBy::any_node), &ReceiptsHandler::list_keys);
        route("POST", "/log/keys", internal(AnsweredBy::leader), &ReceiptsHandler::replace_key);
    }

  private:
    // A receipt whose journal is being read.
    struct Draft {
        AuctionId id = 0;
        ReceiptWriter writer;
        std::shared_ptr<const ArchivedAuction> archived;  // null if the lot is in the book
        FairShare::Place place;
        Responder respond;
    };

    const AuctionBook& book() const { return house_.live().book(); }

    // ---- Keys -----------------------------------------------------------------------------------

    Response keys_response(int status) const {
        std::string body = R"({"keys":[)";
        const auto& keys = book().receipt_keys();
        for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
            JSONObject members(body);
            members.text("fingerprint", key->signer().fingerprint());
            members.text("public_key", key->signer().public_key());
            members.time("since", key->since_us());
        }
        return JSONResponse::rendered(status, body + "]}");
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
        const auto& proved_name = submitter_.name_check().proved_name;
        const bool has_tokens = proved_name && submitter_.mode() == AccessMode::open;
        std::string name = has_tokens ? proved_name(request) : "";
        if (name.empty()) {
            throw unauthorized(has_tokens ? "a signed receipt needs the bidder's token: send "
                                            "Authorization: Bearer TOKEN"
                                          : account_needed_message);
        }
        names.push_back(std::move(name));
        return names;
    }

    void read_receipt(const JSONRequest& request, const Responder& unnamed) {
        if (const SubmitError missing = house_.not_caught_up(); missing != SubmitError::none) {
            return unnamed(answer_for(missing));
        }
        const CallingAccount caller =
            find_account(request.caller(), book().accounts(), house_.clock().now_us());
        std::vector<std::string> names = names_of(caller, request);
        const AuctionId id = auction_id_of(request);
        const Responder respond = naming_account(caller, unnamed);
        const Auction* const auction = house_.live().find(id);
        if (auction == nullptr) return respond(JSONResponse::error(404, "auction not found"));
        if (!auction->journal.is_kept()) {
            return respond(JSONResponse::error(
                404, "this auction has no proof, because it was created before Gavel kept proofs"));
        }
        // All guests in a hall share one IP address, so the limit is per account where there is
        // one.
        auto place = drafts_.take(caller.role ? caller.name() : client_of(request));
        if (place == nullptr) {
            return respond(
                JSONResponse::unavailable("too many receipts are being made, try again"));
        }
        const auto& generations = book().generations();
        ReceiptWriter writer(*auction, std::move(names), house_.log_id(),
                             generations.empty() ? "" : generations.rbegin()->second);
        const auto draft = std::make_shared<Draft>(
            Draft{id, std::move(writer), house_.live().archived(id), std::move(place), respond});
        if (!book().receipt_keys().empty()) return continue_draft(draft);
        // There is no key yet if the house has logged no command since its upgrade, so add one
        // first.
        house_.submit({.action = AddReceiptKey{}},
                      lifetime_.guard([this, draft](SubmitError refusal, const Outcome* outcome) {
                          if (outcome == nullptr) return draft->respond(answer_for(refusal));
                          continue_draft(draft);
                      }));
    }

    // A long journal is read in pieces, so that the event loop can serve bids in between.
    void continue_draft(const std::shared_ptr<Draft>& draft) {
        const Auction* auction = book().find(draft->id);
        if (auction == nullptr && draft->archived != nullptr) auction = &draft->archived->auction;
        if (auction == nullptr || book().receipt_keys().empty()) {
            return draft->respond(JSONResponse::unavailable("the receipt cannot be made now"));
        }
        draft->writer.read_piece(*auction);
        if (!draft->writer.finished()) {
            house_.scheduler().call_after_ms(
                pause_between_pieces_ms, lifetime_.guard([this, draft] { continue_draft(draft); }));
            return;
        }
        if (!draft->writer.has_bids()) {
            return draft->respond(JSONResponse::error(404, "you have no bid on this lot"));
        }
        const SigningKey& key = book().receipt_keys().back().signer();
        draft->respond(JSONResponse::rendered(200, signed_receipt(draft->writer.statement(), key)));
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    FairShare drafts_{limits::max_long_responses};
    Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> receipts_handler(Submitter& submitter) {
    return std::make_unique<ReceiptsHandler>(submitter);
}

}  // namespace gavel::auction
