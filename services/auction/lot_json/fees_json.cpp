#include "services/auction/lot_json/fees_json.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "common/base/json_writer.h"

namespace gavel::auction {
namespace {

constexpr double thousandths = 1'000;

// Appends `number` divided by 10 to the power of `decimals`. Trailing zeros are dropped, but at
// least `least` digits are written after the point.
void append_fixed(std::string& out, Units number, std::size_t decimals, std::size_t least) {
    if (number < 0) out += '-';
    std::array<char, 39> text;  // the digits of 128 bits
    std::string digits(text.data(),
                       std::to_chars(text.begin(), text.end(), number < 0 ? -number : number).ptr);
    if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
    const std::size_t point = digits.size() - decimals;
    while (digits.size() > point + least && digits.back() == '0') digits.pop_back();
    if (digits.size() > point) digits.insert(point, 1, '.');
    out += digits;
}

}  // namespace

Percent read_percent(const Field& field) {
    const double exact = field.value.is_number() ? field.value.get<double>() * thousandths : -1;
    if (exact < 0 || exact > hundred_percent || std::abs(exact - std::round(exact)) > 1e-6) {
        throw field.refusal(field.name +
                            " must be a number from 0 to 100 with at most three decimals");
    }
    return static_cast<Percent>(std::lround(exact));
}

Tiers read_tiers(const Field& field) {
    Tiers tiers;
    for (const Field& entry : field.entries("a tier of " + field.name)) {
        const Fields tier(entry);
        const auto below = tier.find("below");
        if (below.has_value() == (tiers.size() + 1 == field.value.size())) {
            throw tier.refusal(
                "below", "each tier of " + field.name +
                             " must have the field below, except the last tier, which must not");
        }
        const std::int64_t units = below ? below->money().units : 0;
        if (below && !tiers.empty() && units <= tiers.back().below_units) {
            throw below->refusal("the tiers of " + field.name +
                                 " must be in rising order of below");
        }
        tiers.push_back({units, read_percent(tier.at("percent"))});
    }
    return tiers;
}

Fees read_fees(const Field& field) {
    const Fields fields(field);
    const auto percent = [&fields](const char* name) {
        const auto found = fields.find(name);
        return found ? read_percent(*found) : 0;
    };
    const auto tiers = [&fields](const char* name) {
        const auto found = fields.find(name);
        return found ? read_tiers(*found) : Tiers();
    };
    const auto lot_fee = fields.find("lot_fee");
    return {.premium = tiers("premium"),
            .premium_tax = percent("premium_tax_percent"),
            .hammer_tax = percent("hammer_tax_percent"),
            .commission = tiers("commission"),
            .lot_fee_units = lot_fee ? read_units_or_zero(*lot_fee) : 0,
            .commission_tax = percent("commission_tax_percent")};
}

std::int64_t read_units_or_zero(const Field& field) {
    return field.value == 0 ? 0 : field.money().units;
}

std::int64_t read_signed_units(const Field& field) {
    if (!field.value.is_number() || field.value == 0) {
        throw field.refusal(field.name + " must be a number other than 0");
    }
    const double value = field.value.get<double>();
    if (value > 0) return field.money().units;
    return -read_money(nlohmann::json(-value), field.name, field.path).units;
}

void append_percent(std::string& out, Percent percent) {
    append_fixed(out, percent, 3, 0);
}

void append_units(std::string& out, Units units, const Currency& currency) {
    append_fixed(out, units, Money::decimals, currency.minor_digits);
}

void append_tiers(std::string& out, const Tiers& tiers, const Currency& currency) {
    JSONList list(out);
    for (const Tier& tier : tiers) {
        JSONObject members = list.object();
        if (tier.below_units != 0) append_units(members.begin("below"), tier.below_units, currency);
        append_percent(members.begin("percent"), tier.percent);
    }
}

void append_fees(std::string& out, const Fees& fees, const Currency& currency, bool is_for_staff) {
    JSONObject members(out);
    const auto percent = [&members](const char* name, Percent value) {
        if (value != 0) append_percent(members.begin(name), value);
    };
    if (!fees.premium.empty()) append_tiers(members.begin("premium"), fees.premium, currency);
    percent("premium_tax_percent", fees.premium_tax);
    percent("hammer_tax_percent", fees.hammer_tax);
    if (!is_for_staff) return;
    if (!fees.commission.empty())
        append_tiers(members.begin("commission"), fees.commission, currency);
    if (fees.lot_fee_units != 0)
        append_units(members.begin("lot_fee"), fees.lot_fee_units, currency);
    percent("commission_tax_percent", fees.commission_tax);
}

}  // namespace gavel::auction
