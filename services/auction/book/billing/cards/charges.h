#pragma once

#include <string>

#include "services/auction/book/billing/context.h"

// Charges of saved cards. The ledger records the result of each charge (CardCharge). While the
// result is unknown, the CardTable also holds a Checkout for the charge.
namespace gavel::auction {

// `sale` is the one that the action names; null if there is none.
Outcome decide(Sale* sale, const ChargeCards& wanted, const BillingContext& context);
Outcome decide(Sale* sale, const GiveUpCharges& wish, const BillingContext& context);
Outcome decide(const ConfirmRestore&, const BillingContext& context);

// Records the result of a charge, and stops its batch if the provider has refused the house.
// Returns the account that requested the charge.
std::string end_charge(Sale& sale, const Checkout& checkout, const CardFact& fact, bool is_paid,
                       const BillingContext& context);

// Gavel's own values of CardCharge::reason. All others are the provider's.
namespace charge_reason {
inline constexpr const char* no_card = "no_card";
inline constexpr const char* no_consent = "no_consent";
inline constexpr const char* amount_changed = "amount_changed";
inline constexpr const char* above_consent = "above_consent";
inline constexpr const char* charge_pending = "charge_pending";
inline constexpr const char* postage_pending = "postage_pending";
inline constexpr const char* card_mismatch = "card_mismatch";
inline constexpr const char* card_amount = "card_amount";
inline constexpr const char* card_refused = "card_refused";    // the provider refuses the house
inline constexpr const char* card_unknown = "card_unknown";    // the provider cannot find the card
inline constexpr const char* card_unusable = "card_unusable";  // it is blocked or deleted
inline constexpr const char* disputed = "disputed";
inline constexpr const char* refund_undecided = "refund_undecided";
inline constexpr const char* too_many_charges = "too_many_charges";
inline constexpr const char* given_up = "given_up";
inline constexpr const char* restored = "restored";
}  // namespace charge_reason

// The sum of the buyer's charges that have taken money, or still may. Refunds do not lower it.
Units charged_units(const Party& buyer);

// Why the house may not charge this amount to the account's card now; "" if it may.
std::string obstacle_to_charge(const Sale& sale, const AccountTable& accounts,
                               const CardTable& cards, const ChargeCards::Wanted& wanted,
                               bool is_live,
                               std::uint8_t rules_version = Command::current_rules_version);

// The desk has added a line whose amount it was free to choose.
bool has_lines_of_desk(const Party& buyer);

// The buyer's last charge that was not skipped; null if there is none.
const CardCharge* last_charge(const Party& buyer);

}  // namespace gavel::auction
