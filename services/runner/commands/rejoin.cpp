#include "services/runner/commands/rejoin.h"

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <thread>

#include "common/base/json.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/driver/node_identity.h"
#include "services/backup/volumes/volume.h"
#include "services/runner/commands/command_client.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

// A node that starts with an empty folder creates its database before the others refuse it.
bool is_unused_log(const std::string& path) {
    try {
        return raft::stored_cluster_id(path).empty() &&
               raft::SqliteRaftStorage::stored_entries(path).second == 0;
    } catch (const std::runtime_error&) {
        return false;  // a damaged log may still have entries
    }
}

// Only the leader is sure to know all members. If the lost node was the leader, the others need an
// election first.
CommandClient leader_among_peers(const Settings& settings) {
    constexpr int awaited_elections = 3;
    const std::int64_t rounds =
        awaited_elections * settings.raft.election_max_ms / settings.raft.heartbeat_ms;
    std::string failures;
    for (std::int64_t round = 0; round < rounds; ++round) {
        failures.clear();
        for (const auto& [id, url] : settings.raft.peers) {
            if (id == settings.raft.id) continue;
            CommandClient node(settings, "node", ServiceURL::parse(url));
            try {
                if (node.call({"GET", "/raft/status"}).value("role", "") == "leader") return node;
            } catch (const std::runtime_error& error) {
                failures += std::string("\n") + error.what();
            }
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(settings.raft.heartbeat_ms));
    }
    throw std::runtime_error(
        "the other nodes have no leader, so nothing was changed; start them, or restore a backup "
        "if most of them have lost their data" +
        failures);
}

// The member is found by its URL, because an earlier replacement has another id than RAFT_NODE_ID.
// Returns the lines for the report.
std::string remove_former_member(const Settings& settings) {
    const CommandClient leader = leader_among_peers(settings);
    const nlohmann::json listed = leader.call({"GET", "/raft/members"});
    std::string report;
    for (const auto& member : listed.at("members")) {
        const std::string url = member.at("url");
        const bool is_advertised = !url.empty() && url == settings.raft.advertised_url;
        if (!is_advertised && url != settings.raft.peers.at(settings.raft.id)) continue;
        const std::string id = json_text(member.at("id"));
        static_cast<void>(leader.call({"DELETE", "/raft/members/" + id}));
        report += "removed member " + id + " at " + url + "\n";
    }
    return report;
}

}  // namespace

std::string rejoin_cluster(bool replaces) {
    Settings settings = Settings::read(Environment());
    if (settings.raft.peers.size() <= 1) {
        throw ConfigError(
            "this command needs the settings of a node with SERVICE=raft_node and RAFT_PEERS; for "
            "other machines, see docs/operators/cluster.md, \"A lost disk\"");
    }
    settings.read_secrets();
    const std::string& log = settings.raft.log_path;
    const std::string database = std::filesystem::path(log).filename();
    const Volume volume(settings.data_dir, database);
    const bool has_log = database_exists(log);
    const bool is_unused = has_log && is_unused_log(log);
    if (has_log && !is_unused && !replaces) {
        throw std::runtime_error("this node still has its log " + log +
                                 ", so nothing was changed; if that is damaged or outdated, add "
                                 "--replace to set it aside");
    }
    {
        raft::SqliteRaftStorage storage({.path = volume.draft() + '/' + database});
        raft::mark_as_replacement(storage, settings.raft.id);
    }
    // Once the removal is committed, a majority without this node has all committed entries.
    std::string report = remove_former_member(settings);
    volume.block("`gavel rejoin`");
    if (is_unused) remove_database(log);
    const std::string aside = volume.install();
    volume.unblock();
    if (!aside.empty()) report += "the previous data is in " + aside + "\n";
    return report + "at its next start, this node joins the cluster under a new id";
}

}  // namespace gavel
