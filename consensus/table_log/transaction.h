#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "common/base/bytes.h"

namespace gavel::table_log {

using Index = std::uint64_t;
using Epoch = std::uint64_t;  // one period of ownership

// The place of an entry. The index 0 is the place before the first entry.
struct Position {
    Index index = 0;
    Epoch epoch = 0;
    friend bool operator==(const Position&, const Position&) = default;
};

struct Entry {
    Index index = 0;
    Epoch epoch = 0;
    Payload record;  // empty in the first entry of an epoch
};

// A process that uses the log, from its start to its end.
struct Process {
    std::string name;  // random, so that a restarted process has another one
    std::string url;   // at which the others reach it
    friend bool operator==(const Process&, const Process&) = default;
};

struct Owner {
    Epoch epoch = 0;  // 0: the log has had no owner
    Process process;
};

// A process that has used the database within the last minute.
struct Member {
    std::uint64_t id = 0;
    Process process;
    std::string seen;  // changes whenever the process has written that it is there
};

// ---- Transactions ------------------------------------------------------------------------------
// A process has one transaction under way at a time.

// Adds rows behind an existing one. Their primary key is the index, so of two processes that add an
// entry with the same index only one succeeds.
struct Insert {
    Position after;
    Epoch epoch = 0;
    std::vector<Payload> records;
    bool begins_epoch = false;  // the process becomes the owner
};

// Reads the entries after a position, the owner and the members.
struct Read {
    Position after;
    // Also writes that this process is there. A read that returns entries writes this in any case:
    // with synchronous replication, an entry that one transaction has read is safe from a failover
    // only when a later one is committed.
    bool writes = false;
    bool joins = false;         // this process is not among the members yet
    std::uint64_t forgets = 0;  // the id of a lost member that is removed; 0: none
};

// Removes this process from the members.
struct Leave {};

using Transaction = std::variant<Insert, Read, Leave>;

struct Page {
    std::vector<Entry> entries;
    bool is_last = true;  // there were no further entries
    Owner owner;          // read after the entries
    std::vector<Member> members;
    std::vector<Member> lost_members = {};  // they have not written for longer, and have not left
};

// What is known about a transaction after it.
struct Result {
    enum class Outcome : std::uint8_t {
        committed,
        conflict,  // not committed: an entry with one of the indexes exists
        gone,      // not committed: there is no entry at `after`
        unknown,   // the connection or the database failed: it may be committed, or will be
    };
    Outcome outcome = Outcome::unknown;
    Page page;  // of a committed Read
};

}  // namespace gavel::table_log
