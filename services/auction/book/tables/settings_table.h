#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <type_traits>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// Settings of the house, such as its webhooks: short texts by name. They are in the log, so every
// node has them. The book itself uses only archive_setting and key_batch_setting.
class SettingsTable {
  public:
    // How many days auctions stay in the book after their end: 1 to limits::max_archive_days.
    static constexpr const char* archive_setting = "archive_after_days";
    // How many idempotency keys leave the book together: 1 to limits::key_batch_keys. Tests lower
    // it, so that they reach the disk; the keys of a day are fewer then.
    static constexpr const char* key_batch_setting = "key_batch";

    struct Setting {
        std::string value;
        std::uint64_t since = 0;  // the entry of the log that created it
        bool operator==(const Setting&) const = default;
        friend void fields(Is<Setting> auto& setting, auto& codec) {
            codec(setting.value, setting.since);
        }
    };

    // Returns false, and changes nothing, when the command's condition does not hold, there are
    // limits::max_settings already, or a merged setting would be too long.
    bool apply(const SetSetting& change, std::uint64_t index);

    const std::map<std::string, Setting>& all() const { return settings_; }
    // The entry of the log with the last change; 0: none.
    std::uint64_t changed_index() const { return changed_index_; }
    // Makes the services that follow the settings read them again.
    void mark_changed(std::uint64_t index) { changed_index_ = index; }
    // The value of archive_setting, or its default.
    std::int64_t archive_after_us() const { return archive_after_us_; }
    // Likewise of key_batch_setting.
    std::size_t key_batch() const { return key_batch_; }

    friend void fields(Is<SettingsTable> auto& table, auto& codec) {
        codec(table.changed_index_, table.settings_);
        if constexpr (std::remove_reference_t<decltype(codec)>::reads) table.read_own_settings();
    }

  private:
    static constexpr std::int64_t us_per_day = 86'400'000'000;
    void read_own_settings();

    std::int64_t archive_after_us_ = limits::archive_after_days * us_per_day;
    std::size_t key_batch_ = limits::key_batch_keys;
    std::map<std::string, Setting> settings_;
    std::uint64_t changed_index_ = 0;
};

// What the auction house says of itself: a JSON object with `name`, `currency`, `logo`, `accent`,
// `terms`, `payment` and `opening_hours`, and perhaps `time_zone`, `language`, `bidder_names` and
// `staff_sign_in`. It is a setting in the log (SettingsTable).
inline constexpr const char* profile_setting = "house";
// That object, without defaults.
nlohmann::json stored_profile(const SettingsTable& settings);

}  // namespace gavel::auction
