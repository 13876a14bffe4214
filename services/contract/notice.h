#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/money.h"
#include "services/contract/event.h"

namespace gavel {

// The payment, refund or payout that an undo has taken back. No text contains a space.
struct UndoneEntry {
    std::uint64_t id = 0;
    std::string kind;  // like the next, as in the API
    std::string method;
    std::int64_t time_us = 0;
    std::string by;  // the account that had entered it; "": none
    bool operator==(const UndoneEntry&) const = default;
};

// A message to a participant of an auction.
struct Notice {
    // Files and the log have the numbers.
    enum class Kind : std::uint8_t {
        won,
        outbid,
        lost,
        unsold,
        extended,
        offered,
        // Only for mails to their recipient:
        unpaid,     // a reminder, about no single auction
        prolonged,  // `extended`, for a bidder who does not lead
        corrected,  // public; `reason` says how the house's correction concerns the recipient
        // Only for the buyer, and for webhooks that request them:
        invoice_issued,
        invoice_paid,
        gift_receipt,
        order_placed,
        order_voided,
        invitation,        // only for a mail to a guest of the sale
        charge_succeeded,  // of a saved card
        charge_failed,
        order_paid,  // only for a mail to the buyer of an order that was held
        // Only for webhooks that request them, from format 30 on:
        refund_recorded,
        refund_reversed,
        dispute_opened,
        dispute_won,
        dispute_lost,
        parcel_sent,  // only for a mail to the buyer; `number` is the id of the parcel
        // Only for mails, from format 33 on:
        purchase_placed,   // without a card page; `number` is its first order
        tickets_refunded,  // from format 35 on, `number` is the id of the refund
        // To the holder of a ticket, and to another guest. `number` is the entry with the text.
        ticket_announcement,
        guest_announcement,
        // From format 35 on:
        payment_undone,    // for webhooks that request it, and for a mail if it was a payment
        refund_corrected,  // only for a mail, after the undo of a refund that was mailed
        ticket,            // only for a mail with the seats that the buyer has when it is sent
        // From format 36 on:
        payment_received,  // only for a mail; `number` is the id of the payment
        // Only for webhooks that request them. They are not in the log, but follow from events:
        created,
        bid,
    };
    static constexpr Kind last_kind = Kind::bid;
    // The public ones.
    static constexpr Kind kinds[] = {Kind::won,      Kind::outbid,  Kind::lost,     Kind::unsold,
                                     Kind::extended, Kind::offered, Kind::corrected};
    // Those that only a webhook gets, if it names them.
    static constexpr Kind requested_kinds[] = {Kind::created,          Kind::bid,
                                               Kind::invoice_issued,   Kind::invoice_paid,
                                               Kind::order_placed,     Kind::order_voided,
                                               Kind::charge_succeeded, Kind::charge_failed,
                                               Kind::gift_receipt,     Kind::refund_recorded,
                                               Kind::refund_reversed,  Kind::dispute_opened,
                                               Kind::dispute_won,      Kind::dispute_lost,
                                               Kind::payment_undone};

    enum class Reason : std::uint8_t {
        none,
        // won, lost, unsold: how the auction has ended
        closed,
        ended,
        bought,
        cancelled,
        // won, after the end
        awarded,
        offer_accepted,
        // corrected
        amended,
        bid_voided,
        maximum_shown,
        result_changed,
        hammer_undone,
        bid_undone,
        bid_restored,
        // outbid
        overruled,
    };
    // Why the highest bidder has lost a lot that was not cancelled.
    enum class Loss : std::uint8_t {
        none,
        below_reserve,
        no_hammer,  // a live lot was passed or never called
    };

    Kind kind = Kind::won;
    Reason reason = Reason::none;
    Loss loss = Loss::none;
    // corrected: the recipient has not sent this bid herself; the clerk has typed her paddle.
    bool is_of_typed_paddle = false;
    // Of the event that caused it.
    std::uint64_t index = 0;
    std::uint32_t n = 0;
    std::uint64_t auction_id = 0;  // 0 for a reminder, and if is_about_invoice()
    std::int64_t time_us = 0;
    std::string recipient;             // "": everybody who follows the auction
    Money amount;                      // the price; offered: what the lot would cost the recipient
    std::int64_t closing_time_us = 0;  // extended: the new end, Unix time

    // The lot's seller, currency and reference, as members of a JSON object. Only for webhooks.
    std::string lot_members;

    // Nobody else is meant to get it. The notice of an unsold lot is also for those who follow it.
    bool is_personal() const { return !recipient.empty() && kind != Kind::unsold; }
    bool is_about_invoice() const {
        return kind >= Kind::invoice_issued && kind <= Kind::payment_received;
    }
    static constexpr bool is_about_card(Kind of_kind) {
        return of_kind == Kind::charge_succeeded || of_kind == Kind::charge_failed ||
               of_kind == Kind::order_paid;
    }
    // The confirmation of a payment, or its correction.
    static constexpr bool is_about_payment(Kind of_kind) {
        return of_kind == Kind::payment_received || of_kind == Kind::payment_undone;
    }
    static constexpr bool is_announcement(Kind of_kind) {
        return of_kind == Kind::ticket_announcement || of_kind == Kind::guest_announcement;
    }
    // A purchase, a ticket, a refund of tickets, or an announcement.
    static constexpr bool is_about_event(Kind of_kind) {
        return of_kind == Kind::order_paid || of_kind == Kind::purchase_placed ||
               of_kind == Kind::tickets_refunded || of_kind == Kind::refund_corrected ||
               of_kind == Kind::ticket || is_announcement(of_kind);
    }
    bool is_about_refund_or_dispute() const {
        return kind >= Kind::refund_recorded && kind <= Kind::dispute_lost;
    }
    std::uint64_t sale_id = 0;
    std::uint64_t number = 0;  // of the document, or the id of the order; 0: there is none
    std::string provider_id;   // of a refund or dispute; "": it has none
    // Of `payment_undone`, and of a `refund_recorded` that is an undo.
    std::optional<UndoneEntry> undone;
};

// notices.db and the requests for mails have two values, named `auction_id` and `reason`, for
// Notice's members auction_id, sale_id, reason, loss, is_of_typed_paddle, number, provider_id and
// undone. Releases share them, so their form is only ever extended.
struct StoredSubject {
    std::uint64_t id = 0;
    std::string detail;
};
StoredSubject stored_subject(const Notice& notice);
// REQUIRES: the notice has its kind
void read_subject(std::uint64_t id, std::string_view detail, Notice& notice);
// The end of a `detail` with this loss.
const char* stored_suffix(Notice::Loss loss);
// The same with is_of_typed_paddle, which excludes a loss.
inline constexpr std::string_view typed_paddle_suffix = ", of a typed paddle";

// The setting in the log that has the progress of mails. Mails are sent from its entry on.
inline constexpr const char* mail_outbox_setting = "outbox-mail";
// The same for Web Push. It exists once a browser has subscribed.
inline constexpr const char* push_outbox_setting = "outbox-push";

// "won", "outbid", "lost", "unsold", "extended", "offered", "corrected".
const char* to_string(Notice::Kind kind);
// The value of the API's member `reason`; "" for none.
const char* to_string(Notice::Reason reason);
std::optional<Notice::Kind> parse_notice_kind(std::string_view text);

// Appends the members of the notice's JSON object, without braces.
void append_members(std::string& out, const Notice& notice);

// True if the event ends the auction.
inline bool is_end(const Event& event) {
    return event.type == Event::Type::closed || event.type == Event::Type::ended;
}

// Returns all bidders of the auction. Called only when the auction is over.
using BiddersOf = std::function<std::vector<std::string>()>;

// The notices that follow from one log entry. `events` are all events that the entry has for one
// auction, at least one. Updates the auction's leader ("": nobody leads). Pure.
//
// Only the result of the entry counts: each bidder who led before or within it, and no longer leads
// after it, gets one `outbid`. There is no notice for a bidder who leads again after a retraction.
std::vector<Notice> notices_of(std::span<const Event> events, std::string& leader,
                               const BiddersOf& bidders);

// The notice `created` or `bid` of this event; nothing for other events, and for a sealed bid.
std::optional<Notice> requested_notice_of(const Event& event);

}  // namespace gavel
