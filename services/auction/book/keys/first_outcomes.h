#pragma once

#include <cstdint>
#include <optional>

#include "services/auction/book/command.h"
#include "services/auction/book/keys/idempotency_table.h"
#include "services/auction/book/keys/key_table.h"

namespace gavel::auction {

// The first outcome of each command with a key, in the table for its kind of key. Part of the book,
// whose snapshots store the three tables separately. Not thread-safe.
struct FirstOutcomes {
    KeyTable keys;
    IdempotencyTable older_keys;  // of commands before Command::rules_with_packing
    SessionTable sessions;

    // Nothing if the command has no key, or one that is new or has left the book.
    std::optional<Outcome> find(const Command& command, std::int64_t now_us) const;
    // The outcome as it is stored: see restored_outcome().
    std::optional<Outcome> find(const IdempotencyKey& key, std::int64_t now_us) const;

    // False if the command has a key, and its table is full. REQUIRES: find() returns nothing
    bool make_room(const Command& command, std::int64_t now_us);
    // Ignores a command without a key. REQUIRES for a session's key: make_room() returned true
    void remember(const Command& command, const Outcome& outcome, std::int64_t now_us);
    void evict(std::int64_t now_us);
};

}  // namespace gavel::auction
