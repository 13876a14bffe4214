#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/status.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// The routes that the gateway passes on to the service that answers them. Loop thread only; borrows
// all parts.
class RelayAPI {
  public:
    struct Parts {
        ServiceClient& auctions;
        ServiceClient& history;
        const std::vector<GatewayStatus::Service>& listed;
        const AuctionsView& view;
        WritePath& writes;
        std::string public_url;
        Host& host;
    };

    explicit RelayAPI(const Parts& parts) : parts_(parts) {}

    void read_history(const JSONRequest& request, const Responder& respond);
    void read_notifications(const JSONRequest& request, const Responder& respond);
    void read_transactions(const JSONRequest& request, const Responder& respond);
    AfterCheck read_deliveries(const JSONRequest& request);

    // These three forward the request to its path without /api: the first two to the auction
    // service, the third to one of Parts::listed.
    void read_linearizable(const JSONRequest& request, const Responder& respond);
    AfterCheck write(const JSONRequest& request);
    AfterCheck ask_listed(const char* name, const JSONRequest& request);

    // read_linearizable() for a secret, which no cache may keep.
    void read_secret(const JSONRequest& request, const Responder& respond);
    // read_secret() for what anybody may read, and of which the staff sees more. With `as_guest`,
    // the credential is not passed on.
    void read_public(const JSONRequest& request, const Responder& respond);
    // read_secret() for the open work of a sale, to which it adds the failed mails.
    void read_open_work(const JSONRequest& request, const Responder& respond);
    // Likewise for the last restore, to which it adds the waiting mails and the house's address.
    void read_restore(const JSONRequest& request, const Responder& respond);
    // The notifier's outbox, whatever the method of the request is.
    void read_outbox(const JSONRequest& request, const Responder& respond);
    // read_linearizable() for a page of a list.
    void read_page(const JSONRequest& request, const Responder& respond);
    // A sale as a calendar file.
    void read_calendar(const JSONRequest& request, const Responder& respond);

  private:
    // read_secret(), whose body `join` completes with the notifier's response about its outbox.
    void read_with_outbox(const JSONRequest& request, const Responder& respond,
                          std::function<std::string(const std::string&, const Response&)> join);
    void read_from_service(ServiceClient& service, const char* name, const std::string& path,
                           const JSONRequest& request, std::function<void(Response)> respond);
    // Throws HTTPError 404 if there is none.
    ServiceClient& listed(const char* name) const;

    const Parts parts_;
};

}  // namespace gavel::gateway
