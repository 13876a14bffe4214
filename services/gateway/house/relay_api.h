#pragma once

#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/status.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// Its name in Parts::listed, and in error texts.
inline constexpr const char* notifier_name = "notifier service";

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
        bool is_url_set = true;  // false: `public_url` is the default
    };

    explicit RelayAPI(const Parts& parts) : parts_(parts) {}

    Task<Response> read_history(const JSONRequest& request);
    Task<Response> read_notifications(JSONRequest request);
    Task<Response> read_transactions(JSONRequest request);
    Task<Response> read_deliveries(JSONRequest request, CallerCheck check);

    // These three forward the request to its path without /api: the first two to the auction
    // service, the third to one of Parts::listed.
    void read_linearizable(const JSONRequest& request, const Responder& respond);
    Task<Response> write(JSONRequest request, CallerCheck check);
    Task<Response> ask_listed(const char* name, JSONRequest request, CallerCheck check);

    // read_linearizable() for a secret, which no cache may keep.
    void read_secret(const JSONRequest& request, const Responder& respond);
    // read_secret() for what anybody may read, and of which the staff sees more. With `as_guest`,
    // the credential is not passed on.
    void read_public(const JSONRequest& request, const Responder& respond);
    // read_secret() for the open work of a sale, to which it adds the failed mails.
    Task<Response> read_open_work(JSONRequest request);
    // Likewise for the last restore, to which it adds the waiting mails and the house's address.
    Task<Response> read_restore(JSONRequest request);
    // The notifier's outbox, whatever the method of the request is.
    Task<Response> read_outbox(const JSONRequest& request);
    // The invitations and bills of a sale that the notifier has not sent.
    Task<Response> read_unsent_mails(JSONRequest request, CallerCheck check);
    // write() for a guest list. It refuses invitations whose links no guest could open.
    Task<Response> change_guests(JSONRequest request, CallerCheck check);
    // read_linearizable() for a page of a list.
    void read_page(const JSONRequest& request, const Responder& respond);
    // A sale as a calendar file.
    Task<Response> read_calendar(JSONRequest request);

    // read_linearizable() and read_secret() as steps of a task.
    Task<Response> fetch(const JSONRequest& request);
    Task<Response> fetch_secret(JSONRequest request);
    // One of Parts::listed. Throws HTTPError 404 if there is none.
    ServiceClient& listed(const char* name) const;

  private:
    Task<Response> read_from_service(ServiceClient* service, const char* name, const char* path,
                                     JSONRequest request);

    const Parts parts_;
};

}  // namespace gavel::gateway
