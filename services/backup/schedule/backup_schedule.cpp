#include "services/backup/schedule/backup_schedule.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/limits.h"
#include "services/contract/input.h"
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
bool may_write_backup(const BackupRecord& record, const HouseProgress& house) {
    if (record.folder.empty() || house.is_restore_waiting) return false;
    return !house.log_id.empty() || record.good_s != 0;
}

}  // namespace

// A backup into the operator's folder, an off-site copy, or both.
struct BackupSchedule::Run {
    BackupRecord::House house;
    std::int64_t began_s = 0;
    bool copies = false;
    bool verifies = false;
    bool is_quick = false;
    std::int64_t cpu_us = 0;

    // Blocks. Returns the record after the attempt.
    BackupRecord attempt(BackupRecord record, const std::stop_token& cancelled) {
        BackupCommand command(record.folder, cancelled);
        Diagnosis& failure = record.failure;
        failure = check_backup_drive(record);
        if (failure.cause.empty()) failure = test_backup_folder(record.folder);
        // The drive can be unmounted as soon as the backup has ended, so look it up before.
        const std::string mount_point = mount_point_of(record.folder);
        if (failure.cause.empty()) failure = command.back_up(is_quick);
        // The other backups are rare, so their cost does not slow down the pace.
        if (is_quick) cpu_us = command.cpu_us();
        if (failure.cause.empty() && verifies) failure = command.verify();
        if (!failure.cause.empty()) {
            // If the drive was unmounted between two steps, the later one reports a misleading
            // cause.
            const Diagnosis drive = check_backup_drive(record);
            if (!drive.cause.empty()) failure = drive;
            return record;
        }
        record.mount_point = mount_point;
        record.needs_follow_up = is_quick && house.index != record.saved.index;
        record.saved = house;
        record.good_s = began_s;
        if (verifies) record.verified_s = began_s;
        return record;
    }
};

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
BackupSchedule::BackupSchedule(Parts parts)
    : parts_(std::move(parts)),
      record_path_(parts_.house.settings().data_dir + "/backups.json"),
      data_mount_point_(mount_point_of(parts_.house.settings().data_dir)),
      off_site_(parts_.host, parts_.house.settings().data_dir,
                std::bind_front(&BackupSchedule::mail_operators, this)),
      thread_(parts_.host.make_thread("backups", {})) {
    parts_.host.loop().call_after_ms(schedule_check_ms, lifetime_.guard([this] { check(); }));
}

void BackupSchedule::request() {
    is_requested_ = true;
    off_site_.request();
}

void BackupSchedule::stop() {
    stop_.request_stop();
    off_site_.stop();
}

void BackupSchedule::follow_settings() {
    off_site_.follow_settings(parts_.house.settings().off_site, parts_.is_responsible());
    const std::string folder = parts_.house.backup_folder();
    if (folder == record_.folder) return;
    record_ = BackupRecord::from_text(read_backup_record(parts_.host, record_path_), folder);
}

void BackupSchedule::check() {
    if (stop_.stop_requested()) return;
    parts_.host.loop().call_after_ms(schedule_check_ms, lifetime_.guard([this] { check(); }));
    follow_settings();
    if (!parts_.house.makes_backups() || std::exchange(is_asking_, true)) return;
    ask_for_progress(parts_.auctions, lifetime_.guard([this](std::optional<HouseProgress> house) {
        is_asking_ = false;
        if (house && !stop_.stop_requested()) decide(std::move(*house));
    }));
}

void BackupSchedule::decide(HouseProgress house) {
    Run run{{house.index, house.closed_sales}, now_s()};
    if (house.is_busy) pace_.note_busy(run.began_s);
    house.is_busy = pace_.is_busy(run.began_s);
    off_site_.follow_house(house);
    if (is_running_ || off_site_.is_copying()) return;

    // The number of closed sales drops when a rehearsal is discarded. Lower the saved number too,
    // so that the next closed sale still triggers a backup.
    record_.saved.closed_sales = std::min(record_.saved.closed_sales, house.closed_sales);
    const auto chosen_s = parts_.house.settings().backup_interval_s;
    std::int64_t interval_s = pace_.interval_s(chosen_s, off_site_.is_active(), run.began_s);
    const bool knows_house = !house.log_id.empty();
    run.copies = knows_house && off_site_.needs_copy(interval_s);
    if (knows_house && !run.copies) off_site_.maintain();

    const bool is_requested = std::exchange(is_requested_, false);
    const bool may_begin = is_requested || pace_.has_rested(run.began_s);
    pause_ = run.copies && !may_begin ? "cpu" : nullptr;
    if (!may_begin) return;
    if (run.copies) off_site_.begin_run();

    // An attempt after a failure checks all files, so only the first few keep the fast pace.
    if (record_.failures > limits::fast_backup_retries) {
        interval_s = chosen_s.value_or(limits::slow_backup_seconds);
    }
    const bool is_sound = record_.failures == 0;
    const bool is_due = is_requested || (run.copies && is_sound) ||
                        record_.needs_run(run.house, run.began_s, interval_s, house.is_busy);
    if (is_due && may_write_backup(record_, house)) {
        run.verifies = record_.needs_verification(run.began_s, house.is_busy);
        run.is_quick =
            is_sound && !is_requested && !run.verifies && interval_s < limits::slow_backup_seconds;
        back_up(run);
    } else if (run.copies) {
        finish_run(run, "");
    }
}

void BackupSchedule::back_up(const Run& run) {
    const auto then = lifetime_.guard([this](const Run& done, const BackupRecord& record) {
        is_running_ = false;
        pause_ = nullptr;
        if (stop_.stop_requested()) return;
        if (record.folder == record_.folder) finish_backup(done, record);
        finish_run(done, record.failure.cause.empty() ? record.folder : "");
    });
    if (run.verifies) pause_ = "check";
    is_running_ = thread_->submit(
        [&loop = parts_.host.loop(), then, run, before = record_, cancelled = stop_.get_token()] {
            Run done = run;
            BackupRecord after = done.attempt(before, cancelled);
            loop.post(std::bind_front(then, done, std::move(after)));
        });
}

void BackupSchedule::finish_backup(const Run& run, BackupRecord record) {
    const Diagnosis before = record_.failure;
    record.mailed_s = record_.mailed_s;  // a mail may have been sent meanwhile
    record_ = record;
    record_.note_attempt(record.failure, now_s());
    if (record_.failed_s == 0) {
        if (!run.is_quick) service_logger("gavel")->info("backed up to {}", record_.folder);
        return save();
    }
    if (record_.failure.detail != before.detail) {
        service_logger("gavel")->error("the backup has failed: {}", record_.failure.detail);
    }
    if (!record_.needs_mail(now_s())) return;
    mail_operators(record_.failure.detail, [this] {
        record_.mailed_s = now_s();
        save();
    });
}

// Without a good folder, as when its drive is unplugged, the copy makes a backup of its own.
void BackupSchedule::finish_run(const Run& run, const std::string& good_folder) {
    const auto note_cost = [this, run](std::int64_t cpu_us) {
        pace_.note_run(run.began_s, run.cpu_us + cpu_us);
    };
    if (!run.copies || !off_site_.can_copy()) return note_cost(0);
    off_site_.copy(good_folder, note_cost);
}

// If no mail is sent, the next failure tries again.
void BackupSchedule::mail_operators(const std::string& reason, const Runnable& on_sent) {
    const auto note_mail = [on_sent](const ServiceResult& result) {
        const nlohmann::json outcome = try_parse_json(result.response.body);
        if (!outcome.is_object()) return;
        if (text_member(outcome, "result") == "sent" || outcome.value("under_way", false)) {
            on_sent();
        }
    };
    const auto mail = [this, reason, note_mail](const ServiceResult& result) {
        const nlohmann::json found = try_parse_json(result.response.body);
        if (!found.contains("operators")) return;
        for (const std::uint64_t number : found["operators"]) {
            const nlohmann::json body{{"account", std::to_string(number)}, {"reason", reason}};
            ServiceRequest request = by_house("POST", "/mails/backup", json_text(body));
            request.timeout_ms = limits::mail_call_timeout_ms;
            parts_.accounts.send(std::move(request), lifetime_.guard(note_mail));
        }
    };
    parts_.auctions.send(by_house("GET", "/house_setup/operators"), lifetime_.guard(mail));
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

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
    return off_site_.describe(pause_);
}

}  // namespace gavel
