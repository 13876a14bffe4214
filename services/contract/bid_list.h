#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/delta_records.h"
#include "common/base/money.h"

namespace gavel {

// One public entry in the list of an auction's bids.
struct Bid {
    std::string bidder;  // "": nobody leads after a retraction
    Money amount;
    std::int64_t time_us = 0;  // log time in the book, Unix time in documents
    bool automatic = false;    // Gavel made the bid, up to the bidder's maximum
    // The bidder whose retracted or voided offer has led to this entry; "" for a bid.
    std::string retracted_by = {};
    bool operator==(const Bid&) const = default;
};

// A Bid whose names are borrowed from its list. Valid until the list changes.
struct BidView {
    std::string_view bidder;
    Money amount;
    std::int64_t time_us = 0;
    bool automatic = false;
    std::string_view retracted_by;
};

// The append-only list of an auction's bids. Bids take most of a server's memory, so the list packs
// a bid by an account into about 13 bytes. Snapshots and pages of the book use the same bytes, and
// a copy of the list shares most of them. The last bid, which most commands need, is also kept
// unpacked, as is the one before it if both result from one offer. The others are unpacked when
// they are read. Thread safety: like std::vector.
class BidList {
  public:
    class Iterator;

    // Reads the packed() bytes of a list. Throws MalformedBytes when they are damaged, or have a
    // time outside these limits.
    static BidList unpack(std::string bytes, std::int64_t earliest_us = INT64_MIN,
                          std::int64_t latest_us = INT64_MAX);
    const AppendText& packed() const { return records_.text(); }

    std::size_t size() const { return records_.size(); }
    bool empty() const { return size() == 0; }
    // The length of all names together.
    std::size_t name_bytes() const { return name_bytes_; }
    // The number of entries up to and including the last one with `retracted_by`; 0 without one.
    std::size_t end_of_retractions() const { return end_of_retractions_; }
    void push_back(Bid bid);
    // Call this when the auction is over: frees the space reserved for further bids.
    void shrink_to_fit();

    // REQUIRES for both: number < size()
    Bid operator[](std::size_t number) const;
    BidView view(std::size_t number) const;
    // REQUIRES: !empty()
    const Bid& back() const { return last_; }

    Iterator begin() const;
    Iterator end() const;
    bool operator==(const BidList& other) const { return packed() == other.packed(); }

  private:
    DeltaRecords records_;
    std::size_t name_bytes_ = 0;
    std::size_t end_of_retractions_ = 0;
    Bid last_;
    // One bid if it has the time of the last one, otherwise none. The vector reuses its memory.
    std::vector<Bid> before_last_;
};

class BidList::Iterator {
  public:
    using iterator_category = std::input_iterator_tag;
    using value_type = Bid;
    using difference_type = std::ptrdiff_t;
    using pointer = void;
    using reference = Bid;

    Iterator(const BidList& list, std::size_t number) : list_(&list), number_(number) {}

    Bid operator*() const { return (*list_)[number_]; }
    Iterator& operator++() {
        ++number_;
        return *this;
    }
    Iterator operator++(int) { return {*list_, number_++}; }
    bool operator==(const Iterator&) const = default;

  private:
    const BidList* list_;
    std::size_t number_;
};

inline BidList::Iterator BidList::begin() const {
    return {*this, 0};
}
inline BidList::Iterator BidList::end() const {
    return {*this, size()};
}

}  // namespace gavel
