#pragma once

#include <cstdint>
#include <optional>

namespace gavel {

// The Unix time by which old data is deleted. A running process recognises a jump of the wall clock
// by its steady clock. This clock ignores a jump ahead for three days, so that an operator can
// correct the wall clock before it has cost any data.
class RetentionClock {
  public:
    static constexpr std::int64_t tolerated_jump_s = 3'600;
    static constexpr std::int64_t doubted_s = 3 * 86'400;

    // Call it regularly, with the times of both clocks. The first call trusts the wall clock.
    void follow(std::int64_t wall_us, std::int64_t steady_us) {
        const std::int64_t wall_s = wall_us / 1'000'000;
        const std::int64_t offset_s = wall_s - steady_us / 1'000'000;
        ahead_s_ = offset_s - trusted_offset_s_.value_or(offset_s);
        const bool has_jumped = ahead_s_ > tolerated_jump_s;
        if (has_jumped && !jumped_to_s_) jumped_to_s_ = wall_s;
        // The doubt ends by the wall clock, because the steady one stops while a laptop sleeps.
        if (!has_jumped || wall_s - jumped_to_s_.value_or(wall_s) >= doubted_s) {
            trusted_offset_s_ = offset_s;
            jumped_to_s_.reset();
            ahead_s_ = 0;
        }
        now_s_ = wall_s - ahead_s_;
    }

    // Both are those of the last follow().
    std::int64_t now_s() const { return now_s_; }
    std::int64_t ahead_s() const { return ahead_s_; }  // the jump that it ignores

  private:
    std::optional<std::int64_t> trusted_offset_s_;  // from the steady clock to the wall clock
    std::optional<std::int64_t> jumped_to_s_;
    std::int64_t ahead_s_ = 0;
    std::int64_t now_s_ = 0;
};

}  // namespace gavel
