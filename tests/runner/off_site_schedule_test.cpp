#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "common/base/json.h"
#include "services/backup/schedule/backup_pace.h"
#include "services/backup/schedule/backup_record.h"
#include "services/backup/schedule/limits.h"
#include "services/settings/house/opened_setup.h"
#include "services/setup/settings_change.h"

namespace gavel::schedule_tests {
namespace {

constexpr std::int64_t noon = 1'000'000'000;
constexpr std::int64_t one_hour = 3'600;
constexpr std::int64_t one_day = 24 * one_hour;

OffSiteRecord copied_at_noon() {
    OffSiteRecord record = OffSiteRecord::from_text("", "subject", noon);
    record.note_house({7}, noon);
    record.begin_copy({7}, noon);
    record.finish_copy();
    return record;
}

SettingValues storage_at(const std::string& repository) {
    return {{"BACKUP_REPOSITORY", repository},
            {"BACKUP_PASSWORD", "sixteen characters"},
            {"BACKUP_ACCESS_KEY_ID", "id"},
            {"BACKUP_SECRET_ACCESS_KEY", "key"}};
}

// The page's values after a change of a house that has a repository.
SettingValues after_change(const nlohmann::json& change) {
    const Environment empty([](const char*) { return nullptr; });
    return changed_environment(empty.with_page_values(storage_at("s3:https://a/b")), change)
        .page_values();
}

TEST_CASE("an off-site copy needs attention by the age of what it lacks, not by one failure") {
    OffSiteRecord record = OffSiteRecord::from_text("", "subject", noon);
    record.begin_copy({7}, noon);
    record.finish_copy();
    const std::int64_t changed_s = noon + one_hour;
    record.note_house({7}, changed_s);
    record.copies.note_attempt({"unreachable", ""}, changed_s);
    CHECK_FALSE(record.needs_attention(changed_s + one_day, 15));  // it lacks nothing
    record.note_house({8}, changed_s + 1);
    CHECK_FALSE(record.needs_attention(changed_s + 45, 15));
    CHECK(record.needs_attention(changed_s + 46, 15));
    record.copies.note_attempt({}, changed_s);  // as during a slow upload
    CHECK_FALSE(record.needs_attention(changed_s + 615, 15));
    CHECK(record.needs_attention(changed_s + 616, 15));
    record.trial.failure = {"damaged", ""};
    CHECK(record.needs_attention(changed_s, 15));
}

TEST_CASE("backup pace: 15 seconds with a repository or in a busy house, unless another is set") {
    BackupPace pace;
    CHECK(pace.interval_s({}, false, noon) == one_hour);
    CHECK(pace.interval_s({}, true, noon) == 15);
    pace.note_busy(noon);
    CHECK(pace.interval_s(60, true, noon) == 60);
    CHECK(pace.interval_s({}, false, noon + 599) == 15);
    CHECK(pace.interval_s({}, false, noon + 600) == one_hour);
}

TEST_CASE("backup pace: runs stay below a tenth of a core, but one expensive run delays none") {
    BackupPace pace;
    for (const std::int64_t cpu_us : {60'000'000, 900'000, 60'000'000, 1'400'000}) {
        pace.note_run(noon, cpu_us);
        CHECK(pace.has_rested(noon + 15));
    }
    pace.note_run(noon, 4'000'000);
    pace.note_run(noon, 5'000'000);
    CHECK_FALSE(pace.has_rested(noon + 50));
    CHECK(pace.has_rested(noon + 51));
    CHECK(pace.has_rested(noon - 1));  // the clock was set back
}

TEST_CASE("backup pace: an idle house is checked daily, and a busy one a little later") {
    BackupRecord record{.folder = "/saved", .saved = {7}, .good_s = noon + 99, .verified_s = noon};
    CHECK_FALSE(record.needs_run({7}, noon + one_day - 1, 15, false));
    CHECK(record.needs_run({7}, noon + one_day, 15, false));
    CHECK_FALSE(record.needs_verification(noon + one_day, true));
    CHECK(record.needs_verification(noon + 30 * one_hour, true));
    record.note_attempt({"other", ""}, noon + one_day);
    CHECK_FALSE(record.needs_run({7}, noon + one_day + 14, 15, false));
    CHECK(record.needs_run({7}, noon + one_day + 15, 15, false));
}

TEST_CASE("backup pace: one more run follows an hour after the last change") {
    OffSiteRecord record = copied_at_noon();
    CHECK_FALSE(record.copies.needs_backup({7}, noon + one_hour - 1, 15));
    CHECK(record.copies.needs_backup({7}, noon + one_hour, 15));
    record.begin_copy({7}, noon + one_hour);
    record.finish_copy();
    CHECK_FALSE(record.copies.needs_backup({7}, noon + one_day, 15));
}

TEST_CASE("off-site schedule: the age is that of the oldest change that no copy has") {
    OffSiteRecord record = copied_at_noon();
    record.note_house({7}, noon + 100);
    CHECK(record.uncopied_seconds(noon + 100) == 0);
    record.note_house({8}, noon + 101);
    record.begin_copy({8}, noon + 101);  // it fails
    record.begin_copy({8}, noon + 120);
    record.note_house({8}, noon + 122);
    record.note_house({9}, noon + 123);
    CHECK(record.uncopied_seconds(noon + 125) == 25);
    record.finish_copy();
    CHECK(record.uncopied_seconds(noon + 125) == 3);
}

TEST_CASE("off-site schedule: a clean-up prefers a quiet house, but waits only for hours") {
    OffSiteRecord record = copied_at_noon();
    CHECK_FALSE(record.needs_clean_up(noon + one_day - 1, false));
    CHECK(record.needs_clean_up(noon + one_day, false));
    CHECK_FALSE(record.needs_clean_up(noon + one_day, true));
    CHECK(record.needs_clean_up(noon + 30 * one_hour, true));
    record.new_snapshots = limits::max_new_snapshots;
    CHECK(record.needs_clean_up(noon, false));
    CHECK_FALSE(record.needs_clean_up(noon, true));  // this machine has just taken over
    CHECK(record.needs_clean_up(noon + 6 * one_hour, true));
    record.clean_up.failed_s = noon;
    CHECK_FALSE(record.needs_clean_up(noon + one_hour - 1, false));
}

TEST_CASE("off-site schedule: a trial restore is due after the first hour, and then weekly") {
    OffSiteRecord record = copied_at_noon();
    CHECK_FALSE(record.needs_trial(noon + one_hour - 1, false));
    CHECK(record.needs_trial(noon + one_hour, false));
    record.trial.done_s = noon;
    const std::string text = record.to_text();
    record = OffSiteRecord::from_text(text, "subject", noon + one_day);
    CHECK_FALSE(record.needs_trial(noon + 7 * one_day - 1, false));
    CHECK(record.needs_trial(noon + 7 * one_day, false));
    CHECK(record.needs_trial(noon + 8 * one_day, true));
    CHECK(OffSiteRecord::from_text(text, "another subject", noon).copies.good_s == 0);
}

TEST_CASE("off-site settings: only s3:https:// comes from the API or from the log") {
    for (const char* kind : {"/saved", "sftp:a:/b", "s3:http://a/b", "s3:https://id:key@a/b"}) {
        CHECK_THROWS_AS(after_change(storage_at(kind)), HTTPError);
        OpenedSetup house;
        CHECK(house.adopt(storage_at(kind)) == storage_at(kind));
        house.replace(storage_at(kind));
        CHECK(house == OpenedSetup());
        house.setup.values = storage_at(kind);
        CHECK(house.values().empty());
    }
}

TEST_CASE("off-site settings: another address never receives the saved keys") {
    CHECK_THROWS_AS(after_change({{"BACKUP_REPOSITORY", "s3:https://c/b"}}), HTTPError);
    CHECK_THROWS_AS(after_change({{"BACKUP_ACCESS_KEY_ID", nullptr}}), HTTPError);
    CHECK(after_change(storage_at("s3:https://c/b")) == storage_at("s3:https://c/b"));
    CHECK(after_change({{"BACKUP_SECRET_ACCESS_KEY", "new"}}).size() == 4);
    CHECK(after_change({{"BACKUP_REPOSITORY", nullptr}}).empty());
}

}  // namespace
}  // namespace gavel::schedule_tests
