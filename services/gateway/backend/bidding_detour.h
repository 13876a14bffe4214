#pragma once

#include <cstdint>
#include <list>
#include <memory>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel::gateway {

// The gateway's client of a bidding service in another process. That service only screens bids, so
// while it is unreachable they go straight to the auction service, which decides them anyway.
//
// A bid that may have reached the bidding service is sent again only if it is `idempotent`. Reads
// are questions about the bidding service itself, and always go there.
// Loop thread only; borrows all arguments.
class BiddingDetour : public ServiceClient {
  public:
    BiddingDetour(Scheduler& scheduler, ServiceClient& bidding, ServiceClient& auctions);

    void send(ServiceRequest request, Callback callback) override;

  private:
    struct Bid;
    using BidPointer = std::shared_ptr<Bid>;
    struct Bid {
        ServiceRequest request;
        Callback callback;  // empty once the bid has left `open_`
        std::int64_t sent_us = 0;
        std::list<BidPointer>::iterator place;
    };

    void answered(const BidPointer& bid, ServiceResult result);
    bool may_repeat(const Bid& bid, bool may_have_arrived) const;
    void repeat(const BidPointer& bid, bool may_have_arrived);
    Callback close(const BidPointer& bid);
    void set_lost(bool is_lost);
    // Probes the bidding service while it is lost, or while a bid has waited long for it.
    Task<> watch();

    Scheduler& scheduler_;
    ServiceClient& bidding_;
    ServiceClient& auctions_;
    std::list<BidPointer> open_;  // the oldest first; bounded by the queue of `bidding_`
    bool is_lost_ = false;
    Lifetime lifetime_;
    Tasks tasks_;
};

}  // namespace gavel::gateway
