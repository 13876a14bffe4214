#include "services/settings/environment.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <string_view>

#include "services/contract/limits.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/house/start_copy.h"
#include "services/settings/settings_file.h"

namespace gavel {
namespace {

constexpr std::size_t min_secret_bytes = 16;

// Throws if SETTINGS_FILE does not exist. Without the default file there are no further settings.
std::map<std::string, std::string> read_settings_file() {
    const char* const chosen = std::getenv("SETTINGS_FILE");
    const std::string path = Environment::settings_file();
    std::ifstream file(path);
    if (!file) {
        if (chosen == nullptr && errno == ENOENT) return {};
        throw ConfigError("cannot read the settings in " + path + ": " + std::strerror(errno));
    }
    std::string text(limits::max_settings_file_bytes + 1, '\0');
    file.read(text.data(), std::ssize(text));
    if (file.bad())
        throw ConfigError("cannot read the settings in " + path + ": it is not a readable file");
    text.resize(static_cast<std::size_t>(file.gcount()));
    SettingsFile parsed = parse_settings_file(text, path, [](const std::string& named) {
        std::error_code unreadable;
        return std::filesystem::exists(named, unreadable);
    });
    // The log has no settings yet.
    for (const std::string& doubt : parsed.doubts) std::cerr << "gavel: " << doubt << '\n';
    return std::move(parsed.values);
}

// An empty variable, as from `ACCESS=${ACCESS:-}`, must not undo such a line of the file.
bool restricts_access(std::string_view name, std::string_view value) {
    return (name == "ACCESS" && value != "open") || name == "PUBLIC_URL" ||
           name == "BIDDER_TOKEN_KEY";
}

}  // namespace

Environment::Environment()
    : lookup_([file = read_settings_file()](const char* name) -> const char* {
          const char* const value = std::getenv(name);
          const auto found = file.find(name);
          if (found == file.end()) return value;
          const bool is_unset =
              value == nullptr || (*value == '\0' && restricts_access(name, found->second));
          return is_unset ? found->second.c_str() : value;
      }),
      has_file_(true) {
    house_values_ = read_start_copy(secrets_dir());
    *this = with_own_values(SavedSetup::read(data_dir()).values);
}

Environment Environment::with_own_values(const SettingValues& values) const {
    Environment changed = with_page_values(without_unset(with_parts(house_values_, values)));
    changed.own_values_ = values;
    return changed;
}

std::string Environment::settings_file() {
    const char* const chosen = std::getenv("SETTINGS_FILE");
    return chosen == nullptr ? default_settings_file : chosen;
}

Environment Environment::with_page_values(SettingValues values) const {
    Environment changed = *this;
    changed.page_values_ = std::move(values);
    return changed;
}

Environment::Source Environment::source_of(const char* name) const {
    const auto is_set = [](const char* value) { return value != nullptr && *value != '\0'; };
    if (!is_set(lookup_(name))) return page_values_.contains(name) ? Source::page : Source::none;
    return has_file_ && !is_set(std::getenv(name)) ? Source::file : Source::environment;
}

std::optional<std::string> Environment::find(const char* name) const {
    const char* value = lookup_(name);
    if (value != nullptr && *value != '\0') return value;
    const auto saved = page_values_.find(name);
    if (saved == page_values_.end()) return std::nullopt;
    return saved->second;
}

std::string Environment::text(const char* name, const std::string& fallback) const {
    return find(name).value_or(fallback);
}

std::string Environment::secret(const char* name) const {
    std::string secret = text(name, "");
    if (secret.empty() || secret.size() >= min_secret_bytes) return secret;
    throw ConfigError(std::string(name) + " must have at least " +
                      std::to_string(min_secret_bytes) +
                      " characters, since a shorter one can be guessed");
}

}  // namespace gavel
