#include <algorithm>
#include <utility>

#include "services/auction/book/tables/account_table.h"

// The part of AccountTable that merges accounts.
namespace gavel::auction {
namespace {

// The higher limit stays, but one that somebody has chosen takes precedence. The limit for a single
// sale has moved to that sale's guest list.
AccountRights joined_rights(const AccountRights& holder, const AccountRights& merged) {
    const auto chosen = [](const AccountRights& rights) {
        return rights.follows_sale ? 0 : rights.units_outside_sales();
    };
    const std::int64_t units = std::max(chosen(holder), chosen(merged));
    if (units != 0 || holder.units_outside_sales() + merged.units_outside_sales() == 0) {
        return {holder.role, units};
    }
    return {.role = holder.role, .limit_units = any_amount, .follows_sale = true};
}

}  // namespace

std::string AccountTable::holder_named(const std::string& name) const {
    const AccountNumber number = account_named(name);
    return is_merged(number) ? name_of_account(holder_of(number)) : name;
}

std::vector<AccountNumber> AccountTable::merged_of(AccountNumber holder) const {
    std::vector<AccountNumber> numbers;
    for (auto entry = merged_by_holder_.lower_bound({holder, 0});
         entry != merged_by_holder_.end() && entry->first == holder; ++entry) {
        numbers.push_back(entry->second);
    }
    return numbers;
}

std::vector<AccountNumber> AccountTable::numbers_of(AccountNumber number) const {
    const AccountNumber holder = holder_of(number);
    std::vector<AccountNumber> numbers = merged_of(holder);
    numbers.insert(std::lower_bound(numbers.begin(), numbers.end(), holder), holder);
    return numbers;
}

// Only active guests can be merged. Otherwise a guest's credentials could gain the rights of the
// staff, or escape a suspension.
std::optional<OutcomeCode> AccountTable::refusal_to_merge(const MergeAccounts& both) const {
    for (const AccountNumber number : {both.account, both.into}) {
        const Account* const account = find(number);
        if (account == nullptr) return OutcomeCode::not_found;
        if (is_merged(number)) return OutcomeCode::account_merged;
        if (is_staff(account->rights.role) || account->state != AccountState::active) {
            return OutcomeCode::not_mergeable;
        }
    }
    if (both.account == both.into) return OutcomeCode::not_mergeable;
    for (const auto& sum : commitments(both.account).sums()) {
        const LimitScope scope = is_sale(sum.scope) ? sum.scope : sum.scope & ~paid_lots;
        if (commitments(both.account).in(scope) > any_amount - commitments(both.into).in(scope))
            return OutcomeCode::merge_too_large;
    }
    const std::size_t count = merged_of(both.into).size() + numbers_of(both.account).size();
    if (count > limits::max_merged_accounts) return OutcomeCode::merge_too_large;
    return std::nullopt;
}

void AccountTable::merge(const MergeAccounts& both) {
    for (const AccountNumber number : numbers_of(both.account)) {
        merged_by_holder_.erase({both.account, number});
        merged_by_holder_.emplace(both.into, number);
        merged_into_[number] = both.into;
    }
    move_sums(both.account);
    Account& merged = accounts_[both.account];
    Account& holder = accounts_[both.into];
    for (const CredentialId id : std::exchange(merged.credentials, {})) {
        credentials_.at(id).account = both.into;
        holder.credentials.push_back(id);
    }
    ++merged.revocations;  // revoke its mailed links, which the holder could not revoke
    holder.is_consignor = holder.is_consignor || merged.is_consignor;
    holder.rights = joined_rights(holder.rights, merged.rights);
    update_merged(both.into);
    cards_.join(both.account, both.into);
    ++people_version_;
}

void AccountTable::move_sums(AccountNumber merged) {
    const auto former = ledgers_.extract(merged);
    if (!former) return;
    Ledger& joined = ledgers_[holder_of(merged)];
    for (const auto& [scope, units] : former.mapped().sums.sums()) joined.sums.add(scope, units);
    joined.open_auctions += former.mapped().open_auctions;
}

void AccountTable::update_merged(AccountNumber holder) {
    for (const AccountNumber number : merged_of(holder)) {
        accounts_[number].state = accounts_[holder].state;
        const Role role = accounts_[number].rights.role;
        accounts_[number].rights = accounts_[holder].rights;
        accounts_[number].rights.role = role;
    }
}

}  // namespace gavel::auction
