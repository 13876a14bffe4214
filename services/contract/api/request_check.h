#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/client/forwarding.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "services/contract/api/operation.h"

// Checks the body and the query of a request against its operation (docs/api/api.md#unknown-fields,
// and #types-and-limits-of-values).

namespace gavel::api {

// A part of a request that has no effect.
struct Ignored {
    std::string path;    // as invalid_field() takes it
    std::string advice;  // such as "use limit"
};

enum class Checked : std::uint8_t { query_and_body, query, body };

// The fields that decide a price or a winner, and that neither earlier platform had.
std::span<const std::string_view> deciding_fields();

// True if the request may come from a client of the Python platform or of the Go platform, which
// ignored what they did not know. That is so if such a platform had the operation, and the request
// has no credential, none of the deciding_fields(), and no `Prefer: handling=strict` (RFC 7240).
// `body` is the operation's body, which the request may carry inside its own.
bool is_lenient(const Operation& operation, const JSONRequest& request, const nlohmann::json* body);

// Throws HTTPError 400 for an unknown name, and then for a value that its schema does not allow. If
// the request is_lenient(), returns the first few unknown names instead. The values in the bodies
// of the earlier platforms' operations are left to their readers, which have coercions and errors
// of their own.
std::vector<Ignored> check_request(const Operation& operation, const JSONRequest& request,
                                   Checked checked = Checked::query_and_body);

// Throws HTTPError 400 for a query parameter that is missing or has an unusable value.
void check_query_values(const Operation& operation, const JSONRequest& request);

// The refusal of a member of the object at `object_path`. `of_object` follows the member's name in
// the message, as in " of fees".
HTTPError unknown_field(std::string_view name, std::string_view object_path,
                        std::string_view of_object, std::span<const std::string_view> known);

// Adds the entries that warning_header does not have yet, and keeps the header short.
void add_warnings(Headers& headers, std::span<const Ignored> ignored);

// Calls `work` with a responder that adds these warnings. `work` may throw HTTPError.
void with_warnings(std::vector<Ignored> ignored, const Responder& respond,
                   const std::function<void(const Responder&)>& work);

}  // namespace gavel::api
