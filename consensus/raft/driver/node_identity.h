#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "consensus/raft/membership.h"

namespace gavel::raft {

// The URL of a member and the id of its disk; together they are Member::address. A node id belongs
// to one disk forever: a node that lost its disk has lost its votes, and must return under a new id
// (thesis 11.7.2).
struct MemberAddress {
    std::string url;
    std::string disk_id;

    std::string text() const { return url + " " + disk_id; }
    static MemberAddress parse(const std::string& text);
};

inline constexpr std::size_t disk_id_bytes = 8;

// The identity of a node. It is stored in the database of the log, and two nodes exchange theirs
// with POST /raft/hello before they trust each other.
struct NodeIdentity {
    NodeId node_id = no_node;  // no_node until a cluster has assigned one
    std::string disk_id;       // random, from the first use of the disk
    std::string peers;         // the initial RAFT_PEERS, in the form of canonical_peers()
    // Computed from the initial members; "" until the node knows it. From then on the log must
    // exist.
    std::string cluster_id;

    nlohmann::json to_json() const;
    // Throws std::runtime_error for invalid JSON.
    static NodeIdentity from_json(const nlohmann::json& json);
};

// Reads the identity from the database, or creates one with `fresh_disk_id`. `older_file` is the
// content of the file in which earlier versions stored it. Throws std::runtime_error with
// instructions when the database belongs to another node or another list of peers; no_node and ""
// match any.
NodeIdentity load_identity(SqliteRaftStorage& storage, const std::optional<std::string>& older_file,
                           NodeId node_id, const std::string& peers, std::string fresh_disk_id);
// Durable on return, also in a copy of the database file alone.
void store_identity(SqliteRaftStorage& storage, const NodeIdentity& identity);
// The cluster's id in a log, which a node may be using; "" if the log has none.
std::string stored_cluster_id(const std::string& log_path);

// A *replacement* runs with the settings of a node of RAFT_PEERS that has lost its disk. It has
// that node's URL, but joins the cluster as a new member, so its id differs from RAFT_NODE_ID.
// REQUIRES: the database is new
void mark_as_replacement(SqliteRaftStorage& storage, NodeId listed_id);
bool is_replacement(SqliteRaftStorage& storage);

// Turns a copy of one initial member's log into the log of another one.
// REQUIRES: no node has run with this log, or with the other member's identity
void assign_to_founder(SqliteRaftStorage& storage, NodeId founder);

// "1=http://a:9001,2=http://b:9001", sorted by id.
std::string canonical_peers(const std::map<NodeId, std::string>& peers);

// The id of a cluster with these initial members.
std::string cluster_id_of(const Membership& initial);

}  // namespace gavel::raft
