#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "services/settings/house/page_settings.h"

namespace gavel {

inline constexpr const char* default_data_dir = "data";
inline constexpr const char* default_settings_file = "/etc/gavel/gavel.conf";

// Thrown for a setting that cannot be used. Names the variable and its value, and says what is
// allowed.
class ConfigError : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// Environment variables. An empty variable counts as unset, and an unset one has its fallback. All
// functions throw ConfigError.
class Environment {
  public:
    using Lookup = std::function<const char*(const char* name)>;

    enum class Source : std::uint8_t { environment, file, page, none };

    // The environment of the process. Variables that it does not have come from SETTINGS_FILE, and
    // else from the page Setup (house/README.md).
    Environment();
    explicit Environment(Lookup lookup) : lookup_(std::move(lookup)) {}

    const SettingValues& page_values() const { return page_values_; }
    Environment with_page_values(SettingValues values) const;
    // At the start, the page's values consist of these two: the copy of the house's values, and
    // those in this machine's setup.json, which take precedence.
    const SettingValues& house_values() const { return house_values_; }
    const SettingValues& own_values() const { return own_values_; }
    Environment with_own_values(const SettingValues& values) const;
    Source source_of(const char* name) const;
    std::string data_dir() const { return text("DATA_DIR", default_data_dir); }
    std::string secrets_dir() const { return text("SECRETS_DIR", data_dir()); }
    // The path of SETTINGS_FILE.
    static std::string settings_file();

    std::optional<std::string> find(const char* name) const;
    std::string text(const char* name, const std::string& fallback) const;
    // "" or at least 16 characters.
    std::string secret(const char* name) const;

  private:
    Lookup lookup_;
    bool has_file_ = false;  // lookup_ reads the process's environment, and then the file
    SettingValues page_values_;
    SettingValues house_values_;
    SettingValues own_values_;
};

}  // namespace gavel
