#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/auction/book/sale.h"

// An account's limit and paddle in a sale, which follow from the guest list and the account. All
// code asks these functions. A merged account has the limit of its holder, and its entry.
namespace gavel::auction {

class AccountTable;

// The account's limit is the sale's `card_limit`: it has a saved card and a consent, a lower limit
// of its own, and no entry with a limit.
bool has_card_limit(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// The house has given the account a limit or a role. A saved card or a ticket is no approval.
// REQUIRES: the account exists
bool is_approved(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// `sale` is null for a lot outside sales. A number that is no account has no limit.
std::int64_t limit_in(const Sale* sale, const AccountTable& accounts, AccountNumber number);

// The most that the account can pay for a lot or an order, if its other costs are these. Nothing if
// the account is not active.
std::optional<std::int64_t> left_of_limit(const Sale* sale, const AccountTable& accounts,
                                          AccountNumber number, std::int64_t other_units);

// True for a guest who has created her own account, and whose limit is still 0. The desk or a saved
// card can raise it. False for the account of a sign-in slip that nobody has used yet.
bool awaits_approval(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// "": it has none. Once the list has paddles, an account's own paddle counts only if the account is
// on the list without another one, the house has chosen that paddle, and no entry has it.
std::string paddle_in(const Sale* sale, const AccountTable& accounts, AccountNumber number);

// The holder who has this paddle by the same rule; 0: nobody.
AccountNumber holder_of_paddle(const Sale& sale, const AccountTable& accounts,
                               std::string_view paddle);

}  // namespace gavel::auction
