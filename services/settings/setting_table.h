#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/settings/setting_value.h"
#include "services/settings/settings.h"

// The one table of all settings. From it follow Settings::read(), the help, the names that a file
// of settings may have, and the settings of the page Setup (docs/contributors/recipes.md, "Adding a
// setting").

namespace gavel {

// The sections of the help, in their order.
enum class Topic : std::uint8_t {
    server,
    addresses,
    ports,
    access,
    mail,
    cards,
    backups,
    limits,
    secret,
    urls,
    cluster,
    one_service,  // a section "SERVICE=…" for each of these services
};

struct SettingRow {
    // The place in the help. A section is sorted by `rank`, and then has the order of the table.
    struct Place {
        Place(Topic of, int at = 0) : topic(of), rank(at) {}
        Place(Service of, int at = 0) : topic(Topic::one_service), service(of), rank(at) {}
        auto operator<=>(const Place&) const = default;

        Topic topic;
        Service service = Service::all;
        int rank;
    };

    struct Default {
        Default(const char* value) : text(value), shown(value) {}
        Default(const std::string& value) : text(value), shown(value) {}
        Default(std::string value, std::string words)
            : text(std::move(value)), shown(std::move(words)) {}

        std::string text;   // the reader gets it for a setting that is unset
        std::string shown;  // the help has it in parentheses
    };

    // It may use what the rows before it have read. Throws ConfigError.
    using Reader = std::function<void(const SettingValue& in, Settings& to)>;

    const char* name;  // "": the row only checks the rows before it together
    Place place;
    std::string help;  // without the default; the help breaks its lines
    Default fallback;
    Reader read;  // null: the setting is needed before Settings::read()
    PageRule page = {};

    // The settings in the section of a service are ignored by the other services, unless it is a
    // listed service, which they must find.
    bool applies_to(Service running) const;
};

// In the order in which the settings are read, and so in which errors are found.
const std::vector<SettingRow>& setting_table();

// The rows that have a name, in the order of the help.
std::vector<const SettingRow*> settings_in_help_order();

// For the name of a removed setting, a sentence that says what to use instead; otherwise "".
std::string removal_of(std::string_view name);

}  // namespace gavel
