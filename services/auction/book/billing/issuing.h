#pragma once

#include <cstdint>

#include "services/auction/book/billing/billing.h"

// What invoices, statements and gift receipts have in common.
namespace gavel::auction {

// The position in Ledger::profiles of the house's present profile.
std::uint32_t keep_profile(Ledger& ledger, const SettingsTable& settings);
// Returns the version of the people's records (attachments/people.h) that contains the party's
// current name and address. That name and address are then kept permanently.
std::uint64_t keep_name(const Sale& sale, const Party& party, const Billing::Context& context);

InvoiceMessage message_about(const Party& buyer, std::uint64_t number, Units amount);
// For `invoice_paid`.
InvoiceMessage message_about_payments(const Party& buyer);

}  // namespace gavel::auction
