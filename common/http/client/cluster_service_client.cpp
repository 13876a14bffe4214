#include "common/http/client/cluster_service_client.h"

#include <algorithm>
#include <cassert>
#include <string_view>

#include "common/base/text.h"
#include "common/http/tracing/trace.h"
#include "common/limits.h"
#include "common/logging/logging.h"

namespace gavel {
namespace {

constexpr std::int64_t first_pause_ms = 20;
constexpr std::int64_t max_pause_ms = 200;
constexpr std::int64_t overdue_after_ms = 200;
constexpr std::int64_t overdue_check_us = 25'000;

std::string_view without_slash(std::string_view url) {
    if (url.ends_with('/')) url.remove_suffix(1);
    return url;
}

// The "wait_ms" of a long poll; nothing for another request.
std::optional<std::int64_t> wait_ms_of(std::string_view target) {
    constexpr std::string_view name = "wait_ms=";
    auto at = target.find('?');
    while (at != std::string_view::npos) {
        target.remove_prefix(at + 1);
        at = target.find('&');
        if (!target.starts_with(name)) continue;
        return parse_number<std::uint32_t>(target.substr(0, at).substr(name.size())).value_or(0);
    }
    return std::nullopt;
}

std::shared_ptr<ClusterView> view_without_questions(Scheduler& scheduler) {
    return std::make_shared<ClusterView>(scheduler, ClusterView::Kind::with_leader,
                                         std::vector<std::unique_ptr<ServiceClient>>());
}

bool may_have_happened(const ServiceResult& result) {
    if (result.ok()) return result.response.status == 504;
    return result.failure == ServiceFailure::lost || result.failure == ServiceFailure::timed_out;
}

bool had_no_effect(const ServiceResult& result) {
    return result.failure == ServiceFailure::overloaded ||
           (result.ok() && result.response.status == 503);
}

// True when another node may answer differently.
bool is_node_failure(const ServiceResult& result) {
    if (result.ok()) {
        const bool is_final = result.response.headers.find(final_header).has_value();
        return (result.response.status == 503 || result.response.status == 504) && !is_final;
    }
    return may_have_happened(result) || result.failure == ServiceFailure::unreachable;
}

}  // namespace

ClusterServiceClient::ClusterServiceClient(std::string service, std::vector<Node> nodes,
                                           Scheduler& scheduler, std::uint64_t seed,
                                           std::shared_ptr<ClusterView> view)
    : service_(std::move(service)),
      nodes_(std::move(nodes)),
      scheduler_(scheduler),
      random_(seed),
      view_(view ? std::move(view) : view_without_questions(scheduler)),
      leader_(view_->leader()) {
    assert(!nodes_.empty());
    reading_node_ = random_() % nodes_.size();
    if (!leader_.is_known) leader_.node = reading_node_;
}

ClusterServiceClient::~ClusterServiceClient() {
    for (const auto& call : calls_) scheduler_.cancel(call->timer);
    scheduler_.cancel(next_check_);
}

void ClusterServiceClient::send(ServiceRequest request, Callback callback) {
    if (calls_.size() >= limits::max_queued_requests) {
        callback({ServiceFailure::overloaded, {}});
        return;
    }
    const auto call = std::make_shared<Call>();
    const bool reads = is_read(request.method);
    if (reads) {
        const auto wait_ms = wait_ms_of(request.target);
        call->kind = wait_ms ? Kind::long_poll : Kind::read;
        call->wait_ms = wait_ms.value_or(0);
    }
    const auto patience_ms =
        reads ? request.timeout_ms : std::max(request.timeout_ms, limits::cluster_timeout_ms);
    call->deadline_us = scheduler_.now_us() + patience_ms * 1000;
    call->request = std::move(request);
    call->request.idempotent = call->request.idempotent || reads;
    call->callback = std::move(callback);
    call->failed.assign(nodes_.size(), false);
    call->node = preferred(call->kind);
    call->place = calls_.insert(calls_.end(), call);
    try_once(call);
}

void ClusterServiceClient::try_once(const CallPointer& call) {
    call->node = choose_node(*call);
    ServiceRequest request = call->request;
    if (call->kind == Kind::write && call->may_have_happened) {
        request.headers.set(repeat_header, "1");
    }
    if (call->kind != Kind::long_poll) {
        const std::int64_t try_timeout_ms = call->kind == Kind::write
                                                ? limits::cluster_write_timeout_ms
                                                : limits::cluster_try_timeout_ms;
        const auto left_ms =
            std::max<std::int64_t>((call->deadline_us - scheduler_.now_us()) / 1000, 1);
        request.timeout_ms = request.idempotent ? std::min(left_ms, try_timeout_ms) : left_ms;
    }
    // The node's client would repeat a poll whose connection is lost, at an address that may have
    // fallen silent. Nothing would be overdue until the poll's waiting time has passed.
    if (call->kind == Kind::long_poll && nodes_.size() > 1) request.idempotent = false;
    call->tried_us = scheduler_.now_us();
    if (nodes_.size() > 1) check_tries_at(overdue_us(*call));
    nodes_[call->node].client->send(
        std::move(request),
        lifetime_.guard([this, call, number = ++call->tries](ServiceResult result) {
            if (number == call->tries) answered(call, std::move(result));
        }));
}

std::int64_t ClusterServiceClient::overdue_us(const Call& call) {
    return *call.tried_us + (call.wait_ms + overdue_after_ms) * 1000;
}

// All tries share one timer, so that a bid sets none.
void ClusterServiceClient::check_tries_at(std::int64_t due_us) {
    if (next_check_.serial != 0 && next_check_.due_us <= due_us) return;
    scheduler_.cancel(next_check_);
    next_check_ = scheduler_.call_at(due_us, [this] { check_tries(); });
}

void ClusterServiceClient::check_tries() {
    next_check_ = {};
    const std::int64_t now_us = scheduler_.now_us();
    // Copied, because a moved try can end its call at once.
    for (const auto& call : std::vector<CallPointer>(calls_.begin(), calls_.end())) {
        if (!call->tried_us) continue;
        check_tries_at(std::max(overdue_us(*call), now_us + overdue_check_us));
        if (overdue_us(*call) > now_us) continue;
        view_->ask();
        if (!call->request.idempotent) continue;
        const auto replacement = view_->replacement_for(call->node, call->kind == Kind::read);
        if (replacement) move_try(call, *replacement);
    }
}

void ClusterServiceClient::move_try(const CallPointer& call, std::size_t node) {
    const ServiceRequest& request = call->request;
    const std::int64_t waited_us = scheduler_.now_us() - *call->tried_us;
    service_logger("gavel")->warn(
        "abandoned {} {} at {} of the {} after {} ms, and asking {} instead (request {})",
        request.method, request.target.substr(0, request.target.find('?')), nodes_[call->node].url,
        service_, waited_us / 1000, nodes_[node].url, request.request_id);
    if (request.trace && !request.trace->is_finished()) {
        request.trace->add("abandoned_try", waited_us);
    }
    call->may_have_happened = true;
    call->failed[node] = false;
    preferred(call->kind) = node;
    try_once(call);
}

void ClusterServiceClient::answered(const CallPointer& call, ServiceResult result) {
    call->tried_us.reset();
    if (result.ok()) learn(*call, result.response);
    if (!is_node_failure(result)) {
        // This is true for the last try, but not for the earlier ones.
        if (call->may_have_happened && had_no_effect(result)) {
            give_up(call);
        } else {
            finish(call, std::move(result));
        }
        return;
    }
    if (!result.ok()) view_->note_failure(call->node);
    avoid_node(*call);
    call->may_have_happened = call->may_have_happened || may_have_happened(result);
    if (may_have_happened(result) && !call->request.idempotent) {
        finish(call, std::move(result));
        return;
    }
    try_next(call, result);
}

void ClusterServiceClient::avoid_node(const Call& call) {
    std::size_t& node = preferred(call.kind);
    if (node != call.node) return;
    node = node_after(node, std::vector<bool>(nodes_.size(), false));
    if (call.kind == Kind::write) leader_.is_known = false;
}

void ClusterServiceClient::try_next(const CallPointer& call, const ServiceResult& result) {
    call->failed[call->node] = true;
    if (result.ok() && result.response.headers.find(leader_header) == "self") {
        call->refusal = result.response;
    }
    const std::size_t next = node_after(call->node, call->failed);
    const bool round_is_over = call->failed[next] || view_->is_silent(next);
    const auto due_us = scheduler_.now_us() + next_pause_us(*call);
    if (due_us >= call->deadline_us || (round_is_over && call->kind == Kind::long_poll)) {
        give_up(call);
        return;
    }
    if (round_is_over) call->failed.assign(nodes_.size(), false);
    call->timer = scheduler_.call_at(due_us, [this, call] { try_once(call); });
}

void ClusterServiceClient::give_up(const CallPointer& call) {
    if (call->may_have_happened) {
        finish(call, {ServiceFailure::timed_out, {}});
    } else if (call->refusal) {
        finish(call, {ServiceFailure::none, std::move(*call->refusal)});
    } else {
        finish(call,
               {ServiceFailure::none, JSONResponse::unavailable("no node of the " + service_ +
                                                                " can do this now, try again")});
    }
}

void ClusterServiceClient::finish(const CallPointer& call, ServiceResult result) {
    calls_.erase(call->place);
    const auto callback = std::exchange(call->callback, nullptr);
    callback(std::move(result));
}

std::size_t ClusterServiceClient::choose_node(Call& call) {
    if (const auto best = preferred(call.kind); !call.failed[best]) return best;
    return node_after(call.node, call.failed);
}

std::size_t ClusterServiceClient::node_after(std::size_t node,
                                             const std::vector<bool>& failed) const {
    std::optional<std::size_t> silent;
    for (std::size_t step = 1; step <= nodes_.size(); ++step) {
        const std::size_t next = (node + step) % nodes_.size();
        if (failed[next]) continue;
        if (!view_->is_silent(next)) return next;
        if (!silent) silent = next;
    }
    return silent.value_or(node);
}

void ClusterServiceClient::learn(const Call& call, const Response& response) {
    // A node that answers reads may be behind, and name an earlier leader. But when the
    // supposed leader itself names another one, long polls must move there: a follower receives new
    // events later.
    const bool polled_leader = call.kind == Kind::long_poll && call.node == leader_.node;
    if (call.kind != Kind::write && leader_.is_known && !polled_leader) return;
    const auto leader = response.headers.find(leader_header);
    if (!leader) return;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const bool leads = *leader == "self"
                               ? i == call.node
                               : without_slash(*leader) == without_slash(nodes_[i].url);
        if (!leads) continue;
        if (i == call.node) {
            leader_ = {i, true};
        } else {
            view_->follow(i);
        }
        return;
    }
}

std::int64_t ClusterServiceClient::next_pause_us(Call& call) {
    // It grows slowly, because an early election takes only about 50 ms.
    call.pause_ms = std::clamp(call.pause_ms * 5 / 4, first_pause_ms, max_pause_ms);
    // Random, so that requests that failed together are not repeated together.
    const auto half_us = call.pause_ms * 500;
    return half_us + static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(half_us));
}

}  // namespace gavel
