#include "consensus/raft/driver/node_status.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

namespace gavel::raft {
namespace {

constexpr Index entries_in_status = 8;
// The status is read every second, and naming a command decodes it.
constexpr std::size_t max_named_record_bytes = 65'536;

const char* name_of_kind(EntryKind kind) {
    switch (kind) {
        case EntryKind::command: return "command";
        case EntryKind::no_op: return "no_op";
        case EntryKind::membership: return "membership";
    }
    return "?";
}

nlohmann::json id_or_null(NodeId id) {
    return id == no_node ? nlohmann::json() : nlohmann::json(id);
}

}  // namespace

std::optional<Index> lag_of(const PeerStatus& peer, const RaftLog& log) {
    if (peer.match == 0 && peer.state == Progress::State::probe) return std::nullopt;
    return log.last_index() - std::min(peer.match, log.last_index());
}

nlohmann::json status_of(RaftNode& node) {
    nlohmann::json body = {{"node_id", node.id()}, {"cluster_id", node.identity().cluster_id}};
    const RaftDriver* const driver = node.driver();
    if (driver == nullptr) {
        body["role"] = "starting";
        body["waits_for"] = node.waits_for();
        return body;
    }
    const RaftCore& core = driver->core();
    body["role"] = name_of(core.role());
    body["term"] = core.term();
    body["voted_for"] = id_or_null(core.vote());
    body["leader_id"] = id_or_null(core.leader());
    body["commit_index"] = core.commit_index();
    body["applied_index"] = core.applied_index();
    body["last_index"] = core.log().last_index();
    body["stable_index"] = core.log().durable_index();
    body["snapshot_index"] = core.snapshot().last.index;
    body["last_election_ms"] = node.last_election_ms();
    body["disk_full"] = driver->append_error() == AppendError::full;
    body["disk_hangs"] = driver->disk_hangs();
    body["peers"] = nlohmann::json::array();
    for (const PeerStatus& peer : core.peers()) {
        const auto lag = lag_of(peer, core.log());
        body["peers"].push_back({{"id", peer.id},
                                 {"state", name_of(peer.state)},
                                 {"match_index", peer.match},
                                 {"next_index", peer.next},
                                 {"lag", lag ? nlohmann::json(*lag) : nlohmann::json()},
                                 {"recently_heard", peer.recently_heard}});
    }
    return body;
}

nlohmann::json last_entries_of(const RaftLog& log, const CommandName& name_of_command) {
    nlohmann::json entries = nlohmann::json::array();
    const Index count = std::min(entries_in_status, log.last_index() - log.base().index);
    for (Index index = log.last_index() + 1 - count; index <= log.last_index(); ++index) {
        const Entry& entry = log.at(index);
        nlohmann::json one{
            {"index", index}, {"term", entry.term}, {"kind", name_of_kind(entry.kind)}};
        const bool is_named = entry.kind == EntryKind::command && name_of_command &&
                              entry.payload.size() <= max_named_record_bytes;
        const std::string name = is_named ? name_of_command(entry.payload.view()) : "";
        if (!name.empty()) one["command"] = name;
        entries.push_back(std::move(one));
    }
    return entries;
}

}  // namespace gavel::raft
