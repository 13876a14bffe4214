#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/json_writer.h"

// The fields that an account and an entry of a guest list have in common. The readers throw
// HTTPError 400.
namespace gavel::auction {

// Null means no limit, and is returned as any_amount.
std::int64_t read_limit_units(const nlohmann::json& value, const char* name = "limit");
void append_limit(JSONMembers& members, std::int64_t units, const char* name = "limit");

// "" for null. A paddle must not contain #, which marks the number of an account.
std::string read_paddle(const nlohmann::json& value, std::string_view path = "paddle");

}  // namespace gavel::auction
