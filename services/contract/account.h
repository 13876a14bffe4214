#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gavel {

// Who may do what without a credential (settings ACCESS, PUBLIC_URL and BIDDER_TOKEN_KEY), from the
// most to the least.
enum class AccessMode : std::uint8_t {
    open,      // bid under any name, create, close auctions without an owner
    tokens,    // bid and sell under the name that a bidder token proves (bidder_tokens.h)
    accounts,  // only read
};
// The value of `access` in JSON.
const char* to_string(AccessMode mode);

// Compares two normalised names. Those of bidder tokens are a site's ids, in which case matters.
bool is_same_user(std::string_view a, std::string_view b, AccessMode mode);

// The number of an account, which never changes. 0 is the house, which holds the
// cluster's secret (Caller::is_house).
using AccountNumber = std::uint64_t;
inline constexpr AccountNumber house_account = 0;

// What an account may do; services/auction/rules/access.h has the table.
// The log has the numbers. manager: "operator" in JSON.
enum class Role : std::uint8_t { bidder, seller, auditor, manager, clerk };
// Accounts with these roles see what guests do not.
constexpr bool is_staff(Role role) {
    return role != Role::bidder && role != Role::seller;
}
// These look after guests: they make cards, and enter bids and payments.
constexpr bool works_at_desk(Role role) {
    return role == Role::manager || role == Role::clerk;
}
enum class AccountState : std::uint8_t {
    active,
    suspended,  // can only read
    deleted,    // likewise, for good; its number stays in the log
};

// The names in JSON: "bidder", "seller", "auditor", "operator" and "clerk"; "active", "suspended",
// "deleted".
const char* to_string(Role role);
const char* to_string(AccountState state);
std::optional<Role> parse_role(std::string_view name);
std::optional<AccountState> parse_account_state(std::string_view name);

// Error texts for callers without a credential, and for accounts that are not active.
inline constexpr const char* account_needed_message =
    "this needs an account: sign in, or send a token as Authorization: Bearer gavel_...";
inline constexpr const char* signed_out_message =
    "you are no longer signed in, or your token is invalid";
inline constexpr const char* merged_account_message =
    "this account was merged into another one: use the other account";
inline constexpr const char* suspended_message = "this account is suspended";

// The secret of a link that was sent by e-mail begins with this: the accounts service knows it, and
// not the auction service.
inline constexpr std::string_view mailed_link_prefix = "mail_";
// For both kinds of links.
inline constexpr const char* used_link_message = "this link was used already, or has expired";

inline constexpr const char* link_only_message =
    "this code can no longer be used: open the link in the mail instead";

// How long a cookie signs an account with this role in.
std::int64_t cookie_seconds_of(Role role);

// An account in the place of a bidder's or seller's name: "#42". Names that begin with # belong to
// accounts.
std::string name_of_account(AccountNumber number);
// The account that such a name stands for; nothing for any other name.
std::optional<AccountNumber> parse_account_name(std::string_view name);

// The numbers in a text like "42,57", at most limits::max_names. Throws HTTPError 400, with
// `malformed` for other text.
std::vector<AccountNumber> read_account_numbers(std::string_view text, const char* malformed);
// Writes such a text.
std::string account_numbers_text(const std::vector<AccountNumber>& accounts);

// The member `name` of a request: the name of an account's owner, normalised. Throws HTTPError 400
// if it is empty, contains #, or has more than limits::max_bidder_bytes.
std::string read_account_name(const nlohmann::json& object);

}  // namespace gavel
