#pragma once

#include <cstdint>
#include <memory>

#include "common/http/json_request_handler.h"
#include "services/auction/api/submitter.h"
#include "services/auction/attachments/people.h"
#include "services/auction/cards/card_courier.h"

namespace gavel::auction {

// The largest value of a query parameter that is a position in the log or a list.
inline constexpr std::uint64_t any_index = ~0ULL;

// The base class of the handlers in the subjects' folders. Each handler is private to its source
// file, which defines a MakeHandler for the list in auction_handler.cpp. Loop thread only.
class SubjectHandler : public JSONRequestHandler {
  public:
    // What a handler borrows from the AuctionHandler.
    struct Parts {
        Submitter& submitter;
        ImageLibrary& images;
        People& people;
        CardCourier& courier;
        const Router& router;  // has the routes of all subjects once the service is constructed
    };

  protected:
    explicit SubjectHandler(const Parts& parts)
        : JSONRequestHandler("auction_service"),
          house_(parts.submitter.house()),
          submitter_(parts.submitter),
          attachments_(parts.images.attachments()),
          people_(parts.people),
          courier_(parts.courier) {}

    const AuctionBook& book() const { return house_.live().book(); }
    // See find_account(). The result has no role if the caller is anonymous.
    CallingAccount caller_of(const JSONRequest& request) const {
        return find_account(request.caller(), book().accounts(), house_.clock().now_us());
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    Attachments& attachments_;
    People& people_;
    CardCourier& courier_;
};

using MakeHandler = std::unique_ptr<SubjectHandler>(const SubjectHandler::Parts&);

}  // namespace gavel::auction
