#include "consensus/raft/driver/node_identity.h"

#include <stdexcept>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/storage/files.h"

namespace gavel::raft {
namespace {

constexpr const char* record_name = "node";
constexpr const char* replaced_record = "replaced_node";

[[noreturn]] void refuse_other_node(const SqliteRaftStorage& storage, const std::string& owner,
                                    NodeId node_id) {
    throw std::runtime_error(storage.path() + ": this is the data of node " + owner +
                             ", not of node " + std::to_string(node_id) +
                             "; check RAFT_NODE_ID and DATA_DIR");
}

void write(SqliteRaftStorage& storage, const NodeIdentity& identity) {
    storage.set_identity(record_name, json_text(identity.to_json()));
}

NodeIdentity read(const SqliteRaftStorage& storage, const std::string& text) {
    try {
        return NodeIdentity::from_json(try_parse_json(text));
    } catch (const std::runtime_error&) {
        throw std::runtime_error(storage.path() + ": the identity of the node is damaged" +
                                 after_damage);
    }
}

}  // namespace

MemberAddress MemberAddress::parse(const std::string& text) {
    const auto space = text.find(' ');
    if (space == std::string::npos) return {text, ""};
    return {text.substr(0, space), text.substr(space + 1)};
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeIdentity, node_id, disk_id, peers, cluster_id)

nlohmann::json NodeIdentity::to_json() const {
    return *this;
}

NodeIdentity NodeIdentity::from_json(const nlohmann::json& json) {
    try {
        return json.get<NodeIdentity>();
    } catch (const nlohmann::json::exception&) {
        throw std::runtime_error("this is not the identity of a node");
    }
}

NodeIdentity load_identity(SqliteRaftStorage& storage, const std::optional<std::string>& older_file,
                           NodeId node_id, const std::string& peers, std::string fresh_disk_id) {
    if (const std::string replaced = storage.identity(replaced_record); !replaced.empty()) {
        if (node_id != no_node && replaced != std::to_string(node_id)) {
            refuse_other_node(storage, replaced, node_id);
        }
        node_id = no_node;  // the cluster assigns it
    }
    const std::string in_database = storage.identity(record_name);
    const std::string text = in_database.empty() ? older_file.value_or("") : in_database;
    if (text.empty()) {
        const NodeIdentity fresh{node_id, std::move(fresh_disk_id), peers, ""};
        write(storage, fresh);
        return fresh;
    }
    const NodeIdentity stored = read(storage, text);
    NodeIdentity identity = stored;
    if (node_id != no_node) identity.node_id = node_id;
    if (!peers.empty()) identity.peers = peers;
    if (stored.node_id != no_node && stored.node_id != identity.node_id) {
        refuse_other_node(storage, std::to_string(stored.node_id), node_id);
    }
    if (!stored.cluster_id.empty() && stored.peers != identity.peers) {
        throw std::runtime_error(
            storage.path() + ": the cluster was begun with RAFT_PEERS=" + stored.peers +
            ", but it is now " + peers +
            "; keep the list as it was: members are changed with /raft/members");
    }
    if (in_database.empty() || stored.peers != identity.peers) write(storage, identity);
    return identity;
}

void store_identity(SqliteRaftStorage& storage, const NodeIdentity& identity) {
    write(storage, identity);
    storage.merge();
}

std::string stored_cluster_id(const std::string& log_path) {
    std::string text = SqliteRaftStorage::read_identity(log_path, record_name);
    if (text.empty()) {  // release 0.1 had it in a file
        const std::string folder = log_path.substr(0, log_path.rfind('/') + 1);
        text = read_file(folder + "raft-node.json").value_or("");
    }
    const auto stored = try_parse_json(text);
    return stored.is_object() ? stored.value("cluster_id", "") : "";
}

void mark_as_replacement(SqliteRaftStorage& storage, NodeId listed_id) {
    storage.set_identity(replaced_record, std::to_string(listed_id));
    storage.merge();
}

bool is_replacement(SqliteRaftStorage& storage) {
    return !storage.identity(replaced_record).empty();
}

void assign_to_founder(SqliteRaftStorage& storage, NodeId founder) {
    const Membership initial = storage.initial_members().value();
    const Member* const member = initial.find(founder);
    if (member == nullptr) throw std::logic_error("the node is not an initial member of this log");
    NodeIdentity identity = read(storage, storage.identity(record_name));
    identity.node_id = founder;
    identity.disk_id = MemberAddress::parse(member->address).disk_id;
    store_identity(storage, identity);
}

std::string canonical_peers(const std::map<NodeId, std::string>& peers) {
    std::string text;
    for (const auto& [id, url] : peers) {
        if (!text.empty()) text += ',';
        text += std::to_string(id) + "=" + url;
    }
    return text;
}

std::string cluster_id_of(const Membership& initial) {
    // The disk ids in the membership are random, so the hash is unique.
    const auto hash = fnv1a(initial.encode());
    std::string bytes;
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(hash >> shift);
    return "r" + to_hex(bytes);
}

}  // namespace gavel::raft
