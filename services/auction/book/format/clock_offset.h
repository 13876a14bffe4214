#pragma once

#include <cstdint>

// The range of the offset between log time and Unix time, in records and snapshots.
namespace gavel::auction {

inline constexpr std::int64_t max_clock_offset_us = 10'000'000'000'000'000;  // three centuries

void require_clock_offset(std::int64_t offset_us, const auto& codec) {
    codec.require(offset_us >= -max_clock_offset_us && offset_us <= max_clock_offset_us,
                  "the offset of a clock is out of range");
}

}  // namespace gavel::auction
