#include "services/backup/schedule/off_site_listing.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/repository.h"
#include "services/backup/schedule/limits.h"
#include "services/settings/house/saved_setup.h"

namespace gavel {
namespace {

constexpr const char* repository_route = "/house_setup/repository";

// 0 if the response has no such number, as after a failure.
std::uint64_t number_answered(const ServiceResult& result, const char* name) {
    const nlohmann::json answer = try_parse_json(result.response.body);
    return answer.contains(name) && answer[name].is_number_unsigned()
               ? answer[name].get<std::uint64_t>()
               : 0;
}

bool is_worth_repeating(const ServiceResult& result) {
    return !result.ok() || result.response.status >= 500;
}

}  // namespace

struct OffSiteListing::Found {
    Diagnosis failure;
    std::set<std::string> successors;
    std::optional<off_site::Snapshot> left_out;
    std::string conflict;
    std::int64_t passed_over_s = 0;

    // Blocks.
    static Found in(const OffSiteSettings& settings, const std::string& data_dir,
                    const HouseProgress& house, const std::stop_token& cancelled) {
        const off_site::Snapshot own{
            .log_id = house.log_id, .generations = house.generations, .index = house.index};
        Found found;
        found.failure = off_site::diagnose([&] {
            const off_site::Snapshots all =
                of_house(off_site::Repository(settings, data_dir).list(cancelled), house.log_id);
            found.successors = successors_of(own, all);
            found.left_out = left_out_of(own, all);
            found.conflict = conflict_in(all);
            if (found.left_out) found.passed_over_s = SavedSetup::read(data_dir).passed_over_s;
        });
        if (found.conflict.empty() && !found.successors.empty()) {
            found.conflict = "the house was restored on another server, which also copies it";
        }
        return found;
    }
};

OffSiteListing::OffSiteListing(Host& host, ServiceClient& auctions, std::string data_dir)
    : host_(host), auctions_(auctions), data_dir_(std::move(data_dir)) {}

void OffSiteListing::follow(const OffSiteSettings& settings, const HouseProgress& house,
                            std::int64_t interval_s) {
    const std::string part = log_part(house.log_id, house.generations, house.index);
    if (settings != settings_ || part != log_part_) stop();
    if (was_waiting_ && !house.is_restore_waiting) has_tried_ = false;
    was_waiting_ = house.is_restore_waiting;
    settings_ = settings;
    log_part_ = part;
    if (is_busy_) return;
    if (settings.repository.empty()) {
        if (may_be_awaited_) tasks_.add(report_absence());
        return;
    }
    const std::int64_t copies =
        was_waiting_ ? limits::copies_per_listing_in_wait : limits::copies_per_listing;
    std::int64_t pause_s = std::min(copies * interval_s, limits::snapshot_listing_seconds);
    if (has_failed_) pause_s = std::min(interval_s, limits::listing_retry_seconds);
    const bool is_due = !has_tried_ || is_requested_ || steady_s() - tried_s_ >= pause_s;
    tasks_.add(ask_house(settings, house, is_due));
}

void OffSiteListing::stop() {
    stop_.request_stop();
    stop_ = {};
    has_tried_ = has_failed_ = false;
    reported_index_ = 0;
    conflict_.clear();
}

// After a failed listing, a copy is tried at once. A later one might find the storage working
// again, and write to it before the house has heard of another server.
bool OffSiteListing::precedes_copy(const HouseProgress& house) const {
    constexpr std::int64_t at_once_s = 2;
    if (has_failed_ && steady_s() - tried_s_ > at_once_s) return true;
    return !has_tried_ || house.index < reported_index_;
}

Task<> OffSiteListing::report_absence() {
    is_busy_ = true;
    const ServiceResult result = co_await auctions_.call(by_house("DELETE", repository_route));
    may_be_awaited_ = is_worth_repeating(result);
    is_busy_ = false;
}

Task<> OffSiteListing::ask_house(OffSiteSettings settings, HouseProgress house, bool is_due) {
    is_busy_ = true;
    const std::stop_token cancelled = stop_.get_token();
    may_be_awaited_ = true;
    const ServiceResult wish = co_await auctions_.call(by_house("GET", repository_route));
    const std::uint64_t ticket = number_answered(wish, "ticket");
    const nlohmann::json answer = try_parse_json(wish.response.body);
    const bool is_in_use = answer.contains("is_in_use") && answer["is_in_use"] == true;
    const bool has_rested = steady_s() - tried_s_ >= limits::wanted_listing_retry_seconds;
    const bool is_wanted = ticket != 0 && (!has_failed_ || has_rested);
    if ((is_due || is_wanted) && !cancelled.stop_requested()) {
        co_await list(std::move(settings), std::move(house), ticket, is_in_use);
    }
    is_busy_ = false;
}

Task<> OffSiteListing::list(OffSiteSettings settings, HouseProgress house, std::uint64_t ticket,
                            bool is_in_use) {
    is_requested_ = false;
    if (thread_ == nullptr) thread_ = host_.make_thread("listing", {.background = true});
    const std::stop_token cancelled = stop_.get_token();
    auto work = [settings, data_dir = data_dir_, house, cancelled] {
        return Found::in(settings, data_dir, house, cancelled);
    };
    const Found found = co_await run_on(*thread_, host_.loop(), std::move(work));
    if (cancelled.stop_requested()) co_return;
    // The first copy creates the repository. If it is missing later, its drive may return. The copy
    // reports a storage that fails.
    const bool is_new = found.failure.cause == "no_repository" && !is_in_use;
    has_failed_ = !found.failure.cause.empty() && !is_new;
    if (!has_failed_) co_await report(found, ticket);
    if (cancelled.stop_requested()) co_return;
    // The wait may have ended meanwhile, which needs a listing that begins after it.
    has_tried_ = !house.is_restore_waiting || was_waiting_;
    tried_s_ = steady_s();
}

Task<> OffSiteListing::report(Found found, std::uint64_t ticket) {
    if (conflict_.empty() && !found.conflict.empty()) {
        service_logger("gavel")->warn("{}", found.conflict);
    }
    conflict_ = found.conflict;
    nlohmann::json body{{"ticket", ticket},
                        {"successors", found.successors},
                        {"passed_over_at", found.passed_over_s}};
    if (found.left_out) {
        body["left_out"] = {{"time", found.left_out->time_s},
                            {"index", found.left_out->index},
                            {"snapshot", found.left_out->id}};
    }
    ServiceRequest request = by_house("PUT", repository_route, json_text(body));
    request.idempotent = true;
    const ServiceResult result = co_await auctions_.call(std::move(request));
    has_failed_ = is_worth_repeating(result);
    reported_index_ = number_answered(result, "index");
}

}  // namespace gavel
