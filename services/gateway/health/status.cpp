#include "services/gateway/health/status.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/network_address.h"
#include "common/http/url.h"
#include "common/logging/logging.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/gateway/health/limits.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// The members of a node's status that are passed on if they are numbers.
constexpr std::array numbers = {"node_id",       "term",       "leader_id",       "commit_index",
                                "applied_index", "last_index", "last_election_ms"};
constexpr std::array log_positions = {"commit_index", "applied_index", "last_index"};
constexpr std::array node_roles = {"follower", "pre-candidate", "candidate", "leader", "starting"};

// Null when the member is missing or not a number.
json number_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number_unsigned() ? *found : json();
}

json list_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_array() ? *found : json::array();
}

// The first object of the list that `fits`, or null.
template <typename Predicate>
json find_in(const json& list, Predicate fits) {
    const auto found = std::find_if(list.begin(), list.end(), [&fits](const json& item) {
        return item.is_object() && fits(item);
    });
    return found == list.end() ? json() : *found;
}

bool has_replaced_data(const SharedProbe::Answer& answer) {
    return answer.status == 503 &&
           text_member(try_parse_json(answer.body), "code") == data_replaced_code;
}

json describe_node(const std::string& address, const json& status, const json& leader,
                   const json& members) {
    json node = {{"url", address}, {"reachable", status.is_object()}, {"role", nullptr}};
    for (const auto* name : numbers) node[name] = number_in(status, name);
    const std::string role = text_member(status, "role");
    if (std::find(node_roles.begin(), node_roles.end(), role) != node_roles.end())
        node["role"] = role;

    const json member = find_in(members, [url = "http://" + address](const json& item) {
        const std::string its_url = text_member(item, "url");
        return its_url == url || its_url == url + "/";
    });
    if (node["node_id"].is_null()) node["node_id"] = number_in(member, "id");
    // A learner receives the log but has no vote.
    node["voter"] = member.is_null() ? json() : json(text_member(member, "role") == "voter");
    const json& id = node["node_id"];
    json lag;
    if (!leader.is_null() && !id.is_null()) {
        const json peer = find_in(list_in(leader, "peers"),
                                  [&id](const json& item) { return number_in(item, "id") == id; });
        lag = number_in(leader, "node_id") == id ? json(0U) : number_in(peer, "lag");
    }
    node["lag"] = std::move(lag);
    return node;
}

void add_stream_counters(std::string& out, const EventHub& hub) {
    const EventHub::Counters counters = hub.counters();
    JSONObject stream(out);
    append_number(stream.begin("subscribers"), counters.subscribers);
    append_number(stream.begin("max_subscribers"), hub.max_subscribers());
    append_number(stream.begin("delivered_events"), counters.delivered_events);
    append_number(stream.begin("delivered_bytes"), counters.delivered_bytes);
    append_number(stream.begin("coalesced"), counters.coalesced);
    append_number(stream.begin("disconnected_slow"), counters.disconnected_slow);
    append_number(stream.begin("queued_bytes"), counters.queued_bytes);
}

std::set<std::string> with_public_nodes(const std::vector<std::string>& hosts,
                                        const std::vector<ClusterStatus::Node>& nodes) {
    std::set<std::string> all(hosts.begin(), hosts.end());
    for (const auto& node : nodes) {
        const auto host = address_in(node.address).value_or(split_host_port(node.address).host);
        if (may_be_public(host)) all.emplace(host);
    }
    return all;
}

// A machine that has lost its disk can answer at a member's address, as a house of its own. The
// member then counts as unreachable. The real cluster is the one whose node lists the most members.
// `answers` has the status and the members of each node.
void forget_other_clusters(std::vector<SharedProbe::Answer>& answers) {
    const auto cluster_at = [&](std::size_t i) {
        return text_member(answers[i].object(), "cluster_id");
    };
    std::string real;
    std::size_t most = 0;
    for (std::size_t i = 0; i < answers.size(); i += 2) {
        const std::size_t members = list_in(answers[i + 1].object(), "members").size();
        if (members <= most) continue;
        most = members;
        real = cluster_at(i);
    }
    for (std::size_t i = 0; i < answers.size() && !real.empty(); i += 2) {
        const std::string own = cluster_at(i);
        if (!own.empty() && own != real) answers[i] = answers[i + 1] = {};
    }
}

}  // namespace

void warn_of_public_peers(const std::vector<std::string>& hosts,
                          const std::vector<ClusterStatus::Node>& nodes) {
    for (const auto& host : with_public_nodes(hosts, nodes)) {
        service_logger("gavel")->warn(
            "the peer {} has a public address or name, and secrets, names and sealed bids can "
            "travel to it in clear text; set CLUSTER_TLS=require (for PostgreSQL: "
            "sslmode=verify-full) or use a private network, as docs/operators/security.md explains",
            host);
    }
}

json SharedProbe::Answer::object() const {
    json parsed = ok() ? try_parse_json(body) : json();
    return parsed.is_object() ? parsed : json();
}

void SharedProbe::read(Callback callback) {
    if (waiting_.empty() && scheduler_.now_us() < fresh_until_us_) return callback(answers_);
    waiting_.push_back(std::move(callback));
    if (waiting_.size() == 1) tasks_.add(run_round());
}

Task<std::vector<SharedProbe::Answer>> SharedProbe::read() {
    return task_from<std::vector<Answer>>([this](const auto& done) { read(done); });
}

Task<> SharedProbe::run_round() {
    const std::vector<Target> targets = targets_();
    const std::int64_t began_us = scheduler_.now_us();
    std::vector<Task<Answer>> under_way;
    for (const Target& target : targets) under_way.push_back(ask(target, began_us));
    std::vector<Answer> answers;
    for (const Task<Answer>& answer : under_way) answers.push_back(co_await answer);
    answers_ = std::move(answers);
    fresh_until_us_ = scheduler_.now_us() + limits::probe_keep_ms * 1000;
    for (const auto& callback : std::exchange(waiting_, {})) callback(answers_);
}

Task<SharedProbe::Answer> SharedProbe::ask(Target target, std::int64_t began_us) {
    if (target.client == nullptr) co_return Answer();
    ServiceRequest request{"GET", target.path};
    request.timeout_ms = timeout_ms_;
    request.idempotent = true;
    request.caller.is_house = target.is_by_house;
    ServiceResult result = co_await target.client->call(std::move(request));
    co_return Answer{true, result.ok() ? result.response.status : 0,
                     std::move(result.response.body), scheduler_.now_us() - began_us,
                     std::string(result.response.headers.find(leader_header).value_or(""))};
}

ClusterStatus::ClusterStatus(Scheduler& scheduler, ServiceClient& auctions, Nodes nodes,
                             std::vector<std::string> public_peers, PeerEncryption encryption)
    : list_nodes_(std::move(nodes)),
      public_peers_(std::move(public_peers)),
      encryption_(std::move(encryption)),
      probe_(scheduler, limits::cluster_status_timeout_ms, [this, &auctions] {
          nodes_ = list_nodes_();
          if (nodes_.size() == 1) nodes_.clear();
          std::vector<SharedProbe::Target> targets;
          if (nodes_.empty()) targets.push_back({&auctions, "/raft/status"});
          for (const auto& node : nodes_) {
              targets.push_back({node.client, "/raft/status"});
              targets.push_back({node.client, "/raft/members"});
          }
          return targets;
      }) {}

Task<> ClusterStatus::probe() {
    answers_ = co_await probe_.read();
    if (!nodes_.empty()) forget_other_clusters(answers_);
}

void ClusterStatus::add_facts(HealthFacts& facts) {
    facts.nodes.clear();
    facts.lost_machines.clear();
    const auto add_node = [&facts](const SharedProbe::Answer& answer) -> HealthFacts::Node& {
        json status = answer.object();
        HealthFacts::Node& node = facts.nodes.emplace_back();
        node.has_replaced_data = has_replaced_data(answer);
        node.answers = status.is_object();
        node.is_leader = status["role"] == "leader";
        node.knows_leader = status["leader_id"].is_number();
        node.has_full_disk = status["disk_full"] == true;
        node.has_hung_disk = status["disk_hangs"] == true;
        for (const json& id : status["lost_members"]) {
            if (node.is_leader) facts.lost_machines.push_back(json_text(id));
        }
        if (status["log"] == "postgresql") facts.has_database = true;
        return node;
    };
    if (nodes_.empty()) {
        HealthFacts::Node& only = add_node(answers_.front());
        // A service with its log in memory has no such route.
        if (answers_.front().status == 404) only.answers = only.is_leader = true;
        return;
    }
    const json cluster = render(answers_, true);
    const std::string leader_name =
        cluster["leader_id"].is_null() ? "" : json_text(cluster["leader_id"]);
    auto earlier_names = std::exchange(names_, {});
    std::vector<std::size_t> without_id;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const json& described = cluster["nodes"][i];
        const json& id = described["node_id"];
        const std::string& address = nodes_[i].address;
        HealthFacts::Node& node = add_node(answers_[2 * i]);
        earlier_names.try_emplace(address, address);
        node.name = names_[address] = id.is_null() ? earlier_names[address] : json_text(id);
        node.is_voter = described["voter"] != false;
        // The others may still name a node that has given up the lead.
        node.is_leader = node.name == leader_name && (node.is_leader || !node.answers);
        if (node.name == address) without_id.push_back(i);
    }
    // This gateway may call the leader by another address than the nodes do, and never have had its
    // answer. If all other nodes are known, the remaining one leads.
    const auto is_leader = [&](const HealthFacts::Node& node) { return node.name == leader_name; };
    if (without_id.size() != 1 || leader_name.empty() ||
        std::ranges::any_of(facts.nodes, is_leader))
        return;
    HealthFacts::Node& remaining = facts.nodes[without_id.front()];
    if (remaining.answers) return;
    remaining.name = leader_name;
    remaining.is_leader = true;
}

bool ClusterStatus::is_url_of_leader(const std::string& url) const {
    if (nodes_.empty()) return false;
    const json leader_id = render(answers_, true)["leader_id"];
    const auto is_it = [&](const json& member) {
        const std::string its_url = text_member(member, "url");
        return number_in(member, "id") == leader_id && (its_url == url || its_url == url + "/");
    };
    for (std::size_t i = 1; i < answers_.size(); i += 2) {
        if (!find_in(list_in(answers_[i].object(), "members"), is_it).is_null()) return true;
    }
    return false;
}

std::optional<ClusterStatus::Leader> ClusterStatus::leader() const {
    const json cluster = render(answers_, true);
    for (const json& node : cluster["nodes"]) {
        if (node["role"] != "leader" || node["term"] != cluster["term"]) continue;
        if (node["node_id"].is_null() || node["term"].is_null()) continue;
        const json& elected_ms = node["last_election_ms"];
        return Leader{node["node_id"].get<std::uint64_t>(), node["term"].get<std::uint64_t>(),
                      elected_ms.is_null() ? 0 : elected_ms.get<std::int64_t>() / 1000};
    }
    return std::nullopt;
}

json ClusterStatus::describe(bool for_operator) const {
    json answer = render(answers_, for_operator);
    if (!for_operator) return answer;
    const auto hosts =
        with_public_nodes(public_peers_, encryption_.is_required ? std::vector<Node>() : nodes_);
    if (!hosts.empty()) answer["public_peers"] = hosts;
    const auto plain =
        encryption_.plain_peers ? encryption_.plain_peers() : std::vector<std::string>();
    if (!plain.empty()) answer["plain_peers"] = plain;
    return answer;
}

json ClusterStatus::render(const std::vector<SharedProbe::Answer>& answers,
                           bool for_operator) const {
    if (nodes_.empty()) return {{"nodes", json::array()}};
    std::vector<json> statuses;
    json term;  // null is less than any number
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        statuses.push_back(answers[2 * i].object());
        term = std::max(term, number_in(statuses.back(), "term"));
    }
    json leader_id;
    json leader;   // the leader's status, if it is reachable
    json members;  // as the leader lists them, else as any node does
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const json& status = statuses[i];
        const bool is_current = !term.is_null() && number_in(status, "term") == term;
        const bool leads = is_current && text_member(status, "role") == "leader";
        if (is_current && leader_id.is_null()) leader_id = number_in(status, "leader_id");
        if (leads) leader = status;
        if (leads || members.empty()) members = list_in(answers[2 * i + 1].object(), "members");
    }
    json nodes = json::array();
    json without_cards = json::array();
    bool has_cards = false;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        nodes.push_back(describe_node(nodes_[i].address, statuses[i], leader, members));
        if (for_operator && text_member(statuses[i], "cards") == "on") has_cards = true;
        if (for_operator && text_member(statuses[i], "cards") == "off") {
            without_cards.push_back(nodes_[i].address);
        }
        if (for_operator && statuses[i].contains("entries")) {
            nodes.back()["entries"] = list_in(statuses[i], "entries");
        }
        if (for_operator) continue;
        nodes.back()["url"] = "";
        for (const auto* name : log_positions) nodes.back()[name] = nullptr;
    }
    json cluster{{"nodes", std::move(nodes)}, {"leader_id", leader_id}, {"term", term}};
    if (has_cards && !without_cards.empty()) cluster["without_stripe_key"] = without_cards;
    return cluster;
}

GatewayStatus::GatewayStatus(Parts parts)
    : parts_(std::move(parts)),
      started_us_(parts_.host.loop().now_us()),
      probe_(parts_.host.loop(), limits::probe_timeout_ms, [this] { return targets(); }) {}

std::vector<SharedProbe::Target> GatewayStatus::targets() {
    const std::int64_t now_us = parts_.host.loop().now_us();
    const bool searches = now_us >= next_search_us_;
    if (searches) next_search_us_ = now_us + limits::absent_service_probe_ms * 1000;
    std::vector<SharedProbe::Target> all;
    for (const auto& service : parts_.services) {
        all.push_back({service.is_configured || searches ? &service.client : nullptr});
    }
    return all;
}

void GatewayStatus::note_found_services(const std::vector<SharedProbe::Answer>& answers) {
    for (std::size_t i = 0; i < answers.size(); ++i) {
        if (answers[i].ok()) parts_.services[i].is_configured = true;
    }
}

Task<std::vector<HealthFacts::Service>> GatewayStatus::probe() {
    const auto answers = co_await probe_.read();
    note_found_services(answers);
    std::vector<HealthFacts::Service> found;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const Service& service = parts_.services[i];
        if (!service.is_configured) continue;
        const bool is_ready = answers[i].ok() && answers[i].object()["connected"] != false;
        found.push_back(
            {service.name, answers[i].status != 0, is_ready, has_replaced_data(answers[i])});
    }
    co_return found;
}

void GatewayStatus::read(const Responder& respond) {
    probe_.read([this, respond](const auto& answers) {
        note_found_services(answers);
        respond(JSONResponse::rendered(200, render(answers)));
    });
}

std::string GatewayStatus::render(const std::vector<SharedProbe::Answer>& answers) const {
    std::string text;
    {
        JSONObject status(text);
        status.begin("time") += unix_seconds_text(parts_.host.wall_clock_us());
        status.number("uptime_seconds", (parts_.host.loop().now_us() - started_us_) / 1'000'000);
        if (parts_.has_bidder_tokens) status.flag("bidder_tokens", true);
        add_stream_counters(status.begin("stream"), parts_.hub);
        append_number(status.begin("events_total"), parts_.view.events_total());
        append_number(status.begin("index"), parts_.view.last_event_index());
        JSONList services = status.list("services");
        for (std::size_t i = 0; i < answers.size(); ++i) {
            if (!parts_.services[i].is_configured) continue;
            JSONObject service = services.object();
            service.text("name", parts_.services[i].name);
            service.flag("healthy", answers[i].ok());
            append_decimal(service.begin("latency_ms"),
                           static_cast<std::uint64_t>(answers[i].latency_us), 3);
        }
    }
    return text;
}

ServiceClient* client_named(const std::vector<GatewayStatus::Service>& services, const char* name) {
    for (const auto& service : services) {
        if (service.name == name) return &service.client;
    }
    return nullptr;
}

}  // namespace gavel::gateway
