#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/runner/commands/command_client.h"
#include "services/settings/settings.h"

namespace gavel {

// Calls a running gateway as the house, for the commands of the executable. All functions block.
class GatewayClient {
  public:
    // REQUIRES: the settings have the cluster's secret, unless only answers() is called
    explicit GatewayClient(const Settings& settings);

    // False if nothing listens at the gateway's address.
    bool answers() const;
    // Waits until a server that has just started can take writes, but at most a minute.
    void wait_until_ready() const;
    // Returns the JSON of the answer, whose auctions have no bids. `key`: an Idempotency-Key, or
    // "". Repeats a request that had no effect (429, 503) for some seconds. Throws
    // std::runtime_error with a message for the user.
    nlohmann::json call(const std::string& method, const std::string& target,
                        const std::string& body = "", const std::string& key = "") const;

  private:
    CommandClient client_;
};

}  // namespace gavel
