#include "services/accounts/alarms/alarms.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace gavel::accounts {
namespace {

// A verdict every five seconds. Each mail is noted as "SECOND: +lasting -over".
struct Alarming {
    using Mails = std::vector<std::string>;
    Alarms alarms = {};
    std::int64_t second = 0;

    Alarms::Now now() const { return {second, 1'800'000'000 + second}; }
    Mails during(std::int64_t seconds, const std::vector<std::string>& codes) {
        std::vector<Alarms::Problem> problems;
        problems.reserve(codes.size());
        for (const std::string& code : codes) problems.push_back({code});
        Mails mails;
        for (const std::int64_t end = second + seconds; second < end; second += 5) {
            alarms.observe(problems, now());
            const auto message = alarms.due(now());
            if (!message) continue;
            alarms.note_sent(*message, now());
            std::string& mail = mails.emplace_back(std::to_string(second) + ":");
            for (const auto& problem : message->lasting) mail += " +" + problem.code;
            for (const auto& problem : message->over) mail += " -" + problem.code;
        }
        return mails;
    }
};

TEST_CASE("a problem is mailed after five minutes, daily, and when it is over") {
    Alarming a;
    CHECK(a.during(100'000, {"cards"}) == Alarming::Mails{"300: +cards", "86700: +cards"});
    CHECK(a.during(100'000, {}) == Alarming::Mails{"100295: -cards"});
}

TEST_CASE("a short problem is not mailed, and does not hide a later one") {
    Alarming a;
    CHECK(a.during(295, {"copy"}).empty());
    CHECK(a.during(705, {}).empty());
    CHECK(a.during(4 * 3'600, {"copy"}) == Alarming::Mails{"1300: +copy"});
}

TEST_CASE("a problem that comes and goes is one problem") {
    Alarming a;
    std::size_t mails = 0;
    for (int round = 0; round < 100; ++round) {
        mails += a.during(20, {"node"}).size();
        mails += a.during(200, {}).size();
    }
    CHECK(mails == 1);
}

TEST_CASE("problems that begin or end together share a mail") {
    Alarming a;
    a.during(30, {"first"});
    CHECK(a.during(570, {"first", "second"}) == Alarming::Mails{"300: +first +second"});
    CHECK(a.during(400, {"first", "second", "third"}) ==
          Alarming::Mails{"900: +first +second +third"});
    a.during(30, {"second", "third"});
    CHECK(a.during(600, {"third"}) == Alarming::Mails{"1295: +third -first -second"});
}

TEST_CASE("a full disk is mailed at once") {
    Alarming a;
    CHECK(a.during(600, {"disk_full"}) == Alarming::Mails{"0: +disk_full"});
}

TEST_CASE("the next sender repeats no mail, and reports the end of the problem") {
    Alarming first;
    first.during(400, {"cards"});
    Alarming next{.second = first.second};
    next.alarms.adopt("damaged", next.now());
    next.alarms.adopt(first.alarms.sent_text(), next.now());
    CHECK(next.during(600, {"cards"}).empty());
    CHECK(next.during(600, {}) == Alarming::Mails{"1295: -cards"});

    first.second = next.second;
    first.alarms.adopt(next.alarms.sent_text(), first.now());
    CHECK(first.during(600, {}).empty());
}

}  // namespace
}  // namespace gavel::accounts
