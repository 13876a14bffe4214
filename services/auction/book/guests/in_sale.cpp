#include "services/auction/book/guests/in_sale.h"

#include <algorithm>

#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {
namespace {

// Anybody can order a free ticket, so it counts only once the door has seen its holder.
bool has_approving_ticket(const Sale& sale, AccountNumber holder, const Guest* entry) {
    const auto ticket = sale.ticket_holders.find(holder);
    if (ticket == sale.ticket_holders.end()) return false;
    return ticket->second == TicketStanding::paid || (entry != nullptr && entry->is_checked_in);
}

bool has_own_limit_in(const Sale& sale, const AccountRights& rights) {
    return rights.limit_units != 0 &&
           (rights.sale_id == 0 || rights.sale_id == sale.id || sale.details.is_rehearsal);
}

std::int64_t own_limit_in(const Sale& sale, const AccountRights& rights) {
    if (!has_own_limit_in(sale, rights)) return 0;
    return rights.follows_sale ? sale.details.guest_limit_units.value_or(any_amount)
                               : rights.limit_units;
}

}  // namespace

std::int64_t agreed_units(const Sale& sale, const AccountTable& accounts, AccountNumber holder) {
    const auto consent = sale.card_consents.find(holder);
    const SavedCard* const card = accounts.cards().find(holder);
    if (consent == sale.card_consents.end() || card == nullptr) return 0;
    const std::uint64_t credential = consent->second.credential;
    return credential == 0 || credential == card->credential ? consent->second.units : 0;
}

bool has_card_limit(const Sale& sale, const AccountTable& accounts, AccountNumber holder) {
    return sale.details.card_limit_units > 0 && agreed_units(sale, accounts, holder) > 0 &&
           accounts.cards().by_account.at(holder).state == CardState::usable;
}

SaleLimit sale_limit_of(const Sale& sale, const AccountTable& accounts, AccountNumber number) {
    const AccountNumber holder = accounts.holder_of(number);
    const Guest* const guest = sale.guests.find(holder);
    if (guest != nullptr && guest->limit_units)
        return {*guest->limit_units, SaleLimit::Source::entry};
    const SaleDetails& details = sale.details;
    SaleLimit best{own_limit_in(sale, accounts.find(number)->rights)};
    if (details.card_limit_units > best.units && has_card_limit(sale, accounts, holder)) {
        best = {details.card_limit_units, SaleLimit::Source::card};
    }
    if (details.tickets_approve && details.guest_limit_units > best.units &&
        has_approving_ticket(sale, holder, guest)) {
        best = {*details.guest_limit_units, SaleLimit::Source::ticket};
    }
    return best;
}

std::int64_t assigned_limit(const Sale& sale, const AccountTable& accounts, AccountNumber number) {
    const SaleLimit limit = sale_limit_of(sale, accounts, number);
    if (limit.source == SaleLimit::Source::entry) return limit.units;
    return own_limit_in(sale, accounts.find(number)->rights);
}

std::int64_t limit_in(const Sale* sale, const AccountTable& accounts, AccountNumber number) {
    const Account* const account = accounts.find(number);
    if (account == nullptr) return any_amount;
    if (sale == nullptr) return account->rights.units_outside_sales();
    return sale_limit_of(*sale, accounts, number).units;
}

bool is_approved(const Sale& sale, const AccountTable& accounts, AccountNumber number) {
    const Account& account = *accounts.find(accounts.holder_of(number));
    const Guest* const guest = sale.guests.find(accounts.holder_of(number));
    return account.rights.role != Role::bidder || has_own_limit_in(sale, account.rights) ||
           (guest != nullptr && guest->limit_units.value_or(0) != 0);
}

std::optional<std::int64_t> left_of_limit(const Sale* sale, const AccountTable& accounts,
                                          AccountNumber number, std::int64_t other_units) {
    const Account* const account = accounts.find(number);
    if (account == nullptr) return any_amount;
    if (account->state != AccountState::active) return std::nullopt;
    return limit_in(sale, accounts, number) - other_units;
}

bool awaits_approval(const Sale& sale, const AccountTable& accounts, AccountNumber number) {
    const Account& account = *accounts.find(number);
    if (has_own_limit_in(sale, account.rights) || account.rights.role != Role::bidder ||
        account.state != AccountState::active || !account.has_record() ||
        accounts.is_merged(number)) {
        return false;
    }
    return sale_limit_of(sale, accounts, number).source == SaleLimit::Source::account;
}

bool asks_for_approval(const Sale& sale, const AccountTable& accounts, AccountNumber number) {
    const Account& account = *accounts.find(number);
    if (account.was_staff || !awaits_approval(sale, accounts, number)) return false;
    return account.rights.sale_id == 0 || sale.guests.find(number) != nullptr ||
           std::ranges::any_of(account.credentials, [&accounts](CredentialId id) {
               return accounts.find_credential(id)->kind == CredentialKind::cookie;
           });
}

std::string paddle_in(const Sale* sale, const AccountTable& accounts, AccountNumber number) {
    if (sale == nullptr || !sale->guests.has_paddles()) return accounts.paddle_of(number);
    const AccountNumber holder = accounts.holder_of(number);
    const Guest* const guest = sale->guests.find(holder);
    if (guest == nullptr) return "";
    if (!guest->paddles.empty()) return guest->paddles.front();
    std::string own = accounts.paddle_of(holder);
    return accounts.has_chosen_paddle(holder) && sale->guests.with_paddle(own) == 0 ? own : "";
}

AccountNumber holder_of_paddle(const Sale& sale, const AccountTable& accounts,
                               std::string_view paddle) {
    if (const AccountNumber listed = sale.guests.with_paddle(paddle)) return listed;
    const AccountNumber owner = accounts.with_paddle(paddle);
    const bool counts = !sale.guests.has_paddles() ||
                        paddle_key(paddle_in(&sale, accounts, owner)) == paddle_key(paddle);
    return counts ? accounts.holder_of(owner) : 0;
}

}  // namespace gavel::auction
