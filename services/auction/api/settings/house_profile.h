#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/response.h"
#include "services/auction/book/tables/settings_table.h"

// The profile of the house (profile_setting) in requests and responses.
namespace gavel::auction {

// The changes that a request asks for, as the value of a SetSetting that is `merged`. Throws
// HTTPError 400 for an invalid field, and for more text than a setting can have.
std::string read_profile_changes(const nlohmann::json& object);
// The refusal of changes after which the profile would be too long.
HTTPError profile_too_long();

// The profile in force.
std::string profile_in(const SettingsTable& settings);
// One of its fields; "" if that is not set.
std::string profile_field(const SettingsTable& settings, const char* name);

}  // namespace gavel::auction
