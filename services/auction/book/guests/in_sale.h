#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/auction/book/sale/sale.h"

// An account's limit and paddle in a sale, which follow from the guest list and the account. All
// other code must use these functions to find them. A merged account uses its holder's limit and
// its holder's entry on the guest list.
namespace gavel::auction {

class AccountTable;

// The total that the holder has agreed to in this sale; 0 without a saved card or a consent to it.
std::int64_t agreed_units(const Sale& sale, const AccountTable& accounts, AccountNumber holder);

// The sale has a `card_limit`, and the holder a usable card with a consent. Another limit may
// still take precedence.
bool has_card_limit(const Sale& sale, const AccountTable& accounts, AccountNumber holder);

struct SaleLimit {
    enum class Source : std::uint8_t { account, entry, card, ticket };
    std::int64_t units = 0;
    Source source = Source::account;
};

// The limit of the account's entry on the guest list. Without one, the highest of these, and the
// first if they are equal:
// - the account's own limit, unless that is for another sale. If nobody has chosen it, the sale's
//   `guest_limit` takes its place;
// - the sale's `card_limit`, if has_card_limit();
// - its `guest_limit`, with `tickets_approve` and a paid ticket, or a free one and the check-in.
// REQUIRES: the account exists
SaleLimit sale_limit_of(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// The limit that the account would have without a card or a ticket. REQUIRES: the account exists
std::int64_t assigned_limit(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// The house has given the account a limit or a role. A saved card or a ticket is no approval.
// REQUIRES: the account exists
bool is_approved(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// `sale` is null for a lot outside sales. A number that is no account has no limit.
std::int64_t limit_in(const Sale* sale, const AccountTable& accounts, AccountNumber number);

// The most that the account can pay for a lot or an order, if it has already committed
// `other_units`. Nothing if the account is not active.
std::optional<std::int64_t> left_of_limit(const Sale* sale, const AccountTable& accounts,
                                          AccountNumber number, std::int64_t other_units);

// True for a guest who has created her own account, and whose limit is still 0. The desk, a saved
// card or a ticket can raise it. False for the account of a sign-in slip that nobody has used yet.
bool awaits_approval(const Sale& sale, const AccountTable& accounts, AccountNumber number);
// The same for the desk's list of who waits. That leaves out former staff, and the guests of other
// sales who are neither on the guest list nor signed in.
bool asks_for_approval(const Sale& sale, const AccountTable& accounts, AccountNumber number);

// The account's paddle in the sale; "" if it has none. Once the guest list has any paddles, an
// account's own paddle is valid only if the account is listed without a paddle, the house chose
// that paddle for it, and no entry of the list uses it.
std::string paddle_in(const Sale* sale, const AccountTable& accounts, AccountNumber number);

// The holder who has this paddle by the same rule; 0: nobody.
AccountNumber holder_of_paddle(const Sale& sale, const AccountTable& accounts,
                               std::string_view paddle);

}  // namespace gavel::auction
