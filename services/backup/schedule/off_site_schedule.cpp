#include "services/backup/schedule/off_site_schedule.h"

#include <unistd.h>

#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/logging/logging.h"
#include "common/storage/exclusive_database.h"
#include "services/backup/backup.h"
#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/repository.h"
#include "services/backup/schedule/backup_pace.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/limits.h"

namespace gavel {

struct OffSiteSchedule::Result {
    Diagnosis failure;
    std::stop_token cancelled;  // also if the work had ended by then
    // The remaining members are about a copy.
    bool is_copied = false;  // can be true despite a failure, such as a lost picture
    bool is_checked = false;
    bool is_postponed = false;
    std::int64_t cpu_us = 0;
};

struct OffSiteSchedule::CopyJob {
    std::shared_ptr<off_site::Repository> repository;
    off_site::Repository::Copy wanted;
    bool is_own_folder = false;
    bool checks = false;

    void operator()(Result& result, const std::stop_token& cancelled) const {
        BackupCommand command(wanted.folder, cancelled);
        const std::int64_t before_us = repository->cpu_us();
        const Diagnosis thrown = off_site::diagnose([&] { run(command, result, cancelled); });
        if (!thrown.cause.empty()) result.failure = thrown;
        result.cpu_us = command.cpu_us() + repository->cpu_us() - before_us;
    }

    void run(BackupCommand& command, Result& result, const std::stop_token& cancelled) const {
        if (is_own_folder) {
            const OwnBackup made = make_own_backup(command, checks);
            result.failure = made.failure;
            if (!made.is_usable) return;
        }
        // BackupSchedule checks the operator's folder.
        result.is_checked = checks || !is_own_folder;
        try {
            const FileLock unchanged = lock_backup(wanted.folder);
            repository->copy(wanted, cancelled);
        } catch (const LockHeld&) {
            // The owner's `gavel backup` came first. The copy stays due, and its next backup waits.
            result.is_postponed = true;
            return;
        }
        result.is_copied = true;
    }
};

OffSiteSchedule::OffSiteSchedule(Host& host, std::string data_dir)
    : host_(host),
      data_dir_(std::move(data_dir)),
      has_own_folder_(::access(own_folder().c_str(), F_OK) == 0),
      own_folder_needed_us_(host.loop().now_us()) {
    // A killed trial restore has left this folder, with names that may be erased later.
    const std::string scratch = off_site::Repository::trial_folder(data_dir_);
    if (::access(scratch.c_str(), F_OK) == 0) remove_own_backup(scratch);
}

// ---- Whether this process copies ---------------------------------------------------------------

void OffSiteSchedule::follow_settings(const OffSiteSettings& settings, bool is_responsible) {
    const bool is_turned_off = settings.repository.empty() && !settings_.repository.empty();
    if (settings != settings_ || !is_responsible) stop();
    settings_ = settings;
    is_responsible_ = is_responsible;
    const std::int64_t steady_us = host_.loop().now_us();
    retention_clock_.follow(host_.wall_clock_us(), steady_us);

    // A folder that is no longer updated would keep erased names. It stays for a while, because
    // this machine may soon lead again.
    if (is_active() && copied_folder_ == own_folder()) own_folder_needed_us_ = steady_us;
    const bool is_unused =
        steady_us - own_folder_needed_us_ >= limits::unused_backup_seconds * 1'000'000;
    if ((is_turned_off || is_unused) && std::exchange(has_own_folder_, false)) {
        static_cast<void>(writer().submit([folder = own_folder()] { remove_own_backup(folder); }));
    }
}

void OffSiteSchedule::follow_house(const HouseProgress& house) {
    if (house.log_id.empty()) return;
    if (house.generations != house_.generations) {
        restored_s_ = house.is_restore_waiting ? now_s() : 0;
    }
    if (house.is_restore_waiting && !house_.is_restore_waiting) {
        service_logger("gavel")->info("backups pause until an operator confirms the restore");
    }
    house_ = house;
    if (settings_.repository.empty() || !is_responsible_ || house.is_restore_waiting) return stop();
    // A repository's address can contain a password.
    const std::string subject = sha256_text(settings_.repository + '\n' +
                                            log_part(house.log_id, house.generations, house.index));
    if (!is_active() || subject != record_.copies.folder) activate(subject);
    record_.note_house({house.index, house.closed_sales}, now_s());
}

void OffSiteSchedule::activate(const std::string& subject) {
    stop();
    stop_ = {};
    repository_ = std::make_shared<off_site::Repository>(settings_, data_dir_);
    record_ = OffSiteRecord::from_text(read_backup_record(host_, record_path()), subject, now_s());
    is_requested_ = true;  // the first copy shows whether the settings work
}

void OffSiteSchedule::stop() {
    stop_.request_stop();
    repository_ = nullptr;
    record_ = {};
}

// ---- The work ----------------------------------------------------------------------------------

Executor& OffSiteSchedule::writer() {
    if (writer_ == nullptr) writer_ = host_.make_thread("off-site", {.background = true});
    return *writer_;
}

Task<OffSiteSchedule::Result> OffSiteSchedule::submit(Executor& thread, Job job) {
    return run_on(thread, host_.loop(), [job = std::move(job), cancelled = stop_.get_token()] {
        Result result;
        result.cancelled = cancelled;
        job(result, cancelled);
        return result;
    });
}

bool OffSiteSchedule::needs_copy(std::int64_t interval_s) const {
    if (!can_copy()) return false;
    return is_requested_ || record_.copies.needs_run({house_.index, house_.closed_sales}, now_s(),
                                                     interval_s, house_.is_busy);
}

void OffSiteSchedule::request() {
    is_requested_ = true;
    record_.clean_up.failed_s = record_.trial.failed_s = 0;
}

void OffSiteSchedule::begin_run() {
    is_requested_ = false;
    record_.begin_copy({house_.index, house_.closed_sales}, now_s());
}

Task<std::int64_t> OffSiteSchedule::copy(std::string folder) {
    if (record_.began_s == 0) co_return 0;  // the settings have changed since begin_run()
    copied_folder_ = folder.empty() ? own_folder() : folder;
    has_own_folder_ = has_own_folder_ || folder.empty();
    const CopyJob job{.repository = repository_,
                      .wanted = {.folder = copied_folder_,
                                 .generations = house_.generations,
                                 .began_s = restored_s_,
                                 .may_create = record_.copies.good_s == 0},
                      .is_own_folder = folder.empty(),
                      .checks = folder.empty() && record_.needs_check(now_s(), house_.is_busy)};
    work_ = job.checks ? Work::copy_and_check : Work::copy;
    const Result result = co_await submit(writer(), job);
    work_ = Work::none;
    if (result.is_postponed) {
        is_requested_ = true;
    } else if (!result.cancelled.stop_requested()) {
        finish_copy(result);
    }
    co_return result.cpu_us;
}

void OffSiteSchedule::finish_copy(const Result& result) {
    const Diagnosis before = record_.copies.failure;
    if (result.failure.cause.empty() && (record_.copies.good_s == 0 || !before.cause.empty())) {
        service_logger("gavel")->info("copied the backup to the off-site repository");
    }
    if (result.is_copied) record_.finish_copy();
    if (result.is_checked) record_.copies.verified_s = now_s();
    record_.copies.note_attempt(result.failure, now_s());
    report("the off-site copy", before, result.failure);
    maintain();
}

// A clean-up would delete files that a trial restore is about to read, so they never overlap.
void OffSiteSchedule::maintain() {
    if (!can_copy() || is_trying_restore_) return;
    if (record_.needs_clean_up(now_s(), house_.is_busy)) return tasks_.add(clean_up());
    if (record_.needs_trial(now_s(), house_.is_busy)) tasks_.add(try_restore());
}

Task<> OffSiteSchedule::clean_up() {
    const auto job = [repository = repository_, log_id = house_.log_id,
                      time_s = retention_clock_.now_s()](Result& result,
                                                         const std::stop_token& cancelled) {
        result.failure =
            off_site::diagnose([&] { repository->clean_up(log_id, time_s, cancelled); });
    };
    work_ = Work::clean_up;
    const Result result = co_await submit(writer(), job);
    work_ = Work::none;
    if (result.cancelled.stop_requested()) co_return;
    if (result.failure.cause.empty()) record_.new_snapshots = 0;
    finish_chore(record_.clean_up, "the clean-up of the off-site copy", result);
}

Task<> OffSiteSchedule::try_restore() {
    const auto job = [settings = settings_, data_dir = data_dir_, original = copied_folder_,
                      log_id = house_.log_id](Result& result, const std::stop_token& cancelled) {
        result.failure = test_room_for_copy(original, data_dir);
        if (!result.failure.cause.empty()) return;
        result.failure = off_site::diagnose(
            [&] { off_site::Repository(settings, data_dir).verify(log_id, cancelled); });
    };
    if (reader_ == nullptr) reader_ = host_.make_thread("trial restore", {.background = true});
    is_trying_restore_ = true;
    const Result result = co_await submit(*reader_, job);
    is_trying_restore_ = false;
    if (result.cancelled.stop_requested()) co_return;
    finish_chore(record_.trial, "the trial restore of the off-site copy", result);
}

void OffSiteSchedule::finish_chore(OffSiteRecord::Chore& chore, const char* name,
                                   const Result& result) {
    const Diagnosis before = std::exchange(chore.failure, result.failure);
    if (result.failure.cause.empty()) {
        chore = {.done_s = now_s()};
        service_logger("gavel")->info("{} has succeeded", name);
    } else {
        chore.failed_s = now_s();
        chore.failure.detail.insert(0, std::string(name) + " has failed: ");
    }
    report(name, before, result.failure);
}

// ---- Reporting ---------------------------------------------------------------------------------

void OffSiteSchedule::report(const char* name, const Diagnosis& before, const Diagnosis& now) {
    save();
    // The detail differs in each attempt, because restic's files have random names.
    if (now.cause.empty() || now.cause == before.cause) return;
    service_logger("gavel")->error("{} has failed: {}", name, now.detail);
}

void OffSiteSchedule::save() {
    if (is_active()) write_backup_record(host_, writer(), record_path(), record_.to_text());
}

const Diagnosis& OffSiteSchedule::failure() const {
    if (!record_.copies.failure.cause.empty()) return record_.copies.failure;
    return record_.trial.failure.cause.empty() ? record_.clean_up.failure : record_.trial.failure;
}

nlohmann::json OffSiteSchedule::describe(const char* pause, std::int64_t interval_s) const {
    using nlohmann::json;
    if (settings_.repository.empty()) return nullptr;
    if (work_ == Work::copy_and_check) pause = "check";
    if (work_ == Work::clean_up) pause = "clean_up";
    if (!is_responsible_) pause = "no_leader";
    if (house_.is_restore_waiting) pause = "restore";
    return {{"last_good_at", backup_time_json(record_.copies.good_s)},
            {"uncopied_seconds", is_active() ? json(record_.uncopied_seconds(now_s())) : json()},
            {"verified_at", backup_time_json(record_.trial.done_s)},
            {"is_running", is_copying() || (is_active() && is_requested_)},
            {"pause", pause == nullptr ? json() : json(pause)},
            {"needs_attention", is_active() && record_.needs_attention(now_s(), interval_s)},
            {"failure", backup_failure_json(failure())}};
}

}  // namespace gavel
