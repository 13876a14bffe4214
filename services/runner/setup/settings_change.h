#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/runner/settings.h"

namespace gavel {

// The environment after a request `{NAME: "value" or null}` of the page. Settings::read() accepts
// it. Throws HTTPError 400, or 409 for a setting that the page cannot change here. Pure.
Environment changed_environment(const Environment& present, const nlohmann::json& change);

}  // namespace gavel
