#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/server/client_limits.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// An idempotency key belongs to one sender, so two clients may choose the same key. The sender is
// the caller's account. Without one it is the bidder if the request has one, so that a phone can
// repeat a bid from another network; else it is the client's address, as client_digest().

// The context of a request whose NoteRequest takes the place of a bidder's write.
struct KeyOfBidder : RequestContext {
    explicit KeyOfBidder(std::string name) : bidder(std::move(name)) {}
    std::string bidder;
};

// Reads the Idempotency-Key header of a request for `action`. `account` is the caller's, like
// "#42"; nothing without one. Throws HTTPError 400 for a key that is empty, too long or not
// printable.
std::optional<IdempotencyKey> read_idempotency(const JSONRequest& request, const Action& action,
                                               const std::optional<std::string>& account);

// A key of release 0.1 has no sender, and the fingerprint of the request's JSON. If the book knows
// the command's key only in that form, the command gets it, and with it the first outcome.
void match_older_fingerprint(Command& command, const AuctionBook& book, const JSONRequest& request);

// The name that the caller's bidder token proves, after an @. Otherwise the client_digest() of the
// client that sent the request, to the gateway or to this port.
std::string client_of(const JSONRequest& request);

// Limits the new keys of each client and of each account, so that none can fill the table of keys.
// Repeated keys must not be counted. Clients whose digests have the same bucket share its limit.
// Loop thread only.
class KeyQuota {
  public:
    // Counts `count` new keys of a caller without an account; false if they exceed the client's
    // limit now. `now_us` is the scheduler's time.
    bool take(std::string_view client, std::int64_t now_us, std::uint64_t count = 1);
    // The same for an account, whose limit is for a day of the scheduler's time.
    bool take(AccountNumber account, std::int64_t now_us, std::uint64_t count = 1,
              std::uint64_t limit = limits::max_account_keys_a_day);
    static std::int64_t seconds_to_next_day(std::int64_t now_us);

  private:
    std::vector<TokenBucket> buckets_ = std::vector<TokenBucket>(limits::key_quota_buckets);
    std::int64_t day_ = 0;
    std::vector<std::uint64_t> used_;  // on that day, by account
};

// Reads the header Gavel-Write-Number, "<gateway as 16 hex digits>-<number>-<lowest>", which a
// gateway adds if the client sent no Idempotency-Key. Throws HTTPError 400 for a header of another
// form.
std::optional<SessionKey> read_session(const JSONRequest& request);

}  // namespace gavel::auction
