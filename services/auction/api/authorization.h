#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/http/caller.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"
#include "services/auction/rules/access.h"
#include "services/contract/account.h"

namespace gavel::auction {

class LiveBook;

// The account that sent a request.
struct CallingAccount {
    std::optional<Role> role;  // nothing for a caller without a credential
    AccountNumber number = house_account;
    AccountState state = AccountState::active;
    bool has_token = false;  // its credential is a token
    // Of its credential (Credential::is_limited()). `role` is then bidder for every account.
    bool is_for_bidding = false;
    bool is_proved = false;  // likewise
    CredentialId credential = 0;
    bool is_from_code = false;  // see Credential
    std::uint64_t origin = 0;   // likewise

    std::string name() const { return name_of_account(number); }
};

// `now_us` is log time. Throws HTTPError 401 if the credential is unknown, revoked or expired.
CallingAccount find_account(const Caller& caller, const AccountTable& accounts,
                            std::int64_t now_us);

// account_header, and unlimited_header for an operator's token. None for a caller without an
// account. The errors that the functions below throw have them, too.
Headers account_headers(const CallingAccount& caller);
// Adds them to `headers`.
void name_account(const CallingAccount& caller, Headers& headers);
// Adds them to the response of a route's task, whatever that will be.
void name_account(const CallingAccount& caller, const JSONRequest& request);

// Throws HTTPError 401 or 403 unless access() allows it.
void require(AccessMode mode, Right right, const CallingAccount& caller, Relation relation);

// Checks that the caller may send this action of a client. Adds what the request leaves out, the
// bidder or the owner of a new auction, and normalises names. `caller` is the account of `sender`.
// `auction` is the one that the action names; null when there is none. Throws HTTPError.
void authorize(Action& action, const Caller& sender, const CallingAccount& caller, AccessMode mode,
               const AuctionBook& book, const Auction* auction);

// True for the lot's seller, and for operators. They can read its reference.
bool is_seller_or_operator(const Caller& sender, const CallingAccount& caller, const Auction& lot,
                           const AccountTable& accounts);
// The lot's reference; "" if it has none, or if this caller may not read it.
std::string reference_for(const Caller& sender, const CallingAccount& caller, const Auction& lot,
                          const AccountTable& accounts);

// The account's saved card, unless it is hidden from this caller; null if there is none.
const SavedCard* card_of(const CallingAccount& caller, const AccountTable& accounts);

// Replaces each free name in the action by the spelling that its auction has for the same person,
// so that the book need not compare names without case.
void use_known_spelling(Action& action, const Auction& auction, const LiveBook& live);

// The house, too.
bool is_active_staff(const CallingAccount& caller);
bool is_active_operator(const CallingAccount& caller);
// For public reads, in which an expired credential is no error but counts as none.
CallingAccount find_reader(const Caller& caller, const AccountTable& accounts, std::int64_t now_us);

}  // namespace gavel::auction
