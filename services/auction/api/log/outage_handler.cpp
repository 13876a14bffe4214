#include <string>

#include "common/base/json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"

namespace gavel::auction {
namespace {

// The routes about outages (house/outage_watch.h), for other services:
//
//     POST /outage/gateway   a gateway reports that it runs, and gets {next_ms}
//     GET /outage            {outage: {from, until, extended, overdue}}; null if the lots that the
//                            last one has moved are over, or an operator has dismissed it
class OutageHandler : public SubjectHandler {
  public:
    explicit OutageHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/outage/gateway", idempotent(internal(AnsweredBy::confirmed_leader)),
              &OutageHandler::note_gateway);
        route("GET", "/outage", internal(AnsweredBy::any_node), &OutageHandler::read);
    }

  private:
    // In open mode, services need not share a secret, and any caller can close any lot.
    Response note_gateway(const JSONRequest& request) {
        if (submitter_.mode() != AccessMode::open) require_from_service(request);
        require_caught_up(house_);
        return JSONResponse(200, {{"next_ms", house_.note_gateway_ms()}});
    }

    Response read(const JSONRequest& request) {
        require_from_service(request);
        const AuctionBook& book = house_.live().book();
        const LastOutage& outage = book.last_outage();
        std::size_t extended = 0;
        nlohmann::json overdue = nlohmann::json::array();
        for (const auto& [id, move] : outage.moved) {
            const Auction* const lot = book.find(id);
            if (lot == nullptr || is_over(lot->status)) continue;
            ++extended;
            if (move.was_overdue) overdue.push_back(std::to_string(id));
        }
        const std::int64_t until_s = book.public_clock().at(outage.until_us) / 1'000'000;
        if (extended == 0 || book.accounts().setup().outage_until_s == until_s) {
            return JSONResponse(200, {{"outage", nullptr}});
        }
        const nlohmann::json described{
            {"from", until_s - (outage.until_us - outage.from_us) / 1'000'000},
            {"until", until_s},
            {"extended", extended},
            {"overdue", overdue}};
        return JSONResponse(200, {{"outage", described}});
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> outage_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<OutageHandler>(parts);
}

}  // namespace gavel::auction
