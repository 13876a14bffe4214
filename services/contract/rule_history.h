#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/delta_records.h"

namespace gavel {

// The history of the values that an auction's rules derive, with one state for each consecutive bid
// count. A bid changes only a few characters of the state, so only the difference is stored.
class RuleHistory {
  public:
    struct State {
        std::string members;  // Event::rule_state
        std::int64_t closing_time_us = 0;
    };

    // If `bid_count` is not the successor of the last one, the history restarts with this state.
    void note(std::uint32_t bid_count, std::string_view members, std::int64_t closing_time_us) {
        if (bid_count != first_ + records_.size()) {
            records_ = {};
            first_ = bid_count;
        }
        const bool is_first = DeltaRecords::begins_run(records_.size());
        std::string_view old = is_first ? std::string_view() : last_.members;
        std::string_view changed = members;
        const std::size_t same_start = common_start(old, changed);
        old.remove_prefix(same_start);
        changed.remove_prefix(same_start);
        const std::size_t same_end = common_end(old, changed);
        changed.remove_suffix(same_end);
        records_.append([&](ByteWriter& out) {
            out.varint(same_start);
            out.varint(old.size() - same_end);
            out.varint(changed.size());
            out.raw(changed);
            out.step(is_first ? 0 : last_.closing_time_us, closing_time_us);
        });
        last_.members = members;
        last_.closing_time_us = closing_time_us;
    }

    bool has(std::uint32_t bid_count) const {
        return bid_count >= first_ && bid_count - first_ < records_.size();
    }
    // REQUIRES: has(bid_count)
    State after(std::uint32_t bid_count) const {
        if (is_last(bid_count)) return last_;
        State state;
        state.closing_time_us = replay(bid_count, &state.members);
        return state;
    }
    // The closing time of after(), without building the text.
    std::int64_t closing_time_after(std::uint32_t bid_count) const {
        return is_last(bid_count) ? last_.closing_time_us : replay(bid_count, nullptr);
    }
    bool is_last(std::uint32_t bid_count) const {
        return bid_count - first_ + 1 == records_.size();
    }
    const State& last() const { return last_; }

  private:
    static constexpr std::size_t word = 8;  // so many bytes are compared at once

    // Returns the closing time after this bid, and builds its `members` unless they are null.
    std::int64_t replay(std::uint32_t bid_count, std::string* members) const {
        std::int64_t time_us = 0;
        records_.read_up_to(bid_count - first_, [&](ByteReader& in) {
            const std::uint64_t start = in.varint();
            const std::uint64_t replaced = in.varint();
            const std::string_view changed = in.raw(in.varint());
            if (members != nullptr) members->replace(start, replaced, changed);
            time_us = in.step(time_us);
        });
        return time_us;
    }

    static std::size_t common_start(std::string_view a, std::string_view b) {
        const std::size_t most = std::min(a.size(), b.size());
        std::size_t same = 0;
        while (same + word <= most && std::memcmp(&a[same], &b[same], word) == 0) same += word;
        while (same < most && a[same] == b[same]) ++same;
        return same;
    }
    static std::size_t common_end(std::string_view a, std::string_view b) {
        const std::size_t before = a.size();
        while (std::min(a.size(), b.size()) >= word &&
               std::memcmp(&a[a.size() - word], &b[b.size() - word], word) == 0) {
            a.remove_suffix(word);
            b.remove_suffix(word);
        }
        const auto differing = std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first;
        return before - static_cast<std::size_t>(a.rend() - differing);
    }

    DeltaRecords records_;
    std::uint32_t first_ = 0;  // the number of bids of the first record
    State last_;
};

}  // namespace gavel
