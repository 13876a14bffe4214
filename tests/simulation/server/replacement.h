#pragma once

namespace gavel::server_simulation {

class World;

// After the checks of the clients, a Raft cluster loses its majority, replaces each member through
// JOIN while another one is down, and moves to new addresses. Each lot that it acknowledges
// meanwhile must stay, under an id of its own. Runs the simulation, so not within a task.
// REQUIRES: only auction nodes run
void replace_cluster(World& world);

}  // namespace gavel::server_simulation
