#include "services/gateway/backend/bidding_detour.h"

#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/logging/logging.h"

namespace gavel::gateway {
namespace {

constexpr std::int64_t detour_check_ms = 200;
constexpr std::int64_t detour_probe_timeout_ms = 700;
// A later detour could outlast the time in which the gateway must answer.
constexpr std::int64_t latest_detour_us =
    (limits::behind_cluster_timeout_ms - limits::cluster_timeout_ms) * 1000;

}  // namespace

BiddingDetour::BiddingDetour(Scheduler& scheduler, ServiceClient& bidding, ServiceClient& auctions)
    : scheduler_(scheduler), bidding_(bidding), auctions_(auctions) {
    tasks_.add(watch());
}

void BiddingDetour::send(ServiceRequest request, Callback callback) {
    if (is_read(request.method)) return bidding_.send(std::move(request), std::move(callback));
    if (is_lost_) return auctions_.send(std::move(request), std::move(callback));
    const auto bid =
        std::make_shared<Bid>(Bid{request, std::move(callback), scheduler_.now_us(), {}});
    bid->place = open_.insert(open_.end(), bid);
    bidding_.send(std::move(request), lifetime_.guard([this, bid](ServiceResult result) {
        if (bid->callback) answered(bid, std::move(result));
    }));
}

void BiddingDetour::answered(const BidPointer& bid, ServiceResult result) {
    const bool may_have_arrived = result.failure == ServiceFailure::lost;
    if (may_have_arrived || result.failure == ServiceFailure::unreachable) {
        set_lost(true);
        if (may_repeat(*bid, may_have_arrived)) return repeat(bid, may_have_arrived);
    }
    close(bid)(std::move(result));
}

bool BiddingDetour::may_repeat(const Bid& bid, bool may_have_arrived) const {
    return (bid.request.idempotent || !may_have_arrived) &&
           scheduler_.now_us() - bid.sent_us <= latest_detour_us;
}

void BiddingDetour::repeat(const BidPointer& bid, bool may_have_arrived) {
    bid->request.timeout_ms -= (scheduler_.now_us() - bid->sent_us) / 1000;
    if (may_have_arrived) bid->request.headers.set(repeat_header, "1");
    auctions_.send(std::move(bid->request),
                   [callback = close(bid), may_have_arrived](ServiceResult result) {
                       // This failure says nothing about the first try.
                       const bool has_failed = !result.ok() || result.response.status == 503;
                       if (may_have_arrived && has_failed) result = {ServiceFailure::timed_out, {}};
                       callback(std::move(result));
                   });
}

ServiceClient::Callback BiddingDetour::close(const BidPointer& bid) {
    open_.erase(bid->place);
    return std::exchange(bid->callback, nullptr);
}

void BiddingDetour::set_lost(bool is_lost) {
    if (std::exchange(is_lost_, is_lost) == is_lost) return;
    service_logger("gateway")->warn(
        "{}", is_lost ? "the bidding service cannot be reached; bids go to the auction service"
                      : "the bidding service answers again, and screens bids");
}

Task<> BiddingDetour::watch() {
    while (true) {
        co_await pause_ms(scheduler_, detour_check_ms);
        const bool is_overdue =
            !open_.empty() && scheduler_.now_us() - open_.front()->sent_us > detour_check_ms * 1000;
        if (!is_lost_ && !is_overdue) continue;
        ServiceRequest probe{"GET", "/readyz"};
        probe.timeout_ms = detour_probe_timeout_ms;
        probe.idempotent = true;
        const ServiceResult result = co_await bidding_.call(std::move(probe));
        set_lost(!result.ok());
        if (!is_lost_) continue;
        for (const BidPointer& bid : std::vector<BidPointer>(open_.begin(), open_.end())) {
            if (bid->callback && may_repeat(*bid, true)) repeat(bid, true);
        }
    }
}

}  // namespace gavel::gateway
