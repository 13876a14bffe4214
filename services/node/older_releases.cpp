#include "services/node/older_releases.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "services/auction/book/command.h"

namespace gavel {
namespace {

constexpr std::int64_t format_timeout_ms = 1'000;
// The parameter `wait_ms` with which releases 0.2 to 0.6 poll the feed.
constexpr std::string_view older_feed_wait = "5000";
constexpr std::int64_t refusal_us = 10'000'000;

}  // namespace

std::string older_release_refusal(const std::string& process) {
    return process +
           " runs a release before 0.8, which cannot work together with this one; stop all "
           "processes, install this release on every machine, and start them again "
           "(docs/operators/upgrading.md)";
}

// The request is that of a leader which does not know the log time yet, so it changes nothing.
Task<std::uint8_t> ask_for_format(Host* host, ServiceClient* node) {
    const nlohmann::json guess{{"log_time_us", host->wall_clock_us()}, {"log_time_is_guess", true}};
    ServiceRequest request{"POST", "/clock", json_text(guess)};
    request.timeout_ms = format_timeout_ms;
    const ServiceResult result = co_await node->call(std::move(request));
    co_return read_json_member(result, "rules_version", std::uint8_t{0}).value_or(0);
}

bool is_older_format(std::uint8_t format) {
    return format != 0 && format < auction::Command::oldest_rules_in_cluster;
}

bool OlderServices::refuses(const JSONRequest& request) {
    const std::int64_t now_us = scheduler_.now_us();
    if (now_us < refused_until_us_ && request.peer() == address_) return true;
    if (request.path() != "/feed" || request.query("wait_ms") != older_feed_wait) return false;
    address_ = request.peer();
    refused_until_us_ = now_us + refusal_us;
    service_logger("auction_service")
        ->error("{}", older_release_refusal("a service at " + address_));
    return true;
}

}  // namespace gavel
