#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/attachments/record_store.h"

namespace gavel::auction {

// The first eight bytes of a SHA-256.
using ShortHash = std::uint64_t;
inline ShortHash short_hash_of(const Digest& sha256) {
    ShortHash beginning = 0;
    std::memcpy(&beginning, sha256.data(), sizeof beginning);
    return beginning;
}
// The lowest hash with this beginning.
Digest first_hash_with(ShortHash beginning);

// The records of people in memory, by their SHA-256. There is one for each person, so to save
// memory only the first bytes of a hash are kept. A lookup hashes each candidate to compare the
// rest.
class HeldRecords {
  public:
    class Record {
      public:
        Record(std::string_view bytes, RecordStore::Slot slot);

        std::string_view bytes() const { return {bytes_.get(), size_}; }
        RecordStore::Slot slot() const { return slot_; }
        // Whether the book refers to this record. Attachments maintains the flag.
        bool is_named() const { return is_named_; }
        void set_named() const { is_named_ = true; }

      private:
        std::unique_ptr<char[]> bytes_;
        std::uint32_t slot_;  // free slots are used again, so there are about as many as people
        std::uint32_t size_ : 31;
        mutable bool is_named_ : 1 = false;
    };

    std::size_t size() const { return records_.size(); }
    // Null if it is not here.
    const Record* find(const Digest& sha256) const;
    bool contains(const Digest& sha256) const { return find(sha256) != nullptr; }
    std::vector<Digest> hashes_with(ShortHash beginning) const;
    void each(const std::function<void(const Digest& sha256, std::string_view bytes)>& visit) const;

    // False if it is here already. REQUIRES: the hash is right
    bool add(const Digest& sha256, std::string_view bytes, RecordStore::Slot slot);
    // Returns its slot, if it was here.
    std::optional<RecordStore::Slot> erase(const Digest& sha256);

  private:
    using Table = std::unordered_multimap<ShortHash, Record>;
    Table::const_iterator place_of(const Digest& sha256) const;

    Table records_;
};

}  // namespace gavel::auction
