#include "services/auction/book/tables/saved_cards.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace gavel::auction {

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

bool SavedCards::can_change_state(AccountNumber account, const std::string& key,
                                  CardState state) const {
    const SavedCard* const card = find(account);
    return card != nullptr && card->key == key && card->state != state &&
           card->state < CardState::deleted;
}

bool SavedCards::change_state(AccountNumber account, const std::string& key, CardState state,
                              std::int64_t unix_us) {
    if (!can_change_state(account, key, state)) return false;
    SavedCard& card = by_account.at(account);
    card.state = state;
    card.state_since_us = unix_us;
    return true;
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

}  // namespace gavel::auction
