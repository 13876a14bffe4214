#include "services/contract/notice.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <sstream>

#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "services/contract/event.h"
#include "services/contract/names.h"

namespace gavel {

const char* to_string(Notice::Kind kind) {
    constexpr std::array names = {"won",
                                  "outbid",
                                  "lost",
                                  "unsold",
                                  "extended",
                                  "offered",
                                  "unpaid",
                                  "prolonged",
                                  "corrected",
                                  "invoice_issued",
                                  "invoice_paid",
                                  "gift_receipt",
                                  "order_placed",
                                  "order_voided",
                                  "invitation",
                                  "charge_succeeded",
                                  "charge_failed",
                                  "order_paid",
                                  "refund_recorded",
                                  "refund_reversed",
                                  "dispute_opened",
                                  "dispute_won",
                                  "dispute_lost",
                                  "parcel_sent",
                                  "purchase_placed",
                                  "tickets_refunded",
                                  "ticket_announcement",
                                  "guest_announcement",
                                  "payment_undone",
                                  "refund_corrected",
                                  "ticket",
                                  "payment_received",
                                  "created",
                                  "bid"};
    static_assert(names.size() == static_cast<std::size_t>(Notice::last_kind) + 1);
    return names.at(static_cast<std::size_t>(kind));
}

namespace {

constexpr std::array reason_names = {
    "",           "Closed manually", "Bid time ended", "Sold",
    "Cancelled",  "Awarded",         "Offer accepted", "amended",
    "bid_voided", "maximum_shown",   "result_changed", "hammer_undone",
    "bid_undone", "bid_restored",    "overruled"};
static_assert(reason_names.size() == static_cast<std::size_t>(Notice::Reason::overruled) + 1);

}  // namespace

const char* to_string(Notice::Reason reason) {
    return reason_names.at(static_cast<std::size_t>(reason));
}

const char* stored_suffix(Notice::Loss loss) {
    switch (loss) {
        case Notice::Loss::below_reserve: return ", below the reserve";
        case Notice::Loss::no_hammer: return ", without a hammer";
        case Notice::Loss::none: break;
    }
    return "";
}

StoredSubject stored_subject(const Notice& notice) {
    if (notice.is_about_invoice()) {
        StoredSubject subject{notice.sale_id,
                              notice.number == 0 ? "" : std::to_string(notice.number)};
        if (!notice.provider_id.empty()) subject.detail += ' ' + notice.provider_id;
        // A provider's id is one line of text, and an undo has none.
        if (const auto& entry = notice.undone) {
            subject.detail += '\n' + std::to_string(entry->id) + ' ' + entry->kind + ' ' +
                              entry->method + ' ' + std::to_string(entry->time_us) + ' ' +
                              entry->by;
        }
        return subject;
    }
    std::string detail = to_string(notice.reason);
    detail += notice.is_of_typed_paddle ? typed_paddle_suffix : stored_suffix(notice.loss);
    return {notice.auction_id, detail};
}

void read_subject(std::uint64_t id, std::string_view detail, Notice& notice) {
    if (notice.is_about_invoice()) {
        notice.sale_id = id;
        if (const std::size_t line_end = detail.find('\n'); line_end != std::string_view::npos) {
            UndoneEntry& entry = notice.undone.emplace();
            std::istringstream(std::string(detail.substr(line_end))) >> entry.id >> entry.kind >>
                entry.method >> entry.time_us >> entry.by;
            detail = detail.substr(0, line_end);
        }
        const std::size_t space = detail.find(' ');
        notice.number = parse_number<std::uint64_t>(detail.substr(0, space)).value_or(0);
        if (space != std::string_view::npos) notice.provider_id = detail.substr(space + 1);
        return;
    }
    notice.auction_id = id;
    notice.is_of_typed_paddle = detail.ends_with(typed_paddle_suffix);
    if (notice.is_of_typed_paddle) detail.remove_suffix(typed_paddle_suffix.size());
    for (const auto loss : {Notice::Loss::below_reserve, Notice::Loss::no_hammer}) {
        const std::string_view suffix = stored_suffix(loss);
        if (!detail.ends_with(suffix)) continue;
        notice.loss = loss;
        detail.remove_suffix(suffix.size());
    }
    const auto found = std::find(reason_names.begin(), reason_names.end(), detail);
    if (found == reason_names.end()) return;
    notice.reason = static_cast<Notice::Reason>(found - reason_names.begin());
}

std::optional<Notice::Kind> parse_notice_kind(std::string_view text) {
    for (const auto kind : Notice::kinds) {
        if (text == to_string(kind)) return kind;
    }
    return std::nullopt;
}

void append_members(std::string& out, const Notice& notice) {
    JSONMembers members(out);
    members.text("kind", to_string(notice.kind));
    if (notice.is_about_invoice()) {
        members.text("sale_id", std::to_string(notice.sale_id));
    } else {
        members.text("auction_id", std::to_string(notice.auction_id));
    }
    members.text("recipient", notice.recipient);
    members.begin("amount");
    if (notice.amount.units < 0) out += '-';  // a credit note
    out += format_decimal({std::abs(notice.amount.units), Money::Notation::decimal});
    members.time("time", notice.time_us);
    if (notice.is_about_invoice()) {
        notice.number == 0 ? members.null("number")
                           : append_number(members.begin("number"), notice.number);
    } else if (notice.reason != Notice::Reason::none) {
        members.text("reason", to_string(notice.reason));
        if (notice.loss == Notice::Loss::below_reserve) members.flag("reserve_met", false);
    }
    if (notice.is_about_refund_or_dispute())
        members.text_or_null("provider_id", notice.provider_id);
    if (notice.undone) {
        members.flag("undo", true);
        JSONObject entry = members.object("payment");
        entry.text("id", std::to_string(notice.undone->id));
        entry.text("kind", notice.undone->kind);
        entry.text("method", notice.undone->method);
        entry.time("time", notice.undone->time_us);
        entry.text_or_null("by", notice.undone->by);
    }
    if (notice.kind == Notice::Kind::extended) members.time("closing_time", notice.closing_time_us);
}

namespace {

using Reason = Notice::Reason;

Reason reason_for(AuctionStatus end) {
    switch (end) {
        case AuctionStatus::closed: return Reason::closed;
        case AuctionStatus::ended: return Reason::ended;
        case AuctionStatus::bought: return Reason::bought;
        case AuctionStatus::cancelled: return Reason::cancelled;
        case AuctionStatus::open:
        case AuctionStatus::scheduled: break;
    }
    return Reason::none;
}

Notice notice_of(const Event& event, Notice::Kind kind, std::string recipient) {
    Notice notice;
    notice.kind = kind;
    notice.index = event.index;
    notice.n = event.n;
    notice.auction_id = event.auction_id;
    notice.time_us = event.time_us;
    notice.recipient = std::move(recipient);
    notice.amount = event.amount;
    JSONMembers lot(notice.lot_members);
    if (event.names_terms()) {
        lot.text_or_null("seller", event.seller);
        lot.text_or_null("currency", event.currency);
    }
    if (!event.reference.empty()) lot.text("reference", event.reference);
    if (is_end(event)) notice.reason = reason_for(event.status);
    if (event.type == Event::Type::extended) notice.closing_time_us = event.closing_time_us;
    return notice;
}

void append_end(const Event& end, const std::string& leader,
                const std::vector<std::string>& bidders, std::vector<Notice>& notices) {
    const std::string& winner = end.bidder;
    notices.push_back(winner.empty() ? notice_of(end, Notice::Kind::unsold, end.seller)
                                     : notice_of(end, Notice::Kind::won, winner));
    for (const auto& bidder : bidders) {
        if (bidder == winner || bidder == room_bidder) continue;
        notices.push_back(notice_of(end, Notice::Kind::lost, bidder));
        if (bidder != leader || !winner.empty()) continue;
        if (end.misses_reserve) {
            notices.back().loss = Notice::Loss::below_reserve;
        } else if (end.status != AuctionStatus::cancelled) {
            notices.back().loss = Notice::Loss::no_hammer;
        }
    }
}

// The house has just offered the lot to another bidder.
void append_offer(const Event& event, std::vector<Notice>& notices) {
    if (event.offered_to.empty()) return;
    Notice notice = notice_of(event, Notice::Kind::offered, event.offered_to);
    notice.amount = event.offered_price;
    notices.push_back(std::move(notice));
}

void append_corrected(const Event& event, std::vector<Notice>& notices) {
    const auto add = [&](const std::string& recipient, Reason reason) {
        notices.push_back(notice_of(event, Notice::Kind::corrected, recipient));
        notices.back().reason = reason;
    };
    if (event.correction == "discard") return;
    if (event.correction == "amend") return add("", Reason::amended);
    if (event.correction == "void_bid") {
        add(event.voided, Reason::bid_voided);
        if (!event.affected.empty()) add(event.affected, Reason::maximum_shown);
        return;
    }
    add(event.affected, Reason::result_changed);
    if (!event.has_new_winner) return;
    notices.push_back(notice_of(event, Notice::Kind::won, event.bidder));
    notices.back().reason = Reason::awarded;
}

// `before` has led before the entry. `retracted` are its events of that type: of an undone bid, and
// of the bids that the act has voided.
void append_undone(const Event& act, const std::string& before,
                   const std::vector<const Event*>& retracted, std::vector<Notice>& notices) {
    const bool takes_back_paddle =
        act.act.name == "name" || (act.act.is_undone && act.act.name != "bid");
    const auto add = [&](const std::string& recipient, Reason reason) {
        if (recipient.empty() || recipient == room_bidder) return;
        notices.push_back(notice_of(act, Notice::Kind::corrected, recipient));
        notices.back().reason = reason;
        notices.back().is_of_typed_paddle =
            reason == Reason::bid_undone ? takes_back_paddle : act.is_led_from_room;
    };
    std::set<std::string> informed;
    if (act.act.is_undone && act.act.name == "sell")
        add(*informed.insert(before).first, Reason::hammer_undone);
    for (const Event* const event : retracted) {
        if (informed.insert(event->retracted_by).second)
            add(event->retracted_by, Reason::bid_undone);
    }
    const bool is_restored = !retracted.empty() && retracted.back()->bidder == act.bidder;
    if (is_restored && act.bidder != before) add(act.bidder, Reason::bid_restored);
}

}  // namespace

std::vector<Notice> notices_of(std::span<const Event> events, std::string& leader,
                               const BiddersOf& bidders) {
    std::vector<Notice> notices;
    std::vector<std::string> led;  // before the entry or within it
    if (!leader.empty()) led.push_back(leader);
    const Event* last_bid = nullptr;
    std::vector<const Event*> retracted;
    bool is_overrule = false;
    bool over = false;
    for (const auto& event : events) {
        if (event.type == Event::Type::bid) {
            last_bid = &event;
            leader = event.bidder;
            if (std::find(led.begin(), led.end(), event.bidder) == led.end()) {
                led.push_back(event.bidder);
            }
        } else if (event.type == Event::Type::retracted) {
            retracted.push_back(&event);
            leader = event.bidder;
        } else if (event.type == Event::Type::live) {
            is_overrule = event.act.name == "overrule" && !event.act.is_undone;
            append_undone(event, led.empty() ? "" : led.front(), retracted, notices);
        } else if (event.type == Event::Type::extended) {
            notices.push_back(notice_of(event, Notice::Kind::extended, ""));
        } else if (event.type == Event::Type::settled) {
            append_offer(event, notices);
            if (event.has_new_winner) {
                notices.push_back(notice_of(event, Notice::Kind::won, event.bidder));
                notices.back().reason = Reason::offer_accepted;
            }
            if (!event.affected.empty()) {
                notices.push_back(notice_of(event, Notice::Kind::corrected, event.affected));
                notices.back().reason = Reason::result_changed;
            }
        } else if (event.type == Event::Type::corrected) {
            append_corrected(event, notices);
        } else if (is_end(event)) {
            over = true;
            append_end(event, leader, bidders(), notices);
        }
    }
    if (last_bid == nullptr || over) return notices;
    for (const auto& bidder : led) {
        if (bidder == leader || bidder == room_bidder) continue;
        notices.push_back(notice_of(*last_bid, Notice::Kind::outbid, bidder));
        if (is_overrule && bidder == led.front()) notices.back().reason = Reason::overruled;
    }
    return notices;
}

std::optional<Notice> requested_notice_of(const Event& event) {
    if (event.type == Event::Type::bid && !event.is_sealed) {
        return notice_of(event, Notice::Kind::bid, event.bidder);
    }
    if (event.type != Event::Type::created) return std::nullopt;
    Notice notice = notice_of(event, Notice::Kind::created, event.seller);
    notice.amount = event.starting_bid;
    return notice;
}

}  // namespace gavel
