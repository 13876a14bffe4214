// Any query and body for every operation of the API. The check either accepts the request or
// refuses it with 400, and an accepted body has the types and the required fields of its schema.
//
// An input is a query, a line end, and a body.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/json.h"
#include "services/contract/api/request_check.h"
#include "tests/fuzz/require.h"

namespace gavel::fuzz {
namespace {

void check_accepted(const api::Schema& schema, const nlohmann::json& value) {
    using api::Schema;
    if (value.is_null() || schema.is_checked_by_handler) return;
    if (value.is_string()) {
        require((schema.types & Schema::string) != 0, "a text is expected");
        const std::size_t bytes = value.get_ref<const std::string&>().size();
        require(schema.is_line || bytes / (schema.counts_bytes ? 1 : 4) <= schema.max_length,
                "a text has a limited size");
    } else if (value.is_array()) {
        if (schema.entry == nullptr) return require(false, "a list is expected");
        require(value.size() <= schema.max_entries, "a list is limited");
        for (const auto& entry : value) check_accepted(*schema.entry, entry);
    } else if (value.is_object()) {
        require((schema.types & Schema::object) != 0, "an object is expected");
        for (const auto name : schema.required) require(value.contains(name), "a field is present");
        for (auto member = value.begin(); schema.is_closed && member != value.end(); ++member) {
            const Schema* const known = schema.find(member.key());
            if (known == nullptr) return require(false, "a field is known");
            check_accepted(*known, *member);
        }
    }
}

void check_request(const api::Operation& operation, const JSONRequest& request) {
    try {
        api::check_request(operation, request);
    } catch (const HTTPError& error) {
        return require(error.status() == 400, "an unusable request gets 400");
    }
    if (operation.body != nullptr && !operation.is_foreign && !operation.ignores_unknown_fields) {
        check_accepted(*operation.body, request.object());
    }
}

}  // namespace
}  // namespace gavel::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace gavel;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    const std::string_view query = bytes.substr(0, bytes.find('\n'));
    const JSONRequest request("POST", "/?" + std::string(query),
                              std::string(bytes.substr(query.size())));
    for (const api::Operation& operation : api::operations())
        fuzz::check_request(operation, request);
    return 0;
}
