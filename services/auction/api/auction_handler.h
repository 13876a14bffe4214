#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/api/submitter.h"

namespace gavel::auction {

// The auction service over HTTP: passes each request to the handler of its resource (handlers.h).
// Loop thread only. Borrows the attachments and their house.
class AuctionHandler : public JSONRequestHandler {
  public:
    AuctionHandler(Attachments& attachments, AccessMode mode, std::uint64_t max_image_bytes);

    void append_to(MetricsPage& page) const;
    KeyQuota& key_quota() { return submitter_.key_quota(); }
    AccessMode mode() const { return submitter_.mode(); }
    void set_mode(AccessMode mode) { submitter_.set_mode(mode); }
    void set_name_check(NameCheck check) { submitter_.set_name_check(std::move(check)); }

    // First reads the auction in the path into memory, if it has left the book.
    void handle(JSONRequest request, Responder respond) const override;
    bool take_shortcut(const RequestView& request, const Responder& respond) const override {
        return bids_->take_shortcut(request, respond);
    }

  private:
    // `part` is the segment of the path after an auction's id.
    const JSONRequestHandler& handler_of(std::string_view resource, std::string_view part) const;

    AuctionHouse& house_;
    ImageLibrary image_library_;
    Submitter submitter_;
    People people_{image_library_.attachments()};
    const std::unique_ptr<JSONRequestHandler> auctions_ = auctions_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> bids_ = bids_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> sales_ = sales_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> settlement_ = settlement_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> transactions_ = transactions_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> settings_ = settings_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> accounts_ = accounts_handler(submitter_);
    const std::unique_ptr<JSONRequestHandler> images_ = images_handler(submitter_, image_library_);
    const std::unique_ptr<JSONRequestHandler> persons_ =
        people_handler(submitter_, image_library_.attachments(), people_);
    const std::unique_ptr<JSONRequestHandler> invoices_ =
        invoices_handler(submitter_, image_library_.attachments(), people_);
    const std::unique_ptr<JSONRequestHandler> attachments_ =
        attachments_handler(image_library_.attachments());
    const std::unique_ptr<JSONRequestHandler> log_ = log_handler(house_);
};

}  // namespace gavel::auction
