#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/url.h"
#include "services/settings/environment.h"

namespace gavel {

// The text of one setting, and its conversions. They throw a ConfigError that names the setting.
struct SettingValue {
    const Environment& environment;
    const char* name;
    std::string text;  // the default unless is_set
    bool is_set;

    std::int64_t number(std::int64_t min, std::int64_t max) const;
    std::uint16_t port() const;
    // "1" or "0".
    bool flag() const;
    std::string secret() const { return environment.secret(name); }
    ServiceURL url() const;
    // The text, which must be a URL if the setting is set.
    const std::string& url_text() const;
    // Separated by commas.
    std::vector<ServiceURL> urls() const;
};

// Turns the std::invalid_argument of `parse` into a ConfigError that begins with the label.
template <class Parse>
auto with_label(const std::string& label, const Parse& parse) {
    try {
        return parse();
    } catch (const std::invalid_argument& error) {
        throw ConfigError(label + ": " + error.what());
    }
}

// Throws a ConfigError that begins with `name`.
std::int64_t parse_within(const std::string& name, std::string_view text, std::int64_t min,
                          std::int64_t max);

// The items have no blanks at their ends. An empty text has one empty item.
std::vector<std::string> split_setting(std::string_view text, char separator);

// Throws std::invalid_argument, also for a URL that is listed twice under different spellings.
std::vector<ServiceURL> parse_urls(std::string_view list, char separator);

}  // namespace gavel
