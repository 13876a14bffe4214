#pragma once

namespace gavel::server_simulation {

class World;

// Checks progress under two one-way faults that do not end by themselves: first only the other
// services cannot call the leader, and then nobody can. Does nothing unless three of the first
// nodes run. Not within a task.
void block_leader(World& world);

}  // namespace gavel::server_simulation
