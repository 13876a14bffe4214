#include "services/settings/house/page_settings.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "services/settings/setting_table.h"

namespace gavel {

// The address and the access of the house come first, and then the others as in the help. Processes
// of different releases compare digests of a part's values, so the order within a part must stay.
const std::vector<PageSetting> page_settings = [] {
    std::vector<PageSetting> settings;
    for (const SettingRow* const row : settings_in_help_order()) {
        if (!row->page.part.empty()) settings.push_back({row->page, row->name});
    }
    std::stable_partition(settings.begin(), settings.end(), [](const PageSetting& setting) {
        return setting.part == setup_part::address || setting.part == setup_part::access;
    });
    return settings;
}();

const PageSetting& page_setting(const std::string& name) {
    static constexpr PageSetting unknown{};
    for (const PageSetting& setting : page_settings) {
        if (name == setting.name) return setting;
    }
    return unknown;
}

bool is_page_setting(const std::string& name) {
    return !page_setting(name).part.empty();
}

SettingValues only_part(SettingValues values, SetupPart part) {
    std::erase_if(values, [part](const auto& one) { return page_setting(one.first).part != part; });
    return values;
}

SettingValues without_part(SettingValues values, SetupPart part) {
    std::erase_if(values, [part](const auto& one) { return page_setting(one.first).part == part; });
    return values;
}

SettingValues without_unset(SettingValues values) {
    std::erase_if(values, [](const auto& one) { return one.second.empty(); });
    return values;
}

SettingValues needing_restart(SettingValues values) {
    std::erase_if(values, [](const auto& one) { return !page_setting(one.first).needs_restart; });
    return values;
}

SettingValues with_parts(SettingValues values, const SettingValues& changes) {
    for (const auto& [name, value] : changes) {
        values = without_part(std::move(values), page_setting(name).part);
    }
    values.insert(changes.begin(), changes.end());
    return values;
}

bool has_machine_repository(const SettingValues& values) {
    const auto found = values.find("BACKUP_REPOSITORY");
    if (found == values.end() || found->second.empty()) return false;
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 ||
               std::string_view(":/.-_[]").find(static_cast<char>(c)) != std::string_view::npos;
    };
    return !found->second.starts_with("s3:https://") ||
           !std::ranges::all_of(found->second, is_plain);
}

}  // namespace gavel
