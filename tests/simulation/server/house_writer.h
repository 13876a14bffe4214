#pragma once

#include <cstddef>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>

#include "common/http/caller.h"

namespace gavel::server_simulation {

class World;

// Sends the house's writes to the auction nodes, one after the other. Repeats each until it knows
// the outcome.
class HouseWriter {
  public:
    using Then = std::function<void(const nlohmann::json& answer)>;

    // `next` is called a moment after each outcome, until the run is over. It must write or pause.
    HouseWriter(World& world, std::string name, std::function<void()> next)
        : world_(world), name_(std::move(name)), next_(std::move(next)) {}

    void pause();
    // Without a credential the caller is the house. A target below /api goes to a gateway.
    void write(const std::string& method, const std::string& target, const nlohmann::json& body,
               const Then& accepted = {}, const Caller& caller = {});
    // The next write gets the key of an earlier one, after which writes() was `number`.
    void reuse_key(std::size_t number) { next_key_ = number; }
    bool is_idle() const { return !is_waiting_; }
    std::size_t writes() const { return writes_; }

  private:
    void send(const std::string& method, const std::string& target, const std::string& body,
              const Then& accepted, const Caller& caller);

    World& world_;
    const std::string name_;
    const std::function<void()> next_;
    std::size_t writes_ = 0;
    std::size_t key_ = 0;       // of the present write
    std::size_t next_key_ = 0;  // 0: a new one
    bool is_waiting_ = false;
};

}  // namespace gavel::server_simulation
