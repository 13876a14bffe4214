// The mails about invoices, payments, gift receipts and parcels (mails.h).

#include <nlohmann/json.hpp>

#include "common/base/json.h"
#include "common/zones/time_zone.h"
#include "services/accounts/mails/bill_text.h"
#include "services/accounts/mails/mails.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::accounts {
namespace {

std::string document_title(const Letterhead& head, const nlohmann::json& document) {
    return head.say(
        document.at("kind") == "credit_note" ? "document.creditNote" : "document.invoice",
        {{"number", json_text(document.at("number"))}});
}

// The auction service supplies the dates of a document as calendar days, so no time zone is needed
// here.
std::string day_text(const Letterhead& head, const nlohmann::json& object, const char* member) {
    return format_day(head.locale, text_member(object, member));
}

std::string party_text(const Letterhead& head, const nlohmann::json& party) {
    return own_line(normalize_name(text_member(party, "name"))) +
           own_line(text_member(party, "address")) +
           fact_line(head, "fact.taxNumber", text_member(party, "tax_number"));
}

std::string document_head(const Letterhead& head, const nlohmann::json& invoice,
                          const nlohmann::json& document) {
    const std::string from = day_text(head, document, "supplied_from");
    const std::string until = day_text(head, document, "supplied_until");
    std::string text = document_title(head, document) + ", " + text_member(document, "sale_name") +
                       ", " + day_text(head, document, "date") + '\n';
    const std::string purpose = text_member(document, "purpose");
    const char* const relation = purpose == "cancellation"  ? "document.cancels"
                                 : purpose == "replacement" ? "document.replaces"
                                                            : "document.amends";
    for (const auto& earlier : document.value("amends", nlohmann::json::array())) {
        text += own_line(head.say(relation, {{"document", document_title(head, earlier)},
                                             {"day", day_text(head, earlier, "date")}}));
    }
    text += fact_line(head, "fact.supplied", from == until ? from : from + " – " + until) + '\n';
    const std::string house = party_text(head, document.at("house"));
    if (!house.empty()) text += head.say("document.from") + '\n' + house + '\n';
    const std::string paddle = text_member(document, "paddle");
    return text + head.say("document.to") + '\n' + party_text(head, document) +
           (paddle.empty() ? fact_line(head, "fact.customer", text_member(invoice, "bidder"))
                           : fact_line(head, "fact.paddle", paddle));
}

MailText invoice_text(const Letterhead& head, const nlohmann::json& invoice) {
    const nlohmann::json& document = invoice.at("documents").back();
    MailText text =
        document_head(head, invoice, document) + '\n' + bill_text(head, invoice, document);
    if (!asks_to_pay(invoice)) return text;
    text += own_line(how_it_is_paid(head, {.card = card_to_charge_in(invoice)}, ""));
    text += fact_line(head, "fact.reference", text_member(invoice, "reference"));
    const nlohmann::json payee = document.value("pay_to", nlohmann::json());
    if (payee.is_null()) return text;
    return text + fact_line(head, "fact.accountHolder", text_member(payee, "account_holder")) +
           fact_line(head, "fact.iban", text_member(payee, "iban")) +
           fact_line(head, "fact.bic", text_member(payee, "bic")) +
           own_line(text_member(payee, "payment"));
}

// A receipt from before format 22 has no number.
std::string receipt_title(const Letterhead& head, const nlohmann::json& receipt) {
    const std::string number = text_member(receipt, "number");
    return number.empty() ? head.say("receipt.unnumberedTitle")
                          : head.say("receipt.title", {{"number", number}});
}

// IRS Publication 1771 requires a statement about goods and services, even if the donor received
// nothing in return.
std::string goods_text(const Letterhead& head, const nlohmann::json& receipt) {
    return own_line(
        head.say(receipt.at("goods_or_services") == false ? "receipt.noGoods" : "receipt.goods"));
}

// The row's amount is the gift. Its price and the value received are named if they explain that.
MailText gift_row(const Letterhead& head, const nlohmann::json& receipt,
                  const nlohmann::json& line) {
    const auto sum = [&](const char* member) { return sum_text(head, receipt, line.at(member)); };
    const auto named = [&](const char* key, const char* member) {
        return head.say("line.amount", {{"line", head.say(key)}, {"amount", sum(member)}});
    };
    const std::string day = day_text(head, line, "date");
    const std::string label = (day.empty() ? "" : day + ", ") + line_text(head, line);
    std::string note;
    if (line.at("amount") != line.at("gift")) note = named("receipt.price", "amount");
    if (line.at("value").is_number() && line["value"] > 0) {
        note += (note.empty() ? "" : "; ") + named("receipt.value", "value");
    }
    const std::string plain = label + '\n' + (note.empty() ? "" : "  " + note + '\n') + "  " +
                              named("receipt.gift", "gift") + '\n';
    return MailText({MailText::Kind::row, plain, label, sum("gift"), note});
}

MailText gift_receipt_text(const Letterhead& head, const nlohmann::json& receipt) {
    const auto sum = [&](const nlohmann::json& of) { return sum_text(head, receipt, of); };
    MailText text = receipt_title(head, receipt) + ", " + text_member(receipt, "sale_name") + ", " +
                    day_text(head, receipt, "date") + '\n';
    for (const auto& earlier : receipt.value("replaces", nlohmann::json::array())) {
        text += own_line(head.say("document.replaces", {{"document", receipt_title(head, earlier)},
                                                        {"day", day_text(head, earlier, "date")}}));
    }
    text += fact_line(head, "fact.replacedBy", text_member(receipt, "replaced_by"));
    text += '\n' + party_text(head, receipt.at("house")) + '\n' + party_text(head, receipt) + '\n';
    if (receipt.at("lines").empty()) return text + own_line(head.say("receipt.noGift"));
    text += head.say("receipt.part") + "\n\n";
    for (const auto& line : receipt.at("lines")) text += gift_row(head, receipt, line);
    if (receipt.at("discount") != 0) {
        text += sum_row(head, head.say("sum.discount"), sum(-receipt["discount"].get<double>()));
    }
    text += sum_row(head, head.say("sum.gift"), sum(receipt.at("gift")), MailText::Kind::total_row);
    const std::string thanks = text_member(receipt, "text");
    return text + (thanks.empty() ? "" : '\n' + thanks + '\n') + "\n" + goods_text(head, receipt);
}

// The first paragraph about a paper that has a `sale_name`.
std::string thanks_text(const Letterhead& head, const nlohmann::json& paper, bool is_gift) {
    return head.say(is_gift ? "thanks.giver" : "thanks.buyer",
                    {{"sale", text_member(paper, "sale_name")}}) +
           "\n\n";
}

// `paper` is as for bill_payment_mail().
std::string about_payment(const Letterhead& head, const char* key, const nlohmann::json& paper) {
    const nlohmann::json& invoice = paper.at("invoice");
    const nlohmann::json& payment = paper.at("payment");
    return head.say(key, {{"house", head.house},
                          {"sale", text_member(invoice, "sale_name")},
                          {"amount", sum_text(head, invoice, payment.at("amount"))},
                          {"method", text_member(payment, "method")}});
}

}  // namespace

void Enclosure::add(const Letterhead& head, Notice::Kind kind, const nlohmann::json& paper) {
    if (kind == Notice::Kind::payment_received) {
        payment = about_payment(head, "payment.received", paper) + "\n\n";
        return;
    }
    const bool is_invoice = kind == Notice::Kind::invoice_issued;
    has_invoice |= is_invoice;
    text += "\n" + (is_invoice ? invoice_text(head, paper) : gift_receipt_text(head, paper));
}

MailButton invoices_button(const Letterhead& head, const std::string& link_secret) {
    return {head.say("link.invoices"), head.say("button.invoices"), "in/purchases/" + link_secret};
}

Mail invoices_mail(const Letterhead& head, const std::vector<nlohmann::json>& invoices,
                   const std::string& link_secret, const std::string& unsubscribe_key,
                   const Enclosure& enclosure) {
    MailText text =
        enclosure.payment.empty() ? thanks_text(head, invoices.front(), false) : enclosure.payment;
    for (const auto& invoice : invoices) {
        text += (&invoice == &invoices.front() ? "" : "\n") + invoice_text(head, invoice);
    }
    text += enclosure.text;
    const std::string title = document_title(head, invoices.back().at("documents").back());
    MailButton button = invoices_button(head, link_secret);
    if (asks_to_pay(invoices.back()) && !card_to_charge_in(invoices.back())) {
        button.label = head.say("button.pay");
    }
    // No payment instructions are passed, because an invoice with an open balance already includes
    // them.
    return head.payment_mail(
        head.say("subject.document", {{"document", title}, {"house", head.house}}), text, "",
        button, unsubscribe_key);
}

Mail card_mail(const Letterhead& head, Notice::Kind kind, const nlohmann::json& paper,
               const std::string& link_secret, const Enclosure& enclosure) {
    const nlohmann::json& invoice = paper.at("invoice");
    const nlohmann::json card = invoice.value("saved_card", nlohmann::json::object());
    std::string reason;
    for (const auto& charge : invoice.value("charges", nlohmann::json::array())) {
        if (charge.at("status") == "failed") reason = text_member(charge, "reason");
    }
    const std::string amount = head.amount({paper.at("amount_units")}, invoice.at("currency"));
    const std::string sale = text_member(invoice, "sale_name");
    const std::string digits = text_member(card, "last4");
    const std::string last4 = digits.empty() ? "none" : digits;
    const auto say = [&](const std::string& key) {
        return head.say(key, {{"house", head.house},
                              {"sale", sale},
                              {"amount", amount},
                              {"card", last4},
                              {"reason", reason}});
    };
    const bool has_failed = kind == Notice::Kind::charge_failed;
    const bool is_order = kind == Notice::Kind::order_paid;
    MailText text = say(has_failed ? "card.failed"
                        : is_order ? "card.orderPaid"
                                   : "card.charged") +
                    "\n\n";
    text += enclosure.payment;
    if (has_failed && card.contains("problem")) text += say("card.saveAnother") + "\n\n";
    if (is_order) {
        bool is_gift = false;
        for (const auto& line : invoice.at("lines")) {
            if (line.value("order_id", "") == text_member(paper, "order")) {
                text += own_line(text_member(line, "text"));
                is_gift = line.at("kind") == "gift";
            }
        }
        text = thanks_text(head, invoice, is_gift) + text;
    } else if (!enclosure.has_invoice) {
        text += bill_text(head, invoice, invoice);
    }
    text += enclosure.text;
    std::string subject = say(has_failed ? "card.failedSubject"
                              : is_order ? "card.orderPaidSubject"
                                         : "card.chargedSubject");
    if (head.is_out_of_reach()) {
        const std::string how = head.payment.empty() ? say("lot.askHowToPay") : head.payment;
        return head.signed_mail(std::move(subject), text + (has_failed ? '\n' + how : ""));
    }
    MailButton button = invoices_button(head, link_secret);
    if (has_failed) button = {head.say("link.pay"), head.say("button.pay"), button.place};
    button.about = text + "\n" + button.about;
    return head.button_mail(std::move(subject), button);
}

// A guest who has paid a part may be paying the rest at this moment, so her mail names no balance.
Mail bill_payment_mail(const Letterhead& head, const nlohmann::json& paper,
                       const std::string& link_secret, const Enclosure& enclosure) {
    const nlohmann::json& invoice = paper.at("invoice");
    const bool is_undone = paper.at("payment").contains("undone");
    MailText text =
        about_payment(head, is_undone ? "payment.undone" : "payment.received", paper) + '\n';
    const bool shows_bill = is_undone ? !invoice.at("lines").empty() : invoice.at("balance") <= 0;
    if (shows_bill) text += "\n" + bill_text(head, invoice, invoice);
    const char* const subject = is_undone ? "payment.undoneSubject" : "card.orderPaidSubject";
    return head.payment_mail(about_payment(head, subject, paper), text + enclosure.text, "",
                             invoices_button(head, link_secret), "");
}

Mail parcel_mail(const Letterhead& head, const std::vector<nlohmann::json>& parcels,
                 const std::string& link_secret, const std::string& unsubscribe_key) {
    const nlohmann::json& parcel = parcels.front();
    std::string text = thanks_text(head, parcel, false) +
                       head.say("parcel.sent", {{"house", head.house},
                                                {"sale", text_member(parcel, "sale_name")}}) +
                       "\n\n";
    for (nlohmann::json lot : parcel.at("lots")) {
        lot["kind"] = "hammer";
        text += own_line(line_text(head, lot));
    }
    const std::string tracking =
        fact_line(head, "parcel.tracking", text_member(parcel, "tracking"));
    if (!tracking.empty()) text += '\n' + tracking;
    return head.payment_mail(head.say("parcel.subject", {{"house", head.house}}), text, "",
                             invoices_button(head, link_secret), unsubscribe_key);
}

Mail gift_receipts_mail(const Letterhead& head, const std::vector<nlohmann::json>& receipts,
                        const std::string& link_secret, const std::string& unsubscribe_key) {
    MailText text;
    if (receipts.front().at("gift") > 0) text = thanks_text(head, receipts.front(), true);
    for (const auto& receipt : receipts) {
        text += (&receipt == &receipts.front() ? "" : "\n") + gift_receipt_text(head, receipt);
    }
    const bool corrects = !receipts.back().value("replaces", nlohmann::json::array()).empty();
    const char* const subject = corrects ? "subject.correctedGiftReceipt" : "subject.giftReceipt";
    return head.payment_mail(head.say(subject, {{"house", head.house}}), text, "",
                             invoices_button(head, link_secret), unsubscribe_key);
}

}  // namespace gavel::accounts
