#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/http/response.h"

// What the pages that the frontend writes have in common.

namespace gavel::frontend {

// Escapes "<" in JSON for use inside a <script> element, where "</script>" would end the element
// and "<!--" could keep it from ending.
std::string for_script_element(std::string_view json_value);

// Null unless the text is a JSON object.
nlohmann::json object_or_null(const std::string& text);

// "" unless the object has this member, and it is a text.
std::string text_in(const nlohmann::json& object, const char* name);

// Allows a page only the dashboard's files and its own server, and no text that becomes markup or
// code. It may also have one <style> element with the content `style`, and a <base>.
std::string content_security_policy(std::string_view style = {}, bool has_base = false);

// With that policy and the other security headers.
Response as_page(Response response);

}  // namespace gavel::frontend
