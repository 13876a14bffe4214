#include "services/contract/event.h"

#include <algorithm>
#include <array>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "services/contract/json_reader.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

// An appended "text"sv needs no call of strlen().
using namespace std::string_view_literals;

constexpr std::array<std::string_view, 12> type_names{"created", "bid",       "closed",    "ended",
                                                      "opened",  "extended",  "retracted", "edited",
                                                      "settled", "corrected", "paused",    "live"};

// No text contains this, because its quotes would be escaped.
constexpr std::string_view reference_member = R"(,"reference":)";

// Appends the members that only auctions with rules have.
void append_rules(std::string& out, const Event& event) {
    const auto object = [&out](std::string_view name, std::string_view members) {
        if (members.empty()) return;
        ((out += name) += members) += '}';
    };
    const bool described = event.has_description();
    if (!described && event.closing_time_us != 0) {
        out += R"(,"closing_time":)"sv;
        append_json_seconds(out, event.closing_time_us);
    }
    if (described && event.status == AuctionStatus::scheduled) out += R"(,"scheduled":true)"sv;
    if (event.is_sealed && event.type == Event::Type::bid) out += R"(,"sealed":true)"sv;
    if (!event.seller.empty()) append_json_string(out += R"(,"seller":)"sv, event.seller);
    if (!event.currency.empty()) append_json_string(out += R"(,"currency":)"sv, event.currency);
    if (event.automatic) out += R"(,"automatic":true)"sv;
    if (event.status == AuctionStatus::bought) out += R"(,"closing":"bought")"sv;
    if (event.status == AuctionStatus::cancelled) out += R"(,"closing":"cancelled")"sv;
    append_payload_facts(out, event);
    object(R"(,"terms":{)"sv, event.rules);
    object(R"(,"moment":{)", event.rule_state);
}

// Its settlement has another name, since `settlement` marks the stored events of the type
// `settled`.
void append_correction(std::string& out, const Event& event) {
    JSONMembers members(out, false);
    members.text("bidder", event.bidder);
    members.money("amount", event.amount);
    members.text("correction", event.correction);
    members.text("summary", event.summary);
    if (!event.voided.empty()) members.text("voided", event.voided);
    if (!event.affected.empty()) members.text("affected", event.affected);
    ((members.begin("marks") += '{') += event.settlement) += '}';
}

}  // namespace

void EventList::share(std::shared_ptr<const void> owner, std::span<const Event> events) {
    if (!events.empty()) shared_.push_back({std::move(owner), events});
}

std::size_t EventList::size() const {
    std::size_t count = owned_.size();
    for (const SharedRun& shared : shared_) count += shared.events.size();
    return count;
}

std::span<const Event> EventList::run(std::size_t number) const {
    if (number >= run_count()) return {};
    if (number < shared_.size()) return shared_[number].events;
    return owned_;
}

const char* to_string(Event::Type type) {
    return type_names.at(static_cast<std::size_t>(type)).data();
}

std::optional<Event::Type> parse_event_type(std::string_view name) {
    const auto found = std::find(type_names.begin(), type_names.end(), name);
    if (found == type_names.end()) return std::nullopt;
    return static_cast<Event::Type>(found - type_names.begin());
}

std::string to_json_text(const Event& event) {
    std::string text;
    append_json(text, event);
    return text;
}

void append_json(std::string& text, const Event& event) {
    text.reserve(text.size() + 160);
    text += R"({"index":)"sv;
    append_number(text, event.index);
    text += R"(,"n":)"sv;
    append_number(text, event.n);
    text += R"(,"type":")"sv;
    text += to_string(event.type);
    text += '"';
    const bool is_settlement = event.type == Event::Type::settled;
    if (event.type == Event::Type::edited) text += R"(,"edited":true)"sv;
    if (is_settlement) ((text += R"(,"settlement":{)") += event.settlement) += '}';
    if (event.has_new_winner) text += R"(,"new_winner":true)"sv;
    if (event.is_relisted) text += R"(,"relisted":true)"sv;
    if (is_settlement && !event.affected.empty()) {
        append_json_string(text += R"(,"affected":)"sv, event.affected);
    }
    if (event.is_overruled) text += R"(,"overruled":true)"sv;
    text += R"(,"auction_id":)"sv;
    append_number(text, event.auction_id);
    text += R"(,"timestamp":)"sv;
    append_json_seconds(text, event.time_us);
    if (event.has_description()) {
        text += R"(,"name":)"sv;
        append_json_string(text, event.name);
        text += R"(,"description":)"sv;
        if (event.description) {
            append_json_string(text, *event.description);
        } else {
            text += "null";
        }
        if (!event.details.empty()) ((text += R"(,"details":{)") += event.details) += '}';
        text += R"(,"starting_bid":)"sv;
        append_json_money(text, event.starting_bid);
        text += R"(,"duration_seconds":)"sv;
        append_number(text, event.duration_seconds);
        text += R"(,"closing_time":)"sv;
        append_json_seconds(text, event.closing_time_us);
        if (event.type == Event::Type::corrected) append_correction(text, event);
    } else {
        if (is_settlement) {
            text += R"(,"name":)"sv;
            append_json_string(text, event.name);
            text += R"(,"starting_bid":)"sv;  // a column of the view in PostgreSQL
            append_json_money(text, event.amount);
        }
        text += R"(,"bidder":)"sv;
        append_json_string(text, event.bidder);
        text += R"(,"amount":)"sv;
        append_json_money(text, event.amount);
    }
    if (event.type == Event::Type::live) JSONMembers(text, false).text("summary", event.summary);
    if (!event.reference.empty()) append_json_string(text += reference_member, event.reference);
    append_rules(text, event);
    text += '}';
}

void remove_references(std::string& json) {
    std::string kept;
    std::string_view rest = json;
    for (std::size_t at = 0; (at = rest.find(reference_member)) != std::string_view::npos;) {
        kept += rest.substr(0, at);
        rest.remove_prefix(at + reference_member.size());
        rest.remove_prefix(JSONReader(rest).raw().size());
    }
    if (!kept.empty()) json = kept.append(rest);
}

namespace {

void read_type(JSONReader& in, Event& event) {
    const auto type = parse_event_type(in.text());
    if (!type) return in.fail();
    event.type = *type;
    if (event.status != AuctionStatus::open) return;  // `closing` came first
    if (event.type == Event::Type::closed) event.status = AuctionStatus::closed;
    if (event.type == Event::Type::ended) event.status = AuctionStatus::ended;
}

void read_closing(JSONReader& in, Event& event) {
    const std::string closing = in.text();
    if (closing == "bought") {
        event.status = AuctionStatus::bought;
    } else if (closing == "cancelled") {
        event.status = AuctionStatus::cancelled;
    } else {
        in.fail();
    }
}

std::int64_t read_time_us(JSONReader& in) {
    bool has_point = false;
    return in.decimal(6, has_point);
}

std::string read_members(JSONReader& in) {
    const std::string_view object = in.raw();
    if (!object.starts_with('{')) {
        in.fail();
        return {};
    }
    return std::string(object.substr(1, object.size() - 2));
}

void read_act(JSONReader& in, std::string_view name, Event::Act& act) {
    if (name == "act") {
        act.name = in.text();
    } else if (name == "undone") {
        act.is_undone = in.raw() == "true";
    } else if (name == "call") {
        act.call = in.text();
    } else if (name == "ask") {
        act.ask = in.any_money();
    } else {
        in.unknown(name);
    }
}

void read_terms(JSONReader& in, std::string_view name, Event& event) {
    if (name == "reference") {
        event.reference = in.text();
    } else if (name == "seller") {
        event.seller = in.text();
    } else if (name == "currency") {
        event.currency = in.text();
    } else if (name == "sealed") {
        event.is_sealed = in.raw() == "true";
    } else {
        read_act(in, name, event.act);
    }
}

void read_correction(JSONReader& in, std::string_view name, Event& event) {
    if (name == "overruled") {
        event.is_overruled = in.raw() == "true";
    } else if (name == "correction") {
        event.correction = in.text();
    } else if (name == "summary") {
        event.summary = in.text();
    } else if (name == "voided") {
        event.voided = in.text();
    } else if (name == "affected") {
        event.affected = in.text();
    } else if (name == "marks") {
        event.settlement = read_members(in);
    } else {
        read_terms(in, name, event);
    }
}

// The names are in the order in which most events have them.
void read_event(JSONReader& in, Event& event) {
    // Events that earlier releases have stored have the type `created` for these two.
    bool is_edit = false;
    bool is_settlement = false;
    in.object([&](std::string_view name) {
        if (name == "index") {
            event.index = in.whole();
        } else if (name == "n") {
            event.n = static_cast<std::uint32_t>(in.whole());
        } else if (name == "type") {
            read_type(in, event);
        } else if (name == "auction_id") {
            event.auction_id = in.whole();
        } else if (name == "timestamp") {
            event.time_us = read_time_us(in);
        } else if (name == "bidder") {
            event.bidder = in.text();
        } else if (name == "amount") {
            event.amount = in.money();
        } else if (name == "closing_time") {
            event.closing_time_us = read_time_us(in);
        } else if (name == "moment") {
            event.rule_state = read_members(in);
        } else if (name == "automatic") {
            event.automatic = in.raw() == "true";
        } else if (name == "name") {
            event.name = in.text();
        } else if (name == "description") {
            event.description = in.text_or_null();
        } else if (name == "details") {
            event.details = read_members(in);
        } else if (name == "edited") {
            is_edit = in.raw() == "true";
        } else if (name == "settlement") {
            event.settlement = read_members(in);
            is_settlement = true;
        } else if (name == "new_winner") {
            event.has_new_winner = in.raw() == "true";
        } else if (name == "relisted") {
            event.is_relisted = in.raw() == "true";
        } else if (name == "starting_bid") {
            event.starting_bid = in.money();
        } else if (name == "duration_seconds") {
            event.duration_seconds = static_cast<std::int64_t>(in.whole());
        } else if (name == "terms") {
            event.rules = read_members(in);
        } else if (name == "scheduled") {
            if (in.raw() == "true") event.status = AuctionStatus::scheduled;
        } else if (name == "closing") {
            read_closing(in, event);
        } else if (name == "retracted_by") {
            event.retracted_by = in.text();
        } else {
            read_correction(in, name, event);
        }
    });
    if (is_edit) event.type = Event::Type::edited;
    if (is_settlement) event.type = Event::Type::settled;
    if (event.type == Event::Type::live && event.act.name.empty()) {
        read_payload(event.summary, event);
    }
    read_facts(event);
    const Money price = event.describes_auction() ? event.starting_bid : event.amount;
    if (event.index == 0 || event.auction_id == 0 || price.units == 0) in.fail();
}

// Reads an event, of which it knows only the frame. True if it has an unknown type or no lot.
bool is_for_later_versions(JSONReader& in) {
    std::string type;
    bool has_index = false;
    bool has_lot = false;
    in.object([&](std::string_view name) {
        if (name == "type") {
            type = in.text();
        } else if (name == "index") {
            has_index = in.whole() != 0;
        } else if (name == "auction_id") {
            has_lot =
                true;  // also if it is null: a reader that skipped it would lose a lot's event
            in.unknown(name);
        } else {
            in.unknown(name);
        }
    });
    return in.ok() && has_index && !type.empty() && (!has_lot || !parse_event_type(type));
}

void add_event(JSONReader& in, std::vector<Event>& events) {
    JSONReader again = in;
    read_event(in, events.emplace_back());
    if (in.ok() || !is_for_later_versions(again)) return;
    events.pop_back();
    in = again;
}

// Reads the rest of an array. Returns false if it has paused before an event.
bool add_events(JSONReader& in, std::vector<Event>& events) {
    for (;;) {
        add_event(in, events);
        if (!in.next_item(']')) return true;
        const std::size_t in_entry = events.empty() ? 1 : events.back().n / 2 + 1;
        if (in_entry % limits::parsed_events_at_once == 0) return false;
    }
}

void read_page_member(JSONReader& in, std::string_view name, FeedPage& page) {
    if (name == "log_id") {
        page.log_id = in.text();
    } else if (name == "index") {
        page.index = in.whole();
    } else if (name == "head") {
        page.head = in.whole();
    } else if (name == "settings_index") {
        page.settings_index = in.whole();
    } else if (name == "messages_index") {
        page.messages_index = in.whole();
    } else if (name == "merges") {
        page.merges = in.whole();
    } else if (name == "generations") {
        page.generations = read_generations(in);
    } else {
        in.unknown(name);
    }
}

}  // namespace

std::optional<FeedPage> FeedPageParser::step(std::string_view text) {
    constexpr std::size_t usual_event_bytes = 120;
    JSONReader in(text.substr(paused_at_));
    bool is_at_event = paused_at_ != 0;
    for (bool goes_on = is_at_event || in.begin_items('{', '}'); goes_on;
         goes_on = in.next_item('}')) {
        if (!std::exchange(is_at_event, false)) {
            if (const std::string_view name = in.member_name(); name != "events") {
                read_page_member(in, name, page_);
                continue;
            }
            has_events_ = true;
            page_.events.owned().clear();
            page_.events.owned().reserve(text.size() / usual_event_bytes);
            if (!in.begin_items('[', ']')) continue;
        }
        if (!add_events(in, page_.events.owned())) {
            paused_at_ = text.size() - in.bytes_left();
            return std::nullopt;
        }
    }
    in.end();
    if (!in.ok() || page_.log_id.empty() || !has_events_) {
        throw std::runtime_error("the answer is not a page of the feed");
    }
    page_.head = std::max(page_.head, page_.index);
    return std::move(page_);
}

FeedPage parse_feed_page(const std::string& text) {
    for (FeedPageParser parser;;) {
        if (auto page = parser.step(text)) return std::move(*page);
    }
}

BookPage parse_book_page(const std::string& text) {
    JSONReader in(text);
    BookPage page;
    const auto read_auction = [&in](BookPage::Auction& auction) {
        in.object([&](std::string_view name) {
            if (name == "lot") {
                auction.lot = in.whole();
            } else if (name == "changed_index") {
                auction.changed_index = in.whole();
            } else if (name == "events") {
                in.array([&] { add_event(in, auction.events); });
            } else if (name == "packed_bids") {
                auto bytes = from_base64(in.unescaped_text());
                if (!bytes) return in.fail();
                auction.bids = BidList::unpack(std::move(*bytes));
            } else {
                in.unknown(name);
            }
        });
        if (auction.lot == 0 || auction.events.empty()) in.fail();
    };
    in.object([&](std::string_view name) {
        if (name == "log_id") {
            page.log_id = in.text();
        } else if (name == "index") {
            page.index = in.whole();
        } else if (name == "created_count") {
            page.created_count = in.whole();
        } else if (name == "auctions") {
            in.array([&] { read_auction(page.auctions.emplace_back()); });
        } else if (name == "generations") {
            page.generations = read_generations(in);
        } else if (name == "next") {
            page.next = in.whole();
        } else {
            in.unknown(name);
        }
    });
    in.end();
    if (!in.ok() || page.log_id.empty() || page.index == 0) {
        throw std::runtime_error("the answer is not a page of the book");
    }
    return page;
}

std::string history_payload(const Event& event) {
    const auto price = [&event] {
        return "$" + format_decimal({event.amount.units, Money::Notation::decimal});
    };
    switch (event.type) {
        case Event::Type::created:
        case Event::Type::edited:
        case Event::Type::settled: return event.name;
        case Event::Type::bid: {
            std::string text = event.bidder;
            append_json_money(text += " bid $"sv, {event.amount.units, Money::Notation::decimal});
            return text;
        }
        case Event::Type::live:
        case Event::Type::corrected: return event.summary;
        case Event::Type::opened:
        case Event::Type::paused: return "";
        case Event::Type::extended: {
            std::string seconds;
            append_json_seconds(seconds, event.closing_time_us);
            return seconds;
        }
        case Event::Type::retracted: return event.retracted_by + " retracted, now " + price();
        case Event::Type::closed:
        case Event::Type::ended: break;
    }
    return event.bidder;
}

std::string event_id(const std::string& log_id, std::uint64_t index, std::uint32_t n) {
    return log_id + "-" + std::to_string(index) + "." + std::to_string(n);
}

}  // namespace gavel
