#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "services/auction/api/seats/seat_view.h"
#include "services/auction/api/submitter.h"

namespace gavel::auction {

// What the handlers of seats and of the door have in common. Borrows its arguments.
class SeatRoutes : public JSONRequestHandler {
  protected:
    using WithSeats = std::function<void(const SeatView&)>;
    using SeatsBody = std::function<std::string(const SeatView&)>;

    SeatRoutes(Submitter& submitter, People& people);

    static SaleId sale_in(const JSONRequest& request);
    // Throws HTTPError 400.
    static std::optional<AccountNumber> account_in(const JSONRequest& request, const char* name);
    CallingAccount caller_of(const JSONRequest& request) const;

    // Calls `then` once this node knows all people and has read the sale's ledger. If that fails,
    // or if `then` throws HTTPError, it responds with the error.
    void with_seats(SaleId id, const Responder& respond, WithSeats then);
    // If the action is accepted, responds with `body` of the seats after it. Never throws
    // HTTPError, so a callback can call it.
    void submit(const Caller& sender, const JSONRequest& request, SaleId id, Action action,
                const SeatsBody& body, const Responder& respond);

    AuctionHouse& house_;
    Submitter& submitter_;
    People& people_;
    Lifetime lifetime_;
};

}  // namespace gavel::auction
