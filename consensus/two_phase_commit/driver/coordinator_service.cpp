#include "consensus/two_phase_commit/driver/coordinator_service.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "common/http/tracing/trace.h"
#include "common/limits.h"
#include "common/logging/logging.h"

namespace gavel::two_phase {
namespace {

using nlohmann::json;

constexpr std::int64_t tick_ms = 50;
constexpr std::int64_t check_ms = 1'000;
constexpr std::int64_t commit_time_ms = 5'000;
constexpr std::int64_t message_timeout_ms = 2'000;
// After this time another coordinator completes a commit.
constexpr double take_over_after_s = 2;
// After this time the verdict reports a decision that an added participant has not acknowledged.
constexpr double overdue_after_s = 10;
constexpr std::size_t unfinished_page = 100;
// The delay of the commits to the other participants, and of `finished` after their answers. Both
// delays together must be shorter than take_over_after_s.
constexpr std::int64_t delay_ms = 500;
constexpr std::size_t max_small_answer_bytes = 4'096;
constexpr std::size_t max_reason_bytes = 1'000;  // the rest of a veto's reason is dropped

std::string target_of(MessageType type) {
    return std::string("/two_phase/") + name_of(type);
}

// The JSON object in an answer of the protocol; {} for any other answer, which may be long.
json small_object(const Response& response) {
    if (response.stream || response.body.size() > max_small_answer_bytes) return json::object();
    auto object = try_parse_json(response.body);
    return object.is_object() ? object : json::object();
}

const char* decision_of(const ServiceResult& record) {
    // The log lacks a transaction before its commit, and again when the decision is forgotten.
    if (record.response.status == 404) return "unknown";
    const auto state = read_json_member(record, "state", std::string());
    return state == "COMMIT" ? "commit" : state == "ABORT" ? "abort" : "pending";
}

bool is_success(int status) {
    return status >= 200 && status < 300;
}

std::string text_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

Message answer_to(const Message& sent, MessageType type) {
    Message answer;
    answer.type = type;
    answer.from = sent.to;
    answer.to = sent.from;
    answer.id = sent.id;
    return answer;
}

constexpr const char* no_answer_in_time = "it did not answer in time";

// REQUIRES: the call has not had the expected response
std::string cause_of(const ServiceResult& result) {
    if (result.ok()) return "it responds with status " + std::to_string(result.response.status);
    if (!result.response.body.empty()) return result.response.body;
    return result.failure == ServiceFailure::timed_out ? no_answer_in_time : "it cannot be reached";
}

Response too_many_transactions() {
    return JSONResponse::unavailable("too many transactions are under way, try again");
}

// Another coordinator would wait for the same participant, so the gateway does not try one.
Response finally_unavailable(const std::string& message) {
    Response response = JSONResponse::error({503, "participant_silent"}, message);
    response.headers.set("Retry-After", "1");
    response.headers.set(final_header, "1");
    return response;
}

const char* phase_of(MessageType type) {
    switch (type) {
        case MessageType::vote_request:
        case MessageType::vote_commit:
        case MessageType::vote_abort: return "voting";
        default: return "decision";
    }
}

void log_sent(const Message& message, const char* from, const char* to) {
    message_logger("two_phase")
        ->info("Phase {} of Node {} sends RPC {} to Phase {} of Node {}", from, message.from,
               name_of(message.type), to, message.to);
}

void log_received(const Message& message, const char* from, const char* to) {
    message_logger("two_phase")
        ->info("Phase {} of Node {} runs RPC {} called by Phase {} of Node {}", to, message.to,
               name_of(message.type), from, message.from);
}

std::string names_in(const Result& result) {
    std::string names;
    for (const auto& name : result.names) names += (names.empty() ? "" : ", ") + name;
    return names;
}

std::string outcome_text(const Result& result) {
    switch (result.kind) {
        case Result::Kind::committed: return "is committed";
        case Result::Kind::refused: return "is aborted: " + names_in(result) + " voted to abort";
        case Result::Kind::missing: return "is aborted: " + names_in(result) + " did not vote";
        case Result::Kind::too_late:
            return "is aborted: the auction service has refused the commit";
        case Result::Kind::unknown: break;
    }
    return "has an unknown outcome: the commit was not acknowledged in time";
}

}  // namespace

void log_sent(const Message& message) {
    log_sent(message, phase_of(message.type), phase_of(message.type));
}

void log_received(const Message& message) {
    log_received(message, phase_of(message.type), phase_of(message.type));
}

bool is_vote_to_commit(const Response& response) {
    return response.status == 200 && response.body.starts_with(R"({"vote":"commit")");
}

CoordinatorService::CoordinatorService(Scheduler& scheduler, const Options& options,
                                       const std::vector<Participant>& participants)
    : JSONRequestHandler("two_phase_coordinator"),
      options_(options),
      scheduler_(scheduler),
      record_owner_(participants.front().name),
      coordinator_({options.name, options.vote_time_ms * 1'000, commit_time_ms * 1'000}) {
    for (const auto& participant : participants) {
        names_.push_back(participant.name);
        participants_.emplace(participant.name, participant.client);
        if (participant.is_added) added_.insert(participant.name);
    }
    route("POST", "/transactions", internal(AnsweredBy::receiver), &CoordinatorService::begin);
    route("GET", "/transactions", internal(AnsweredBy::receiver), &CoordinatorService::read);
    route("GET", "/transactions/<id>", internal(AnsweredBy::receiver), &CoordinatorService::read);
    route("POST", "/transactions/<id>/inquiry", internal(AnsweredBy::receiver),
          &CoordinatorService::inquire);
    add_health_routes([this] { return readiness(); });
}

Response CoordinatorService::readiness() const {
    if (!is_ready_) return ready_unless("the records cannot be read yet");
    if (added_.empty()) return ready_unless("");
    if (!is_registered_) return ready_unless("the added participants are not in the log yet");
    const auto causes = watch_.silent(scheduler_.now_us());
    json body{{"status", "ready"}, {"silent", json::array()}, {"causes", causes}};
    for (const std::string& name : causes | std::views::keys) body["silent"].push_back(name);
    if (is_newest_overdue_ || is_older_overdue_) {
        body["unacknowledged"] = watch_.not_acknowledging(scheduler_.now_us());
    }
    return JSONResponse(200, body);
}

void CoordinatorService::start() {
    tick();
    check_services();
}

void CoordinatorService::tick() {
    scheduler_.call_after_ms(tick_ms, lifetime_.guard([this] { tick(); }));
    coordinator_.tick(scheduler_.now_us());
    pump();
}

// ---- clients -----------------------------------------------------------------------------------

void CoordinatorService::begin(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    const json& action = request.object();
    const auto kind = action.find("kind");
    if (kind == action.end() || (*kind != "create" && *kind != "close" && *kind != "write")) {
        throw bad_request(R"(kind must be "create", "close" or "write")");
    }
    if (!added_.empty() && !is_registered_) {
        return respond(
            JSONResponse::unavailable("the added participants are not in the log yet, try again"));
    }
    if (calls_.size() + connections_.waiting_transactions() >= limits::max_prepared_transactions) {
        return respond(too_many_transactions());
    }
    const std::int64_t last_try_us = scheduler_.now_us() + commit_time_ms * 1'000;
    auto call = std::make_shared<Call>(Call{relayed(request), action, respond, last_try_us});
    if (added_.empty()) return begin_transaction(call);
    connections_.add_transaction(
        [this, waiting = std::move(call)](ConnectionQueue::Turn turn) {
            if (!turn) return waiting->respond(too_many_transactions());
            waiting->turn = std::move(turn);
            begin_transaction(waiting);
        },
        scheduler_.now_us());
    pump();
}

void CoordinatorService::read(const JSONRequest& request, const Responder& respond) {
    pass_on(record_owner(), "auction service", relayed(request), respond);
}

void CoordinatorService::inquire(const JSONRequest& request, const Responder& respond) {
    ServiceRequest question = following(
        request, "GET",
        "/transactions/" + std::string(request.path_parameter("id")) + "?level=linearizable");
    record_owner().send(std::move(question), [respond](ServiceResult result) {
        const int status = result.response.status;
        if (!result.ok() || (status != 200 && status != 404)) {
            respond(JSONResponse::unavailable("the record cannot be read now, try again"));
        } else {
            respond(JSONResponse(200, {{"decision", decision_of(result)}}));
        }
    });
}

void CoordinatorService::begin_transaction(const std::shared_ptr<Call>& call) {
    Transaction transaction;
    transaction.id = call->action.at("kind").get<std::string>() + "-" + make_request_id();
    transaction.added = added_;
    call->ballot = nullptr;
    for (const auto& name : names_) {
        if (!absent_.contains(name)) transaction.participants.push_back(name);
    }
    calls_.emplace(transaction.id, call);
    message_logger("two_phase")
        ->info("transaction {} begins for request {}", transaction.id, call->request.request_id);
    enter_phase(*call, "phase_voting");
    coordinator_.begin(transaction, scheduler_.now_us());
    pump();
}

void CoordinatorService::enter_phase(Call& call, const char* next) const {
    if (!call.request.trace) return;
    const std::int64_t now_us = scheduler_.now_us();
    if (call.phase != nullptr) call.request.trace->add(call.phase, now_us - call.phase_began_us);
    call.phase = next;
    call.phase_began_us = now_us;
}

void CoordinatorService::finish(const Result& result) {
    const auto found = calls_.extract(result.id);
    if (found.empty()) return;
    const auto call = found.mapped();
    message_logger("two_phase")->info("transaction {} {}", result.id, outcome_text(result));
    enter_phase(*call, nullptr);
    if (call->request.trace) call->request.trace->note_transaction(result.id);
    ++(result.kind == Result::Kind::committed ? committed_
       : result.kind == Result::Kind::unknown ? unknown_
                                              : aborted_);
    switch (result.kind) {
        case Result::Kind::committed:
            if (!call->warning.empty()) call->answer.headers.set(warning_header, call->warning);
            [[fallthrough]];
        case Result::Kind::refused: call->respond(std::move(call->answer)); return;
        case Result::Kind::too_late:
            if (call->is_refused) return call->respond(std::move(call->answer));
            call->respond(JSONResponse::unavailable(
                "the decision came too late, nothing was changed; try again"));
            return;
        case Result::Kind::unknown:
            call->respond(JSONResponse::error(
                504,
                "the outcome is not known yet; repeat the request with the same Idempotency-Key"));
            return;
        case Result::Kind::missing: break;
    }
    const std::string names = names_in(result);
    bool lacks_added = false;
    for (const auto& name : result.names) {
        if (added_.contains(name)) {
            lacks_added = true;
            const auto& cause =
                call->failed_votes.try_emplace(name, no_answer_in_time).first->second;
            message_logger("two_phase")
                ->warn("transaction {}: {} did not vote, because {}", result.id, name, cause);
            watch_.note_missing_vote(name, cause, scheduler_.now_us());
        } else if (name != record_owner_) {
            absent_.insert(name);
        }
    }
    if (lacks_added) {
        return call->respond(finally_unavailable(names + " did not answer, nothing was changed"));
    }
    const bool lacks_record_owner = result.names.count(record_owner_) > 0;
    if (!lacks_record_owner && scheduler_.now_us() < call->last_try_us) {
        message_logger("two_phase")
            ->warn("{} does not answer, and is left out until it is ready", names);
        begin_transaction(call);
        return;
    }
    call->respond(JSONResponse::unavailable(names + " did not answer, nothing was changed"));
}

void CoordinatorService::append_to(MetricsPage& page) const {
    const auto count_by = [&page](const char* outcome, std::uint64_t count) {
        page.counter("gavel_transactions_total", "Transactions of this coordinator, by outcome.",
                     {{"outcome", outcome}}, count);
    };
    count_by("committed", committed_);
    count_by("aborted", aborted_);
    count_by("unknown", unknown_);
    page.gauge("gavel_transactions_waiting", "Clients that wait for a decision.", {},
               static_cast<double>(calls_.size() + connections_.waiting_transactions()));
}

// ---- absent participants and unfinished transactions -------------------------------------------

void CoordinatorService::check_services() {
    scheduler_.call_after_ms(check_ms, lifetime_.guard([this] { check_services(); }));
    const auto absent = absent_;  // an answer may come before send() returns
    for (const auto& name : absent) {
        ServiceRequest request;
        request.method = "GET";
        request.target = "/readyz";
        request.timeout_ms = check_ms;
        participants_.at(name).send(std::move(request),
                                    lifetime_.guard([this, name](const ServiceResult& result) {
                                        if (result.ok() && result.response.status == 200)
                                            absent_.erase(name);
                                    }));
    }
    for (const auto& name : added_) probe(name);
    read_unfinished(0);
}

// A participant needs no route for this probe, so only the statuses of proxies and the refusal of
// its token count as silence.
void CoordinatorService::probe(const std::string& added) {
    if (!probed_.insert(added).second) return;
    const auto note = [this, added](const ServiceResult& result) {
        probed_.erase(added);
        const int status = result.response.status;
        const bool answers = result.ok() && status != 401 && (status < 502 || status > 504);
        watch_.note_probe(added, answers ? "" : cause_of(result));
    };
    participants_.at(added).send(
        {.method = "GET", .target = "/readyz", .timeout_ms = options_.vote_time_ms},
        lifetime_.guard(note));
}

void CoordinatorService::read_unfinished(std::uint64_t before) {
    ServiceRequest request;
    request.method = "GET";
    // Without `added`, a node of release 0.8 omits the transactions of added participants.
    request.target =
        "/transactions?unfinished=1&added=1&level=none&limit=" + std::to_string(unfinished_page);
    if (before != 0) request.target += "&before=" + std::to_string(before);
    request.timeout_ms = message_timeout_ms;
    request.idempotent = true;
    const auto take_page = [this, before](const ServiceResult& result) {
        is_ready_ = result.ok() && result.response.status == 200;
        if (!is_ready_) return;
        try {
            const json page = parse_json(result.response.body);
            register_added(page);
            take_over(page);
            continue_after(page, before);
        } catch (const json::exception& error) {
            message_logger("two_phase")->error("the records cannot be read: {}", error.what());
        }
        pump();
    };
    record_owner().send(std::move(request), lifetime_.guard(take_page));
}

// Each round repeats the newest decisions and the next page of the older ones. So decisions that
// are never acknowledged keep neither newer nor older ones from being repeated.
void CoordinatorService::continue_after(const json& page, std::uint64_t before) {
    const json& records = page.at("transactions");
    const double overdue_s = page.at("time").get<double>() - overdue_after_s;
    const bool is_overdue = std::ranges::any_of(records, [overdue_s](const json& record) {
        return record.at("decided").get<double>() < overdue_s;
    });
    const std::uint64_t next =
        records.size() < unfinished_page ? 0 : records.back().at("position").get<std::uint64_t>();
    if (before != 0) {
        is_older_overdue_ = is_overdue;
        next_unfinished_ = next;
        return;
    }
    is_newest_overdue_ = is_overdue;
    if (next == 0) {
        is_older_overdue_ = false;
        next_unfinished_ = 0;
    } else if (connections_.waiting_repetitions() < 2 * unfinished_page) {
        read_unfinished(next_unfinished_ != 0 ? next_unfinished_ : next);
    }
}

// A coordinator removes participants only at its start. Otherwise two coordinators with one name
// and different settings would take turns at lifting the protection.
void CoordinatorService::register_added(const json& page) {
    const json lists = page.value("added_participants", json::object());
    const auto known = lists.value(options_.name, std::set<std::string>());
    if (known == added_) is_registered_ = true;
    if (is_registered_ && std::ranges::includes(known, added_)) return;
    if (std::exchange(is_registering_, true)) return;
    const json body{{"coordinator", options_.name}, {"participants", added_}};
    ServiceRequest request = by_house("PUT", "/two_phase/added_participants", json_text(body));
    request.idempotent = true;
    record_owner().send(std::move(request), lifetime_.guard([this](const ServiceResult& result) {
        is_registering_ = false;
        if (result.ok() && result.response.status == 200) is_registered_ = true;
    }));
}

void CoordinatorService::take_over(const json& page) {
    const double now_s = page.at("time").get<double>();
    std::set<std::string> added_elsewhere;
    for (const auto& list : page.value("added_participants", json::object())) {
        for (const auto& name : list.get<std::set<std::string>>()) {
            if (!added_.contains(name)) added_elsewhere.insert(name);
        }
    }
    for (const auto& record : page.at("transactions")) {
        if (record.at("decided").get<double>() + take_over_after_s > now_s) continue;
        Transaction transaction{record.at("id").get<std::string>(), {record_owner_}};
        bool is_for_another = false;
        for (const auto& [name, vote] : record.at("votes").items()) {
            const bool is_known = participants_.count(name) > 0 && name != record_owner_;
            if (is_known) transaction.participants.push_back(name);
            if (added_.contains(name)) transaction.added.insert(name);
            is_for_another |= added_elsewhere.contains(name);
        }
        if (is_for_another) continue;
        const bool is_aborted = record.value("state", "") == "ABORT";
        coordinator_.take_over(transaction,
                               is_aborted ? MessageType::global_abort : MessageType::global_commit);
    }
}

// ---- messages ----------------------------------------------------------------------------------

void CoordinatorService::pump() {
    if (std::exchange(pumping_, true)) return;
    while (true) {
        const Coordinator::Output output = coordinator_.take_output();
        dispatch(output);
        if (output.empty() && !connections_.start_next(scheduler_.now_us())) break;
    }
    pumping_ = false;
}

void CoordinatorService::dispatch(const Coordinator::Output& output) {
    for (const auto& message : output.handovers) {
        log_sent(message, "voting", "decision");
        log_received(message, "voting", "decision");
        const auto call = calls_.find(message.id);
        if (call != calls_.end()) enter_phase(*call->second, "phase_decision");
    }
    for (const auto& message : output.messages) {
        const bool is_after_decision =
            message.type == MessageType::finished ||
            (message.type == MessageType::global_commit && message.to != record_owner_);
        if (!added_.contains(message.to)) {
            is_after_decision ? send_later(message) : send(message);
        } else if (message.type == MessageType::vote_request) {
            send_to_added(message, request_for_added(message), false, calls_.at(message.id)->turn);
        } else {
            queue_decision(message);
        }
    }
    for (const auto& result : output.results) finish(result);
}

// No client waits for messages after the decision. Sent together, they cost the record owner fewer
// fsyncs. An added participant may hold something until the decision, so it gets that at once.
void CoordinatorService::send_later(const Message& message) {
    delayed_.push_back(message);
    if (delayed_.size() > 1) return;
    scheduler_.call_after_ms(delay_ms, lifetime_.guard([this] {
        for (const auto& each : std::exchange(delayed_, {})) send(each);
    }));
}

// It has none of the client's headers, and nothing that the record owner has not made public.
ServiceRequest CoordinatorService::request_for_added(const Message& message) const {
    json body = {{"coordinator", options_.name}};
    const auto call = calls_.find(message.id);
    const bool is_vote = message.type == MessageType::vote_request;
    if (is_vote) {
        body["transaction"] = {
            {"id", message.id},
            {"vote_time_ms", options_.vote_time_ms},
            {"participants", message.names},
            {"action", call != calls_.end() ? call->second->voted_action : json()}};
    } else {
        body["transaction_id"] = message.id;
    }
    return {
        .method = "POST",
        .target = target_of(message.type),
        .body = json_text(body),
        .request_id = call != calls_.end() ? call->second->request.request_id : make_request_id(),
        .timeout_ms = is_vote ? options_.vote_time_ms : message_timeout_ms};
}

ServiceRequest CoordinatorService::request_for(const Message& message) {
    ServiceRequest request;
    json body = {{"coordinator", options_.name}};
    const auto call = calls_.find(message.id);
    const bool is_for_client = message.to == record_owner_ && call != calls_.end();
    if (message.type == MessageType::vote_request) {
        // The record owner reads the client's headers as it does without a coordinator.
        json transaction = json::object();
        if (is_for_client) {
            request = call->second->request;
            transaction = call->second->action;
            transaction["takes_ballot"] = true;  // or a node of release 0.8 would lock the lot
            transaction["needs_action"] = !added_.empty();
            if (!added_.empty()) request.takes_stream = false;  // the action can be long
        }
        transaction["id"] = message.id;
        transaction["vote_time_ms"] = options_.vote_time_ms;
        transaction["participants"] = message.names;
        body["transaction"] = std::move(transaction);
    } else {
        body["transaction_id"] = message.id;
    }
    const bool has_ballot = is_for_client && !call->second->ballot.is_null();
    if (has_ballot) body["ballot"] = call->second->ballot;
    if (message.type == MessageType::global_commit && is_for_client) {
        request = call->second->request;
        body["transaction"] = call->second->action;
    } else if (message.type == MessageType::global_abort) {
        body["reason"] = message.reason;
        body["refused_by"] = message.refused_by;
        body["agreed"] = message.names;
    } else if (message.type == MessageType::finished) {
        body["acknowledged"] = message.names;
    }
    request.method = "POST";
    request.target = target_of(message.type);
    request.body = json_text(body);
    if (call != calls_.end() && call->second->request.trace) {
        request.trace = call->second->request.trace;
        request.request_id = call->second->request.request_id;
    }
    if (request.request_id.empty()) request.request_id = make_request_id();
    request.idempotent = true;  // by the transaction's id
    const bool is_vote = message.type == MessageType::vote_request;
    request.timeout_ms = is_vote ? options_.vote_time_ms : message_timeout_ms;
    return request;
}

void CoordinatorService::send(const Message& message) {
    log_sent(message);
    participants_.at(message.to)
        .send(request_for(message), lifetime_.guard([this, message](ServiceResult result) {
            take_answer(message,
                        result.ok() ? read_answer(message, result.response) : std::nullopt);
        }));
}

void CoordinatorService::queue_decision(const Message& message) {
    const bool is_repetition = !calls_.contains(message.id);
    const bool has_room = connections_.add_decision(
        message.to, message.id, is_repetition,
        [this, message, is_repetition,
         request = request_for_added(message)](ConnectionQueue::Turn turn) {
            send_to_added(message, request, is_repetition, std::move(turn));
        });
    if (!has_room) coordinator_.unanswered(message);
}

void CoordinatorService::send_to_added(const Message& message, ServiceRequest request,
                                       bool is_repetition, ConnectionQueue::Turn turn) {
    log_sent(message);
    auto answered = [this, message, is_repetition,
                     connection = std::move(turn)](const ServiceResult& result) mutable {
        connection.reset();
        const auto answer = read_answer_of_added(message, result);
        if (answer) return take_answer(message, *answer);
        if (is_repetition) {
            watch_.note_failed_repetition(message.to, answer.error(), scheduler_.now_us());
        } else if (message.type != MessageType::vote_request) {
            message_logger("two_phase")
                ->warn("transaction {}: {} did not acknowledge the decision, because {}",
                       message.id, message.to, answer.error());
        } else if (const auto call = calls_.find(message.id); call != calls_.end()) {
            call->second->failed_votes[message.to] = answer.error();
        }
        take_answer(message, std::nullopt);
    };
    participants_.at(message.to).send(std::move(request), lifetime_.guard(std::move(answered)));
}

void CoordinatorService::take_answer(const Message& sent, const std::optional<Message>& answer) {
    if (answer) {
        log_received(*answer);
        coordinator_.step(*answer);
    } else {
        coordinator_.unanswered(sent);
    }
    pump();
}

std::expected<Message, std::string> CoordinatorService::read_answer_of_added(
    const Message& sent, const ServiceResult& result) {
    if (!result.ok()) return std::unexpected(cause_of(result));
    const Response& response = result.response;
    if (sent.type != MessageType::vote_request) {
        if (!is_success(response.status)) return std::unexpected(cause_of(result));
        return answer_to(sent, MessageType::acknowledgement);
    }
    const json body = response.status == 200 ? try_parse_json(response.body) : json();
    const std::string vote = text_in(body, "vote");
    if (vote != "commit" && vote != "abort") {
        const std::string cause =
            "its response is not a vote (status " + std::to_string(response.status) + ")";
        if (response.status < 500) watch_.note_wrong_answer(sent.to, cause);
        return std::unexpected(cause);
    }
    watch_.note_vote(sent.to);
    if (vote == "commit") return answer_to(sent, MessageType::vote_commit);
    Message veto = answer_to(sent, MessageType::vote_abort);
    veto.reason = utf8_prefix(text_in(body, "reason"), max_reason_bytes);
    if (veto.reason.empty()) veto.reason = sent.to + " has refused this";
    if (const auto call = calls_.find(sent.id); call != calls_.end()) {
        call->second->answer = JSONResponse::error({409, "vetoed"}, veto.reason);
    }
    return veto;
}

std::optional<Message> CoordinatorService::read_answer(const Message& sent, Response& response) {
    const bool is_record_owner = sent.to == record_owner_;
    const bool is_vote = sent.type == MessageType::vote_request;
    // The client gets a 503 of the record owner, and a 504 that another try would get too. From
    // another participant these are no vote.
    const bool is_unknown = response.status == 504;
    const bool is_for_client =
        is_vote && is_record_owner && (!is_unknown || response.headers.find(final_header));
    if ((is_unknown || response.status == 503) && !is_for_client) return std::nullopt;
    const auto found = calls_.find(sent.id);
    Call* const call = found != calls_.end() ? found->second.get() : nullptr;
    if (is_vote && is_vote_to_commit(response)) {
        if (is_record_owner && call != nullptr) {
            json vote = try_parse_json(response.body);
            call->warning = response.headers.find(warning_header).value_or("");
            call->ballot = vote.is_object() ? std::move(vote["ballot"]) : json();
            call->voted_action = vote.is_object() ? std::move(vote["action"]) : json();
        }
        return answer_to(sent, MessageType::vote_commit);
    }
    if (is_vote) {
        // A vote that cannot be read must not reach the client as the success of its request.
        const json body = response.status == 200 ? try_parse_json(response.body) : json();
        if (is_record_owner && (body.contains("vote") || body.contains("ballot"))) {
            return std::nullopt;
        }
        Message refusal = answer_to(sent, MessageType::vote_abort);
        refusal.reason = text_in(small_object(response), "error");
        // Another coordinator may get the vote.
        if (!is_unknown) response.headers.remove(final_header);
        // The record owner answers with success when it has done the same request before.
        if (!is_record_owner && is_success(response.status))
            response = JSONResponse::error(409, refusal.reason);
        if (call != nullptr) call->answer = std::move(response);
        return refusal;
    }
    const bool is_commit = sent.type == MessageType::global_commit;
    if (is_success(response.status)) {
        if (is_commit && is_record_owner && call != nullptr) call->answer = std::move(response);
        return answer_to(sent, MessageType::acknowledgement);
    }
    // Only 409 says that the log has an abort, and an abort needs a success to count as recorded.
    if (!is_commit || response.status != 409) return std::nullopt;
    const auto status = parse_number<int>(response.headers.find(refusal_header).value_or(""));
    if (status && call != nullptr) {
        response.status = *status;
        response.headers.remove(refusal_header);
        call->answer = std::move(response);
        call->is_refused = true;
    }
    return answer_to(sent, MessageType::global_abort);
}

}  // namespace gavel::two_phase
