#include "services/auction/api/answers.h"

#include <algorithm>
#include <cassert>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "common/http/client/cluster_service_client.h"
#include "common/http/invalid_field.h"
#include "common/http/piece_stream.h"
#include "services/auction/json/lot_fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr const char* archive_unreadable_message = "older auctions cannot be read now, try again";
constexpr const char* keys_unreadable_message =
    "older idempotency keys cannot be read now, try again";

constexpr auto not_found_message = "auction not found";
constexpr auto locked_message =
    "the auction is locked until a transaction commits or aborts, try again";

struct Refusal {
    ErrorStatus status;
    std::string_view message;
    const char* field = "";  // of the request, if the refusal always concerns the same one
};

// Nothing for accepted commands.
std::optional<Refusal> refusal_of(OutcomeCode code, AuctionStatus status) {
    switch (code) {
        case OutcomeCode::not_found: return {{404, not_found_message}};
        case OutcomeCode::not_open:
            return {{ErrorStatus::in_header_only(409, "not_open"), reason_of(status)}};
        case OutcomeCode::too_low:
            return {{ErrorStatus::in_header_only(409, "too_low"), "Bid must exceed current value"}};
        case OutcomeCode::no_maximums:
            return {{{409, "no_maximums"}, "this auction takes no maximum bids"}};
        case OutcomeCode::seller_bids:
            return {{{409, "seller_bids"}, "the seller cannot bid on this auction"}};
        case OutcomeCode::too_fine:
            return {
                {{400, "too_fine"}, "the amount has more decimals than the auction's currency"}};
        case OutcomeCode::not_for_sale:
            return {{{409, "not_for_sale"}, "this auction cannot be bought now"}};
        case OutcomeCode::no_retractions:
            return {{{409, "no_retractions"}, "bids on this auction cannot be retracted"}};
        case OutcomeCode::nothing_to_retract:
            return {{{409, "nothing_to_retract"}, "this bidder has no bid on this auction"}};
        case OutcomeCode::too_late_to_retract:
            return {{{409, "too_late_to_retract"},
                     "the auction ends within twelve hours, so only the bidder's latest bid can be "
                     "retracted, and only within an hour after it was placed"}};
        case OutcomeCode::hard_end_before_end:
            return {{{400, "hard_end_before_end"},
                     "hard_end of soft_close must not be before the closing time",
                     "soft_close.hard_end"}};
        case OutcomeCode::ends_too_early:
            return {{{400, "ends_too_early"},
                     "closes_at must be in the future, and after the opening",
                     "closes_at"}};
        case OutcomeCode::has_bids:
            return {{{409, "has_bids"},
                     "an auction can be changed only before its first bid, and a sealed one only "
                     "before it opens"}};
        case OutcomeCode::breaks_rules:
            return {{{400, "breaks_rules"},
                     "the change conflicts with the auction's rules. starting_bid must stay below "
                     "reserve and buy_now_price, and above dutch.floor. An auction with soft_close "
                     "must keep a closing time"}};
        case OutcomeCode::estimates_reversed: return {{400, reversed_estimates_message}};
        case OutcomeCode::too_many_edits:
            return {
                {{409, "too_many_edits"}, "this auction was changed too often: create another"}};
        case OutcomeCode::edited:
            return {
                {{409, "edited"}, "the auction was changed a moment ago: read it again, then bid"}};
        case OutcomeCode::not_sold:
            return {{{409, "not_sold"}, "the auction has no winner, or is not over"}};
        case OutcomeCode::settled:
            return {{{409, "settled"}, "this lot is paid or collected already"}};
        case OutcomeCode::offered:
            return {{{409, "offered"}, "this lot is offered to another bidder, who can accept it"}};
        case OutcomeCode::not_next_bidder:
            return {{{409, "not_next_bidder"},
                     "after the end, a lot can be offered only to the next bidder: the highest one "
                     "who has neither won it nor had an offer"}};
        case OutcomeCode::no_lot_offer:
            return {{{409, "no_lot_offer"}, "this bidder has no open offer for this lot"}};
        case OutcomeCode::no_such_sale: return {{404, no_sale_message}};
        case OutcomeCode::not_live: return {{{409, "not_live"}, "this is not a live lot"}};
        case OutcomeCode::stale:
            return {{{409, "stale"},
                     "the lot has changed since this sequence: look at it, then act again"}};
        case OutcomeCode::wrong_stage:
            return {
                {{409, "wrong_stage"}, "this act is not possible in the present stage of the lot"}};
        case OutcomeCode::block_taken:
            return {
                {{409, "block_taken"}, "another lot is on the block: sell, pass or park it first"}};
        case OutcomeCode::on_block:
            return {{{409, "on_block"}, "a live lot is on the block: sell, pass or park it first"}};
        case OutcomeCode::maximums_only:
            return {{{409, "maximums_only"},
                     "until this lot is on the block, it takes only max_amount"}};
        case OutcomeCode::after_hammer:
            return {{{409, "after_hammer"}, "the bid came after the hammer"}};
        case OutcomeCode::below_ask:
            return {{{409, "below_ask"}, "amount is below the ask: lower the ask first", "amount"}};
        case OutcomeCode::ask_too_low:
            return {{{409, "ask_too_low"}, "the ask must be above the price"}};
        case OutcomeCode::no_bid:
            return {{{409, "no_bid"}, "nobody has bid: pass the lot instead"}};
        case OutcomeCode::no_online_bid: return {{{409, "no_online_bid"}, "no online bid leads"}};
        case OutcomeCode::winner_unnamed:
            return {{{409, "winner_unnamed"},
                     "a lot was knocked down to the room, but its winner has not been entered: "
                     "send the act finish for that lot, with the winner in bidder"}};
        case OutcomeCode::nothing_to_undo:
            return {{{409, "nothing_to_undo"}, "this lot has no act or bid left to undo"}};
        case OutcomeCode::consignor_deleted:
            return {{{409, "consignor_deleted"},
                     "a copy cannot be sold, because the consignor's account is deleted"}};
        case OutcomeCode::too_many_copies:
            return {
                {{409, "too_many_copies"}, "a lot has at most 200 copies, and a sale 20,000 lots"}};
        case OutcomeCode::copy_changed:
            return {
                {{409, "copy_changed"},
                 "the last copy has been corrected, paid or collected: an operator must void its "
                 "result first"}};
        case OutcomeCode::too_high:
            return {{{400, "too_high"}, "the amount for all units is above 100,000,000,000"}};
        case OutcomeCode::has_no_end:
            return {{{400, "has_no_end"},
                     "a live lot has no closing time, because the auctioneer ends it: leave out "
                     "closes_at and duration_seconds"}};
        case OutcomeCode::sale_state:
            return {{{409, "sale_state"}, "this is not possible in the present state of the sale"}};
        case OutcomeCode::sale_paused: return {{{409, "sale_paused"}, "the sale is paused"}};
        case OutcomeCode::sale_has_bids:
            return {
                {{409, "sale_has_bids"},
                 "only a rehearsal or a sale without bids, orders and invoices can be discarded"}};
        case OutcomeCode::sale_has_lots:
            return {{{409, "sale_has_lots"},
                     "the currency of a sale cannot be changed once it has lots, items or invoices",
                     "currency"}};
        case OutcomeCode::sale_full:
            return {{{409, "sale_full"},
                     "a limit has been reached: Gavel allows 10,000 sales, and 20,000 lots and "
                     "100,000 bidders per sale"}};
        case OutcomeCode::lot_number_taken:
            return {{{409, "lot_number_taken"},
                     "another lot of this sale has this lot_number",
                     "lot_number"}};
        case OutcomeCode::breaks_sale:
            return {{{400, "breaks_sale"},
                     "a lot in a sale must use the sale's currency, and its closes_at cannot be "
                     "removed once it is open. lot_number, value and hammer_tax_percent are "
                     "allowed only for a lot in a sale"}};
        case OutcomeCode::terms_not_accepted:
            return {{{409, "terms_not_accepted"},
                     "accept the terms of the sale first, with POST /api/sales/ID/terms/accept"}};
        case OutcomeCode::ends_too_late:
            return {{{400, "ends_too_late"}, "closes_at must be within ten years", "closes_at"}};
        case OutcomeCode::no_journal:
            return {{{409, "no_journal"},
                     "this auction cannot be corrected, because it was created before Gavel kept "
                     "proofs"}};
        case OutcomeCode::too_many_corrections:
            return {{{409, "too_many_corrections"},
                     "this lot has 200 corrections, and can have no more"}};
        case OutcomeCode::sealed:
            return {{{409, "sealed"}, "the bids are sealed: correct the result after the end"}};
        case OutcomeCode::nothing_to_void:
            return {{{409, "nothing_to_void"}, "this bidder has no bid on this auction"}};
        case OutcomeCode::below_price:
            return {{{409, "below_price"},
                     "price is below the lot's price: add force to award it anyway",
                     "price"}};
        case OutcomeCode::reserve_not_met:
            return {{{409, "reserve_not_met"},
                     "the reserve is not met: add force to sell the lot anyway"}};
        case OutcomeCode::reserve_rises:
            return {{{409, "reserve_rises"},
                     "after the first bid the reserve can only fall",
                     "reserve"}};
        case OutcomeCode::not_own_entry:
            return {
                {{403, "not_own_entry"},
                 "a clerk can undo only their own last entry for a lot, within a minute: ask an "
                 "operator"}};
        case OutcomeCode::fees_rise:
            return {{{409, "fees_rise"},
                     "the buyer's premium and the buyer's taxes in fees cannot be raised after the "
                     "sale's first bid or award",
                     "fees"}};
        case OutcomeCode::fee_too_fine:
            return {{{400, "too_fine"},
                     "fees.lot_fee has more decimals than the currency allows",
                     "fees.lot_fee"}};
        case OutcomeCode::above_balance:
            return {{{409, "above_balance"}, "amount is above the open balance", "amount"}};
        case OutcomeCode::same_invoice:
            return {{{409, "same_invoice"},
                     "the payment names the same invoice twice",
                     "other_invoices"}};
        case OutcomeCode::above_paid:
            return {
                {{409, "above_paid"},
                 "amount is a refund that is larger than the sum paid, minus any pending refunds",
                 "amount"}};
        case OutcomeCode::provider_id_taken:
            return {{{409, "provider_id_taken"},
                     "provider_id belongs to a payment with another amount, buyer or sale",
                     "provider_id"}};
        case OutcomeCode::no_found_payment:
            return {{404, "no payment with this id was found after a restore"}};
        case OutcomeCode::payment_currency:
            return {{{409, "other_currency"}, "the payment is not in the currency of this sale"}};
        case OutcomeCode::above_refundable:
            return {{{409, "above_refundable"},
                     "no suitable card payment has that amount left to refund. Payments that are "
                     "disputed or were entered at the desk cannot be refunded through Stripe",
                     "amount"}};
        case OutcomeCode::too_many_checkouts:
            return {{{409, "too_many_checkouts"}, "too many card pages are open, try again later"}};
        case OutcomeCode::rehearsal: return {{{409, "rehearsal"}, "a rehearsal charges no card"}};
        case OutcomeCode::desk_session:
            return {{{403, "desk_session"},
                     "this session cannot give or raise a consent to charge the card, because it "
                     "may have been opened by the desk or with a code: sign in with a mailed link "
                     "or a passkey, or save the card again"}};
        case OutcomeCode::charge_pending:
            return {{{409, "charge_pending"},
                     "the buyer's saved card is being charged: wait for the result"}};
        case OutcomeCode::no_pending_charge:
            return {{{409, "no_pending_charge"}, "there is no pending charge to give up"}};
        case OutcomeCode::needs_operator:
            return {{{403, "needs_operator"},
                     "the desk has added a charge, shipping or a donation to this bill, so only "
                     "an operator can charge the card"}};
        case OutcomeCode::restore_unconfirmed:
            return {{{409, "restore_unconfirmed"},
                     "the house was restored from a backup, so saved cards cannot be charged yet. "
                     "Wait until Gavel has read the missing payments from Stripe. An operator must "
                     "then enter the payments taken at the desk and confirm the restore"}};
        case OutcomeCode::restore_waiting:
            return {{{409, "restore_waiting"},
                     "the house was restored from a backup: try again when an operator has "
                     "confirmed the restore"}};
        case OutcomeCode::no_delivery:
            return {{{409, "no_delivery"}, "this sale offers no delivery"}};
        case OutcomeCode::no_parcel:
            return {{{409, "no_parcel"}, "this buyer has no lots that are waiting to be sent"}};
        case OutcomeCode::postage_pending:
            return {
                {{409, "postage_pending"}, "the house must add the postage to this bill first"}};
        case OutcomeCode::order_held:
            return {{{409, "order_held"},
                     "you have another order that is not paid yet: pay or cancel it first"}};
        case OutcomeCode::order_paid:
            return {
                {{409, "order_paid"}, "this order is on the bill, so only the desk can void it"}};
        case OutcomeCode::too_many_attempts:
            return {{{429, "too_many_attempts"},
                     "too many card pages were opened: try again later, or ask the house"}};
        case OutcomeCode::too_many_lapses:
            return {{{429, "too_many_lapses"},
                     "three of your orders were not paid within a day: try again tomorrow, or "
                     "ask the house"}};
        case OutcomeCode::above_total:
            return {{{409, "above_total"},
                     "amount is a discount that is larger than the total",
                     "amount"}};
        case OutcomeCode::above_line:
            return {{{409, "above_line"},
                     "amount is larger than the remaining cost of this line or of the selected "
                     "units, after earlier discounts and refunds",
                     "amount"}};
        case OutcomeCode::above_quantity:
            return {{{409, "above_quantity"},
                     "quantity is larger than the number of units that can still be returned. Only "
                     "units of an order at a fixed price can be returned",
                     "quantity"}};
        case OutcomeCode::no_such_item: return {{404, "the sale has no such item"}};
        case OutcomeCode::no_such_order: return {{404, "the item has no such order"}};
        case OutcomeCode::items_full:
            return {{{409, "items_full"}, "a sale has at most 200 items and 100,000 orders"}};
        case OutcomeCode::has_orders:
            return {{{409, "has_orders"},
                     "the change conflicts with existing orders of this item: void or release them "
                     "first"}};
        case OutcomeCode::levels_with_price:
            return {{400, "levels is allowed only for an appeal, not for an item with a price",
                     "levels"}};
        case OutcomeCode::unfit_level_texts:
            return {{400, "level_texts must have one text for each level; a text may be empty",
                     "level_texts"}};
        case OutcomeCode::unfit_order:
            return {{400,
                     "for an appeal, send amount and leave out quantity. For an item with a price, "
                     "send bidder instead of paddle"}};
        case OutcomeCode::price_changed:
            return {{{409, "price_changed"}, "amount is not the price of these units", "amount"}};
        case OutcomeCode::sold_out: return {{{409, "sold_out"}, "not enough units are left"}};
        case OutcomeCode::duplicate:
            return {{{409, "duplicate"}, "the desk has entered this order already"}};
        case OutcomeCode::over_capacity:
            return {{{409, "over_capacity"}, "the event does not have so many seats left"}};
        case OutcomeCode::too_many_seats:
            return {{{409, "too_many_seats"},
                     "until the house has approved you, you can have at most 10 free, held or "
                     "unpaid seats, or one ticket that admits more"}};
        case OutcomeCode::seats_full:
            return {{{409, "items_full"}, "a buyer has at most 1,000 seats, and a sale 100,000"}};
        case OutcomeCode::free_without_admits:
            return {{400, "price can be 0 only for a ticket, which has admits: true", "price"}};
        case OutcomeCode::needs_guest_limit:
            return {{{409, "needs_guest_limit"},
                     "tickets_approve needs an amount above 0 as guest_limit",
                     "guest_limit"}};
        case OutcomeCode::over_max_per_buyer:
            return {{{409, "over_limit"}, "one buyer cannot have so many units of this item"}};
        case OutcomeCode::order_over_limit:
            return {{{409, "over_limit"}, "this order exceeds your limit"}};
        case OutcomeCode::no_such_line: return {{404, "the invoice has no such line"}};
        case OutcomeCode::paddle_taken:
            return {{{409, "paddle_taken"}, "paddle belongs to another account", "paddle"}};
        case OutcomeCode::no_such_guest:
            return {{{404, "no_such_guest"},
                     "the account does not exist, or is not on the guest list"}};
        case OutcomeCode::no_such_seat:
            return {{{404, "no_such_seat"}, "the party has no such seat in this sale"}};
        case OutcomeCode::seat_returned:
            return {{{409, "seat_returned"}, "the ticket for this seat was returned"}};
        case OutcomeCode::seat_taken:
            return {{{409, "seat_taken"},
                     "the seat has another account, or the account has another seat"}};
        case OutcomeCode::already_arrived:
            return {{{409, "already_arrived"}, "this guest or ticket is already checked in"}};
        case OutcomeCode::unfit_seats:
            return {{{409, "unfit_seats"},
                     "seats must list one standing seat of the line's order for each person whom "
                     "the returned units admit",
                     "seats"}};
        case OutcomeCode::guests_full:
            return {{{409, "guests_full"}, "the guest list of this sale is full"}};
        case OutcomeCode::too_many_invitations:
            return {{409, "invitations were sent too often in the last days"}};
        case OutcomeCode::too_many_announcements:
            return {{{409, "too_many_announcements"},
                     "too many announcements were sent in the last five days"}};
        case OutcomeCode::needs_price:
            return {{400, "price is required, since this bidder has not bid on the lot", "price"}};
        case OutcomeCode::account_merged:
            return {{{409, "account_merged"}, merged_account_message}};
        case OutcomeCode::not_mergeable:
            return {{{409, "not_mergeable"},
                     "only two different, active accounts of bidders or sellers can be merged"}};
        case OutcomeCode::leads_own_lot:
            return {
                {{409, "leads_own_lot"},
                 "one account has a bid on an open lot that the other sells: void that bid first"}};
        case OutcomeCode::merge_too_large:
            return {
                {{409, "merge_too_large"},
                 "the account would have more than 20 merged ones, or too high a committed sum"}};
        case OutcomeCode::own_invoice:
            return {{{403, "own_invoice"},
                     "this would change your own invoice or statement: ask a colleague"}};
        case OutcomeCode::donation_over_limit:
            return {{{409, "donation_over_limit"},
                     "with this amount, your donations would exceed your limit: ask the desk to "
                     "enter it",
                     "amount"}};
        case OutcomeCode::no_payment_to_undo:
            return {{{409, "no_payment_to_undo"},
                     "no entry of the desk with this method and the opposite amount is left"}};
        case OutcomeCode::nothing_to_replace:
            return {{{409, "nothing_to_replace"}, "there is no valid document to replace"}};
        case OutcomeCode::invoice_full:
            return {{{409, "invoice_full"},
                     "an invoice has at most 200 free lines, 1,000 payments and 1,000 documents"}};
        case OutcomeCode::other_winner:
            return {{{409, "other_winner"}, "bidder is not the winner of this lot", "bidder"}};
        case OutcomeCode::over_limit:
            return {
                {ErrorStatus::in_header_only(409, "over_limit"), "This bid exceeds your limit"}};
        case OutcomeCode::suspended:
            return {{{403, "suspended"}, "the account of this bidder is suspended or deleted"}};
        case OutcomeCode::too_many_auctions:
            return {{{409, "too_many_auctions"},
                     "this account has too many open auctions: the limit is 1,000, or 100,000 if "
                     "an operator creates them for the account"}};
        case OutcomeCode::too_many_credentials:
            return {{{409, "too_many_credentials"},
                     "there are too many unused links or tokens: delete some first"}};
        case OutcomeCode::signed_out: return {{{401, "unknown_credential"}, signed_out_message}};
        case OutcomeCode::link_used: return {{{410, "link_used"}, used_link_message}};
        case OutcomeCode::key_reused:
            return {
                {{422, "key_reused"}, "Idempotency-Key was used before with another request body"}};
        case OutcomeCode::session_expired:
            return {{410, "the answer to this request is no longer kept"}};
        case OutcomeCode::in_transaction:
            return {{{409, "in_transaction"}, "the auction is in another transaction, try again"}};
        case OutcomeCode::changed: return {{412, changed_message}};
        case OutcomeCode::aborted: return {{{409, "aborted"}, "the transaction was aborted"}};
        case OutcomeCode::not_prepared:
            return {{{409, "not_prepared"}, "the transaction was not prepared"}};
        case OutcomeCode::contradicts:
            return {{{409, "contradicts"},
                     "the request conflicts with the recorded decision or action of the "
                     "transaction with this id"}};
        case OutcomeCode::keys_full:
            return {{503, "no more idempotency keys can be remembered, try again later"}};
        case OutcomeCode::key_on_disk: return {{503, keys_unreadable_message}};
        case OutcomeCode::ledger_on_disk: return {{503, archive_unreadable_message}};
        case OutcomeCode::locked: return {{503, locked_message}};
        case OutcomeCode::transactions_full:
            return {{503, "no more transactions can be remembered, try again later"}};
        case OutcomeCode::accounts_full:
            return {{503, "there is no room for more accounts and credentials"}};
        case OutcomeCode::accepted:
        case OutcomeCode::ignored:
        case OutcomeCode::bulk:
        case OutcomeCode::prepared:
        case OutcomeCode::noted:
        case OutcomeCode::accounts_changed: break;
    }
    return std::nullopt;
}

// The texts of these codes name an auction, which a command on a sale or its ledger does not have.
std::optional<Refusal> refusal_in_sale(OutcomeCode code) {
    if (code == OutcomeCode::too_fine) {
        return {{{400, "too_fine"}, "the amount has more decimals than the sale's currency"}};
    }
    if (code == OutcomeCode::changed) return {{412, "the sale has changed since: read it again"}};
    return std::nullopt;
}

Response refused(std::string body, const char* code) {
    Response response = JSONResponse::rendered(409, std::move(body));
    response.headers.set(error_header, code);
    return response;
}

Response over_limit(std::int64_t left_units) {
    constexpr std::int64_t cent = Money::units_per_whole / 100;
    return refused(R"({"ok":false,"message":"This bid exceeds your limit: )" +
                       format_two_decimals({left_units - left_units % cent}) +
                       R"( is left","left":)" +
                       format_decimal({left_units, Money::Notation::decimal}) + '}',
                   "over_limit");
}

// An auction with rules adds its public rule state, such as the least next bid.
Response too_low(const BidOutcome& outcome, const AuctionDocument* document) {
    if (document == nullptr || !document->has_rules()) return refused(too_low_body, "too_low");
    std::string body = R"({"ok":false,"message":"Bid is too low")";
    const std::string rule_state = document->rule_state(outcome.bid_count);
    if (!rule_state.empty()) body += ',';
    body += rule_state;
    return refused(body + '}', "too_low");
}

// One decided bid, alone or within a bulk answer.
Response render(const BidOutcome& outcome, const AuctionDocument* document, int success_status,
                bool lean) {
    if (outcome.code == OutcomeCode::too_low) return too_low(outcome, document);
    if (outcome.code == OutcomeCode::over_limit) return over_limit(outcome.left_units);
    if (const auto refusal = refusal_of(outcome.code, outcome.status)) {
        return JSONResponse::error(
            invalid_field(refusal->field, std::string(refusal->message), refusal->status));
    }
    assert(document != nullptr);
    std::string body = R"({"auction":)";
    document->append_json(body, {outcome.bid_count, outcome.status}, lean);
    body += '}';
    return JSONResponse::rendered(success_status, std::move(body));
}

// The approximate length of the auctions in the answer. Each has all bids so far, so the length
// grows with the square of the number of bids.
std::size_t auctions_bytes(const Outcome& outcome, const AuctionDocument& document) {
    std::size_t bytes = 0;
    for (const auto& bid : outcome.bids) {
        if (bid.code != OutcomeCode::accepted) continue;
        bytes += document.size_bytes({bid.bid_count, bid.status});
    }
    return bytes;
}

// The body of a bulk answer, piece by piece.
class BulkResults {
  public:
    BulkResults(std::shared_ptr<const AuctionDocument> auction, const Outcome& outcome,
                std::vector<BulkItem> items, bool lean)
        : is_found_(outcome.code != OutcomeCode::not_found),
          auction_(std::move(auction)),
          bids_(outcome.bids),
          items_(std::move(items)),
          lean_(lean) {}

    std::size_t accepted() const {
        return static_cast<std::size_t>(std::count_if(
            bids_.begin(), bids_.end(), [](const auto& bid) { return is_accepted(bid); }));
    }

    Piece append_piece(std::string& out) {
        if (is_found_ && auction_ == nullptr) return Piece::lost;
        if (next_ == 0 && !text_) {
            out += R"({"submitted":)" + std::to_string(items_.size());
            out += R"(,"accepted":)" + std::to_string(accepted());
            out += R"(,"results":[)";
        }
        for (; next_ < items_.size(); ++next_) {
            if (out.size() >= limits::response_piece_bytes) return Piece::more;
            if (!text_) begin_result(out);
            if (text_) {
                if (!text_->append_piece(*auction_, out)) return Piece::more;
                text_.reset();
                out += '}';
            }
            out += '}';
        }
        out += "]}";
        return Piece::last;
    }

  private:
    static bool is_accepted(const BidOutcome& bid) { return bid.code == OutcomeCode::accepted; }

    // Appends the next result, except the auction of an accepted bid.
    void begin_result(std::string& out) {
        const BulkItem& item = items_[next_];
        if (next_ > 0) out += ',';
        out += R"({"bidder":)" + item.bidder_json;
        out += R"(,"amount":)" + item.amount_json;
        Response refusal;
        if (!item.refusal.empty()) {
            refusal = JSONResponse::error(400, item.refusal);
        } else if (!is_found_) {
            refusal = JSONResponse::error(404, not_found_message);
        } else {
            const BidOutcome& bid = bids_.at(next_bid_++);
            if (is_accepted(bid)) {
                out += R"(,"status":200,"response":{"auction":)";
                text_.emplace(AuctionDocument::Version{bid.bid_count, bid.status}, lean_);
                return;
            }
            refusal = render(bid, auction_.get(), 200, lean_);
        }
        out += R"(,"status":)" + std::to_string(refusal.status);
        out += R"(,"response":)" + refusal.body;
    }

    bool is_found_;
    std::shared_ptr<const AuctionDocument> auction_;
    std::vector<BidOutcome> bids_;  // of the items without a refusal
    std::vector<BulkItem> items_;
    bool lean_;
    std::size_t next_ = 0;
    std::size_t next_bid_ = 0;         // in bids_
    std::optional<AuctionText> text_;  // of the next result, if it is partly written
};

}  // namespace

Response answer_for(const Outcome& outcome, const AuctionDocument* document, int success_status,
                    bool lean) {
    const auto of_sale = outcome.sale_id == 0 ? std::nullopt : refusal_in_sale(outcome.code);
    Response response =
        of_sale ? JSONResponse::error(of_sale->status, of_sale->message)
                : render({outcome.code, outcome.status, outcome.bid_count, outcome.left_units},
                         document, success_status, lean);
    response.headers.add("Gavel-Index", std::to_string(outcome.index));
    if (response.status == 503) response.headers.set("Retry-After", "60");
    if (response.status == 401) response.headers.set("WWW-Authenticate", "Bearer");
    return response;
}

std::string_view refusal_text(const Outcome& outcome) {
    const auto refusal = refusal_of(outcome.code, outcome.status);
    return refusal ? refusal->message : "";
}

Response bulk_answer_for(Scheduler& scheduler, std::shared_ptr<const AuctionDocument> document,
                         const Outcome& outcome, std::vector<BulkItem> items, bool lean) {
    if (outcome.code != OutcomeCode::bulk && outcome.code != OutcomeCode::not_found) {
        return answer_for(outcome, document.get(), 200, lean);
    }
    const bool truncated = !lean && document != nullptr &&
                           auctions_bytes(outcome, *document) > limits::max_bulk_response_bytes;
    BulkResults results(std::move(document), outcome, std::move(items), lean || truncated);
    const bool any_accepted = results.accepted() > 0;
    Response response = response_in_pieces(
        scheduler, "application/json", [results = std::move(results)](std::string& out) mutable {
            return results.append_piece(out);
        });
    response.status = any_accepted ? 200 : 409;
    response.headers.set("Gavel-Index", std::to_string(outcome.index));
    if (truncated) response.headers.set("Gavel-Truncated", "true");
    return response;
}

AuctionId auction_id_of(const JSONRequest& request) {
    const auto id = parse_id(request.path_parameter("auction_id"));
    if (!id) throw HTTPError(404, "auction not found");
    return *id;
}

Response archive_unavailable() {
    return JSONResponse::unavailable(archive_unreadable_message);
}

Response answer_for(SubmitError refusal) {
    switch (refusal) {
        case SubmitError::archive_unreadable: return archive_unavailable();
        case SubmitError::keys_unreadable:
            return JSONResponse::unavailable(keys_unreadable_message);
        case SubmitError::key_quota: {
            auto response = JSONResponse::error(
                429,
                "this client has used too many idempotency keys, try again later or without one");
            response.headers.set("Retry-After", "1");
            return response;
        }
        case SubmitError::overloaded:
            return JSONResponse::unavailable("too many requests are waiting, try again");
        case SubmitError::log_full:
            return JSONResponse::unavailable("there is no room to store this, try again later", 5);
        case SubmitError::locked: {
            auto response = JSONResponse::unavailable(locked_message);
            response.headers.set(final_header, "1");
            return response;
        }
        case SubmitError::no_leader:
            return JSONResponse::unavailable("no leader is known at the moment, try again");
        case SubmitError::lost:
            return JSONResponse::error(
                504, "the leader changed before this was answered, it may have taken effect");
        case SubmitError::clocks_disagree:
            return JSONResponse::error(409,
                                       "this auction is on hold until an operator intervenes, "
                                       "because the servers' clocks disagree");
        case SubmitError::old_node:
            return JSONResponse::unavailable(
                "this is not possible until all nodes of the cluster are upgraded", 60);
        case SubmitError::none: break;
    }
    // Not 503, which would say that nothing was done.
    return JSONResponse::error(504, "the log failed, the request may have taken effect");
}

namespace {

using nlohmann::json;
using State = TransactionTable::State;

// The name of the auction service among a transaction's participants.
constexpr const char* own_name = "auction_service";

const char* name_of(State state) {
    switch (state) {
        case State::prepared: return "PENDING";
        case State::committed: return "COMMIT";
        case State::aborted: break;
    }
    return "ABORT";
}

json text_or_null(const std::string& text) {
    return text.empty() ? json() : json(text);
}

bool has_voted_against(const TransactionTable::Entry& entry) {
    return entry.vote.code != OutcomeCode::prepared;
}

json votes_of(const TransactionTable::Entry& entry) {
    const auto& details = entry.details;
    json votes = json::object();
    for (const auto& name : details.participants) {
        const bool agreed = entry.state == State::committed ||
                            std::count(details.agreed.begin(), details.agreed.end(), name) > 0 ||
                            (name == own_name && !has_voted_against(entry));
        const bool refused =
            name == details.refused_by || (name == own_name && has_voted_against(entry));
        votes[name] = agreed ? json("commit") : refused ? json("abort") : json();
    }
    return votes;
}

}  // namespace

json transaction_json(const std::string& id, const TransactionTable::Entry& entry,
                      const PublicClock& clock) {
    const auto& details = entry.details;
    const auto seconds = [&clock](std::int64_t time_us) {
        return time_us == 0 ? json() : json(static_cast<double>(clock.at(time_us)) / 1e6);
    };
    std::string reason = details.reason;
    std::string refused_by = details.refused_by;
    if (has_voted_against(entry)) {
        refused_by = own_name;
        const auto refusal = refusal_of(entry.vote.code, entry.vote.status);
        reason = refusal ? refusal->message : "there was nothing to change";
    }
    return {{"id", id},
            {"kind", details.creates ? "create" : "close"},
            {"auction_id", std::to_string(entry.vote.auction_id)},
            {"name", details.name},
            {"state", name_of(entry.state)},
            {"votes", votes_of(entry)},
            {"acknowledged", details.acknowledged},
            {"reason", text_or_null(reason)},
            {"refused_by", text_or_null(refused_by)},
            {"started", seconds(entry.began_us)},
            {"deadline", seconds(entry.deadline_us)},
            {"decided", seconds(entry.decided_us)},
            {"finished",
             seconds(entry.state == State::aborted ? entry.decided_us : details.finished_us)},
            {"position", entry.vote.index}};
}

}  // namespace gavel::auction
