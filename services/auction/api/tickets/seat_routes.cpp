#include "services/auction/api/tickets/seat_routes.h"

#include <utility>

#include "common/http/invalid_field.h"
#include "services/auction/api/object_response.h"
#include "services/contract/input.h"

namespace gavel::auction {

SaleId SeatRoutes::sale_in(const JSONRequest& request) {
    return parse_id(request.path_parameter("sale_id")).value_or(0);
}

std::optional<AccountNumber> SeatRoutes::account_in(const JSONRequest& request, const char* name) {
    const auto text = request.query(name);
    if (!text) return std::nullopt;
    if (const AccountNumber number = parse_account(*text).value_or(0)) return number;
    throw invalid_field(name, std::string(name) + " must be the number of an account");
}

Task<LedgerRead> SeatRoutes::read_seats(SaleId id) {
    co_await people_.require_complete();
    co_return co_await read_sale(house_, id);
}

SeatView SeatRoutes::view_of(const LedgerRead& read, const Seating::Scope& scope) const {
    return {book(), read.sale(), people_, scope};
}

Task<Response> SeatRoutes::submit(Caller sender, JSONRequest request, SaleId id, Action action,
                                  SeatScope scope, SeatsBody body) {
    Response response =
        co_await submitter_.submit(sender, &request, std::move(action), render_accepted(200));
    if (response.status != 200) co_return response;
    try {
        const LedgerRead read = co_await read_seats(id);
        response.body = written_object([&](JSONObject& out) { body(out, view_of(read, scope)); });
    } catch (const HTTPError& error) {
        if (error.status() != 503) throw;
        // The change is made, and a 503 would say that it is not.
        throw HTTPError(504, "the change is stored, but cannot be read now");
    }
    co_return response;
}

}  // namespace gavel::auction
