#include "services/backup/schedule/backup_place.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/logging/logging.h"
#include "common/programs/programs.h"
#include "common/runtime/file_descriptor.h"
#include "common/storage/exclusive_database.h"
#include "services/backup/backup.h"
#include "services/backup/backup_folder.h"
#include "services/backup/backup_refusal.h"
#include "services/backup/older_backups.h"

namespace gavel {
namespace {

constexpr const char* folder_of_package = "/var/backups/gavel";
constexpr std::string_view state_of_package = "/var/lib/gavel";
constexpr std::size_t max_printed_bytes = 1'000'000;  // by a quiet backup

std::string backup_folder_in(const std::string& data_dir) {
    return std::filesystem::absolute(data_dir + "/scheduled-backup").lexically_normal();
}

Diagnosis diagnosis_of_write(const std::string& folder, int error) {
    const char* cause = "other";
    if (error == ENOSPC || error == EDQUOT) cause = "disk_full";
    if (error == EROFS || error == EACCES || error == EPERM) {
        cause = is_sandboxed() ? "sandboxed" : "not_writable";
    }
    return {cause, "cannot write to " + folder + ": " + std::generic_category().message(error)};
}

// Before Linux 5.8, only the device is known.
bool begins_mount(const std::filesystem::path& path, MountBoundary boundary) {
    struct statx own {};
    struct statx above {};
    if (::statx(AT_FDCWD, path.c_str(), 0, 0, &own) != 0 ||
        ::statx(AT_FDCWD, path.parent_path().c_str(), 0, 0, &above) != 0) {
        return true;
    }
    if (boundary == MountBoundary::mount &&
        (own.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) != 0) {
        return (own.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
    }
    return own.stx_dev_major != above.stx_dev_major || own.stx_dev_minor != above.stx_dev_minor;
}

bool has_room_for(std::uintmax_t bytes, const std::filesystem::path& folder) {
    std::error_code unknown;
    return std::filesystem::space(folder, unknown).available >= bytes + limits::backup_room_bytes;
}

// 0 if the folder has no readable backup.
std::uint64_t number_of_backup(const std::string& folder) {
    try {
        return BackupFolder(folder).read().value_or(Backup()).number;
    } catch (const std::runtime_error&) {
        return 0;
    }
}

OwnBackup attempt_own_backup(BackupCommand& command, bool checks_everything) {
    const std::filesystem::path folder = command.folder();
    // Pictures are most of a new backup.
    const std::string data_dir = folder.parent_path();
    const Diagnosis room =
        test_room_for_copy(exists(folder) ? "" : data_dir + "/images.db", data_dir);
    if (!room.cause.empty()) return {room};
    const std::uint64_t before = number_of_backup(folder);
    OwnBackup made{command.back_up(!checks_everything), number_of_backup(folder) > before};
    // Nobody would delete the backup of the previous release, with the names in it.
    if (made.is_usable) remove_own_backup(folder / ("before-upgrade-" + std::to_string(before)));
    if (checks_everything && made.failure.cause.empty()) {
        made.failure = command.verify();
        made.is_usable = made.failure.cause.empty();
    }
    return made;
}

}  // namespace

bool is_sandboxed() {
    return std::getenv("STATE_DIRECTORY") != nullptr;
}

std::string default_backup_folder(const std::string& data_dir) {
    const char* const state = std::getenv("STATE_DIRECTORY");
    const bool is_package = state != nullptr && state == state_of_package;
    return is_package && ::access(folder_of_package, W_OK) == 0 ? folder_of_package
                                                                : backup_folder_in(data_dir);
}

std::set<std::string> own_backup_folders(const std::string& data_dir, const std::string& chosen) {
    std::set folders{default_backup_folder(data_dir), backup_folder_in(data_dir),
                     off_site_backup_folder(data_dir)};
    if (!chosen.empty()) folders.insert(chosen);
    return folders;
}

std::string off_site_backup_folder(const std::string& data_dir) {
    return data_dir + "/off-site-backup";
}

void remove_unused_default_backups(const std::string& data_dir, const std::string& current_folder,
                                   std::int64_t now_s) {
    for (const auto& folder :
         std::set{default_backup_folder(data_dir), backup_folder_in(data_dir)}) {
        if (folder == current_folder || number_of_backup(folder) == 0) continue;
        try {
            const FileLock lock = lock_backup(folder);
            if (remove_expired_backup(BackupFolder(folder), BackupFolder(current_folder), now_s)) {
                service_logger("gavel")->info("deleted the outdated backup in {}", folder);
            }
        } catch (const std::runtime_error& error) {
            service_logger("gavel")->warn("cannot delete {}: {}", folder, error.what());
        }
    }
}

bool is_temporary_folder(const std::string& folder) {
    const std::string path = std::filesystem::path(folder).lexically_normal().string() + '/';
    return path.starts_with("/tmp/") || path.starts_with("/var/tmp/");
}

Diagnosis test_backup_folder(const std::string& folder) {
    // The systemd unit has a private /tmp, which is deleted when the service restarts.
    if (is_sandboxed() && is_temporary_folder(folder)) {
        return {"temporary", "the files in " + folder + " are deleted when Gavel stops"};
    }
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (error) return diagnosis_of_write(folder, error.value());
    std::string name = folder + "/test-XXXXXX";
    const FileDescriptor file(::mkstemp(name.data()));
    if (!file.valid()) return diagnosis_of_write(folder, errno);
    const std::string block(4'096, 'x');
    const bool is_written =
        ::write(file.get(), block.data(), block.size()) >= 0 && ::fsync(file.get()) == 0;
    const int write_error = errno;
    ::unlink(name.c_str());
    return is_written ? Diagnosis() : diagnosis_of_write(folder, write_error);
}

Diagnosis test_new_backup_folder(const std::string& folder, const std::string& log_id) {
    if (Diagnosis found = test_backup_folder(folder); !found.cause.empty()) return found;
    try {
        if (const auto backup = BackupFolder(folder).read()) {
            if (backup->log_id == log_id) return {};
            return {"occupied", folder + " contains a backup of a different installation"};
        }
        for (const auto& entry : std::filesystem::directory_iterator(folder)) {
            const std::string name = entry.path().filename();
            if (name != "lost+found") return {"occupied", folder + " already contains " + name};
        }
    } catch (const std::runtime_error& error) {
        return {"occupied", error.what()};
    }
    return {};
}

std::string mount_point_of(const std::string& folder, MountBoundary boundary) {
    std::error_code missing;
    std::filesystem::path path = std::filesystem::canonical(folder, missing);
    if (missing) return "";
    while (path.has_relative_path() && !begins_mount(path, boundary)) path = path.parent_path();
    return path;
}

Diagnosis test_room_for_copy(const std::string& original, const std::string& data_dir) {
    const auto size_of = [](const std::filesystem::path& path) {
        std::error_code no_file;
        const std::uintmax_t size = std::filesystem::file_size(path, no_file);
        return no_file ? 0 : size;
    };
    std::uintmax_t bytes = size_of(original);
    std::error_code error;
    std::filesystem::recursive_directory_iterator entry(
        original, std::filesystem::directory_options::skip_permission_denied, error);
    for (; !error && entry != end(entry); entry.increment(error)) bytes += size_of(entry->path());
    if (has_room_for(bytes, data_dir)) return {};
    return {"disk_full", "the disk of " + data_dir + " has no room for a backup"};
}

Diagnosis BackupCommand::run(const char* option, const char* cause_of_failure) {
    std::vector<std::string> arguments{own_executable, "backup", "--quiet", "--for-schedule"};
    if (option != nullptr) arguments.emplace_back(option);
    arguments.insert(arguments.end(), {"--", folder_});
    // The command must end with a killed server, whose folder the operator may replace next.
    Supervision supervision{.environment = {},
                            .max_data_bytes = max_printed_bytes,
                            .must_stop = [](int, const std::string&) { return false; }};
    for (char** variable = environ; *variable != nullptr; ++variable) {
        supervision.environment.emplace_back(*variable);
    }
    ProgramResult result = run_supervised(std::move(arguments), supervision, cancelled_);
    cpu_us_ += result.cpu_us;
    if (result.has_succeeded) return {};
    if (result.exit_status == static_cast<int>(BackupRefused::Reason::no_room)) {
        return {"disk_full", std::move(result.output)};
    }
    if (result.exit_status == static_cast<int>(BackupRefused::Reason::other_history)) {
        return {"occupied", std::move(result.output)};
    }
    // A command that could not start, or was killed, has found out nothing about the folder.
    return {result.exit_status == 1 ? cause_of_failure : "other", std::move(result.output)};
}

Diagnosis BackupCommand::back_up(bool is_quick) {
    Diagnosis failure = run(is_quick ? "--quick" : nullptr, "other");
    // The command has removed its unfinished file, so a full disk may have a little room again.
    if (failure.cause == "other" && !has_room_for(0, folder_)) failure.cause = "disk_full";
    return failure;
}

Diagnosis BackupCommand::set_aside_and_back_up() {
    try {
        const FileLock lock = lock_backup(folder_);
        service_logger("gavel")->warn(
            "the last backup is of another house, or has entries that this one lacks; it stays in "
            "{} until you delete it",
            set_entries_aside(folder_, [](const std::string& name) {
                return is_part_of_backup(name) || name.starts_with(before_upgrade_prefix);
            }));
    } catch (const std::runtime_error& error) {
        return {"other", error.what()};
    }
    return back_up(false);
}

Diagnosis BackupCommand::verify() {
    return run("--verify", "damaged");
}

OwnBackup make_own_backup(BackupCommand& command, bool checks_everything) {
    const std::string& folder = command.folder();
    OwnBackup made = attempt_own_backup(command, checks_everything);
    // An error about the folder's content has its path; one about the server does not.
    const bool is_spoiled = !made.is_usable && made.failure.cause != "disk_full" &&
                            made.failure.detail.find(folder) != std::string::npos;
    if (is_spoiled) {
        service_logger("gavel")->info("beginning {} anew after: {}", folder, made.failure.detail);
        static_cast<void>(lock_backup(folder));  // throws if a killed server's backup still runs
        remove_own_backup(folder);
        made = attempt_own_backup(command, false);
    }
    return made;
}

void remove_own_backup(const std::string& folder) {
    std::error_code error;
    std::filesystem::remove_all(folder, error);
    if (error) service_logger("gavel")->warn("cannot delete {}: {}", folder, error.message());
}

std::string read_backup_record(Host& host, const std::string& path) {
    try {
        return host.read_file(path).value_or("");
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("{}", error.what());
        return "";
    }
}

void write_backup_record(Host& host, Executor& thread, const std::string& path,
                         const std::string& text) {
    static_cast<void>(thread.submit([&host, path, text] {
        try {
            host.write_private_file(path, text);
        } catch (const std::runtime_error& error) {
            service_logger("gavel")->warn("{}", error.what());
        }
    }));
}

}  // namespace gavel
