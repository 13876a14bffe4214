#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/contract/account.h"

namespace gavel::auction {

// What an account has in one sale.
struct Guest {
    // Only the first paddle is displayed. The others come from entries that were merged into this
    // one.
    std::vector<std::string> paddles = {};
    std::optional<std::int64_t> limit_units = {};  // no value: the account's own
    std::string table = {};
    bool is_checked_in = false;
    bool is_invited = false;  // by mail
    bool operator==(const Guest&) const = default;
};

// Adds or changes one entry. Values that are absent stay.
struct GuestChange {
    AccountNumber account = 0;
    std::optional<std::string> paddle = {};  // "": none
    std::optional<std::optional<std::int64_t>> limit_units = {};
    std::optional<std::string> table = {};
    std::optional<bool> is_checked_in = {};
    bool invites = false;  // queues a mail, unless the sale is a rehearsal
    bool removes = false;  // removes the entry; the other fields are ignored
    bool operator==(const GuestChange&) const = default;
};

// The guest list of a sale. No merged or deleted account has an entry, and no two entries have the
// same paddle_key(). Part of the book.
class GuestList {
  public:
    const std::map<AccountNumber, Guest>& entries() const { return entries_; }
    // Null if the account has no entry.
    const Guest* find(AccountNumber account) const;
    bool has_paddles() const { return !by_paddle_.empty(); }
    // 0: no entry has it.
    AccountNumber with_paddle(std::string_view paddle) const;

    // The first change that would give the same paddle to two entries; null if there is none.
    const GuestChange* first_clash(const std::vector<GuestChange>& changes) const;
    // REQUIRES: there is no first_clash()
    void apply(const std::vector<GuestChange>& changes);
    void remove(AccountNumber account);
    // REQUIRES: the account has an entry
    void forget_invitation(AccountNumber account) { entries_.at(account).is_invited = false; }
    // `into` takes over the entry of `account`. If either entry has a limit, the joined one gets
    // `limit_units`.
    void join(AccountNumber account, AccountNumber into, std::int64_t limit_units);

    bool operator==(const GuestList&) const = default;
    // For snapshots. restore() returns false if a paddle occurs twice.
    bool restore(std::map<AccountNumber, Guest> entries);

  private:
    // False if another entry has one of its paddles.
    bool add(AccountNumber account, Guest guest);
    Guest after(const GuestChange& change) const;

    std::map<AccountNumber, Guest> entries_;
    std::map<std::string, AccountNumber> by_paddle_;  // by paddle_key()
};

}  // namespace gavel::auction
