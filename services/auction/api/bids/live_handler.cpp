#include <utility>

#include "common/base/json_writer.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/lot_json/live_json.h"

namespace gavel::auction {
namespace {

// The acts of a live sale's clerk, and the bids that came after the hammer.
class LiveHandler : public SubjectHandler {
  public:
    explicit LiveHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/auctions/<auction_id>/live", internal(AnsweredBy::leader),
              &LiveHandler::take_act);
        route("GET", "/auctions/<auction_id>/live", internal(AnsweredBy::leader),
              &LiveHandler::read_late_bid);
    }

  private:
    void take_act(const JSONRequest& request, const Responder& respond) {
        ActLive act = read_live_act(request.object());
        act.auction_id = auction_id_of(request);
        Render render = [this, lean = request.prefers_minimal()](const Outcome& outcome) {
            return with_present_lot(outcome, lean);
        };
        submitter_.submit(request, std::move(act), std::move(render), respond);
    }

    // Responds with the lot's current state, even after a refusal or a repeated request, because
    // the clerk needs that state for the next act.
    Response with_present_lot(Outcome outcome, bool lean) const {
        const auto lot = house_.live().document(outcome.auction_id);
        if (lot == nullptr) return answer_for(outcome, nullptr, 200, lean);
        outcome.bid_count = lot->current().bid_count;
        if (outcome.code == OutcomeCode::accepted) outcome.status = lot->status();
        Response response = answer_for(outcome, lot.get(), 200, lean);
        if (response.status != 409) return response;
        std::string body;
        {
            JSONObject members(body);
            members.text("error", outcome.code == OutcomeCode::over_limit
                                      ? "the price exceeds this bidder's limit: add force to sell"
                                      : refusal_text(outcome));
            members.text("code", response.headers.find(error_header).value_or(""));
            lot->append_json(members.begin("auction"), lot->current(), lean);
        }
        response.body = std::move(body);
        return response;
    }

    Response read_late_bid(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        const Auction* const auction = house_.live().find(auction_id_of(request));
        if (auction == nullptr) throw HTTPError(404, "auction not found");
        const LateBids::Late* const late = submitter_.late_bids().find(*auction);
        return object_response(200, [late](JSONObject& out) {
            if (late == nullptr) return out.null("late_bid");
            JSONObject bid = out.object("late_bid");
            bid.text("bidder", late->bidder);
            bid.money("amount", late->amount);
        });
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> live_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<LiveHandler>(parts);
}

}  // namespace gavel::auction
