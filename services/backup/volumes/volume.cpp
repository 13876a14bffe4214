#include "services/backup/volumes/volume.h"

#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "services/backup/older_backups.h"

namespace gavel {
namespace {

constexpr const char* volume_draft_name = "incoming";
constexpr const char* volume_block_name = "unfinished";

bool is_blocked_volume(const std::string& folder) {
    std::error_code unreadable;  // the service reports this error when it opens its data
    return std::filesystem::exists(folder + '/' + volume_block_name, unreadable);
}

// Docker restarts a node that has lost its data again and again, and each start holds the lock for
// a moment.
std::unique_ptr<FileLock> lock_volume(const std::string& folder, const std::string& database) {
    constexpr int attempts = 20;
    constexpr std::chrono::milliseconds pause(100);
    for (int attempt = 0; attempt < attempts; ++attempt) {
        try {
            return std::make_unique<FileLock>(folder + '/' + database + ".lock");
        } catch (const LockHeld&) {
            std::this_thread::sleep_for(pause);
        }
    }
    throw std::runtime_error("a running service uses " + folder +
                             ", so nothing was changed; stop it first (docker compose stop)");
}

}  // namespace

// Locks stay in place, because a second process could lock a new file of the same name.
bool is_volume_data(const std::string& name) {
    return name != volume_draft_name && name != "lost+found" && !name.ends_with(".lock") &&
           !name.starts_with(volume_block_name) && !name.starts_with(set_aside_prefix);
}

Volume::Volume(std::string folder, const std::string& database) : folder_(std::move(folder)) {
    make_folder(folder_);
    struct stat status {};
    if (::geteuid() == 0 && ::stat(folder_.c_str(), &status) == 0 && status.st_uid != 0) {
        // The service could not open the files that root creates.
        throw std::runtime_error(folder_ +
                                 " belongs to another user; run this command as that user");
    }
    if (!database.empty()) lock_ = lock_volume(folder_, database);
    std::filesystem::remove_all(draft());  // of an interrupted command
    make_folder(draft());
}

Volume::~Volume() {
    std::error_code ignored;
    std::filesystem::remove_all(draft(), ignored);
}

std::string Volume::draft() const {
    return folder_ + '/' + volume_draft_name;
}

bool Volume::has_data() const {
    return !is_blocked_volume(folder_) && !names_in_folder(folder_, is_volume_data).empty();
}

void Volume::block(const std::string& command) const {
    write_private_file(folder_ + '/' + volume_block_name, command);
}

std::string Volume::install() const {
    std::string aside = set_entries_aside(folder_, is_volume_data);
    for (const std::string& name : names_in_folder(draft(), is_volume_data)) {
        rename_file(draft() + '/' + name, folder_ + '/' + name);
    }
    return aside;
}

void Volume::unblock() const {
    remove_file(folder_ + '/' + volume_block_name);
    sync_folder(folder_);
}

void refuse_unfinished_volume(const std::string& folder) {
    if (!is_blocked_volume(folder)) return;
    throw std::runtime_error("the data in " + folder + " is incomplete, because " +
                             read_file(folder + '/' + volume_block_name).value_or("a command") +
                             " has not finished; run that command again");
}

}  // namespace gavel
