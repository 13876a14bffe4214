#include "services/auction/api/accounts/account_fields.h"

#include <nlohmann/json.hpp>

#include "common/http/invalid_field.h"
#include "services/auction/book/command.h"
#include "services/contract/fields.h"
#include "services/contract/names.h"

namespace gavel::auction {

using nlohmann::json;

std::int64_t read_limit_units(const json& value, const char* name) {
    if (value.is_null()) return any_amount;
    return value == 0 ? 0 : read_money(value, name).units;
}

void append_limit(JSONMembers& members, std::int64_t units, const char* name) {
    if (units == any_amount) return members.null(name);
    members.money(name, {units});
}

std::string read_paddle(const json& value, std::string_view path) {
    if (value.is_null()) return "";
    std::string paddle = value.is_number_unsigned()
                             ? std::to_string(value.get<std::uint64_t>())
                             : normalize_input(value.is_string() ? value.get<std::string>() : "");
    if (paddle.empty() || paddle.size() > limits::max_paddle_bytes ||
        comparable_name(paddle).find('#') != std::string::npos) {
        throw invalid_field(path, "paddle must be null, or a text of 1 to " +
                                      std::to_string(limits::max_paddle_bytes) +
                                      " bytes without #");
    }
    return paddle;
}

}  // namespace gavel::auction
