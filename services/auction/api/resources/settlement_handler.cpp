#include <algorithm>
#include <utility>

#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/ceiling.h"
#include "services/auction/api/house_tasks.h"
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

  private:
    const AuctionBook& book() const { return house_.live().book(); }

    Task<Response> offer_lot(JSONRequest request) {
        const AuctionId id = auction_id_of(request);
        OfferLot offer{id, read_bidder(request.object()),
                       read_seconds(request.object(), limits::max_lot_offer_seconds,
                                    limits::lot_offer_seconds)};
        if (const auto price = Fields(request.object()).find("price")) offer.price = price->money();
        co_await recall_lot(id, request, offer);
        const Render render = with_reserve_warning(house_, request, price_of_last_offer,
                                                   submitter_.render_auction(request, 200));
        co_return co_await submitter_.submit(request, offer, render);
    }

    Task<Response> copy_lot(JSONRequest request) {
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
        co_await recall_lot(copy.auction_id, request, copy);
        const Render render = with_reserve_warning(house_, request, price_of_copy,
                                                   submitter_.render_auction(request, 201));
        co_return co_await submitter_.submit(request, copy, render);
    }

    template <bool accepts>
    void answer_lot_offer(const JSONRequest& request, const Responder& respond) {
        const AuctionId id = auction_id_of(request);
        AnswerLotOffer answer{id, read_bidder(request.object(), request.caller()), accepts};
        if (accepts) answer.ceiling = read_ceiling(request.object());
        submitter_.submit(request, std::move(answer), submitter_.render_auction(request, 200),
                          respond);
    }

    Task<Response> correct(JSONRequest request) {
        const AuctionId id = auction_id_of(request);
        CorrectAuction correction = read_correction(request.object());
        correction.auction_id = id;
        co_await recall_lot(id, request, correction);
        Render render = submitter_.render_auction(request, 200);
        if (correction.kind == CorrectionKind::award) {
            render = with_reserve_warning(house_, request, hammer_price, std::move(render));
        }
        co_return co_await submitter_.submit(request, std::move(correction), std::move(render));
    }

    Task<Response> mark_settlement(JSONRequest request) {
        const MarkSettlement marks = read_marks(request.object());
        co_await recall(marks.auctions, request.caller(), marks);
        co_return co_await submitter_.submit(request, marks, render_count("changed"));
    }

    Task<> recall_lot(AuctionId id, const JSONRequest& request, Action action) {
        return recall({id}, request.caller(), std::move(action));
    }

    // Recalls archived auctions into the book, so that the house can change them. Ends when all of
    // them are in the book. Throws HTTPError, also if the sender may not send the action.
    Task<> recall(std::vector<AuctionId> ids, Caller sender, Action action) {
        for (auto left = archived_among(ids); !left.empty(); left = archived_among(ids)) {
            require_caught_up(house_);
            const auto caller = find_account(sender, book().accounts(), house_.clock().now_us());
            Action checked = action;
            authorize(checked, caller, submitter_.mode(), book(), nullptr);
            for (auto id = left.rbegin(); id != left.rend(); ++id) {
                const AuctionHouse::ArchiveRead read = co_await read_archived_lot(house_, *id);
                if (read == AuctionHouse::ArchiveRead::unavailable) {
                    throw HTTPError(archive_unavailable());
                }
                if (read == AuctionHouse::ArchiveRead::absent)
                    throw HTTPError(404, "auction not found");
                RecallAuction recalled{house_.live().archived(*id)->state};
                const LogResult logged = co_await submit_command(house_, std::move(recalled));
                if (logged.error != SubmitError::none) throw HTTPError(answer_for(logged.error));
            }
        }
    }

    std::vector<AuctionId> archived_among(std::vector<AuctionId> ids) const {
        std::erase_if(ids, [this](AuctionId id) { return !book().may_have_left(id); });
        return ids;
    }

    // The gateway has already checked the caller's rights.
    Task<Response> list_settlement(const JSONRequest& request) {
        require_from_service(request);
        SettlementQuery query;
        if (const auto bidder = request.query("bidder")) query.bidder = normalize_name(*bidder);
        query.is_public = request.query("public") == "1";
        query.has_debts = request.query("debts") == "1";
        query.sale_id = read_sale_query(request);
        query.after = request.query_number("after", any_index);
        query.limit = std::max<std::uint64_t>(
            request.query_number("limit", limits::max_settlement_page).value_or(query.limit), 1);
        return settlement_response(&house_, query);
    }

    AuctionHouse& house_;
    Submitter& submitter_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> settlement_handler(Submitter& submitter) {
    return std::make_unique<SettlementHandler>(submitter);
}

}  // namespace gavel::auction
