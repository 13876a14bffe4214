#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "services/contract/api/operation.h"

// Compares the field names and query parameters of a request with those of its operation
// (docs/api/api.md#unknown-fields).

namespace gavel::api {

inline constexpr const char* warning_header = "Gavel-Warning";

// A part of a request that has no effect.
struct Ignored {
    std::string path;    // as invalid_field() takes it
    std::string advice;  // such as "use limit"
};

enum class Checked : std::uint8_t { query_and_body, query, body };

// Returns the first few unknown names that the operation ignores. Throws HTTPError 400 for a name
// that it refuses, and for any unknown name if the client prefers strict handling.
std::vector<Ignored> check_names(const Operation& operation, const JSONRequest& request,
                                 Checked checked = Checked::query_and_body);

// True if the operation refuses unknown fields in some part of its body.
bool refuses_fields(const Operation& operation);

// The client wants a refusal instead of a warning (RFC 7240, section 4.4).
bool prefers_strict(const JSONRequest& request);

// The refusal of a member of the object at `object_path`. `of_object` follows the member's name in
// the message, as in " of fees".
HTTPError unknown_field(std::string_view name, std::string_view object_path,
                        std::string_view of_object, std::span<const std::string_view> known);

// Puts the entries before those that warning_header already has, and keeps the header short.
void add_warnings(Headers& headers, std::span<const Ignored> ignored);

// Calls `work` with a responder that adds these warnings. `work` may throw HTTPError.
void with_warnings(std::vector<Ignored> ignored, const Responder& respond,
                   const std::function<void(const Responder&)>& work);

}  // namespace gavel::api
