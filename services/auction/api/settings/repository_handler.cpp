#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request_handler.h"
#include "common/logging/logging.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/decisions/restores.h"

namespace gavel::auction {
namespace {

// More would not fit into a setting. Beyond this, only those that the repository has are kept.
constexpr std::size_t max_known_successors = 200;
constexpr std::size_t max_successor_id_bytes = 64;

struct ReportedListing {
    std::uint64_t ticket = 0;
    std::set<std::string> successors;
    std::optional<RepositoryState::Copy> left_out;
    std::int64_t passed_over_s = 0;
};

ReportedListing read_reported_listing(const nlohmann::json& object) {
    try {
        ReportedListing listing;
        object.at("ticket").get_to(listing.ticket);
        object.at("passed_over_at").get_to(listing.passed_over_s);
        for (const nlohmann::json& id : object.at("successors")) {
            if (listing.successors.size() == max_known_successors) break;
            listing.successors.insert(id.get<std::string>().substr(0, max_successor_id_bytes));
        }
        if (object.contains("left_out")) {
            listing.left_out = RepositoryState::Copy::from_json(object["left_out"]);
        }
        return listing;
    } catch (const nlohmann::json::exception&) {
        throw bad_request("the body must be the result of a listing");
    }
}

// The routes by which the process that makes the off-site copies reports what the repository
// contains (services/backup/schedule/off_site_listing.h):
//
//     GET    /house_setup/repository   {is_in_use, ticket}; unless the ticket is 0, the house waits
//                                      for a listing
//     PUT    /house_setup/repository   takes {ticket, successors, left_out?, passed_over_at}, the
//                                      result of a listing; returns the log's {index} after it
//     DELETE /house_setup/repository   the house has no repository
class RepositoryHandler : public SubjectHandler {
  public:
    explicit RepositoryHandler(const Parts& parts) : SubjectHandler(parts) {
        constexpr const char* path = "/house_setup/repository";
        // A write that changes nothing appends no entry, which would confirm the leader.
        const RoutePolicy write = idempotent(internal(AnsweredBy::confirmed_leader));
        route("GET", path, internal(AnsweredBy::leader), &RepositoryHandler::read);
        route("PUT", path, write, &RepositoryHandler::take_listing);
        route("DELETE", path, write, &RepositoryHandler::forget);
    }

  private:
    Response read(const JSONRequest& request) {
        require_from_service(request);
        require_caught_up(house_);
        const auto ticket = house_.wanted_listing().ticket(house_.scheduler().now_us());
        return JSONResponse(
            200, {{"is_in_use", RepositoryState::of(book()).is_in_use}, {"ticket", ticket}});
    }

    // A server that was running when the successor appeared goes on, because that may be a trial
    // which somebody has confirmed by mistake.
    Task<Response> take_listing(JSONRequest request) {
        require_from_service(request);
        const ReportedListing listing = read_reported_listing(request.object());
        require_caught_up(house_);
        RepositoryState state = RepositoryState::of(book());
        const bool has_new_successor =
            !std::ranges::includes(state.known_successors, listing.successors);
        const bool is_first = house_.wanted_listing().is_first();
        if (has_new_successor && is_first && !waits_for_operator(book())) co_await begin_wait();

        state.is_in_use = true;
        state.known_successors.insert(listing.successors.begin(), listing.successors.end());
        if (state.known_successors.size() > max_known_successors) {
            state.known_successors = listing.successors;
        }
        if (listing.left_out) state.left_out = listing.left_out;
        state.passed_over_s = std::max(state.passed_over_s, listing.passed_over_s);
        co_await store(std::move(state));
        house_.wanted_listing().finish(listing.ticket);
        house_.watch_time();
        const nlohmann::json body{{"index", book().last_index()}};
        co_return JSONResponse(200, body);
    }

    Task<Response> forget(JSONRequest request) {
        require_from_service(request);
        require_caught_up(house_);
        RepositoryState state = RepositoryState::of(book());
        state.is_in_use = false;
        co_await store(std::move(state));
        house_.wanted_listing().cancel();
        house_.watch_time();
        co_return no_content();
    }

    Task<> begin_wait() {
        service_logger("auction_service")
            ->warn(
                "this house was restored on another server while this one was stopped; it waits "
                "until an operator decides (docs/operators/restore.md, \"Two servers\")");
        co_await set(superseded_setting, std::to_string(house_.clock().now_us()));
    }

    Task<> store(RepositoryState state) {
        if (state == RepositoryState::of(book())) co_return;
        co_await set(RepositoryState::setting, state.text_for(book()));
    }

    Task<> set(std::string name, std::string value) {
        return submit_and_pause(&house_, SetSetting{std::move(name), std::move(value)});
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> repository_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<RepositoryHandler>(parts);
}

}  // namespace gavel::auction
