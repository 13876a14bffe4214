#include "services/accounts/mails/mails.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/zones/time_zone.h"
#include "services/accounts/mails/bill_text.h"
#include "services/contract/amount_due.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::accounts {
namespace {

using Kind = Notice::Kind;

// "6 × €100.00 = €600.00" for a lot with several units.
std::string price_text(const Letterhead& head, const MailedLot& lot) {
    std::string due = head.amount(amount_due(lot.amount, lot.units), lot.currency);
    if (lot.units == 1) return due;
    return head.say(
        "lot.units",
        {{"units", lot.units}, {"price", head.amount(lot.amount, lot.currency)}, {"total", due}});
}

std::string total_text(const Letterhead& head, const std::vector<MailedLot>& lots) {
    std::map<std::string, Money> sums;
    for (const MailedLot& lot : lots) {
        sums[lot.currency.empty() ? head.currency : lot.currency].units +=
            lot.owed.value_or(amount_due(lot.amount, lot.units)).units;
    }
    std::string text;
    for (const auto& [currency, sum] : sums) {
        text += (text.empty() ? "" : " + ") + head.amount(sum, currency);
    }
    return text;
}

bool has_fees(const std::vector<MailedLot>& lots) {
    std::int64_t fees = 0;
    for (const MailedLot& lot : lots) {
        if (lot.owed) fees += lot.owed->units - amount_due(lot.amount, lot.units).units;
    }
    return fees > 0;
}

// The zone's rules are those of the machine, which are newer than ICU's.
std::string time_text(const Letterhead& head, const char* key, std::int64_t unix_s,
                      const std::string& sale_zone) {
    const std::string& zone = sale_zone.empty() ? head.time_zone : sale_zone;
    const auto local = [&](const char* format) { return local_time_text(unix_s, zone, format); };
    return head.say(key, {{"day", format_day(head.locale, local("%Y-%m-%d"))},
                          {"time", format_time(head.locale, local("%H:%M"))},
                          {"zone", local("%Z")}});
}

// With a blank before it.
std::string end_text(const Letterhead& head, const MailedLot& lot) {
    if (lot.closing_time == 0) return "";
    return ' ' + time_text(head, "lot.end", lot.closing_time, lot.time_zone);
}

// Without line breaks, so that sellers cannot add paragraphs to the mail.
std::string title_of(const MailedLot& lot) {
    return normalize_name(lot.name);
}

std::string standing_text(const Letterhead& head, const MailedLot& lot, const std::string& price) {
    using Standing = MailedLot::Standing;
    switch (lot.standing) {
        case Standing::trails: return head.say("standing.trails", {{"price", price}});
        case Standing::leads: return head.say("standing.leads", {{"price", price}});
        case Standing::leads_again: return head.say("standing.leadsAgain", {{"price", price}});
        case Standing::has_won: return head.say("standing.hasWon", {{"price", price}});
        case Standing::passed_on:
        case Standing::owes_nothing: break;
    }
    return head.say("standing.owesNothing");
}

std::string offer_text(const Letterhead& head, const MailedLot& lot) {
    const std::string total = head.amount(lot.owed.value_or(Money()), lot.currency);
    return (has_fees({lot}) ? ' ' + head.say("lot.offerCost", {{"total", total}}) : "") + ' ' +
           time_text(head, "lot.offerEnd", lot.closing_time, lot.time_zone);
}

// With a blank before it.
std::string refund_text(const Letterhead& head, const MailedLot& lot) {
    if (lot.may_be_paid) return ' ' + head.say("lot.ifPaid", {{"house", head.house}});
    if (lot.credit.units == 0) return "";
    return ' ' + head.say("lot.credit", {{"house", head.house},
                                         {"sale", normalize_name(lot.sale_name)},
                                         {"amount", head.amount(lot.credit, lot.currency)}});
}

bool is_passed_on(const MailedLot& lot) {
    return lot.standing == MailedLot::Standing::passed_on;
}

std::string sentence_about(const Letterhead& head, Kind kind, const MailedLot& lot) {
    const std::string name = title_of(lot);
    const std::string price = price_text(head, lot);
    const auto say = [&](const char* key) {
        return head.say(key, {{"name", name}, {"price", price}});
    };
    switch (kind) {
        case Kind::unpaid: return say(lot.auction_id == 0 ? "lot.balance" : "lot.won");
        case Kind::won: return say("lot.won");
        case Kind::offered: return say("lot.offered") + offer_text(head, lot);
        case Kind::outbid: return say("lot.outbid") + end_text(head, lot);
        case Kind::extended:
        case Kind::prolonged: return say("lot.extended") + end_text(head, lot);
        case Kind::corrected:
            return say(is_passed_on(lot) ? "lot.passedOn" : "lot.corrected") + ' ' +
                   standing_text(head, lot, price) + refund_text(head, lot);
        case Kind::invoice_issued:
        case Kind::invoice_paid:
        case Kind::gift_receipt:
        case Kind::order_placed:
        case Kind::order_voided:
        case Kind::invitation:
        case Kind::charge_succeeded:
        case Kind::charge_failed:
        case Kind::order_paid:
        case Kind::refund_recorded:
        case Kind::refund_reversed:
        case Kind::dispute_opened:
        case Kind::dispute_won:
        case Kind::dispute_lost:
        case Kind::parcel_sent:
        case Kind::purchase_placed:
        case Kind::tickets_refunded:
        case Kind::payment_received:
        case Kind::payment_undone:
        case Kind::refund_corrected:
        case Kind::ticket:
        case Kind::ticket_announcement:
        case Kind::guest_announcement:
        case Kind::created:
        case Kind::bid:
        case Kind::lost:
        case Kind::unsold: break;
    }
    if (lot.loss == MailedLot::Loss::no_hammer) return say("lot.noHammer");
    return say(lot.loss == MailedLot::Loss::below_reserve ? "lot.belowReserve" : "lot.withdrawn");
}

std::string subject_about(const Letterhead& head, Kind kind, const std::vector<MailedLot>& lots) {
    const std::string what = lots.size() == 1
                                 ? title_of(lots.front())
                                 : head.say("subject.lots", {{"count", std::ssize(lots)}});
    const auto say = [&](const char* key) { return head.say(key, {{"lots", what}}); };
    switch (kind) {
        case Kind::won: return say("subject.won");
        case Kind::unpaid: return head.say("subject.unpaid", {{"total", total_text(head, lots)}});
        case Kind::offered: return say("subject.offered");
        case Kind::outbid: return say("subject.outbid");
        case Kind::extended:
        case Kind::prolonged: return say("subject.extended");
        case Kind::corrected:
            return say(std::ranges::all_of(lots, is_passed_on) ? "subject.passedOn"
                                                               : "subject.corrected");
        case Kind::invoice_issued:
        case Kind::invoice_paid:
        case Kind::gift_receipt:
        case Kind::order_placed:
        case Kind::order_voided:
        case Kind::invitation:
        case Kind::charge_succeeded:
        case Kind::charge_failed:
        case Kind::order_paid:
        case Kind::refund_recorded:
        case Kind::refund_reversed:
        case Kind::dispute_opened:
        case Kind::dispute_won:
        case Kind::dispute_lost:
        case Kind::parcel_sent:
        case Kind::purchase_placed:
        case Kind::tickets_refunded:
        case Kind::payment_received:
        case Kind::payment_undone:
        case Kind::refund_corrected:
        case Kind::ticket:
        case Kind::ticket_announcement:
        case Kind::guest_announcement:
        case Kind::created:
        case Kind::bid:
        case Kind::lost:
        case Kind::unsold: break;
    }
    const bool is_unsold = std::any_of(lots.begin(), lots.end(), [](const MailedLot& lot) {
        return lot.loss != MailedLot::Loss::withdrawn;
    });
    return say(is_unsold ? "subject.unsold" : "subject.withdrawn");
}

// One sentence stands for all lots of a mail, so it mentions a card only if that pays for all.
PaymentFacts payment_facts_of(const std::vector<MailedLot>& lots) {
    PaymentFacts facts{.card = lots.front().card};
    for (const MailedLot& lot : lots) {
        if (!lot.card) facts.card.reset();
        if (lot.delivery == "unchosen" || !facts.is_incomplete()) facts.delivery = lot.delivery;
    }
    return facts;
}

}  // namespace

Mail sign_in_mail(const Letterhead& head, const std::string& link_secret, AccountNumber account,
                  const std::string& code) {
    MailText about_code;
    if (!code.empty()) {
        about_code = head.say("signIn.code") + "\n\n" +
                     MailText({MailText::Kind::code, code + "\n\n", code}) +
                     head.say("signIn.aboutCode") + "\n\n";
    }
    const std::string about_link =
        account == house_account
            ? head.say("signIn.link", {{"house", head.house}})
            : head.say("signIn.linkToAccount",
                       {{"house", head.house}, {"account", name_of_account(account)}});
    return head.button_mail(
        head.say("signIn.subject", {{"house", head.house}}),
        {about_code + about_link, head.say("button.signIn"), "in/" + link_secret},
        head.say("signIn.notRequested"));
}

Mail former_address_mail(const Letterhead& head, AccountNumber account) {
    return head.signed_mail(
        head.say("formerAddress.subject", {{"house", head.house}}),
        head.say("formerAddress.text", {{"account", name_of_account(account)}}));
}

Mail test_mail(const Letterhead& head) {
    return head.signed_mail(head.say("test.subject", {{"house", head.house}}),
                            head.say("test.text", {{"url", head.public_url}}));
}

std::string when_and_where(const Letterhead& head, const nlohmann::json& event) {
    const std::string place = text_member(event, "place");
    std::string text;
    if (const auto start = event.value("starts_at", nlohmann::json()); start.is_number()) {
        text += '\n' + time_text(head, "invitation.start", start.get<std::int64_t>(),
                                 text_member(event, "time_zone"));
    }
    if (!place.empty()) text += '\n' + head.say("invitation.place", {{"place", place}});
    return text;
}

Mail invitation_mail(const Letterhead& head, const std::vector<nlohmann::json>& guests,
                     const std::string& link_secret, const std::string& unsubscribe_key) {
    const nlohmann::json& guest = guests.front();
    const nlohmann::json& event = guest.at("sale");
    const std::string sale = text_member(event, "name");
    const std::string paddle = text_member(guest, "paddle");
    const std::string table = text_member(guest, "table");
    std::string text = head.say("invitation.text", {{"house", head.house}, {"sale", sale}});
    text += when_and_where(head, event);
    if (!paddle.empty()) text += '\n' + head.say("invitation.paddle", {{"paddle", paddle}});
    if (!table.empty()) text += '\n' + head.say("invitation.table", {{"table", table}});
    return head.linked_mail(head.say("invitation.subject", {{"sale", sale}}), text + '\n',
                            {head.say("link.sale"), head.say("button.sale"), "in/" + link_secret},
                            unsubscribe_key);
}

Mail lots_mail(const Letterhead& head, Kind kind, const std::vector<MailedLot>& lots,
               const std::string& link_secret, const std::string& unsubscribe_key) {
    MailText text;
    std::set<std::string> sales;
    for (const MailedLot& lot : lots) {
        if (kind != Kind::won || lot.sale_name.empty() || !sales.insert(lot.sale_name).second)
            continue;
        text += head.say("thanks.buyer", {{"sale", lot.sale_name}}) + "\n\n";
    }
    for (const MailedLot& lot : lots) {
        text += sentence_about(head, kind, lot) + '\n';
        if (lot.bill == nullptr) continue;
        text += "\n" + bill_text(head, *lot.bill, *lot.bill) + (&lot == &lots.back() ? "" : "\n");
    }
    const auto with_total = [&](const char* key) {
        return head.say(key, {{"total", total_text(head, lots)}});
    };
    if (kind == Kind::won && (has_fees(lots) || lots.size() > 1)) {
        text += '\n' + with_total(has_fees(lots) ? "lot.totalWithFees" : "lot.total") + '\n';
    }
    const PaymentFacts facts = payment_facts_of(lots);
    const std::string request =
        kind != Kind::unpaid
            ? ""
            : with_total(head.is_out_of_reach() ? "lot.payWithoutLink" : "lot.pay");
    if (const std::string how = how_it_is_paid(head, facts, request); !how.empty())
        text += '\n' + how + '\n';
    const bool is_incomplete = facts.is_incomplete();
    const bool is_purchase = is_incomplete || kind == Kind::unpaid || kind == Kind::offered ||
                             (kind == Kind::won && lots.size() > 1);
    const std::string place = is_purchase ? "purchases" : std::to_string(lots.front().auction_id);
    const char* const about_link = is_purchase        ? "link.purchases"
                                   : lots.size() == 1 ? "link.lot"
                                                      : "link.firstLot";
    const MailButton button{head.say(about_link),
                            head.say(is_purchase ? "button.purchases" : "button.lot"),
                            "in/" + place + '/' + link_secret};
    if (kind == Kind::unpaid || kind == Kind::won) {
        const std::string instructions =
            head.payment.empty() ? head.say("lot.askHowToPay", {{"house", head.house}}) + '\n'
                                 : head.say("lot.howToPay") + '\n' + head.payment;
        return head.payment_mail(subject_about(head, kind, lots), text,
                                 is_incomplete || facts.card ? "" : instructions, button,
                                 unsubscribe_key);
    }
    return head.linked_mail(subject_about(head, kind, lots), text, button, unsubscribe_key);
}

std::string push_text(const Letterhead& head, Kind kind, std::vector<MailedLot> lots) {
    std::string body;
    for (std::size_t i = 0; i < std::min(lots.size(), limits::max_pushed_lots); ++i) {
        std::string& name = lots[i].name = title_of(lots[i]);
        if (name.size() > limits::max_pushed_title_bytes) {
            name = utf8_prefix(name, limits::max_pushed_title_bytes) + "…";
        }
        body += (i == 0 ? "" : "\n") + sentence_about(head, kind, lots[i]);
    }
    const std::string path = kind == Kind::offered ? "mine/purchases"
                             : lots.size() > 1
                                 ? "mine"
                                 : "auctions/" + std::to_string(lots.front().auction_id);
    return json_text(
        nlohmann::json{{"title", subject_about(head, kind, lots)}, {"body", body}, {"path", path}});
}

}  // namespace gavel::accounts
