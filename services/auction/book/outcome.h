#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/contract/account.h"

// What a command has done, or why it has done nothing.
namespace gavel::auction {

// Snapshots store the codes as numbers, so their order must not change.
//
// Of clients' commands, only those with the codes `accepted` and `bulk` change an auction.
// `prepared` and `aborted` also change transactions.
enum class OutcomeCode : std::uint8_t {
    accepted,         // also for closing an auction that is over, which changes nothing
    not_found,        // no such auction
    not_open,         // see `status`
    too_low,          // the amount is not above the current price
    bulk,             // see `bids`
    ignored,          // an expire command that is too early, or a setting whose condition fails
    key_reused,       // the idempotency key was used for another request
    keys_full,        // no room to remember the key
    session_expired,  // the gateway already had the answer

    // Not remembered under a key.
    locked,             // a transaction has locked the auction, which accepts no bid
    in_transaction,     // a transaction has locked the auction or the key; for all other actions
    prepared,           // the transaction can be committed
    aborted,            // the transaction has no effect, now or later
    not_prepared,       // a commit without a prepare
    contradicts,        // the transaction was decided otherwise, or has another action
    transactions_full,  // no room to remember the transaction

    // The rules of the auction refuse the action.
    no_maximums,          // it accepts no maximum bids
    seller_bids,          // the bidder is the seller
    too_fine,             // the amount has more decimals than the currency
    not_for_sale,         // it cannot be bought now
    no_retractions,       // bids cannot be retracted
    nothing_to_retract,   // the bidder has no bid
    too_late_to_retract,  // twelve hours or less are left, and the bid is older than an hour
    hard_end_before_end,  // a create whose soft close has a hard end before the end

    // The auction has changed since the entry that the command names. Not remembered, so a client
    // that has read the auction again can use its key with the new condition.
    changed,

    // Accounts.
    over_limit,         // the bidder's account may not spend so much; see `left_units`
    suspended,          // the bidder's account is not active; not remembered
    too_many_auctions,  // the owner has limits::max_open_auctions
    accounts_changed,   // a command on accounts has succeeded; see `account`
    link_used,          // the link is used up, has expired, or never existed
    accounts_full,      // no room for an account or a credential; not remembered

    // Exact ends and edits.
    ends_too_early,  // the end is over, or not after the opening
    has_bids,        // an edit after the first bid, or of a sealed auction that has opened
    breaks_rules,    // an edit with a starting bid or an end that the auction's rules exclude
    too_many_edits,  // the auction had limits::max_edits
    edited,          // a bid that may have been sent before the bidder saw an edit

    // Settlements.
    not_sold,         // a mark on an auction that has no winner, or is not over
    settled,          // an offer of a lot that is paid or collected
    offered,          // an offer of a lot that another bidder can still accept
    not_next_bidder,  // an offer of a lot to anybody but the next bidder
    no_lot_offer,     // the bidder answers an offer, but has none that is open

    estimates_reversed,  // an edit after which the low estimate would be above the high one

    too_many_credentials,  // the account has too many links and tokens; not remembered

    // Sales.
    no_such_sale,
    sale_state,          // the state of the sale excludes the action
    sale_paused,         // a bid on a paused lot
    sale_has_bids,       // it cannot be discarded
    sale_has_lots,       // its currency cannot be changed
    sale_full,           // no room for a sale, a lot, or a bidder who accepts the terms
    lot_number_taken,    // by another lot of the sale
    breaks_sale,         // another currency than the sale's, or a lot number without a sale
    terms_not_accepted,  // by the bidder
    ends_too_late,       // further away than limits::max_time_to_end_us

    // Corrections.
    no_journal,            // the auction is from before there were proofs
    too_many_corrections,  // it has limits::max_corrections
    sealed,                // its bids are secret until the end
    nothing_to_void,       // the bidder has no offer
    below_price,           // an award below the public price, without force
    reserve_not_met,       // an award while the reserve is not met, without force
    reserve_rises,         // after the first bid
    not_own_entry,         // a clerk can undo only their own last entry, and only for a short time

    // Invoices.
    fees_rise,      // for buyers, after the first bid
    fee_too_fine,   // the fee for each lot has more decimals than the currency
    above_balance,  // a payment or payout
    above_paid,     // a refund
    above_total,    // a discount
    no_such_line,
    invoice_full,  // it has too many lines, payments or documents
    other_winner,  // the `bidder` of a MarkSettlement is not the lot's winner

    key_on_disk,  // a batch that has left the book may have the key; not remembered

    own_invoice,          // a clerk's command would change the clerk's invoice or statement
    donation_over_limit,  // a guest's own donation would exceed her limit
    nothing_to_replace,

    ledger_on_disk,  // the command needs a RecallLedger first; not remembered

    // Of items.
    no_such_item,
    no_such_order,
    items_full,
    has_orders,
    levels_with_price,
    unfit_order,
    price_changed,
    sold_out,
    duplicate,
    over_max_per_buyer,
    order_over_limit,

    // Paddles and merged accounts.
    paddle_taken,
    account_merged,   // the command must name the account that stays
    not_mergeable,    // one of the two is not an active guest's
    leads_own_lot,    // one of the two has a bid on a lot that the other sells
    merge_too_large,  // too many accounts, or too high a committed sum

    // Of live lots.
    not_live,
    stale,
    wrong_stage,
    block_taken,
    on_block,
    maximums_only,
    after_hammer,
    below_ask,
    ask_too_low,
    no_bid,
    no_online_bid,
    winner_unnamed,
    nothing_to_undo,
    too_many_copies,
    too_high,
    has_no_end,

    // Of payment providers.
    provider_id_taken,
    above_refundable,
    too_many_checkouts,

    // Of discounts and refunds that name a line.
    above_line,
    above_quantity,

    copy_changed,  // an undo of a `pass_out` whose copy is paid, collected or has another result

    // Of guest lists and copies.
    no_such_guest,
    guests_full,
    too_many_invitations,
    needs_price,  // the buyer of a copy has not bid on the original

    unfit_level_texts,  // their number is not that of the levels

    // Of saved cards and held orders.
    rehearsal,     // it charges no card
    desk_session,  // the credential may not give or raise a consent
    charge_pending,
    no_pending_charge,
    needs_operator,  // a clerk may not charge a card for lines that the desk added
    restore_unconfirmed,
    order_held,  // the account holds another order
    order_paid,  // it is no longer held
    too_many_attempts,
    too_many_lapses,
    same_invoice,  // a payment names it twice

    consignor_deleted,  // nobody could be paid for a copy

    restore_waiting,  // see decisions/restores.h

    // Of AssignPayment.
    no_found_payment,
    payment_currency,  // differs from the sale's

    noted,  // of NoteRequest; see `note`

    // Of deliveries.
    no_delivery,      // the sale offers none
    no_parcel,        // the buyer has no lots that the step could apply to
    postage_pending,  // the desk has not set the postage yet

    signed_out,  // see Command::if_credential
    no_payment_to_undo,
    too_many_announcements,

    // Of tickets.
    over_capacity,
    too_many_seats,  // free, held and unpaid ones of a guest who is not approved
    seats_full,      // of one buyer, or of the sale
    free_without_admits,
    needs_guest_limit,

    // Of seats and arrivals.
    no_such_seat,
    seat_returned,
    seat_taken,
    already_arrived,
    unfit_seats,
};
inline constexpr OutcomeCode last_outcome_code = OutcomeCode::unfit_seats;

enum class Permanence : std::uint8_t { lasting, temporary, no_such_code };

// The switch has no default, so a new code does not compile until it is listed here.
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wswitch"
constexpr Permanence permanence_of(OutcomeCode code) {
    switch (code) {
        case OutcomeCode::accepted:
        case OutcomeCode::not_found:
        case OutcomeCode::not_open:
        case OutcomeCode::too_low:
        case OutcomeCode::bulk:
        case OutcomeCode::ignored:
        case OutcomeCode::no_maximums:
        case OutcomeCode::seller_bids:
        case OutcomeCode::too_fine:
        case OutcomeCode::not_for_sale:
        case OutcomeCode::no_retractions:
        case OutcomeCode::nothing_to_retract:
        case OutcomeCode::too_late_to_retract:
        case OutcomeCode::hard_end_before_end:
        case OutcomeCode::over_limit:
        case OutcomeCode::too_many_auctions:
        case OutcomeCode::accounts_changed:
        case OutcomeCode::link_used:
        case OutcomeCode::paddle_taken:
        case OutcomeCode::no_such_guest:
        case OutcomeCode::guests_full:
        case OutcomeCode::too_many_invitations:
        case OutcomeCode::too_many_announcements:
        case OutcomeCode::consignor_deleted:
        case OutcomeCode::needs_price:
        case OutcomeCode::account_merged:
        case OutcomeCode::not_mergeable:
        case OutcomeCode::leads_own_lot:
        case OutcomeCode::merge_too_large:
        case OutcomeCode::ends_too_early:
        case OutcomeCode::has_bids:
        case OutcomeCode::breaks_rules:
        case OutcomeCode::too_many_edits:
        case OutcomeCode::edited:
        case OutcomeCode::not_sold:
        case OutcomeCode::settled:
        case OutcomeCode::offered:
        case OutcomeCode::not_next_bidder:
        case OutcomeCode::no_lot_offer:
        case OutcomeCode::estimates_reversed:
        case OutcomeCode::no_such_sale:
        case OutcomeCode::not_live:
        case OutcomeCode::stale:
        case OutcomeCode::wrong_stage:
        case OutcomeCode::block_taken:
        case OutcomeCode::on_block:
        case OutcomeCode::maximums_only:
        case OutcomeCode::after_hammer:
        case OutcomeCode::below_ask:
        case OutcomeCode::ask_too_low:
        case OutcomeCode::no_bid:
        case OutcomeCode::no_online_bid:
        case OutcomeCode::winner_unnamed:
        case OutcomeCode::nothing_to_undo:
        case OutcomeCode::too_many_copies:
        case OutcomeCode::copy_changed:
        case OutcomeCode::too_high:
        case OutcomeCode::has_no_end:
        case OutcomeCode::sale_state:
        case OutcomeCode::sale_paused:
        case OutcomeCode::sale_has_bids:
        case OutcomeCode::sale_has_lots:
        case OutcomeCode::sale_full:
        case OutcomeCode::lot_number_taken:
        case OutcomeCode::breaks_sale:
        case OutcomeCode::terms_not_accepted:
        case OutcomeCode::ends_too_late:
        case OutcomeCode::no_journal:
        case OutcomeCode::too_many_corrections:
        case OutcomeCode::sealed:
        case OutcomeCode::nothing_to_void:
        case OutcomeCode::below_price:
        case OutcomeCode::reserve_not_met:
        case OutcomeCode::reserve_rises:
        case OutcomeCode::not_own_entry:
        case OutcomeCode::fees_rise:
        case OutcomeCode::fee_too_fine:
        case OutcomeCode::above_balance:
        case OutcomeCode::same_invoice:
        case OutcomeCode::above_paid:
        case OutcomeCode::provider_id_taken:
        case OutcomeCode::no_found_payment:
        case OutcomeCode::payment_currency:
        case OutcomeCode::noted:
        case OutcomeCode::no_delivery:
        case OutcomeCode::no_parcel:
        case OutcomeCode::above_refundable:
        case OutcomeCode::above_total:
        case OutcomeCode::no_such_item:
        case OutcomeCode::no_such_order:
        case OutcomeCode::items_full:
        case OutcomeCode::has_orders:
        case OutcomeCode::levels_with_price:
        case OutcomeCode::unfit_level_texts:
        case OutcomeCode::unfit_order:
        case OutcomeCode::price_changed:
        case OutcomeCode::sold_out:
        case OutcomeCode::over_capacity:
        case OutcomeCode::too_many_seats:
        case OutcomeCode::seats_full:
        case OutcomeCode::free_without_admits:
        case OutcomeCode::needs_guest_limit:
        case OutcomeCode::duplicate:
        case OutcomeCode::over_max_per_buyer:
        case OutcomeCode::order_over_limit:
        case OutcomeCode::no_such_line:
        case OutcomeCode::above_line:
        case OutcomeCode::no_such_seat:
        case OutcomeCode::seat_returned:
        case OutcomeCode::seat_taken:
        case OutcomeCode::already_arrived:
        case OutcomeCode::unfit_seats:
        case OutcomeCode::above_quantity:
        case OutcomeCode::invoice_full:
        case OutcomeCode::donation_over_limit:
        case OutcomeCode::nothing_to_replace:
        case OutcomeCode::no_payment_to_undo:
        case OutcomeCode::rehearsal:
        case OutcomeCode::no_pending_charge:
        case OutcomeCode::order_paid:
        case OutcomeCode::other_winner: return Permanence::lasting;

        case OutcomeCode::key_reused:
        case OutcomeCode::keys_full:
        case OutcomeCode::too_many_checkouts:
        case OutcomeCode::session_expired:
        case OutcomeCode::locked:
        case OutcomeCode::in_transaction:
        case OutcomeCode::prepared:
        case OutcomeCode::aborted:
        case OutcomeCode::not_prepared:
        case OutcomeCode::contradicts:
        case OutcomeCode::transactions_full:
        case OutcomeCode::changed:
        case OutcomeCode::suspended:
        case OutcomeCode::own_invoice:
        case OutcomeCode::accounts_full:
        case OutcomeCode::too_many_credentials:
        case OutcomeCode::signed_out:
        case OutcomeCode::ledger_on_disk:
        case OutcomeCode::desk_session:
        case OutcomeCode::charge_pending:
        case OutcomeCode::needs_operator:
        case OutcomeCode::restore_unconfirmed:
        case OutcomeCode::restore_waiting:
        case OutcomeCode::order_held:
        case OutcomeCode::postage_pending:
        case OutcomeCode::too_many_attempts:
        case OutcomeCode::too_many_lapses:
        case OutcomeCode::key_on_disk: return Permanence::temporary;
    }
    return Permanence::no_such_code;
}
#pragma GCC diagnostic pop

static_assert(permanence_of(OutcomeCode{static_cast<std::uint8_t>(last_outcome_code) + 1}) ==
                  Permanence::no_such_code,
              "last_outcome_code must name the last OutcomeCode");

// True if a repeated key gets this outcome again.
constexpr bool is_lasting(OutcomeCode code) {
    return permanence_of(code) == Permanence::lasting;
}

// The outcome of one bid. Small, since the answer can be rendered again from it and the auction's
// list of bids, which only grows.
struct BidOutcome {
    OutcomeCode code = OutcomeCode::accepted;
    AuctionStatus status = AuctionStatus::open;  // of the auction, after the bid
    std::uint32_t bid_count = 0;                 // likewise
    std::int64_t left_units = 0;  // over_limit: the most that the account can pay for the auction
    bool operator==(const BidOutcome&) const = default;
};

// The result of a command, for the client that sent it.
struct Outcome {
    std::uint64_t index = 0;  // the entry of the log with the command
    OutcomeCode code = OutcomeCode::accepted;
    AuctionId auction_id = 0;
    AuctionStatus status = AuctionStatus::open;
    std::uint32_t bid_count = 0;        // of the auction
    std::vector<BidOutcome> bids = {};  // one for each offer of a PlaceBids
    std::int64_t left_units = 0;        // as in BidOutcome
    AccountNumber account = 0;          // accounts_changed: the account, or the first new one
    // These two are 0 if there is an auction_id.
    SaleId sale_id = 0;  // of a command on a sale or its ledger
    // The number of auctions extended or marked, or of documents issued. For a command on an item
    // or an order, its id.
    std::uint32_t affected = 0;
    std::int64_t note = 0;  // noted: NoteRequest::note

    bool is_replayed = false;  // of an earlier command with the same key; set by the house
    bool operator==(const Outcome&) const = default;
};

// The command may have changed its auction.
inline bool has_effect(const Outcome& outcome) {
    const auto accepted = [](const BidOutcome& bid) { return bid.code == OutcomeCode::accepted; };
    return outcome.code == OutcomeCode::accepted ||
           std::any_of(outcome.bids.begin(), outcome.bids.end(), accepted);
}

// Why a command has no outcome. After `lost` it may still take effect; after all others it does
// not.
enum class SubmitError : std::uint8_t {
    none,
    overloaded,  // too many commands wait
    log_full,    // no room on disk
    locked,      // a transaction has locked its auction for too long
    no_leader,   // this process does not own the log
    lost,        // its entry was not applied in time
    old_node,    // a node of the cluster has an older version, which does not know this command
    key_quota,   // the client has used too many idempotency keys
    keys_unreadable,     // the disk may have its idempotency key, and cannot be read now
    archive_unreadable,  // the ledger that it needs is on disk, and cannot be read now
    clocks_disagree,     // the servers' clocks differ, and by one of them its auction has ended
};

// Receives the outcome of a command. Null unless the error is `none`.
using Done = std::function<void(SubmitError, const Outcome* outcome)>;

}  // namespace gavel::auction
