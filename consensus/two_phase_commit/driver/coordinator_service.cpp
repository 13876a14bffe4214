#include "consensus/two_phase_commit/driver/coordinator_service.h"

#include <utility>

#include "common/base/json.h"
#include "common/base/mutant.h"
#include "common/http/client/forwarding.h"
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
// The delay of the commits to the other participants, and of `finished` after their answers. Both
// delays together must be shorter than take_over_after_s.
constexpr std::int64_t delay_ms = 500;
constexpr std::size_t max_small_answer_bytes = 4'096;

std::string target_of(MessageType type) {
    return std::string("/two_phase/") + name_of(type);
}

// The JSON object in an answer of the protocol; {} for any other answer, which may be long.
json small_object(const Response& response) {
    if (response.stream || response.body.size() > max_small_answer_bytes) return json::object();
    auto object = try_parse_json(response.body);
    return object.is_object() ? object : json::object();
}

const char* decision_of(const Response& record) {
    // The auction service forgets decisions after a day, so participants have to ask before that.
    if (record.status == 404) return "abort";
    const auto state = try_parse_json(record.body).value("state", "");
    return state == "COMMIT" ? "commit" : state == "ABORT" ? "abort" : "pending";
}

bool is_success(int status) {
    return status >= 200 && status < 300;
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
        case Result::Kind::too_late: return "is aborted: the decision came too late";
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
    }
    route("POST", "/transactions", internal(AnsweredBy::receiver), &CoordinatorService::begin);
    route("GET", "/transactions", internal(AnsweredBy::receiver), &CoordinatorService::read);
    route("GET", "/transactions/<id>", internal(AnsweredBy::receiver), &CoordinatorService::read);
    route("POST", "/transactions/<id>/inquiry", internal(AnsweredBy::receiver),
          &CoordinatorService::inquire);
    add_health_routes(
        [this] { return ready_unless(is_ready_ ? "" : "the records cannot be read yet"); });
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
    if (kind == action.end() || (*kind != "create" && *kind != "close")) {
        throw bad_request("kind must be \"create\" or \"close\"");
    }
    if (calls_.size() >= limits::max_prepared_transactions) {
        respond(JSONResponse::unavailable("too many transactions are under way, try again"));
        return;
    }
    const std::int64_t last_try_us = scheduler_.now_us() + commit_time_ms * 1'000;
    begin_transaction(std::make_shared<Call>(Call{relayed(request), action, respond, last_try_us}));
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
            respond(JSONResponse(200, {{"decision", decision_of(result.response)}}));
        }
    });
}

void CoordinatorService::begin_transaction(const std::shared_ptr<Call>& call) {
    Transaction transaction;
    transaction.id = call->action.at("kind").get<std::string>() + "-" + make_request_id();
    for (const auto& name : names_) {
        const bool votes = absent_.count(name) == 0 || mutated("needs_every_participant");
        if (votes) transaction.participants.push_back(name);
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
    for (const auto& name : result.names) {
        if (name != record_owner_) absent_.insert(name);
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
               static_cast<double>(calls_.size()));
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
    read_unfinished();
}

void CoordinatorService::read_unfinished() {
    ServiceRequest request;
    request.method = "GET";
    request.target = "/transactions?unfinished=1&level=none";
    request.timeout_ms = message_timeout_ms;
    request.idempotent = true;
    record_owner().send(std::move(request), lifetime_.guard([this](const ServiceResult& result) {
        is_ready_ = result.ok() && result.response.status == 200;
        if (!is_ready_) return;
        try {
            take_over(parse_json(result.response.body));
        } catch (const json::exception& error) {
            message_logger("two_phase")->error("the records cannot be read: {}", error.what());
        }
        pump();
    }));
}

void CoordinatorService::take_over(const json& page) {
    const double now_s = page.at("time").get<double>();
    for (const auto& record : page.at("transactions")) {
        if (record.at("decided").get<double>() + take_over_after_s > now_s) continue;
        Transaction transaction{record.at("id").get<std::string>(), {record_owner_}};
        for (const auto& [name, vote] : record.at("votes").items()) {
            const bool is_known = participants_.count(name) > 0 && name != record_owner_;
            if (is_known) transaction.participants.push_back(name);
        }
        coordinator_.take_over(transaction);
    }
}

// ---- messages ----------------------------------------------------------------------------------

void CoordinatorService::pump() {
    if (std::exchange(pumping_, true)) return;
    for (auto output = coordinator_.take_output(); !output.empty();
         output = coordinator_.take_output()) {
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
            if (is_after_decision) {
                send_later(message);
            } else {
                send(message);
            }
        }
        for (const auto& result : output.results) finish(result);
    }
    pumping_ = false;
}

// No client waits for messages after the decision. Sent together, they cost the record owner fewer
// fsyncs.
void CoordinatorService::send_later(const Message& message) {
    delayed_.push_back(message);
    if (delayed_.size() > 1) return;
    scheduler_.call_after_ms(delay_ms, lifetime_.guard([this] {
        for (const auto& each : std::exchange(delayed_, {})) send(each);
    }));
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
        }
        transaction["id"] = message.id;
        transaction["vote_time_ms"] = options_.vote_time_ms;
        transaction["participants"] = message.names;
        body["transaction"] = std::move(transaction);
    } else {
        body["transaction_id"] = message.id;
    }
    if (message.type == MessageType::global_commit && is_for_client) {
        request.takes_stream = true;
        if (const auto prefer = call->second->request.headers.find("Prefer")) {
            request.headers.set("Prefer", std::string(*prefer));
        }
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
            const int status = result.response.status;
            const bool is_record_owner = message.to == record_owner_;
            // A 503 of the record owner is the answer to the client; a 503 of another participant
            // is no vote.
            const bool is_refusal = is_record_owner && message.type == MessageType::vote_request;
            if (result.ok() && status != 504 && (status != 503 || is_refusal)) {
                const Message answer = read_answer(message, result.response);
                log_received(answer);
                coordinator_.step(answer);
            } else {
                coordinator_.unanswered(message);
            }
            pump();
        }));
}

Message CoordinatorService::read_answer(const Message& sent, Response& response) {
    Message answer;
    answer.from = sent.to;
    answer.to = sent.from;
    answer.id = sent.id;
    const bool is_record_owner = sent.to == record_owner_;
    if (sent.type == MessageType::vote_request) {
        const json vote = response.status == 200 ? small_object(response) : json::object();
        const bool agrees = vote.value("vote", "") == "commit";
        answer.type = agrees ? MessageType::vote_commit : MessageType::vote_abort;
        if (const auto call = calls_.find(sent.id); call != calls_.end() && is_record_owner) {
            call->second->warning = response.headers.find(warning_header).value_or("");
        }
        if (!agrees) answer.reason = small_object(response).value("error", "");
        // The record owner answers with success when it has done the same request before.
        if (!agrees && !is_record_owner && is_success(response.status)) {
            response = JSONResponse::error(409, answer.reason);
        }
    } else if (sent.type == MessageType::global_commit && !is_success(response.status)) {
        answer.type = MessageType::global_abort;
    } else {
        answer.type = MessageType::acknowledgement;
    }
    const bool is_for_client = answer.type == MessageType::vote_abort ||
                               (answer.type == MessageType::acknowledgement && is_record_owner &&
                                sent.type == MessageType::global_commit);
    if (const auto call = calls_.find(sent.id); is_for_client && call != calls_.end()) {
        call->second->answer = std::move(response);
    }
    return answer;
}

}  // namespace gavel::two_phase
