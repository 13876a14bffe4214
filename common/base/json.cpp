#include "common/base/json.h"

using nlohmann::json;

namespace gavel {

json parse_json(std::string_view text) {
    return json::parse(text);
}

json try_parse_json(std::string_view text) {
    return json::parse(text, nullptr, false);
}

std::string json_text(const json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string json_text(const nlohmann::ordered_json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string indented_json_text(const json& value) {
    return value.dump(1);
}

}  // namespace gavel
