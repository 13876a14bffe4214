#include "services/auction/book/tables/account_table.h"

#include <algorithm>
#include <cassert>

#include "common/base/text.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t us_in_second = 1'000'000;

Outcome outcome_of(OutcomeCode code, AccountNumber account = house_account) {
    return {.code = code, .account = account};
}

std::int64_t cookie_lifetime_us(Role role) {
    return cookie_seconds_of(role) * us_in_second;
}

}  // namespace

CredentialId id_of(const Digest& sha256) {
    CredentialId id = 0;
    for (std::size_t i = 0; i < sizeof id; ++i) id = id << 8 | sha256[i];
    return id;
}

bool AccountTable::bids_for_others(std::string_view name) const {
    const auto number = parse_account_name(name);
    const Account* const account = number ? find(*number) : nullptr;
    return account != nullptr && works_at_desk(account->rights.role);
}

const Credential* AccountTable::find(const Digest& sha256, std::int64_t now_us) const {
    const Credential* const credential = find_credential(id_of(sha256));
    if (credential == nullptr || credential->sha256 != sha256) return nullptr;
    return credential->expires_us > now_us ? credential : nullptr;
}

const Credential* AccountTable::find_credential(CredentialId id) const {
    const auto found = credentials_.find(id);
    return found == credentials_.end() ? nullptr : &found->second;
}

std::string AccountTable::paddle_of(AccountNumber number) const {
    const Account* const account = number == house_account ? nullptr : find(number);
    return account == nullptr || account->state == AccountState::deleted ? "" : paddles_.of(number);
}

AccountNumber AccountTable::with_paddle(std::string_view paddle) const {
    if (const AccountNumber chosen = paddles_.chosen_for(paddle)) return chosen;
    const std::string key = paddle_key(paddle);
    const AccountNumber number = parse_number<AccountNumber>(key).value_or(0);
    return paddle_of(number) == key ? number : 0;
}

bool AccountTable::are_free(const std::vector<std::string>& paddles) const {
    std::set<std::string> keys;
    return std::all_of(paddles.begin(), paddles.end(), [&](const std::string& paddle) {
        return paddle.empty() ||
               (paddles_.chosen_for(paddle) == 0 && keys.insert(paddle_key(paddle)).second);
    });
}

// ---- Commands ----------------------------------------------------------------------------------

bool AccountTable::has_room(std::size_t accounts, std::size_t credentials) const {
    return last() + accounts <= limits::max_accounts &&
           credentials_.size() + credentials <= limits::max_credentials;
}

Outcome AccountTable::apply(const CreateAccounts& create, const Context& context) {
    const std::int64_t now_us = context.now_us;
    if (!has_room(create.count, create.links.size())) return outcome_of(OutcomeCode::accounts_full);
    if (!are_free(create.paddles)) return outcome_of(OutcomeCode::paddle_taken);
    const AccountNumber first = last() + 1;
    for (std::uint32_t i = 0; i < create.count; ++i) {
        const AccountNumber number = add_account(create.rights);
        if (!create.paddles.empty()) paddles_.choose(number, create.paddles[i]);
        if (create.links.empty()) continue;
        add({create.links[i], CredentialKind::link, number, create.rights, 1, now_us,
             now_us + create.lifetime_us, context.maker()});
    }
    return outcome_of(OutcomeCode::accounts_changed, first);
}

Outcome AccountTable::apply(const SetAccount& change, const Context& context) {
    if (change.account == house_account || find(change.account) == nullptr) {
        return outcome_of(OutcomeCode::not_found);
    }
    Account& account = accounts_[change.account];
    if (account.state == AccountState::deleted) return outcome_of(OutcomeCode::ignored);
    if (is_merged(change.account) && (change.role || change.state || change.limit_units)) {
        return outcome_of(OutcomeCode::account_merged);
    }
    if (change.paddle) {
        const AccountNumber owner = paddles_.chosen_for(*change.paddle);
        if (owner != 0 && !person(owner).is(change.account)) {
            return outcome_of(OutcomeCode::paddle_taken);
        }
        paddles_.choose(owner, "");
        paddles_.choose(change.account, *change.paddle);
    }
    const bool was_operator = account.is_active_operator();
    account.state = change.state.value_or(account.state);
    if (change.limit_units) account.rights = {account.rights.role, *change.limit_units};
    update_merged(change.account);
    if (account.state == AccountState::deleted) remove_all(change.account);
    if (change.role) {
        if (context.rules_version >= Command::rules_of_0_8 && is_staff(account.rights.role)) {
            account.was_staff = !is_staff(*change.role);
        }
        // A bidder's sign-in slip can last a year, which is too long for any other role.
        const bool shortens_links = context.rules_version >= Command::rules_of_0_8 &&
                                    account.rights.role == Role::bidder &&
                                    *change.role != Role::bidder;
        account.rights.role = *change.role;
        for (const CredentialId id : account.credentials) {
            Credential& credential = credentials_.at(id);
            const bool is_cookie = credential.kind == CredentialKind::cookie;
            if (!is_cookie && !(shortens_links && credential.kind == CredentialKind::link))
                continue;
            // No cookie lives longer than one of the new role.
            const std::int64_t most_us =
                is_cookie ? cookie_lifetime_us(*change.role) : limits::max_link_seconds * 1'000'000;
            by_expiry_.erase({credential.expires_us, id});
            credential.expires_us = std::min(credential.expires_us, context.now_us + most_us);
            by_expiry_.emplace(credential.expires_us, id);
        }
    }
    if (context.knows_people()) {
        if (change.state == AccountState::suspended) {
            remove_kind(change.account, CredentialKind::cookie);
            ++account.revocations;
        } else if (change.state == AccountState::deleted) {
            for (const AccountNumber number : numbers_of(change.account)) forget_person(number);
            ++people_version_;
        }
        if (was_operator || (change.role && is_staff(*change.role))) remove_unbacked_links();
    }
    return outcome_of(OutcomeCode::accounts_changed, change.account);
}

Outcome AccountTable::apply(const AddCredential& add_one, const Context& context) {
    const Account* const account = find(add_one.account);
    if (account == nullptr) return outcome_of(OutcomeCode::not_found);
    if (is_merged(add_one.account)) return outcome_of(OutcomeCode::account_merged);
    if (add_one.if_revocations.value_or(account->revocations) != account->revocations) {
        return outcome_of(OutcomeCode::link_used);
    }
    const bool is_known = credentials_.contains(id_of(add_one.sha256));
    if (is_known || account->state == AccountState::deleted) {
        return outcome_of(OutcomeCode::ignored);
    }
    if (!has_room(0, 1)) return outcome_of(OutcomeCode::accounts_full);
    if (add_one.replaces_links && add_one.account != house_account) {
        remove_kind(add_one.account, CredentialKind::link);
        ++accounts_[add_one.account].revocations;
    }
    if (context.knows_people() && !has_room_for_lasting(add_one.account)) {
        return outcome_of(OutcomeCode::too_many_credentials);
    }
    make_room(add_one.account, context);
    add({add_one.sha256, add_one.kind, add_one.account, add_one.rights, add_one.uses,
         context.now_us, context.now_us + add_one.lifetime_us, context.maker(),
         add_one.is_for_bidding, add_one.is_proved, add_one.is_from_code, add_one.origin});
    // The maker may have lost the role since the command was appended.
    const Role role = add_one.account == house_account ? add_one.rights.role : account->rights.role;
    if (context.knows_people() && is_staff(role)) remove_unbacked_links();
    return outcome_of(OutcomeCode::accounts_changed, add_one.account);
}

Outcome AccountTable::apply(const RevokeCredentials& revoke, const Context& context) {
    if (is_merged(revoke.account)) return outcome_of(OutcomeCode::account_merged);
    const Credential* const credential = find_credential(revoke.id);
    if (revoke.id == 0 && find(revoke.account) != nullptr) {
        remove_all(revoke.account);
        if (context.knows_people()) ++accounts_[revoke.account].revocations;
    } else if (credential != nullptr && credential->account == revoke.account) {
        remove(revoke.id);
    } else {
        return outcome_of(OutcomeCode::not_found);
    }
    return outcome_of(OutcomeCode::accounts_changed, revoke.account);
}

std::optional<Outcome> AccountTable::known_outcome(const RedeemLink& redeem,
                                                   std::int64_t now_us) const {
    // The repeat of a request whose answer was lost has the same cookie.
    const Credential* const known = find(redeem.cookie, now_us);
    if (known != nullptr && known->kind == CredentialKind::cookie) {
        return outcome_of(OutcomeCode::accounts_changed, known->account);
    }
    const Credential* const link = find(redeem.link, now_us);
    if (link == nullptr || link->kind != CredentialKind::link) {
        return outcome_of(OutcomeCode::link_used);
    }
    return std::nullopt;
}

Outcome AccountTable::apply(const RedeemLink& redeem, const Context& context) {
    const std::int64_t now_us = context.now_us;
    if (const auto known = known_outcome(redeem, now_us)) return *known;
    if (credentials_.contains(id_of(redeem.cookie))) return outcome_of(OutcomeCode::link_used);
    const Credential* const link = find(redeem.link, now_us);
    const bool creates_account = link->account == house_account;
    if (!has_room(creates_account ? 1 : 0, 1)) return outcome_of(OutcomeCode::accounts_full);
    const AccountNumber number = creates_account ? add_account(link->rights) : link->account;
    const Credential used = *link;
    if (--credentials_.at(id_of(redeem.link)).uses == 0) remove(id_of(redeem.link));
    const AccountRights rights = accounts_[number].rights;
    make_room(number, context);
    add({redeem.cookie, CredentialKind::cookie, number, rights, 1, now_us,
         now_us + cookie_lifetime_us(rights.role), used.maker, used.is_for_bidding, used.is_proved,
         used.is_from_code, used.origin});
    return outcome_of(OutcomeCode::accounts_changed, number);
}

std::optional<Outcome> AccountTable::known_outcome(const UseMailedLink& use) const {
    const Account* const account = find(use.account);
    if (account == nullptr || account->state == AccountState::deleted ||
        account->revocations != use.revocations) {
        return outcome_of(OutcomeCode::link_used);
    }
    const auto used = used_links_.find(id_of(use.link));
    if (used == used_links_.end()) return std::nullopt;
    const bool is_repeat = used->second.cookie == id_of(use.cookie);
    return is_repeat ? outcome_of(OutcomeCode::accounts_changed, use.account)
                     : outcome_of(OutcomeCode::link_used);
}

Outcome AccountTable::apply(const UseMailedLink& use, const Context& context) {
    if (const auto known = known_outcome(use)) return *known;
    if (used_links_.size() >= limits::max_credentials)
        return outcome_of(OutcomeCode::accounts_full);
    const std::int64_t expires_us = context.now_us + use.lifetime_us;
    used_links_.emplace(id_of(use.link), UsedLink{id_of(use.cookie), expires_us});
    used_links_by_expiry_.emplace(expires_us, id_of(use.link));
    return outcome_of(OutcomeCode::accounts_changed, use.account);
}

Outcome AccountTable::apply(const ChangePeople& people, const Context&) {
    if (people.version != people_version_) return outcome_of(OutcomeCode::changed);
    std::size_t new_accounts = 0;
    for (const auto& change : people.changes) {
        const Account* const account = find(change.account);
        if (account == nullptr ||
            (account->state == AccountState::deleted && account->invoiced_version == 0)) {
            return outcome_of(OutcomeCode::not_found);
        }
        new_accounts += change.account == house_account ? 1 : 0;
    }
    if (!has_room(new_accounts, 0)) return outcome_of(OutcomeCode::accounts_full);
    const AccountNumber first_new = last() + 1;
    for (const auto& change : people.changes) {
        const bool is_new = change.account == house_account;
        const AccountNumber number = is_new ? add_account({Role::bidder, 0}) : change.account;
        accounts_[number].record = change.record;
        accounts_[number].record_lacks_name = change.lacks_name;
        accounts_[number].revocations += change.has_new_address ? 1 : 0;
        if (change.has_new_address || change.ends_access) cards_.note_new_sign_in(number);
        if (!change.ends_access) continue;
        remove_all(number);  // a merge has moved all credentials to the holder
        for (const AccountNumber one : numbers_of(number)) ++accounts_[one].revocations;
    }
    if (people.ends_upgrade) awaits_people_ = false;
    ++people_version_;
    return outcome_of(OutcomeCode::accounts_changed, first_new);
}

Outcome AccountTable::apply(const ChangeSetup& change, const Context&) {
    if (change.version != people_version_) return outcome_of(OutcomeCode::changed);
    setup_ = change.setup;
    setup_sessions_ = change.sessions;
    accounts_[house_account].record = change.secrets;
    ++people_version_;
    return outcome_of(OutcomeCode::accounts_changed);
}

void AccountTable::begin_people() {
    older_accounts_ = last();
    awaits_people_ = last() > 0;
}

void AccountTable::make_public(std::string_view name, bool needs_approval) {
    const AccountNumber number = account_named(name);
    if (number == house_account || number > last()) return;
    Account& account = accounts_[number];
    (needs_approval ? account.is_public_if_approved : account.is_public) = true;
}

void AccountTable::make_consignor(std::string_view name) {
    const AccountNumber number = holder_of(account_named(name));
    if (number != house_account && number <= last()) accounts_[number].is_consignor = true;
}

std::uint64_t AccountTable::note_invoice(AccountNumber number) {
    if (number == house_account || number > last()) return 0;
    accounts_[number].invoiced_version = ++people_version_;
    return people_version_;
}

void AccountTable::evict(std::int64_t now_us) {
    while (!by_expiry_.empty() && by_expiry_.begin()->first <= now_us) {
        remove(by_expiry_.begin()->second);
    }
    while (!used_links_by_expiry_.empty() && used_links_by_expiry_.begin()->first <= now_us) {
        used_links_.erase(used_links_by_expiry_.begin()->second);
        used_links_by_expiry_.erase(used_links_by_expiry_.begin());
    }
}

// ---- Changes -----------------------------------------------------------------------------------

AccountNumber AccountTable::add_account(const AccountRights& rights) {
    // Pages that are never written take no memory, while the copies that growth leaves behind do.
    constexpr std::size_t many = 16'384;
    if (accounts_.size() >= many) accounts_.reserve(limits::max_accounts + 1);
    accounts_.push_back({rights, {}});
    return last();
}

void AccountTable::forget_person(AccountNumber number) {
    Account& account = accounts_[number];
    if (account.invoiced_version == 0) account.record = {};
    paddles_.choose(number, "");
}

void AccountTable::add(const Credential& credential) {
    const CredentialId id = id_of(credential.sha256);
    if (!credentials_.emplace(id, credential).second) return;
    accounts_[credential.account].credentials.push_back(id);
    by_expiry_.emplace(credential.expires_us, id);
}

// Links and tokens are refused at their limit, so that none ends unnoticed.
bool AccountTable::has_room_for_lasting(AccountNumber number) const {
    const auto& all = accounts_[number].credentials;
    if (number == house_account) return all.size() < limits::max_invitations;
    const auto lasting = std::count_if(all.begin(), all.end(), [this](CredentialId id) {
        return credentials_.at(id).kind != CredentialKind::cookie;
    });
    return static_cast<std::size_t>(lasting) < limits::max_account_credentials;
}

// The credential that expires first gives way; since there are people, only a cookie does.
void AccountTable::make_room(AccountNumber number, const Context& context) {
    if (accounts_[number].credentials.size() < limits::max_account_credentials) return;
    std::set<std::pair<std::int64_t, CredentialId>> candidates;
    for (const CredentialId id : accounts_[number].credentials) {
        const Credential& credential = credentials_.at(id);
        if (context.knows_people() && credential.kind != CredentialKind::cookie) continue;
        candidates.emplace(credential.expires_us, id);
    }
    if (candidates.size() >= limits::max_account_credentials) remove(candidates.begin()->second);
}

void AccountTable::remove_kind(AccountNumber number, CredentialKind kind) {
    for (const CredentialId id : std::vector(accounts_[number].credentials)) {
        if (credentials_.at(id).kind == kind) remove(id);
    }
}

void AccountTable::remove_unbacked_links() {
    std::vector<CredentialId> unbacked;
    for (const auto& [id, credential] : credentials_) {
        const Role role = credential.account == house_account
                              ? credential.rights.role
                              : accounts_[credential.account].rights.role;
        const Account* const maker = find(credential.maker);
        const bool is_backed = credential.maker == credential.account ||
                               (maker != nullptr && maker->is_active_operator());
        const bool gives_rights = is_staff(role) && !credential.is_for_bidding;
        if (credential.kind == CredentialKind::link && gives_rights && !is_backed) {
            unbacked.push_back(id);
        }
    }
    for (const CredentialId id : unbacked) remove(id);
}

void AccountTable::remove(CredentialId id) {
    const auto found = credentials_.find(id);
    assert(found != credentials_.end());
    std::erase(accounts_[found->second.account].credentials, id);
    by_expiry_.erase({found->second.expires_us, id});
    credentials_.erase(found);
}

void AccountTable::remove_all(AccountNumber number) {
    while (!accounts_[number].credentials.empty()) remove(accounts_[number].credentials.back());
}

// ---- Costs -------------------------------------------------------------------------------------

const AccountTable::Ledger& AccountTable::ledger(AccountNumber number) const {
    static const Ledger empty;
    const auto found = ledgers_.find(holder_of(number));
    return found == ledgers_.end() ? empty : found->second;
}

template <class Change>
void AccountTable::change_ledger(AccountNumber number, Change change) {
    if (number == 0) return;
    const auto found = ledgers_.try_emplace(holder_of(number)).first;
    change(found->second);
    // An account keeps its empty ledger, since a bidder who was outbid is likely to bid again.
    const bool is_empty = found->second.sums.sums().empty() && found->second.open_auctions == 0;
    if (is_empty && number > last()) ledgers_.erase(found);
}

void AccountTable::add_cost(const Cost& cost, int sign) {
    change_ledger(cost.account,
                  [&](Ledger& ledger) { ledger.sums.add(cost.scope, sign * cost.units); });
}

void AccountTable::add_archived_cost(const Cost& cost, std::int64_t won_us) {
    if (cost.account == 0 || cost.units == 0) return;
    add_cost(cost);
    if (cost.scope != unknown_currency) {
        ScopedCosts& scoped = scoped_costs_[cost.account];
        scoped.units[cost.scope] += cost.units;
        scoped.last_win_us = std::max(scoped.last_win_us, won_us);
        return;
    }
    ArchivedCosts& costs = archived_costs_[cost.account];
    costs.units += cost.units;
    costs.last_win_us = std::max(costs.last_win_us, won_us);
}

void AccountTable::remove_archived_cost(const Cost& cost) {
    if (cost.scope != unknown_currency) {
        const auto scoped = scoped_costs_.find(cost.account);
        if (scoped == scoped_costs_.end() || !scoped->second.units.contains(cost.scope)) return;
        add_cost(cost, -1);
        auto& units = scoped->second.units;
        if ((units[cost.scope] -= cost.units) == 0) units.erase(cost.scope);
        if (units.empty()) scoped_costs_.erase(scoped);
        return;
    }
    const auto found = archived_costs_.find(cost.account);
    if (found == archived_costs_.end()) return;
    add_cost(cost, -1);
    found->second.units -= cost.units;
    if (found->second.units == 0) archived_costs_.erase(found);
}

std::int64_t AccountTable::last_archived_win_us(AccountNumber number) const {
    const auto last_in = [numbers = numbers_of(number)](const auto& costs) {
        std::int64_t last_us = 0;
        for (const AccountNumber one : numbers) {
            if (costs.contains(one)) last_us = std::max(last_us, costs.at(one).last_win_us);
        }
        return last_us;
    };
    return std::max(last_in(archived_costs_), last_in(scoped_costs_));
}

// REQUIRES: both are of the same auction.
void AccountTable::replace_cost(const Cost& before, const Cost& after) {
    if (before.account == after.account) {
        add_cost({after.account, after.units - before.units, after.scope});
    } else {
        add_cost(before, -1);
        add_cost(after);
    }
}

void AccountTable::add_open_auction(AccountNumber owner, int sign) {
    change_ledger(owner, [sign](Ledger& ledger) {
        ledger.open_auctions += static_cast<std::uint32_t>(sign);
    });
}

bool is_clerk(const AccountTable& accounts, std::string_view name) {
    const Account* const account = accounts.find(account_named(name));
    return account != nullptr && account->rights.role == Role::clerk;
}

}  // namespace gavel::auction
