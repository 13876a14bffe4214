#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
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
    // The desk expects her without a ticket. The mark ends when she gets a seat.
    bool is_coming = false;
    std::int64_t companions = 0;  // who come with her; they count only while she has no seat

    std::int64_t party_size() const { return 1 + companions; }
    std::int64_t marked_people() const { return is_coming ? party_size() : 0; }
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
    std::optional<bool> is_coming = {};
    std::optional<std::int64_t> companions = {};
    bool sends_ticket = false;  // queues a mail, like `invites`
    bool omits_ticket = false;  // otherwise `invites` also mails the ticket, if the guest has one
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
    // Of the paddles that are numbers; 0: there is none.
    std::uint32_t highest_paddle() const { return numbers_.empty() ? 0 : *numbers_.rbegin(); }
    // The sum of Guest::marked_people().
    std::int64_t marked_people() const { return marked_people_; }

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
    std::multiset<std::uint32_t> numbers_;
    std::int64_t marked_people_ = 0;
};

}  // namespace gavel::auction
