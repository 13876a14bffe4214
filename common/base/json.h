#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace gavel {

// JSON text to value and back. Use these functions instead of json::parse() and json::dump(), which
// compile the library's parser and serializer into every source that calls them. That is a fifth of
// the time of a build.

// Throws nlohmann::json::parse_error if the text is not JSON.
nlohmann::json parse_json(std::string_view text);
// Returns a value for which is_discarded() is true if the text is not JSON.
nlohmann::json try_parse_json(std::string_view text);
// Without spaces. Invalid UTF-8 becomes U+FFFD.
std::string json_text(const nlohmann::json& value);
std::string json_text(const nlohmann::ordered_json& value);
// For files that people read: each member has its own line.
std::string indented_json_text(const nlohmann::json& value);

}  // namespace gavel
