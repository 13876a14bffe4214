#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/sale/gift_receipt.h"
#include "services/auction/book/sale/item.h"
#include "services/auction/rules/invoice_sums.h"
#include "services/contract/account.h"

namespace gavel::auction {

// The number in a name like "#42"; 0 for all other names.
inline AccountNumber account_named(std::string_view name) {
    return name.starts_with('#') ? parse_account_name(name).value_or(0) : 0;
}

// A buyer or consignor: an account, or a free-text name with its ASCII letters in lower case.
// Ledger::spelling_of() matches names that differ in the case of other letters.
struct PartyId {
    AccountNumber account = 0;
    std::string name = {};

    static PartyId of(std::string_view bidder);
    bool is_nobody() const { return account == 0 && name.empty(); }
    std::strong_ordering operator<=>(const PartyId&) const = default;
};

// A party has an invoice as a buyer, and a statement as a consignor.
enum class Side : std::uint8_t { buyer, consignor };

enum class PaymentMethod : std::uint8_t { cash, card, transfer, cheque, other };
inline constexpr std::array payment_methods = {"cash", "card", "transfer", "cheque", "other"};
inline constexpr std::array line_kinds = {"hammer",     "premium", "donation",
                                          "shipping",   "charge",  "discount",
                                          "commission", "item",    "gift"};

// Identifies a payment, refund or payout in its sale; see Party::id_of_entry().
using PaymentId = std::uint64_t;

// The times of a ledger are Unix times, so a correction of the clock changes no document.

struct Payment {
    // The desk takes back a mistaken entry with an opposite one. Neither has moved any money.
    enum class Standing : std::uint8_t { stands, undone, undo };

    std::int64_t units = 0;  // negative: a refund
    PaymentMethod method = PaymentMethod::other;
    std::int64_t time_us = 0;
    std::string by;           // the account that entered it, like "#7"
    bool is_advance = false;  // of a payout
    std::string provider_id = {};
    // The rest is empty before format 28.
    OrderId order = 0;        // that it has paid at once, or whose line it refunds
    std::string source = {};  // of a refund or lost dispute: the provider_id of the card payment
    std::string received_on = {};  // the day of its arrival, if the desk has entered one
    std::int64_t received_us = 0;  // a time on that day
    // Before format 32, every entry stands.
    Standing standing = Standing::stands;
    // The rest is empty before format 35.
    bool is_mailed = false;  // a refund of tickets, of which the buyer gets a mail
    std::uint64_t act = 0;   // the index of the log entry that has entered it
    PaymentId moved_id = 0;  // its id, once a merge has moved it
    PaymentId undoes = 0;    // of an undo: the entry that it takes back
    // By tax rate: what a refund has taken from the discounts on the whole bill, so that the total
    // did not become negative. An amount is negative if it has moved to this rate.
    std::map<Percent, std::int64_t> displaced_discounts = {};
    // Of a refund with a provider_id, from format 36 on (billing/invoices/refunds.h).
    bool is_decided = false;

    bool stands() const { return standing == Standing::stands; }
    // False for a buyer's refund. An undo counts like the entry that it takes back.
    bool counts_as_income() const { return (units > 0) != (standing == Standing::undo); }
    // Its name in the API. An undo has that of the entry that it takes back.
    const char* kind(Side side) const {
        if (side == Side::consignor) return "payout";
        return counts_as_income() ? "payment" : "refund";
    }
    std::int64_t arrived_us() const { return received_us != 0 ? received_us : time_us; }
    bool operator==(const Payment&) const = default;
};

// An attempt to take a buyer's balance from her saved card (billing/cards/charges.h).
struct CardCharge {
    enum class Status : std::uint8_t {
        pending,
        succeeded,
        failed,    // the buyer was asked to pay on a card page
        skipped,   // her card was not tried
        given_up,  // the desk no longer waits for the result
    };

    Status status = Status::pending;
    std::int64_t units = 0;
    std::uint64_t index = 0;  // of the entry with the request
    std::int64_t time_us = 0;
    std::string by = {};
    std::string card = {};  // SavedCard::key
    std::string reason = {};
    std::string payment = {};  // its provider_id
    // The rest is empty before format 28.
    std::string decline_code = {};  // the bank's reason, which only the staff may read
    // The CardConsent at the time of the request. It is the house's evidence in a dispute.
    std::int64_t consent_units = 0;
    std::int64_t consent_us = 0;

    bool is_undecided() const { return status == Status::pending || status == Status::given_up; }
    bool operator==(const CardCharge&) const = default;
};

struct LotLabel {
    std::string lot_number;
    std::string title;  // at most limits::max_invoiced_title_bytes
    bool operator==(const LotLabel&) const = default;
};

// What stands before the name of a lot or an item: "6 × ", and nothing for one unit.
std::string times_text(std::int64_t quantity);

// A lot that is over, and has a buyer or a consignor. It stays when its auction leaves the book.
struct LedgerLot {
    LotLabel label;
    PartyId buyer;
    PartyId consignor;
    std::int64_t price_units = 0;  // 0: unsold
    std::optional<Percent> hammer_tax = {};
    std::int64_t ended_us = 0;
    // The payment that the mark "paid" has recorded (MarkSettlement).
    std::int64_t marked_units = 0;
    std::int64_t marked_us = 0;
    std::int64_t collected_us = 0;
    std::optional<std::int64_t> value_units = {};  // of all its units
    // The rest is empty before format 35.
    std::int64_t awarded_us = 0;      // when it got its present buyer, if that was after its end
    std::int64_t joined_us = 0;       // as in InvoiceLine
    std::uint64_t collected_act = 0;  // Payment::act of the entry with which it was handed over
    bool operator==(const LedgerLot&) const = default;
};

// An invoice, a credit note or an issued statement. It never changes.
struct Document {
    enum class Purpose : std::uint8_t {
        difference,    // all that the earlier ones lack
        cancellation,  // of all earlier ones
        replacement,   // follows a cancellation
    };

    std::uint64_t number = 0;
    std::int64_t time_us = 0;
    Charges charges;
    std::map<AuctionId, LotLabel> labels;
    // The party's name and address are those at this version (attachments/people.h).
    std::uint64_t people_version = 0;
    std::uint32_t profile = 0;  // the house's, in Ledger::profiles
    // Before format 21 these two are empty until the sale changes (change_details()).
    std::string sale_name = {};
    std::string time_zone = {};  // "": that of the profile
    // The rest is empty before format 21.
    Purpose purpose = Purpose::difference;
    std::vector<std::uint32_t> amends = {};  // positions among the party's documents
    std::int64_t first_supply_us = 0;
    std::int64_t last_supply_us = 0;
    bool is_exempt = false;
    std::string exemption = {};
    std::string paddle = {};
    bool operator==(const Document&) const = default;
};

// Where a merge has put a free line.
struct MovedLine {
    AccountNumber account = 0;
    std::uint64_t id = 0;
    bool operator==(const MovedLine&) const = default;
};

// Lots that the desk has sent to their buyer. It never changes.
struct Parcel {
    std::uint64_t id = 0;  // the index of its entry in the log
    std::int64_t time_us = 0;
    std::set<AuctionId> lots;
    std::string tracking;
    std::string address_key = {};  // of the address that it was sent to, as in Delivery
    bool operator==(const Parcel&) const = default;
};

// How a buyer gets her lots (sums/delivery.h). The address is the one in her erasable record.
struct Delivery {
    // If two accounts are merged, the later value wins.
    enum class Method : std::uint8_t { unchosen, collect, deliver };

    Method method = Method::unchosen;
    // These two describe the next parcel.
    std::set<std::uint64_t> postage_lines = {};  // ids of free lines; none for a postage of 0
    std::set<AuctionId> priced_lots = {};        // its lots when the desk set the postage
    std::vector<Parcel> parcels = {};
    // The address for which the postage was set, as a key of `parcel_addresses` in the buyer's
    // erasable record. "": it is not known.
    std::string address_key = {};
    bool operator==(const Delivery&) const = default;
};

struct Party {
    std::string bidder;  // as the lots name it
    std::set<AuctionId> bought = {};
    std::vector<InvoiceLine> free_lines = {};
    std::uint64_t last_free_line = 0;
    bool is_exempt = false;  // from tax, as a buyer
    std::vector<Document> documents = {};
    std::vector<Payment> payments = {};
    std::set<AuctionId> consigned = {};
    std::optional<Tiers> commission = {};  // no value: the sale's
    std::vector<Payment> payouts = {};
    std::uint64_t changed_index = 0;          // the last entry of the log that changed any of this
    std::string exemption = {};               // the ground of is_exempt
    std::vector<InvoiceLine> fee_lines = {};  // free lines of the statement
    std::vector<Document> statements = {};
    std::vector<GiftReceipt> receipts = {};
    bool was_open = false;  // it owed money after the previous log entry; from format 22 on
    // Charges stay with this party after a merge. They count against a consent, and a merge ends
    // that consent.
    std::vector<CardCharge> charges = {};
    std::int64_t own_donations = 0;  // that the buyer has added herself, from format 25 on
    // A command of format 28 or later has changed the invoice. Until then its gifts are computed as
    // they were when its receipts were issued.
    bool has_separate_receipts = false;
    // The contents of the receipts that will be issued when the buyer's account has a name.
    std::vector<Gifts> waiting_receipts = {};
    std::map<std::uint64_t, MovedLine> moved_lines = {};  // by former id, from format 28 on
    // Receipts or their corrections are due, but wait for an operator after a restore.
    bool has_held_receipts = false;
    Delivery delivery = {};

    bool has_pending_charge() const {
        for (const CardCharge& charge : charges) {
            if (charge.status == CardCharge::Status::pending) return true;
        }
        return false;
    }
    bool has_invoice() const {
        return !bought.empty() || !free_lines.empty() || !documents.empty() || !payments.empty();
    }
    // Null if the buyer has no payment with this id of a provider.
    const Payment* payment_of_provider(const std::string& id) const {
        for (const Payment& payment : payments) {
            if (payment.provider_id == id) return &payment;
        }
        return nullptr;
    }
    bool has_statement() const { return !consigned.empty() || has_entries_as_consignor(); }
    bool has_entries_as_consignor() const {
        return !payouts.empty() || !fee_lines.empty() || !statements.empty();
    }
    // True if the party has anything on this side besides issued documents.
    bool has_position(Side side) const {
        if (!lines(side).empty()) return true;
        return side == Side::buyer
                   ? !bought.empty() || !payments.empty() || is_exempt
                   : !consigned.empty() || !payouts.empty() || commission.has_value();
    }
    const std::vector<Document>& issued(Side side) const {
        return side == Side::buyer ? documents : statements;
    }
    const std::vector<InvoiceLine>& lines(Side side) const {
        return side == Side::buyer ? free_lines : fee_lines;
    }
    const std::vector<Payment>& entries(Side side) const {
        return side == Side::buyer ? payments : payouts;
    }
    std::vector<Payment>& entries(Side side) { return side == Side::buyer ? payments : payouts; }
    // The id is derived from the party and the entry's time, so the entries of earlier formats have
    // one too, and a restore does not give it to another entry. It is below 2^63, and never 0.
    PaymentId id_of_entry(Side side, std::size_t position) const;
    bool operator==(const Party&) const = default;
};

// What has been entered for a seat. Its name and answer are in the buyer's erasable record, and the
// rest follows from its order (guests/seating.h).
struct SeatMarks {
    bool is_named = false;
    bool has_arrived = false;
    AccountNumber account = 0;  // the companion's own; it may have been merged or deleted since
    bool operator==(const SeatMarks&) const = default;
};

// Finds the seats of a few people without a pass over all orders. It is rebuilt when the ledger is
// read, and not stored. Entries are never removed, so readers check them against the ledger.
struct SeatIndex {
    // An order may since have moved to the holder of that account.
    std::set<std::pair<PartyId, OrderId>> orders;
    std::set<std::pair<AccountNumber, OrderId>> companions;
    std::int64_t most_seats = 0;  // at least as many as all orders have

    // Call it for a new order, and after a change of its seats.
    void add(OrderId id, const Order& order);
    bool operator==(const SeatIndex&) const { return true; }
};

// The facts from which the invoices and statements of a sale follow (positions.h). All of it is
// private: no event or journal has any of it. Part of the book.
struct Ledger {
    std::map<AuctionId, LedgerLot> lots;
    std::map<PartyId, Party> parties;
    std::vector<std::string> profiles;        // of the house, when documents were issued
    std::uint64_t last_rehearsal_number = 0;  // a rehearsal numbers its documents by itself
    std::uint64_t changed_index = 0;          // the last entry of the log that changed a party
    std::uint64_t fees_index = 0;             // the last one that changed the fees
    std::uint64_t last_rehearsal_statement = 0;
    // Pairs of folded_name() and PartyId::name, for the parties where the two differ. Rebuilt when
    // the ledger is read, not stored.
    std::set<std::pair<std::string, std::string>> spellings = {};
    std::vector<Order> orders = {};
    std::uint64_t last_rehearsal_receipt = 0;
    bool issues_receipts = false;            // begin_receipts() has seen it
    std::map<SeatId, SeatMarks> seats = {};  // only those with a mark
    // The book has reached format 35, from which on allocation_of() alone decides what is paid.
    bool has_one_allocation = false;
    SeatIndex seat_index = {};

    const Order& order(OrderId id) const { return orders.at(id - 1); }
    // The name of the party that differs from this one only in case; without one, this name.
    std::string spelling_of(const std::string& bidder) const;
    void note_spelling(const PartyId& id);
    // An empty party if there is none.
    const Party& party(const PartyId& id) const;
    // Adds the party if it is new, and notes that this entry changes it.
    Party& change(const std::string& bidder, std::uint64_t index);
    bool is_changed_by(std::uint64_t index) const {
        return changed_index == index || fees_index == index;
    }
    // The last entry that may have changed the party's sums.
    std::uint64_t last_change_of(const PartyId& id) const;
    // Notes that this entry changes the gifts of those who have paid for the consignor's lots.
    void change_buyers_of(const Party& consignor, std::uint64_t index);
    // True if the ledger contains orders, invoices or consignors' entries, which must not be lost.
    bool has_entries() const;
    struct EntryPlace {
        const Party* party = nullptr;
        Side side = Side::buyer;
        std::size_t position = 0;
        const Payment& entry() const { return party->entries(side)[position]; }
    };
    // Nothing if no party has a payment or payout with this id.
    std::optional<EntryPlace> find_entry(PaymentId id) const;
    bool operator==(const Ledger&) const = default;
};

}  // namespace gavel::auction
