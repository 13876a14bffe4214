#include "services/runner/leader_wait.h"

#include <doctest/doctest.h>

#include <string>

#include "common/logging/logging.h"
#include "services/contract/quiet_start.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/logged_lines.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

TEST_CASE("a process warns only if its cluster stays without a leader") {
    configure_logging({.level = "warning"});
    testing::ManualScheduler loop;
    testing::FakeServiceClient auctions;
    const LeaderWait wait(loop, auctions);
    const auto lines_within = [&loop](std::int64_t ms) {
        return testing::logged_lines([&] { loop.advance_ms(ms); });
    };
    loop.run_ready();
    auctions.answer(503, "{}");
    CHECK(lines_within(limits::quiet_start_ms - 1) == "");
    CHECK(wait.is_quiet());
    SUBCASE("no leader") {
        CHECK(lines_within(1).find("no node with a leader is ready") != std::string::npos);
    }
    SUBCASE("a leader") {
        auctions.answer(200, "{}");
        CHECK(lines_within(1) == "");
    }
    CHECK_FALSE(wait.is_quiet());
}

}  // namespace
}  // namespace gavel
