#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/billing/context.h"

// Opens and ends the page on which a guest saves a card, and records what becomes of the card.
namespace gavel::auction {

Outcome decide(const SaveCard& save, const BillingContext& context);

bool can_have_card(const AccountTable& accounts, AccountNumber number);
// Nothing if the account can get a page to save a card.
std::optional<OutcomeCode> refusal_to_save(const SaveCard& save, const AccountTable& accounts,
                                           const CardTable& cards, std::int64_t unix_us);
// Called when the page of a purchase with `keep_card` has ended. If it was paid, it goes on under
// the same key as a page that saves a card, so that the money never waits for the card.
void begin_keeping(const Checkout& page, const CardFact& fact, const BillingContext& context);
// `sale` is that of the checkout; null if it has none.
void end_saving(Sale* sale, const Checkout& checkout, const CardFact& fact,
                const BillingContext& context);
// Gives the party's card with this key the state that the fact reports, if it reports one. Returns
// whether the state has changed.
bool note_card_state(const std::string& party, const std::string& key, const CardFact& fact,
                     const BillingContext& context);

}  // namespace gavel::auction
