#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/auction/book/tables/settings_table.h"

// The profile of the house (profile_setting) in requests and responses.
namespace gavel::auction {

// The whole profile that a request describes. An absent `currency`, `logo` or `accent` is null, and
// any other absent field "". Throws HTTPError 400 for an invalid or unknown field, and for more
// text than a setting can have.
std::string read_profile(const nlohmann::json& object);

// The profile in force.
std::string profile_in(const SettingsTable& settings);
// One of its fields; "" if that is not set.
std::string profile_field(const SettingsTable& settings, const char* name);

}  // namespace gavel::auction
