#include "services/backup/schedule/backup_user.h"

#include <fcntl.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "services/backup/origin/data_files.h"

namespace gavel {
namespace {

// For the effective user. A file that does not exist is no obstacle.
bool is_denied(const std::string& path, int mode) {
    return ::faccessat(AT_FDCWD, path.c_str(), mode, AT_EACCESS) != 0 && errno != ENOENT;
}

bool may_make_backup(const std::filesystem::path& folder, const DataFiles& files) {
    for (const auto& path : files.paths()) {
        if (is_denied(path, R_OK)) return false;
    }
    std::error_code missing;
    for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) {
        if (entry.is_regular_file() && is_denied(entry.path(), R_OK | W_OK)) return false;
    }
    return true;
}

void check_change_of_user(int result) {
    if (result != 0) throw std::system_error(errno, std::generic_category(), "cannot change user");
}

}  // namespace

void become_user_for_backup(const std::string& folder, const DataFiles& files) {
    // Each node has this database, wherever its log is.
    struct stat server {};
    if (::geteuid() != 0 || ::stat(files.people.c_str(), &server) != 0 || server.st_uid == 0) {
        return;
    }
    std::filesystem::path existing = std::filesystem::absolute(folder);
    struct stat target {};
    while (::stat(existing.c_str(), &target) != 0 && existing.has_relative_path()) {
        existing = existing.parent_path();
    }
    if (target.st_uid != server.st_uid) return;
    if (::setgroups(0, nullptr) != 0) return;  // in a container, even root can lack this right

    // Only a change of the effective user can be undone.
    const gid_t own_group = ::getegid();
    const bool is_able = ::setegid(server.st_gid) == 0 && ::seteuid(server.st_uid) == 0 &&
                         !is_denied(existing, R_OK | W_OK | X_OK) && may_make_backup(folder, files);
    check_change_of_user(::seteuid(0));
    check_change_of_user(::setegid(own_group));
    if (!is_able) return;
    check_change_of_user(::setgid(server.st_gid));
    check_change_of_user(::setuid(server.st_uid));
}

}  // namespace gavel
