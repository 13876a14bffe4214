#include "services/auction/house/outage_watch.h"

#include <algorithm>
#include <cstdlib>

#include "common/logging/logging.h"
#include "services/auction/book/decisions/outages.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t keep_every_us = 1'900'000;  // with every second note

bool has_timed_lots(const AuctionBook& book) {
    return book.next_due_us() ||
           std::ranges::any_of(book.auctions(), [](const auto& lot) { return lot->is_timed(); });
}

}  // namespace

// A time in the future comes from a wrong clock, and would hide the next outage.
void OutageWatch::learn(const ServedTimes& other) {
    const std::int64_t latest_us = parts_.clock.is_running() ? parts_.clock.now_us() : INT64_MAX;
    advance({std::min(std::max(served_.direct_us, other.direct_us), latest_us),
             std::min(std::max(served_.gateway_us, other.gateway_us), latest_us)});
}

// The house has also served when it wrote its last entry, and until the backup from which it was
// restored. Nothing shows whether it had a gateway then, so this assumes what was known before.
void OutageWatch::learn_from_book() {
    const AuctionBook& book = parts_.book;
    const PublicClock& times = book.public_clock();
    const std::int64_t now_us = parts_.clock.now_us();
    const std::int64_t backup_us = times.to_log_us(book.last_restore().backup_us);
    const std::int64_t known_us =
        std::max({book.time_us(), backup_us <= now_us ? backup_us : 0,
                  std::min(times.to_log_us(std::exchange(earlier_served_us_, 0)), now_us)});
    if (known_us <= served_.direct_us) return;
    const bool had_gateway =
        served_.gateway_us != 0 && served_.direct_us - served_.gateway_us < limits::least_outage_us;
    served_ = {known_us, had_gateway ? known_us : served_.gateway_us};
}

bool OutageWatch::note_service(Gateway gateway) {
    if (is_giving_back_) return true;
    if (may_be_outage() && !has_stalled_) learn_from_book();
    const std::int64_t now_us = parts_.clock.now_us();
    const bool has_gateway = gateway == Gateway::present || parts_.has_own_gateway;
    const ServedTimes now{now_us, has_gateway ? now_us : served_.gateway_us};
    GiveTimeBack outage;
    if (is_outage_since(served_.direct_us)) outage.direct_since_us = served_.direct_us;
    if (served_.gateway_us == 0) {
        outage.gateway_since_us = outage.direct_since_us;
    } else if (has_gateway && is_outage_since(served_.gateway_us)) {
        outage.gateway_since_us = served_.gateway_us;
    }
    if (outage == GiveTimeBack() || !moves_lots(parts_.book, outage, now_us)) {
        advance(now);
        return true;
    }
    give_back(outage, now);
    return is_giving_back_;
}

void OutageWatch::give_back_since(std::int64_t since_us) {
    const GiveTimeBack outage{since_us, since_us};
    const std::int64_t now_us = parts_.clock.now_us();
    if (moves_lots(parts_.book, outage, now_us)) give_back(outage, {now_us, served_.gateway_us});
}

// The times advance only once the command is applied. If it is lost, the next note repeats it.
void OutageWatch::give_back(const GiveTimeBack& outage, const ServedTimes& then) {
    const std::int64_t lost_us =
        then.direct_us -
        (outage.gateway_since_us != 0 ? outage.gateway_since_us : outage.direct_since_us);
    is_giving_back_ = true;
    const auto finish = [this, then, lost_us](SubmitError, const Outcome* outcome) {
        is_giving_back_ = false;
        if (outcome == nullptr) return;
        advance(then);
        if (outcome->affected == 0) return;
        service_logger("auction_service")
            ->warn(
                "nobody could bid for {} s, so {} lots got more time; close those that should "
                "not go on",
                lost_us / 1'000'000, outcome->affected);
    };
    parts_.submit({.action = outage}, lifetime_.guard(finish));
}

void OutageWatch::advance(const ServedTimes& times) {
    const bool is_first_gateway = served_.gateway_us == 0 && times.gateway_us != 0;
    if (times.direct_us != served_.direct_us) has_stalled_ = false;
    served_ = times;
    if (!is_first_gateway && std::abs(times.direct_us - kept_us_) < keep_every_us) return;
    kept_us_ = times.direct_us;
    if (is_first_gateway || has_timed_lots(parts_.book)) parts_.keep(times);
}

}  // namespace gavel::auction
