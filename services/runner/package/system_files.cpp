#include "services/runner/package/system_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "common/programs/programs.h"
#include "common/storage/files.h"

namespace gavel {

void require_root_and_package(const std::string& command) {
    if (::geteuid() != 0) throw std::runtime_error("this needs root: run sudo gavel " + command);
    if (is_service_installed("gavel.service")) return;
    throw std::runtime_error(
        "this needs the service gavel.service, which the Debian package installs");
}

std::string with_own_lines(std::string text, const std::string& lines) {
    constexpr std::string_view begin = "\n# BEGIN gavel publish, which replaces these lines\n";
    constexpr std::string_view end = "# END gavel publish\n";
    const auto from = text.find(begin);
    const auto until = text.find(end);
    const bool has_marks = from != std::string::npos;
    if (has_marks != (until != std::string::npos) || until < from) {
        throw std::runtime_error("a comment that marks the lines of gavel publish is missing");
    }
    if (has_marks) text.erase(from, until + end.size() - from);
    if (!lines.empty()) text.append(begin).append(lines).append(end);
    return text;
}

void replace_system_file(const std::string& path, const std::string& text) {
    const std::string target = std::filesystem::weakly_canonical(path);  // preserves a symlink
    struct stat old {};
    if (::stat(target.c_str(), &old) != 0) old.st_mode = 0644;
    const std::string draft = target + ".new";
    write_private_file(draft, text);
    if (::chown(draft.c_str(), old.st_uid, old.st_gid) != 0 ||
        ::chmod(draft.c_str(), old.st_mode & 0777) != 0) {
        throw std::system_error(errno, std::generic_category(), "cannot replace " + path);
    }
    rename_file(draft, target);
}

}  // namespace gavel
