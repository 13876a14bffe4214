#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>

#include "services/contract/account.h"
#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Guests with two accounts, one after the other. Each gives, pays and gets a refund under her spare
// account, while a second desk merges it. Then each request is repeated with its key, under either
// number and with either token. Her invoice must show every request once.
class Twins {
  public:
    static constexpr const char* sale_name = "Gala of guests with two accounts";

    explicit Twins(World& world)
        : world_(world),
          writer_(world, "twin", [this] { act(); }),
          merger_(world, "merging desk", [] {}) {}

    void begin();
    bool is_idle() const { return writer_.is_idle() && merger_.is_idle(); }
    // Reports a write that was not accepted.
    void check() const;

  private:
    struct Account {
        AccountNumber number = 0;
        Caller caller = {};
    };
    struct Request {
        std::string path;  // after that of the invoice; "": it is an order
        nlohmann::json body;
        bool is_own = false;  // otherwise the house sends it
    };

    void act();
    void plan_guest();
    void add_token(Account& account);
    void merge();
    // Sends the request under the spare account, and plans its repetition.
    void send_first(const Request& request);
    void send(const Request& request, const Account& named, const Account& sender,
              const HouseWriter::Then& then = {});
    void demand(const std::string& target, const nlohmann::json& body,
                const HouseWriter::Then& then = {}, const Caller& caller = {});
    void check_invoice(const nlohmann::json& invoice) const;

    World& world_;
    HouseWriter writer_;
    HouseWriter merger_;
    std::deque<std::function<void()>> steps_;  // each sends one write
    std::string sale_;                         // its path
    Account spare_;
    Account holder_;
    std::size_t first_requests_ = 0;  // that the present guest has yet to send
    std::size_t merges_at_ = 0;       // the value of that count at which the merge is sent
    std::string demanded_;            // the write that is not accepted yet
};

}  // namespace gavel::server_simulation
