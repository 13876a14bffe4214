#include <algorithm>
#include <utility>

#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/reserve_warning.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/api/settlements.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/json/sale_input.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

Money price_of_last_offer(const Auction& lot) {
    const bool has_offer = lot.settlement && !lot.settlement->offers.empty();
    return has_offer ? lot.settlement->offers.back().price : Money();
}

Money price_of_copy(const Auction& copy) {
    return copy.starting_bid;
}

class SettlementHandler : public JSONRequestHandler {
  public:
    explicit SettlementHandler(Submitter& submitter)
        : JSONRequestHandler("auction_service"), house_(submitter.house()), submitter_(submitter) {
        route("POST", "/auctions/<auction_id>/offer", internal(AnsweredBy::leader),
              &SettlementHandler::offer_lot);
        route("POST", "/auctions/<auction_id>/offer/accept", internal(AnsweredBy::leader),
              &SettlementHandler::answer_lot_offer<true>);
        route("POST", "/auctions/<auction_id>/offer/decline", internal(AnsweredBy::leader),
              &SettlementHandler::answer_lot_offer<false>);
        route("POST", "/auctions/<auction_id>/corrections", internal(AnsweredBy::leader),
              &SettlementHandler::correct);
        route("POST", "/auctions/<auction_id>/copies", internal(AnsweredBy::leader),
              &SettlementHandler::copy_lot);
        route("POST", "/settlement", internal(AnsweredBy::leader),
              &SettlementHandler::mark_settlement);
        route("GET", "/settlement", internal(AnsweredBy::any_node),
              &SettlementHandler::list_settlement);
    }
    ~SettlementHandler() override { *alive_ = false; }

  private:
    void offer_lot(const JSONRequest& request, const Responder& respond) {
        const AuctionId id = auction_id_of(request);
        OfferLot offer{id, read_bidder(request.object()),
                       read_seconds(request.object(), limits::max_lot_offer_seconds,
                                    limits::lot_offer_seconds)};
        if (const auto price = Fields(request.object()).find("price")) offer.price = price->money();
        if (recall({id}, request, offer, respond)) return;
        submitter_.submit(request, offer,
                          with_reserve_warning(house_, request, price_of_last_offer,
                                               submitter_.render_auction(request, 200)),
                          respond);
    }

    void copy_lot(const JSONRequest& request, const Responder& respond) {
        const Fields fields(request.object());
        CopyLot copy{auction_id_of(request), read_bidder(request.object())};
        if (const auto price = fields.find("price")) copy.price = price->money();
        if (const auto force = fields.find("force")) copy.force = force->flag();
        if (const auto offer = fields.find("offer"); offer && offer->flag()) {
            copy.offer_seconds = read_seconds(request.object(), limits::max_lot_offer_seconds,
                                              limits::lot_offer_seconds);
        } else if (fields.find("seconds")) {
            throw invalid_field("seconds", "seconds is allowed only with offer: true");
        }
        if (recall({copy.auction_id}, request, copy, respond)) return;
        submitter_.submit(request, copy,
                          with_reserve_warning(house_, request, price_of_copy,
                                               submitter_.render_auction(request, 201)),
                          respond);
    }

    template <bool accepts>
    void answer_lot_offer(const JSONRequest& request, const Responder& respond) {
        const AuctionId id = auction_id_of(request);
        submitter_.submit(
            request, AnswerLotOffer{id, read_bidder(request.object(), request.caller()), accepts},
            submitter_.render_auction(request, 200), respond);
    }

    void correct(const JSONRequest& request, const Responder& respond) {
        const AuctionId id = auction_id_of(request);
        CorrectAuction correction = read_correction(request.object());
        correction.auction_id = id;
        if (recall({id}, request, correction, respond)) return;
        Render render = submitter_.render_auction(request, 200);
        if (correction.kind == CorrectionKind::award) {
            render = with_reserve_warning(house_, request, hammer_price, std::move(render));
        }
        submitter_.submit(request, std::move(correction), std::move(render), respond);
    }

    void mark_settlement(const JSONRequest& request, const Responder& respond) {
        const MarkSettlement marks = read_marks(request.object());
        if (recall(marks.auctions, request, marks, respond)) return;
        submitter_.submit(request, marks, render_count("changed"), respond);
    }

    // Recalls archived auctions into the book, so that the house can change them, and then handles
    // the request again. Returns false, and does nothing, if all of them are in the book. Throws
    // HTTPError if the caller may not send the action.
    bool recall(const std::vector<AuctionId>& ids, const JSONRequest& request, Action action,
                const Responder& respond) {
        const AuctionBook& book = house_.live().book();
        std::vector<AuctionId> left;
        std::copy_if(ids.begin(), ids.end(), std::back_inserter(left),
                     [&book](AuctionId id) { return book.may_have_left(id); });
        if (left.empty()) return false;
        if (const SubmitError missing = house_.not_caught_up(); missing != SubmitError::none) {
            respond(answer_for(missing));
            return true;
        }
        const auto caller =
            find_account(request.caller(), book.accounts(), house_.clock().now_us());
        authorize(action, caller, submitter_.mode(), book, nullptr);
        recall_next(std::move(left), request, respond);
        return true;
    }

    void recall_next(std::vector<AuctionId> ids, const JSONRequest& request,
                     const Responder& respond) {
        if (ids.empty()) return JSONRequestHandler::handle(JSONRequest(request), respond);
        const AuctionId id = ids.back();
        ids.pop_back();
        house_.read_archived(
            id, [this, id, ids = std::move(ids), request, respond](AuctionHouse::ArchiveRead read) {
                if (read == AuctionHouse::ArchiveRead::unavailable)
                    return respond(archive_unavailable());
                if (read == AuctionHouse::ArchiveRead::absent) {
                    return respond(JSONResponse::error(404, "auction not found"));
                }
                const auto go_on = [this, alive = alive_, ids, request, respond](
                                       SubmitError refusal, const Outcome*) {
                    if (refusal != SubmitError::none || !*alive)
                        return respond(answer_for(refusal));
                    recall_next(ids, request, respond);
                };
                Command command;
                command.action = RecallAuction{house_.live().archived(id)->state};
                house_.submit(std::move(command), go_on);
            });
    }

    // The gateway has already checked the caller's rights.
    void list_settlement(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        SettlementQuery query;
        if (const auto bidder = request.query("bidder")) query.bidder = normalize_name(*bidder);
        query.is_public = request.query("public") == "1";
        query.has_debts = request.query("debts") == "1";
        query.sale_id = read_sale_query(request);
        query.after = request.query_number("after", any_index);
        query.limit = std::max<std::uint64_t>(
            request.query_number("limit", limits::max_settlement_page).value_or(query.limit), 1);
        answer_with_settlement(house_, query, respond);
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace

std::unique_ptr<JSONRequestHandler> settlement_handler(Submitter& submitter) {
    return std::make_unique<SettlementHandler>(submitter);
}

}  // namespace gavel::auction
