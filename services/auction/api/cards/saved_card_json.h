#pragma once

#include <array>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "services/auction/api/authorization.h"
#include "services/auction/api/invoices/invoice_context.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/book/actions/card_actions.h"

namespace gavel {
class Fields;
}

// Saved cards, consents and charges as JSON. `person` is the record of the account.
namespace gavel::auction {

class People;

// Indexed by CardCharge::Status.
inline constexpr std::array charge_statuses = {"pending", "succeeded", "failed", "skipped",
                                               "given_up"};

// The member `keep_card` of a purchase; nothing if it is absent. Throws HTTPError 400.
std::optional<KeepCard> read_keep_card(const Fields& purchase, const CallingAccount& caller,
                                       bool pays_now);

// The member `name` with the brand, last digits and expiry; nothing if the account has no card.
void add_saved_card(JSONMembers& members, const char* name, const AccountTable& accounts,
                    AccountNumber account, const nlohmann::json& person);
// False without a card, and for a real card in a rehearsal.
bool shows_saved_card(const Sale& sale, const SavedCard* card);

// The caller's own `card`, `card_consents` and `held_order`, each if it has one.
void add_own_card(JSONMembers& members, const AuctionBook& book, const CallingAccount& caller,
                  const People& people);

void add_charge(SaleObject& row, const CardCharge& charge);

// Why the bill is left out when all cards are charged at once; "" if it is included.
// REQUIRES: the buyer has a saved card and an open balance
std::string obstacle_in_batch(const Sale& sale, const Party& buyer, const AuctionBook& book,
                              CardMode mode);

// The part of a bill with this obstacle that can be charged with all others; 0 if there is none. It
// stays within the consent, and leaves out what a refund has reopened.
Units part_in_batch(const Sale& sale, const Party& buyer, const AuctionBook& book, CardMode mode,
                    const std::string& obstacle);

// Adds `will_be_charged`, the card that is charged if all cards are. REQUIRES: context.is_known()
void add_coming_charge(JSONMembers& members, const Sale& sale, const Party& buyer,
                       const InvoiceContext& context);

// An invoice's members about the buyer's saved card and its charges. REQUIRES: context.is_known()
void add_charge_notes(SaleObject& invoice, const Sale& sale, const Party& buyer,
                      const nlohmann::json& person, const InvoiceContext& context);

// Adds the member `restore` while charges are held back after a restore, because the backup may
// lack some payments.
void add_restore_state(JSONMembers& members, const CardTable& cards);

}  // namespace gavel::auction
