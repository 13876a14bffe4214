#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/task.h"
#include "services/contract/input.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/bid_failures.h"
#include "services/gateway/backend/transaction_client.h"

namespace gavel::gateway {

// Sends every write to the service that is responsible for it:
//
//     create, close               auction service, or the coordinator of two-phase commit
//     bid, bulk                   bidding service, which passes them on to the auction service
//     buy_now, retract, cancel    auction service
//     accounts and credentials    auction service
//
// Edits, and lots in a sale, go through the coordinator only if an added participant must vote.
//
// An invalid request throws HTTPError 400 here and is sent nowhere. The gateway adds to each write:
//
// - Its condition. `If-Match` names states that the client has seen; the auction service knows only
//   its log. So the gateway replaces the tags by a log index (unchanged_since()), and the auction
//   service answers 412 if the auction has changed after it.
// - The ETag of the new state, in the answer.
// - A number. A cluster changes its leader, and an answer can get lost, so a write must be
//   repeatable without a second effect. The client's Idempotency-Key serves for that. Without one,
//   the gateway adds a header `Gavel-Write-Number: GATEWAY-NUMBER-LOWEST`, if the auction service
//   is a cluster or the write goes to a coordinator. LOWEST is the lowest number that still waits
//   for its answer; the auction service forgets the outcomes below it
//   (services/auction/book/keys/idempotency_table.h).
//
// The highest log index among the answers is kept, so that reads can include all earlier writes.
// Loop thread only; borrows the clients and the view.
class WritePath {
  public:
    using Callback = std::function<void(Response)>;

    struct Options {
        // Random, since no other gateway, and no later start of this one, may have the same.
        std::uint64_t gateway_id = 0;
        // Whether the auction service is a cluster now.
        std::function<bool()> has_replicas = [] { return false; };
        ServiceClient* coordinator = nullptr;  // null: there is none
        // A client of the auction service, if the bidding service would only pass each bid on; else
        // null. Bids without a trace then go to this client directly.
        ServiceClient* behind_bidding = nullptr;
    };

    WritePath(Scheduler& loop, ServiceClient& auctions, ServiceClient& bidding,
              const AuctionsView& view, Options options);

    // `request` is the client's: its headers go along. The callback is called exactly once, even
    // after this object was destroyed.
    void create(const JSONRequest& request, const nlohmann::json& auction, Callback callback);
    void close(const JSONRequest& request, std::uint64_t auction_id, Callback callback);
    void bid(const JSONRequest& request, std::uint64_t auction_id, BidInput bid, Callback callback);
    // Sends the body of the request, which has a list of bids.
    void bulk(const JSONRequest& request, std::uint64_t auction_id, Callback callback);
    // `action`: "buy_now", "retract" or "cancel". With the bidder "" it is the caller's account.
    void send_action(const JSONRequest& request, std::uint64_t auction_id,
                     const std::string& action, const std::string& bidder, Callback callback,
                     std::optional<Money> ceiling = {});

    // A correction can lower the price, which the bidding service learns a moment later. So later
    // bids on this auction go past that service.
    void correct(const JSONRequest& request, std::uint64_t auction_id, Callback callback);

    // Sends the method and the body of the request to a path of the auction service. `auction_id`:
    // 0, or the auction to which the request's condition applies.
    void send_body(const JSONRequest& request, std::string path, std::uint64_t auction_id,
                   Callback callback);

    // Sends a write about accounts, which the gateway itself has made.
    void send(ServiceRequest request, Callback callback) {
        transmit(auctions_, std::move(request), std::nullopt, std::move(callback));
    }
    // The same as a task.
    Task<Response> call(ServiceRequest request);

    BidFailures& bid_failures() { return bid_failures_; }
    bool has_coordinator() const { return coordinator_.client != nullptr; }
    std::uint64_t acknowledged_index() const { return acknowledged_index_; }
    // The auction service has another log, in which the index means nothing.
    void forget_acknowledged() { acknowledged_index_ = 0; }

  private:
    // A service that takes writes.
    struct Target {
        ServiceClient* client = nullptr;
        const char* name = "";  // for clients
        // Not 0 if it waits until a cluster has a leader, so that its answer takes longer.
        std::int64_t cluster_timeout_ms = 0;
        bool is_transaction = false;
        bool is_for_bids = false;
    };

    std::unique_ptr<TransactionClient> make_transaction_client(ServiceClient* coordinators);
    Target target_of_bid(const JSONRequest& request, std::uint64_t auction_id) const;
    void send(const Target& target, const JSONRequest& request, std::uint64_t auction_id,
              std::string&& path, std::string&& body, Callback callback);
    void send_or_put_to_vote(const JSONRequest& request, std::uint64_t auction_id,
                             std::string&& path, std::string&& body, Callback callback);
    // `without_bids`: whether the answer has auctions without bids; nothing if it has no auctions.
    void transmit(const Target& target, ServiceRequest&& outgoing, std::optional<bool> without_bids,
                  Callback callback);
    // False while the view does not know the log yet.
    bool add_condition(ServiceRequest& outgoing, const JSONRequest& request,
                       std::uint64_t auction_id) const;
    // Returns the number; 0 if the write has an Idempotency-Key.
    std::uint64_t add_write_number(ServiceRequest& outgoing);

    Scheduler& loop_;
    const std::unique_ptr<TransactionClient> transactions_;  // null without a coordinator
    const Target auctions_;
    const Target bidding_;
    const Target coordinator_;  // without a client if there is none
    const AuctionsView& view_;
    const Options options_;
    std::uint64_t last_number_ = 0;
    std::set<std::uint64_t> in_flight_;  // numbers; bounded by the queues of the clients
    std::uint64_t acknowledged_index_ = 0;
    std::set<std::uint64_t> corrected_;  // auctions; at most limits::max_unscreened_lots
    BidFailures bid_failures_;
    Lifetime lifetime_;
};

// The ETag of an auction, or of the list of auctions, that was last changed by this entry of the
// log. Without bids it is another representation, and has another tag.
std::string state_tag(const std::string& log_id, std::uint64_t index, bool without_bids);

// The log index after which the auction must not have changed if `If-Match` (RFC 9110, section
// 13.1.1) is to hold:
//
// - the index of the newest tag; or the view's index, if the view has no change after that tag
// - 0, after which every auction has changed, if no tag is of an entry that this log has
// - the highest number for "*", which allows any state
//
// Tags for auctions with and without `bids` are equivalent.
std::uint64_t unchanged_since(std::string_view if_match, const AuctionsView& view,
                              std::uint64_t auction_id);

}  // namespace gavel::gateway
