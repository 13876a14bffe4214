#pragma once

#include <functional>
#include <optional>

#include "common/base/json_writer.h"
#include "common/http/json_request_handler.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/submitter.h"
#include "services/auction/api/tickets/seat_view.h"

namespace gavel::auction {

// What the handlers of seats and of the door have in common. Borrows its arguments.
class SeatRoutes : public JSONRequestHandler {
  protected:
    using SeatsBody = std::function<void(JSONMembers&, const SeatView&)>;

    SeatRoutes(Submitter& submitter, People& people);

    static SaleId sale_in(const JSONRequest& request);
    // Throws HTTPError 400.
    static std::optional<AccountNumber> account_in(const JSONRequest& request, const char* name);
    CallingAccount caller_of(const JSONRequest& request) const;

    // Ends once this node knows all people and has read the sale's ledger. Both throw HTTPError.
    Task<LedgerRead> read_seats(SaleId id);
    SeatView view_of(const LedgerRead& read, const Seating::Scope& scope = {}) const;
    // If the action is accepted, `body` writes the response's members from the seats of the scope.
    Task<Response> submit(Caller sender, JSONRequest request, SaleId id, Action action,
                          SeatScope scope, SeatsBody body);

    AuctionHouse& house_;
    Submitter& submitter_;
    People& people_;
};

}  // namespace gavel::auction
