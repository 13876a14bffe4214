#include "services/settings/setting_value.h"

#include <set>

#include "common/base/text.h"
#include "common/http/headers.h"

namespace gavel {

std::int64_t SettingValue::number(std::int64_t min, std::int64_t max) const {
    return parse_within(name, text, min, max);
}

std::uint16_t SettingValue::port() const {
    return static_cast<std::uint16_t>(number(1, 65'535));
}

bool SettingValue::flag() const {
    if (text == "0" || text == "1") return text == "1";
    throw ConfigError(std::string(name) + " must be 0 or 1, not \"" + text + "\"");
}

ServiceURL SettingValue::url() const {
    return with_label(name, [this] { return ServiceURL::parse(text); });
}

const std::string& SettingValue::url_text() const {
    if (is_set) url();
    return text;
}

std::vector<ServiceURL> SettingValue::urls() const {
    return with_label(name, [this] { return parse_urls(text, ','); });
}

std::int64_t parse_within(const std::string& name, std::string_view text, std::int64_t min,
                          std::int64_t max) {
    const auto value = parse_number<std::int64_t>(text);
    if (value && *value >= min && *value <= max) return *value;
    throw ConfigError(name + " must be a whole number from " + std::to_string(min) + " to " +
                      std::to_string(max) + ", not \"" + std::string(text) + "\"");
}

std::vector<std::string> split_setting(std::string_view text, char separator) {
    std::vector<std::string> parts;
    for (;;) {
        const auto part = text.substr(0, text.find(separator));
        parts.emplace_back(without_outer_blanks(part));
        if (part.size() == text.size()) return parts;
        text.remove_prefix(part.size() + 1);
    }
}

std::vector<ServiceURL> parse_urls(std::string_view list, char separator) {
    std::vector<ServiceURL> urls;
    std::set<std::string> known;
    for (const auto& text : split_setting(list, separator)) {
        urls.push_back(ServiceURL::parse(text));
        if (!known.insert(urls.back().authority()).second) {
            throw std::invalid_argument("\"" + text + "\" is listed twice");
        }
    }
    return urls;
}

}  // namespace gavel
