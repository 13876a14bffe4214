#pragma once

#include <optional>
#include <type_traits>

#include "common/base/json.h"
#include "common/http/client/service_client.h"

namespace gavel {

// What `read` makes of the JSON in a response with status 200. Nothing if the call has failed, the
// status is another one, or `read` meets a member that is missing or has the wrong type. So the
// caller handles a response that it cannot read like one that has not arrived.
//
//     const auto index = read_json(result, [](const json& body) -> Index { return body.at("index");
//     });
//
// `read` uses at() or value(), because operator[] asserts that a constant has the member.
template <class Read>
auto read_json(const ServiceResult& result, const Read& read)
    -> std::optional<std::invoke_result_t<const Read&, const nlohmann::json&>> {
    if (!result.ok() || result.response.status != 200) return std::nullopt;
    try {
        return read(parse_json(result.response.body));
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

// The same for one member, which is `absent` if the object lacks it.
template <class Value>
std::optional<Value> read_json_member(const ServiceResult& result, const char* name, Value absent) {
    return read_json(result, [&](const nlohmann::json& body) { return body.value(name, absent); });
}

}  // namespace gavel
