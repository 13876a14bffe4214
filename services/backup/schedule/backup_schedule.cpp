#include "services/backup/schedule/backup_schedule.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/logging/logging.h"
#include "services/backup/later_state.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/limits.h"
#include "services/settings/house/house_settings.h"

namespace gavel {
namespace {

constexpr std::int64_t schedule_check_ms = 1'000;

// If the backup drive is not mounted, the folder's path leads to the machine's own disk. A backup
// there would seem to succeed, but would be lost together with that disk.
Diagnosis check_backup_drive(const BackupRecord& record) {
    if (record.good_s == 0) return {};
    const std::string mount_point = mount_point_of(record.folder);
    if (mount_point.empty() && mount_point_of(record.mount_point) == record.mount_point) {
        return {"drive_missing", record.folder + " no longer exists"};
    }
    if (mount_point.size() >= record.mount_point.size()) return {};
    return {"drive_missing", "no drive is mounted at " + record.mount_point};
}

// A house that waits after a restore may be a trial with the folder of the real house, which could
// not continue a backup of the trial. Whether it waits is unknown until its log has been applied.
bool may_write_backup(const BackupRecord& record, const HouseProgress& house,
                      bool is_default_folder) {
    if (record.folder.empty() || house.is_restore_waiting) return false;
    return !house.log_id.empty() || (record.good_s != 0 && !is_default_folder);
}

}  // namespace

// A backup into the operator's folder, an off-site copy, or both.
struct BackupSchedule::Run {
    BackupRecord::House house;
    std::int64_t began_s = 0;
    bool backs_up = false;
    bool copies = false;
    bool verifies = false;
    bool is_quick = false;
    bool is_default_folder = false;
    std::uint64_t people_version = 0;
    std::int64_t cpu_us = 0;
    BackupRecord record = {};
    LogProgress log = {};

    // The default folder is created again if it is missing.
    Diagnosis check_drive() const {
        return is_default_folder ? Diagnosis() : check_backup_drive(record);
    }

    // Blocks. Notes the outcome in `record`.
    void back_up(const std::stop_token& cancelled) {
        BackupCommand command(record.folder, cancelled);
        Diagnosis& failure = record.failure;
        failure = check_drive();
        if (failure.cause.empty()) failure = test_backup_folder(record.folder);
        // The drive can be unmounted as soon as the backup has ended, so look it up before.
        const std::string mount_point = mount_point_of(record.folder);
        if (failure.cause.empty()) failure = command.back_up(is_quick);
        // The log's process may not have seen this folder at its start. And a chosen folder may
        // belong to another server that still runs, so it stays as it is.
        if (failure.cause == "occupied" && is_backup_ahead_of(record.folder, log)) {
            failure.detail = record.folder +
                             " has a later state of this house than the server, which has lost "
                             "accepted writes; restore that backup, or move it away to go on "
                             "without them";
        } else if (failure.cause == "occupied" && is_default_folder) {
            failure = command.set_aside_and_back_up();
        }
        // The other backups are rare, so their cost does not slow down the pace.
        if (is_quick) cpu_us = command.cpu_us();
        if (failure.cause.empty() && verifies) failure = command.verify();
        if (!failure.cause.empty()) {
            // If the drive was unmounted between two steps, the later one reports a misleading
            // cause.
            const Diagnosis drive = check_drive();
            if (!drive.cause.empty()) failure = drive;
            return;
        }
        record.mount_point = mount_point;
        record.needs_follow_up = is_quick && house.index != record.saved.index;
        record.saved = house;
        record.good_s = began_s;
        if (verifies) record.verified_s = began_s;
    }
};

BackupSchedule::BackupSchedule(Parts parts)
    : parts_(std::move(parts)),
      record_path_(parts_.house.settings().data_dir + "/backups.json"),
      data_mount_point_(mount_point_of(parts_.house.settings().data_dir)),
      default_folder_(default_backup_folder(parts_.house.settings().data_dir)),
      off_site_(parts_.host, parts_.house.settings().data_dir),
      listing_(parts_.host, parts_.auctions, parts_.house.settings().data_dir),
      thread_(parts_.host.make_thread("backups", {})) {
    tasks_.add(watch());
}

// Also true for BACKUP_DIR=off.
bool BackupSchedule::has_chosen_folder() const {
    return parts_.house.environment().find("BACKUP_DIR").has_value();
}

std::string BackupSchedule::folder() const {
    if (has_chosen_folder()) return parts_.house.settings().backup_dir;
    const bool is_needed = needed_since_s_ != 0 || (parts_.needs_backups && parts_.needs_backups());
    return is_needed ? default_folder_ : "";
}

bool BackupSchedule::makes_backups() const {
    return !folder().empty() || !parts_.house.settings().off_site.repository.empty();
}

void BackupSchedule::request() {
    is_requested_ = true;
    off_site_.request();
    listing_.retry();
}

void BackupSchedule::stop() {
    stop_.request_stop();
    off_site_.stop();
    listing_.stop();
}

void BackupSchedule::follow_settings() {
    off_site_.follow_settings(parts_.house.settings().off_site, parts_.is_responsible());
    if (!parts_.is_responsible()) listing_.stop();
    const std::string wanted = folder();
    if (wanted == record_.folder) return;
    record_ = BackupRecord::from_text(read_backup_record(parts_.host, record_path_), wanted);
}

Task<> BackupSchedule::watch() {
    for (;;) {
        co_await pause_ms(parts_.host.loop(), schedule_check_ms);
        if (stop_.stop_requested()) co_return;
        follow_settings();
        const bool has_work = makes_backups() || !parts_.needs_backups ||
                              (listing_.may_be_awaited() && parts_.is_responsible());
        if (has_work && !is_asking_) tasks_.add(check());
    }
}

Task<> BackupSchedule::check() {
    is_asking_ = true;
    std::optional<HouseProgress> house = co_await ask_for_progress(parts_.auctions);
    is_asking_ = false;
    if (!house || stop_.stop_requested()) co_return;
    if (house->needs_backups && needed_since_s_ == 0) {
        needed_since_s_ = now_s();
        follow_settings();
    }
    // Until the settings are known, a repository from the page Setup would seem to be missing.
    if (!house->log_id.empty() && parts_.is_responsible() && parts_.house.is_known()) {
        listing_.follow(parts_.house.settings().off_site, *house, interval_s());
    }
    if (!makes_backups()) co_return;
    std::optional<Run> run = plan_run(std::move(*house));
    if (run) co_await carry_out(std::move(*run));
}

// Between two off-site copies.
std::int64_t BackupSchedule::interval_s() const {
    return pace_.interval_s(parts_.house.settings().backup_interval_s, true, now_s());
}

std::optional<BackupSchedule::Run> BackupSchedule::plan_run(HouseProgress house) {
    Run run{{house.index, house.closed_sales}, now_s()};
    if (house.is_busy) pace_.note_busy(run.began_s);
    house.is_busy = pace_.is_busy(run.began_s);
    off_site_.follow_house(house);
    if (is_running_ || off_site_.is_copying()) return std::nullopt;

    // The number of closed sales drops when a rehearsal is discarded. Lower the saved number too,
    // so that the next closed sale still triggers a backup.
    record_.saved.closed_sales = std::min(record_.saved.closed_sales, house.closed_sales);
    const auto chosen_s = parts_.house.settings().backup_interval_s;
    // An erased name must soon leave the backup, too.
    const bool is_urgent = off_site_.is_active() || house.people_version != saved_people_version_;
    std::int64_t interval_s = pace_.interval_s(chosen_s, is_urgent, run.began_s);
    const bool may_write_off_site = !house.log_id.empty() && !listing_.precedes_copy(house);
    run.copies = may_write_off_site && off_site_.needs_copy(interval_s);
    if (may_write_off_site && !run.copies) off_site_.maintain();

    const bool is_requested = std::exchange(is_requested_, false);
    const bool may_begin = is_requested || pace_.has_rested(run.began_s);
    pause_ = run.copies && !may_begin ? "cpu" : nullptr;
    if (!may_begin) return std::nullopt;
    if (run.copies) off_site_.begin_run();

    // An attempt after a failure checks all files, so only the first few keep the fast pace.
    if (record_.failures > limits::fast_backup_retries) {
        interval_s = chosen_s.value_or(limits::slow_backup_seconds);
    }
    const bool is_sound = record_.failures == 0;
    run.is_default_folder = !has_chosen_folder();
    // A house's first account comes with its first data, which one backup should include.
    const bool is_early = run.is_default_folder && record_.good_s == 0 && house.closed_sales == 0 &&
                          !has_passed(std::min(interval_s, limits::fast_backup_seconds),
                                      needed_since_s_, run.began_s);
    const bool is_due =
        is_requested || (run.copies && is_sound) ||
        (!is_early && record_.needs_run(run.house, run.began_s, interval_s, house.is_busy));
    run.backs_up = is_due && may_write_backup(record_, house, run.is_default_folder);
    if (!run.backs_up && !run.copies) return std::nullopt;
    if (run.backs_up) {
        run.record = record_;
        run.log = {house.log_id, house.index, house.generations};
        run.people_version = house.people_version;
        run.verifies = record_.needs_verification(run.began_s, house.is_busy);
        run.is_quick =
            is_sound && !is_requested && !run.verifies && interval_s < limits::slow_backup_seconds;
    }
    return run;
}

Task<> BackupSchedule::carry_out(Run run) {
    // Without a good folder, as when its drive is unplugged, the copy makes a backup of its own.
    std::string good_folder;
    if (run.backs_up) {
        auto back_up = [run, data_dir = parts_.house.settings().data_dir,
                        cancelled = stop_.get_token()]() mutable {
            run.back_up(cancelled);
            if (run.verifies && run.record.failure.cause.empty()) {
                remove_unused_default_backups(data_dir, run.record.folder, run.began_s);
            }
            return run;
        };
        if (run.verifies) pause_ = "check";
        is_running_ = true;
        run = co_await run_on(*thread_, parts_.host.loop(), std::move(back_up));
        is_running_ = false;
        pause_ = nullptr;
        if (stop_.stop_requested()) co_return;
        if (run.record.folder == record_.folder) finish_backup(run);
        if (run.record.failure.cause.empty()) good_folder = run.record.folder;
    }
    std::int64_t copy_cpu_us = 0;
    if (run.copies && off_site_.can_copy()) copy_cpu_us = co_await off_site_.copy(good_folder);
    pace_.note_run(run.began_s, run.cpu_us + copy_cpu_us);
}

void BackupSchedule::finish_backup(const Run& run) {
    const Diagnosis before = record_.failure;
    record_ = run.record;
    record_.note_attempt(run.record.failure, now_s());
    if (record_.failed_s == 0) {
        saved_people_version_ = run.people_version;
        if (!run.is_quick) service_logger("gavel")->info("backed up to {}", record_.folder);
        return save();
    }
    if (record_.failure.detail != before.detail) {
        service_logger("gavel")->error("the backup has failed: {}", record_.failure.detail);
    }
}

void BackupSchedule::save() {
    write_backup_record(parts_.host, *thread_, record_path_, record_.to_text());
}

nlohmann::json BackupSchedule::describe() {
    follow_settings();
    if (record_.folder.empty()) return nullptr;
    return {{"folder", record_.folder},
            {"last_good_at", backup_time_json(record_.good_s)},
            {"verified_at", backup_time_json(record_.verified_s)},
            {"is_beside_data", record_.good_s != 0 && record_.mount_point == data_mount_point_},
            {"is_running", is_running_ || is_requested_},
            {"failure", backup_failure_json(record_.failure)}};
}

nlohmann::json BackupSchedule::describe_off_site() {
    follow_settings();
    nlohmann::json state = off_site_.describe(pause_, interval_s());
    if (!state.is_null()) state["is_forked"] = !listing_.conflict().empty();
    return state;
}

}  // namespace gavel
