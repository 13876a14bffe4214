#include "services/auction/api/payments/payment_input.h"

#include <optional>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "common/zones/time_zone.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

HTTPError unfit_day(const std::string& message) {
    return invalid_field("received_on", message, {400, "payment_day"});
}

// Finds a field that a refund must not have.
std::optional<Field> find_for_income(const Fields& fields, const char* name,
                                     const RecordPayment& payment) {
    auto field = fields.find(name);
    if (field && payment.units < 0) throw field->refusal(field->name + " needs an amount above 0");
    return field;
}

RecordPayment::OtherInvoice read_other_invoice(const Field& entry, const FindBuyer& find_buyer) {
    const Fields fields(entry);
    const auto balance = fields.find("balance");
    std::string buyer = fields.at("bidder").person();
    try {
        buyer = find_buyer(buyer);
    } catch (const HTTPError& error) {
        if (error.status() != 404) throw;
        throw invalid_field(member_path(entry.path, "bidder"), entry.name + ": " + error.what(),
                            error.status_and_code());
    }
    return {buyer, fields.at("amount").money().units, balance ? balance->money().units : 0};
}

}  // namespace

void read_provider_fields(const Fields& fields, const Currency& currency, RecordPayment& payment) {
    if (const auto credit = fields.find("credit")) payment.is_credit = credit->flag();
    if (payment.is_credit && payment.units < 0)
        throw invalid_field("credit", "credit needs an amount above 0");
    if (const auto id = fields.find("provider_id")) {
        payment.provider_id = id->text();
        if (normalize_name(id->text()) != id->text()) {
            throw invalid_field(
                "provider_id",
                "provider_id must be one line of text without leading or trailing spaces");
        }
    }
    const auto named = fields.find("currency");
    if (named && !equal_ignoring_case(named->text(), currency.code)) {
        throw invalid_field("currency", "currency must be the sale's, " + currency.code,
                            {409, "other_currency"});
    }
}

void read_hand_over(const Fields& fields, RecordPayment& payment) {
    const auto lots = fields.find("collected");
    if (!lots) return;
    if (payment.is_payout) throw lots->refusal("collected is allowed only on a buyer's invoice");
    for (const Field& entry : lots->entries()) payment.collected.insert(entry.id());
}

void read_received_day(const Fields& fields, const std::string& zone, std::int64_t unix_us,
                       RecordPayment& payment) {
    const auto given = find_for_income(fields, "received_on", payment);
    if (!given) return;
    const std::string& day = given->text();
    const auto noon = noon_of_day(day, zone);
    if (!noon) throw unfit_day("received_on must be a day like 2026-12-31");
    const auto days_ago = [&](std::int64_t days) {
        return local_time_text(unix_us / 1'000'000 - days * 86'400, zone, "%Y-%m-%d");
    };
    if (day > days_ago(0)) {
        throw unfit_day("received_on is in the future: in the sale's time zone, today is " +
                        days_ago(0));
    }
    if (day < days_ago(limits::max_payment_age_days) || *noon <= 0) {
        throw unfit_day("received_on is more than " + std::to_string(limits::max_payment_age_days) +
                        " days ago");
    }
    payment.received_on = day;
    payment.received_us = *noon * 1'000'000;
}

void read_joint_parts(const Fields& fields, const FindBuyer& find_buyer, RecordPayment& payment) {
    if (const auto donation = find_for_income(fields, "donation", payment)) {
        payment.donation_units = donation->money().units;
        if (payment.donation_units > payment.units) {
            throw invalid_field("donation", "donation is a part of amount, so it cannot be larger");
        }
    }
    const auto others = find_for_income(fields, "other_invoices", payment);
    if (!others) return;
    if (!others->value.empty() && fields.find("provider_id")) {
        throw invalid_field("other_invoices",
                            "a provider_id belongs to one invoice: leave out other_invoices");
    }
    for (const Field& entry : others->entries()) {
        payment.others.push_back(read_other_invoice(entry, find_buyer));
    }
}

}  // namespace gavel::auction
