#include "services/accounts/mails/bill_text.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "common/base/currency.h"
#include "common/base/json.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::accounts {
namespace {

bool has_tax(const nlohmann::json& document) {
    const nlohmann::json& lines = document.at("lines");
    return std::any_of(lines.begin(), lines.end(),
                       [](const auto& line) { return line.at("tax_percent") != 0; });
}

// Each line of a document with tax shows its rate.
MailText charges_text(const Letterhead& head, const nlohmann::json& invoice,
                      const nlohmann::json& document) {
    const auto sum = [&](const nlohmann::json& of) { return sum_text(head, invoice, of); };
    const bool is_taxed = has_tax(document);
    MailText text;
    for (const auto& line : document.at("lines")) {
        std::string what = line_text(head, line);
        if (line.contains("amount_with_tax")) {
            what = head.say("line.withTax",
                            {{"line", what}, {"amount", sum(line["amount_with_tax"])}});
        } else if (line.value("quantity", 1) > 1) {
            what =
                head.say("line.unitPrice", {{"line", what}, {"price", sum(line.at("unit_price"))}});
        }
        const std::string amount = sum(line.at("amount"));
        if (!is_taxed) {
            text += sum_row(head, what, amount);
            continue;
        }
        const std::string rate = head.say(
            "line.taxRate", {{"percent", format_number(head.locale, line.at("tax_percent"))}});
        const std::string plain =
            head.say("line.taxedAmount", {{"line", what}, {"amount", amount}, {"rate", rate}});
        text += MailText({MailText::Kind::row, plain + '\n', what, amount, rate});
    }
    if (is_taxed) text += tax_rows(head, invoice, document.at("taxes"));
    text +=
        sum_row(head, head.say("sum.total"), sum(document.at("total")), MailText::Kind::total_row);
    if (document.value("tax_exempt", false)) text += own_line(head.say("document.exempt"));
    return text + own_line(text_member(document, "exemption"));
}

}  // namespace

std::string own_line(const std::string& value) {
    return value.empty() ? "" : value + '\n';
}

std::string fact_line(const Letterhead& head, const char* key, const std::string& value) {
    return value.empty() ? "" : head.say(key, {{"value", value}}) + '\n';
}

MailText sum_row(const Letterhead& head, const std::string& label, const std::string& amount,
                 MailText::Kind kind) {
    const std::string plain = head.say("line.amount", {{"line", label}, {"amount", amount}});
    return MailText({kind, plain + '\n', label, amount});
}

MailText tax_rows(const Letterhead& head, const nlohmann::json& invoice,
                  const nlohmann::json& taxes) {
    MailText text;
    for (const auto& rate : taxes) {
        const std::string label =
            head.say("sum.tax", {{"percent", format_number(head.locale, rate.at("percent"))},
                                 {"net", sum_text(head, invoice, rate.at("net"))}});
        text += sum_row(head, label, sum_text(head, invoice, rate.at("tax")));
    }
    return text;
}

std::string sum_text(const Letterhead& head, const nlohmann::json& invoice,
                     const nlohmann::json& sum) {
    const double value = sum;
    const std::string code = invoice.at("currency");
    const auto step =
        static_cast<double>(find_currency(code).value_or(Currency()).smallest_units());
    constexpr double most_units = 9e18;
    const double steps = std::round(std::abs(value) * Money::units_per_whole / step);
    const std::int64_t units = static_cast<std::int64_t>(std::min(steps, most_units / step)) *
                               static_cast<std::int64_t>(step);
    return head.amount({value < 0 ? -units : units}, code);
}

std::string line_text(const Letterhead& head, const nlohmann::json& line) {
    const std::string kind = line.at("kind");
    const std::string number = text_member(line, "lot_number");
    const std::string text = line.contains("text") ? ", " + text_member(line, "text") : "";
    if (kind == "hammer") {
        return head.say("line.hammer",
                        {{"number", number}, {"name", normalize_name(line.at("name"))}}) +
               text;
    }
    if (kind == "premium") return head.say("line.premium", {{"number", number}}) + text;
    if (line.contains("reduces") && line["reduces"].contains("premium")) {
        return head.say("line.premiumDiscount") + text;
    }
    return head.say("line.kind", {{"kind", kind}}) + text;
}

MailText bill_text(const Letterhead& head, const nlohmann::json& invoice,
                   const nlohmann::json& charges) {
    const auto row = [&](const char* key, const char* member, MailText::Kind kind) {
        return sum_row(head, head.say(key), sum_text(head, invoice, invoice.at(member)), kind);
    };
    MailText text = charges_text(head, invoice, charges) + "\n";
    if (invoice.at("paid") != 0) text += row("sum.paid", "paid", MailText::Kind::row);
    return text + row("sum.balance", "balance", MailText::Kind::total_row);
}

bool asks_to_pay(const nlohmann::json& invoice) {
    return invoice.at("balance") > 0 && !invoice.contains("undecided_refund");
}

std::optional<std::string> card_to_charge_in(const nlohmann::json& invoice) {
    const auto card = invoice.find("will_be_charged");
    if (card == invoice.end()) return std::nullopt;
    return text_member(*card, "last4");
}

std::string how_it_is_paid(const Letterhead& head, const PaymentFacts& facts, std::string request) {
    if (facts.delivery == "unchosen") return head.say("parcel.choose");
    if (facts.is_incomplete()) return head.say("parcel.postageFollows");
    if (facts.card) {
        const std::string last4 = facts.card->empty() ? "none" : *facts.card;
        return head.say("card.willCharge", {{"house", head.house}, {"card", last4}});
    }
    if (facts.due_at_door.empty()) return request;
    return head.say("ticket.payAtDoor", {{"amount", facts.due_at_door}});
}

}  // namespace gavel::accounts
