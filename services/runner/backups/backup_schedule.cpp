#include "services/runner/backups/backup_schedule.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/contract/input.h"
#include "services/runner/backups/backup_place.h"
#include "services/runner/house/house_settings.h"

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

// Blocks. Returns the record after the attempt.
BackupRecord attempt_backup(BackupRecord record, const BackupRecord::House& house,
                            std::int64_t now_s, const std::stop_token& cancelled) {
    Diagnosis& failure = record.failure;
    failure = check_backup_drive(record);
    if (failure.cause.empty()) failure = test_backup_folder(record.folder);
    // The drive can be unmounted as soon as the backup has ended, so look it up before.
    const std::string mount_point = mount_point_of(record.folder);
    if (failure.cause.empty()) failure = run_backup_command(record.folder, false, cancelled);
    const bool verifies = failure.cause.empty() && record.needs_verification(now_s);
    if (verifies) failure = run_backup_command(record.folder, true, cancelled);
    if (!failure.cause.empty()) {
        // If the drive was unmounted between two steps, the later one reports a misleading cause.
        if (const Diagnosis drive = check_backup_drive(record); !drive.cause.empty()) {
            failure = drive;
        }
        return record;
    }
    record.mount_point = mount_point;
    record.saved = house;
    record.good_s = now_s;
    if (verifies) record.verified_s = now_s;
    return record;
}

}  // namespace

BackupSchedule::BackupSchedule(Parts parts)
    : parts_(parts),
      record_path_(parts_.house.settings().data_dir + "/backups.json"),
      data_mount_point_(mount_point_of(parts_.house.settings().data_dir)),
      thread_(parts_.host.make_thread("backups", {})) {
    parts_.host.loop().call_after_ms(schedule_check_ms, lifetime_.guard([this] { check(); }));
}

void BackupSchedule::follow_folder() {
    const std::string folder = parts_.house.backup_folder();
    if (folder == record_.folder) return;
    record_ = {folder};
    try {
        record_ = BackupRecord::from_text(parts_.host.read_file(record_path_).value_or(""), folder);
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("{}", error.what());
    }
}

void BackupSchedule::check() {
    if (stop_.stop_requested()) return;
    parts_.host.loop().call_after_ms(schedule_check_ms, lifetime_.guard([this] { check(); }));
    follow_folder();
    if (record_.folder.empty() || is_running_ || std::exchange(is_asking_, true)) return;
    const auto take = [this](const ServiceResult& result) {
        is_asking_ = false;
        const nlohmann::json house = try_parse_json(result.response.body);
        if (!house.contains("index") || record_.folder.empty()) return;
        decide({house["index"], house.at("closed_sales")});
    };
    parts_.auctions.send(by_house("GET", "/house_setup/progress"), lifetime_.guard(take));
}

void BackupSchedule::decide(const BackupRecord::House& house) {
    // The number of closed sales drops when a rehearsal is discarded. Lower the saved number too,
    // so that the next closed sale still triggers a backup.
    record_.saved.closed_sales = std::min(record_.saved.closed_sales, house.closed_sales);
    if (std::exchange(is_requested_, false) ||
        record_.needs_backup(house, now_s(), parts_.house.settings().backup_interval_s)) {
        begin(house);
    }
}

void BackupSchedule::begin(const BackupRecord::House& house) {
    auto then = lifetime_.guard([this](BackupRecord record) { finish(std::move(record)); });
    is_running_ = thread_->submit([&loop = parts_.host.loop(), then, record = record_, house,
                                   time_s = now_s(), cancelled = stop_.get_token()] {
        loop.post(std::bind_front(then, attempt_backup(record, house, time_s, cancelled)));
    });
}

void BackupSchedule::finish(BackupRecord record) {
    is_running_ = false;
    if (stop_.stop_requested() || record.folder != record_.folder) return;
    const Diagnosis before = record_.failure;
    record.mailed_s = record_.mailed_s;  // a mail may have been sent meanwhile
    record.failed_s = record.failure.cause.empty() ? 0 : now_s();
    record_ = std::move(record);
    if (record_.failed_s == 0) {
        service_logger("gavel")->info("backed up to {}", record_.folder);
        return save();
    }
    if (record_.failure.detail != before.detail) {
        service_logger("gavel")->error("the backup has failed: {}", record_.failure.detail);
    }
    if (!record_.needs_mail(now_s())) return;
    const auto mail = [this](const ServiceResult& result) {
        const nlohmann::json found = try_parse_json(result.response.body);
        if (found.contains("operators")) mail_operators(found["operators"]);
    };
    parts_.auctions.send(by_house("GET", "/house_setup/operators"), lifetime_.guard(mail));
}

// If no mail is sent, the next failure tries again.
void BackupSchedule::mail_operators(const std::vector<std::uint64_t>& operators) {
    const auto note_mail = [this](const ServiceResult& result) {
        const nlohmann::json outcome = try_parse_json(result.response.body);
        if (!outcome.is_object()) return;
        if (text_member(outcome, "result") != "sent" && !outcome.value("under_way", false)) return;
        record_.mailed_s = now_s();
        save();
    };
    for (const auto number : operators) {
        const nlohmann::json body{{"account", std::to_string(number)},
                                  {"reason", record_.failure.detail}};
        ServiceRequest request = by_house("POST", "/mails/backup", json_text(body));
        request.timeout_ms = limits::mail_call_timeout_ms;
        parts_.accounts.send(std::move(request), lifetime_.guard(note_mail));
    }
}

void BackupSchedule::save() {
    static_cast<void>(
        thread_->submit([&host = parts_.host, path = record_path_, text = record_.to_text()] {
            try {
                host.write_private_file(path, text);
            } catch (const std::runtime_error& error) {
                service_logger("gavel")->warn("{}", error.what());
            }
        }));
}

nlohmann::json BackupSchedule::describe() {
    using nlohmann::json;
    follow_folder();
    if (record_.folder.empty()) return nullptr;
    const auto time_or_null = [](std::int64_t time_s) {
        return time_s == 0 ? json() : json(time_s);
    };
    json failure;
    if (record_.failed_s != 0) {
        failure = {{"cause", record_.failure.cause}, {"detail", record_.failure.detail}};
    }
    return {{"folder", record_.folder},
            {"last_good_at", time_or_null(record_.good_s)},
            {"verified_at", time_or_null(record_.verified_s)},
            {"is_beside_data", record_.good_s != 0 && record_.mount_point == data_mount_point_},
            {"is_running", is_running_ || is_requested_},
            {"failure", std::move(failure)}};
}

}  // namespace gavel
