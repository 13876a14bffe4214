#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "consensus/table_log/driver/log_database.h"
#include "tests/simulation/server/event_queue.h"

namespace gavel::table_log {

// A model of a database server with synchronous replication, as the log in a table sees it.
//
// A connection can break at every point of a transaction: before it arrives, while it still runs
// and is committed later or not, and after its commit. A transaction whose connection breaks while
// it waits for the replication is committed and visible, but a failover loses it, unless a later
// transaction was replicated.
class SimDatabase {
  public:
    // Returns whether a machine reaches the database now.
    using Reaches = std::function<bool()>;

    explicit SimDatabase(server_simulation::EventQueue& queue) : queue_(queue) {}

    // A connection of one process. `machine` is its name.
    std::shared_ptr<LogDatabase> connect(const std::string& machine, Reaches reaches);

    // With the times at which they were added.
    std::map<Digest, std::pair<AttachmentTable::Row, std::int64_t>> attachments;

    // ---- faults
    double loss = 0;  // the probability that a connection breaks during a transaction
    bool is_down = false;
    bool is_isolated = false;  // from its standby: it answers reads, but no commit is replicated
    std::int64_t commit_us = 500;
    void fail_over();  // ends the two faults above

  private:
    class Connection;
    // Its client has lost the connection.
    struct Late {
        Transaction transaction;
        Process process;
        bool has_rows = false;  // they are inserted, but not committed
    };

    Result run(const Transaction& transaction, const Process& process);
    Result execute(const Transaction& transaction, const Process& process, bool is_replicated);
    Result::Outcome insert(const Insert& batch, const Process& process);
    Page read(const Read& read, const Process& process);
    void run_late(bool is_awaited);
    void commit(bool is_replicated);

    struct Contents {
        std::vector<Entry> entries;  // entry 1 comes first
        std::vector<Owner> owners;
        std::map<std::uint64_t, std::pair<Position, std::string>> snapshots;
    };

    server_simulation::EventQueue& queue_;
    std::string log_id_;
    Contents contents_;
    std::size_t replicated_entries_ = 0;
    std::map<std::string, Member> members_;        // by URL
    std::map<std::string, std::int64_t> seen_us_;  // likewise
    std::uint64_t last_member_ = 0;
    std::uint64_t beats_ = 0;
    std::size_t writes_ = 0;  // committed transactions that have written
    std::deque<Late> late_;
};

}  // namespace gavel::table_log
