#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>

#include "services/auction/book/format/clock_offset.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// Converts log time to Unix time. The book keeps log time, which never goes back; answers and
// events show Unix time, which is log time plus the offset that was in force at that time. So a
// correction of the clock changes no past time. Journals, receipts and heads have log time, by
// which the auction decided. Part of the book.
class PublicClock {
  public:
    // Converts a log time. A future one gets the current offset. 0 is no time.
    std::int64_t at(std::int64_t log_us) const {
        if (log_us <= 0) return log_us;
        for (auto change = changes_.rbegin(); change != changes_.rend(); ++change) {
            if (change->since_us <= log_us) return log_us + change->offset_us;
        }
        return log_us;
    }
    // Converts a client's Unix time with the current offset. 0 is no time.
    std::int64_t to_log_us(std::int64_t unix_us) const {
        return unix_us == 0 ? 0 : std::max<std::int64_t>(unix_us - offset_us(), 1);
    }
    // No earlier log time has this Unix time or a later one.
    std::int64_t earliest_log_us(std::int64_t unix_us) const {
        std::int64_t offset_us = 0;
        for (const Change& change : changes_) offset_us = std::max(offset_us, change.offset_us);
        return unix_us - offset_us;
    }
    // Each log time is the Unix time.
    bool was_never_corrected() const { return changes_.empty(); }
    std::int64_t offset_us() const { return changes_.empty() ? 0 : changes_.back().offset_us; }
    struct Step {
        std::int64_t at_us = 0;           // log time
        std::int64_t from_offset_us = 0;  // the offset before it
    };
    std::optional<Step> last_step() const {
        if (changes_.empty()) return std::nullopt;
        return Step{changes_.back().since_us,
                    changes_.size() == 1 ? 0 : changes_[changes_.size() - 2].offset_us};
    }
    // REQUIRES: `log_us` is not before the last change.
    void change(std::int64_t log_us, std::int64_t offset_us) {
        changes_.push_back({log_us, offset_us});
        if (changes_.size() > limits::clock_changes_kept) changes_.pop_front();
    }

    friend void fields(Is<PublicClock> auto& clock, auto& codec) { codec(clock.changes_); }

  private:
    struct Change {
        std::int64_t since_us = 0;  // log time
        std::int64_t offset_us = 0;
        friend void fields(Is<Change> auto& change, auto& codec) {
            codec(change.since_us, change.offset_us);
            require_clock_offset(change.offset_us, codec);
        }
    };
    std::deque<Change> changes_;  // by time, at most limits::clock_changes_kept
};

}  // namespace gavel::auction
