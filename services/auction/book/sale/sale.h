#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/currency.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/sale/guest_list.h"
#include "services/auction/book/sale/ledger.h"
#include "services/auction/book/sale/presentation.h"

namespace gavel::auction {

// What a sale asks about each seat, for example the meal.
struct SeatQuestion {
    std::string text = {};                  // "": it asks nothing
    std::vector<std::string> choices = {};  // none: any answer
    bool operator==(const SeatQuestion&) const = default;
};

// What the house chooses for a sale. format/sale_fields.h lists how its members are stored and
// edited.
struct SaleDetails {
    std::string name;
    Currency currency;
    std::string time_zone = {};  // for pages; "": the house's
    // Unix times, so a correction of the clock does not change them.
    std::int64_t opens_at_us = 0;       // 0: an operator opens it
    std::int64_t closes_at_us = 0;      // of the first lot; 0: an operator closes it
    std::int64_t interval_seconds = 0;  // between the ends of two lots
    bool is_listed = true;
    bool is_rehearsal = false;
    // A JSON object with fields of a create, which the API adds to each new lot. "": none.
    std::string defaults = {};
    std::string terms = {};  // "": bidders need not accept any
    Fees fees = {};
    std::string video_url = {};  // of a live sale; "": none
    // The limit that the desk's forms propose for guests, and that `tickets_approve` gives.
    std::optional<std::int64_t> guest_limit_units = {};
    Announcement announcement = {};
    ScreenChoice screen = {};
    // The limit of a guest with a saved card and a consent; 0: the desk approves each guest.
    std::int64_t card_limit_units = 0;
    bool offers_delivery = false;
    std::int64_t capacity = 0;  // the seats that all tickets share; 0: any number
    SeatQuestion seat_question = {};
    // A paid ticket gives `guest_limit_units`, which is then an amount above 0.
    bool tickets_approve = false;
    bool pay_at_door = false;  // guests who are not approved may order tickets without paying
    // The Unix time at which the event is over, and guests can buy no more tickets; 0: none.
    std::int64_t ends_at_us = 0;
    bool shows_total = false;  // also without a goal

    // Private gifts and discounts follow from the changes of a total, so the house must choose
    // this.
    bool has_public_total() const { return shows_total || announcement.goal_units != 0; }
    bool operator==(const SaleDetails&) const = default;
};

// The action that changes SaleDetails. Values that are absent stay.
struct EditSale {
    SaleId sale_id = 0;
    std::optional<std::string> name = {};
    std::optional<Currency> currency = {};
    std::optional<std::string> time_zone = {};
    std::optional<std::int64_t> opens_at_us = {};
    std::optional<std::int64_t> closes_at_us = {};
    std::optional<std::int64_t> interval_seconds = {};
    std::optional<bool> is_listed = {};
    std::optional<std::string> defaults = {};
    std::optional<std::string> terms = {};
    std::optional<Fees> fees = {};
    std::optional<std::string> video_url = {};
    std::optional<std::int64_t> guest_limit_units = {};
    // The members of Announcement.
    std::optional<std::string> description = {};
    std::optional<std::optional<Digest>> cover = {};
    std::optional<std::string> place = {};
    std::optional<std::int64_t> starts_at_us = {};
    std::optional<std::int64_t> goal_units = {};
    std::optional<std::vector<Sponsor>> sponsors = {};
    std::optional<ScreenChoice> screen = {};
    std::optional<std::int64_t> card_limit_units = {};
    std::optional<bool> offers_delivery = {};
    std::optional<std::int64_t> capacity = {};
    std::optional<SeatQuestion> seat_question = {};
    std::optional<bool> tickets_approve = {};
    std::optional<bool> pay_at_door = {};
    std::optional<std::int64_t> ends_at_us = {};
    std::optional<bool> shows_total = {};
    bool operator==(const EditSale&) const = default;
};

enum class SaleState : std::uint8_t { preview, open, paused, closed };

// What a sale does to all of its lots.
enum class SaleStep : std::uint8_t { open, pause, resume, close, discard, move_end };

// "PREVIEW", "OPEN", "PAUSED", "CLOSED".
const char* to_string(SaleState state);
// The name of its route, and of its act in a journal.
const char* to_string(SaleStep step);

// The most that a guest allows the house to charge to her saved card in one sale.
struct CardConsent {
    std::int64_t units = 0;
    // If not 0, the consent holds only for a card that this credential has saved.
    std::uint64_t credential = 0;
    std::int64_t time_us = 0;  // the Unix time at which the guest last agreed; 0 before format 28
    bool operator==(const CardConsent&) const = default;
};

// The best ticket that a person has. An unpaid one counts as none.
enum class TicketStanding : std::uint8_t { none, free, paid };

// What a sale has raised, after reductions and without premium, tax and postage (sums/raised.h).
struct Raised {
    Units lots = 0;
    Units gifts = 0;    // to appeals, and donations
    Units tickets = 0;  // all orders at a fixed price

    Units total() const { return lots + gifts + tickets; }
    bool operator==(const Raised&) const = default;
};

// An event with a catalogue. Part of the book.
struct Sale {
    struct Lot {
        std::string number;
        AuctionId id = 0;  // the auction may have left the book
        // The lot takes no slot in the staggered ends: it is a live lot, or was withdrawn before
        // the sale opened.
        bool is_skipped = false;
        bool operator==(const Lot&) const = default;
    };

    // Changes of the order in quick succession, in a preview: see AuctionBook::displace().
    struct Burst {
        std::int64_t ends_at_us = 0;  // Unix time
        std::uint64_t displaced = 0;
        bool has_old_ends = false;
        bool operator==(const Burst&) const = default;
    };

    // What stays of a ledger that has left for the archive. `ledger` then keeps only
    // `changed_index` and `fees_index`.
    struct ArchivedLedger {
        std::uint64_t left_at = 0;  // the entry of the log; 0: it is in the book
        std::uint64_t size_bytes = 0;
        std::vector<AccountNumber> accounts = {};  // of its parties, ascending
        std::string recalled = {};                 // its first bytes, during a recall
        std::optional<Raised> raised = {};         // not stored before format 35
        bool operator==(const ArchivedLedger&) const = default;
    };

    SaleId id = 0;
    SaleDetails details;
    SaleState state = SaleState::preview;
    std::int64_t paused_us = 0;  // log time
    std::vector<Lot> lots = {};  // in catalogue order
    // The SHA-256 of the terms that each bidder has accepted. Emptied when the sale closes.
    std::map<std::string, Digest> accepted = {};
    // Of the lots that have left the book.
    std::uint64_t archived_units = 0;
    std::uint32_t archived_with_bids = 0;
    Ledger ledger = {};
    Burst burst = {};
    std::int64_t resting_since_us = 0;  // log time of the last use of a closed sale's ledger
    ArchivedLedger archived_ledger = {};
    AuctionId on_block = 0;  // the live lot that was opened last, until it is parked or over
    std::map<ItemId, Item> items = {};  // with any, the sale does not close with its last lot
    ItemId last_item = 0;
    GuestList guests = {};
    std::map<AccountNumber, CardConsent> card_consents = {};  // see agreed_units()
    // By holder, and only with `tickets_approve` (guests/ticket_holders.h). No entry is `none`.
    std::map<AccountNumber, TicketStanding> ticket_holders = {};

    bool has_archived_ledger() const { return archived_ledger.left_at != 0; }
    // True if the sale's state lets guests order this item themselves.
    bool offers(const ItemDetails& item) const {
        if (state == SaleState::preview) return item.is_available_in_preview;
        if (state == SaleState::closed) return item.is_available_after_close;
        return state == SaleState::open;
    }
    // The Unix time from which guests can no longer order this item themselves; 0: none.
    std::int64_t end_of_offer_us(const ItemDetails& item) const {
        const std::int64_t own = item.on_sale_until_us;
        const std::int64_t of_event = item.admits ? details.ends_at_us : 0;
        return own == 0 || (of_event != 0 && of_event < own) ? of_event : own;
    }
    bool is_offer_over(const ItemDetails& item, std::int64_t unix_us) const {
        return end_of_offer_us(item) != 0 && unix_us >= end_of_offer_us(item);
    }
    bool has_tickets() const {
        for (const auto& entry : items) {
            if (entry.second.details.admits) return true;
        }
        return false;
    }
    // The seats of all standing and held tickets. The desk can take more than the capacity.
    std::int64_t seats_taken() const {
        std::int64_t seats = 0;
        for (const auto& entry : items) seats += entry.second.seats_taken();
        return seats;
    }
    // Negative if the desk has exceeded the capacity. REQUIRES: the sale has a capacity
    std::int64_t seats_left() const {
        return details.capacity - seats_taken() - guests.marked_people();
    }
    // Seats replace the mark "coming" of their buyer, so her own mark takes no room from them.
    bool has_room_for(std::int64_t seats, AccountNumber buyer = 0) const {
        if (seats == 0 || details.capacity == 0) return true;
        const Guest* const guest = guests.find(buyer);
        return seats <= seats_left() + (guest == nullptr ? 0 : guest->marked_people());
    }
    // True if an order of this item that is not paid at once is due at the door.
    bool sells_at_door(const ItemDetails& item) const {
        return details.pay_at_door && item.admits && !item.is_appeal();
    }
    // The account is a buyer or consignor, wherever the ledger is.
    bool has_party(AccountNumber account) const;
    // The position in `lots` that a lot with this number has, or would have.
    std::size_t position_of(std::string_view lot_number) const;
    bool has_lot(std::string_view lot_number) const;
    void add_lot(Lot lot);
    // One above the highest number.
    std::string next_lot_number() const;
    // The number of lots before this position that are not skipped.
    std::size_t ends_before(std::size_t position) const;
    bool operator==(const Sale&) const = default;
};

}  // namespace gavel::auction
