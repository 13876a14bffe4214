#pragma once

#include <string>

namespace gavel {

// `gavel rejoin` (docs/operators/cluster.md, "A lost volume in Docker"), with the settings of a
// stopped node of RAFT_PEERS. Removes the member at the node's URL from the running cluster, and
// prepares the data folder so that the node joins under a new id when it starts. If the folder
// still has a log, `replaces` must be true.
//
// Returns a report, and throws std::runtime_error with a sentence that says what to do.
std::string rejoin_cluster(bool replaces);

}  // namespace gavel
