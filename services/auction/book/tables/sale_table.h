#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/head_count.h"
#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

// The sales, and the sums of their lots. Part of the book. Not thread-safe.
class SaleTable {
  public:
    // Null when there is none. Valid until the sale is removed.
    const Sale* find(SaleId id) const;
    // Call watch() after a change of its state or its times.
    Sale* find_mutable(SaleId id);
    // Oldest first.
    const std::map<SaleId, Sale>& all() const { return sales_; }
    Sale& add(Sale sale);
    void remove(SaleId id);

    // Adds a lot in the book to the sums of its sale (sign 1), or subtracts it (-1). The book does
    // so with each change, so snapshots have no sums.
    void count(const Auction& lot, std::int64_t sold_units, int sign);
    std::uint32_t open_lots(SaleId id) const;
    std::uint32_t live_lots(SaleId id) const { return derived(id).live_lots; }  // of the open ones
    // The prices of its sold lots, also of those that have left the book.
    std::int64_t total_units(const Sale& sale) const;

    // The Unix times at which sales open, end a burst, or close because all lots are over.
    const std::set<std::pair<std::int64_t, SaleId>>& due() const { return due_; }
    // 0: the sale waits for no time.
    std::int64_t due_us(SaleId id) const;
    void watch(SaleId id);
    void watch_all();

    // A closed sale rests while the book has its ledger, but none of its lots. Returns the one that
    // has rested longest, if that began at this log time or before; else null.
    Sale* resting_since(std::int64_t until_us);
    void rest(Sale& sale, std::int64_t since_us);

    // The cache of AuctionBook::head_count(); no value: the people must be counted again.
    std::optional<HeadCount>& cached_head_count(SaleId id) const { return head_counts_[id]; }

    bool operator==(const SaleTable& other) const { return sales_ == other.sales_; }
    friend void fields(Is<SaleTable> auto& table, auto& codec) { codec(table.sales_); }

  private:
    struct Derived {
        std::uint32_t lots_in_book = 0;
        std::uint32_t open_lots = 0;
        std::uint32_t live_lots = 0;
        std::uint64_t sold_units = 0;
        std::int64_t due_us = 0;
    };
    Derived derived(SaleId id) const;
    // `sums` is the entry of derived_ for the sale, which this may erase.
    void watch(SaleId id, Derived& sums);

    std::map<SaleId, Sale> sales_;
    std::unordered_map<SaleId, Derived> derived_;
    std::set<std::pair<std::int64_t, SaleId>> due_;
    std::set<std::pair<std::int64_t, SaleId>> resting_;
    mutable std::map<SaleId, std::optional<HeadCount>> head_counts_;
};

}  // namespace gavel::auction
