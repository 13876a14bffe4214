#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/http/response.h"
#include "services/settings/settings.h"

namespace gavel {

// The environment after a request `{NAME: "value" or null}` of the page. Settings::read() accepts
// it. Throws HTTPError 400, or 409 for a setting that the page cannot change here. Pure.
Environment changed_environment(const Environment& present, const nlohmann::json& change);

// What to save for such a request: the whole parts that it names or changes, and "" for each
// setting that it unsets.
SettingValues values_to_save(const Environment& present, const Environment& changed,
                             const nlohmann::json& change);

// Throws HTTPError 409 if the source of a setting takes precedence over the page.
void require_unlocked(const std::string& name, Environment::Source source);

// The refusal of an off-site repository in an installation that has no process to copy to it.
HTTPError no_off_site_copier();

}  // namespace gavel
