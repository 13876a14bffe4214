#include "services/importers/release_0_7/alive_mark.h"

#include <sys/stat.h>
#include <unistd.h>

namespace gavel::release_0_7 {

std::int64_t take_alive_mark_us(const std::string& data_dir) {
    const std::string path = data_dir + "/alive";
    struct stat file {};
    if (::stat(path.c_str(), &file) != 0) return 0;
    ::unlink(path.c_str());
    return static_cast<std::int64_t>(file.st_mtime) * 1'000'000;
}

}  // namespace gavel::release_0_7
