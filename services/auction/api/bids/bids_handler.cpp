#include <utility>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/bids/ceiling.h"
#include "services/auction/api/subject_handler.h"
#include "services/contract/api/request_check.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

PlaceBid read_place_bid(const JSONRequest& request) {
    const AuctionId id = auction_id_of(request);
    try {
        auto usual = read_usual_bid(request.body(), request.caller());
        if (!usual) {
            static const auto& operation =
                api::operation_at("POST", "/api/auctions/<auction_id>/bid");
            api::check_request(operation, request, api::Checked::body);
        }
        auto [bidder, amount, is_maximum] =
            usual ? *std::move(usual) : read_bid(request.object(), request.caller());
        return {id, std::move(bidder), amount, is_maximum};
    } catch (const AbsentValue& absent) {
        // The API contract (tests/contract/examples.json) requires this error text for both fields.
        if (absent.field() == "bidder" || absent.field() == "amount")
            throw invalid_field(absent.field(), "invalid bid");
        throw;
    }
}

BulkItem read_item(const nlohmann::json& item, const Caller& caller, PlaceBids& bids) {
    static const nlohmann::json empty = nlohmann::json::object();
    const auto& object = item.is_object() ? item : empty;
    const auto bidder = object.find("bidder");
    const auto amount = object.find("amount");
    BulkItem read;
    read.bidder_json = bidder != object.end() ? json_text(*bidder) : "\"\"";
    read.amount_json = amount != object.end() ? json_text(*amount) : "null";
    try {
        auto bid = read_bid(object, caller);
        if (!bid.bidder.empty() && normalize_name(bid.bidder).empty()) {
            throw bad_request("bidder is required");
        }
        bid.amount.notation = Money::Notation::decimal;
        bids.offers.push_back({std::move(bid.bidder), bid.amount, bid.is_maximum});
    } catch (const HTTPError& refusal) {
        read.refusal = refusal.what();
    }
    return read;
}

// Bids, purchases and retractions.
class BidsHandler : public SubjectHandler {
  public:
    explicit BidsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/auctions/<auction_id>/bid", internal(AnsweredBy::leader),
              &BidsHandler::place_bid);
        route("POST", "/auctions/<auction_id>/bids/bulk", internal(AnsweredBy::leader),
              &BidsHandler::place_bids);
        route("POST", "/auctions/<auction_id>/buy_now", internal(AnsweredBy::leader),
              &BidsHandler::buy_now);
        route("POST", "/auctions/<auction_id>/retract", internal(AnsweredBy::leader),
              &BidsHandler::retract);
    }

  private:
    void place_bid(const JSONRequest& request, const Responder& respond) {
        submitter_.submit(request, read_place_bid(request), submitter_.render_auction(request, 200),
                          respond);
    }

    void place_bids(const JSONRequest& request, const Responder& respond) {
        // If the id is not a number, each bid in the list is refused with "auction not found".
        PlaceBids bids;
        bids.auction_id = parse_id(request.path_parameter("auction_id")).value_or(0);
        const auto& list = read_bulk_bids(request.object());
        auto items = std::make_shared<std::vector<BulkItem>>();
        items->reserve(list.size());
        for (const auto& item : list) items->push_back(read_item(item, request.caller(), bids));
        submitter_.submit(
            request, std::move(bids),
            [this, items, lean = request.prefers_minimal()](const Outcome& outcome) {
                return bulk_answer_for(house_.scheduler(), house_.live().document(outcome), outcome,
                                       std::move(*items), lean);
            },
            respond);
    }

    void buy_now(const JSONRequest& request, const Responder& respond) {
        BuyNow purchase{auction_id_of(request), read_bidder(request.object(), request.caller()),
                        read_ceiling(request.object())};
        submitter_.submit(request, std::move(purchase), submitter_.render_auction(request, 200),
                          respond);
    }

    void retract(const JSONRequest& request, const Responder& respond) {
        RetractBids bids{auction_id_of(request), read_bidder(request.object(), request.caller())};
        submitter_.submit(request, std::move(bids), submitter_.render_auction(request, 200),
                          respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> bids_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<BidsHandler>(parts);
}

}  // namespace gavel::auction
