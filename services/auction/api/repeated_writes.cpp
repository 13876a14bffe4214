#include "services/auction/api/repeated_writes.h"

#include <string>
#include <utility>

#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"

namespace gavel::auction {
namespace {

constexpr const char* stored_header = "Gavel-Stored";  // never leaves this service

bool holds_for_every_try(const Response& refusal, bool deletes) {
    switch (refusal.status) {
        case 400:  // the request is invalid
        case 410:  // its gateway has had a response
        case 412:  // a condition that has failed once fails for ever
        case 413:
        case 422: return true;      // the key belongs to another request
        case 404: return !deletes;  // ids are not used again, but the earlier try may be the cause
        default: break;
    }
    // `aborted` concerns one transaction, and does not reach the client.
    return refusal.headers.find(stored_header) || refusal.headers.find(error_header) == "aborted";
}

Response unknown_outcome(const Response& refusal) {
    const std::string code(refusal.headers.find(error_header).value_or(""));
    Response unknown = JSONResponse::error(
        504, "an earlier try of this request may take effect, although the last one was refused (" +
                 (code.empty() ? std::to_string(refusal.status) : code) + ")");
    unknown.headers.set(final_header, "1");
    return unknown;
}

void answer_write(const JSONRequest& request, const Responder& respond, const Router::Route& next) {
    if (!is_repeated_write(request)) return next.answer(request, respond);
    const Responder checked([respond, deletes = request.method() == "DELETE"](Response response) {
        // The sender of the repetition knows that a 503 says nothing about its earlier try.
        const bool is_refusal = response.status >= 400 && response.status < 500;
        if (is_refusal && !holds_for_every_try(response, deletes)) {
            return respond(unknown_outcome(response));
        }
        response.headers.remove(stored_header);
        respond(std::move(response));
    });
    next.answer(request, checked);
}

}  // namespace

bool is_repeated_write(const JSONRequest& request) {
    return request.header(repeat_header) &&
           (request.header("Idempotency-Key") || request.header(write_number_header));
}

void mark_as_stored(Response& refusal) {
    refusal.headers.set(stored_header, "1");
}

void doubt_refusals_of_repeated_writes(Router& router) {
    for (const Router::Route* const route : router.routes()) {
        if (is_read(route->method) || route->policy.is_idempotent) continue;
        router.decorate(std::string(route->method), std::string(route->pattern), answer_write);
    }
}

}  // namespace gavel::auction
