#include "frontend/html.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/static_files.h"

namespace gavel::frontend {

std::string for_script_element(std::string_view json_value) {
    std::string text;
    for (const char c : json_value) c == '<' ? text += "\\u003c" : text += c;
    return text;
}

nlohmann::json object_or_null(const std::string& text) {
    nlohmann::json value = try_parse_json(text);
    if (!value.is_object()) value = nullptr;
    return value;
}

std::string text_in(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

std::string content_security_policy(std::string_view style, bool has_base) {
    const std::string hash =
        style.empty() ? "" : " 'sha256-" + base64(bytes_of(sha256_of({style}))) + "'";
    // The page draws an SVG file from a data: address, in order to convert it before the upload.
    return "default-src 'none'; script-src 'self'; style-src 'self'" + hash +
           "; img-src 'self' data:; font-src 'self'; "
           "connect-src 'self'; manifest-src 'self'; frame-ancestors 'none'; base-uri " +
           (has_base ? "'self'" : "'none'") +
           "; form-action 'none'; require-trusted-types-for 'script'; trusted-types service-worker";
}

Response as_page(Response response) {
    return with_page_headers(std::move(response), content_security_policy().c_str());
}

}  // namespace gavel::frontend
