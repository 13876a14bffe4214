#include "services/gateway/house/relay.h"

#include <algorithm>
#include <functional>
#include <set>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

// Any node may answer this request, but only after it has applied all acknowledged writes. A client
// must be able to find every receipt that it was given.
ServiceRequest linearizable(const JSONRequest& request) {
    ServiceRequest outgoing = forwarded(
        request, with_query(path_after_api(request) + "?level=linearizable", request), {});
    outgoing.headers.set(client_header, client_digest(request));
    return outgoing;
}

}  // namespace

void Relay::forward_all_but(const Router& served) {
    std::set<std::pair<std::string_view, std::string_view>> known;
    for (const Router::Route* const route : served.routes())
        known.emplace(route->method, route->pattern);
    for (const PublicRoute& route : public_routes()) {
        if (known.contains({route.method, route.pattern})) continue;
        const std::string_view name = route.service;
        if (name == service()) {
            throw std::logic_error(std::string(route.method) + ' ' + std::string(route.pattern) +
                                   " has no handler in the gateway");
        }
        if (name == auction_service_name) {
            add_callback(route,
                         std::bind_front(&Relay::forward_to_auctions, this, std::cref(route)));
        } else {
            add_task(route, std::bind_front(&Relay::ask_listed, this, route.service));
        }
    }
}

void Relay::forward_to_auctions(const PublicRoute& route, const JSONRequest& request,
                                const Responder& respond) {
    if (!is_read(route.method)) {
        return write(request, route.takes_condition ? Condition::of_sale : Condition::none,
                     respond);
    }
    if (route.takes_as_guest && asks_as_guest(request)) return read(from_nobody(request), respond);
    read(request, respond);
}

void Relay::read(const JSONRequest& request, const Responder& respond) {
    pass_on(auctions_, auction_service_name, linearizable(request),
            [respond](Response answer) { respond(not_to_be_stored(std::move(answer))); });
}

Task<Response> Relay::fetch(const JSONRequest& request) {
    return response_of([&](const Responder& respond) { read(request, respond); });
}

// A sale's id can take the place of an auction's. No auction has the same id as a sale, so the
// precondition then uses the log index from the client's ETag unchanged.
void Relay::write(const JSONRequest& request, Condition condition, const Responder& respond) {
    std::uint64_t id = 0;
    if (!request.path_parameter("auction_id").empty()) {
        id = auction_id_of(request);
    } else if (condition == Condition::of_sale) {
        id = parse_id(request.path_parameter("sale_id")).value_or(0);
    }
    writes_.send_body(request, path_after_api(request), id, respond);
}

Task<Response> Relay::read_from_follower(ServiceClient* service, const char* name, std::string path,
                                         JSONRequest request) {
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const auto index = std::max({min_index, writes_.acknowledged_index(), view_.index()});
    const auto target = with_query(path + "?min_index=" + std::to_string(index), request);
    const auto shown_index = std::to_string(view_.last_event_index());
    Response answer = co_await pass_on(*service, name, forwarded(request, target, ""));
    if (answer.status == 200) answer.headers.set("Gavel-Index", shown_index);
    co_return answer;
}

Task<Response> Relay::ask_listed(const char* name, JSONRequest request) {
    const std::string target =
        path_after_api(request) + request.target().substr(request.path().size());
    Response answer =
        co_await pass_on(listed(name), name, forwarded(request, target, request.body()));
    if (!is_read(request.method())) co_return answer;
    co_return with_next_page(std::move(answer));
}

ServiceClient& Relay::listed(const char* name) const {
    if (ServiceClient* const client = find_listed(name)) return *client;
    throw HTTPError(404, std::string("there is no ") + name);
}

}  // namespace gavel::gateway
