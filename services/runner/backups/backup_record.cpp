#include "services/runner/backups/backup_record.h"

#include <algorithm>

#include "common/base/json.h"
#include "services/runner/setup/limits.h"

namespace gavel {
namespace {

constexpr std::int64_t seconds_of_a_day = 86'400;

bool has_passed(std::int64_t seconds, std::int64_t since_s, std::int64_t now_s) {
    return since_s == 0 || now_s < since_s || now_s - since_s >= seconds;
}

}  // namespace

bool BackupRecord::needs_backup(const House& house, std::int64_t now_s,
                                std::int64_t interval_s) const {
    if (failed_s != 0) {
        return has_passed(std::min(interval_s, limits::backup_retry_seconds), failed_s, now_s);
    }
    if (house.closed_sales > saved.closed_sales) return true;
    // Back up daily even if the replicated log is unchanged: the audit log changes independently of
    // it, and the monitoring alert expects a backup every day.
    return has_passed(house.index != saved.index ? interval_s : seconds_of_a_day, good_s, now_s);
}

bool BackupRecord::needs_verification(std::int64_t now_s) const {
    return has_passed(seconds_of_a_day, verified_s, now_s);
}

bool BackupRecord::needs_mail(std::int64_t now_s) const {
    return failed_s != 0 && has_passed(seconds_of_a_day, mailed_s, now_s);
}

std::string BackupRecord::to_text() const {
    return indented_json_text({{"folder", folder},
                               {"mount_point", mount_point},
                               {"index", saved.index},
                               {"closed_sales", saved.closed_sales},
                               {"good_at", good_s},
                               {"verified_at", verified_s},
                               {"mailed_at", mailed_s}});
}

BackupRecord BackupRecord::from_text(const std::string& text, const std::string& folder) {
    try {
        const nlohmann::json file = parse_json(text);
        if (file.at("folder").get<std::string>() != folder) return {folder};
        return {folder,
                file.at("mount_point"),
                {file.at("index"), file.at("closed_sales")},
                file.at("good_at"),
                file.at("verified_at"),
                file.at("mailed_at")};
    } catch (const nlohmann::json::exception&) {
        return {folder};
    }
}

}  // namespace gavel
