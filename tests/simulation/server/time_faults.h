#pragma once

#include <cstdint>
#include <string>

#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

struct Write;

// One long fault beside the short ones: the house has no auction node or no gateway, or the wall
// clocks of all auction nodes are an hour ahead, for 11 to 20 seconds.
class TimeFaults {
  public:
    explicit TimeFaults(World& world) : world_(world), writer_(world, "time faults", [] {}) {}

    void begin();
    // The machine must not start now.
    bool keeps_down(const std::string& machine) const;
    // All auction nodes were down at some moment between this true time and now.
    bool had_no_node_since(std::int64_t since_us) const;
    // The earliest true time at which this lot may end after the outage; 0: it is not concerned.
    std::int64_t earliest_end_us(const Write& create) const;
    // A lot that ends in half an hour has kept its end.
    void check();

    static constexpr std::int64_t step_us = 3'600'000'000;

  private:
    enum class Kind : std::uint8_t { none, no_auction_node, no_gateway, clocks_ahead };
    bool hits(const std::string& machine) const;
    void strike();
    void end();

    World& world_;
    HouseWriter writer_;
    Kind kind_ = Kind::none;
    std::int64_t from_us_ = 0;
    std::int64_t until_us_ = 0;
    std::string far_lot_;
};

}  // namespace gavel::server_simulation
