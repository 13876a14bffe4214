#include "services/auction/book/tables/settings_table.h"

#include "common/base/json.h"
#include "common/base/text.h"

namespace gavel::auction {

bool SettingsTable::apply(const SetSetting& change, std::uint64_t index) {
    const auto found = settings_.find(change.name);
    const bool exists = found != settings_.end();
    if (change.when == SetSetting::When::is_new && exists) return false;
    if (change.when == SetSetting::When::exists && !exists) return false;
    if (!exists && settings_.size() >= limits::max_settings) return false;
    std::string value = change.value;
    if (change.when == SetSetting::When::merged) {
        nlohmann::json object = try_parse_json(exists ? found->second.value : "{}");
        const nlohmann::json patch = try_parse_json(change.value);
        if (!patch.is_object()) return false;
        object.merge_patch(patch);
        value = json_text(object);
        if (value.size() > limits::max_profile_bytes) return false;
    }
    changed_index_ = index;
    if (value.empty()) {
        settings_.erase(change.name);
    } else if (exists) {
        found->second.value = std::move(value);
    } else {
        settings_.emplace(change.name, Setting{std::move(value), index});
    }
    read_own_settings();
    return true;
}

void SettingsTable::read_own_settings() {
    const auto number = [this](const char* name, std::int64_t most, std::int64_t otherwise) {
        const auto found = settings_.find(name);
        const auto value = found == settings_.end()
                               ? std::nullopt
                               : parse_number<std::int64_t>(found->second.value);
        return value && *value > 0 && *value <= most ? *value : otherwise;
    };
    archive_after_us_ =
        number(archive_setting, limits::max_archive_days, limits::archive_after_days) * us_per_day;
    constexpr auto most_keys = static_cast<std::int64_t>(limits::key_batch_keys);
    key_batch_ = static_cast<std::size_t>(number(key_batch_setting, most_keys, most_keys));
}

nlohmann::json stored_profile(const SettingsTable& settings) {
    const auto found = settings.all().find(profile_setting);
    const nlohmann::json stored =
        try_parse_json(found == settings.all().end() ? "" : found->second.value);
    return stored.is_object() ? stored : nlohmann::json::object();
}

}  // namespace gavel::auction
