#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "consensus/raft/driver/raft_node.h"

// The body of GET /raft/status. A node describes only itself, so it needs no majority for that.

namespace gavel::raft {

// Returns the name of the command in a record of the state machine, or "" if it is not known.
using CommandName = std::function<std::string(std::string_view record)>;

// The number of the leader's entries that a peer lacks. Nothing while the peer has not told this
// leader where its log ends.
std::optional<Index> lag_of(const PeerStatus& peer, const RaftLog& log);

nlohmann::json status_of(RaftNode& node);
// [{index, term, kind, command?}, …], the oldest first. `name_of_command` may be empty.
nlohmann::json last_entries_of(const RaftLog& log, const CommandName& name_of_command);

}  // namespace gavel::raft
