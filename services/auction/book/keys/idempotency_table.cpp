#include "services/auction/book/keys/idempotency_table.h"

#include <algorithm>

#include "services/auction/book/format/encoding.h"

namespace gavel::auction {
namespace {

std::string name_of(const IdempotencyKey& key) {
    return key.scope + '\0' + key.key;
}

// The outcome for a known key: the first one, unless it comes with another request.
template <class Entry>
Outcome outcome_of(const Entry& entry, std::uint64_t fingerprint) {
    if (entry.fingerprint == fingerprint) return entry.outcome;
    return {.index = entry.outcome.index, .code = OutcomeCode::key_reused};
}

}  // namespace

std::optional<Outcome> IdempotencyTable::find(const IdempotencyKey& key) const {
    const auto found = entries_.find(name_of(key));
    if (found == entries_.end()) return std::nullopt;
    return outcome_of(found->second, key.fingerprint);
}

void IdempotencyTable::evict(std::int64_t now_us) {
    while (!oldest_first_.empty()) {
        const auto oldest = entries_.find(oldest_first_.front());
        if (oldest->second.time_us + limits::idempotency_keep_us > now_us) return;
        entries_.erase(oldest);
        oldest_first_.pop_front();
    }
}

void IdempotencyTable::remember(const IdempotencyKey& key, const Outcome& outcome,
                                std::int64_t now_us) {
    const std::string name = name_of(key);
    entries_.emplace(name, Entry{key.fingerprint, now_us, outcome});
    oldest_first_.push_back(name);
}

void IdempotencyTable::write(Encoder& out) const {
    out.list(oldest_first_, [&](const auto& name) { out(name, entries_.at(name)); });
}

void IdempotencyTable::read(Decoder& in) {
    in.list(oldest_first_, [&](auto& name) {
        in(name);
        in.require(entries_.emplace(name, in.next<Entry>()).second,
                   "an idempotency key occurs twice");
    });
}

std::optional<Outcome> SessionTable::find(const SessionKey& key) const {
    const auto session = sessions_.find(key.session);
    if (session == sessions_.end()) return std::nullopt;
    if (key.serial < session->second.low) return Outcome{.code = OutcomeCode::session_expired};
    const auto entry = session->second.entries.find(key.serial);
    if (entry == session->second.entries.end()) return std::nullopt;
    return outcome_of(entry->second, key.fingerprint);
}

bool SessionTable::make_room(const SessionKey& key, std::int64_t now_us) {
    auto found = sessions_.find(key.session);
    if (found == sessions_.end()) {
        if (sessions_.size() >= limits::max_sessions) {
            std::erase_if(sessions_, [now_us](const auto& session) {
                return session.second.last_us + limits::session_keep_us <= now_us;
            });
        }
        if (sessions_.size() >= limits::max_sessions) return false;
        found = sessions_.try_emplace(key.session).first;
    }
    Session& session = found->second;
    session.last_us = now_us;
    session.low = std::max(session.low, std::min(key.low, key.serial));
    session.entries.erase(session.entries.begin(), session.entries.lower_bound(session.low));
    return session.entries.size() < limits::max_session_outcomes;
}

void SessionTable::remember(const SessionKey& key, const Outcome& outcome) {
    sessions_.at(key.session).entries.emplace(key.serial, Entry{key.fingerprint, outcome});
}

}  // namespace gavel::auction
