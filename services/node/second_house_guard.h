#pragma once

#include <cstdint>
#include <string>

#include "common/log/log_node.h"

namespace gavel {

class JSONRequest;

namespace auction {
class AuctionHouse;
}  // namespace auction

// The first machine of a cluster has no JOIN, so if it starts on an empty folder by mistake, it
// creates a new house. Only requests from the other members reveal the mistake. After such a
// request, the new house serves nobody until its process ends.
//
// The cluster's secret may have been lost with the folder, so a request counts even without the
// secret. But anybody can send such a request, so it stops only a house that has no data, and
// nothing about it is stored. A client may write data before the first member calls, so a request
// with the secret also stops a house with data, if that house was created only seconds ago.
//
// Loop thread only. Borrows the node and the house.
class SecondHouseGuard {
  public:
    // `is_new`: the log was empty at this start.
    SecondHouseGuard(LogNode& node, auction::AuctionHouse& house, bool is_new);

    // Call with each request to the node's port, also with those that lack the secret.
    void note(const JSONRequest& request);
    // The operator's next step if the house must not serve; else "".
    [[nodiscard]] std::string refusal() const;

  private:
    [[nodiscard]] bool has_data() const;

    LogNode& node_;
    auction::AuctionHouse& house_;
    const std::int64_t new_until_us_;  // on the steady clock
    bool was_called_ = false;
    bool is_proven_ = false;  // by a call with the secret, while the house was new
};

}  // namespace gavel
