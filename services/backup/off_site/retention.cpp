#include "services/backup/off_site/retention.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>

#include "services/backup/off_site/limits.h"

namespace gavel::off_site {
namespace {

// Unix times that the clock has shown, in the order of the log. The last one is the present.
using Readings = std::vector<std::int64_t>;

bool is_gap(std::int64_t from_s, std::int64_t to_s) {
    return to_s - from_s > limits::snapshot_gap_seconds;
}

// If the clock fell back and later jumped forward again, as when a machine starts in 1970, the
// readings in between are moved to the time at which it fell.
void raise_early_readings(Readings& times) {
    for (auto last_good = times.begin(); last_good + 1 != times.end(); ++last_good) {
        const auto first_early = last_good + 1;
        if (!is_gap(*first_early, *last_good)) continue;
        const auto back = std::find_if(first_early, times.end(),
                                       [last_good](std::int64_t one) { return one >= *last_good; });
        if (back == times.end() || !is_gap(*(back - 1), *back)) continue;
        const std::int64_t error_s = *last_good - *first_early;
        std::for_each(first_early, back, [error_s](std::int64_t& one) { one += error_s; });
    }
}

// A reading cannot be later than the next one, so a snapshot with a date in the future ages too.
// Such readings keep their distances, so that a clock that stays behind removes nothing early.
void lower_late_readings(Readings& times) {
    std::int64_t next_shown_s = times.back();
    for (std::size_t i = times.size() - 1; i-- > 0;) {
        const std::int64_t shown_s = times[i];
        if (shown_s > times[i + 1]) {
            times[i] = times[i + 1] - std::clamp<std::int64_t>(next_shown_s - shown_s, 0,
                                                               limits::snapshot_gap_seconds);
        }
        next_shown_s = shown_s;
    }
}

// Tells the ages of snapshots from the readings of the clock along one history.
class SnapshotAges {
  public:
    // `history` begins with its end.
    SnapshotAges(const Snapshots& history, std::int64_t now_s) : now_s_(now_s) {
        Readings times;
        for (auto one = history.rbegin(); one != history.rend(); ++one)
            times.push_back(one->time_s);
        times.push_back(now_s);
        raise_early_readings(times);
        lower_late_readings(times);
        for (std::size_t i = 0; i < history.size(); ++i) {
            times_[history[history.size() - 1 - i].id] = times[i];
            if (is_gap(times[i], times[i + 1]) &&
                now_s - times[i + 1] < limits::gap_doubted_seconds) {
                doubted_.push_back({times[i], times[i + 1]});
            }
        }
    }

    // No reading tells an outage from a clock that has jumped ahead, so a snapshot does not age
    // while a later gap is in doubt. But if the server was off, an erased name must still leave in
    // time, unless the outage itself has made that impossible.
    std::int64_t of(const Snapshot& snapshot) const {
        const auto corrected = times_.find(snapshot.id);
        const std::int64_t time_s = corrected == times_.end() ? snapshot.time_s : corrected->second;
        const std::int64_t age_s = now_s_ - time_s;
        const auto gap =
            std::ranges::find_if(doubted_, [time_s](const Gap& one) { return time_s < one.to_s; });
        if (gap == doubted_.end()) return age_s;
        const bool is_urgent = age_s > limits::keep_doubted_snapshots_seconds &&
                               gap->to_s - gap->from_s <= limits::erasure_seconds;
        return is_urgent ? age_s : gap->from_s - time_s;
    }

  private:
    struct Gap {
        std::int64_t from_s = 0;
        std::int64_t to_s = 0;
    };

    const std::int64_t now_s_;
    std::map<std::string, std::int64_t> times_;  // corrected, by the snapshot's id
    std::vector<Gap> doubted_;                   // the earliest first
};

}  // namespace

// Each generation has its own hourly and daily snapshots, so its last one is always among them.
std::vector<std::string> expired_ids(const Snapshots& all, const std::string& log_id,
                                     std::int64_t now_s) {
    const Snapshots own = of_house(all, log_id);
    if (own.empty()) return {};
    // After a fork, the latest end may be one with a date in the future, and not this server's.
    const Snapshots ends = ends_of(own);
    const auto past = std::ranges::find_if(ends, [now_s](const Snapshot& one) {
        return one.time_s <= now_s + limits::keep_all_snapshots_seconds;
    });
    const Snapshot& end = past == ends.end() ? ends.front() : *past;
    const SnapshotAges ages(history_of(end, own), now_s);

    std::set<std::string> kept{ends.front().id, end.id};
    const auto keep = [&kept, &ages](const Snapshots& some, std::int64_t for_s) {
        for (const Snapshot& one : some) {
            if (ages.of(one) <= for_s) kept.insert(one.id);
        }
    };
    keep(own, limits::keep_all_snapshots_seconds);
    keep(last_of_each(own, 3'600), limits::keep_hourly_snapshots_seconds);
    keep(last_of_each(own, 86'400), limits::keep_daily_snapshots_seconds);
    std::vector<std::string> expired;
    for (const Snapshot& one : own) {
        if (!kept.contains(one.id)) expired.push_back(one.id);
    }
    return expired;
}

}  // namespace gavel::off_site
