#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/book/sale/ledger.h"

// Charges of saved cards. The ledger records the result of each charge (CardCharge). While the
// result is unknown, the CardTable also holds a Checkout for the charge.
namespace gavel::auction {

struct CardTable;
struct Sale;

// Each charge has its own result. One that cannot be made is skipped, and the others go on.
struct ChargeCards {
    struct Wanted {
        AccountNumber account = 0;
        std::int64_t units = 0;  // the balance that the caller has seen
        bool operator==(const Wanted&) const = default;
    };
    SaleId sale_id = 0;
    std::vector<Wanted> charges = {};  // one for each account
    bool is_live = false;              // the provider is not in test mode
    bool operator==(const ChargeCards&) const = default;
};

// The desk stops waiting for pending charges. Their money is still recorded if it has moved.
struct GiveUpCharges {
    SaleId sale_id = 0;
    AccountNumber account = 0;  // 0: all of the sale
    bool operator==(const GiveUpCharges&) const = default;
};

// The action by which an operator confirms that the desk's payments that a restore lost have been
// entered again.
struct ConfirmRestore {
    bool operator==(const ConfirmRestore&) const = default;
};

// Gavel's own values of CardCharge::reason. All others are the provider's.
namespace charge_reason {
inline constexpr const char* no_card = "no_card";
inline constexpr const char* no_consent = "no_consent";
inline constexpr const char* amount_changed = "amount_changed";
inline constexpr const char* above_consent = "above_consent";
inline constexpr const char* charge_pending = "charge_pending";
inline constexpr const char* card_mismatch = "card_mismatch";
inline constexpr const char* card_amount = "card_amount";
inline constexpr const char* card_refused = "card_refused";
inline constexpr const char* disputed = "disputed";
inline constexpr const char* too_many_charges = "too_many_charges";
inline constexpr const char* given_up = "given_up";
inline constexpr const char* restored = "restored";
}  // namespace charge_reason

// The sum of the buyer's charges that have taken money, or still may. Refunds do not lower it.
Units charged_units(const Party& buyer);

// Why the house may not charge this amount to the account's card now; "" if it may.
std::string obstacle_to_charge(const Sale& sale, const AccountTable& accounts,
                               const CardTable& cards, const ChargeCards::Wanted& wanted,
                               bool is_live);

// The desk has added a line whose amount it was free to choose.
bool has_lines_of_desk(const Party& buyer);

// The buyer's last charge that was not skipped; null if there is none.
const CardCharge* last_charge(const Party& buyer);

}  // namespace gavel::auction
