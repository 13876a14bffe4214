#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/money.h"
#include "services/contract/bid_list.h"
#include "services/contract/generations.h"

namespace gavel {

enum class AuctionStatus : std::uint8_t {
    open,
    closed,  // by its seller or an operator
    ended,   // its time was over

    // Only of auctions with rules, except for `cancelled`.
    scheduled,  // it opens later
    bought,     // at its buy-now price, before its time was over
    cancelled,  // by an operator
};

// The auction accepts no more bids, and never will again.
constexpr bool is_over(AuctionStatus status) {
    return status != AuctionStatus::open && status != AuctionStatus::scheduled;
}

// The status in the API's field `status`, which has three values.
constexpr AuctionStatus public_status(AuctionStatus status) {
    switch (status) {
        case AuctionStatus::open:
        case AuctionStatus::scheduled: return AuctionStatus::open;
        case AuctionStatus::closed:
        case AuctionStatus::bought:
        case AuctionStatus::cancelled: return AuctionStatus::closed;
        case AuctionStatus::ended: break;
    }
    return AuctionStatus::ended;
}

// The API's field `status`: "OPEN", "CLOSED" or "ENDED".
constexpr const char* to_string(AuctionStatus status) {
    switch (public_status(status)) {
        case AuctionStatus::open: return "OPEN";
        case AuctionStatus::closed: return "CLOSED";
        default: return "ENDED";
    }
}

// A different name for each status, for journals and proofs.
constexpr const char* name_of(AuctionStatus status) {
    switch (status) {
        case AuctionStatus::scheduled: return "SCHEDULED";
        case AuctionStatus::bought: return "BOUGHT";
        case AuctionStatus::cancelled: return "CANCELLED";
        case AuctionStatus::open:
        case AuctionStatus::closed:
        case AuctionStatus::ended: break;
    }
    return to_string(status);
}

// The API's field `status_reason`; also the error text when a bid is refused for it.
constexpr const char* reason_of(AuctionStatus status) {
    switch (status) {
        case AuctionStatus::open: return "Open for bids";
        case AuctionStatus::closed: return "Closed manually";
        case AuctionStatus::scheduled: return "Not open yet";
        case AuctionStatus::bought: return "Sold";
        case AuctionStatus::cancelled: return "Cancelled";
        case AuctionStatus::ended: break;
    }
    return "Bid time ended";
}

// The body of the answer to a bid that does not exceed the current price, with status 409.
inline constexpr const char* too_low_body =
    R"({"ok":false,"message":"Bid must exceed current value"})";

// A public change of an auction, as it travels on the feed (`GET /feed`). `index` and `n` number
// it: every replica of a log gives the same event the same numbers.
struct Event {
    // Only auctions with rules have `opened`. All others have `retracted` only when the house has
    // voided a bid, and `extended` when an operator or a correction of the clock has moved the end.
    enum class Type : std::uint8_t {
        created,
        bid,
        closed,
        ended,
        opened,
        extended,
        retracted,
        edited,     // before the first bid
        settled,    // after the end: paid, collected, or offered to another bidder
        corrected,  // by the house, at any time; or discarded with its sale
        paused,     // with its sale; `opened` ends the pause
        live,       // an act of a live sale's clerk, after the bids that it has caused
    };

    std::uint64_t index = 0;  // of the log entry that caused it
    // 1, 3, 5, … within the entry. Streams send the auction's new state before the event, under the
    // even number before it.
    std::uint32_t n = 0;
    Type type = Type::created;
    AuctionStatus status = AuctionStatus::open;  // of the auction after the event
    std::uint64_t auction_id = 0;
    std::int64_t time_us = 0;  // Unix time
    // bid, extended, retracted: the position in the auction's list of bids, from 0. Known only to
    // the auction service.
    std::uint32_t bid_number = 0;

    // created, edited: the auction without bids
    bool describes_auction() const { return type == Type::created || type == Type::edited; }
    // Also `corrected`, which keeps the bids.
    bool has_description() const { return describes_auction() || type == Type::corrected; }
    std::string name;                        // settled: a summary, as the history has it
    std::optional<std::string> description;  // nothing: JSON null
    // Sale, category, images, estimates, donor and corrections, as members of a JSON object, which
    // answers contain unchanged.
    std::string details;
    Money starting_bid;
    std::int64_t duration_seconds = 0;
    // created, edited, bid, extended, retracted: Unix time; 0: the auction does not end by itself.
    std::int64_t closing_time_us = 0;

    // All other types: the bidder of a bid, else the leader or winner ("": nobody), and the price.
    std::string bidder;
    Money amount;

    // settled, corrected: members of a JSON object, which answers contain unchanged; "": there are
    // none
    std::string settlement;
    // settled, corrected: the bidder has just accepted an offer of the lot, or was awarded it
    bool has_new_winner = false;
    bool is_relisted =
        false;  // settled: a new lot sells the object again; nothing else has changed
    // After the end: `bidder` and `amount` are the result, and the house has replaced that of the
    // bids.
    bool is_overruled = false;

    // corrected
    std::string correction;  // its kind, or "discard"
    std::string summary;     // as the history has it; also of `live`
    std::string voided;      // void_bid: the bidder
    // See Correction in the book. Also of `settled`: the winner before an offer was accepted.
    std::string affected;

    // Only of auctions with rules. `rules` and `rule_state` are members of a JSON object, which
    // answers contain unchanged. They have no secrets.
    // created, edited: never "" for such an auction; extended: if changed
    std::string rules;
    std::string rule_state;    // values that follow from the rules after the event; "": unchanged
    bool automatic = false;    // bid: placed for the bidder, out of a maximum
    std::string retracted_by;  // retracted
    bool has_rules() const { return !rules.empty() || !rule_state.empty(); }

    // For webhooks. The reference is secret: only services get it, and no answer is made from it.
    std::string reference;
    std::string seller;  // if names_terms(), like the currency; "": the lot has none
    std::string currency;
    bool names_terms() const {
        return type == Type::created || type == Type::closed || type == Type::ended ||
               type == Type::settled || type == Type::corrected;
    }

    // What the clerk of a live sale has done.
    struct Act {
        std::string name;        // as in the API: "open", "sell", "overrule", …
        bool is_undone = false;  // the clerk has taken this act back
        std::string call;        // of the act `call`: its level
        Money ask;               // of the act `ask`
    };
    Act act;  // live

    // The members below are facts from the JSON in `details`, `rules`, `rule_state` and
    // `settlement`. read_facts() sets them.

    // Where a live lot stands. none: `rule_state` has no stage.
    enum class Stage : std::uint8_t { none, upcoming, on_block, knocked_down, passed, final };
    Stage stage = Stage::none;
    // The lot is on the block, or the clerk can still undo its result.
    bool is_called() const { return stage > Stage::upcoming && stage < Stage::final; }
    bool is_led_from_room = false;  // with a stage: the clerk has entered the leading bid
    bool is_sealed = false;         // has_description(), bid: bids are secret until the end
    bool misses_reserve = false;    // closed, ended
    std::uint64_t sale_id = 0;      // has_description(); 0: the lot is in no sale
    // settled: the bidder to whom the house has just offered the lot ("": nobody), and the price
    std::string offered_to;
    Money offered_price;
};

void read_facts(Event& event);

// The summary, and so the payload, of the last event of each lot whose sale is discarded.
inline constexpr std::string_view discarded_sale_summary = "discarded with its sale";

// The events of a page, in order. A list owns the events that were parsed for it. Within the
// process of the auction service, it instead refers to events that all readers share.
class EventList {
  public:
    class Iterator {
      public:
        Iterator(const EventList& list, std::size_t run)
            : list_(&list), run_(run), rest_(list.run(run)) {}
        const Event& operator*() const { return rest_.front(); }
        Iterator& operator++() {
            rest_ = rest_.size() > 1 ? rest_.subspan(1) : list_->run(++run_);
            return *this;
        }
        bool operator==(const Iterator& other) const { return rest_.data() == other.rest_.data(); }

      private:
        const EventList* list_;
        std::size_t run_;
        std::span<const Event> rest_;
    };

    EventList() = default;
    EventList(std::vector<Event> events) : owned_(std::move(events)) {}
    EventList(std::initializer_list<Event> events) : owned_(events) {}

    // Appends the events of whole entries without copying them. `owner` keeps them alive, and they
    // must never change, since any thread may read the list. REQUIRES: owned().empty()
    void share(std::shared_ptr<const void> owner, std::span<const Event> events);
    void push_back(Event event) { owned_.push_back(std::move(event)); }
    // All events, unless share() was called.
    std::vector<Event>& owned() { return owned_; }
    const std::vector<Event>& owned() const { return owned_; }

    bool empty() const { return shared_.empty() && owned_.empty(); }
    std::size_t size() const;
    Iterator begin() const { return {*this, 0}; }
    Iterator end() const { return {*this, run_count()}; }

    // A run is a part of the list that is contiguous in memory and consists of whole entries.
    std::size_t run_count() const { return shared_.size() + (owned_.empty() ? 0 : 1); }
    // Empty from run_count() on.
    std::span<const Event> run(std::size_t number) const;

  private:
    struct SharedRun {
        std::shared_ptr<const void> owner;
        std::span<const Event> events;
    };

    std::vector<SharedRun> shared_;
    std::vector<Event> owned_;
};

// All events after the index that was asked for, up to `index`. Not every entry has events, so
// `index` may be higher than that of the last event.
struct FeedPage {
    std::string log_id;
    std::uint64_t index = 0;
    EventList events;
    std::uint64_t head = 0;            // the end of the feed when the page was made
    std::uint64_t settings_index = 0;  // the entry that last changed a setting (SettingsTable)
    std::uint64_t messages_index = 0;  // the entry that last queued messages (MessageTable)
    std::uint64_t merges = 0;          // the number of merged accounts
    Generations generations = {};      // of the whole log
};

// Some of the auctions in the book as they are now, with the events that lead to this state. Views
// that do not need the past begin with these pages instead of the feed's first event.
struct BookPage {
    struct Auction {
        std::uint64_t lot = 0;            // its place in the order of creation, from 1
        std::uint64_t changed_index = 0;  // the entry of the log that changed it last
        std::vector<Event> events;        // `created` is the first one
        // With `bids=packed`: all bids, if `events` has only the last one.
        BidList bids = {};
    };
    std::string log_id;
    std::uint64_t index = 0;          // the last entry of the log that the page includes
    std::uint64_t created_count = 0;  // all auctions, also those that have left the book
    std::vector<Auction> auctions;    // by lot
    std::uint64_t next = 0;           // the last lot of this page; 0: there are no others
    Generations generations = {};
};

// Appends the event as a JSON object.
void append_json(std::string& out, const Event& event);
std::string to_json_text(const Event& event);
// Removes Event::reference from all events in this JSON text.
void remove_references(std::string& json);

// Members may have any order. Skips what later versions may add: unknown members, events of unknown
// types, and events without a lot. Throws std::runtime_error when the text is not a page.
FeedPage parse_feed_page(const std::string& text);
BookPage parse_book_page(const std::string& text);

// parse_feed_page() in steps: it pauses after each limits::parsed_events_at_once of one entry.
class FeedPageParser {
  public:
    // Returns the page after the last step. REQUIRES: each step gets the same text
    std::optional<FeedPage> step(std::string_view text);

  private:
    FeedPage page_;
    bool has_events_ = false;
    std::size_t paused_at_ = 0;  // the offset of the next event; 0 before the first step
};

// "created", "bid", …: also the `event_type` of the history.
const char* to_string(Event::Type type);
std::optional<Event::Type> parse_event_type(std::string_view name);

// The `payload` of the history: the auction's name, `alice bid $60.0`, the highest bidder, the new
// end in Unix seconds, or `bob retracted, now $60.0`, or a summary.
std::string history_payload(const Event& event);
// Sets `act` or `retracted_by` from a payload. The history stores only the payload, and so does the
// feed of release 0.4.
void read_payload(std::string_view payload, Event& event);
// Appends these two as members of a JSON object, each after a comma, if the event has them.
void append_payload_facts(std::string& out, const Event& event);

// "<log>-<index>.<n>": identifies an event on the stream and in the history. `log_id` is the
// log_part() of its entry.
std::string event_id(const std::string& log_id, std::uint64_t index, std::uint32_t n);

}  // namespace gavel
