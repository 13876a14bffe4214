#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "services/contract/account.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

// Guests buy seats by card just before each loss of the house, and the desk refunds some. Whichever
// backup is restored, each seat that is paid must be sold exactly once, and to its own buyer.
class RestoredOrders {
  public:
    // Repeats a request to the present house until it succeeds, and returns the response's body.
    using Ask = std::function<nlohmann::json(const char* method, const std::string& target,
                                             const nlohmann::json& body, const Caller& caller)>;

    RestoredOrders(World& world, Ask ask) : world_(world), ask_(std::move(ask)) {}

    // Before the first backup. Without this call, the others do nothing.
    void prepare();
    void trade();
    // After a restore. Assigns the payments of lost buyers, as the desk would.
    void check();

  private:
    struct Guest {
        AccountNumber number = 0;
        Caller caller = {};
    };

    nlohmann::json read(const std::string& target) const;
    nlohmann::json post(const std::string& target, const nlohmann::json& body) const;
    // Returns the first response for which `holds` is true, or the last one if it takes too long.
    nlohmann::json await(const std::string& target,
                         const std::function<bool(const nlohmann::json&)>& holds) const;
    Guest new_guest();
    void buy(const Guest& guest);
    void expect(bool holds, const nlohmann::json& seen) const;

    World& world_;
    Ask ask_;
    std::string sale_id_;
    std::string sale_;  // its path
    Guest regular_;     // every backup has her; each other guest pays only once
    int guests_ = 0;
    std::int64_t seats_ = 0;
    std::int64_t seats_of_regular_ = 0;
    std::int64_t children_ = 0;  // free tickets for two, each bought together with paid seats
};

}  // namespace gavel::server_simulation
