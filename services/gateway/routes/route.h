#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "common/http/json_request_handler.h"
#include "services/contract/account.h"
#include "services/gateway/requests/account_lookup.h"

// The parts of a row of the route table (route_table.cpp).

namespace gavel::gateway {

class AccountsAPI;
class CredentialsAPI;
class AuctionsAPI;
class GoDialectHandler;
class HouseAPI;
class ImagesAPI;
class InvoicesAPI;
class RelayAPI;
class SettlementAPI;
class SetupAPI;
class SignInAPI;
class StreamAPI;
class WebhooksAPI;
class WritesAPI;

// The objects that answer the routes. Those without a route on a port may be null there.
using APIs = std::tuple<AccountsAPI*, CredentialsAPI*, AuctionsAPI*, GoDialectHandler*, HouseAPI*,
                        ImagesAPI*, InvoicesAPI*, RelayAPI*, SettlementAPI*, SetupAPI*, SignInAPI*,
                        StreamAPI*, WebhooksAPI*, WritesAPI*>;

class Roles {
  public:
    constexpr Roles(std::initializer_list<Role> listed) {
        for (const Role role : listed) bits_ |= bit_of(role);
    }
    static constexpr Roles all() {
        Roles every = {};
        every.bits_ = ~0U;
        return every;
    }

    constexpr bool has(Role role) const { return (bits_ & bit_of(role)) != 0; }

  private:
    static constexpr unsigned bit_of(Role role) { return 1U << static_cast<unsigned>(role); }

    unsigned bits_ = 0;
};

// When a route needs no credential. Accounts of every role may then call it, too.
enum class Guests : std::uint8_t { never, in_open_mode, always };

// Who may call a route. The house counts as an operator. The handler or the service behind it can
// refuse more, for example a request about another seller's lot.
struct Callers {
    Roles roles;
    Guests guests = Guests::never;
    bool suspended_too = false;
    // The gateway passes the request on without a check of its own.
    bool is_checked_by_auction_service = false;
    // With accounts, a request without a credential gets 401 before its path and body are read, so
    // that a bidder without an account gets this error first.
    bool needs_credential_first = false;
};

// The writes of these classes are one command each, to which they pass the client's
// Idempotency-Key. A RepetitionGuard makes all other writes take effect once.
template <class API>
inline constexpr bool passes_keys_to_log =
    std::same_as<API, AuctionsAPI> || std::same_as<API, GoDialectHandler> ||
    std::same_as<API, ImagesAPI> || std::same_as<API, InvoicesAPI> || std::same_as<API, RelayAPI>;

// The member function that answers a route. It has one of four forms:
//
//     Response read(const JSONRequest&);
//     Task<Response> read(JSONRequest);
//     void read(const JSONRequest&, const Responder&);
//     Task<Response> read(JSONRequest, CallerCheck check);
//
// The first three run after the gateway has checked the caller. The third is for a bid and for
// other frequent requests with one step, since it costs no task in a row that needs no check.
//
// The fourth begins before the check. It throws HTTPError for a malformed request, and then awaits
// `check`, before any other step. The gateway uses its result only after it has admitted the
// caller, so no form can answer a caller that the table refuses.
struct RouteAction {
    using Answer = std::function<void(const APIs&, const JSONRequest&, const Responder&)>;
    using TaskWithCheck =
        std::function<Task<Response>(const APIs&, const JSONRequest&, CallerCheck)>;

    template <class API, std::derived_from<Response> Result>
    RouteAction(Result (API::*member)(const JSONRequest&))
        : answer([member](const APIs& apis, const JSONRequest& request, const Responder& respond) {
              respond((std::get<API*>(apis)->*member)(request));
          }),
          passes_key(passes_keys_to_log<API>) {}
    template <class API>
    RouteAction(void (API::*member)(const JSONRequest&, const Responder&))
        : answer([member](const APIs& apis, const JSONRequest& request, const Responder& respond) {
              (std::get<API*>(apis)->*member)(request, respond);
          }),
          passes_key(passes_keys_to_log<API>) {}
    // `Request` is JSONRequest for a coroutine, and else a reference to it.
    template <class API, class Request>
    RouteAction(Task<Response> (API::*member)(Request))
        : task([member](const APIs& apis, const JSONRequest& request) {
              return (std::get<API*>(apis)->*member)(request);
          }),
          passes_key(passes_keys_to_log<API>) {}
    template <class API>
    RouteAction(Task<Response> (API::*member)(JSONRequest, CallerCheck))
        : task_with_check(
              [member](const APIs& apis, const JSONRequest& request, CallerCheck check) {
                  return (std::get<API*>(apis)->*member)(request, std::move(check));
              }),
          passes_key(passes_keys_to_log<API>) {}
    explicit RouteAction(Answer action) : answer(std::move(action)) {}
    explicit RouteAction(TaskWithCheck action) : task_with_check(std::move(action)) {}

    // Exactly one of these three is set.
    Answer answer;
    std::function<Task<Response>(const APIs&, const JSONRequest&)> task;
    TaskWithCheck task_with_check;
    bool passes_key = false;
    // Only for the fourth form; see Deadline.
    bool has_deadline = false;
};

// How a RepetitionGuard responds to the repetition of a successful write. By default it repeats the
// status, with an empty body or an object that has only the member `remembered`.
struct Repetition {
    // A member of the first response, a whole number or a boolean, that the log keeps.
    std::string_view remembered = {};
    // Responds instead, unless the first response was empty.
    std::optional<RouteAction> answer = std::nullopt;
    // The row's own action responds. It checks is_done(), or has its effect through keyed_step().
    bool runs_action = false;
    // Only the credential of the first attempt may repeat the request.
    bool returns_secret = false;
};

// A row does not compile without its policy and its action, which have no default constructors.
struct Route {
    std::string_view method;
    std::string_view pattern;  // as Router::add() takes it
    Callers callers;
    RoutePolicy policy;
    RouteAction action;
    Repetition repetition = {};
    // With `by_action`, the action itself limits the values of the body and checks their names.
    enum class BodyCheck : std::uint8_t { usual, by_action };
    BodyCheck body_check = BodyCheck::usual;
};

}  // namespace gavel::gateway
