#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "common/http/caller.h"
#include "common/http/response.h"
#include "common/limits.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

namespace gavel {

struct RateLimit {
    std::uint64_t per_second = 0;  // on average
    std::uint64_t burst = 0;       // at once, after a pause
};

// One client's rate limit: a bucket of `burst` tokens that gets `per_second` new ones a second.
// Only the time at which it will be full is stored (the generic cell rate algorithm, ITU-T I.371).
// Times are microseconds on any steady clock.
class TokenBucket {
  public:
    struct Result {
        bool allowed = false;
        std::uint64_t remaining = 0;      // tokens in the bucket
        std::int64_t retry_after_us = 0;  // 0 when allowed
        std::int64_t full_after_us = 0;
    };

    // Takes `count` tokens, or none if there are fewer. REQUIRES: per_second and burst are above 0.
    Result take(const RateLimit& limit, std::int64_t now_us, std::uint64_t count = 1);

  private:
    std::int64_t full_at_us_ = 0;
};

// Limits the requests of each client a second: of an account, of a proved name, which has the limit
// of an account, or else of an address. Only the auction service knows the accounts of credentials.
// So a credential counts as its account for a minute after an answer with account_header, and its
// first requests count as their address's. The house and operators' tokens have no limit. Loop
// thread only.
class RateLimiter {
  public:
    struct Options {
        RateLimit account;
        RateLimit address;  // of all its clients without an account
        std::size_t max_clients = limits::max_rate_limited_clients;
    };
    struct Result : TokenBucket::Result {
        bool is_of_account = false;
    };

    explicit RateLimiter(const Options& options);

    // Counts one request. `address` is JSONRequest::client(). Nothing: it has no limit.
    std::optional<Result> take(const std::string& address, const Caller& caller,
                               std::int64_t now_us);
    // Reads account_header and unlimited_header of an answer to this credential.
    void learn(const Digest& credential, const Headers& answer, std::int64_t now_us);

    // Throws HTTPError 429 with Retry-After when the request is not allowed.
    static void check(const Result& result);
    // Adds RateLimit-Policy and RateLimit (draft-ietf-httpapi-ratelimit-headers-12).
    void describe(const Result& result, Response& response);

    void append_to(MetricsPage& page) const;

  private:
    using Order = std::list<const std::string*>;
    // An address, an account ("#42"), a name ("@ann") or a credential (the start of its digest).
    struct Client {
        TokenBucket bucket;
        Order::iterator place;
        std::uint64_t moved_at = 0;  // the value of `moves_` when it became the first
        // Of a credential only:
        std::string account;
        bool is_unlimited = false;
        std::int64_t known_until_us = 0;
        // Null, or the entry of `account`. Valid only while `forgotten_` equals `linked_at`.
        Client* account_entry = nullptr;
        std::uint64_t linked_at = 0;
    };
    // Adds the client if it is new, which may remove another one.
    Client& client(const std::string& name);
    void note_use(Client& used);
    // Null unless the account of the caller's credential is known.
    Client* known_credential(const Caller& caller, std::int64_t now_us);
    // May remove the credential's entry, like client().
    Client& account_of(Client& credential);

    const Options options_;
    const std::string account_policy_;  // the values of RateLimit-Policy
    const std::string address_policy_;
    std::string header_value_;  // a buffer for describe()
    std::unordered_map<std::string, Client> by_name_;
    Order order_;  // of the names, about by their last use, the newest first
    std::uint64_t moves_ = 0;
    std::uint64_t forgotten_ = 0;  // the number of removed clients
    std::uint64_t refused_ = 0;
};

// Divides a limited number of places (streams, long responses) among clients. A client gets another
// place while it has fewer than twice the free ones. So one client has two thirds at most, and
// others always find free places (dynamic thresholds: Choudhury and Hahne, IEEE/ACM Transactions on
// Networking 6(2), 1998). Loop thread only.
class FairShare {
  public:
    // The last copy returns the place when it is destroyed. It may outlive the FairShare.
    using Place = std::shared_ptr<const void>;

    explicit FairShare(std::size_t places) : state_(std::make_shared<State>(State{places, {}})) {}

    // Null when the client has its share or no place is free.
    Place take(const std::string& client) {
        const auto held = state_->held.find(client);
        const std::size_t own = held == state_->held.end() ? 0 : held->second;
        if (own >= 2 * state_->free) return nullptr;
        --state_->free;
        ++state_->held[client];
        return {state_.get(), [state = state_, client](const void*) {
                    ++state->free;
                    const auto own_places = state->held.find(client);
                    if (--own_places->second == 0) state->held.erase(own_places);
                }};
    }

  private:
    struct State {
        std::size_t free = 0;
        std::unordered_map<std::string, std::size_t> held;  // places by client; never 0
    };
    std::shared_ptr<State> state_;
};

// Limits the memory for responses that one client does not read, over all of its connections to the
// ports that share this object. At limits::max_unread_bytes the client's further requests wait, in
// order, until it has read enough, or until the connections that do not read are closed
// (limits::crowded_stall_timeout_ms).
//
// Only connections with unread bytes are counted, so an ordinary request costs one comparison.
// Loop thread only; borrows the scheduler.
class UnreadResponses {
  public:
    explicit UnreadResponses(Scheduler& scheduler) : scheduler_(scheduler) {}

    // Called when the number of unread bytes of one of the client's connections has changed.
    void change(const std::string& client, std::size_t from_bytes, std::size_t to_bytes);

    bool must_wait(const std::string& client) const { return full_clients_ > 0 && is_full(client); }
    bool has_waiting(const std::string& client) const;
    // Calls `resume` in a later turn of the loop, when the client has read enough. Returns a number
    // with which stop_waiting() cancels this.
    std::uint64_t wait(const std::string& client, std::function<void()> resume);
    void stop_waiting(const std::string& client, std::uint64_t number);

  private:
    struct Client {
        std::size_t unread_bytes = 0;
        std::map<std::uint64_t, std::function<void()>> waiting;
        bool is_full() const { return unread_bytes >= limits::max_unread_bytes; }
    };

    bool is_full(const std::string& client) const;
    void release(const std::string& client);

    Scheduler& scheduler_;
    std::unordered_map<std::string, Client> clients_;  // with unread responses or waiting requests
    std::size_t full_clients_ = 0;
    std::uint64_t last_number_ = 0;
    Lifetime lifetime_;
};

// Counts the unread bytes of one connection for UnreadResponses. Loop thread only.
class ConnectionUnread {
  public:
    // A request waits only for unread responses of its own kind. So a bid does not wait while other
    // phones at its address load pictures and lists.
    enum class Kind : std::uint8_t { read, picture, write };

    // Borrows `all`; null: nothing is counted.
    explicit ConnectionUnread(UnreadResponses* all) : all_(all) {}

    // Called for each request. Behind a proxy, it may come from another client than the last one.
    void begin(const std::string& client, Kind kind) {
        if (all_ == nullptr) return;
        set_bytes(0);
        client_ = client;
        is_picture_ = kind == Kind::picture;
        if (kind != Kind::read) client_ += is_picture_ ? '*' : '+';
    }
    void set_bytes(std::size_t bytes) {
        if (is_picture_) bytes /= limits::max_unread_picture_bytes / limits::max_unread_bytes;
        if (bytes == bytes_ || client_.empty()) return;
        all_->change(client_, std::exchange(bytes_, bytes), bytes);
    }

    // See UnreadResponses.
    bool must_wait() const { return all_ != nullptr && all_->must_wait(client_); }
    // True if the unread bytes of this connection are among those for which a request waits.
    bool delays_others() const { return bytes_ > 0 && all_->has_waiting(client_); }
    void wait(std::function<void()> resume) { waiting_ = all_->wait(client_, std::move(resume)); }
    void stop_waiting() { all_->stop_waiting(client_, waiting_); }

  private:
    UnreadResponses* const all_;
    std::string client_;  // with a mark for the kind; "": before the first request
    bool is_picture_ = false;
    std::size_t bytes_ = 0;
    std::uint64_t waiting_ = 0;
};

}  // namespace gavel
