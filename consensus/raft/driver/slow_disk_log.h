#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace gavel::raft {

// Decides which tasks of the log's disk get a warning for their duration. Pure.
class SlowDiskLog {
  public:
    static constexpr std::int64_t slow_us = 250'000;
    static constexpr int lines_per_minute = 10;

    // The warning for a task that has just ended, or nothing. Slow tasks above the limit of lines
    // are counted in the next line.
    std::optional<std::string> line_for(const char* task, std::int64_t duration_us,
                                        std::int64_t now_us) {
        if (duration_us < slow_us) return std::nullopt;
        if (now_us >= minute_ends_us_) {
            minute_ends_us_ = now_us + 60'000'000;
            lines_left_ = lines_per_minute;
        }
        if (lines_left_ == 0) {
            ++left_out_;
            return std::nullopt;
        }
        --lines_left_;
        std::string line = std::string("the disk of the log is slow: ") + task + " took " +
                           std::to_string(duration_us / 1000) + " ms";
        if (left_out_ > 0) {
            line += "; slow tasks since the last such line: " +
                    std::to_string(std::exchange(left_out_, 0));
        }
        return line;
    }

  private:
    std::int64_t minute_ends_us_ = INT64_MIN;
    int lines_left_ = 0;
    std::uint64_t left_out_ = 0;
};

}  // namespace gavel::raft
