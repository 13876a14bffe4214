#include "services/auction/book/keys/key_table.h"

#include <cstring>
#include <utility>

#include "common/base/crypto.h"
#include "services/auction/book/format/encoding.h"
#include "services/contract/limits.h"

// On disk, a batch consists of its version, the number of the oldest batch that is still needed,
// and its entries.
namespace gavel::auction {
namespace {

constexpr std::uint8_t key_batch_version = Command::rules_with_packing;

struct KeyEntry {
    KeyHash hash{};
    std::uint64_t fingerprint = 0;
    std::int64_t time_us = 0;
    Outcome outcome;

    friend void fields(Is<KeyEntry> auto& entry, auto& codec) {
        codec(entry.hash[0], entry.hash[1], entry.fingerprint, entry.time_us, entry.outcome);
        require_time(entry.time_us, codec);
    }

    std::optional<Outcome> outcome_for(const IdempotencyKey& key, std::int64_t now_us) const {
        if (time_us + limits::idempotency_keep_us <= now_us) return std::nullopt;
        if (fingerprint == key.fingerprint) return outcome;
        return Outcome{.index = outcome.index, .code = OutcomeCode::key_reused};
    }
};

Decoder entries_in(std::string_view bytes) {
    Decoder in(bytes);
    in.version = key_batch_version;
    return in;
}

std::uint64_t read_batch_head(Decoder& in) {
    in.require(in.u8() == key_batch_version, "a batch of keys has an unknown layout");
    return in.u64();
}

}  // namespace

KeyHash KeyTable::hash(const IdempotencyKey& key) {
    constexpr char between = '\0';
    const Digest digest = sha256_of({key.scope, std::string_view(&between, 1), key.key});
    KeyHash half{};
    std::memcpy(half.data(), digest.data(), sizeof half);
    return half;
}

const KeyHash& KeyTable::hash_of(const IdempotencyKey& key) const {
    if (key.hash) return *key.hash;
    if (!last_hash_ || key.key != hashed_key_.key || key.scope != hashed_key_.scope) {
        hashed_key_ = key;
        last_hash_ = hash(key);
    }
    return *last_hash_;
}

std::optional<Outcome> KeyTable::find(const IdempotencyKey& key, std::int64_t now_us) const {
    if (places_.empty()) return std::nullopt;
    const auto found = places_.find(hash_of(key));
    if (found == places_.end()) return std::nullopt;
    Decoder in = entries_in(std::string_view(entries_).substr(found->second));
    return in.next<KeyEntry>().outcome_for(key, now_us);
}

std::optional<Outcome> KeyTable::find_in(std::string_view state, const IdempotencyKey& key,
                                         std::int64_t now_us) {
    const KeyHash wanted = hash(key);
    Decoder in = entries_in(state);
    read_batch_head(in);
    while (!in.at_end()) {
        const auto entry = in.next<KeyEntry>();
        if (entry.hash != wanted) continue;
        if (auto outcome = entry.outcome_for(key, now_us)) return outcome;
    }
    return std::nullopt;
}

std::uint64_t KeyTable::first_needed_beside(std::string_view state) {
    Decoder in = entries_in(state);
    return read_batch_head(in);
}

std::vector<std::uint64_t> KeyTable::batches_with(const IdempotencyKey& key,
                                                  std::uint64_t first) const {
    if (std::max(first, index_.first()) >= index_.end()) return {};
    return index_.batches_with(hash_of(key), first);
}

void KeyTable::evict(std::int64_t now_us) {
    index_.evict(now_us - limits::idempotency_keep_us);
    if (!entries_.empty() && last_us_ + limits::idempotency_keep_us <= now_us) clear_entries();
}

void KeyTable::remember(const IdempotencyKey& key, const Outcome& outcome, std::int64_t now_us) {
    const KeyEntry entry{hash_of(key), key.fingerprint, now_us, outcome};
    places_.insert_or_assign(entry.hash, entries_.size());
    hashes_.push_back(entry.hash);
    Encoder out(key_batch_version, std::move(entries_));
    out(entry);
    entries_ = out.take();
    last_us_ = now_us;
}

std::optional<KeyTable::Batch> KeyTable::take_batch(std::size_t keys) {
    const bool is_due = places_.size() >= keys || entries_.size() >= limits::key_batch_bytes;
    if (!is_due || index_.full()) return std::nullopt;
    Encoder out(key_batch_version);
    out(out.version, index_.first());
    out.raw(entries_);
    Batch batch{index_.end(), out.take()};
    index_.add(hashes_, last_us_);
    clear_entries();
    return batch;
}

void KeyTable::find_places() {
    for (Decoder in = entries_in(entries_); !in.at_end();) {
        const std::size_t place = entries_.size() - in.bytes_left();
        const auto entry = in.next<KeyEntry>();
        places_.insert_or_assign(entry.hash, place);
        hashes_.push_back(entry.hash);
        last_us_ = entry.time_us;
    }
}

void KeyTable::clear_entries() {
    entries_.clear();
    places_.clear();
    hashes_.clear();
}

}  // namespace gavel::auction
