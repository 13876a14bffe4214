#include "consensus/two_phase_commit/driver/participant_handler.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/json_request.h"
#include "common/http/tracing/trace.h"
#include "consensus/two_phase_commit/driver/coordinator_service.h"

namespace gavel::two_phase {
namespace {

using nlohmann::json;

constexpr auto vote_to_commit = R"({"vote":"commit"})";
constexpr auto acknowledgement = R"({"acknowledged":true})";
constexpr MessageType to_participant[] = {MessageType::vote_request, MessageType::global_commit,
                                          MessageType::global_abort, MessageType::finished};

std::string route_of(MessageType type) {
    return "/two_phase/" + std::string(name_of(type));
}

Message read_message(MessageType type, const JSONRequest& request, const std::string& self) {
    const auto& body = request.object();
    Message message;
    message.type = type;
    message.from = body.value("coordinator", "");
    message.to = self;
    message.id = message.type == MessageType::vote_request
                     ? body.value("/transaction/id"_json_pointer, "")
                     : body.value("transaction_id", "");
    return message;
}

MessageType answer_to(MessageType type, const Response& response) {
    if (type != MessageType::vote_request) {
        return response.status == 409 ? MessageType::global_abort : MessageType::acknowledgement;
    }
    return is_vote_to_commit(response) ? MessageType::vote_commit : MessageType::vote_abort;
}

// The lines of log_sent() have a fixed form, which lacks the transaction.
void log_transaction(const Message& message, const Response& response) {
    const bool has_failed = response.status >= 500;
    message_logger("two_phase")
        ->info("transaction {}: {} answers {} with {} (status {})", message.id, message.to,
               name_of(message.type),
               has_failed ? "an error" : name_of(answer_to(message.type, response)),
               response.status);
}

void answer_logged(MessageType type, const std::string& service, const JSONRequest& request,
                   const Responder& respond, const Router::Route& next) {
    require_from_service(request);
    const Message message = read_message(type, request, service);
    log_received(message);
    if (request.trace()) request.trace()->note_transaction(message.id);
    const Responder answered([message, respond](Response response) {
        Message answer = message;
        std::swap(answer.from, answer.to);
        answer.type = answer_to(message.type, response);
        log_sent(answer);
        log_transaction(message, response);
        respond(std::move(response));
    });
    next.answer(request, answered);
}

}  // namespace

void guard_participant_routes(JSONRequestHandler& service) {
    for (const MessageType type : to_participant) {
        service.router().decorate("POST", route_of(type),
                                  std::bind_front(answer_logged, type, service.service()));
    }
}

ParticipantHandler::ParticipantHandler(const JSONRequestHandler& service)
    : JSONRequestHandler(service.service()), service_handler_(service) {
    for (const MessageType type : to_participant) {
        route("POST", route_of(type), internal(AnsweredBy::receiver),
              type == MessageType::vote_request ? &ParticipantHandler::vote
                                                : &ParticipantHandler::acknowledge);
    }
    guard_participant_routes(*this);
}

void ParticipantHandler::vote(const JSONRequest&, const Responder& respond) {
    service_handler_.handle(
        JSONRequest("GET", "/readyz"), Responder([respond](Response ready) {
            const bool agrees = ready.status == 200;
            respond(agrees ? JSONResponse::rendered(200, vote_to_commit) : std::move(ready));
        }));
}

void ParticipantHandler::acknowledge(const JSONRequest&, const Responder& respond) {
    respond(JSONResponse::rendered(200, acknowledgement));
}

void ParticipantHandler::handle_unmatched(const JSONRequest& request,
                                          const Responder& respond) const {
    service_handler_.handle(JSONRequest(request), respond);
}

}  // namespace gavel::two_phase
