#pragma once

#include <cstdint>

namespace gavel::auction {

// The people at the door of a sale. Seating::head_count() has the rules.
struct HeadCount {
    // Counts a guest without a seat as one, whatever the size of her party.
    std::int64_t arrived = 0;
    std::int64_t coming = 0;
    std::int64_t here = 0;  // of those who are coming

    void add(const HeadCount& other, int sign) {
        arrived += sign * other.arrived;
        coming += sign * other.coming;
        here += sign * other.here;
    }
    bool operator==(const HeadCount&) const = default;
};

}  // namespace gavel::auction
