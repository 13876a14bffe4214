#include "services/backup/schedule/backup_record.h"

#include <algorithm>

#include "common/base/json.h"
#include "services/backup/schedule/backup_pace.h"
#include "services/backup/schedule/limits.h"

namespace gavel {
namespace {

constexpr std::int64_t seconds_of_a_day = 86'400;

// Work that holds up copies prefers a time when the house is not busy, but cannot wait for ever. A
// process that has just taken over may have an outdated record, so it always waits for a while.
bool is_time_for_chore(const OffSiteRecord& record, bool is_overdue, std::int64_t now_s,
                       bool is_busy) {
    return !is_busy ||
           (is_overdue && has_passed(limits::busy_delay_seconds, record.active_s, now_s));
}

}  // namespace

void BackupRecord::note_attempt(const Diagnosis& found, std::int64_t now_s) {
    failure = found;
    failed_s = found.cause.empty() ? 0 : now_s;
    failures = found.cause.empty() ? 0 : failures + 1;
}

bool BackupRecord::needs_backup(const House& house, std::int64_t now_s,
                                std::int64_t interval_s) const {
    if (failed_s != 0) {
        return has_passed(std::min(interval_s, limits::backup_retry_seconds), failed_s, now_s);
    }
    if (house.closed_sales > saved.closed_sales) return true;
    if (needs_follow_up &&
        has_passed(std::max(interval_s, limits::slow_backup_seconds), good_s, now_s)) {
        return true;
    }
    // Back up daily even if the replicated log is unchanged: the audit log changes independently of
    // it, and the monitoring alert expects a backup every day.
    return has_passed(house.index != saved.index ? interval_s : seconds_of_a_day, good_s, now_s);
}

bool BackupRecord::needs_verification(std::int64_t now_s, bool is_busy) const {
    return has_passed(seconds_of_a_day + (is_busy ? limits::busy_delay_seconds : 0), verified_s,
                      now_s);
}

bool BackupRecord::needs_run(const House& house, std::int64_t now_s, std::int64_t interval_s,
                             bool is_busy) const {
    return needs_backup(house, now_s, interval_s) ||
           (failed_s == 0 && !is_busy && needs_verification(now_s));
}

std::string BackupRecord::to_text() const {
    return indented_json_text({{"folder", folder},
                               {"mount_point", mount_point},
                               {"index", saved.index},
                               {"closed_sales", saved.closed_sales},
                               {"good_at", good_s},
                               {"verified_at", verified_s}});
}

BackupRecord BackupRecord::from_text(const std::string& text, const std::string& folder) {
    try {
        const nlohmann::json file = parse_json(text);
        if (file.at("folder").get<std::string>() != folder) return {folder};
        return {folder,
                file.at("mount_point"),
                {file.at("index"), file.at("closed_sales")},
                file.at("good_at"),
                file.at("verified_at")};
    } catch (const nlohmann::json::exception&) {
        return {folder};
    }
}

// ---- The off-site copy -------------------------------------------------------------------------

void OffSiteRecord::note_house(const BackupRecord::House& house, std::int64_t now_s) {
    if (house.index <= copies.saved.index) copied_until_s = now_s;
    if (house.index <= began_with.index) unchanged_until_s = now_s;
    last_index = house.index;
    copies.saved.closed_sales = std::min(copies.saved.closed_sales, house.closed_sales);
}

void OffSiteRecord::begin_copy(const BackupRecord::House& house, std::int64_t now_s) {
    began_with = house;
    began_s = unchanged_until_s = now_s;
}

void OffSiteRecord::finish_copy() {
    copies.needs_follow_up = began_with.index != copies.saved.index;
    copies.saved = began_with;
    copies.good_s = began_s;
    copied_until_s = unchanged_until_s;
    ++new_snapshots;
}

std::int64_t OffSiteRecord::uncopied_seconds(std::int64_t now_s) const {
    return last_index > copies.saved.index ? std::max<std::int64_t>(now_s - copied_until_s, 1) : 0;
}

// After a start, the record cannot tell when the house changed, so the age counts from the start.
bool OffSiteRecord::needs_attention(std::int64_t now_s, std::int64_t interval_s) const {
    const bool has_lasting_failure = copies.failure.cause == "damaged" ||
                                     !clean_up.failure.cause.empty() ||
                                     !trial.failure.cause.empty();
    const std::int64_t two_retries_s = 2 * std::min(interval_s, limits::backup_retry_seconds);
    const std::int64_t allowed_s =
        interval_s + (copies.failed_s != 0 ? two_retries_s : limits::slow_copy_seconds);
    return has_lasting_failure || std::min(uncopied_seconds(now_s), now_s - active_s) > allowed_s;
}

bool OffSiteRecord::needs_check(std::int64_t now_s, bool is_busy) const {
    return copies.needs_verification(now_s, is_busy) &&
           is_time_for_chore(*this, true, now_s, is_busy);
}

// A failing copy does not prevent a clean-up, which may free the room that the copy needs.
bool OffSiteRecord::needs_clean_up(std::int64_t now_s, bool is_busy) const {
    if (copies.good_s == 0 ||
        !has_passed(limits::clean_up_retry_seconds, clean_up.failed_s, now_s)) {
        return false;
    }
    const std::int64_t last_s = clean_up.done_s == 0 ? first_s : clean_up.done_s;
    const bool is_due = new_snapshots >= limits::snapshots_for_clean_up ||
                        has_passed(seconds_of_a_day, last_s, now_s);
    const bool is_overdue =
        new_snapshots >= limits::max_new_snapshots ||
        has_passed(seconds_of_a_day + limits::busy_delay_seconds, last_s, now_s);
    return is_due && is_time_for_chore(*this, is_overdue, now_s, is_busy);
}

bool OffSiteRecord::needs_trial(std::int64_t now_s, bool is_busy) const {
    if (copies.good_s == 0 || copies.failed_s != 0 ||
        !has_passed(limits::trial_retry_seconds, trial.failed_s, now_s)) {
        return false;
    }
    const std::int64_t delay_s = is_busy ? limits::busy_delay_seconds : 0;
    const bool is_due = trial.done_s == 0
                            ? has_passed(limits::first_trial_seconds + delay_s, first_s, now_s)
                            : has_passed(7 * seconds_of_a_day + delay_s, trial.done_s, now_s);
    return is_due && is_time_for_chore(*this, true, now_s, is_busy);
}

std::string OffSiteRecord::to_text() const {
    nlohmann::json file = parse_json(copies.to_text());
    file["first_at"] = first_s;
    file["new_snapshots"] = new_snapshots;
    file["cleaned_at"] = clean_up.done_s;
    file["tried_at"] = trial.done_s;
    return indented_json_text(file);
}

OffSiteRecord OffSiteRecord::from_text(const std::string& text, const std::string& subject,
                                       std::int64_t now_s) {
    // A new folder has only new files, so its first check is due after a day.
    OffSiteRecord record{.copies = {.folder = subject, .verified_s = now_s}, .first_s = now_s};
    try {
        const nlohmann::json file = parse_json(text);
        if (file.at("folder").get<std::string>() == subject) {
            record = {.copies = BackupRecord::from_text(text, subject),
                      .first_s = file.at("first_at"),
                      .new_snapshots = file.at("new_snapshots"),
                      .clean_up = {.done_s = file.at("cleaned_at")},
                      .trial = {.done_s = file.at("tried_at")}};
        }
    } catch (const nlohmann::json::exception&) {
        // The new record stays.
    }
    record.active_s = now_s;
    record.copied_until_s = std::max(record.copies.good_s, record.first_s);
    return record;
}

nlohmann::json backup_time_json(std::int64_t time_s) {
    return time_s == 0 ? nlohmann::json() : nlohmann::json(time_s);
}

nlohmann::json backup_failure_json(const Diagnosis& failure) {
    if (failure.cause.empty()) return nullptr;
    return {{"cause", failure.cause}, {"detail", failure.detail}};
}

}  // namespace gavel
