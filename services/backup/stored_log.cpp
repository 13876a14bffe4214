#include "services/backup/stored_log.h"

#include <fcntl.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <optional>
#include <stdexcept>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/host/linux_host.h"
#include "common/log/command_log.h"
#include "common/postgres/connection_string.h"
#include "common/runtime/file_descriptor.h"
#include "common/storage/files.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "consensus/table_log/driver/postgres_database.h"
#include "services/auction/house/archive.h"
#include "services/auction/house/live_book.h"
#include "services/auction/lot_json/public_auction.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/auction/proofs/proof.h"
#include "services/backup/backup_folder.h"
#include "services/backup/early_events.h"
#include "services/backup/restored_log.h"
#include "services/backup/stored_people.h"
#include "services/contract/limits.h"
#include "services/importers/release_0_1/log.h"

namespace gavel {
namespace {

using auction::HashChain;
using nlohmann::json;

constexpr std::size_t auctions_at_once = 1'000;
constexpr std::size_t written_batch_entries = 10'000;
constexpr std::size_t written_batch_bytes = 16 * 1024 * 1024;
constexpr raft::Term written_term = 1;

std::string path_of(const std::string& log) {
    constexpr std::string_view sqlite = "sqlite:";
    if (log.starts_with(sqlite)) return log.substr(sqlite.size());
    // A mistyped connection string must not become the name of a file.
    const bool is_valid = is_postgres_url(log) || !may_have_password(log) || log.starts_with('/') ||
                          database_exists(log);
    if (is_valid) return log;
    throw std::runtime_error("LOG must be PATH, sqlite:PATH or postgresql://…");
}

std::string people_beside(const std::string& log) {
    return std::filesystem::path(path_of(log)).replace_filename("people.db").string();
}

PeopleRecords people_of_log(const std::string& log) {
    if (!is_postgres_url(log)) return read_people(people_beside(log));
    try {
        return read_people(table_log::PostgresDatabase(log).attachments());
    } catch (const PostgresError& error) {
        if (!error.is_missing()) throw;
        return {};  // the tables are those of release 0.2
    }
}

[[noreturn]] void refuse_damaged(const std::string& path, const std::string& damage) {
    throw std::runtime_error(path + ": " + damage + "; restore the data folder from a backup");
}

// Reads the log of a Raft node, and that of a single machine of release 0.1.
class StoredLog {
  public:
    explicit StoredLog(const std::string& log) : path_(path_of(log)) {
        if (is_postgres_url(log)) {
            database_ = std::make_unique<table_log::PostgresDatabase>(log);
            const auto contents = database_->open("");
            id_ = contents.log_id;
            last_index_ = contents.last.index;
            return;
        }
        if (release_0_1::is_log(path_)) {
            older_file_.emplace(path_, Database::Mode::read_only);
            older_.emplace(*older_file_);
            id_ = older_->id();
            last_index_ = older_->last_index();
            return;
        }
        id_ = raft::stored_cluster_id(path_);
        if (id_.empty()) throw std::runtime_error(path_ + ": no server has used this log yet");
        const auto [first, last] = raft::SqliteRaftStorage::stored_entries(path_);
        last_index_ = last;
        if (first == 1) return;
        auto snapshot = raft::SqliteRaftStorage::read_newest_snapshot(path_);
        if (!snapshot) refuse_damaged(path_, "the snapshot before its first entry is missing");
        start_ = {snapshot->first.last.index, std::move(snapshot->second)};
    }

    const std::string& id() const { return id_; }
    std::uint64_t last_index() const { return last_index_; }
    // The snapshot that replaces the first entries, if the log no longer has them.
    const std::optional<CommandLog::Snapshot>& start() const { return start_; }

    // Checks every stored entry after start() and passes it to `visit`, in order.
    void read(const CommandLog::Visit& visit) const {
        if (database_) return database_->read(1, last_index_, visit);
        if (older_) return older_->read(visit);
        const std::uint64_t first = start_ ? start_->index + 1 : 1;
        raft::SqliteRaftStorage::read_entries(
            path_, first, last_index_, [&](const raft::Entry& entry) {
                const bool is_command = entry.kind == raft::EntryKind::command;
                visit({entry.index, entry.term, is_command ? entry.payload : Payload()});
            });
    }

    struct Replayed {
        auction::AuctionBook book;
        // A temporary file, since the auctions of years may not fit into the memory.
        std::unique_ptr<Database> archive = std::make_unique<Database>("");

        // In order of creation.
        void each_auction(const std::function<void(const auction::Auction&)>& visit) const {
            auction::Archive left(*archive);
            auto next = book.auctions().begin();
            const auto visit_before = [&](std::uint64_t number) {
                for (; next != book.auctions().end() && (*next)->number < number; ++next) {
                    visit(**next);
                }
            };
            for (std::uint64_t after = 0;;) {
                const auto page = left.created_after(after, std::nullopt, auctions_at_once);
                if (page.empty()) break;
                for (const auto& one : page) {
                    const auction::Auction auction = auction::read_auction(one.state);
                    after = auction.number;
                    visit_before(after);
                    if (book.find(one.id) == nullptr) visit(auction);  // else it was recalled
                }
            }
            visit_before(~0ULL);
        }
    };
    Replayed replay() const {
        Replayed replayed;
        auction::Archive archive(*replayed.archive);
        Transaction transaction(*replayed.archive);
        if (start_) {
            replayed.book = auction::read_snapshot(start_->state);
            if (replayed.book.some_have_left()) add_archived_before_start(archive);
        }
        read([&](const LogEntry& entry) { archive.add(auction::replay(replayed.book, entry)); });
        transaction.commit();
        return replayed;
    }

  private:
    // Adds the auctions that had left the book at start(), which does not have them.
    void add_archived_before_start(auction::Archive& archive) const {
        const std::string path = path_ + ".events";
        if (!database_exists(path)) {
            throw std::runtime_error(path_ + " lacks its first entries, and " + path +
                                     ", which has their auctions, is missing");
        }
        Database database(path, Database::Mode::read_only);
        auction::Archive stored(database);
        for (std::uint64_t after = 0;;) {
            const auto page = stored.left_between(after, start_->index, limits::archive_page_bytes);
            if (page.empty()) return;
            archive.add(page);
            after = page.back().left_at;
        }
    }

    std::string path_;
    std::unique_ptr<table_log::PostgresDatabase> database_;  // null for a file
    std::optional<Database> older_file_;
    std::optional<release_0_1::Log> older_;
    std::string id_;
    std::uint64_t last_index_ = 0;
    std::optional<CommandLog::Snapshot> start_;
};

constexpr const char* standard_stream = "-";

// A new file, or standard output.
class Output {
  public:
    // Throws if the file exists.
    explicit Output(const std::string& path)
        : path_(path), stream_(path == standard_stream ? std::cout : file_) {
        if (path == standard_stream) return;
        const FileDescriptor made(
            ::open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600));
        if (!made.valid()) throw std::runtime_error("cannot create " + path + "; does it exist?");
        file_.open(path, std::ios::binary | std::ios::app);
    }

    std::ostream& stream() { return stream_; }

    void finish() {
        stream_.flush();
        if (!stream_) throw std::runtime_error("cannot write " + path_ + "; is the disk full?");
    }

  private:
    std::string path_;
    std::ofstream file_;
    std::ostream& stream_;
};

// Reads an export and checks the hash of each line.
class ExportReader {
  public:
    // `path` may be standard_stream.
    explicit ExportReader(const std::string& path)
        : path_(path), in_(path == standard_stream ? std::cin : file_) {
        if (path != standard_stream) file_.open(path, std::ios::binary);
        const json header = next();
        if (header.value("gavel", "") != "export" || header.value("version", 0) > 2) {
            refuse("this is not a complete export that this version can read");
        }
        log_id_ = header.value("log_id", "");
        entries_ = header.value("entries", std::uint64_t{0});
        start_ = header.value("start", std::uint64_t{0});
        has_early_events_ = header.value("early_events", false);
        for (const auto& hex : header.value("people", json::array())) {
            const auto record = hex.is_string() ? from_hex(hex.get<std::string>()) : std::nullopt;
            if (!record) refuse("the record of a person is damaged");
            add_record(people_, *record);
        }
        hash_ = HashChain::start(log_id_);
    }

    const std::string& log_id() const { return log_id_; }
    // The index of the last entry.
    std::uint64_t entries() const { return entries_; }
    // The index of the snapshot that the export begins with; 0 if it has all entries.
    std::uint64_t start() const { return start_; }
    // Lines with the events before start() follow the entries.
    bool has_early_events() const { return has_early_events_; }
    const PeopleRecords& people() const { return people_; }

    // Returns the next record, which must have this index.
    std::string read(std::uint64_t index) {
        const json entry = next();
        if (entry.value("index", std::uint64_t{0}) != index) {
            refuse("entry " + std::to_string(index) + " is missing");
        }
        const auto record = from_hex(entry.value("record", ""));
        if (!record) refuse("the record is damaged");
        hash_ = HashChain::next(hash_, index, *record);
        if (to_hex(hash_) != entry.value("hash", "")) {
            refuse("entry " + std::to_string(index) + " was altered");
        }
        return *record;
    }

    void expect_end() {
        ++line_;
        std::string rest;
        if (std::getline(in_, rest)) refuse("there are more lines than were exported");
    }

  private:
    json next() {
        ++line_;
        std::string text;
        if (!std::getline(in_, text)) refuse("the file ends too early");
        auto object = try_parse_json(text);
        if (!object.is_object()) refuse("the line is not a JSON object");
        return object;
    }

    [[noreturn]] void refuse(const std::string& fault) const {
        throw std::runtime_error(path_ + " line " + std::to_string(line_) + ": " + fault);
    }

    std::string path_;
    std::ifstream file_;
    std::istream& in_;
    std::uint64_t line_ = 0;
    std::string log_id_;
    std::uint64_t entries_ = 0;
    std::uint64_t start_ = 0;
    bool has_early_events_ = false;
    PeopleRecords people_;
    std::string hash_;
};

// Also without the wait, saved cards must not be charged before it is known what the house has
// taken since the export. Otherwise such an import has exactly the entries of the export.
bool begins_generation(const ExportReader& reader, bool waits) {
    if (waits) return true;
    return std::any_of(reader.people().begin(), reader.people().end(), [](const auto& entry) {
        const std::string& record = entry.second;
        const json person =
            try_parse_json(record.substr(std::min(record.find('{'), record.size())));
        return person.is_object() && !person.value("cards", json::object()).empty();
    });
}

void import_to_database(ExportReader& reader, const std::string& url, bool waits) {
    if (reader.start() > 0) {
        throw std::runtime_error(
            "this export lacks the first entries, and a log in PostgreSQL needs all of them; "
            "import it into a file, or export a log that has them");
    }
    if (has_gavel_tables(url)) {
        throw std::runtime_error(
            "the database has the tables of a log already; this command creates a new log, so "
            "name an empty database");
    }
    table_log::PostgresDatabase database(url);
    std::uint64_t index = 0;
    database.import(reader.log_id(), [&]() -> std::optional<std::string> {
        if (index < reader.entries()) return reader.read(++index);
        if (index++ == reader.entries() && begins_generation(reader, waits)) {
            LinuxHost host;
            return record_of_new_generation(host, waits);
        }
        reader.expect_end();
        return std::nullopt;
    });
    store_people(database.attachments(), reader.people());
}

void import_to_file(ExportReader& reader, const std::string& path, bool waits) {
    LinuxHost host;
    LogWriter writer(host, path);
    if (reader.start() > 0) writer.begin_with(reader.start(), reader.read(reader.start()));
    for (std::uint64_t index = reader.start() + 1; index <= reader.entries(); ++index) {
        writer.add(reader.read(index));
    }
    if (begins_generation(reader, waits)) writer.add(record_of_new_generation(host, waits));
    const std::string events_path = path + ".events";
    std::optional<DraftDatabase> events;
    if (reader.start() > 0) {
        if (database_exists(events_path)) {
            throw std::runtime_error(events_path + " exists; this command creates a new log");
        }
        events.emplace(events_path + ".new");
        write_early_events(events->path(), reader.log_id(), reader.start(), [&reader] {
            std::string part = reader.read(0);
            return part.empty() ? std::nullopt : std::optional(std::move(part));
        });
    }
    reader.expect_end();
    store_people(people_beside(path), reader.people());
    if (events) rename_file(events->path(), events_path);
    writer.finish(reader.log_id());
}

}  // namespace

bool is_postgres_url(const std::string& log) {
    return log.starts_with("postgresql://") || log.starts_with("postgres://");
}

bool has_gavel_tables(const std::string& url) {
    const std::atomic<bool> never = false;
    PostgresConnection connection(url, never);
    const auto found = connection.run({{"SELECT 1 FROM pg_tables WHERE schemaname = 'gavel'"}});
    return found.front().size() > 0;
}

std::string book_sha256(const auction::AuctionBook& book) {
    return to_hex(HashChain::next({}, book.last_index(), book.serialize()));
}

void print_replay(const std::string& log, std::ostream& out) {
    const StoredLog stored(log);
    const auto replayed = stored.replay();
    const auction::AuctionBook& book = replayed.book;
    out << R"({"log_id":")" << stored.id() << R"(","entries":)" << stored.last_index()
        << R"(,"book_sha256":")" << book_sha256(book) << R"(","auctions":[)";
    const char* separator = "";
    replayed.each_auction([&](const auction::Auction& auction) {
        const auto document = auction::render(auction, book.public_clock());
        std::string text;
        document.append_json(text, document.current());
        out << separator << text;
        separator = ",";
    });
    out << "]}\n";
}

std::optional<std::string> id_of_unused_log(const std::string& log) {
    constexpr std::uint64_t max_entries = 10'000;  // a longer log counts as used without a replay
    const StoredLog stored(log);
    if (stored.last_index() > max_entries) return std::nullopt;
    const auto replayed = stored.replay();
    const auction::AuctionBook& book = replayed.book;
    const AccountNumber last = book.accounts().last();
    const bool has_people =
        last > 1 || (last == 1 && !book.accounts().find(1)->is_active_operator());
    if (has_people || book.created_count() > 0 || !book.sales().all().empty()) return std::nullopt;
    return stored.id();
}

std::size_t export_log(const std::string& log, const std::string& file_path) {
    // A record is stored before the entry that names it, and erased after the one that replaces it.
    PeopleRecords people = people_of_log(log);
    const StoredLog stored(log);
    people.merge(people_of_log(log));
    const std::uint64_t start = stored.start() ? stored.start()->index : 0;
    json header{{"gavel", "export"},
                {"version", 2},
                {"log_id", stored.id()},
                {"start", start},
                {"entries", stored.last_index()}};
    for (const auto& [sha256, record] : people) header["people"].push_back(to_hex(record));
    const std::string events_path = path_of(log) + ".events";
    const bool adds_events = start > 0 && has_early_events(events_path, stored.id(), start);
    if (adds_events) {
        header["early_events"] = true;
    } else if (start > 0) {
        std::cerr << "gavel: " << events_path << " lacks events before entry " << start
                  << ", so this export cannot be imported\n";
    }
    Output output(file_path);
    std::ostream& out = output.stream();
    out << header << "\n";
    std::string hash = HashChain::start(stored.id());
    const auto write = [&](std::uint64_t index, std::string_view record) {
        hash = HashChain::next(hash, index, record);
        out << R"({"index":)" << index << R"(,"record":")" << to_hex(record) << R"(","hash":")"
            << to_hex(hash) << "\"}\n";
    };
    if (stored.start()) write(start, stored.start()->state);
    stored.read([&](const LogEntry& entry) { write(entry.index, entry.record.view()); });
    if (adds_events) {
        read_early_events(events_path, start, [&](std::string_view part) { write(0, part); });
        write(0, "");
    }
    output.finish();
    return stored.last_index();
}

std::size_t export_public(const std::string& log, const std::string& file_path) {
    const StoredLog stored(log);
    Output output(file_path);
    std::ostream& out = output.stream();
    std::size_t count = 0;
    stored.replay().each_auction([&](const auction::Auction& auction) {
        if (!auction.journal.is_kept() || auction::hides_its_bids(auction)) return;
        out << auction::proof_of(auction, stored.id());
        ++count;
    });
    output.finish();
    return count;
}

LogWriter::LogWriter(Host& host, const std::string& path,
                     const std::map<raft::NodeId, std::string>& peers)
    : path_(path) {
    if (database_exists(path)) {
        throw std::runtime_error(path + " exists; this command creates a new log");
    }
    host.make_folder(std::filesystem::absolute(path).parent_path().string());
    try {
        create(host, peers);
    } catch (const StorageError&) {  // another error means that another process writes the file
        close();
        throw;
    }
}

LogWriter::~LogWriter() {
    close();
}

void LogWriter::create(Host& host, const std::map<raft::NodeId, std::string>& peers) {
    const std::map<raft::NodeId, std::string> alone{{1, ""}};
    const auto& [node_id, url] = *(peers.empty() ? alone : peers).begin();
    raft::SqliteRaftStorage::Options options;
    options.path = path_;
    storage_.emplace(options);
    identity_ = raft::load_identity(*storage_, std::nullopt, node_id,
                                    raft::canonical_peers(peers.empty() ? alone : peers),
                                    to_hex(host.random_bytes(raft::disk_id_bytes)));
    std::vector<raft::Member> members{
        {node_id, true, raft::MemberAddress{url, identity_.disk_id}.text()}};
    for (const auto& [peer, peer_url] : peers) {
        if (peer == node_id) continue;
        const std::string disk_id = to_hex(host.random_bytes(raft::disk_id_bytes));
        members.push_back({peer, true, raft::MemberAddress{peer_url, disk_id}.text()});
    }
    members_ = raft::Membership::of(std::move(members));
    storage_->begin_cluster(members_);
    batch_.hard_state = raft::HardState{written_term, node_id};
}

void LogWriter::close() {
    storage_.reset();
    if (!is_finished_) static_cast<void>(error_of([this] { remove_database(path_); }));
    static_cast<void>(error_of([this] { remove_database(path_ + ".lock"); }));
}

raft::SnapshotMeta LogWriter::describe_snapshot(const std::string& state) const {
    raft::SnapshotMeta meta;
    meta.last = {last_index_, written_term};
    meta.membership = members_;
    meta.size_bytes = state.size();
    meta.crc = raft::crc32(state);
    return meta;
}

void LogWriter::begin_with(std::uint64_t index, std::string state) {
    last_index_ = index;
    batch_.install = std::make_shared<const raft::SnapshotMeta>(describe_snapshot(state));
    batch_.chunks.push_back({0, std::move(state)});
    save();
}

void LogWriter::add_snapshot(std::string state) {
    save();
    const raft::SnapshotMeta meta = describe_snapshot(state);
    require(storage_->save_snapshot(meta, std::move(state)));
}

void LogWriter::add(std::string record) {
    const auto kind = record.empty() ? raft::EntryKind::no_op : raft::EntryKind::command;
    batch_bytes_ += record.size();
    batch_.entries.push_back({++last_index_, written_term, kind, Payload(std::move(record))});
    if (batch_.entries.size() >= written_batch_entries || batch_bytes_ >= written_batch_bytes) {
        save();
    }
}

void LogWriter::require(raft::RaftStorage::Result result) const {
    if (result == raft::RaftStorage::Result::durable) return;
    const bool is_full = result == raft::RaftStorage::Result::full;
    throw StorageError(is_full ? StorageError::Kind::full : StorageError::Kind::other,
                       "cannot write the log: " + storage_->reason());
}

void LogWriter::save() {
    batch_bytes_ = 0;
    require(storage_->save(std::exchange(batch_, {})));
    // A server compresses old entries in the background, which would take hours for a long log.
    while (const auto packed = storage_->pack_entries(last_index_)) {
        require(storage_->replace_entries(*packed));
    }
}

void LogWriter::finish(const std::string& log_id) {
    save();
    identity_.cluster_id = log_id;
    raft::store_identity(*storage_, identity_);
    storage_.reset();
    // The caller may rename the file. On a full disk a part of it stays in the write-ahead log.
    const bool is_whole =
        !database_exists(path_ + "-wal") && !error_of([this] { refuse_incomplete_copy(path_); });
    if (!is_whole) {
        throw StorageError(StorageError::Kind::full,
                           "cannot write the log: " + path_ + ": no space left on the device");
    }
    is_finished_ = true;
    close();  // after the caller's rename, no later start would look for the lock file
}

std::size_t import_log(const std::string& file_path, const std::string& log, bool waits) {
    ExportReader reader(file_path);
    if (reader.start() > 0 && !reader.has_early_events()) {
        throw std::runtime_error(file_path +
                                 " lacks the first entries; use gavel backup and gavel restore, or "
                                 "export a log that has them");
    }
    if (is_postgres_url(log)) {
        import_to_database(reader, log, waits);
    } else {
        import_to_file(reader, path_of(log), waits);
    }
    return reader.entries();
}

}  // namespace gavel
