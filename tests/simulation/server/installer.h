#pragma once

#include <cstdint>

#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Saves new settings with new secrets again and again, while people change and nodes fail.
class Installer {
  public:
    explicit Installer(World& world)
        : world_(world), writer_(world, "installer", [this] { save(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    // The house has the last accepted settings or later ones, each with their own secrets, and no
    // disk has earlier secrets.
    void check();

  private:
    void save();

    World& world_;
    HouseWriter writer_;
    std::uint64_t accepted_ = 0;  // the highest revision that was acknowledged
};

}  // namespace gavel::server_simulation
