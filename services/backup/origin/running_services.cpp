#include <chrono>
#include <exception>
#include <filesystem>
#include <optional>
#include <set>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/host/linux_host.h"
#include "common/http/json_request.h"
#include "common/http/tls/cluster_tls.h"
#include "common/storage/files.h"
#include "consensus/raft/driver/peer_links.h"
#include "services/backup/backup_refusal.h"
#include "services/backup/origin/backup_origin.h"
#include "services/contract/limits.h"
#include "services/contract/stored_view.h"

namespace gavel {
namespace {

// How long to wait for a response, and for each further part of a long one. It is longer than the
// server's own timeout.
constexpr std::int64_t answer_timeout_ms = limits::response_timeout_ms + 5'000;
constexpr int max_rounds = 20;  // each round asks all nodes; enough to outlast an election
constexpr std::chrono::milliseconds pause_between_rounds{500};

// A file of the backup, which stops growing before it fills the disk.
class DownloadedFile {
  public:
    explicit DownloadedFile(const std::string& path)
        : folder_(std::filesystem::path(path).parent_path()), file_(path) {}

    void write(std::string_view bytes) {
        require_room_for_backup(folder_, bytes.size());
        file_.write(bytes);
    }
    void commit() { file_.commit(); }

  private:
    const std::string folder_;
    FileWriter file_;
};

// Writes the body of a response to a file. Calls `done` once: with false when the response was
// broken off, or could not be written.
class FileSink : public StreamSink {
  public:
    FileSink(Scheduler& loop, DownloadedFile& file, std::exception_ptr& error,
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
    DownloadedFile& file_;
    std::exception_ptr& error_;
    std::function<void(bool is_complete)> done_;
    TimerId stall_;
};

// What a caller needs to be accepted as a process of the installation.
struct ClusterAccess {
    std::string secret;
    ClusterTLS tls;
};

// Sends a request and waits for the response. If `file` is not null, the body is written to it.
ServiceResult ask(const ServiceURL& url, ClusterAccess& access, const std::string& target,
                  DownloadedFile* file, const char* method = "GET") {
    LinuxHost host(access.tls);
    AuthenticatedServiceClient client(host.connect(url), access.secret);
    ServiceRequest request;
    request.method = method;
    request.target = target;
    request.request_id = make_request_id();
    request.timeout_ms = answer_timeout_ms;
    request.takes_stream = file != nullptr;
    ServiceResult result;
    std::exception_ptr error;
    const auto finish = [&](bool is_complete) {
        if (!is_complete) result.failure = ServiceFailure::lost;
        host.event_loop().stop();
    };
    client.send(std::move(request), [&](ServiceResult answered) {
        result = std::move(answered);
        const auto start = std::exchange(result.response.stream, nullptr);
        if (!start) return finish(true);
        start(std::make_shared<FileSink>(host.loop(), *file, error, finish));
    });
    host.event_loop().run();
    if (error) std::rethrow_exception(error);
    if (file != nullptr && result.ok()) file->write(result.response.body);
    return result;
}

// Thrown if no node has sent a copy of a database, and at least one lacked the disk space to make
// the copy.
class NoRoomForCopy : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// A service of the installation that is backed up, on one or several nodes.
class BackedUpService {
  public:
    BackedUpService(const char* service, std::vector<ServiceURL> urls, ClusterAccess& access)
        : service_(service), urls_(std::move(urls)), access_(access) {}

    void add(const ServiceURL& url) {
        for (const auto& known : urls_) {
            if (known.authority() == url.authority()) return;
        }
        urls_.push_back(url);
    }

    // Tries the nodes in turn until one responds with 200. Later calls try that node first. Returns
    // nothing if the nodes that respond no longer have the data (410). If `path` is given, the
    // body is written to that file.
    std::optional<Response> get(const std::string& target, const std::string& path = "") {
        bool is_gone = false;
        std::string why;
        for (int round = 0; round < max_rounds; ++round) {
            if (round > 0) std::this_thread::sleep_for(pause_between_rounds);
            std::size_t gone = 0;
            bool is_full = false;
            for (std::size_t tries = 0; tries < urls_.size(); ++tries) {
                const ServiceURL& url = urls_[first_];
                std::optional<DownloadedFile> file;
                if (!path.empty()) file.emplace(path);
                auto result = ask(url, access_, target, file ? &*file : nullptr);
                const int status = result.ok() ? result.response.status : 0;
                if (status == 200) {
                    if (file) file->commit();
                    return std::move(result.response);
                }
                if (result.ok()) throw_if_permanent_error(url, result.response);
                is_full = is_full || result.response.headers.find(disk_full_header);
                gone += status == 410 ? 1 : 0;
                why = url.authority() + (result.ok()
                                             ? " answers with status " + std::to_string(status) +
                                                   ": " + raft::error_in(result.response)
                                             : " cannot be reached; run this command "
                                               "with the settings of the running server");
                first_ = (first_ + 1) % urls_.size();
            }
            if (is_full) {
                throw NoRoomForCopy("the disk of the " + service_ +
                                    " is full; free some space, or run this command on its machine "
                                    "and with its settings");
            }
            is_gone = gone > 0;
            if (gone == urls_.size()) break;
        }
        if (is_gone) return std::nullopt;
        throw std::runtime_error("the " + service_ + " at " + why +
                                 ". If the server cannot run or has lost its majority, stop it and "
                                 "add --offline (docs/operators/backup.md, \"A stopped machine\")");
    }

    // Like get(), for data that a service always has.
    Response require(const std::string& target, const std::string& path = "") {
        auto response = get(target, path);
        if (!response) throw std::runtime_error("the " + service_ + " no longer has " + target);
        return std::move(*response);
    }

    // A node that is forming or joining its cluster reports its status, but with an empty id.
    std::string find_log_id() {
        for (int round = 0; round < max_rounds; ++round) {
            if (round > 0) std::this_thread::sleep_for(pause_between_rounds);
            std::string id = parse_json(require("/raft/status").body).at("cluster_id");
            if (!id.empty()) return id;
            first_ = (first_ + 1) % urls_.size();
        }
        throw std::runtime_error("the " + service_ +
                                 " has not opened its log yet; try again later");
    }

    // A service copies a database on its own disk before it sends it. If that disk is full,
    // `copy_here` reads the database itself, or returns false if it is on another machine.
    void copy_file(const std::string& target, const std::string& path,
                   const std::function<bool()>& copy_here) {
        try {
            require(target, path);
        } catch (const NoRoomForCopy&) {
            if (!copy_here()) throw;
        }
    }

    // Fetches an image, which is stored on a majority of the nodes or in their shared database.
    // Returns nothing if a majority of the nodes report that they have no intact copy.
    std::optional<std::string> find_image(const Digest& sha256) {
        const std::string target = "/images/" + to_hex(bytes_of(sha256));
        std::size_t without = 0;
        for (const bool is_here_only : {true, false}) {
            for (std::size_t tries = 0; tries < urls_.size(); ++tries) {
                auto result =
                    ask(urls_[first_], access_, target + (is_here_only ? "?here=1" : ""), nullptr);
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

    // Tells each node that a backup has finished, for its metric of the last backup's time. A node
    // that misses the request reports an older time than the others.
    void report_backup() const {
        for (const auto& url : urls_) ask(url, access_, "/backup/done", nullptr, "PUT");
    }

    // Deletes the log entries up to `through` from each node, if a snapshot replaces them. Returns
    // a text for the operator that says where each log now begins.
    std::string drop_log(std::uint64_t through) {
        std::string done;
        const std::string target = "/backup/log?through=" + std::to_string(through);
        for (const auto& url : urls_) {
            std::uint64_t first = 0;
            for (bool is_complete = false; !is_complete;) {
                const auto result = ask(url, access_, target, nullptr, "DELETE");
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
    void throw_if_permanent_error(const ServiceURL& url, const Response& response) const {
        const std::string name = "the " + service_ + " at " + url.authority();
        const int status = response.status;
        if (response.headers.find(error_header) == tls_required_code) {
            throw std::runtime_error(name + " needs TLS; run this command without CLUSTER_TLS=off");
        }
        if (status == 401 || status == 403) {
            throw std::runtime_error(
                name +
                " uses a different secret; set DATA_DIR to its data folder, or CLUSTER_TOKEN");
        }
        if (status == 404 || status == 409) {
            throw std::runtime_error(name + " has no data on disk, or is of an earlier version");
        }
    }

    const std::string service_;
    std::vector<ServiceURL> urls_;
    ClusterAccess& access_;
    std::size_t first_ = 0;  // the node that get() asks first
};

std::uint64_t index_of(const Response& response) {
    return parse_number<std::uint64_t>(response.headers.find("Gavel-Index").value_or(""))
        .value_or(0);
}

class RunningServices : public BackupOrigin {
  public:
    RunningServices(const BackupSource& source, DataFiles files)
        : files_(std::move(files)),
          access_{source.cluster_token, ClusterTLS({source.tls_mode, source.cluster_token})},
          auctions_("auction service", source.auction_urls, access_),
          accounts_("accounts service", {source.accounts_url}, access_),
          history_("history service", {source.history_url}, access_) {}

    // Also finds all nodes that have the log.
    std::string open_log() override {
        log_id_ = auctions_.find_log_id();
        const auto members = parse_json(auctions_.require("/raft/members").body);
        for (const auto& member : members.at("members")) {
            const std::string url = member.at("url");
            if (!url.empty()) auctions_.add(ServiceURL::parse(url));
        }
        return log_id_;
    }

    bool requires_accounts() override {
        return parse_json(auctions_.require("/raft/status").body).value("access", "") == "accounts";
    }

    bool copy_accounts(const std::string& path) override {
        accounts_.copy_file("/backup", path, [&] { return files_.copy_accounts(path); });
        return true;
    }

    bool copy_history(const std::string& path) override {
        history_.copy_file("/backup", path, [&] { return files_.copy_history(path); });
        return true;
    }

    People copy_people(const std::string& path) override {
        const Response response = auctions_.require("/people/records", path);
        return {index_of(response), !response.headers.find("Gavel-Lost")};
    }

    std::optional<Entries> entries_after(std::uint64_t index) override {
        auto page = auctions_.get("/backup/log?after=" + std::to_string(index));
        if (!page) return std::nullopt;
        const std::uint64_t last_index = index_of(*page);
        return Entries{std::move(page->body), last_index};
    }

    std::uint64_t copy_state(const std::string& path) override {
        return index_of(auctions_.require("/backup/state", path));
    }

    void copy_events(const std::string& path, std::uint64_t through) override {
        auctions_.copy_file("/backup/events", path,
                            [&] { return files_.copy_events(path, log_id_, through); });
    }

    std::optional<std::set<Digest>> list_images() override {
        std::set<Digest> named;
        std::optional<std::uint64_t> next = 0;
        while (next) {
            const auto answer =
                auctions_.require("/images?level=linearizable&after=" + std::to_string(*next));
            const auto page = parse_json(answer.body);
            for (const std::string hash : page.at("images")) {
                named.insert(digest_from_hex(hash).value());
            }
            const auto& position = page.at("next");
            next = position.is_null() ? std::nullopt : std::optional(position.get<std::uint64_t>());
        }
        return named;
    }

    std::optional<std::string> find_image(const Digest& sha256) override {
        return auctions_.find_image(sha256);
    }

    void report_backup() override { auctions_.report_backup(); }
    std::string drop_log(std::uint64_t through) override { return auctions_.drop_log(through); }

  private:
    const DataFiles files_;
    std::string log_id_;
    ClusterAccess access_;
    BackedUpService auctions_;
    BackedUpService accounts_;
    BackedUpService history_;
};

}  // namespace

std::unique_ptr<BackupOrigin> running_services(const BackupSource& source, const DataFiles& files) {
    return std::make_unique<RunningServices>(source, files);
}

}  // namespace gavel
