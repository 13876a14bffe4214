#include "services/runner/data_guard/start_check.h"

#include <algorithm>
#include <filesystem>
#include <format>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/text.h"
#include "common/host/linux_host.h"
#include "common/logging/logging.h"
#include "common/storage/files.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/driver/node_identity.h"
#include "services/auction/house/event_store.h"
#include "services/backup/backup.h"
#include "services/backup/later_state.h"
#include "services/backup/restored_log.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/stored_people.h"
#include "services/runner/data_guard/rescue_folders.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

// A state that the house once had.
struct Evidence {
    enum class Kind { rescued, backup, note };  // the one with the best remedy first

    Kind kind = Kind::note;
    std::string folder;
    LogProgress progress;  // only a note has the generations at once
};

std::string rescued_log_in(const std::string& folder, const Settings& settings) {
    return folder + '/' + std::filesystem::path(settings.raft.log_path).filename().string();
}

// The latest state first.
std::vector<Evidence> collect_evidence(const Settings& settings) {
    std::vector<Evidence> all;
    const auto add = [&all](Evidence::Kind kind, const std::string& folder,
                            const std::optional<LogProgress>& progress) {
        if (progress && progress->index > 0) all.push_back({kind, folder, *progress});
    };
    for (const std::string& folder : rescue_folders(settings.data_dir)) {
        add(Evidence::Kind::rescued, folder, end_of_log(rescued_log_in(folder, settings)));
        add(Evidence::Kind::note, folder, read_rescue_note(folder));
    }
    for (const std::string& folder : own_backup_folders(settings.data_dir, settings.backup_dir)) {
        add(Evidence::Kind::backup, folder, end_of_backup(folder));
    }
    std::ranges::sort(all, [](const Evidence& one, const Evidence& other) {
        return std::pair(other.progress.index, one.kind) <
               std::pair(one.progress.index, other.kind);
    });
    return all;
}

LogProgress with_generations(const Evidence& evidence, const Settings& settings) {
    LogProgress progress = evidence.progress;
    if (evidence.kind == Evidence::Kind::rescued) {
        progress.generations = generations_of_log(rescued_log_in(evidence.folder, settings));
    } else if (evidence.kind == Evidence::Kind::backup) {
        progress.generations = generations_of_backup(evidence.folder);
    }
    return progress;
}

// ---- The databases beside the log --------------------------------------------------------------

// The first column of the result; empty if the database is missing or unreadable.
std::set<std::string> column_of(const std::string& path, const char* query) {
    std::set<std::string> values;
    if (!database_exists(path)) return values;
    try {
        Database database(path, Database::Mode::read_only);
        for (Statement row(database, query); row.step();) values.emplace(row.column_bytes(0));
    } catch (const StorageError&) {
        // The damage is reported when somebody uses this database.
    }
    return values;
}

std::uint64_t last_row_in(const std::string& path, const std::string& table) {
    const auto last = column_of(path, ("SELECT max(rowid) FROM " + table).c_str());
    return last.empty() ? 0 : parse_number<std::uint64_t>(*last.begin()).value_or(0);
}

PeopleRecords readable_people(const std::string& path) {
    try {
        return read_people(path);
    } catch (const std::runtime_error&) {
        return {};  // as in column_of()
    }
}

// The name of a rescued database with content that the data folder lacks, and that the log cannot
// rebuild; "" if there is none.
std::string newer_database_in(const std::string& rescued, const std::string& data_dir) {
    if (!std::ranges::includes(readable_people(data_dir + "/people.db"),
                               readable_people(rescued + "/people.db"))) {
        return "people.db";
    }
    constexpr const char* pictures = "SELECT sha256 FROM images";
    if (!std::ranges::includes(column_of(data_dir + "/images.db", pictures),
                               column_of(rescued + "/images.db", pictures))) {
        return "images.db";
    }
    for (const auto& [name, table] :
         {std::pair{"accounts.db", "audit"}, std::pair{"history.db", "posted_events"}}) {
        if (last_row_in(rescued + '/' + name, table) > last_row_in(data_dir + '/' + name, table)) {
            return name;
        }
    }
    return "";
}

// ---- The refusal -------------------------------------------------------------------------------

std::string remedy_for(const Evidence& evidence) {
    const std::uint64_t entries = evidence.progress.index;
    switch (evidence.kind) {
        case Evidence::Kind::rescued:
            return std::format(
                "{} has rescued databases with {} entries: copy its files into the data folder",
                evidence.folder, entries);
        case Evidence::Kind::backup:
            return std::format(
                "{} has a backup with {} entries: restore it into an empty data folder with "
                "`gavel restore`, from its new place if it moves away with the old folder",
                evidence.folder, entries);
        case Evidence::Kind::note:
            return std::format(
                "{} has a note that the log had {} entries, which could not be rescued: restore "
                "your newest backup or copy with `gavel restore`",
                evidence.folder, entries);
    }
    std::unreachable();
}

[[noreturn]] void refuse_start(std::string finding, const std::vector<Evidence>& later,
                               const char* alternative) {
    for (const Evidence& evidence : later) finding += ". " + remedy_for(evidence);
    throw std::runtime_error(finding + ". " + alternative +
                             " (docs/operators/troubleshooting.md, \"The data is outdated\")");
}

void check_empty_folder(const Settings& settings, const std::vector<Evidence>& evidence) {
    const bool founds_house = settings.raft.join_url.empty() && settings.raft.peers.size() <= 1;
    if (!founds_house || settings.is_new_house) return;
    refuse_start(settings.raft.log_path + " is missing or empty, but this machine had a house",
                 evidence,
                 "If the data still exists, correct DATA_DIR; a machine of a cluster returns with "
                 "JOIN. To begin another house, start once with NEW_HOUSE=1");
}

void check_log(const Settings& settings, LogProgress own, std::vector<Evidence> evidence) {
    std::erase_if(evidence, [&own](const Evidence& one) {
        const bool may_have_more = one.kind == Evidence::Kind::rescued;
        return one.progress.log_id != own.log_id ||
               one.progress.index + (may_have_more ? 1 : 0) <= own.index;
    });
    if (evidence.empty()) return;

    const std::string& path = settings.raft.log_path;
    raft::SqliteRaftStorage storage({.path = path});
    const auto identity = raft::load_identity(storage, std::nullopt, raft::no_node, "", "");
    const raft::Restored restored = storage.load(identity.node_id);
    if (!restored.on_disk) return;  // there are other voters
    own.generations = generations_of_log(path);

    std::vector<Evidence> later;
    std::string finding;
    for (const Evidence& one : evidence) {
        const LogProgress other = with_generations(one, settings);
        if (is_ahead_of(other, own)) {
            finding = std::format("{} has {} entries, and lacks later ones", path, own.index);
            later.push_back(one);
        } else if (later.empty() && other.index == own.index &&
                   other.generations == own.generations && !settings.is_new_house) {
            // Each start adds an entry, so nothing has been erased since this rescue.
            const std::string name = newer_database_in(one.folder, settings.data_dir);
            if (name.empty()) continue;
            finding = settings.data_dir + '/' + name + " lacks accepted writes";
            later.push_back(one);
        }
    }
    if (later.empty()) return;
    if (!settings.is_new_house) {
        refuse_start(finding, later,
                     "To go on without what is missing, start once with NEW_HOUSE=1");
    }
    const auto events = auction::EventStore::look_into(path + ".events");
    if (events && events->log_id == own.log_id && events->reached_index > own.index) {
        // A pruned log cannot rebuild its events. The node refuses it, and asks for a restore.
        if (raft::SqliteRaftStorage::stored_entries(path).first > 1) return;
        service_logger("gavel")->warn("the events of the lost entries are kept as {}",
                                      set_database_aside(path + ".events"));
    }
    LinuxHost host;
    append_new_generation(host, storage, restored);
    service_logger("gavel")->warn(
        "{}. Because of NEW_HOUSE=1, the house goes on as after a restore without the wait, which "
        "`gavel confirm-restore` completes. {}",
        finding, invoice_numbers_warning);
}

// The node's own error about such a log would not say what is lost.
void check_damaged_log(const Settings& settings, const std::vector<Evidence>& evidence) {
    if (!std::ranges::contains(evidence, Evidence::Kind::note, &Evidence::kind)) return;
    refuse_start(settings.raft.log_path + " is damaged, and files of this server were overwritten",
                 evidence,
                 "Entries beyond the restored ones are lost. A machine of a cluster joins again "
                 "instead, with an empty data folder");
}

}  // namespace

bool has_log_file(const Settings& settings) {
    if (settings.service == Service::raft_node) return true;
    return settings.runs(Service::auction) && !settings.raft.log_path.empty() &&
           settings.auction_database.empty();
}

// The evidence is read first: if another process uses this folder, its log only grows meanwhile.
void refuse_outdated_data(const Settings& settings) {
    if (!has_log_file(settings)) return;
    std::vector<Evidence> evidence = collect_evidence(settings);
    if (evidence.empty()) return;
    const std::string& path = settings.raft.log_path;
    if (!database_exists(path)) return check_empty_folder(settings, evidence);
    const std::optional<LogProgress> own = end_of_log(path);
    if (!own) return check_damaged_log(settings, evidence);
    if (own->index == 0 && own->log_id.empty()) return check_empty_folder(settings, evidence);
    try {
        check_log(settings, *own, evidence);
    } catch (const raft::StorageDamaged&) {
        check_damaged_log(settings, evidence);
        throw;
    }
}

}  // namespace gavel
