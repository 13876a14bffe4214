#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "services/auction/api/subject_handler.h"

namespace gavel::auction {

// The auction service over HTTP: one router with the routes of all subjects (README.md).
// Loop thread only. Borrows the attachments and their house.
class AuctionHandler : public JSONRequestHandler {
  public:
    AuctionHandler(Attachments& attachments, AccessMode mode, std::uint64_t max_image_bytes,
                   const StripeSettings& stripe = {});

    void append_to(MetricsPage& page) const;
    KeyQuota& key_quota() { return submitter_.key_quota(); }
    AccessMode mode() const { return submitter_.mode(); }
    void set_mode(AccessMode mode) { submitter_.set_mode(mode); }
    void set_stripe(const StripeSettings& stripe) { courier_.set_settings(stripe); }

  private:
    // First reads the auction in the path into memory, if it has left the book.
    void read_archived(const JSONRequest& request, const Responder& respond,
                       const Router::Route& next) const;

    AuctionHouse& house_;
    ImageLibrary image_library_;
    Submitter submitter_;
    People people_{image_library_.attachments()};
    CardCourier courier_;
    std::vector<std::unique_ptr<SubjectHandler>> handlers_;
};

}  // namespace gavel::auction
