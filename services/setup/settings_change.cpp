#include "services/setup/settings_change.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "common/http/response.h"
#include "services/settings/house/page_settings.h"
#include "services/settings/limits.h"

namespace gavel {
namespace {

// The error does not quote the name, because the user may have entered a secret there by mistake.
void check_setting_name(const std::string& name) {
    if (is_page_setting(name)) return;
    std::string known;
    for (const PageSetting& setting : page_settings) {
        known.append(known.empty() ? "" : ", ").append(setting.name);
    }
    throw bad_request("only these settings can be changed here: " + known);
}

// "" unsets the setting.
std::string checked_setting_value(const std::string& name, const nlohmann::json& given) {
    if (!given.is_string() && !given.is_null())
        throw invalid_field(name, name + " must be a text or null");
    const std::string whole = given.is_null() ? "" : given.get<std::string>();
    std::string value(without_outer_blanks(whole));
    if (value.size() > limits::max_setting_bytes) {
        throw invalid_field(name, name + " must have at most " +
                                      std::to_string(limits::max_setting_bytes) + " bytes");
    }
    if (std::any_of(value.begin(), value.end(), [](unsigned char c) { return c < ' '; })) {
        throw invalid_field(name, name + " must be one line without control characters");
    }
    if (name == "ACCESS" && value != "accounts") {
        throw invalid_field("ACCESS",
                            "ACCESS can only be set to accounts here, and cannot be unset");
    }
    if (value.empty()) return value;
    if (name == "FRONTEND_BIND_ADDRESS" && value != "127.0.0.1" && value != "0.0.0.0") {
        throw invalid_field("FRONTEND_BIND_ADDRESS",
                            "FRONTEND_BIND_ADDRESS must be 127.0.0.1 or 0.0.0.0");
    }
    if (name == "BACKUP_DIR" && value != "off" && !value.starts_with('/')) {
        throw invalid_field("BACKUP_DIR",
                            "BACKUP_DIR must be off, or begin with /, as in /var/backups/gavel");
    }
    // Reject such a URL here, because the error message at startup would quote it, including any
    // password in it.
    if (name == "PUBLIC_URL" && value.find_first_of("@ \"<>") != std::string::npos) {
        throw invalid_field("PUBLIC_URL",
                            "PUBLIC_URL must be an address like http://192.168.1.5:8080");
    }
    return value;
}

// `changed` is the environment after the `change`.
void check_off_site_change(const Environment& present, const Environment& changed,
                           const nlohmann::json& change) {
    const auto is_of_part = [&change](const PageSetting& setting) {
        return setting.part == setup_part::off_site && change.contains(setting.name);
    };
    if (std::ranges::none_of(page_settings, is_of_part)) return;
    if (change.contains("BACKUP_PASSWORD")) changed.secret("BACKUP_PASSWORD");
    if (changed.source_of("BACKUP_REPOSITORY") != Environment::Source::page) return;
    if (has_machine_repository(changed.page_values())) {
        throw invalid_field(
            "BACKUP_REPOSITORY",
            "BACKUP_REPOSITORY must be like s3:https://HOST/BUCKET; other kinds can be set only in "
            "the environment or in gavel.conf");
    }
    if (!changed.find("BACKUP_PASSWORD")) {
        throw invalid_field("BACKUP_PASSWORD", "BACKUP_REPOSITORY needs BACKUP_PASSWORD");
    }
    // The saved keys must not be used at another address.
    const bool is_new = present.find("BACKUP_REPOSITORY") != changed.find("BACKUP_REPOSITORY");
    for (const char* key : {"BACKUP_ACCESS_KEY_ID", "BACKUP_SECRET_ACCESS_KEY"}) {
        if (changed.find(key) && (!is_new || change.contains(key))) continue;
        throw invalid_field(key,
                            std::string("BACKUP_REPOSITORY needs ") + key + " in the same request");
    }
}

}  // namespace

void require_unlocked(const std::string& name, Environment::Source source) {
    const bool is_in_file = source == Environment::Source::file;
    if (source != Environment::Source::environment && !is_in_file) return;
    throw HTTPError({409, "setting_locked"},
                    name + " is set in " +
                        (is_in_file ? Environment::settings_file() : "the environment") +
                        ", which takes precedence; change or remove it there");
}

HTTPError no_off_site_copier() {
    return {{409, "setup_read_only"},
            "the off-site copy needs a log on disk, and with separate services a backup service"};
}

SettingValues values_to_save(const Environment& present, const Environment& changed,
                             const nlohmann::json& change) {
    SettingValues values;
    for (const PageSetting& setting : page_settings) {
        const char* const name = setting.name;
        if (!change.contains(name) && present.find(name) == changed.find(name)) continue;
        values.merge(only_part(changed.page_values(), setting.part));
        values.emplace(name, "");
    }
    return values;
}

Environment changed_environment(const Environment& present, const nlohmann::json& change) {
    if (!change.is_object()) throw bad_request("the settings must be an object");
    SettingValues values = present.page_values();
    for (const auto& member : change.items()) {
        const std::string& name = member.key();
        check_setting_name(name);
        require_unlocked(name, present.source_of(name.c_str()));
        const std::string value = checked_setting_value(name, member.value());
        values.erase(name);
        if (!value.empty()) values[name] = value;
    }
    if (change.contains("BACKUP_REPOSITORY") && !values.contains("BACKUP_REPOSITORY")) {
        values = without_part(std::move(values), setup_part::off_site);
    }
    try {
        // A PUBLIC_URL on the Internet implicitly turns accounts on. Set ACCESS explicitly, so that
        // they stay on when the URL is replaced.
        const bool has_accounts = Settings::read(present).access == AccessMode::accounts;
        if (has_accounts && change.contains("PUBLIC_URL") && !present.find("ACCESS")) {
            values["ACCESS"] = "accounts";
        }
        Environment changed = present.with_page_values(std::move(values));
        Settings::read(changed);
        check_off_site_change(present, changed, change);
        return changed;
    } catch (const ConfigError& error) {
        throw bad_request(error.what());
    }
}

}  // namespace gavel
