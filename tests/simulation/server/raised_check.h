#pragma once

#include <string>

namespace gavel::server_simulation {

class World;

// For each sale without an open lot: `raised` is the sum of the same lines on all bills, and of the
// pledges that wait for their giver. `node` is an auction node.
// Runs the simulation, so not within a task. REQUIRES: no write is under way
void check_raised(World& world, const std::string& node);

}  // namespace gavel::server_simulation
