#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/log/attachment_table.h"
#include "common/log/command_log.h"
#include "consensus/table_log/transaction.h"

namespace gavel::table_log {

// The tables of a log in a database. All functions block. All but run() throw std::runtime_error
// when the database is down or refuses a statement; the text says what to do.
class LogDatabase {
  public:
    struct Contents {
        std::string log_id;
        Position start;  // of the newest snapshot; 0 without one
        Position last;
        std::optional<CommandLog::Snapshot> snapshot;
        // The address from which this process reaches the database.
        std::string own_address;
    };

    virtual ~LogDatabase() = default;

    // Connects, and creates the tables if there are none. `new_log_id` is the id of a new log; with
    // "" it creates nothing, and reads no snapshot.
    virtual Contents open(const std::string& new_log_id) = 0;

    // Runs a transaction of this process. One thread at a time.
    virtual Result run(const Transaction& transaction, const Process& self) = 0;

    // ---- Any thread ----------------------------------------------------------------------------
    // The members that have written within the last two seconds. REQUIRES: open() has returned
    virtual std::vector<Member> recent_members() = 0;
    // Passes the entries from `first` to `last` to `visit`.
    virtual void read(Index first, Index last, const CommandLog::Visit& visit) = 0;
    virtual std::optional<CommandLog::Snapshot> read_snapshot() = 0;
    // Stores a snapshot, and deletes older ones.
    virtual void store_snapshot(Position position, const std::string& state) = 0;

    // Stores the public events of the entries after `after` and up to `through`, for analysts.
    // `events`: JSON objects with commas between. Does nothing unless all events up to `after` are
    // stored, and no later ones. Returns the index up to which they are stored then.
    virtual Index store_events(Index after, Index through, const std::string& events) = 0;

    // Stores private invoices and statements as they are after this entry, unless later ones are
    // stored. `parties`: JSON objects {invoice, statement} with commas between.
    virtual void store_ledgers(Index index, const std::string& parties) = 0;

    // The pictures and the records of people. REQUIRES: open() has returned
    virtual AttachmentTable& attachments() = 0;

    // Ends the transactions that are under way, and refuses new ones.
    virtual void interrupt() = 0;
};

}  // namespace gavel::table_log
