#include "services/gateway/health/health_watch.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <string_view>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/gateway/health/limits.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// 404 means that the provider is not configured. 401 means that the services share no secret, so
// nobody can sign in to use the provider.
HealthFacts::Provider state_of_provider(const SharedProbe::Answer& answer, bool is_failing) {
    if (is_failing) return HealthFacts::Provider::failing;
    const bool is_known = answer.ok() || answer.status == 404 || answer.status == 401;
    return is_known ? HealthFacts::Provider::fine : HealthFacts::Provider::unknown;
}

json problems_json(const std::vector<HealthProblem>& problems) {
    json list = json::array();
    for (const auto& [code, subject] : problems) {
        list.push_back(json{{"code", code}, {"subject", subject}});
    }
    return list;
}

// `reported` has a text for each added participant.
void add_causes(std::map<std::string, std::string>& causes, const json& reported) {
    if (!reported.is_object()) return;
    for (const auto& [name, cause] : reported.items()) {
        if (cause.is_string()) causes[name] = cause.get<std::string>();
    }
}

void describe_causes(json& problems, const char* code,
                     const std::map<std::string, std::string>& causes) {
    for (json& problem : problems) {
        const auto cause = causes.find(text_member(problem, "subject"));
        if (problem["code"] == code && cause != causes.end()) problem["cause"] = cause->second;
    }
}

}  // namespace

HealthWatch::HealthWatch(Parts parts)
    : parts_(std::move(parts)),
      processes_probe_(parts_.host.loop(), limits::probe_timeout_ms,
                       [this] { return coordinators_and_setup(); }),
      providers_probe_(parts_.host.loop(), limits::probe_timeout_ms,
                       [this] { return providers(); }) {}

Task<> HealthWatch::watch() {
    while (true) {
        co_await pause_ms(parts_.host.loop(), limits::health_watch_ms);
        Verdict verdict = co_await read();
        co_await report_to_accounts(std::move(verdict.problems));
    }
}

// The accounts service decides which problems are mailed (services/accounts/alarms).
Task<> HealthWatch::report_to_accounts(std::vector<HealthProblem> problems) const {
    const bool answers = std::ranges::any_of(facts_.services, [](const auto& one) {
        return one.name == "accounts service" && one.answers;
    });
    if (!answers) co_return;
    const std::uint64_t own = parts_.own_node ? parts_.own_node() : 0;
    const json body{{"problems", problems_json(problems)},
                    {"sends", own == 0 || mails_problems(facts_.nodes, std::to_string(own))}};
    ServiceRequest request = by_house("POST", "/alarms", json_text(body));
    request.timeout_ms = limits::probe_timeout_ms;
    co_await parts_.accounts->call(std::move(request));
}

Task<Verdict> HealthWatch::read() {
    if (verdict_ && parts_.host.loop().now_us() < fresh_until_us_) return ready(*verdict_);
    return task_from<Verdict>([this](const Completion<Verdict>& done) {
        waiting_.push_back(done);
        if (waiting_.size() == 1) tasks_.add(run_round());
    });
}

Task<> HealthWatch::run_round() {
    const auto nodes = parts_.cluster.probe();
    const auto services = parts_.status.probe();
    const auto processes = processes_probe_.read();
    note_services(co_await services);
    note_coordinators_and_setup(co_await processes);
    co_await nodes;
    parts_.cluster.add_facts(facts_);

    note_providers(co_await providers_probe_.read());
    decide();
    for (const auto& done : std::exchange(waiting_, {})) done(*verdict_);
}

void HealthWatch::decide() {
    facts_.do_bids_fail =
        parts_.bids != nullptr && parts_.bids->persist(parts_.host.loop().now_us());
    verdict_ = decide_health(facts_);
    if (parts_.bids != nullptr && (!verdict_->is_log_writable || facts_.is_restore_waiting))
        parts_.bids->forget();
    const std::int64_t now_s = parts_.host.wall_clock_us() / 1'000'000;
    events_.note_problems(verdict_->problems, now_s);
    if (const auto leader = parts_.cluster.leader()) {
        // The first leader that this gateway sees may have been elected long ago.
        const bool is_earlier = !events_.knows_a_leader() && leader->elected_s != 0;
        events_.note_leader(leader->id, leader->term, is_earlier ? leader->elected_s : now_s);
    }
    fresh_until_us_ = parts_.host.loop().now_us() + limits::probe_keep_ms * 1000;
}

void HealthWatch::note_services(std::vector<HealthFacts::Service> services) {
    facts_.is_auction_service_ready = services.front().is_ready;
    services.erase(services.begin());
    services.push_back({"gateway", true, parts_.is_gateway_ready()});
    facts_.services = std::move(services);
}

std::vector<SharedProbe::Target> HealthWatch::coordinators_and_setup() const {
    std::vector<SharedProbe::Target> targets;
    for (const auto& coordinator : parts_.coordinators) targets.push_back({coordinator.client});
    targets.push_back({parts_.setup, "/setup/problems", true});
    return targets;
}

void HealthWatch::note_coordinators_and_setup(const Answers& answers) {
    facts_.coordinators.clear();
    facts_.silent_participants.clear();
    facts_.causes_of_silence.clear();
    facts_.unacknowledged_decisions.clear();
    for (std::size_t i = 0; i < parts_.coordinators.size(); ++i) {
        facts_.coordinators.push_back(
            {parts_.coordinators[i].address, answers[i].status != 0, answers[i].ok()});
        json readiness = answers[i].object();
        for (const json& name : readiness["silent"]) {
            if (name.is_string()) ++facts_.silent_participants[name.get<std::string>()];
        }
        add_causes(facts_.causes_of_silence, readiness["causes"]);
        add_causes(facts_.unacknowledged_decisions, readiness["unacknowledged"]);
    }
    json setup = answers.back().object();
    facts_.is_setup_known = parts_.setup == nullptr || setup["problems"].is_array();
    facts_.setup_problems.clear();
    for (const json& problem : setup["problems"]) {
        if (facts_.setup_problems.size() == limits::max_setup_problems) break;
        facts_.setup_problems.push_back(
            {text_member(problem, "code"), text_member(problem, "subject")});
    }
    const json& backup = setup["backup_service"];
    backup_service_answers_ = backup.is_boolean() ? std::optional(backup == true) : std::nullopt;
}

// Each machine sends its own sign-in mails, but only the leader sends those of the outbox. Mails
// can also wait there for a mail server that is not set, as after a restore.
std::vector<SharedProbe::Target> HealthWatch::providers() const {
    // A node passes requests on to its leader, even if this gateway does not know that one.
    const bool has_leader = std::ranges::any_of(
        facts_.nodes, [](const auto& node) { return node.is_leader || node.knows_leader; });
    const auto can_answer = [&](std::string_view name) {
        return has_leader &&
               std::any_of(facts_.services.begin(), facts_.services.end(),
                           [name](const auto& one) { return one.name == name && one.is_ready; });
    };
    return {{has_leader ? &parts_.auctions : nullptr, "/cards", true},
            {can_answer("accounts service") ? parts_.accounts : nullptr, "/mails/server", true},
            {can_answer("notifier service") ? parts_.notifier : nullptr, "/outbox", true}};
}

// A provider that was not asked keeps its state. The reason why it was not asked is a problem too.
void HealthWatch::note_providers(const Answers& answers) {
    const SharedProbe::Answer& cards = answers[0];
    const SharedProbe::Answer& mail_server = answers[1];
    const SharedProbe::Answer& outbox = answers[2];
    json stripe = cards.object();
    facts_.is_leader_confirmed = cards.ok();
    // After a failover, the leader that has confirmed is another one than the nodes have named.
    facts_.is_leader_relayed = cards.ok() && parts_.cluster.is_url_of_leader(cards.leader);
    if (cards.was_asked) facts_.cards = state_of_provider(cards, stripe["failing"] == true);
    if (cards.ok()) {
        facts_.is_restore_waiting = stripe.contains("restore_waiting");
        facts_.is_superseded = stripe.contains("superseded");
        facts_.has_newer_copy = stripe.contains("newer_copy");
        facts_.is_restore_unconfirmed = stripe["enabled"] == true && stripe.contains("restore");
    }
    if (!mail_server.was_asked) return;
    const auto has_trouble = [](const SharedProbe::Answer& answer) {
        return !text_member(answer.object(), "trouble").empty();
    };
    facts_.mail = state_of_provider(mail_server.ok() && outbox.was_asked ? outbox : mail_server,
                                    has_trouble(mail_server) || has_trouble(outbox));
}

json HealthWatch::describe(Reader reader) const {
    const Verdict& verdict = verdict_.value();
    json body = parts_.cluster.describe(reader == Reader::manager);
    body["health"]["state"] = health_state_names.at(static_cast<std::size_t>(verdict.state));
    body["events"] = events_.describe(reader != Reader::anybody);
    if (facts_.has_database) body["log"] = "postgresql";
    if (backup_service_answers_) body["backup_service"] = *backup_service_answers_;
    for (const auto& one : facts_.coordinators) {
        body["coordinators"].push_back(
            json{{"url", reader == Reader::manager ? one.name : ""}, {"reachable", one.answers}});
    }
    if (reader == Reader::anybody) return body;
    json& problems = body["health"]["problems"] = problems_json(verdict.problems);
    describe_causes(problems, "participant_silent", facts_.causes_of_silence);
    describe_causes(problems, "decisions_unacknowledged", facts_.unacknowledged_decisions);
    return body;
}

void HealthWatch::append_to(MetricsPage& page) const {
    // Before the first verdict the state is unknown, which is never `ok`.
    page.gauge("gavel_health_state", "The verdict on health: 0 is ok, 1 degraded, and 2 down.", {},
               static_cast<int>(verdict_ ? verdict_->state : HealthState::degraded));
}

}  // namespace gavel::gateway
