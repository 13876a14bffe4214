#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "services/contract/account.h"
#include "services/contract/feed_follower.h"

namespace gavel::bidding {

struct KnownAuction {
    // A bid must be higher. 0 for an auction with rules, whose price may fall.
    std::int64_t price_units = 0;
    AuctionStatus status = AuctionStatus::open;
    bool has_rules = false;  // or corrections
};

// The price and status of the newest auctions (limits::max_screened_auctions), derived from the
// feed. It may lag behind the auction service and still refuse only bids that can never succeed:
// prices only rise, and a closed auction remains closed. After a correction, the gateway sends bids
// past this service. Loop thread only.
class PriceBoard : public FeedView {
  public:
    std::string log_id() const override { return log_id_; }
    std::uint64_t index() const override { return index_; }
    void apply(FeedPage page, std::function<void(bool)> done) override;
    void restart(const std::string& log_id) override;
    std::optional<std::string> book_query() const override { return "bids=last"; }
    void add_book(const BookPage& page) override;

    // Null when the auction is not known here; it may exist nevertheless. Valid until the next
    // page.
    const KnownAuction* find(std::uint64_t auction_id) const;

  private:
    void apply(const Event& event);

    std::string log_id_;
    std::uint64_t index_ = 0;
    std::map<std::uint64_t, KnownAuction> auctions_;  // ids rise, so the first one is the oldest
};

// True if a bidding service with the settings of this process neither refuses nor logs any bid. A
// gateway then sends its bids to the auction service directly.
bool only_passes_on(AccessMode access);

// The bidding service. It refuses bids that can never succeed, so that they do not load the log,
// and passes all others on to the auction service, which decides. Loop thread only; borrows the
// scheduler and the client.
class BiddingService : public JSONRequestHandler {
  public:
    // With accounts, no bid is refused here, because the auction service has to check the bidder's
    // credential first.
    BiddingService(Scheduler& scheduler, ServiceClient& auctions,
                   AccessMode access = AccessMode::open);

    // Begins to follow the auction service's feed.
    void start() { follower_.start(); }
    void append_to(MetricsPage& page) const;

  private:
    Response validate_bid(const JSONRequest& request);
    void place_bid(const JSONRequest& request, const Responder& respond);
    void place_bids(const JSONRequest& request, const Responder& respond);

    // The refusal of a bid that can never succeed.
    std::optional<Response> refuse(const JSONRequest& request);

    ServiceClient& auctions_;
    const AccessMode access_;
    PriceBoard board_;
    FeedFollower follower_;
    std::uint64_t refused_too_low_ = 0;
    std::uint64_t refused_closed_ = 0;
    std::uint64_t refused_ended_ = 0;
};

}  // namespace gavel::bidding
