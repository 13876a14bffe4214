#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/contract/account.h"

namespace gavel::auction {

class AccountTable;

// Somebody who bids, buys or consigns. After a merge, a person has several account numbers, and
// lots, orders and keys keep the one that was used at the time. So to ask whether a name or a
// number means a certain person, use this type instead of comparing names.
//
// AccountTable::person() makes one. It borrows that table, and is valid until the next merge.
class Person {
  public:
    // Knows no merges, as the rules of older formats require.
    static Person only_named(std::string_view name) { return {nullptr, name}; }

    // The account that has remained; 0 for a name that is not an account's.
    AccountNumber holder() const { return holder_; }
    bool is(AccountNumber number) const;
    bool is(std::string_view name) const;
    bool has_several_numbers() const;
    // Like "#2" and "#5", ascending. A person without an account has one name.
    std::vector<std::string> names() const;

  private:
    friend class AccountTable;
    Person(const AccountTable* accounts, std::string_view name);

    const AccountTable* accounts_;  // null: merges are ignored
    AccountNumber holder_;
    std::string free_name_;  // only without an account
};

}  // namespace gavel::auction
