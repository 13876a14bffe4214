#include "consensus/raft/driver/leader_watch.h"

#include <utility>

#include "common/http/json_request.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t watch_hold_ms = 1'000;
constexpr std::int64_t watch_timeout_ms = 2 * watch_hold_ms;
constexpr std::int64_t probe_timeout_ms = 150;
// One probe is not enough: a process that is ending may still accept the first, and a message that
// it sent before its end may lift the first suspicion. Their number is limited, so that a follower
// that receives the leader's messages but cannot call it does not suspect it forever.
constexpr int probes_per_connection = 3;
constexpr std::int64_t probe_again_ms = 50;
constexpr std::int64_t watch_again_ms = 100;
constexpr std::int64_t failed_watch_pause_ms = 1'000;

}  // namespace

LeaderWatch::LeaderWatch(Scheduler& scheduler, const PeerLinks& links, Headers caller,
                         Suspect suspect)
    : scheduler_(scheduler),
      links_(links),
      caller_(std::move(caller)),
      suspect_(std::move(suspect)) {}

// ---- at a follower -----------------------------------------------------------------------------

void LeaderWatch::watch(NodeId leader, Term term) {
    if (leader == leader_ && term == term_) return;
    leader_ = leader;
    term_ = term;
    probes_left_ = probes_per_connection;
    ++last_request_;
    scheduler_.cancel(next_step_);
    if (leader != no_node) after_ms(0, &LeaderWatch::wait_at_leader);
}

void LeaderWatch::wait_at_leader() {
    const std::string url = links_.url(leader_);
    if (url.empty()) return after_ms(watch_again_ms, &LeaderWatch::wait_at_leader);
    if (std::exchange(url_, url) != url) client_ = links_.make_client(url);
    get("/raft/watch", watch_timeout_ms, &LeaderWatch::wait_ended);
}

void LeaderWatch::wait_ended(const ServiceResult& result) {
    if (result.ok() && result.response.status == 200) {
        probes_left_ = probes_per_connection;
        return after_ms(0, &LeaderWatch::wait_at_leader);
    }
    if (result.failure == ServiceFailure::timed_out) probes_left_ = 0;
    const bool is_refused = result.ok() && result.response.status < 500;
    if (is_refused || probes_left_ == 0) {
        return after_ms(failed_watch_pause_ms, &LeaderWatch::wait_at_leader);
    }
    probe();
}

void LeaderWatch::probe() {
    --probes_left_;
    get("/raft/status", probe_timeout_ms, &LeaderWatch::probe_ended);
}

void LeaderWatch::probe_ended(const ServiceResult& result) {
    if (result.ok()) probes_left_ = probes_per_connection;
    if (result.failure == ServiceFailure::unreachable) suspect_(leader_);
    const bool runs = result.ok() || result.failure == ServiceFailure::timed_out;
    if (runs || probes_left_ == 0) return after_ms(watch_again_ms, &LeaderWatch::wait_at_leader);
    after_ms(probe_again_ms, &LeaderWatch::probe);
}

// The request is not marked as idempotent: the client would hide a closed connection by sending it
// again.
void LeaderWatch::get(const char* target, std::int64_t timeout_ms, Answered answered) {
    auto request = request_to_node(target, {}, caller_, timeout_ms);
    request.method = "GET";
    const auto number = ++last_request_;
    client_->send(std::move(request),
                  lifetime_.guard([this, number, answered](const ServiceResult& result) {
                      if (number == last_request_) (this->*answered)(result);
                  }));
}

void LeaderWatch::after_ms(std::int64_t ms, Step step) {
    next_step_ = scheduler_.call_after_ms(ms, lifetime_.guard([this, step] { (this->*step)(); }));
}

// ---- at the leader -----------------------------------------------------------------------------

void LeaderWatch::hold(Responder respond) {
    const auto timeout =
        scheduler_.call_after_ms(watch_hold_ms, lifetime_.guard([this] { answer_oldest(); }));
    held_.push_back({std::move(respond), timeout});
    if (held_.size() > 2 * limits::max_members) answer_oldest();
}

void LeaderWatch::release() {
    while (!held_.empty()) answer_oldest();
}

void LeaderWatch::answer_oldest() {
    const Held held = std::move(held_.front());
    held_.pop_front();
    scheduler_.cancel(held.timeout);
    held.respond(JSONResponse::rendered(200, "{}"));
}

}  // namespace gavel::raft
