#pragma once

#include <string_view>

#include "common/http/routing/route_policy.h"

namespace gavel::accounts {

// What a machine needs to answer a route. After an upgrade from release 0.2, it may be that only
// the first machine meets a need; the others then forward the request to it. Every need implies
// `people`.
struct Need {
    static constexpr std::string_view people = "people";
    static constexpr std::string_view mail_server = "mail server";
    static constexpr std::string_view provider = "provider";
    // The provider or the sender of a link, depending on the proof in the body.
    static constexpr std::string_view issuer_of_proof = "issuer of the proof";
};

constexpr RoutePolicy needing(std::string_view need) {
    RoutePolicy policy = internal(AnsweredBy::equipped_machine);
    policy.needs = need;
    return policy;
}

}  // namespace gavel::accounts
