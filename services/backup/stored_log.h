#pragma once

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>

#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "services/auction/book/auction_book.h"

namespace gavel {

class Host;

// Commands that use an auction log on disk without its server. `log` is a value of AUCTION_LOG or a
// path; `file_path` may be "-" for standard input or output. Reading works while the server runs,
// and includes everything that was acknowledged before. All functions throw std::runtime_error with
// a sentence that says what to do.

// The value of AUCTION_LOG names a database server.
bool is_postgres_url(const std::string& log);

// The schema `gavel` of this database is not empty.
bool has_gavel_tables(const std::string& url);

// A SHA-256 in hex. Equal books at equal indexes have equal ones.
std::string book_sha256(const auction::AuctionBook& book);

// Applies the stored entries, checks the hash of each, and prints the resulting book as one JSON
// object: the log's id, its number of entries, the SHA-256 of the book, and the auctions as the API
// returns them.
void print_replay(const std::string& log, std::ostream& out);

// The log's id, if its house has no sale, never had a lot, and has no account but its first
// operator's.
std::optional<std::string> id_of_unused_log(const std::string& log);

// Writes the log as JSON Lines to a new file of mode 0600, secrets included: a header, then
// {"index", "record", "hash"} in hex for each entry. `hash` continues the chain of the log
// (services/auction/proofs/hash_chain.h). The header's `people` has the records of people in hex.
// If the log begins with a snapshot, further lines have the events before it (early_events.h): the
// index 0, and an empty record in the last one. Returns the number of entries.
std::size_t export_log(const std::string& log, const std::string& file_path);

// Writes the proofs of all auctions (docs/api/proofs.md) to a new file, except those with
// bids that are still secret. Returns the number of auctions.
std::size_t export_public(const std::string& log, const std::string& file_path);

// Creates the log of the first node of a new Raft group. Until finish() no server can use it.
class LogWriter {
  public:
    // `peers`: RAFT_PEERS, or empty for a single machine. Each of them gets a new disk id, so no
    // node of an earlier group can take part. The file must not exist.
    LogWriter(Host& host, const std::string& path,
              const std::map<raft::NodeId, std::string>& peers = {});
    ~LogWriter();
    LogWriter(const LogWriter&) = delete;
    LogWriter& operator=(const LogWriter&) = delete;

    // The state that replaces the entries up to `index`, before the first add().
    void begin_with(std::uint64_t index, std::string state);
    // The next entry; its record is empty in an entry of Raft itself.
    void add(std::string record);
    // The state after the entries so far. They stay in the log.
    void add_snapshot(std::string state);
    // Durable on return, in the file alone, which is closed.
    void finish(const std::string& log_id);

  private:
    void create(Host& host, const std::map<raft::NodeId, std::string>& peers);
    raft::SnapshotMeta describe_snapshot(const std::string& state) const;
    void save();
    void require(raft::RaftStorage::Result result) const;
    // Removes the file unless it is finished.
    void close();

    const std::string path_;
    std::optional<raft::SqliteRaftStorage> storage_;
    raft::NodeIdentity identity_;
    raft::Membership members_;
    raft::PersistBatch batch_;
    std::size_t batch_bytes_ = 0;
    std::uint64_t last_index_ = 0;
    bool is_finished_ = false;
};

// Creates a log with the id, entries and hashes of an export, and stores its people beside it.
// If the house `waits`, a further entry begins a generation and the wait, as after a restore.
// Names the line of a damaged export, and leaves no log then. Returns the number of its entries.
std::size_t import_log(const std::string& file_path, const std::string& log, bool waits);

}  // namespace gavel
