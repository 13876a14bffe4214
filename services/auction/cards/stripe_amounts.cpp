#include "services/auction/cards/stripe_amounts.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

struct ChargeLimit {
    std::int64_t amount;
    std::string_view codes;
};
constexpr std::array<ChargeLimit, 9> least_charges{{
    {30, "GBP"},
    {50, "AUD BRL CAD CHF EUR INR JPY NZD SGD USD"},
    {200, "AED MYR PLN RON"},
    {250, "DKK"},
    {300, "NOK SEK"},
    {400, "HKD"},
    {1'000, "MXN THB"},
    {1'500, "CZK"},
    {17'500, "HUF"},
}};
// The currencies whose largest charge exceeds the usual limit of eight digits.
constexpr std::array<ChargeLimit, 2> greatest_charges{{
    {999'999'999, "INR"},
    {999'999'999'999, "COP HUF IDR JPY LBP"},
}};

std::int64_t units_in_stripe_amount(const Currency& currency) {
    if (currency.code == "ISK" || currency.code == "UGX") return Money::units_per_whole / 100;
    return currency.code == "MGA" ? Money::units_per_whole : currency.smallest_units();
}

}  // namespace

StripeAmounts::StripeAmounts(const Currency& currency)
    : smallest_units_(currency.smallest_units()),
      units_in_one_(units_in_stripe_amount(currency)),
      step_units_(std::max({smallest_units_, units_in_one_, Money::units_per_whole / 100})) {
    for (const auto& [amount, codes] : least_charges) {
        if (codes.find(currency.code) != std::string_view::npos) least_amount_ = amount;
    }
    for (const auto& [amount, codes] : greatest_charges) {
        if (codes.find(currency.code) != std::string_view::npos) most_amount_ = amount;
    }
}

std::int64_t StripeAmounts::amount_of(std::int64_t units) const {
    return (units + step_units_ - 1) / step_units_ * (step_units_ / units_in_one_);
}

std::optional<std::int64_t> StripeAmounts::units_of(std::int64_t amount) const {
    if (amount <= 0 || amount > limits::max_money_units / units_in_one_) return std::nullopt;
    const std::int64_t units = amount * units_in_one_;
    return units % smallest_units_ == 0 ? std::optional(units) : std::nullopt;
}

bool StripeAmounts::can_charge(Units balance) const {
    if (balance <= 0 || balance > limits::max_money_units) return false;
    const std::int64_t amount = amount_of(static_cast<std::int64_t>(balance));
    return amount >= least_amount_ && amount <= most_amount_;
}

}  // namespace gavel::auction
