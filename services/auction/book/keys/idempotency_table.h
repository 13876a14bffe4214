#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// Remembers the first outcome of the idempotency keys of commands before format 19 for a day of log
// time; KeyTable has the later ones. Part of the book. Not thread-safe.
class IdempotencyTable {
  public:
    // The first outcome of the key; `key_reused` when the key came with another request. Nothing
    // when the key is new.
    std::optional<Outcome> find(const IdempotencyKey& key) const;

    // Forgets keys older than limits::idempotency_keep_us.
    void evict(std::int64_t now_us);
    bool full() const { return entries_.size() >= limits::max_idempotency_keys; }
    void remember(const IdempotencyKey& key, const Outcome& outcome, std::int64_t now_us);

    std::size_t size() const { return entries_.size(); }

    void write(Encoder& out) const;
    void read(Decoder& in);

  private:
    struct Entry {
        std::uint64_t fingerprint = 0;
        std::int64_t time_us = 0;
        Outcome outcome;
        friend void fields(Is<Entry> auto& entry, auto& codec) {
            codec(entry.fingerprint, entry.time_us, entry.outcome);
        }
    };

    std::unordered_map<std::string, Entry> entries_;  // by scope, NUL, key
    std::deque<std::string> oldest_first_;
};

// Remembers the first outcome of every request of a session until its gateway has the answer: a
// window of serials, where IdempotencyTable keeps each key for a day (Ongaro's thesis, section
// 6.3). A session begins with its first command. Part of the book. Not thread-safe.
class SessionTable {
  public:
    // The first outcome of the serial; `key_reused` when the serial came with another request,
    // `session_expired` when it is below the window. Nothing when it is new.
    std::optional<Outcome> find(const SessionKey& key) const;

    // Moves the session's window to `key.low`. Returns false when there is no room for another
    // outcome: a session has at most limits::max_session_outcomes, and there are at most
    // limits::max_sessions. At that limit, a new session replaces those without a command for
    // limits::session_keep_us. REQUIRES: find(key) returns nothing.
    bool make_room(const SessionKey& key, std::int64_t now_us);
    // REQUIRES: make_room(key, now_us) returned true.
    void remember(const SessionKey& key, const Outcome& outcome);

    std::size_t size() const { return sessions_.size(); }

    friend void fields(Is<SessionTable> auto& table, auto& codec) { codec(table.sessions_); }

  private:
    struct Entry {
        std::uint64_t fingerprint = 0;
        Outcome outcome;
        friend void fields(Is<Entry> auto& entry, auto& codec) {
            codec(entry.fingerprint, entry.outcome);
        }
    };
    struct Session {
        std::uint64_t low = 0;
        std::int64_t last_us = 0;                // log time of its last command
        std::map<std::uint64_t, Entry> entries;  // by serial, each at or above `low`
        friend void fields(Is<Session> auto& session, auto& codec) {
            codec(session.low, session.last_us, session.entries);
            codec.require(session.entries.empty() || session.entries.begin()->first >= session.low,
                          "a session has a serial below its lowest");
        }
    };

    std::map<std::uint64_t, Session> sessions_;
};

}  // namespace gavel::auction
