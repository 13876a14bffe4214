#include "services/auction/book/tables/saved_cards.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"

// SavedCards, and the parts of Billing and AuctionBook that save cards and record consents.
namespace gavel::auction {
namespace {

bool can_have_card(const AccountTable& accounts, AccountNumber number) {
    const Account* const account = accounts.find(number);
    return account != nullptr && number != house_account && !accounts.is_merged(number) &&
           account->state != AccountState::deleted;
}

}  // namespace

const SavedCard* SavedCards::find(AccountNumber account) const {
    const auto found = by_account.find(account);
    return found == by_account.end() ? nullptr : &found->second;
}

void SavedCards::keep(AccountNumber account, SavedCard card) {
    retire(account);
    by_account.emplace(account, std::move(card));
}

void SavedCards::retire(AccountNumber account) {
    const auto entry = by_account.extract(account);
    if (!entry) return;
    const SavedCard& card = entry.mapped();
    retired[card.key] = {account, card.session, card.is_live};
}

void SavedCards::join(AccountNumber account, AccountNumber into) {
    if (find(into) != nullptr) {
        retire(account);
    } else if (auto entry = by_account.extract(account)) {
        by_account.emplace(into, std::move(entry.mapped()));
    }
    note_new_sign_in(into);
}

void SavedCards::note_new_sign_in(AccountNumber account) {
    if (find(account) != nullptr) by_account.at(account).has_new_sign_in = true;
}

bool SavedCards::has_test_cards() const {
    return std::any_of(by_account.begin(), by_account.end(),
                       [](const auto& entry) { return !entry.second.is_live; });
}

void SavedCards::retire_test_cards() {
    std::vector<AccountNumber> holders;
    for (const auto& [account, card] : by_account) {
        if (!card.is_live) holders.push_back(account);
    }
    for (const AccountNumber account : holders) retire(account);
}

std::int64_t agreed_units(const Sale& sale, const AccountTable& accounts, AccountNumber holder) {
    const auto consent = sale.card_consents.find(holder);
    const SavedCard* const card = accounts.cards().find(holder);
    if (consent == sale.card_consents.end() || card == nullptr) return 0;
    const std::uint64_t credential = consent->second.credential;
    return credential == 0 || credential == card->credential ? consent->second.units : 0;
}

std::optional<OutcomeCode> Billing::refusal_to_save(const SaveCard& save,
                                                    const AccountTable& accounts,
                                                    std::int64_t unix_us) const {
    if (!can_have_card(accounts, save.account)) return OutcomeCode::no_such_guest;
    if (cards_.page_for(save) != nullptr) return std::nullopt;
    return cards_.refusal_of_page(CardAttempt::Kind::saving, save.account, unix_us);
}

Outcome Billing::apply(const SaveCard& save, const Context& context) {
    if (const auto refusal = refusal_to_save(save, context.accounts, context.unix_us)) {
        return {.code = *refusal};
    }
    if (cards_.page_for(save) != nullptr) return {.code = OutcomeCode::accepted};
    cards_.note_attempt(CardAttempt::Kind::saving, save.account, context.unix_us);
    cards_.checkouts[context.intention_key()] = {
        .start = {0, name_of_account(save.account), 0, save.return_url, save.is_live},
        .currency = {},
        .title = "",
        .time_us = context.unix_us,
        .index = context.index,
        .purpose = Checkout::Purpose::saving,
        .credential = save.credential};
    return {.code = OutcomeCode::accepted};
}

void Billing::end_saving(const Checkout& checkout, const CardFact& fact, const Context& context) {
    if (fact.kind != CardFact::Kind::saved) return;
    const AccountNumber holder = context.accounts.holder_of(account_named(checkout.start.party));
    SavedCards& cards = context.accounts.cards();
    if (fact.status == CardCase::Status::failed || !can_have_card(context.accounts, holder)) {
        cards.retired[fact.key] = {holder, fact.id, checkout.start.is_live};
        return;
    }
    cards.keep(holder, {fact.key, fact.id, checkout.start.is_live, checkout.credential});
}

Outcome AuctionBook::decide(const RemoveCard& removal, const Command&) {
    accounts_.cards().retire(removal.account);
    end_consents(removal.account);
    return {.code = OutcomeCode::accepted};
}

// Any session of the account may lower or end a consent, except while a pending charge relies on
// it.
Outcome AuctionBook::decide(const ConsentToCharges& consent, const Command&) {
    const auto outcome = [&consent](OutcomeCode code) {
        return Outcome{.code = code, .sale_id = consent.sale_id};
    };
    Sale* const sale = sales_.find_mutable(consent.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    if (sale->details.is_rehearsal) return outcome(OutcomeCode::rehearsal);
    if (!can_have_card(accounts_, consent.account)) return outcome(OutcomeCode::no_such_guest);
    if (!sale->details.currency.can_express({consent.units})) return outcome(OutcomeCode::too_fine);

    const std::int64_t before = agreed_units(*sale, accounts_, consent.account);
    const SavedCard* const card = accounts_.cards().find(consent.account);
    if (consent.units < before && sale->ledger.party({consent.account}).has_pending_charge()) {
        return outcome(OutcomeCode::charge_pending);
    }
    if (consent.units == 0) {
        sale->card_consents.erase(consent.account);
    } else if (consent.units <= before) {
        sale->card_consents.at(consent.account).units = consent.units;
    } else if (card == nullptr || card->trusts(consent.credential, consent.is_proved)) {
        const bool is_for_any_card =
            consent.is_proved && (card == nullptr || !card->has_new_sign_in);
        sale->card_consents[consent.account] = {consent.units,
                                                is_for_any_card ? 0 : consent.credential};
    } else {
        return outcome(OutcomeCode::desk_session);
    }
    return outcome(OutcomeCode::accepted);
}

void AuctionBook::end_consents(AccountNumber account) {
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.card_consents.contains(account)) {
            sales_.find_mutable(id)->card_consents.erase(account);
        }
    }
}

}  // namespace gavel::auction
