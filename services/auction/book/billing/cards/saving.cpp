#include "services/auction/book/billing/cards/saving.h"

namespace gavel::auction {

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

void end_saving(const Checkout& checkout, const CardFact& fact, const BillingContext& context) {
    if (fact.kind != CardFact::Kind::saved) return;
    const AccountNumber holder = context.accounts.holder_of(account_named(checkout.start.party));
    SavedCards& cards = context.accounts.cards();
    if (fact.status == CardCase::Status::failed || !can_have_card(context.accounts, holder)) {
        cards.retired[fact.key] = {holder, fact.id, checkout.start.is_live};
        return;
    }
    cards.keep(holder, {fact.key, fact.id, checkout.start.is_live, checkout.credential});
    note_card_state(checkout.start.party, fact.key, fact, context);
}

bool note_card_state(const std::string& party, const std::string& key, const CardFact& fact,
                     const BillingContext& context) {
    const AccountNumber holder = context.accounts.holder_of(account_named(party));
    return fact.card_state &&
           context.accounts.cards().change_state(holder, key, *fact.card_state, context.unix_us);
}

}  // namespace gavel::auction
