#pragma once

#include <cstdint>

namespace gavel::auction {

// The version of all that the book stores. A record has the version that all nodes knew when it
// was appended, and keeps its effect for ever. A snapshot has the highest version of its records,
// so every node that can apply the log can read it.
//
// Raise it for a new field, a new action, or another effect of an action.
//
// 17: numbered fields; estimates and donor of a lot
// 18: people's records, mailed links, messages, generations, clerks, makers of credentials, lots
//     that need an account
// 19: sales, corrections, limits for each sale and currency, offers with a price, edits of rules,
//     soft closes that each new leader extends, fees, invoices and payments; batches of keys,
//     packed bids, short acts for maximums
// 20: skipped invoice numbers; a preview's ends wait for the end of a burst of changes
// 21: complete documents; paddles, merged accounts; stricter corrections; stored ledgers; live
//     lots; items, orders and values
// 22: issued gift receipts; discounts and refunds of a line; stricter live acts; cards with the
//     time of the charge
// 23: guest lists; the live act `name`; copies of any sold lot
// 24: announcements and screens of sales; stories and pictures of items, tickets; long profiles
// 25: saved cards, consents and charges; orders that are held until they are paid
// 26: keys that sign bid receipts; salts that depend on the time; restores in journals
// 27: the settings of the house, setup sessions and outages
// 28: payments with their orders and days; reductions, receipts and keys that follow a correction
//     or a merge; the causes of declined charges, and their consents
// 29: the wait after a restore; orders and reductions that are found at Stripe; the settings of the
//     off-site copy
// 30: messages about refunds and disputes; notes of requests that a gateway carries out in several
//     steps
// 31: delivery; the end of a sale's timed lots; invoices that a charge issues; corrected e-mail
//     addresses; a refund keeps its marks until the provider has it
// 32: sessions from a mailed code; grants that a revocation stops; undone payments; items that stay
//     available after the close; invoices of merges and charges wait for the postage
// 33: seats, free tickets and a sale's capacity; purchases of several items; cards that a payment
//     saves; limits from tickets; arrivals; mails with tickets, refunds and announcements
// 34: the deadline of a decided transaction
// 35: one allocation of payments; acts of the desk and their undo; prices that include tax; charges
//     of a part of a bill; the addresses of parcels; what an archived sale has raised
// 36: time that is given back after an outage; steps of the clock that move no lot; lots that
//     follow their sale's schedule; the confirmation of a superseded server; merged settings; the
//     highest price that a buyer accepts; lots that are sold again; limits that belong to a sale;
//     refunds that await a decision; payouts that need `advance`; totals that a sale shows;
//     bids that must lie on the steps;
//     refunds of a lot with its premium; discounts on the whole bill that include tax; a close
//     that takes an item off the screen; slips that end sooner when a bidder gets another role;
//     confirmed payments; paid bills that a closed sale issues;
//     transactions that one entry records and carries out; added participants;
//     the references of lots
// 37: joint memberships of Raft, in entries and snapshots (consensus/raft/membership.cpp)
inline constexpr std::uint8_t format_version = 37;

// Before this version, records and snapshots were numbered separately: records by the version of
// the rules (command.h), snapshots by their Layout.
inline constexpr std::uint8_t first_common_version = 17;
inline constexpr std::uint8_t last_separate_rules = 13;

constexpr bool is_known_to_records(std::uint8_t version) {
    return (version > 0 && version <= last_separate_rules) ||
           (version >= first_common_version && version <= format_version);
}

// The first byte of a snapshot before first_common_version. Each layout added something. A release
// may have opened a folder of any of them, so all can be read.
struct Layout {
    enum : std::uint8_t {
        first = 1,
        with_sessions = 2,
        with_transactions = 3,
        with_rules = 4,
        with_journals = 5,
        with_daily_heads = 6,
        with_changes = 7,
        with_clock = 8,
        with_transaction_details = 9,
        with_settings = 10,
        with_accounts = 11,
        with_rules_version = 12,
        with_edits = 13,  // and images, categories, removed images
        with_settlements = 14,
        with_archive = 15,
        with_short_journals = 16,  // journals omit what the list of bids already stores
    };
};

}  // namespace gavel::auction
