#pragma once

#include <string>

#include "common/host/host.h"
#include "common/log/command_log.h"
#include "services/auction/api/auction_handler.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/account.h"

namespace gavel::auction {

// This is only the variant of the auction service with its log in memory (AUCTION_LOG=memory:): all
// auctions are lost when the process ends. The service that normally runs is AuctionNode, in
// services/node/auction_node.h, whose log is replicated by Raft or stored in PostgreSQL.
//
// Both connect the same parts. To follow a bid, read api/bids/bids_handler.cpp (the route),
// house/auction_house.h (the order of commands) and book/auction_book.h (the state).
//
// Loop thread only; borrows the host.
class AuctionService {
  public:
    explicit AuctionService(Host& host, AccessMode mode = AccessMode::open,
                            const StripeSettings& stripe = {}, bool has_own_gateway = false)
        : house_(
              host,
              {.log_id = "m" + std::to_string(host.random()), .has_own_gateway = has_own_gateway},
              std::nullopt),
          log_(host.loop(), house_),
          attachments_(house_, {}),
          handler_(attachments_, mode, limits::max_images_in_memory_bytes, stripe) {
        house_.follow(log_);
        house_.owner_changed();
    }

    // Answers the waiting readers of the feed, since no event will come.
    void shut_down() { house_.feed().release_waiters(); }

    JSONRequestHandler& handler() { return handler_; }
    const JSONRequestHandler& handler() const { return handler_; }
    AuctionHouse& house() { return house_; }
    KeyQuota& key_quota() { return handler_.key_quota(); }
    void append_to(MetricsPage& page) const { handler_.append_to(page); }

  private:
    AuctionHouse house_;
    MemoryLog log_;
    Attachments attachments_;
    AuctionHandler handler_;
};

}  // namespace gavel::auction
