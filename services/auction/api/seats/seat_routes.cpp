#include "services/auction/api/seats/seat_routes.h"

#include <utility>

#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/contract/input.h"

namespace gavel::auction {

SeatRoutes::SeatRoutes(Submitter& submitter, People& people)
    : JSONRequestHandler("auction_service"),
      house_(submitter.house()),
      submitter_(submitter),
      people_(people) {}

SaleId SeatRoutes::sale_in(const JSONRequest& request) {
    return parse_id(request.path_parameter("sale_id")).value_or(0);
}

std::optional<AccountNumber> SeatRoutes::account_in(const JSONRequest& request, const char* name) {
    const auto text = request.query(name);
    if (!text) return std::nullopt;
    if (const AccountNumber number = parse_account(*text).value_or(0)) return number;
    throw invalid_field(name, std::string(name) + " must be the number of an account");
}

CallingAccount SeatRoutes::caller_of(const JSONRequest& request) const {
    return find_account(request.caller(), house_.live().book().accounts(), house_.clock().now_us());
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void SeatRoutes::with_seats(SaleId id, const Responder& respond, WithSeats then) {
    const auto use = [this, id, respond, then = std::move(then)](const SalesWithLedgers* sales) {
        if (sales == nullptr) return respond(archive_unavailable());
        const Sale* const sale = sales->find(id);
        if (sale == nullptr) return respond(JSONResponse::error(404, no_sale_message));
        try {
            then(SeatView(house_.live().book(), *sale, people_));
        } catch (const HTTPError& error) {
            respond(JSONResponse::error(error));
        }
    };
    people_.when_complete(lifetime_.guard([this, id, respond, use](bool is_complete) {
        if (!is_complete) return respond(JSONResponse::error(people_are_missing()));
        house_.ledgers().read(id, lifetime_.guard(use));
    }));
}

void SeatRoutes::submit(const Caller& sender, const JSONRequest& request, SaleId id, Action action,
                        const SeatsBody& body, const Responder& respond) {
    const auto render = [](const Outcome& outcome) -> Response {
        if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
        Response response = JSONResponse::rendered(200, "");
        response.headers.set("Gavel-Index", std::to_string(outcome.index));
        return response;
    };
    const Responder finish(lifetime_.guard([this, id, body, respond](Response logged) {
        if (logged.status != 200) return respond(std::move(logged));
        // The change is made, and a 503 would say that it is not.
        const Responder send([respond](Response response) {
            if (response.status != 503) return respond(std::move(response));
            respond(JSONResponse::error(504, "the change is stored, but cannot be read now"));
        });
        const auto accepted = std::make_shared<Response>(std::move(logged));
        with_seats(id, send, [accepted, body, send](const SeatView& view) {
            accepted->body = body(view);
            send(std::move(*accepted));
        });
    }));
    try {
        submitter_.submit(sender, &request, std::move(action), render, finish);
    } catch (const HTTPError& error) {
        finish(JSONResponse::error(error));
    }
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

}  // namespace gavel::auction
