#include "services/backup/schedule/house_progress.h"

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/service_client.h"

namespace gavel {
namespace {

std::optional<HouseProgress> progress_in(const std::string& body) {
    try {
        const nlohmann::json house = parse_json(body);
        return HouseProgress{.index = house.at("index"),
                             .closed_sales = house.at("closed_sales"),
                             .is_busy = house.value("is_busy", false),
                             .needs_backups = house.value("needs_backups", false),
                             .people_version = house.value("people_version", std::uint64_t{0}),
                             .log_id = house.value("log_id", ""),
                             .generations = house.value("generations", Generations()),
                             .is_restore_waiting = house.value("restore_waiting", false)};
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

}  // namespace

Task<std::optional<HouseProgress>> ask_for_progress(ServiceClient& auctions) {
    return task_from<std::optional<HouseProgress>>([&](const auto& done) {
        auctions.send(
            by_house("GET", "/house_setup/progress"),
            [done](const ServiceResult& result) { done(progress_in(result.response.body)); });
    });
}

}  // namespace gavel
