#include "services/auction/house/clock_watch.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "common/logging/logging.h"
#include "services/auction/book/decisions/clock.h"

namespace gavel::auction {
namespace {

// While a smaller difference between clocks is undecided, lots end by the time that really passes.
constexpr std::int64_t large_difference_us = 60'000'000;
// Two measurements of the same offset differ by less than this.
constexpr std::int64_t same_offset_us = 1'000'000;

}  // namespace

std::int64_t ClockWatch::disputed_us() const {
    const std::int64_t unix_us = parts_.clock.disputed_unix_us();
    return unix_us == 0 ? 0 : unix_us - parts_.book.public_clock().offset_us();
}

// By the later clock there was an outage, so the auctions whose end it has passed are held. The
// earlier clock may be right, so they do not end while nothing decides.
void ClockWatch::begin() {
    LogClock& clock = parts_.clock;
    if (disputed_us() == 0) return;
    if (disputed_us() - clock.started_us() < large_difference_us)
        return clock.set_disputed_unix_us(0);
    service_logger("auction_service")
        ->warn(
            "the clocks disagree and nothing decides, so auctions that end within {} s wait for "
            "the operator; set the wrong clock, start another member, or run `gavel extend`",
            std::max<std::int64_t>(disputed_us() - clock.now_us(), 0) / 1'000'000);
}

void ClockWatch::settle_dispute(const char* how) {
    if (disputed_us() == 0) return;
    parts_.clock.set_disputed_unix_us(0);
    service_logger("auction_service")->info("{}, so auctions with time left take bids again", how);
}

void ClockWatch::check() {
    LogClock& clock = parts_.clock;
    if (disputed_us() != 0 && clock.is_confirmed() && !parts_.outages.is_giving_back()) {
        // The held lots have refused bids since the dispute began.
        parts_.outages.give_back_since(clock.started_us());
        settle_dispute("the clocks decide");
    }
    const std::int64_t recorded_us = parts_.book.public_clock().offset_us();
    const auto lasting_us = clock.offset_to_record();
    const auto difference = clock.difference();
    may_have_skipped_ = false;
    if (!difference) {
        has_reported_step_ = false;
        return;
    }
    const auto correction = correction_for(lasting_us.value_or(difference->offset_us));
    const bool is_harmless = correction && !correction->is_outage;
    may_have_skipped_ =
        difference->offset_us - (is_harmless ? correction->offset_us : recorded_us) >=
        large_difference_us;
    if (!lasting_us || is_correcting_) return;
    const std::int64_t step_s = std::llround(
        static_cast<double>((correction ? correction->offset_us : *lasting_us) - recorded_us) /
        1e6);
    if (!correction) {
        if (std::exchange(has_reported_step_, true)) return;
        service_logger("auction_service")
            ->warn(
                "the clock was set {} s ahead; lots and sales follow it only if it stays there for "
                "{} minutes",
                step_s, limits::clock_probation_us / 60'000'000);
        return;
    }
    is_correcting_ = true;
    // After a refusal, the next check tries again.
    const auto report = [this, step_s](SubmitError, const Outcome* outcome) {
        is_correcting_ = false;
        if (outcome == nullptr) return;
        service_logger("auction_service")
            ->warn(
                "the clock was corrected by {} s; auctions keep the end that was announced, and "
                "new ones their remaining time; {} lots got more time",
                step_s, outcome->affected);
    };
    parts_.submit({.action = *correction}, lifetime_.guard(report));
}

std::optional<SetClockOffset> ClockWatch::correction_for(std::int64_t offset_us) const {
    const AuctionBook& book = parts_.book;
    const LogClock& clock = parts_.clock;
    const auto last = book.public_clock().last_step();
    const std::int64_t recorded_us = book.public_clock().offset_us();
    const bool is_recent = last && clock.now_us() - last->at_us < limits::clock_probation_us;
    // A start with a clock that is behind hides the time for which the server was off. The return
    // of that clock is therefore a reversal and a further step.
    const bool passes_back =
        is_recent && recorded_us < last->from_offset_us && last->from_offset_us <= offset_us;
    const bool returns =
        passes_back || (last && std::abs(offset_us - last->from_offset_us) < same_offset_us);
    SetClockOffset correction{returns ? last->from_offset_us : offset_us, clock.started_us()};
    const std::int64_t step_us = correction.offset_us - recorded_us;
    if ((returns && is_recent) || !hastens_announced_times(book, correction, clock.now_us())) {
        return correction;
    }
    // In a dispute, a second clock has shown the later time before.
    const bool is_confirmed =
        disputed_us() != 0 || clock.difference()->lasted_us >= limits::clock_probation_us;
    if (!is_confirmed) return std::nullopt;
    correction.is_outage = step_us >= limits::least_outage_us;
    return correction;
}

}  // namespace gavel::auction
