#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <vector>

#include "common/base/bytes.h"
#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// Finds the batches on disk that may have an idempotency key (KeyTable), by 40 bits of its hash:
// its mark. Needs about ten bytes for each key. Part of the book. Not thread-safe.
class KeyIndex {
  public:
    static constexpr std::size_t mark_bytes = 5;

    // The numbers of the oldest batch, and of the next one.
    std::uint64_t first() const { return first_; }
    std::uint64_t end() const { return first_ + batches_.size(); }
    bool full() const { return batches_.size() >= limits::max_key_batches; }

    // Adds the next batch, whose newest key has this time. REQUIRES: !full()
    void add(const std::vector<KeyHash>& hashes, std::int64_t last_us);
    // Forgets the batches that have no key after this time.
    void evict(std::int64_t until_us);
    // The batches from the number `least` on that have the hash's mark, the oldest first.
    std::vector<std::uint64_t> batches_with(const KeyHash& hash, std::uint64_t least) const;

    bool operator==(const KeyIndex& other) const {
        return first_ == other.first_ && batches_ == other.batches_;
    }
    friend void fields(Is<KeyIndex> auto& index, auto& codec) {
        codec(index.first_, index.batches_);
        codec.require(
            index.first_ < INT64_MAX / 4 && index.batches_.size() <= limits::max_key_batches,
            "there are too many batches of keys");
        if constexpr (std::remove_reference_t<decltype(codec)>::reads) index.fill_buckets();
    }

  private:
    struct Batch {
        std::int64_t last_us = 0;
        Payload marks;  // immutable, so that one snapshot writes them for all later ones
        bool operator==(const Batch&) const = default;
        friend void fields(Is<Batch> auto& batch, auto& codec) {
            codec(batch.last_us, batch.marks);
            codec.require(batch.marks.size() % mark_bytes == 0, "a batch of keys ends in a mark");
        }
    };
    using Bucket = std::vector<std::uint32_t>;

    template <class Visit>
    static void each_mark(const Batch& batch, Visit visit);
    std::size_t place_of(std::uint32_t slot) const;
    void make_room(Bucket& bucket) const;
    void fill_buckets();

    std::uint64_t first_ = 0;
    std::vector<Batch> batches_;
    // An index for searching `batches_` quickly. It contains all of their marks, and may still
    // contain marks of evicted batches. Empty if there are no batches.
    std::vector<Bucket> buckets_;
};

}  // namespace gavel::auction
