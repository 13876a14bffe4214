#include "consensus/raft/driver/raft_node.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/member_search.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t follow_ms = 100;
constexpr std::int64_t greet_again_us = 1'000'000;
// A leader that has only paused receives the waiting calls of its followers within this time.
constexpr std::int64_t min_uncalled_ms = 250;
constexpr std::int64_t ticks_per_heartbeat = 10;
constexpr std::size_t max_append_bytes = 512 * 1024;
constexpr std::size_t max_apply_bytes = 256 * 1024;
constexpr const char* cluster_header = "Gavel-Cluster";
constexpr const char* node_header = "Gavel-Node";
constexpr const char* disk_header = "Gavel-Disk";
constexpr const char* founders_version_record = "founders_version";

RaftDriver::Options driver_options(const NodeSettings& settings, NodeId id, std::uint64_t seed) {
    RaftDriver::Options options;
    options.tick_ms = std::max<std::int64_t>(1, settings.heartbeat_ms / ticks_per_heartbeat);
    const auto ticks = [&options](std::int64_t ms) {
        return static_cast<std::uint32_t>(std::max<std::int64_t>(1, ms / options.tick_ms));
    };
    options.core.id = id;
    options.core.heartbeat_ticks = ticks(settings.heartbeat_ms);
    options.core.election_ticks_min = ticks(settings.election_min_ms);
    options.core.election_ticks_max = ticks(settings.election_max_ms);
    options.core.max_append_bytes = max_append_bytes;
    options.core.defers_sends = true;
    options.core.max_apply_bytes = max_apply_bytes;
    options.snapshot_interval_entries = settings.snapshot_interval_entries;
    options.keep_entries = settings.snapshot_interval_entries / 10;
    options.seed = seed;
    options.saves_on_loop = true;
    options.is_dedicated = settings.is_dedicated;
    return options;
}

std::map<NodeId, std::string> others(std::map<NodeId, std::string> urls, NodeId self) {
    urls.erase(self);
    return urls;
}

std::string removed_sentence(NodeId id) {
    return "node " + std::to_string(id) +
           " was removed from this cluster; move its data folder away and keep it, and the node "
           "can join again";
}

bool is_alone(const Restored& restored, NodeId id) {
    auto membership = restored.membership_on_disk();
    for (const auto& entry : restored.entries) {
        if (entry.kind == EntryKind::membership) {
            membership = Membership::decode(entry.payload.view());
        }
    }
    return membership.members().size() == 1 && membership.find(id) != nullptr;
}

// The file in which earlier versions stored the identity.
std::string older_identity_file(const std::string& log_path) {
    return log_path.substr(0, log_path.rfind('/') + 1) + "raft-node.json";
}

}  // namespace

// A node that asks to join names the cluster of its data, too.
bool is_for_member_of_another_cluster(const JSONRequest& request, const std::string& cluster_id) {
    const auto named = request.header(cluster_header);
    return named && *named != cluster_id && request.path() != "/raft/members";
}

RaftNode::RaftNode(Host& host, const NodeSettings& settings, MakeReader make_reader)
    : settings_(settings),
      host_(host),
      scheduler_(host.loop()),
      make_reader_(std::move(make_reader)),
      storage_(SqliteRaftStorage::Options{settings.log_path}),
      identity_(load_identity(storage_, host.read_file(older_identity_file(settings.log_path)),
                              settings.id, canonical_peers(settings.peers),
                              to_hex(host.random_bytes(disk_id_bytes)))),
      run_id_(to_hex(host.random_bytes(disk_id_bytes))),
      links_(host.loop(), {settings.heartbeat_ms, settings.log_data},
             [&host, secret = settings.token](const std::string& url) {
                 return std::make_unique<AuthenticatedServiceClient>(
                     host.connect(ServiceURL::parse(url)), secret);
             }) {
    links_.set_peers(others(settings_.peers, settings_.id));
    if (identity_.cluster_id.empty() || storage_.initial_members()) return;
    throw std::runtime_error(settings.log_path +
                             ": the log is missing, and with it the votes of this node; move the "
                             "data folder away and keep it, and let the node "
                             "join again (docs/operators/cluster.md, \"A lost disk\")");
}

RaftNode::~RaftNode() = default;

std::string RaftNode::waits_for() const {
    if (driver_ != nullptr) return {};
    if (joining_ != nullptr) {
        return "the node waits until the cluster of " + joining_->asked_url() + " has accepted it";
    }
    if (bootstrap_ == nullptr) return "the node is starting";
    return "the node waits for the nodes that have not answered yet: " + bootstrap_->waits_for();
}

std::vector<LogMember> RaftNode::members() const {
    std::vector<LogMember> members;
    if (driver_ == nullptr) return members;
    const Membership& membership = driver_->core().membership();
    for (const auto& member : membership.members()) {
        members.push_back({member.id, MemberAddress::parse(member.address).url,
                           member.is_voter && !membership.is_leaving(member.id)});
    }
    return members;
}

// follow_membership() runs on a timer, so a new member may have no link yet. One without a URL gets
// a client that fails each request, so that callers count it as unreachable.
ServiceClient* RaftNode::client(NodeId node) const {
    class Unlinked : public ServiceClient {
        void send(ServiceRequest, Callback callback) override {
            callback({ServiceFailure::unreachable, {}});
        }
    };
    static Unlinked unlinked;
    if (node == id()) return nullptr;
    if (ServiceClient* const linked = links_.client(node)) return linked;
    const Member* const member = driver_ ? driver_->core().membership().find(node) : nullptr;
    if (member == nullptr) return nullptr;
    links_.set_peer(node, MemberAddress::parse(member->address).url);
    ServiceClient* const opened = links_.client(node);
    return opened != nullptr ? opened : &unlinked;
}

void RaftNode::start() {
    const bool is_known = !identity_.cluster_id.empty();
    if (is_known) open();
    must_announce_ = is_known && !is_alone();
    if (!settings_.join_url.empty()) return join({settings_.join_url}, settings_.advertised_url);
    if (is_known) return;
    if (settings_.peers.size() <= 1) return begin_alone();
    if (is_replacement(storage_)) return join_as_replacement();
    bootstrap_ = std::make_unique<Bootstrap>(scheduler_, links_, caller_headers(), identity_,
                                             settings_.peers, settings_.version,
                                             std::bind_front(&RaftNode::refusal_of_version, this));
    bootstrap_->start([this](const Place& place) { begin_later(place); },
                      [this](const std::string& why) { fail(why); });
}

void RaftNode::begin_alone() {
    const NodeId self = id() == no_node ? 1 : id();
    const std::string address = MemberAddress{settings_.advertised_url, identity_.disk_id}.text();
    const auto initial = Membership::of({{self, true, address}});
    begin({self, cluster_id_of(initial), initial, settings_.version});
}

// A member also asks: its URL may have changed, or its data may belong to another cluster.
// If it has other members, it ends only if it was removed or is a copy: the majority may need it,
// and the mistake may be the asked node's.
void RaftNode::join(const std::vector<std::string>& asked_urls, const std::string& own_url) {
    const bool is_member = driver_ != nullptr;
    std::vector<Joining::Contact> contacts;
    for (const std::string& url : asked_urls) contacts.push_back({url, links_.make_client(url)});
    joining_ = std::make_unique<Joining>(
        scheduler_, std::move(contacts),
        JoinRequest{identity_.disk_id, identity_.cluster_id, own_url, settings_.port, ""},
        caller_headers());
    joining_->start(
        [this, is_member](const Place& place) {
            must_announce_ = false;
            if (!is_member) begin_later(place);
        },
        [this, is_member](const std::string& why) {
            const bool is_removed = why.find(removed_refusal) != std::string::npos;
            const bool is_copy = why.find(copy_refusal) != std::string::npos;
            if (!is_member || is_alone() || is_removed || is_copy) return fail(why);
            service_logger("raft")->warn("this node stays a member of its cluster, although {}",
                                         why);
        });
}

void RaftNode::join_as_replacement() {
    std::vector<std::string> urls;
    for (const auto& [peer, url] : others(settings_.peers, settings_.id)) urls.push_back(url);
    const std::string& advertised = settings_.advertised_url;
    join(urls, advertised.empty() ? settings_.peers.at(settings_.id) : advertised);
}

// Gives the leader a new ADVERTISE_URL, if the request at the start has not: that may have found no
// leader, and the first machine has no JOIN. Each node forwards the request, also this one.
void RaftNode::announce_address() {
    if (!must_announce_ || owner() == no_node || (joining_ && joining_->is_asking())) return;
    must_announce_ = false;
    const Member* const self = member_with_disk(identity_.disk_id);
    const std::string& own_url = settings_.advertised_url;
    if (self == nullptr || own_url.empty()) return;
    if (own_url != MemberAddress::parse(self->address).url) join({own_url}, own_url);
}

void RaftNode::begin_later(const Place& place) {
    try {
        begin(place);
    } catch (const std::exception& error) {
        fail(error.what());
    }
}

// Stores the cluster's id last: after a crash before that, the next start does all of this again.
void RaftNode::begin(const Place& place) {
    storage_.begin_cluster(place.initial);
    storage_.set_identity(founders_version_record, std::to_string(place.founders_version));
    identity_.node_id = place.node_id;
    identity_.cluster_id = place.cluster_id;
    store_identity(storage_, identity_);
    open();
}

void RaftNode::open() {
    std::string state;
    auto restored = storage_.load(id(), &state);
    const auto snapshot_index = restored.snapshot.last.index;
    const auto last_index = restored.last_on_disk().index + restored.entries.size();
    Opening opening{identity_.cluster_id, last_index, raft::is_alone(restored, id()), std::nullopt};
    if (snapshot_index > 0) opening.snapshot = {snapshot_index, std::move(state)};
    storage_.drop_snapshots_before(snapshot_index);
    initial_ = storage_.initial_members().value_or(Membership());
    founders_version_ =
        parse_number<std::uint8_t>(storage_.identity(founders_version_record)).value_or(0);
    StateMachine& reader = make_reader_(opening);
    opening.snapshot.reset();
    disk_ = host_.make_thread("raft-disk", {.has_quick_tasks = true});
    background_ = host_.make_thread("raft-background", {.background = true});
    links_.set_caller(id(), caller_headers());
    search_ = std::make_unique<MemberSearch>(
        links_, identity_,
        MemberSearch::Options{.join_url = settings_.join_url,
                              .advertised_url = settings_.advertised_url,
                              .port = settings_.peers.empty() ? settings_.port : std::uint16_t{0},
                              .run_id = run_id_,
                              .caller = caller_headers()});
    greeted_us_ = scheduler_.now_us();
    links_.on_removed([this](const std::string& why) { end_removed(why); });
    links_.on_receive([this](const std::string& bundle, NodeId from) {
        try {
            receive(bundle, from);
        } catch (const MalformedBytes& error) {
            service_logger("raft")->warn("an answer of node {} is malformed: {}", from,
                                         error.what());
        }
    });
    driver_ = std::make_unique<RaftDriver>(
        driver_options(settings_, id(), host_.random()),
        RaftDriver::Parts{scheduler_, *disk_, *background_, storage_, reader, links_},
        std::move(restored));
    leader_watch_ =
        std::make_unique<LeaderWatch>(scheduler_, links_, caller_headers(),
                                      [this](NodeId leader) { driver_->suspect_leader(leader); });
    driver_->on_fatal([this](const std::string& why) { fail(why); });
    driver_->on_change([this] {
        note_election();
        watch_leader();
        if (on_change_) on_change_();
    });
    service_logger("raft")->info("node {} belongs to cluster {}; its log ends at entry {}", id(),
                                 identity_.cluster_id, driver_->core().log().last_index());
    follow_membership();
    if (on_open_) on_open_();
    driver_->start();
    greet_members(true);
}

void RaftNode::note_election() {
    const auto& core = driver_->core();
    if (core.leader() == no_node) return;
    if (core.term() == last_term_ && core.leader() == last_leader_) return;
    last_term_ = core.term();
    last_leader_ = core.leader();
    last_election_ms_ = host_.wall_clock_us() / 1000;
}

// While no leader is known, the watch of the last one continues: a suspicion may have been false.
void RaftNode::watch_leader() {
    if (!leads()) leader_watch_->release();
    if (!settings_.fast_failover || owner() == no_node) return;
    leader_watch_->watch(leads() ? no_node : owner(), driver_->core().term());
}

// The leader sends nothing to a removed node, and a learner starts no election. So a learner
// without a leader depends on the responses, like a node that starts.
void RaftNode::greet_members(bool is_start) {
    greeted_us_ = scheduler_.now_us();
    search_->greet([this, is_start](const std::vector<ServiceResult>& results) {
        for (const auto& result : results) {
            if (result.ok() && result.response.status == 410) {
                return end_removed(error_in(result.response));
            }
            const auto why = refusal_in(result);
            if (why && why->starts_with(copy_refusal)) return fail("this node is refused: " + *why);
        }
        if (is_start || (owner() == no_node && !linked_.is_voter(id()))) end_if_refused(results);
    });
}

// A node that all others refuse has the wrong data, id or list of peers, and must end. If only some
// refuse it, they may be the wrong ones. A machine with another secret or cluster may have lost its
// disk, so such machines count only as a majority.
void RaftNode::end_if_refused(const std::vector<ServiceResult>& results) {
    std::string refusal;
    std::size_t strangers = 0;
    for (const auto& result : results) {
        if (result.ok() && result.response.status == 200) return;
        const auto why = refusal_in(result);
        if (!why) continue;
        const auto cluster = result.response.headers.find(cluster_header);
        const bool is_stranger =
            result.response.status == 401 || (cluster && *cluster != identity_.cluster_id);
        if (!is_stranger || ++strangers > linked_.members().size() / 2) {
            refusal = *why;
        } else {
            service_logger("raft")->warn("the machine at a member's address refuses this node: {}",
                                         *why);
        }
    }
    if (!refusal.empty()) fail(refusal);
}

bool RaftNode::lacks_contact() const {
    if (owner() == no_node || search_->needs_round()) return true;
    const auto followers = driver_->core().peers();
    return std::any_of(followers.begin(), followers.end(),
                       [](const auto& follower) { return !follower.recently_heard; });
}

// Updates the links after a membership change, and promotes learners at the leader.
void RaftNode::follow_membership() {
    const auto& membership = driver_->core().membership();
    if (!(membership == linked_) && !membership.empty()) {
        linked_ = membership;
        search_->set_members(membership);
    }
    if (was_removed(id())) end_removed("this node was removed from its cluster");
    if (scheduler_.now_us() > greeted_us_ + greet_again_us && lacks_contact()) greet_members(false);
    announce_address();
    promote_learners();
    hand_over_if_uncalled();
    scheduler_.call_after_ms(follow_ms, lifetime_.guard([this] { follow_membership(); }));
}

JointSupport RaftNode::joint_support(NodeId learner) const {
    return settings_.joint_support ? settings_.joint_support(learner) : JointSupport::yes;
}

std::vector<NodeId> RaftNode::learners_ready_for(Promotion promotion) const {
    const auto& core = driver_->core();
    std::vector<NodeId> ready;
    for (const auto& member : core.membership().members()) {
        if (member.is_voter) continue;
        const bool may_be_joint = joint_support(member.id) == JointSupport::yes;
        if (promotion == Promotion::joint && !may_be_joint) continue;
        if (core.has_caught_up(member.id)) ready.push_back(member.id);
    }
    return ready;
}

// Four voters survive the loss of one, like three, but need one more acknowledgement for each
// write. So the number of voters stays odd: two learners become voters together, or one alone if
// the number is even. Either way, the other nodes still have a majority if a promoted one dies.
void RaftNode::promote_learners() {
    const auto& core = driver_->core();
    const bool is_even = core.membership().voters().size() % 2 == 0;
    const std::size_t wanted = is_even ? 1 : 2;
    auto chosen = learners_ready_for(is_even ? Promotion::single : Promotion::joint);
    const bool are_same = std::exchange(next_voters_, chosen) == chosen;
    if (chosen.size() < wanted) return;
    if (!are_same || !core.is_open(roll_call_)) roll_call_ = driver_->call_roll();
    std::erase_if(chosen, [&](NodeId learner) { return !core.has_answered(learner, roll_call_); });
    if (chosen.size() < wanted) return;
    chosen.resize(wanted);
    const MembershipChange change{.kind = MembershipChange::Kind::promote, .promoted = chosen};
    if (driver_->change_membership(change, roll_call_).refusal != ProposeError::none) return;
    for (const NodeId learner : chosen) {
        service_logger("raft")->info("node {} has caught up and becomes a voter", learner);
    }
}

// If the learner were promoted after the removal, three voters would be two for a moment, and the
// death of one of them would stop the cluster.
std::optional<MembershipChange> RaftNode::removal_of(NodeId member) const {
    const Membership& membership = driver_->core().membership();
    MembershipChange change{.kind = MembershipChange::Kind::remove, .id = member};
    const std::size_t voters = membership.voters().size();
    if (!membership.is_voter(member) || voters == 1 || voters % 2 == 0) return change;
    if (const auto ready = learners_ready_for(Promotion::joint); !ready.empty()) {
        change.promoted = {ready.front()};
        return change;
    }
    bool has_successor = false;
    for (const auto& peer : driver_->core().peers()) {
        if (peer.id == member && !peer.recently_heard) return change;  // it is of no use meanwhile
        has_successor |= peer.recently_heard && !membership.is_voter(peer.id) &&
                         joint_support(peer.id) != JointSupport::no;
    }
    return has_successor ? std::nullopt : std::optional(change);
}

// A leader that can call the others but cannot be called keeps its majority, although no write
// reaches it. It hands over if the voters that can call it are no majority.
void RaftNode::hand_over_if_uncalled() {
    const auto& core = driver_->core();
    if (!leads() || scheduler_.now_us() < hands_over_again_us_) return;
    const auto patience_ms = std::max(settings_.election_min_ms / 3, min_uncalled_ms);
    std::vector<NodeId> callers{id()};
    std::optional<PeerStatus> successor;
    for (const auto& peer : core.peers()) {
        if (!peer.recently_heard || !core.membership().is_voter(peer.id)) continue;
        if (!links_.cannot_be_called_by(peer.id, patience_ms)) {
            callers.push_back(peer.id);
        } else if (!successor || peer.match > successor->match) {
            successor = peer;  // this node can call it, since the report was an answer
        }
    }
    const auto can_call = [&callers](NodeId voter) {
        return std::ranges::contains(callers, voter);
    };
    if (!successor || core.membership().quorum().is_reached(can_call)) return;
    if (driver_->transfer_leadership(successor->id).refusal != ProposeError::none) return;
    hands_over_again_us_ = scheduler_.now_us() + settings_.election_max_ms * 1000;
    service_logger("raft")->warn(
        "the other nodes cannot call this leader, so node {} takes over; check the firewall and "
        "the address of this node",
        successor->id);
}

bool RaftNode::was_removed(NodeId id) const {
    const auto& core = driver_->core();
    const auto& committed = core.membership_at(core.commit_index());
    return committed.find(id) == nullptr && id <= committed.highest_id();
}

// A node that runs when it is removed ends normally. Starting a removed node again is an error.
void RaftNode::end_removed(const std::string& why) {
    if (last_leader_ == no_node) return fail(why);
    if (on_removed_) std::exchange(on_removed_, nullptr)(why);
}

// ---- between nodes -----------------------------------------------------------------------------

Headers RaftNode::caller_headers() const {
    Headers headers{{node_header, std::to_string(id())}, {disk_header, identity_.disk_id}};
    if (!identity_.cluster_id.empty()) headers.set(cluster_header, identity_.cluster_id);
    return headers;
}

// The leader may be a new member that the log of this node does not have yet.
bool RaftNode::may_be_new_leader(NodeId node) const {
    const bool may_lead = owner() == no_node || owner() == node;
    return may_lead && node > driver_->core().membership().highest_id();
}

NodeId RaftNode::admit(const Headers& headers) const {
    if (driver_ == nullptr) throw HTTPError(503, waits_for());
    const NodeId from =
        parse_number<NodeId>(headers.find(node_header).value_or("")).value_or(no_node);
    if (from == no_node) {
        throw HTTPError(400, "the header Gavel-Node must be the caller's node id");
    }
    if (headers.find(cluster_header).value_or("") != identity_.cluster_id) {
        throw HTTPError(409, "this node belongs to cluster " + identity_.cluster_id +
                                 ", the caller to another one");
    }
    const auto& core = driver_->core();
    const auto& membership = core.membership();
    if (was_removed(from)) throw HTTPError(410, removed_sentence(from));
    if (const auto* member = membership.find(from)) {
        const auto disk = MemberAddress::parse(member->address).disk_id;
        if (!disk.empty() && headers.find(disk_header).value_or("") != disk) {
            throw HTTPError(409, "node " + std::to_string(from) +
                                     " of this cluster has another disk; a node that lost its disk "
                                     "joins again under a new id");
        }
        return from;
    }
    if (membership.empty() || may_be_new_leader(from)) return from;
    throw HTTPError(403, "node " + std::to_string(from) + " is not a member of this cluster");
}

void RaftNode::receive(const std::string& bundle, NodeId from) {
    auto messages = read_bundle(bundle);
    for (const auto& message : messages) {
        if (message.from != from || message.to != id()) {
            throw MalformedBytes("a message is not from its caller to this node");
        }
    }
    for (auto& message : messages) {
        links_.rpc_log().received(message, scheduler_.now_us());
        driver_->step(std::move(message));
    }
}

std::optional<HTTPError> RaftNode::refusal_of(const NodeIdentity& other) const {
    const std::string name = "node " + std::to_string(other.node_id);
    if (other.node_id == id() && other.disk_id != identity_.disk_id) {
        return HTTPError(409, "two nodes have the id " + std::to_string(id()) +
                                  "; give each its own RAFT_NODE_ID");
    }
    if (driver_ == nullptr) {
        const auto why = bootstrap_ != nullptr ? bootstrap_->contradiction(other) : "";
        return why.empty() ? std::nullopt : std::optional(HTTPError(409, why));
    }
    if (!other.cluster_id.empty() && other.cluster_id != identity_.cluster_id) {
        return HTTPError(409, name + " has the data of cluster " + other.cluster_id +
                                  ", this is cluster " + identity_.cluster_id +
                                  "; check DATA_DIR and RAFT_PEERS");
    }
    const std::string shortcut =
        other.peers.empty() ? "" : ". To keep its RAFT_PEERS, run `gavel rejoin` instead";
    if (was_removed(other.node_id)) {
        return HTTPError(410, removed_sentence(other.node_id) + shortcut);
    }
    const auto& membership = driver_->core().membership();
    const auto* const member = membership.find(other.node_id);
    const auto* const founder = initial_.find(other.node_id);
    const auto* const known = member != nullptr ? member : founder;
    if (known != nullptr && MemberAddress::parse(known->address).disk_id != other.disk_id) {
        return HTTPError(
            409, name +
                     " of this cluster has another disk: a node that lost its disk has "
                     "lost its votes; remove it (DELETE /raft/members/" +
                     std::to_string(other.node_id) +
                     "), move its data folder away and keep it, and start it with JOIN" + shortcut);
    }
    if (membership.empty()) return std::nullopt;  // this node has just joined
    if (member == nullptr) {
        // Only the leader is sure to know all members.
        if (!other.cluster_id.empty() && owner() != id()) {
            if (may_be_new_leader(other.node_id)) return std::nullopt;
            return HTTPError(503, name + " is not in the log of this node yet");
        }
        return HTTPError(409, name + " is not a member of this cluster; start it with JOIN");
    }
    const bool are_founders = founder != nullptr && initial_.find(id()) != nullptr;
    if (are_founders && other.peers != identity_.peers) {
        return HTTPError(409, "the peer lists disagree: the cluster was begun with RAFT_PEERS=" +
                                  identity_.peers + ", " + name + " has " + other.peers);
    }
    return std::nullopt;
}

Response RaftNode::greet(const nlohmann::json& greeting, const std::string& peer) {
    const auto other = NodeIdentity::from_json(greeting);
    if (const auto refusal = refusal_of(other)) {
        service_logger("raft")->warn("refused node {}: {}", other.node_id, refusal->what());
        Response response = JSONResponse::error(*refusal);
        if (driver_ != nullptr) response.headers.set(cluster_header, identity_.cluster_id);
        return response;
    }
    auto answer = identity_.to_json();
    answer["version"] = settings_.version;
    answer["run_id"] = run_id_;
    if (driver_ != nullptr && !driver_->core().membership().empty()) {
        answer["initial_members"] = members_to_json(initial_);
        answer["founders_version"] = founders_version_;
        search_->note_greeting(other.node_id, greeting, peer);
        search_->add_found(answer);
    }
    return JSONResponse(200, answer);
}

std::string RaftNode::refusal_of_version(const nlohmann::json& answer,
                                         const std::string& name) const {
    const bool is_older = answer.value("version", std::uint8_t{0}) < settings_.oldest_version;
    return is_older ? settings_.older_refusal(name) : "";
}

const Member* RaftNode::member_with_disk(const std::string& disk_id) const {
    for (const auto& member : driver_->core().membership().members()) {
        if (MemberAddress::parse(member.address).disk_id == disk_id) return &member;
    }
    return nullptr;
}

void RaftNode::fail(const std::string& why) {
    if (on_fatal_) on_fatal_(why);
}

}  // namespace gavel::raft
