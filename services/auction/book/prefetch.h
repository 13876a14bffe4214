#pragma once

#include <cstddef>
#include <vector>

#include "services/auction/book/auction.h"

namespace gavel::auction {

// Starts to load the object into the CPU's cache, unless the pointer is null.
template <class T>
void prefetch(const T* object) {
    constexpr std::size_t cache_line_bytes = 64;
    if (object == nullptr) return;
    for (std::size_t offset = 0; offset < sizeof(T); offset += cache_line_bytes) {
        __builtin_prefetch(reinterpret_cast<const char*>(object) + offset);
    }
}

// A loop over the lots of a large sale spends much of its time waiting for memory. Call this for
// each `item` of such a `list`, so that the next lots are loaded meanwhile: first an auction, and
// two steps later the parts to which it points. Item::auction may be null.
template <class Item>
void prefetch_lots_after(const Item& item, const std::vector<Item>& list) {
    const auto position = static_cast<std::size_t>(&item - list.data());
    if (position + 4 >= list.size()) return;
    prefetch(list[position + 4].auction);
    const Auction* const near = list[position + 2].auction;
    if (near == nullptr || !near->place) return;
    prefetch(&*near->place);
    prefetch(&*near->rule_state);
    prefetch(near->journal.records.last_piece().data());
}

}  // namespace gavel::auction
