#include "services/runner/package/allow_backups.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "common/base/crypto.h"
#include "common/programs/programs.h"
#include "common/storage/files.h"
#include "services/backup/schedule/backup_place.h"
#include "services/runner/package/system_files.h"

// Unless a path in ReadWritePaths= is a mount point, systemd bind-mounts it in the service's mount
// namespace. Linux does not propagate an unmount to a mount that has another one inside it. So if
// the path were a folder on a drive, `umount` would succeed while the service kept the drive. The
// drop-ins therefore contain the drive's mount point. A drive that is mounted later appears in the
// namespace by itself, and is writable there (systemd.exec(5), ReadWritePaths=).

namespace gavel {
namespace {

namespace fs = std::filesystem;

constexpr const char* backup_drop_ins = "/etc/systemd/system/gavel.service.d";
// The prefix "-" lets the service start even if the path is missing.
constexpr std::string_view before_allowed_path = "\nReadWritePaths=\"-";

std::string drop_in_for(const std::string& folder) {
    return backup_drop_ins + ("/backups-" + sha256_text(folder).substr(0, 8) + ".conf");
}

std::string line_that_allows(const std::string& path) {
    return std::string(before_allowed_path) + path + '"';
}

// "" if the text of the drop-in has no such line.
std::string allowed_path_in(const std::string& text) {
    const auto line = text.find(before_allowed_path);
    if (line == std::string::npos) return "";
    const auto begin = line + before_allowed_path.size();
    const auto end = text.find('"', begin);
    return end == std::string::npos ? "" : text.substr(begin, end - begin);
}

// The system's own partitions are never unmounted, and stay read-only apart from the folder.
std::string path_to_allow(const std::string& folder, const std::string& mount_point) {
    const std::set<std::string> of_system{"/", "/boot", "/etc", "/home", "/run", "/usr", "/var"};
    return of_system.contains(mount_point) ? folder : mount_point;
}

// A drive that is not mounted leaves an empty folder behind. Returns "" if there is none.
fs::path vacant_mount_point(fs::path missing) {
    std::error_code unreadable;
    while (missing.has_relative_path() && !fs::exists(missing, unreadable)) {
        missing = missing.parent_path();
    }
    return fs::is_empty(missing, unreadable) ? missing : fs::path();
}

}  // namespace

std::string allow_backups(const std::string& folder) {
    require_root_and_package("allow-backups FOLDER");
    const auto is_special_for_systemd = [](unsigned char c) {
        return c < ' ' || c == '"' || c == '\\' || c == '%';
    };
    fs::path path = fs::weakly_canonical(fs::absolute(folder));
    if (!path.has_filename()) path = path.parent_path();
    const std::string name = path.string();
    if (std::any_of(name.begin(), name.end(), is_special_for_systemd)) {
        throw std::runtime_error(
            "choose a folder whose path contains none of the characters \" \\ %");
    }
    if (!fs::is_directory(path.parent_path())) {
        throw std::runtime_error(path.parent_path().string() +
                                 " does not exist; connect the drive, or check the path");
    }
    if (is_temporary_folder(name)) {
        throw std::runtime_error(name + " is for temporary files; choose another folder");
    }
    // The folder's owner is changed recursively, so it must not contain anybody else's files.
    if (fs::exists(path) && !fs::is_empty(path) && !fs::exists(path / "backup.json")) {
        throw std::runtime_error(name +
                                 " already contains other files; choose a new folder, such as " +
                                 (path / "gavel-backups").string());
    }
    const std::string mount_point =
        mount_point_of(fs::exists(path) ? path : path.parent_path(), MountBoundary::mount);
    const std::string drop_in = drop_in_for(name);
    const std::string earlier = allowed_path_in(read_file(drop_in).value_or(""));
    if (earlier != name && earlier.size() > mount_point.size()) {
        throw std::runtime_error("no drive is mounted at " + earlier + "; mount it, or delete " +
                                 drop_in + " if the folder is no longer on that drive");
    }
    fs::create_directory(path);
    run_program({"chown", "--recursive", "gavel:gavel", name});  // may fail: FAT has no owners
    if (!run_program({"runuser", "--user", "gavel", "--", "test", "-w", name}).has_succeeded) {
        throw std::runtime_error(
            "the user gavel cannot write to " + name +
            ": the drive or a parent folder is accessible only to another "
            "user. docs/operators/backup.md says how to mount a drive for backups");
    }
    require_program({"install", "--directory", "--mode=755", backup_drop_ins});
    std::string unit = "[Service]" + line_that_allows(path_to_allow(name, mount_point)) + "\n";
    if (name.starts_with("/home/")) unit += "ProtectHome=read-only\n";
    replace_system_file(drop_in, unit);
    require_program({"systemctl", "daemon-reload"});
    require_program({"systemctl", "restart", "gavel"});
    return "Gavel can now write to " + name + ". Save this folder on the page Setup.";
}

std::string upgrade_allowed_backups() {
    std::string report;
    std::error_code missing;
    for (const auto& file : fs::directory_iterator(backup_drop_ins, missing)) {
        if (!file.is_regular_file()) continue;
        std::string text = read_file(file.path()).value_or("");
        const std::string folder = allowed_path_in(text);
        if (file.path() != drop_in_for(folder)) continue;  // it is converted, or somebody else's
        const std::string mount_point = fs::exists(folder, missing)
                                            ? mount_point_of(folder, MountBoundary::mount)
                                            : vacant_mount_point(folder).string();
        if (mount_point.empty()) {
            report += "The backup folder " + folder +
                      " is missing. If you still use it, mount its drive, and run "
                      "sudo gavel allow-backups for it again.\n";
            continue;
        }
        const std::string line = line_that_allows(folder);
        text.replace(text.find(line), line.size(),
                     line_that_allows(path_to_allow(folder, mount_point)));
        if (allowed_path_in(text) != folder) replace_system_file(file.path(), text);
    }
    return report;
}

}  // namespace gavel
