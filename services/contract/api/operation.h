#pragma once

#include <span>
#include <string_view>

#include "services/contract/api/schema.h"

// What the server knows of each operation of the OpenAPI document. The build derives it from the
// JSON files in this folder (scripts/api_requests.py).

namespace gavel::api {

struct Operation {
    std::string_view method;
    std::string_view pattern;  // as Router::add() takes it
    std::span<const std::string_view> query;
    const Schema* body;  // null for a read, and for a body that is not JSON
    // `x-foreign-request`: another party defines the names of the request, so none is checked.
    bool is_foreign;
    // `x-ignores-unknown-fields`: the Python platform or the Go platform had it. See is_lenient().
    bool ignores_unknown_fields;
    bool takes_key;            // a write without `x-ignores-idempotency-key`
    const Schema* parameters;  // the query as an object; null if it has no parameters
};

std::span<const Operation> operations();

// Null if the document lacks the operation. The names of the pattern's parameters do not matter.
const Operation* find_operation(std::string_view method, std::string_view pattern);
// Throws std::logic_error if the document lacks the operation.
const Operation& operation_at(std::string_view method, std::string_view pattern);

}  // namespace gavel::api
