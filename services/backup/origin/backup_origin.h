#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/base/crypto.h"
#include "services/backup/backup.h"

namespace gavel {

// The data that a backup copies: of running services, or in the folder of a stopped machine. Each
// `path` becomes a durable file. All functions throw std::runtime_error with a sentence that says
// what to do.
class BackupOrigin {
  public:
    virtual ~BackupOrigin() = default;

    // The first call. Returns the id of the log.
    virtual std::string open_log() = 0;
    // The server runs with ACCESS=accounts, whatever the settings of this command say.
    virtual bool requires_accounts() { return false; }

    // False if the origin has no such database.
    virtual bool copy_accounts(const std::string& path) = 0;
    virtual bool copy_history(const std::string& path) = 0;

    struct People {
        std::uint64_t index = 0;  // the backup ends at this entry
        // The file holds exactly the records that the book refers to at `index`.
        bool is_exact = false;
    };
    virtual People copy_people(const std::string& path) = 0;

    struct Entries {
        std::string bytes;             // see read_entries()
        std::uint64_t last_index = 0;  // of the whole log
    };
    // Some of the next entries; nothing if a snapshot has replaced them.
    virtual std::optional<Entries> entries_after(std::uint64_t index) = 0;
    // The newest snapshot. Returns its index.
    virtual std::uint64_t copy_state(const std::string& path) = 0;
    // The events and the archive, of which the backup needs those up to the entry `through`.
    virtual void copy_events(const std::string& path, std::uint64_t through) = 0;

    // The images that auctions refer to, except those that an operator has removed. Nothing if the
    // origin cannot list them, and the caller must replay the log to find them.
    virtual std::optional<std::set<Digest>> list_images() = 0;
    // Nothing if there is no intact copy.
    virtual std::optional<std::string> find_image(const Digest& sha256) = 0;

    // Tells the origin that the backup is complete.
    virtual void report_backup() = 0;
    // Deletes the entries up to `through` that a snapshot replaces. Returns the end of a sentence.
    virtual std::string drop_log(std::uint64_t through) = 0;
};

// Copies through the running services. Reads one of the `files` directly only if its service lacks
// the disk space to make a copy.
std::unique_ptr<BackupOrigin> running_services(const BackupSource& source, const DataFiles& files);
// While the returned object exists, no server can start with these files.
std::unique_ptr<BackupOrigin> stopped_machine(const DataFiles& files);

}  // namespace gavel
