#pragma once

#include <cstdint>
#include <string_view>

// The rules that a route declares where it is registered. The code that enforces them reads the
// policy, never the text of a path.

namespace gavel {

// Which requests to a route are recorded in the audit log, and which of their values.
struct Audit {
    // Each value also records the requests that the values above it record.
    enum class When : std::uint8_t {
        never,            // the route is between services; only gateways write the audit log
        refused,          // with 401 or 403
        for_others,       // accepted, from a caller with a credential who names another person
        with_credential,  // whatever the response is
        always,
    };

    constexpr explicit Audit(When its_when, std::string_view its_values = {})
        : when(its_when), values(its_values) {}

    When when;
    // The members of the body whose values are recorded, separated by spaces. For any other member
    // the row records only that it was set, so a new secret or personal member does not leak.
    std::string_view values;
    // If true, the last segment of the path is left out of the audit row.
    bool has_secret_in_path = false;
};

// Which process answers a route if its service has several.
enum class AnsweredBy : std::uint8_t {
    // The process that gets the request, whatever the state of its log.
    receiver,
    // Any node that has read its log. Its state may be old, unless the query has
    // `level=linearizable` or `min_index`. For reads only.
    any_node,
    // Like any_node, but only while the node knows a leader, since otherwise it receives no new
    // entries.
    node_with_leader,
    // The leader; other nodes forward the request. A leader that was cut off can still answer from
    // its old state, unless the query has `level=linearizable`. It sends 401, 403, 404, the refusal
    // of a field, and a response with `may_be_outdated` only after a majority has confirmed it.
    leader,
    // The leader, and only after a majority has confirmed it.
    confirmed_leader,
};

// Which limit of its client a request counts against (server/client_limits.h).
enum class ClientLimit : std::uint8_t {
    none,
    rate,
    // No rate limit, since a browser requests all pictures of a list at once. Pictures that a
    // client is slow to read delay only other pictures.
    pictures,
};

struct RoutePolicy {
    // The only constructor, so that no route exists without these decisions.
    constexpr RoutePolicy(Audit its_audit, AnsweredBy its_node, ClientLimit its_limit)
        : audit(its_audit), node(its_node), limit(its_limit) {}

    Audit audit;
    AnsweredBy node;
    ClientLimit limit;
    // A node may forward the request twice, although it has no idempotency key.
    bool is_idempotent = false;
};

// The policy of a route behind the gateway. The gateway has audited and limited its requests.
constexpr RoutePolicy internal(AnsweredBy node) {
    return {Audit(Audit::When::never), node, ClientLimit::none};
}

constexpr RoutePolicy idempotent(RoutePolicy policy) {
    policy.is_idempotent = true;
    return policy;
}

}  // namespace gavel
