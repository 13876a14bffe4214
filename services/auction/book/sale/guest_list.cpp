#include "services/auction/book/sale/guest_list.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include "common/base/text.h"
#include "services/auction/book/sale/folded_name.h"

namespace gavel::auction {

const Guest* GuestList::find(AccountNumber account) const {
    const auto found = entries_.find(account);
    return found == entries_.end() ? nullptr : &found->second;
}

AccountNumber GuestList::with_paddle(std::string_view paddle) const {
    const auto found = by_paddle_.find(paddle_key(paddle));
    return found == by_paddle_.end() ? 0 : found->second;
}

// Returns the guest's entry after the change. If the change repeats the guest's first paddle, as a
// second import of the same file does, the further paddles from a merge are kept.
Guest GuestList::after(const GuestChange& change) const {
    if (change.removes) return {};
    const Guest* const known = find(change.account);
    Guest guest = known == nullptr ? Guest() : *known;
    if (change.paddle && (guest.paddles.empty() || guest.paddles.front() != *change.paddle)) {
        guest.paddles.clear();
        if (!change.paddle->empty()) guest.paddles.push_back(*change.paddle);
    }
    if (change.limit_units) guest.limit_units = *change.limit_units;
    guest.table = change.table.value_or(guest.table);
    guest.is_checked_in = change.is_checked_in.value_or(guest.is_checked_in);
    guest.is_invited = guest.is_invited || change.invites;
    guest.is_coming = change.is_coming.value_or(guest.is_coming);
    guest.companions = change.companions.value_or(guest.companions);
    return guest;
}

const GuestChange* GuestList::first_clash(const std::vector<GuestChange>& changes) const {
    std::set<AccountNumber> changed;
    for (const auto& change : changes) changed.insert(change.account);
    std::set<std::string> taken;
    for (const auto& change : changes) {
        for (const std::string& paddle : after(change).paddles) {
            const AccountNumber owner = with_paddle(paddle);
            const bool stays_with_other = owner != 0 && !changed.contains(owner);
            if (stays_with_other || !taken.insert(paddle_key(paddle)).second) return &change;
        }
    }
    return nullptr;
}

// All old entries are removed before any new one is added, so that two guests can swap paddles.
void GuestList::apply(const std::vector<GuestChange>& changes) {
    std::vector<Guest> guests;
    guests.reserve(changes.size());
    for (const auto& change : changes) {
        guests.push_back(after(change));
        remove(change.account);
    }
    for (std::size_t i = 0; i < changes.size(); ++i) {
        if (!changes[i].removes) add(changes[i].account, std::move(guests[i]));
    }
}

bool GuestList::add(AccountNumber account, Guest guest) {
    bool are_free = true;
    for (const std::string& paddle : guest.paddles) {
        are_free = by_paddle_.emplace(paddle_key(paddle), account).second && are_free;
        if (const auto number = parse_number<std::uint32_t>(paddle)) numbers_.insert(*number);
    }
    marked_people_ += guest.marked_people();
    entries_.emplace(account, std::move(guest));
    return are_free;
}

void GuestList::remove(AccountNumber account) {
    const auto entry = entries_.extract(account);
    if (!entry) return;
    for (const std::string& paddle : entry.mapped().paddles) {
        by_paddle_.erase(paddle_key(paddle));
        if (const auto number = parse_number<std::uint32_t>(paddle)) {
            numbers_.erase(numbers_.find(*number));
        }
    }
    marked_people_ -= entry.mapped().marked_people();
}

void GuestList::join(AccountNumber account, AccountNumber into, std::int64_t limit_units) {
    if (find(account) == nullptr && find(into) == nullptr) return;
    const Guest other = after({.account = account});
    Guest joined = after({.account = into});
    joined.paddles.insert(joined.paddles.end(), other.paddles.begin(), other.paddles.end());
    if (joined.limit_units || other.limit_units) joined.limit_units = limit_units;
    if (joined.table.empty()) joined.table = other.table;
    joined.is_checked_in = joined.is_checked_in || other.is_checked_in;
    joined.is_invited = joined.is_invited || other.is_invited;
    joined.is_coming = joined.is_coming || other.is_coming;
    joined.companions = std::max(joined.companions, other.companions);
    remove(account);
    remove(into);
    add(into, std::move(joined));
}

bool GuestList::restore(std::map<AccountNumber, Guest> entries) {
    bool are_free = true;
    for (auto& [account, guest] : entries) are_free = add(account, std::move(guest)) && are_free;
    return are_free;
}

}  // namespace gavel::auction
