#include "consensus/raft/driver/peer_links.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "common/limits.h"
#include "common/logging/logging.h"

namespace gavel::raft {
namespace {

// A body stays below the limit of an HTTP server (limits::max_body_bytes).
constexpr std::size_t max_bundle_bytes = 768 * 1024;
// Requests to one node without an answer. Later messages wait and share the next request.
constexpr std::size_t max_in_flight = 4;
// Above this the oldest waiting message is dropped: the core sends everything important again.
constexpr std::size_t max_queued_messages = 1'024;
// A request of another node is answered after this time at the latest.
constexpr std::int64_t hold_ms = 100;
// Below max_in_flight: otherwise a node with all its requests waiting here could send nothing.
constexpr std::size_t max_held = 2;
constexpr const char* cannot_call_header = "Gavel-Cannot-Call";
// After its last request, messages wait this long for the next one of a node that cannot be called.
constexpr std::int64_t next_request_us = 3 * hold_ms * 1000;
constexpr std::int64_t min_timeout_ms = 250;
constexpr std::int64_t max_timeout_ms = 2'000;
// Above the timeout of every request to another node.
constexpr std::int64_t retire_ms = gavel::limits::service_timeout_ms + 1'000;

const char* route_of(MessageType type) {
    switch (type) {
        case MessageType::pre_vote_request:
        case MessageType::pre_vote_response:
        case MessageType::vote_request:
        case MessageType::vote_response: return "/raft/request_vote";
        case MessageType::snapshot_request:
        case MessageType::snapshot_response: return "/raft/install_snapshot";
        case MessageType::timeout_now: return "/raft/timeout_now";
        default: return "/raft/append_entries";
    }
}

Response bundle_response(std::string bundle) {
    Response response;
    response.status = 200;
    response.headers.set("Content-Type", "application/octet-stream");
    response.body = std::move(bundle);
    return response;
}

}  // namespace

bool add_message(std::string& bundle, const Message& message, std::size_t max_bytes) {
    ByteWriter framed;
    framed.text(encode_message(message));
    if (!bundle.empty() && bundle.size() + framed.bytes().size() > max_bytes) return false;
    bundle += framed.bytes();
    return true;
}

std::vector<Message> read_bundle(std::string_view bytes) {
    ByteReader in(bytes);
    std::vector<Message> messages;
    while (!in.at_end()) messages.push_back(decode_message(in.text_view()));
    return messages;
}

bool RPCLog::is_logged(const Message& message, NodeId peer, bool outgoing, std::int64_t now_us) {
    switch (message.type) {
        case MessageType::pre_vote_request:
        case MessageType::vote_request:
        case MessageType::timeout_now: return true;
        case MessageType::snapshot_request: return message.offset == 0;
        case MessageType::append_request: break;
        default: return false;  // answers
    }
    if (!message.entries.empty()) return with_data_;
    const auto [last, first] = last_heartbeat_us_.try_emplace({peer, outgoing}, now_us);
    if (!first && now_us - last->second < min_interval_us_) return false;
    last->second = now_us;
    return true;
}

void RPCLog::sent(const Message& message, std::int64_t now_us) {
    if (!is_logged(message, message.to, true, now_us)) return;
    service_logger("raft")->info("Node {} sends RPC {} to Node {}", self_, name_of(message.type),
                                 message.to);
}

void RPCLog::received(const Message& message, std::int64_t now_us) {
    if (!is_logged(message, message.from, false, now_us)) return;
    service_logger("raft")->info("Node {} runs RPC {} called by Node {}", self_,
                                 name_of(message.type), message.from);
}

ServiceRequest request_to_node(std::string target, std::string body, Headers caller,
                               std::int64_t timeout_ms) {
    return {.method = "POST",
            .target = std::move(target),
            .body = std::move(body),
            .headers = std::move(caller),
            .request_id = make_request_id(),
            .timeout_ms = timeout_ms};
}

std::string error_in(const Response& response) {
    auto body = try_parse_json(response.body);
    return body.is_object() && body["error"].is_string() ? body["error"].get<std::string>() : "";
}

PeerLinks::PeerLinks(Scheduler& scheduler, const Options& options, MakeClient make_client)
    : scheduler_(scheduler),
      options_(options),
      make_client_(std::move(make_client)),
      rpc_log_(options_.heartbeat_ms, options_.log_data) {}

void PeerLinks::set_peers(const std::map<NodeId, std::string>& urls) {
    for (auto link = links_.begin(); link != links_.end();) {
        if (urls.count(link->first) > 0) {
            ++link;
            continue;
        }
        while (!link->second.held.empty()) answer_oldest(link->second, {});
        retire(std::move(link->second.client));
        link = links_.erase(link);
    }
    for (const auto& [peer, where] : urls) set_peer(peer, where);
}

void PeerLinks::set_peer(NodeId peer, const std::string& where) {
    auto& link = links_[peer];
    if (link.url == where) return;
    link.url = where;
    retire(std::exchange(link.client, make_client_(where)));
}

void PeerLinks::retire(std::unique_ptr<ServiceClient> client) {
    if (client == nullptr) return;
    retired_.push_back(std::move(client));
    scheduler_.call_after_ms(retire_ms, lifetime_.guard([this] { retired_.pop_front(); }));
}

ServiceClient* PeerLinks::client(NodeId peer) const {
    const auto found = links_.find(peer);
    return found == links_.end() ? nullptr : found->second.client.get();
}

ServiceClient& PeerLinks::client_for_one_request(const std::string& at) {
    auto made = make_client_(at);
    ServiceClient& client = *made;
    retire(std::move(made));
    return client;
}

std::string PeerLinks::url(NodeId peer) const {
    const auto found = links_.find(peer);
    return found == links_.end() ? "" : found->second.url;
}

void PeerLinks::hold(NodeId peer, Responder respond, bool is_probe) {
    // A node that joins may not know the URL of the leader yet: it can only answer its requests.
    if (links_.count(peer) == 0 && links_.size() >= limits::max_members) {
        respond(bundle_response({}));
        return;
    }
    auto& link = links_[peer];
    const std::int64_t now_us = scheduler_.now_us();
    link.uncalled_since_us.reset();
    link.calls_again_until_us = now_us + next_request_us;
    if (is_probe && !link.calls_fail) return respond(bundle_response({}));
    const auto timeout = scheduler_.call_after_ms(hold_ms, lifetime_.guard([this, peer] {
        // The requests of a node are answered in order, so this is the oldest.
        const auto found = links_.find(peer);
        if (found != links_.end() && !found->second.held.empty()) answer_oldest(found->second, {});
    }));
    link.held.push_back({std::move(respond), timeout});
    if (link.held.size() > max_held) answer_oldest(link, {});
    if (link.client != nullptr && now_us >= link.next_probe_us && link.in_flight < max_in_flight) {
        post(peer, link, false);
    }
    if (is_probe) flush(peer, link);
}

bool PeerLinks::cannot_be_called_by(NodeId peer, std::int64_t for_ms) const {
    const auto found = links_.find(peer);
    if (found == links_.end()) return false;
    const auto& since_us = found->second.uncalled_since_us;
    return since_us && scheduler_.now_us() - *since_us >= for_ms * 1000;
}

void PeerLinks::send(Message message) {
    const auto found = links_.find(message.to);
    if (found == links_.end()) return;
    rpc_log_.sent(message, scheduler_.now_us());
    auto& queue = found->second.queue;
    queue.push_back(std::move(message));
    if (queue.size() > max_queued_messages) queue.pop_front();
}

void PeerLinks::flush() {
    for (auto& [peer, link] : links_) flush(peer, link);
}

void PeerLinks::flush(NodeId peer, Link& link) {
    while (!link.queue.empty()) {
        if (!link.held.empty()) {
            answer_oldest(link, next_bundle(link));
            continue;
        }
        if (link.calls_fail && scheduler_.now_us() < link.calls_again_until_us) return;
        if (link.client == nullptr || link.in_flight >= max_in_flight) return;
        post(peer, link, true);
    }
}

// The next messages with the same route, as many as the limit allows. A node that joins can only
// answer, so its bundles have all routes: else each chunk of its snapshot would wait for a
// heartbeat.
std::string PeerLinks::next_bundle(Link& link) const {
    std::string bundle;
    const char* const route = route_of(link.queue.front().type);
    while (!link.queue.empty() &&
           (link.client == nullptr || std::strcmp(route_of(link.queue.front().type), route) == 0) &&
           add_message(bundle, link.queue.front(), max_bundle_bytes)) {
        link.queue.pop_front();
    }
    return bundle;
}

void PeerLinks::answer_oldest(Link& link, std::string bundle) {
    const Held held = std::move(link.held.front());
    link.held.pop_front();
    scheduler_.cancel(held.timeout);
    Response response = bundle_response(std::move(bundle));
    if (link.calls_fail) response.headers.set(cannot_call_header, "1");
    held.respond(std::move(response));
}

void PeerLinks::post(NodeId peer, Link& link, bool has_messages) {
    const char* const route =
        route_of(has_messages ? link.queue.front().type : MessageType::append_request);
    // An unreachable node must not block requests for longer than an election. A probe ends before
    // the next heartbeat, whose answer reports the failure.
    const std::int64_t heartbeat_ms = options_.heartbeat_ms;
    const auto timeout_ms = std::clamp(has_messages ? heartbeat_ms : heartbeat_ms * 3 / 4,
                                       min_timeout_ms, max_timeout_ms);
    link.next_probe_us = scheduler_.now_us() + std::max(heartbeat_ms / 2, min_timeout_ms) * 1000;
    ++link.in_flight;
    link.client->send(
        request_to_node(route, has_messages ? next_bundle(link) : "", caller_, timeout_ms),
        lifetime_.guard([this, peer](const ServiceResult& result) { answered(peer, result); }));
}

void PeerLinks::answered(NodeId peer, const ServiceResult& result) {
    const auto found = links_.find(peer);
    if (found == links_.end()) return;
    auto& link = found->second;
    if (link.in_flight > 0) --link.in_flight;
    const auto& response = result.response;
    link.calls_fail = !result.ok() || response.status != 200;
    if (link.calls_fail || !response.headers.find(cannot_call_header)) {
        link.uncalled_since_us.reset();
    } else if (!link.uncalled_since_us) {
        link.uncalled_since_us = scheduler_.now_us();
    }
    if (!link.calls_fail && !response.body.empty() && receive_) receive_(response.body, peer);
    if (result.ok() && response.status == 410 && removed_) removed_(error_in(response));
    flush(peer, link);
    if (link.uncalled_since_us && link.in_flight == 0) post(peer, link, false);
}

}  // namespace gavel::raft
