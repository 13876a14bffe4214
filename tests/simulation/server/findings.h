#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gavel::server_simulation {

// The guarantees of the servers. Each has a planted bug that breaks it (PlantedBug).
enum class Check : std::uint8_t {
    starts,              // a process starts with the data that it left, or reports why it must not
    no_internal_error,   // no request is answered with 500
    answered,            // every request is answered
    answered_in_time,    // every request is answered within 10 s
    writes_take_effect,  // an acknowledged write is in the log once, at the acknowledged entry
    refusals_are_final,  // a refused write is not in the log, even by an abandoned try
    first_outcome,       // a repeated request with the same key has its first outcome
    conditions_hold,     // the auction of a write with If-Match had not changed
    real_time_order,     // a write is in the log after all that were acknowledged before it began
    equal_books,         // nodes have equal books at equal indexes
    records_are_whole,   // each appended command equals its decoded record
    ends_on_time,        // auctions end at their time, and not in an outage or by a wrong clock
    streams_are_complete,     // a subscriber gets each event once and in order, or a new snapshot
    receipts_verify,          // a receipt is in the proof of its auction
    history_is_complete,      // the history has every event of the log once
    one_notice,               // each winner gets one notice, and nobody else gets any
    pauses_hold,              // a suspended account does not bid, nor one with a revoked credential
    limits_hold,              // no account commits itself to more than its limit
    accounts_are_kept,        // no right, limit or credential of an account is lost
    one_account_for_address,  // also when two links are used at once
    people_are_kept,          // no acknowledged name or address is lost
    erased_are_gone,          // no disk has a former name, or anything about a deleted person
    wins_are_mailed,          // a winner with an address gets a mail about each lot
    sales_add_up,             // sales have their lots, corrections and totals, and proofs that hold
    guests_are_kept,          // a guest list has its acknowledged entries, and no paddle twice
    seats_add_up,     // seats are as acknowledged and within the capacity, and each is counted once
    invoices_add_up,  // buyers' totals = consignors' totals + income + tax + free lines
    numbers_have_no_gaps,  // of invoices and credit notes
    payments_are_kept,     // each acknowledged payment is there once, and no other
    charges_are_agreed,    // no guest pays twice, nor more than was confirmed and she has agreed to
    receipts_are_covered,  // gift receipts in force certify at most what was paid and kept
    gifts_stay,            // no merge or correction moves a certified gift to another name or year
    one_lot_on_block,      // of a live sale
    winners_offered_price,  // and the clerk saw that price at the hammer
    secrets_wait,           // a live lot shows no maximum or reserve before its finish
    progress,               // after the faults every client's writes are accepted
    membership_changes,     // nodes join and leave on request; a node with an old disk ends
    members_stay,           // no healthy member ends by itself
    ids_are_unique,         // also after restores, no number or id names two things
    restores_wait,     // until its confirmation, a restored house ends, sells and certifies nothing
    vetoes_hold,       // no lot is created, edited or closed without the added participant's vote
    decisions_arrive,  // the added participant learns each decision, as the log has it
    deterministic,     // the same seed gives the same run
    count_,
};
const char* name_of(Check check);

// Known bugs, each with the checks that find it. The simulator must find all of them. Those of the
// product are patches in tests/simulation/mutants.
enum class PlantedBug : std::uint8_t {
    none,
    // In the simulated clients, networks and machines:
    lost_answer,           // a gateway loses one answer in fifty: answered
    ignored_syncs,         // disks ignore fsync: writes_take_effect
    refused_but_applied,   // a client gets a refusal for an accepted bid: refusals_are_final
    changed_key,           // a repeated request has another key: first_outcome, writes_take_effect
    dropped_condition,     // requests lose their If-Match: conditions_hold
    fast_clock,            // steady clocks run 10 % too fast: ends_on_time
    lost_event,            // streams lose one event in a hundred: streams_are_complete
    repeated_event,        // streams repeat one event in a hundred: streams_are_complete
    wrong_receipt,         // a receipt has a wrong digit: receipts_verify
    unreachable_gateways,  // clients cannot reach the gateways again: progress
    dropped_suspension,    // an operator's suspension is lost: pauses_hold
    dropped_revocation,    // the revocation of a credential is lost: pauses_hold, accounts_are_kept
    forgotten_limit,       // accounts are created without their limits: limits_hold
    // In the auction service:
    waits_for_lost_entry,       // the owner waits for an entry that was replaced: answered_in_time
    stamps_by_wall_clock,       // the leader's wall clock decides when auctions end: ends_on_time
    outages_end_lots,           // no time is given back: ends_on_time
    steps_end_lots,             // a step of the clock is followed at once: ends_on_time
    condition_before_key,       // a repeated request fails because of its own change: first_outcome
                                // or writes_take_effect
    pending_outlives_deadline,  // a transaction without a decision is never aborted: progress
    suspensions_come_late,      // a bid under way counts after the suspension: pauses_hold
    wins_are_free,  // a win does not count for the limit: limits_hold, accounts_are_kept
    snapshots_lack_credentials,  // accounts_are_kept, equal_books or progress
    snapshots_lack_images,       // equal_books
    records_lack_donors,         // records_are_whole
    winners_keep_debts,    // after another bidder has accepted: accounts_are_kept, limits_hold
    keys_on_disk_are_new,  // first_outcome, writes_take_effect or refusals_are_final
    // In people and mails:
    batches_ignore_addresses,  // two sign-ups of one address share a batch: one_account_for_address
    records_stay_in_memory,    // records are acknowledged without a write: people_are_kept
    deleted_keep_records,   // the log still names the record of a deleted account: erased_are_gone
    mails_get_one_attempt,  // a deferred or failed mail is given up: wins_are_mailed
    // In invoices:
    invoices_keep_lost_lots,      // a voided lot stays with its buyer: invoices_add_up
    stocks_are_oversold,          // invoices_add_up
    halls_are_oversold,           // seats_add_up
    empty_invoices_take_numbers,  // numbers_have_no_gaps
    payments_replace_earlier,     // payments_are_kept
    late_cards_are_dropped,       // a card payment after cash: payments_are_kept
    refunds_lack_keys,            // a repeated call refunds again: payments_are_kept
    // In saved cards, all against charges_are_agreed:
    charges_overlap,           // a second charge begins while the first is undecided
    consents_forget_charges,   // each charge alone is compared with the consent
    cash_ignores_charges,      // the desk takes cash while a charge is undecided
    charges_leave_pages_open,  // the guest can pay by phone during the charge
    late_orders_are_oversold,  // invoices_add_up
    // In live sales:
    blocks_hold_two_lots,          // one_lot_on_block
    stale_acts_count,              // winners_offered_price
    receipts_are_never_corrected,  // receipts_are_covered
    corrections_join_givers,       // gifts_stay
    corrections_redate_gifts,      // gifts_stay
    hammers_open_secrets,          // secrets_wait
    // In two-phase commit:
    needs_every_participant,  // a participant that does not answer is not left out: progress
    edits_need_no_vote,       // vetoes_hold
    abort_is_sent_once,       // decisions_arrive
    woken_tries_count,        // an abandoned try commits after a veto: refusals_are_final
    // In Raft:
    change_without_majority,  // a member that the majority needs is removed: progress
    forgets_acknowledged,     // a follower with an older copy of its disk continues:
                              // membership_changes
    promotes_in_order,    // a dead learner prevents the promotion of later ones: membership_changes
    runs_on_removed,      // a node does not end when it is removed: membership_changes
    refuses_new_leaders,  // and ends when their call back fails: members_stay
    uncalled_leader_stays,  // a leader that nobody can call keeps leading: progress
    // In backups:
    restores_share_generation,  // ids_are_unique
    waiting_lots_end,           // restores_wait
    receipts_ignore_restores,   // restores_wait
    // In the log in a database: writes_take_effect, or another check that compares logs
    reads_after_lost_answer,  // entries that a read does not find are taken for not committed
    trusts_conflicts,         // a conflict is taken for the proof that the own entries exist
    extends_batches,          // later entries join a batch whose outcome is unknown
    trusts_reads,             // entries count as safe when they were read, without a write
    count_,
};
// "" is PlantedBug::none. Throws std::invalid_argument for an unknown name.
PlantedBug bug_named(std::string_view name);
// The bug can occur only in a world with accounts, or with coordinators of two-phase commit.
bool needs_accounts(PlantedBug bug);
bool needs_coordinators(PlantedBug bug);
// The same for an added participant.
bool needs_added_participant(PlantedBug bug);
// The same for restores, for sales, for a live sale, and for a log in a database.
bool needs_restores(PlantedBug bug);
bool needs_sales(PlantedBug bug);
bool needs_saleroom(PlantedBug bug);
bool needs_cards(PlantedBug bug);
bool needs_saved_cards(PlantedBug bug);
bool needs_database(PlantedBug bug);
// True when a failure of this check shows the bug.
bool breaks(PlantedBug bug, Check check);

struct Finding {
    Check check = Check::count_;
    std::string what;
    std::int64_t time_us = 0;
};

}  // namespace gavel::server_simulation
