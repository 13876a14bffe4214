#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace gavel {

// The durations of a log's latest writes, for traced requests. A write has many entries, so
// recording each write costs less than marking the entries of such requests would.
class RecentWrites {
  public:
    void note(std::uint64_t first_index, std::size_t entries, std::int64_t duration_us) {
        writes_[count_++ % kept] = {first_index, first_index + entries, duration_us};
    }

    // Of the last write that contained the entry. Nothing if that write is unfinished or forgotten.
    std::optional<std::int64_t> duration_us(std::uint64_t index) const {
        for (std::size_t age = 1; age <= kept && age <= count_; ++age) {
            const Write& write = writes_[(count_ - age) % kept];
            if (write.first <= index && index < write.end) return write.duration_us;
        }
        return std::nullopt;
    }

  private:
    struct Write {
        std::uint64_t first = 0;
        std::uint64_t end = 0;
        std::int64_t duration_us = 0;
    };
    // A leader goes on writing while an entry waits for the followers.
    static constexpr std::size_t kept = 256;

    std::array<Write, kept> writes_;
    std::size_t count_ = 0;
};

}  // namespace gavel
