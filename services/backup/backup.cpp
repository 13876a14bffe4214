#include "services/backup/backup.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <set>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/host/linux_host.h"
#include "common/http/json_request.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "consensus/raft/driver/peer_links.h"
#include "services/auction/house/event_store.h"
#include "services/auction/house/live_book.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/backup_check.h"
#include "services/backup/backup_folder.h"
#include "services/backup/service_copies.h"
#include "services/contract/generations.h"

namespace gavel {
namespace {

// For the response, and between two parts of a long one. Above the server's own limit.
constexpr std::int64_t answer_timeout_ms = limits::response_timeout_ms + 5'000;
constexpr int bids_first = 10;  // added to the nice value: a lower CPU priority
constexpr int max_rounds = 20;  // of requests to all nodes: enough for an election
constexpr std::chrono::milliseconds pause_between_rounds{500};

// Writes the body of a response to a file. Calls `done` once: with false when the response was
// broken off, or could not be written.
class FileSink : public StreamSink {
  public:
    FileSink(Scheduler& loop, FileWriter& file, std::exception_ptr& error,
             std::function<void(bool is_complete)> done)
        : loop_(loop), file_(file), error_(error), done_(std::move(done)) {
        watch();
    }
    ~FileSink() override { loop_.cancel(stall_); }
    FileSink(const FileSink&) = delete;
    FileSink& operator=(const FileSink&) = delete;

    void write(std::shared_ptr<const std::string> bytes) override {
        watch();
        try {
            file_.write(*bytes);
        } catch (...) {
            error_ = std::current_exception();
            end(false);
        }
    }
    std::size_t queued_bytes() const override { return 0; }
    void close(bool discard) override { end(!discard); }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()>) override {}

  private:
    void watch() {
        loop_.cancel(stall_);
        stall_ = loop_.call_after_ms(answer_timeout_ms, [this] { end(false); });
    }
    void end(bool is_complete) {
        if (const auto done = std::exchange(done_, nullptr)) done(is_complete);
    }

    Scheduler& loop_;
    FileWriter& file_;
    std::exception_ptr& error_;
    std::function<void(bool is_complete)> done_;
    TimerId stall_;
};

// Sends a request and waits for the response. With a `file`, the body goes there.
ServiceResult ask(const ServiceURL& url, const std::string& secret, const std::string& target,
                  FileWriter* file, const char* method = "GET") {
    LinuxHost host;
    AuthenticatedServiceClient client(host.connect(url), secret);
    ServiceResult result;
    std::exception_ptr error;
    const auto take = [&](ServiceResult answered) {
        result = std::move(answered);
        const auto start = std::exchange(result.response.stream, nullptr);
        if (!start) return host.event_loop().stop();
        start(std::make_shared<FileSink>(host.loop(), *file, error, [&](bool is_complete) {
            if (!is_complete) result.failure = ServiceFailure::lost;
            host.event_loop().stop();
        }));
    };
    host.loop().post([&] {
        ServiceRequest request;
        request.method = method;
        request.target = target;
        request.request_id = make_request_id();
        request.timeout_ms = answer_timeout_ms;
        request.takes_stream = file != nullptr;
        client.send(std::move(request), take);
    });
    host.event_loop().run();
    if (error) std::rethrow_exception(error);
    if (file != nullptr && result.ok()) file->write(result.response.body);
    return result;
}

// A service of the installation that is backed up, on one or several nodes.
class BackedUpService {
  public:
    BackedUpService(const char* service, std::vector<ServiceURL> urls, std::string secret)
        : service_(service), urls_(std::move(urls)), secret_(std::move(secret)) {}

    void add(const ServiceURL& url) {
        for (const auto& known : urls_) {
            if (known.authority() == url.authority()) return;
        }
        urls_.push_back(url);
    }

    // Asks one node after the other until one answers with 200, and then that one first. Returns
    // nothing if the nodes that answer no longer have this (410). With a `path`, the body becomes
    // that file. `is_new_route`: also returns nothing if a node does not know it (404).
    std::optional<Response> get(const std::string& target, const std::string& path = "",
                                bool is_new_route = false) {
        bool is_gone = false;
        std::string why;
        for (int round = 0; round < max_rounds; ++round) {
            if (round > 0) std::this_thread::sleep_for(pause_between_rounds);
            std::size_t gone = 0;
            for (std::size_t tries = 0; tries < urls_.size(); ++tries) {
                const ServiceURL& url = urls_[first_];
                std::optional<FileWriter> file;
                if (!path.empty()) file.emplace(path);
                auto result = ask(url, secret_, target, file ? &*file : nullptr);
                const int status = result.ok() ? result.response.status : 0;
                if (status == 200) {
                    if (file) file->commit();
                    return std::move(result.response);
                }
                if (status == 404 && is_new_route) return std::nullopt;
                refuse_final(url, status);
                gone += status == 410 ? 1 : 0;
                why = url.authority() + (result.ok()
                                             ? " answers with status " + std::to_string(status) +
                                                   ": " + raft::error_in(result.response)
                                             : " cannot be reached; run this command "
                                               "with the settings of the running server");
                first_ = (first_ + 1) % urls_.size();
            }
            is_gone = gone > 0;
            if (gone == urls_.size()) break;
        }
        if (is_gone) return std::nullopt;
        throw std::runtime_error("the " + service_ + " at " + why);
    }

    // An image, which a majority of the nodes or their database stores; nothing if a majority says
    // that it has no intact copy.
    std::optional<std::string> find_image(const Digest& sha256) {
        const std::string target = "/images/" + to_hex(bytes_of(sha256));
        std::size_t without = 0;
        for (const bool is_here_only : {true, false}) {
            for (std::size_t tries = 0; tries < urls_.size(); ++tries) {
                auto result =
                    ask(urls_[first_], secret_, target + (is_here_only ? "?here=1" : ""), nullptr);
                const int status = result.ok() ? result.response.status : 503;
                if (status == 200 && sha256_of({result.response.body}) == sha256) {
                    return std::move(result.response.body);
                }
                without += is_here_only && status != 503 ? 1 : 0;
                first_ = (first_ + 1) % urls_.size();
            }
        }
        if (without > urls_.size() / 2) return std::nullopt;
        throw std::runtime_error("too few nodes of the " + service_ +
                                 " answer to copy the pictures; try again later");
    }

    // For the metric of the last backup. A node that misses this has an older time than the others.
    void report_backup() const {
        for (const auto& url : urls_) ask(url, secret_, "/backup/done", nullptr, "PUT");
    }

    // Deletes the log entries up to `through` from each node, if a snapshot replaces them. Returns
    // a sentence.
    std::string drop_log(std::uint64_t through) {
        std::string done;
        const std::string target = "/backup/log?through=" + std::to_string(through);
        for (const auto& url : urls_) {
            std::uint64_t first = 0;
            for (bool is_complete = false; !is_complete;) {
                const auto result = ask(url, secret_, target, nullptr, "DELETE");
                if (!result.ok() || result.response.status != 200) {
                    throw std::runtime_error(
                        "the backup is complete, but " + url.authority() + " deleted no entries: " +
                        (result.ok() ? raft::error_in(result.response) : "it cannot be reached"));
                }
                const std::uint64_t left = parse_json(result.response.body).at("first");
                is_complete = left == std::exchange(first, left);
            }
            done += "; the log of " + url.authority() + " begins at entry " + std::to_string(first);
        }
        return done;
    }

  private:
    void refuse_final(const ServiceURL& url, int status) const {
        const std::string name = "the " + service_ + " at " + url.authority();
        if (status == 401 || status == 403) {
            throw std::runtime_error(name +
                                     " has another secret; set DATA_DIR to its data folder, or "
                                     "CLUSTER_TOKEN");
        }
        if (status == 404 || status == 409) {
            throw std::runtime_error(name + " has no data on disk, or is of an earlier version");
        }
    }

    const std::string service_;
    std::vector<ServiceURL> urls_;
    const std::string secret_;
    std::size_t first_ = 0;  // the node that get() asks first
};

std::uint64_t index_of(const Response& response) {
    return parse_number<std::uint64_t>(response.headers.find("Gavel-Index").value_or(""))
        .value_or(0);
}

// One backup of a running installation.
class BackupRun {
  public:
    BackupRun(const BackupSource& source, const BackupOptions& options)
        : version_(options.version),
          folder_(options.folder),
          images_(options.folder),
          auctions_("auction service", source.auction_urls, source.cluster_token),
          accounts_("accounts service", {source.accounts_url}, source.cluster_token),
          history_("history service", {source.history_url}, source.cluster_token) {}

    // The log is copied after the databases, so it has everything that they refer to. It ends at
    // the entry at which the book names exactly the copied people.
    std::string run() {
        before_ = folder_.read().value_or(Backup());
        check_kept_files();
        backup_ = before_;
        ++backup_.number;
        backup_.written_by = version_;
        backup_.time = utc_text(LinuxHost().wall_clock_us() / 1'000'000, "%Y-%m-%dT%H:%M:%SZ");
        find_log();
        copy(accounts_, "accounts", "/backup", ".db");
        copy_history();
        copy_people_and_log();
        refuse_loss_of_older_names();
        std::string lost = keep_lost_records();
        const std::string kept = keep_backup_of_other_release();
        const std::set<Digest> surplus = copy_images(lost);
        folder_.complete(backup_);
        for (const Digest& sha256 : surplus) images_.remove(sha256);
        if (!lost.empty()) {
            throw std::runtime_error("the backup in " + folder_.path() + " was made" + lost + kept);
        }
        auctions_.report_backup();
        const bool has_gap = backup_.earlier.size() > before_.earlier.size();
        return "saved " + std::to_string(backup_.end.index - before_.end.index) +
               " new log entries, " + std::to_string(backup_.end.index) + " in all, " +
               std::to_string(new_images_) + " new pictures, accounts and posted events to " +
               folder_.path() +
               (has_gap ? "; no node had the next entries, so a snapshot replaces them, and the "
                          "older ones are in " +
                              folder_.path_of(backup_.earlier.back())
                        : "") +
               kept;
    }

    // After run(): deletes the entries that the backup has from the log of each node.
    std::string prune() {
        // The entries before its state may be in another folder, or on one of the nodes only.
        if (backup_.state_index > 0) {
            throw std::runtime_error(
                "the backup is complete, but the server deleted no entries: " + folder_.path() +
                " lacks the first ones; use the folder that has them");
        }
        for (const auto& file : backup_.log) folder_.check(file);  // also the new ones
        // The next backup begins with the last command, see copy_log().
        return auctions_.drop_log(backup_.before_last_command.index);
    }

  private:
    // The files whose content the new backup takes over. It replaces the others.
    void check_kept_files() const {
        for (const auto& file : before_.log) folder_.check(file);
        for (const auto& [role, file] : before_.copies) {
            if (role != "accounts" && role != "people") folder_.check(file);
        }
        folder_.check_earlier(before_);
    }

    // An earlier release cannot read what this one adds, and its last backup is the way back from
    // an upgrade. Returns the end of a sentence.
    std::string keep_backup_of_other_release() const {
        if (before_.number == 0 || before_.written_by == version_) return "";
        const BackupFolder kept(
            folder_.path_of("before-upgrade-" + std::to_string(before_.number)));
        folder_.clone_to(kept);
        return "; another release wrote the backup of " + before_.time +
               ", which stays unchanged in " + kept.path() + " until you delete it";
    }

    // Finds all nodes that have the log, and checks that it is the one in the folder.
    void find_log() {
        const auto members = parse_json(auctions_.get("/raft/members")->body);
        for (const auto& member : members.at("members")) {
            const std::string url = member.at("url");
            if (!url.empty()) auctions_.add(ServiceURL::parse(url));
        }
        const auto status = auctions_.get("/raft/status");
        const std::string log_id = parse_json(status->body).at("cluster_id");
        if (backup_.log_id.empty()) {
            backup_.log_id = log_id;
            backup_.end.hash = auction::HashChain::start(log_id);
            backup_.before_last_command = backup_.end;
        } else if (backup_.log_id != log_id) {
            refuse_folder("has a backup of other auctions");
        }
    }

    std::string new_name(const std::string& role, const std::string& suffix) const {
        return role + "-" + std::to_string(backup_.number) + suffix;
    }

    // Returns the `Gavel-Index` of the copy.
    std::uint64_t copy(BackedUpService& source, const std::string& role, const std::string& target,
                       const std::string& suffix) {
        const std::string name = new_name(role, suffix);
        const auto response = source.get(target, folder_.path_of(name));
        if (!response) throw std::runtime_error("the server no longer has the data for " + name);
        backup_.copies[role] = folder_.describe(name);
        return index_of(*response);
    }

    std::string path_in(const Backup& backup, const std::string& role) const {
        return folder_.path_of(backup.copies.at(role).name);
    }

    void copy_history() {
        copy(history_, "history", "/backup", ".db");
        if (!before_.copies.contains("history")) return;
        keep_posted_events(path_in(before_, "history"), path_in(backup_, "history"));
        backup_.copies["history"] = folder_.describe(new_name("history", ".db"));
    }

    void copy_people_and_log() {
        for (int round = 0; round < max_rounds; ++round) {
            // The list comes in pages, so it is of no certain entry.
            images_before_ = list_images();
            const auto last = copy_people();
            images_after_ = list_images();
            if (copy_log(last)) return;
            begin_with_state();
        }
        throw std::runtime_error("the server deletes entries during the backup; try again later");
    }

    // Returns the entry at which the book names them; nothing for a server of release 0.2.
    std::optional<std::uint64_t> copy_people() {
        const std::string name = new_name("people", ".txt");
        const auto response = auctions_.get("/people/records", folder_.path_of(name), true);
        if (!response) return std::nullopt;
        backup_.copies["people"] = folder_.describe(name);
        has_lost_records_ = response->headers.find("Gavel-Lost").has_value();
        return index_of(*response);
    }

    // Copies the entries up to `last`, or all. Begins with the last command that the backup has: it
    // shows whether the log is still the same. False if no node has the next entries.
    bool copy_log(std::optional<std::uint64_t> last) {
        LogPoint point = backup_.before_last_command;
        BackupLogWriter writer(folder_, backup_);
        const LogPoint old_end = backup_.end;
        do {
            const auto page = auctions_.get("/backup/log?after=" + std::to_string(point.index));
            if (!page) {
                writer.finish();
                return false;
            }
            if (!last) last = index_of(*page);
            if (std::min(*last, index_of(*page)) < std::max(old_end.index, before_.end.index)) {
                refuse_folder("has entries that the server lacks");
            }
            read_entries(page->body, [&](const BackupEntry& entry) {
                if (entry.index > *last) return;
                point.pass(entry);
                if (point.index == old_end.index && point.hash != old_end.hash) {
                    refuse_folder("has other entries than the server");
                }
                if (point.index > backup_.end.index) writer.add(entry);
            });
        } while (point.index < *last);
        writer.finish();
        return true;
    }

    // No node has the next entries: snapshots have replaced them.
    void begin_with_state() {
        const std::uint64_t old_end = backup_.end.index;
        Generations known;
        if (old_end > 0) known = replay_backup(folder_, backup_).generations();
        Backup older = backup_;
        // An earlier round of this run may have a state with the usual name.
        const std::string suffix = "." + std::to_string(old_end);
        const std::uint64_t index = copy(auctions_, "state", "/backup/state", suffix + ".bin");
        const std::string state = folder_.read_checked(backup_.copies.at("state"));
        const auto differs = first_difference(known, auction::read_snapshot(state).generations());
        if (differs && *differs <= old_end) refuse_folder("has other entries than the server");
        copy(auctions_, "events", "/backup/events", suffix + ".db");
        const auto contents = auction::EventStore::look_into(path_in(backup_, "events"));
        if (!contents || contents->reached_index < index) {
            throw std::runtime_error("the server is still fetching old events; try again later");
        }
        if (old_end > 0) folder_.set_log_aside(older);
        backup_.earlier = older.earlier;
        backup_.log.clear();
        backup_.state_index = index;
        backup_.end = {index, auction::HashChain::next(auction::HashChain::start(backup_.log_id),
                                                       index, state)};
        backup_.before_last_command = backup_.end;
    }

    // The folder's accounts.db may have the only copy of the people of release 0.2. A few may have
    // removed their names; if most are gone, the server has lost its file.
    void refuse_loss_of_older_names() const {
        const auto file = before_.copies.find("accounts");
        if (file == before_.copies.end() || !folder_.is_intact(file->second)) return;
        std::set<AccountNumber> named = accounts_with_names(path_in(before_, "accounts"));
        const std::size_t count = named.size();
        for (const auto number : accounts_with_names(path_in(backup_, "accounts"))) {
            named.erase(number);
        }
        if (named.size() <= count / 2) return;
        const auction::AuctionBook book = replay_backup(folder_, backup_);
        std::size_t deleted = 0;
        std::size_t lost = 0;
        for (const auto number : named) {
            const auction::Account* const account = book.accounts().find(number);
            if (account == nullptr || account->state == AccountState::deleted) {
                ++deleted;
            } else if (!account->has_record()) {
                ++lost;
            }
        }
        if (lost <= (count - deleted) / 2) return;
        throw std::runtime_error(folder_.path() + " has the names of " + std::to_string(lost) +
                                 " accounts that the server has lost, and stays as it is; back up "
                                 "into another folder. " +
                                 path_in(before_, "accounts") +
                                 " is the server's accounts.db with these names");
    }

    // Takes the records that no node has from the last backup. Returns the end of a sentence on
    // them; "" if there are none.
    std::string keep_lost_records() {
        if (!has_lost_records_) return "";
        const auction::AuctionBook book = replay_backup(folder_, backup_);
        PeopleRecords records = people_in(folder_, backup_);
        const auto lost = accounts_without(book, records);
        const auto file = before_.copies.find("people");
        if (file != before_.copies.end()) {
            // The intact lines of a damaged file count, too.
            auto older = records_in_lines(read_file(path_in(before_, "people")).value_or(""));
            for (const auto number : lost) {
                records.insert(older.extract(book.accounts().find(number)->record));
            }
        }
        write_private_file(path_in(backup_, "people"), lines_of(records));
        backup_.copies["people"] = folder_.describe(new_name("people", ".txt"));
        const auto nowhere = accounts_without(book, records);
        const std::string found = ", but no node has " + records_in_words(lost);
        if (nowhere.empty()) return found + "; the backup has kept its copy: restore it";
        return found + ", and the backup lacks " + records_in_words(nowhere) +
               ": start the machine that has people.db, or delete these accounts";
    }

    // The images that auctions name, without those that an operator has removed.
    std::set<Digest> list_images() {
        std::set<Digest> named;
        std::optional<std::uint64_t> next = 0;
        while (next) {
            const auto answer =
                auctions_.get("/images?level=linearizable&after=" + std::to_string(*next));
            const auto page = parse_json(answer->body);
            for (const std::string hash : page.at("images")) {
                named.insert(digest_from_hex(hash).value());
            }
            const auto& position = page.at("next");
            next = position.is_null() ? std::nullopt : std::optional(position.get<std::uint64_t>());
        }
        return named;
    }

    // Copies the named images of which the folder has no intact file, and returns the files that
    // nothing names any more. Adds the end of a sentence to `lost` if no node has an image.
    std::set<Digest> copy_images(std::string& lost) {
        std::set<Digest> surplus = images_.list();
        std::set<Digest> named = images_before_;
        named.insert(images_after_.begin(), images_after_.end());
        std::set<Digest> nowhere;
        for (const Digest& sha256 : named) {
            if (!images_.is_intact(sha256)) {
                const auto bytes = auctions_.find_image(sha256);
                if (!bytes) {
                    nowhere.insert(sha256);
                    continue;  // a damaged file is deleted: it would prevent a restore
                }
                images_.add(sha256, *bytes);
                ++new_images_;
            }
            surplus.erase(sha256);
        }
        if (nowhere.empty()) return surplus;
        // An operator may have removed one meanwhile.
        const std::set<Digest> now = list_images();
        std::erase_if(nowhere, [&now](const Digest& sha256) { return !now.contains(sha256); });
        if (nowhere.empty()) return surplus;
        lost += (lost.empty() ? ", but no node has " : "; and no node has ") +
                pictures_in_words(nowhere) +
                ": upload the same file again, or remove it with DELETE /api/images/HASH";
        return surplus;
    }

    [[noreturn]] void refuse_folder(const std::string& why) const {
        throw std::runtime_error(folder_.path() + " " + why +
                                 "; keep it, and back up into another folder");
    }

    const std::string version_;
    const BackupFolder folder_;
    const BackupImages images_;
    std::size_t new_images_ = 0;
    BackedUpService auctions_;
    BackedUpService accounts_;
    BackedUpService history_;
    Backup before_;  // the last one in the folder; empty if there is none
    Backup backup_;
    std::set<Digest> images_before_;  // named before the people were copied
    std::set<Digest> images_after_;
    bool has_lost_records_ = false;
};

FileLock lock_backup(const std::string& folder) {
    make_folder(folder);
    try {
        return FileLock(folder + "/backup.lock");
    } catch (const std::runtime_error&) {
        throw std::runtime_error("another backup into " + folder + " is running");
    }
}

}  // namespace

std::string back_up(const BackupSource& source, const BackupOptions& options) {
    const FileLock lock = lock_backup(options.folder);
    [[maybe_unused]] const int priority = ::nice(bids_first);
    BackupRun backup(source, options);
    const std::string done = backup.run();
    return options.prunes ? done + backup.prune() : done;
}

}  // namespace gavel
