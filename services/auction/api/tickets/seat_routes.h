#pragma once

#include <functional>
#include <optional>

#include "common/base/json_writer.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/api/tickets/seat_view.h"

namespace gavel::auction {

// What the handlers of seats and of the door have in common.
class SeatRoutes : public SubjectHandler {
  protected:
    using SeatsBody = std::function<void(JSONMembers&, const SeatView&)>;

    explicit SeatRoutes(const Parts& parts) : SubjectHandler(parts) {}

    static SaleId sale_in(const JSONRequest& request);
    // Throws HTTPError 400.
    static std::optional<AccountNumber> account_in(const JSONRequest& request, const char* name);

    // Ends once this node knows all people and has read the sale's ledger. Both throw HTTPError.
    Task<LedgerRead> read_seats(SaleId id);
    SeatView view_of(const LedgerRead& read, const Seating::Scope& scope = {}) const;
    // If the action is accepted, `body` writes the response's members from the seats of the scope.
    Task<Response> submit(Caller sender, JSONRequest request, SaleId id, Action action,
                          SeatScope scope, SeatsBody body);
};

}  // namespace gavel::auction
