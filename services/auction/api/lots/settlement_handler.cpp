#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/bids/ceiling.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/lots/settlements.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/decisions/relisting.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/sale_input.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// Gives the fields of a new lot the reserve and the consignor of the old one, unless they have
// their own. A caller who may not read the reserve could find it from the refusals of her starting
// bids.
void inherit_terms(nlohmann::json& fields, const AuctionRules& old, const std::string& currency,
                   bool may_read_reserve) {
    if (!old.seller.empty() && !fields.contains("seller")) fields["seller"] = old.seller;
    if (old.currency && currency.empty() && !fields.contains("currency")) {
        fields["currency"] = old.currency->code;
    }
    if (!old.reserve || fields.contains("reserve")) return;
    const std::string new_currency = currency.empty() ? text_member(fields, "currency") : currency;
    if (!may_read_reserve || (old.currency && old.currency->code != new_currency)) {
        throw invalid_field("reserve",
                            "the old lot's reserve cannot be kept: give reserve, or null for none");
    }
    fields["reserve"] = parse_json(format_decimal(*old.reserve));
}

// Only the Python platform's own route ignores unusable values of anonymous callers.
CreateAuction read_strictly(const JSONRequest& request, const nlohmann::json& fields) {
    NewAuction lot = read_new_auction(request, fields);
    if (lot.ignored.empty()) return std::move(lot.create);
    const auto& [name, reason] = lot.ignored.front();
    throw invalid_field(name, name + " is unusable: " + reason);
}

// What the house does with lots, also with archived ones: corrections, payment, collection, and
// offers to the next bidder.
class SettlementHandler : public SubjectHandler {
  public:
    explicit SettlementHandler(const Parts& parts) : SubjectHandler(parts) {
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
        route("POST", "/auctions/<auction_id>/relist", internal(AnsweredBy::leader),
              &SettlementHandler::relist);
        route("POST", "/settlement", internal(AnsweredBy::leader),
              &SettlementHandler::mark_settlement);
        route("GET", "/settlement", internal(AnsweredBy::any_node),
              &SettlementHandler::list_settlement);
    }

  private:
    Task<Response> offer_lot(JSONRequest request) {
        const AuctionId id = auction_id_of(request);
        OfferLot offer{id, read_bidder(request.object()), read_offer_seconds(request.object())};
        if (const auto price = Fields(request.object()).find("price")) offer.price = price->money();
        offer.force = Fields(request.object()).is_set("force");
        offer.sells_twice = Fields(request.object()).is_set("sell_twice");
        co_await recall_with_links(id, request, offer);
        co_return co_await submitter_.submit(request, offer,
                                             submitter_.render_auction(request, 200));
    }

    // A rehearsal sells no real object and must not reveal a real reserve, so its lots are not
    // linked to those outside it.
    Task<Response> relist(JSONRequest request) {
        const AuctionId id = auction_id_of(request);
        const EditAuction of_owner{id};
        co_await recall_with_links(id, request, of_owner);
        require_caught_up(house_);
        const CallingAccount caller = caller_of(request);
        require_right(of_owner, request.caller());
        const Auction* const old = book().find(id);
        if (old == nullptr) throw HTTPError(404, "auction not found");
        const SaleId sale_id = sale_of_create(request.object());
        const Sale* const sale = book().sales().find(sale_id);
        if (sale_id != 0 && sale == nullptr) throw HTTPError(404, no_sale_message);
        const bool is_linked =
            sale_id == old->sale_id() || (!is_rehearsal(sale_id) && !is_rehearsal(old->sale_id()));
        nlohmann::json fields = request.object();
        fields.erase("sell_twice");
        if (is_linked) {
            AuctionRules rules = old->rules_or_plain();
            const bool reads_secrets =
                is_seller_or_operator(request.caller(), caller, *old, book().accounts());
            const std::string reference = old->details_or_empty().reference;
            if (reads_secrets && !reference.empty()) fields.emplace("reference", reference);
            // Outside sales, the house's own lots have the operator who made them as their seller.
            const Account* const seller = rules.seller.starts_with('#')
                                              ? book().accounts().find(account_named(rules.seller))
                                              : nullptr;
            if (!old->place && seller != nullptr && seller->rights.role == Role::manager) {
                rules.seller.clear();
            }
            inherit_terms(fields, rules, sale == nullptr ? "" : sale->details.currency.code,
                          reads_secrets);
        }
        CreateAuction create =
            sale == nullptr ? read_strictly(request, fields) : read_new_lot(fields, *sale);
        create.sells_twice = Fields(request.object()).is_set("sell_twice") && is_linked;
        if (is_linked) create.relists = id;
        co_return co_await submitter_.submit(request, std::move(create),
                                             submitter_.render_own_auction(request, 201));
    }

    bool is_rehearsal(SaleId id) const {
        const Sale* const sale = book().sales().find(id);
        return sale != nullptr && sale->details.is_rehearsal;
    }

    Task<Response> copy_lot(JSONRequest request) {
        const Fields fields(request.object());
        CopyLot copy{auction_id_of(request), read_bidder(request.object())};
        if (const auto price = fields.find("price")) copy.price = price->money();
        if (const auto force = fields.find("force")) copy.force = force->flag();
        if (const auto offer = fields.find("offer"); offer && offer->flag()) {
            copy.offer_seconds = read_offer_seconds(request.object());
        } else if (fields.find("seconds")) {
            throw invalid_field("seconds", "seconds is allowed only with offer: true");
        }
        co_await recall_lot(copy.auction_id, request, copy);
        co_return co_await submitter_.submit(request, copy,
                                             submitter_.render_auction(request, 201));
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
        correction.sells_twice = Fields(request.object()).is_set("sell_twice");
        co_await recall_with_links(id, request, correction);
        co_return co_await submitter_.submit(request, std::move(correction),
                                             submitter_.render_auction(request, 200));
    }

    Task<Response> mark_settlement(JSONRequest request) {
        const MarkSettlement marks = read_marks(request.object());
        co_await recall(marks.auctions, request.caller(), marks);
        if (marks.paid == true) co_await refuse_lots_of_sales(request, marks);
        co_return co_await submitter_.submit(request, marks, render_count("changed"));
    }

    // The lot of a sale is paid on its invoice. The book still decides such marks for the logs of
    // earlier releases, and a request that one of these has answered gets the same answer again.
    Task<> refuse_lots_of_sales(JSONRequest request, MarkSettlement marks) {
        require_caught_up(house_);
        const auto lot = std::ranges::find_if(marks.auctions, [this](AuctionId id) {
            const Auction* const auction = book().find(id);
            return auction != nullptr && book().sales().find(auction->sale_id()) != nullptr;
        });
        if (lot == marks.auctions.end()) co_return;
        const std::string message = "lot " + std::to_string(*lot) +
                                    " is paid on its invoice: instead of paid, send POST " +
                                    "/api/sales/" + std::to_string(book().find(*lot)->sale_id()) +
                                    "/invoices/<account>/payments";
        const CallingAccount caller = caller_of(request);
        require(submitter_.mode(), Right::desk, caller, Relation::nobody);
        const LogResult first = co_await submitter_.find_outcome(request, caller, marks);
        if (first.error != SubmitError::none) throw HTTPError(answer_for(first.error));
        if (!first.outcome) throw invalid_field("paid", message);
    }

    Task<> recall_lot(AuctionId id, const JSONRequest& request, Action action) {
        return recall({id}, request.caller(), std::move(action));
    }

    // The book needs the results of the linked lots to know whether the object is still unsold.
    Task<> recall_with_links(AuctionId id, JSONRequest request, Action action) {
        co_await recall_lot(id, request, action);
        const Auction* const lot = book().find(id);
        if (lot != nullptr) co_await recall(linked_lots(*lot), request.caller(), action);
    }

    // Throws HTTPError.
    void require_right(Action action, const Caller& sender) const {
        const CallingAccount caller =
            find_account(sender, book().accounts(), house_.clock().now_us());
        const Auction* const lot = house_.live().find(auction_of(action));
        const bool needs_account = lot != nullptr && lot->needs_account;
        authorize(action, sender, caller, needs_account ? AccessMode::accounts : submitter_.mode(),
                  book(), lot);
    }

    // Recalls archived auctions into the book, so that the house can change them. Ends when all of
    // them are in the book. Throws HTTPError, also if the sender may not send the action.
    Task<> recall(std::vector<AuctionId> ids, Caller sender, Action action) {
        for (auto left = archived_among(ids); !left.empty(); left = archived_among(ids)) {
            require_caught_up(house_);
            require_right(action, sender);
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
        query.mode = submitter_.mode();
        query.sale_id = read_sale_query(request);
        query.after = request.query_number("after", any_index);
        query.limit = std::max<std::uint64_t>(
            request.query_number("limit", limits::max_settlement_page).value_or(query.limit), 1);
        return settlement_response(&house_, query);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> settlement_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<SettlementHandler>(parts);
}

}  // namespace gavel::auction
