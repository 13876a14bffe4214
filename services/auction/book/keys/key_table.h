#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/keys/key_index.h"

namespace gavel::auction {

// Remembers the first outcome of every idempotency key for a day of log time. Part of the book: the
// same log gives the same table. Not thread-safe, nor are its const functions.
//
// Only the newest keys are here. When they fill a batch, it leaves the book for the archive, and a
// KeyIndex keeps five bytes of each key's hash. So the book can tell without reading the disk that
// a key is new, or which batch may contain it. Then the log's owner reads that batch, and either
// responds with the first outcome, or appends the command with Command::searched_batches.
class KeyTable {
  public:
    struct Batch {
        std::uint64_t number = 0;  // from 0
        std::string state;
    };

    // Half of a SHA-256, so that nobody can craft a key that collides with another sender's.
    static KeyHash hash(const IdempotencyKey& key);

    // The first outcome of one of the newest keys; `key_reused` when it came with another request.
    std::optional<Outcome> find(const IdempotencyKey& key, std::int64_t now_us) const;
    // The same for the keys in a Batch::state. Throws MalformedBytes.
    static std::optional<Outcome> find_in(std::string_view state, const IdempotencyKey& key,
                                          std::int64_t now_us);
    // Returns the number of the oldest batch that was still needed when the batch `state` was
    // archived. All keys of earlier batches had expired by then. Throws MalformedBytes.
    static std::uint64_t first_needed_beside(std::string_view state);

    // The batches from the number `first` on that may have the key. With 100 million stored keys,
    // one new key in 10,000 is a false match.
    std::vector<std::uint64_t> batches_with(const IdempotencyKey& key, std::uint64_t first) const;
    // The batches from first_batch() to the one before end_batch() have keys of the last day.
    std::uint64_t first_batch() const { return index_.first(); }
    std::uint64_t end_batch() const { return index_.end(); }

    // Forgets keys older than limits::idempotency_keep_us.
    void evict(std::int64_t now_us);
    bool full() const { return index_.full(); }
    void remember(const IdempotencyKey& key, const Outcome& outcome, std::int64_t now_us);
    // Removes the newest keys and returns them as a batch, once there are at least `keys` of them
    // or they take limits::key_batch_bytes.
    std::optional<Batch> take_batch(std::size_t keys);

    bool operator==(const KeyTable& other) const {
        return entries_ == other.entries_ && index_ == other.index_;
    }
    friend void fields(Is<KeyTable> auto& table, auto& codec) {
        codec(table.index_, table.entries_);
        if constexpr (std::remove_reference_t<decltype(codec)>::reads) table.find_places();
    }

  private:
    struct FirstBytes {
        std::size_t operator()(const KeyHash& hash) const { return hash[0]; }
    };

    const KeyHash& hash_of(const IdempotencyKey& key) const;
    void find_places();
    void clear_entries();

    std::string entries_;                                          // the newest keys, oldest first
    std::unordered_map<KeyHash, std::size_t, FirstBytes> places_;  // in entries_
    std::vector<KeyHash> hashes_;                                  // in the order of entries_
    std::int64_t last_us_ = 0;                                     // of the newest entry
    KeyIndex index_;
    // Caches the last hash, because a command's key is looked up several times.
    mutable IdempotencyKey hashed_key_;
    mutable std::optional<KeyHash> last_hash_;
};

}  // namespace gavel::auction
