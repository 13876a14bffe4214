#include "services/backup/restore/restore_source.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <stdexcept>
#include <system_error>
#include <thread>

#include "services/backup/off_site/limits.h"
#include "services/backup/restore/recovery_sheet.h"
#include "services/backup/restore/retries.h"
#include "services/backup/restore/terminal.h"
#include "services/settings/house/saved_setup.h"

namespace gavel {
namespace {

void report_and_pause(const off_site::Error& error, int seconds) {
    std::cerr << error.what() << "\nTrying again in " << seconds << " seconds.\n";
    std::this_thread::sleep_for(std::chrono::seconds(seconds));
}

// The oldest first. If an address was typed, it may be mistyped, so the caller asks for it again.
off_site::Snapshots read_snapshots(const OffSiteSettings& sheet, bool is_address_typed) {
    off_site::Repository repository(sheet, "");
    off_site::Snapshots all;
    retry_reading([&] { all = repository.list({}); },
                  [is_address_typed](const off_site::Error& error, int seconds) {
                      if (is_address_typed && error.cause() == "unreachable") {
                          throw off_site::Error(error);
                      }
                      report_and_pause(error, seconds);
                  });
    if (!repository.unlisted().empty()) {
        std::cerr << "warning: a snapshot cannot be read, and it may be the newest; "
                  << repository.unlisted() << '\n';
    }
    return all;
}

// REQUIRES: `at` is "" or a time
off_site::Snapshots snapshots_until(off_site::Snapshots all, const std::string& at) {
    if (all.empty()) throw std::runtime_error("the repository contains no snapshot of Gavel");
    if (at.empty()) return all;
    const std::int64_t until_s = off_site::parse_time(at).value();
    if (all.front().time_s > until_s) {
        throw std::runtime_error("there is no snapshot until " + at + "; the oldest is " +
                                 in_words(all.front()));
    }
    std::erase_if(all, [until_s](const auto& one) { return one.time_s > until_s; });
    return all;
}

// Nothing unless the id of exactly one snapshot begins like this.
std::optional<off_site::Snapshot> snapshot_with_id(off_site::Snapshots all, const std::string& id) {
    std::erase_if(all, [&id](const auto& one) { return !one.id.starts_with(id); });
    if (all.size() != 1) return std::nullopt;
    return all.front();
}

off_site::Snapshot choose_chain_end(const off_site::Snapshots& all) {
    const off_site::Snapshots ends = ends_of(all);
    if (ends.size() == 1) return ends.front();
    const std::string choices = conflict_in(all) + ":\n" + table_of(ends) + '\n';
    if (!terminal::is_attended()) {
        throw std::runtime_error(
            choices +
            "Nothing was restored. Choose one with --snapshot ID (docs/operators/restore.md)");
    }
    std::cerr << "You must choose, because " << choices;
    for (;;) {
        const auto chosen = snapshot_with_id(ends, terminal::ask("Snapshot to restore:"));
        if (chosen) return *chosen;
    }
}

// In the order in which they are tried.
off_site::Snapshots snapshots_to_try(const off_site::Snapshots& listed,
                                     const RestoreOptions& options) {
    const off_site::Snapshots all = snapshots_until(listed, options.at);
    const auto end =
        options.snapshot.empty() ? choose_chain_end(all) : snapshot_with_id(all, options.snapshot);
    if (!end) {
        throw std::runtime_error(options.snapshot +
                                 " is not the id of one snapshot; --list shows them");
    }
    off_site::Snapshots history = history_of(*end, all);
    history.resize(std::min(history.size(), limits::max_snapshots_tried));
    return history;
}

// Returns the warnings. A storage that fails is no reason to take a snapshot with fewer bids.
std::string fetch_first_intact(off_site::Repository& repository,
                               const off_site::Snapshots& snapshots, const std::string& folder) {
    std::string warnings;
    for (const off_site::Snapshot& snapshot : snapshots) {
        if (terminal::is_attended()) std::cerr << "Fetching " << in_words(snapshot) << ".\n";
        try {
            retry_reading([&] { repository.fetch(snapshot, folder, {}); }, report_and_pause);
            if (!warnings.empty()) {
                warnings += "\nwarning: " + in_words(snapshot) + " was restored instead";
            }
            return warnings;
        } catch (const off_site::Error& error) {
            if (error.cause() != "damaged") {
                throw std::runtime_error(
                    in_words(snapshot) +
                    " could not be fetched, so nothing was restored: " + error.what() + warnings);
            }
            warnings += std::string("\nwarning: ") + error.what();
        }
    }
    throw std::runtime_error(
        "no intact snapshot was found; if --list shows earlier ones than these, choose one with "
        "--at" +
        warnings);
}

// Drops the typed lines that may have caused this failure. `given` has those that were not typed.
OffSiteSettings without_suspect_lines(OffSiteSettings sheet, const OffSiteSettings& given,
                                      const std::string& cause) {
    if (cause == "wrong_password") {
        sheet.password = given.password;
    } else if (cause == "wrong_keys") {
        sheet.access_key_id = given.access_key_id;
        sheet.secret_access_key = given.secret_access_key;
    } else if (given.repository.empty() && (cause == "no_repository" || cause == "unreachable")) {
        sheet.repository.clear();
    }
    return sheet;
}

// Completes `sheet`, and asks again for a mistyped line. Returns all snapshots, the oldest first.
off_site::Snapshots open_with_sheet(OffSiteSettings& sheet) {
    const OffSiteSettings given = sheet;
    for (;;) {
        const OffSiteSettings tried = with_recovery_sheet(sheet);
        sheet = tried;
        try {
            return read_snapshots(tried, given.repository.empty());
        } catch (const off_site::Error& error) {
            sheet = without_suspect_lines(tried, given, error.cause());
            if (sheet == tried) throw;
            std::cerr << error.what() << "\nTry again, or press Ctrl-C to stop.\n";
        }
    }
}

// An interrupted restore from the off-site copy leaves personal records that no erasure would
// reach.
void remove_unless_restored(const std::string& fetched, const std::string& backup) {
    using std::filesystem::weakly_canonical;
    // `backup` may be "-", which cannot be resolved if the working directory is not accessible.
    std::error_code ignored;
    const std::string source = weakly_canonical(backup, ignored);
    if (source.starts_with(weakly_canonical(fetched, ignored).string())) return;
    std::filesystem::remove_all(fetched, ignored);
}

}  // namespace

RestoreSource::RestoreSource(const RestoreOptions& options, const OffSiteSettings& settings,
                             const std::string& parent)
    : waits_(options.waits) {
    if (options.is_off_site) {
        sheet_ = settings;
        const off_site::Snapshots listed = open_with_sheet(sheet_);
        const off_site::Snapshots snapshots = snapshots_to_try(listed, options);
        newest_s_ = listed.back().time_s;
        off_site::Repository repository(sheet_, "");
        fetched_.emplace(parent + '/' + fetched_name);
        warnings_ = fetch_first_intact(repository, snapshots, folder());
    } else {
        opened_.emplace(options.backup, parent);
        remove_unless_restored(parent + '/' + fetched_name, options.backup);
    }
    choice_ = choose_backup(BackupFolder(folder()));
}

std::string RestoreSource::restore_to(RestoreTarget target) const {
    target.waits = waits_;
    return restore_backup(target, BackupFolder(folder()), choice_) + warnings_;
}

void RestoreSource::save_settings(const std::string& data_dir) const {
    if (!fetched_) return;
    save_recovery_sheet(sheet_, data_dir);
    SavedSetup::update(data_dir, [this](SavedSetup& saved) { saved.passed_over_s = newest_s_; });
}

std::string list_snapshots(const RestoreOptions& options, const OffSiteSettings& settings) {
    const off_site::Snapshots all =
        snapshots_until(read_snapshots(with_recovery_sheet(settings), false), options.at);
    const std::string conflict = conflict_in(all);
    return table_of(all) + (conflict.empty()
                                ? "\na restore takes " + in_words(ends_of(all).front())
                                : "\na restore asks which one to take, because " + conflict);
}

}  // namespace gavel
