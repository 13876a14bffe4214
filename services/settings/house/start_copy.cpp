#include "services/settings/house/start_copy.h"

#include <exception>

#include "common/base/json.h"
#include "common/host/host.h"
#include "common/storage/files.h"

namespace gavel {
namespace {

constexpr const char* start_copy_name = "/house.json";

}  // namespace

SettingValues read_start_copy(const std::string& secrets_dir) {
    try {
        const std::string text = read_file(secrets_dir + start_copy_name).value_or("{}");
        return needing_restart(parse_json(text).get<SettingValues>());
    } catch (const std::exception&) {
        return {};
    }
}

// Each writer has a draft of its own, because all processes learn of a change at the same time.
void write_start_copy(Host& host, const std::string& secrets_dir, const SettingValues& values) {
    if (read_start_copy(secrets_dir) == values) return;
    const std::string path = secrets_dir + start_copy_name;
    const std::string draft = path + '.' + std::to_string(host.random());
    make_folder(secrets_dir);
    write_private_file(draft, indented_json_text(values) + '\n');
    rename_file(draft, path);
}

}  // namespace gavel
