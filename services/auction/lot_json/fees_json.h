#pragma once

#include <cstdint>
#include <string>

#include "common/base/currency.h"
#include "services/auction/rules/invoice_sums.h"
#include "services/contract/fields.h"

// Fees, percentages and sums in requests and responses. The functions `read_…` throw HTTPError 400,
// which names the field.
namespace gavel::auction {

Percent read_percent(const Field& field);
Tiers read_tiers(const Field& field);
Fees read_fees(const Field& field);
std::int64_t read_units_or_zero(const Field& field);
// An amount that may be negative, but not 0.
std::int64_t read_signed_units(const Field& field);

// "20", "7.125"
void append_percent(std::string& out, Percent percent);
// Writes at least the currency's decimals, and more if the amount needs them: "-41.30".
void append_units(std::string& out, Units units, const Currency& currency);
void append_tiers(std::string& out, const Tiers& tiers, const Currency& currency);
// Writes only the fees that are set. The fees that consignors pay are shown only to the staff.
void append_fees(std::string& out, const Fees& fees, const Currency& currency, bool is_for_staff);

}  // namespace gavel::auction
