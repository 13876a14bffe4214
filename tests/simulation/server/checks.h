#pragma once

#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

// Compares the log with the answers and events that clients received. Call it after the last
// request.
void check_log(World& world);

// Asks for a vote like a coordinator that then fails, for a caller that does not repeat its write.
// The clients always repeat theirs, which aborts such a transaction before its deadline.
void check_abandoned_transaction(World& world);

}  // namespace gavel::server_simulation
