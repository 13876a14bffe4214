#include "services/backup/off_site/key_file.h"

#include <algorithm>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/backup/off_site/off_site_error.h"

namespace gavel::off_site {
namespace {

struct KeyFile {
    std::string id;
    bool is_neutral = false;
    bool is_current = false;  // restic has opened the repository with it
};

// restic tries the key file `first` before the others.
std::vector<KeyFile> list_key_files(Restic& restic, const std::string& first,
                                    const std::stop_token& cancelled) {
    const auto listed =
        restic.run({{"key", "list", "--json", "--no-lock", "--key-hint=" + first}}, cancelled);
    std::vector<KeyFile> files;
    try {
        for (const auto& file : parse_json(listed.text)) {
            files.push_back(
                {file.at("id"), file.at("hostName") == neutral_name, file.at("current")});
        }
    } catch (const nlohmann::json::exception&) {
        throw Error("other", "restic's list of keys cannot be read");
    }
    return files;
}

// The owner may have added key files for other passwords.
std::vector<KeyFile> own_key_files(Restic& restic, const std::stop_token& cancelled) {
    std::vector<KeyFile> files = list_key_files(restic, "", cancelled);
    std::erase_if(files, [&](const KeyFile& file) {
        const auto has_opened = [&file](const KeyFile& one) {
            return one.is_current && one.id == file.id;
        };
        return !file.is_current &&
               std::ranges::none_of(list_key_files(restic, file.id, cancelled), has_opened);
    });
    return files;
}

}  // namespace

// restic refuses to remove the key file with which it has opened the repository, so one remains.
void remove_names_from_key_files(Restic& restic, const std::stop_token& cancelled) {
    const std::vector<KeyFile> own = own_key_files(restic, cancelled);
    std::vector<KeyFile> present = own;
    if (std::ranges::none_of(own, &KeyFile::is_neutral)) {
        restic.run({.arguments = {"key", "add", "--host", neutral_name, "--user", neutral_name},
                    .reads_new_password = true},
                   cancelled);
        present = list_key_files(restic, "", cancelled);
    }
    const auto neutral = std::ranges::find_if(present, &KeyFile::is_neutral);
    if (neutral == present.end()) {
        throw Error("other", "the storage does not list the new key file");
    }
    for (const KeyFile& file : own) {
        if (file.is_neutral) continue;
        restic.run({{"key", "remove", file.id, "--key-hint=" + neutral->id}}, cancelled);
    }
}

}  // namespace gavel::off_site
