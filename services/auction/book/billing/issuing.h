#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/auction/book/billing/context.h"

// What the modules of billing share to issue documents, and to send messages about them.
namespace gavel::auction {

// The position in Ledger::profiles of the house's present profile.
std::uint32_t keep_profile(Ledger& ledger, const SettingsTable& settings);
// Returns the version of the people's records (attachments/people.h) that contains the party's
// current name and address. That name and address are then kept permanently.
std::uint64_t keep_name(const Sale& sale, const Party& party, const BillingContext& context);

InvoiceMessage message_about(const Party& buyer, std::uint64_t number, Units amount);
// For `invoice_paid`.
InvoiceMessage message_about_payments(const Party& buyer);

// A rehearsal sends no messages.
void queue_messages(Notice::Kind kind, const Sale& sale, std::vector<InvoiceMessage> messages,
                    const BillingContext& context);

// Appended to the id of a refund or a lost dispute, it is the id of the payment that reverses it.
inline constexpr std::string_view reversal_suffix = ":reversed";

// Call for each new entry in a buyer's payments. Announces it if it is a refund or reverses one.
// The entries of a dispute are neither. `undone` is the entry that it takes back, if it is an undo.
void announce_if_refund(const Sale& sale, const Party& buyer, Units units, std::string provider_id,
                        const BillingContext& context,
                        const std::optional<UndoneEntry>& undone = {});
// `units` are those of the undone entry, and negative if it had money leave the house.
void announce_undo(const Sale& sale, const Party& party, Units units, const UndoneEntry& undone,
                   const BillingContext& context);
// Call when a dispute is new or has another status.
void announce_dispute(const Sale& sale, const Party& buyer, const CardCase& dispute,
                      const BillingContext& context);

// ---- Before format 22, when each command announced the invoices that it settled -----------------

void note_if_paid(const Sale& sale, const Party& buyer, const BillingContext& context);

// A partly paid invoice, noted before a command that may lower its total. Up to format 21, the
// command itself announces the invoice as paid if the lower total has settled it.
struct Debt {
    PartyId buyer;
    std::size_t payments = 0;  // 0: there is no such debt
};
Debt debt_of(const Sale& sale, const PartyId& buyer, const BillingContext& context);
// Announces the invoice as paid if the debt has gone without a payment.
void note_if_cleared(const Sale& sale, const Debt& debt, const BillingContext& context);

}  // namespace gavel::auction
