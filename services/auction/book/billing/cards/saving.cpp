#include "services/auction/book/billing/cards/saving.h"

namespace gavel::auction {
namespace {

// The provider has stored a card that no account gets, so the courier must delete it there.
void discard_card(const Checkout& page, const CardFact& fact, const BillingContext& context) {
    const AccountNumber holder = context.accounts.holder_of(account_named(page.start.party));
    context.accounts.cards().retired[fact.key] = {holder, fact.id, page.start.is_live};
}

}  // namespace

bool can_have_card(const AccountTable& accounts, AccountNumber number) {
    const Account* const account = accounts.find(number);
    return account != nullptr && number != house_account && !accounts.is_merged(number) &&
           account->state != AccountState::deleted;
}

std::optional<OutcomeCode> refusal_to_save(const SaveCard& save, const AccountTable& accounts,
                                           const CardTable& cards, std::int64_t unix_us) {
    if (!can_have_card(accounts, save.account)) return OutcomeCode::no_such_guest;
    if (cards.page_for(save) != nullptr) return std::nullopt;
    return cards.refusal_of_page(CardAttempt::Kind::saving, save.account, unix_us);
}

Outcome decide(const SaveCard& save, const BillingContext& context) {
    CardTable& cards = context.cards();
    if (const auto refusal = refusal_to_save(save, context.accounts, cards, context.unix_us)) {
        return {.code = *refusal};
    }
    if (cards.page_for(save) != nullptr) return {.code = OutcomeCode::accepted};
    cards.note_attempt(CardAttempt::Kind::saving, save.account, context.unix_us);
    cards.checkouts[context.intention_key()] = {
        .start = {0, name_of_account(save.account), 0, save.return_url, save.is_live},
        .currency = {},
        .title = "",
        .time_us = context.unix_us,
        .index = context.index,
        .purpose = Checkout::Purpose::saving,
        .credential = save.credential};
    return {.code = OutcomeCode::accepted};
}

void begin_keeping(const Checkout& page, const CardFact& fact, const BillingContext& context) {
    if (fact.kind == CardFact::Kind::mismatch) discard_card(page, fact, context);
    if (fact.kind != CardFact::Kind::paid) return;
    context.cards().checkouts[fact.key] = {.start = page.start,
                                           .currency = page.currency,
                                           .title = "",
                                           .time_us = page.time_us,
                                           .session = page.session,
                                           .index = page.index,
                                           .purpose = Checkout::Purpose::saving,
                                           .credential = page.keep_card->credential,
                                           .keep_card = page.keep_card};
}

void end_saving(Sale* sale, const Checkout& checkout, const CardFact& fact,
                const BillingContext& context) {
    const std::optional<KeepCard>& keep = checkout.keep_card;
    const bool is_saved = fact.kind == CardFact::Kind::saved;
    if (!is_saved && !keep) return;  // an abandoned page leaves nothing at the provider
    const AccountNumber holder = context.accounts.holder_of(account_named(checkout.start.party));
    if (!is_saved || fact.status == CardCase::Status::failed ||
        !can_have_card(context.accounts, holder)) {
        return discard_card(checkout, fact, context);
    }
    const Credential* const saver = context.accounts.find_credential(checkout.credential);
    context.accounts.cards().keep(holder, {.key = fact.key,
                                           .session = fact.id,
                                           .is_live = checkout.start.is_live,
                                           .credential = checkout.credential,
                                           .is_from_payment = keep.has_value(),
                                           .origin = saver == nullptr ? 0 : saver->origin});
    note_card_state(checkout.start.party, fact.key, fact, context);
    if (!keep || keep->units == 0 || sale == nullptr) return;
    sale->card_consents[holder] = {keep->units, keep->is_proved ? 0 : keep->credential,
                                   checkout.time_us};
}

bool note_card_state(const std::string& party, const std::string& key, const CardFact& fact,
                     const BillingContext& context) {
    const AccountNumber holder = context.accounts.holder_of(account_named(party));
    return fact.card_state &&
           context.accounts.cards().change_state(holder, key, *fact.card_state, context.unix_us);
}

}  // namespace gavel::auction
