#include "common/http/client/cluster_view.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"

namespace gavel {
namespace {

constexpr std::int64_t round_pause_us = 100'000;
constexpr std::int64_t question_timeout_ms = 1'000;
constexpr std::int64_t report_lifetime_us = 1'500'000;
// A node is silent when a question has been open for this long. Among equal nodes the silence is
// the only evidence, so it must last longer.
constexpr std::int64_t silence_beside_leader_us = 100'000;
constexpr std::int64_t silence_among_equals_us = 300'000;

}  // namespace

ClusterView::ClusterView(Scheduler& scheduler, Kind kind,
                         std::vector<std::unique_ptr<ServiceClient>> nodes)
    : scheduler_(scheduler), kind_(kind) {
    for (auto& client : nodes) nodes_.push_back({std::move(client), std::nullopt, std::nullopt});
}

void ClusterView::ask() {
    const std::int64_t now_us = scheduler_.now_us();
    if (now_us < next_round_us_) return;
    next_round_us_ = now_us + round_pause_us;
    for (std::size_t node = 0; node < nodes_.size(); ++node) ask(node);
}

void ClusterView::ask(std::size_t node) {
    if (nodes_[node].asked_us) return;
    nodes_[node].asked_us = scheduler_.now_us();
    nodes_[node].client->send(
        {.method = "GET",
         .target = kind_ == Kind::with_leader ? "/raft/status" : "/livez",
         .request_id = make_request_id(),
         .timeout_ms = question_timeout_ms,
         .idempotent = true},
        lifetime_.guard([this, node](const ServiceResult& result) { take_answer(node, result); }));
}

void ClusterView::follow(std::size_t named) {
    const bool has_failed =
        named < nodes_.size() && nodes_[named].report && !nodes_[named].report->has_answered;
    if (!has_failed && !is_silent(named)) {
        leader_ = {named, true};
    } else if (has_failed && scheduler_.now_us() - nodes_[named].report->at_us >= round_pause_us) {
        ask(named);
    }
}

void ClusterView::take_answer(std::size_t node, const ServiceResult& result) {
    Report report{.at_us = scheduler_.now_us(), .has_answered = result.ok()};
    const auto status = try_parse_json(result.response.body);
    if (status.is_object() && status.contains("role") && status.contains("term") &&
        status["term"].is_number_unsigned()) {
        report.leads = status["role"] == "leader";
        report.knows_leader = status.contains("leader_id") && status["leader_id"].is_number();
        report.term = status["term"].get<std::uint64_t>();
    }
    nodes_[node].asked_us.reset();
    nodes_[node].report = report;
    if (report.leads && reported_leader() == node) leader_ = {node, true};
}

void ClusterView::note_failure(std::size_t node) {
    if (node < nodes_.size()) nodes_[node].report = Report{.at_us = scheduler_.now_us()};
}

const ClusterView::Report* ClusterView::recent_report(std::size_t node) const {
    const auto& report = nodes_[node].report;
    return report && scheduler_.now_us() - report->at_us < report_lifetime_us ? &*report : nullptr;
}

bool ClusterView::is_silent(std::size_t node) const {
    if (node >= nodes_.size()) return false;
    const auto& asked_us = nodes_[node].asked_us;
    const auto silence_us =
        kind_ == Kind::with_leader ? silence_beside_leader_us : silence_among_equals_us;
    if (asked_us && scheduler_.now_us() - *asked_us >= silence_us) return true;
    const Report* const report = recent_report(node);
    return report != nullptr && !report->has_answered;
}

std::optional<std::size_t> ClusterView::reported_leader() const {
    std::optional<std::size_t> leader;
    std::uint64_t term = 0;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        const Report* const report = recent_report(node);
        if (report == nullptr || report->term < term) continue;
        if (std::exchange(term, report->term) < report->term) leader.reset();
        if (report->leads && !is_silent(node)) leader = node;
    }
    return leader;
}

std::optional<std::size_t> ClusterView::forwarding_node() const {
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        const Report* const report = recent_report(node);
        if (report != nullptr && report->knows_leader && !is_silent(node)) return node;
    }
    return std::nullopt;
}

std::optional<std::size_t> ClusterView::replacement_for(std::size_t node, bool is_read) {
    if (kind_ == Kind::equal_nodes) {
        if (!is_silent(node)) return std::nullopt;
        for (std::size_t other = 0; other < nodes_.size(); ++other) {
            if (recent_report(other) != nullptr && !is_silent(other)) return other;
        }
        return std::nullopt;
    }
    const auto leader = reported_leader();
    if (leader == node || !(leader || is_silent(node))) return std::nullopt;
    const Report* const report = recent_report(node);
    if (leader) {
        const bool is_behind = report != nullptr && report->term < recent_report(*leader)->term;
        return is_behind || is_silent(node) || detour_ == node ? leader : std::nullopt;
    }
    // A leader that only pauses should get no second copy of a write.
    if (!is_read && (report == nullptr || report->has_answered)) return std::nullopt;
    const auto follower = forwarding_node();
    if (follower) detour_ = follower;
    return follower;
}

}  // namespace gavel
