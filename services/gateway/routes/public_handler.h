#pragma once

#include <functional>
#include <string_view>
#include <utility>

#include "common/http/json_request_handler.h"
#include "services/gateway/routes/route_gate.h"

namespace gavel::gateway {

// The base class of the gateway's handlers. A subclass registers its routes in its constructor:
//
//     route("POST", "/api/auctions/<auction_id>/bid", &AuctionsAPI::place_bid);
//
// The description of the API has the route's callers, audit and limit, so route() throws
// std::logic_error for a route that it lacks. The member function starts after the RouteGate has
// admitted the request, and has one of two forms:
//
//     Task<Response> change_account(JSONRequest);
//     void place_bid(const JSONRequest&, const Responder&);
//
// The second costs no task. It is for bids, streams and the other frequent requests with one step.
// Loop thread only; borrows the gate.
class PublicHandler : public JSONRequestHandler {
  protected:
    explicit PublicHandler(RouteGate& gate) : JSONRequestHandler("gateway"), gate_(gate) {}

    // `Request` is JSONRequest for a coroutine, and else a reference to it.
    template <class Handler, class Request>
    void route(std::string_view method, std::string_view pattern,
               Task<Response> (Handler::*member)(Request), RouteOptions options = {}) {
        add_task(public_route(method, pattern), task_of(member), std::move(options));
    }
    template <class Handler>
    void route(std::string_view method, std::string_view pattern,
               void (Handler::*member)(const JSONRequest&, const Responder&),
               RouteOptions options = {}) {
        add_callback(public_route(method, pattern),
                     std::bind_front(member, static_cast<Handler*>(this)), std::move(options));
    }
    // For a handler that is not a member function.
    void add_task(const PublicRoute& route, RequestTasks::Handler handler,
                  RouteOptions options = {});
    void add_callback(const PublicRoute& route, Router::Action handler, RouteOptions options = {});

    // For a route whose repetition is answered by this member function.
    template <class Handler, class Request>
    Repetition showing(Task<Response> (Handler::*member)(Request)) {
        return {.answer = task_of(member)};
    }

  private:
    template <class Handler, class Request>
    RequestTasks::Handler task_of(Task<Response> (Handler::*member)(Request)) {
        return std::bind_front(member, static_cast<Handler*>(this));
    }

    RouteGate& gate_;
};

}  // namespace gavel::gateway
