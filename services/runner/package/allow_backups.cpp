#include "services/runner/package/allow_backups.h"

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "common/base/crypto.h"
#include "services/runner/backups/backup_place.h"
#include "services/runner/package/system_files.h"
#include "services/runner/programs.h"

namespace gavel {

std::string allow_backups(const std::string& folder) {
    namespace fs = std::filesystem;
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
    fs::create_directory(path);
    run_program({"chown", "--recursive", "gavel:gavel", name});  // may fail: FAT has no owners
    if (!run_program({"runuser", "--user", "gavel", "--", "test", "-w", name}).has_succeeded) {
        throw std::runtime_error("the user gavel cannot write to " + name +
                                 ": the drive or a parent folder is accessible only to another "
                                 "user. docs/backup.md says how to mount a drive for backups");
    }
    constexpr const char* units = "/etc/systemd/system/gavel.service.d";
    require_program({"install", "--directory", "--mode=755", units});
    // The prefix "-" lets the service start even if the drive is missing.
    std::string unit = "[Service]\nReadWritePaths=\"-" + name + "\"\n";
    if (name.starts_with("/home/")) unit += "ProtectHome=read-only\n";
    replace_system_file(units + ("/backups-" + sha256_text(name).substr(0, 8) + ".conf"), unit);
    require_program({"systemctl", "daemon-reload"});
    require_program({"systemctl", "restart", "gavel"});
    return "Gavel can now write to " + name + ". Save this folder on the page Setup.";
}

}  // namespace gavel
