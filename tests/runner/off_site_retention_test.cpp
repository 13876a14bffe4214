// Retention with outages and wrong clocks. off_site_test.cpp has its periods.

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "common/runtime/retention_clock.h"
#include "services/backup/off_site/retention.h"

namespace gavel::off_site {
namespace {

// A house that changes and copies every few hours, and cleans up as rarely as the schedule allows.
class CopyingHouse {
  public:
    static constexpr std::int64_t hour = 3'600;
    static constexpr std::int64_t day = 24 * hour;

    CopyingHouse() { run(40 * day); }

    void run(std::int64_t seconds) {
        for (const std::int64_t end_s = true_s_ + seconds; true_s_ < end_s;) {
            true_s_ += 3 * hour;
            steady_s_ += 3 * hour;
            copy();
            if (true_s_ - cleaned_s_ >= 30 * hour) clean_up();
        }
    }
    // After a start or a jump of the clock, a copy and a clean-up are due at once.
    void stay_off(std::int64_t seconds) {
        clock_ = {};
        suspend(seconds);
    }
    void suspend(std::int64_t seconds) {
        true_s_ += seconds;
        copy();
        clean_up();
    }
    void set_clock(std::int64_t error_s) {
        error_s_ = error_s;
        stay_off(1);
    }
    void set_clock_while_running(std::int64_t error_s) {
        error_s_ = error_s;
        suspend(1);
    }

    std::int64_t now() const { return true_s_; }
    // The number of snapshots that were really made in this period.
    std::int64_t count(std::int64_t from_s, std::int64_t until_s) const {
        return std::ranges::count_if(all_, [from_s, until_s](const Snapshot& one) {
            const auto made_s = static_cast<std::int64_t>(one.index);
            return made_s >= from_s && made_s <= until_s;
        });
    }
    // Runs until a name that was erased just after this time has left, and returns how long it
    // stayed.
    std::int64_t stay_of_name(std::int64_t erased_s) {
        while (count(0, erased_s) > 0 && true_s_ < erased_s + 100 * day) run(1);
        return true_s_ - erased_s;
    }

  private:
    void copy() {
        clock_.follow((true_s_ + error_s_) * 1'000'000, steady_s_ * 1'000'000);
        all_.push_back({std::to_string(true_s_),
                        true_s_ + error_s_,
                        "house",
                        {},
                        static_cast<std::uint64_t>(true_s_)});
    }
    void clean_up() {
        cleaned_s_ = true_s_;
        for (const std::string& id : expired_ids(all_, "house", clock_.now_s())) {
            std::erase_if(all_, [&id](const Snapshot& one) { return one.id == id; });
        }
    }

    std::int64_t true_s_ = 20'000 * day;
    std::int64_t error_s_ = 0;
    std::int64_t steady_s_ = 0;
    std::int64_t cleaned_s_ = 0;
    RetentionClock clock_;
    Snapshots all_;
};

constexpr std::int64_t a_day = CopyingHouse::day;

TEST_CASE("retention: a clock that jumps far ahead removes no earlier snapshot for three days") {
    for (const std::int64_t days : {36, 40, 3'650}) {
        CAPTURE(days);
        CopyingHouse house;
        house.stay_off(1);
        const std::int64_t jumped = house.now();
        const std::int64_t before = house.count(0, jumped);
        REQUIRE(before > 30);
        house.set_clock(days * a_day);
        house.run(3 * a_day - 3 * CopyingHouse::hour);
        house.stay_off(1);
        CHECK(house.count(0, jumped) == before);
        CHECK(house.stay_of_name(jumped) <= 5 * a_day);  // nobody has corrected it, so it is true
    }
}

TEST_CASE("retention: a jump of any size while the server runs costs no daily snapshot") {
    for (const std::int64_t days : {1, 10, 31, 34, 40, 3'650}) {
        CAPTURE(days);
        CopyingHouse house;
        const std::int64_t jumped = house.now();
        const auto daily = [&] { return house.count(jumped - 26 * a_day, jumped - 3 * a_day); };
        house.suspend(1);
        const std::int64_t before = daily();
        REQUIRE(before >= 22);
        house.set_clock_while_running(days * a_day);
        CHECK(daily() == before);
        house.run(3 * a_day - 6 * CopyingHouse::hour);
        house.suspend(1);
        CHECK(daily() == before);
        CHECK(house.stay_of_name(jumped) <= 35 * a_day);
    }
}

TEST_CASE("retention: a laptop that sleeps for most of each day removes an erased name in time") {
    CopyingHouse house;
    const std::int64_t erased = house.now();
    for (int day = 0; day < 35; ++day) house.suspend(a_day);
    CHECK(house.count(0, erased) == 0);
}

TEST_CASE("retention: after a restart, a smaller jump removes only what an outage must remove") {
    CopyingHouse house;
    house.stay_off(1);
    const std::int64_t jumped = house.now();
    const std::int64_t before = house.count(jumped - 22 * a_day, jumped);
    house.set_clock(10 * a_day);
    CHECK(house.count(jumped - 22 * a_day, jumped) == before);
    CHECK(house.count(0, jumped - 23 * a_day) == 0);
}

TEST_CASE("retention: a corrected clock has cost no daily snapshot, and has kept no erased name") {
    for (const std::int64_t days : {40, 3'650, -5, -40, -20'000}) {
        CAPTURE(days);
        CopyingHouse house;
        const std::int64_t jumped = house.now();
        house.set_clock(days * a_day);
        house.run(2 * a_day);
        const std::int64_t corrected = house.now();
        house.set_clock(0);
        house.run(10 * a_day);
        for (std::int64_t from_s = jumped - 16 * a_day; from_s < corrected; from_s += a_day) {
            CHECK(house.count(from_s, from_s + a_day) > 0);
        }
        CHECK(house.stay_of_name(jumped) <= 35 * a_day);
        CHECK(house.stay_of_name(corrected) <= 35 * a_day);
    }
}

TEST_CASE("retention: snapshots age as usual while the clock stays behind") {
    for (const std::int64_t days : {1, 5, 40, 20'000}) {
        CAPTURE(days);
        CopyingHouse house;
        const std::int64_t jumped = house.now();
        house.set_clock(-days * a_day);
        house.run(10 * a_day);
        for (std::int64_t from_s = jumped - 18 * a_day; from_s < jumped; from_s += a_day) {
            CHECK(house.count(from_s, from_s + a_day) > 0);
        }
        CHECK(house.stay_of_name(jumped) <= 35 * a_day);
    }
}

TEST_CASE("retention: an erased name leaves within 35 days, if the server runs again by then") {
    const CopyingHouse usual;
    for (const std::int64_t days_on : {0, 1, 10, 29}) {
        for (std::int64_t off_s = 0; days_on * a_day + off_s <= 35 * a_day; off_s += a_day / 2) {
            CAPTURE(days_on);
            CAPTURE(off_s);
            CopyingHouse house = usual;
            house.run(days_on * a_day);
            house.stay_off(std::max<std::int64_t>(off_s, 1));
            CHECK(house.stay_of_name(usual.now()) <= 35 * a_day);
        }
    }
}

TEST_CASE("retention: a server that runs only for moments still removes an erased name") {
    for (const auto& [days_off, starts] : {std::pair{7, 5}, {17, 2}, {60, 2}}) {
        CopyingHouse house;
        const std::int64_t erased = house.now();
        for (int start = 0; start < starts; ++start) house.stay_off(days_off * a_day);
        CHECK(house.count(0, erased) == 0);
    }
}

}  // namespace
}  // namespace gavel::off_site
