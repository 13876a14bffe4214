#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/compression.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/contract/feed_follower.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/accounts_api.h"
#include "services/gateway/accounts/audit_queue.h"
#include "services/gateway/accounts/credentials_api.h"
#include "services/gateway/accounts/operator_link.h"
#include "services/gateway/accounts/people.h"
#include "services/gateway/accounts/sign_in_api.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/activity.h"
#include "services/gateway/health/health_watch.h"
#include "services/gateway/health/status.h"
#include "services/gateway/house/history_api.h"
#include "services/gateway/house/house_api.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/house/setup_api.h"
#include "services/gateway/lots/auctions_api.h"
#include "services/gateway/lots/go_dialect_handler.h"
#include "services/gateway/lots/images_api.h"
#include "services/gateway/messages/mails_api.h"
#include "services/gateway/messages/webhooks_api.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/route_gate.h"
#include "services/gateway/routes/writes_api.h"
#include "services/gateway/sales/invoices_api.h"
#include "services/gateway/sales/sales_api.h"
#include "services/gateway/sales/settlement_api.h"
#include "services/gateway/stream/event_hub.h"
#include "services/gateway/stream/stream_api.h"

namespace gavel::gateway {

// The gateway: the public REST API, the event stream (docs/api/api.md), and the API of an earlier
// platform written in Go (go_dialect_handler.h). Auctions are read from the gateway's own view; the
// services behind the gateway answer everything else. This class puts the parts together, and
// serves the routes of all handlers. Loop thread only; borrows the host and the clients.
class GatewayService : public JSONRequestHandler {
  public:
    // What the verdict on health needs to know of the settings.
    struct Watched {
        std::vector<ClusterStatus::Node> coordinators;  // each with a client of its own
        // See GatewayStatus::Service::is_configured.
        bool is_accounts_optional;
        std::function<std::uint64_t()> own_node;  // see HealthWatch::Parts
    };
    struct Clients {
        ServiceClient& auctions;
        ServiceClient& bidding;
        ServiceClient& history;
        // The services to which the Relay forwards by name, such as "notifier service".
        std::vector<GatewayStatus::Service> listed = {};
        ServiceClient* coordinator = nullptr;  // null: no two-phase commit
        // Null: accounts have no names, nothing is audited, and no link lets an operator in.
        ServiceClient* accounts = nullptr;
        AccessMode access = AccessMode::open;
        std::string public_url = {};   // of the dashboard, without a slash at its end
        std::string secrets_dir = {};  // for the first operator's link; "": it is only printed
        std::vector<std::string> start_lines = {};   // see OperatorLink
        std::vector<std::string> public_peers = {};  // see ClusterStatus
        SetupLinks setup = {};
        PeerEncryption encryption = {};
        Watched watched = {};
        std::string cluster_secret = {};          // for RepetitionGuard
        ServiceClient* behind_bidding = nullptr;  // see WritePath::Options
        bool is_url_set = true;                   // false: `public_url` is the default
        bool has_admin_token = false;
    };

    // `nodes` lists those of the auction service, `has_replicas` returns whether it is a cluster
    // now.
    GatewayService(
        Host& host, const Clients& clients,
        ClusterStatus::Nodes nodes = [] { return std::vector<ClusterStatus::Node>(); },
        std::function<bool()> has_replicas = [] { return false; },
        std::size_t max_subscribers = limits::max_subscribers);
    ~GatewayService() override;

    // Begins to follow the auction service's feed, and prints a sign-in link if there is no
    // operator.
    void start();
    void watch_health() { health_.keep_watching(); }
    // See AuditQueue::flush().
    bool flush_audit_rows() { return audit_.flush(); }
    void append_to(MetricsPage& page) const;

    // Traces the request if an operator asks for that.
    void handle(JSONRequest&& request, Responder respond) const override;
    // The Go dialect alone.
    const JSONRequestHandler& go_handler() const { return go_; }

  private:
    Task<> dispatch_with_trace(JSONRequest request, Responder respond) const;
    // Records requests for the audit log, and completes the headers of answers.
    void dispatch(JSONRequest&& request, Responder&& respond) const;
    void handle_unmatched(const JSONRequest& request, const Responder& respond) const override;
    Response readiness() const;
    static std::vector<GatewayStatus::Service> services_behind(const Clients& clients);
    // Probes the auction service each second while the event stream has subscribers. Bidding is
    // paused while the service cannot be reached or its cluster has no majority.
    Task<> watch_bidding();

    Scheduler& loop_;
    const Clients clients_;
    AuctionsView view_;
    const std::unique_ptr<Executor> compressor_;  // a thread that compresses answers
    ResponseCompression compression_;
    EventHub hub_;
    FeedFollower follower_;
    WritePath writes_;
    ClusterStatus cluster_;
    GatewayStatus status_;
    HealthWatch health_;
    mutable AuditQueue audit_;  // handle(), which is const, records requests
    AccountLookup lookup_;
    std::unique_ptr<RouteGate> gate_;
    GoDialectHandler go_;
    OperatorLink operator_link_;
    SetupSessions setup_sessions_;
    People people_;
    SignInAPI sign_in_;
    AccountsAPI accounts_;
    CredentialsAPI credentials_;
    const std::unique_ptr<Executor> converter_;  // a thread that converts images
    ImagesAPI images_;
    Activity activity_;
    SettlementAPI settlement_;
    Relay relay_;
    InvoicesAPI invoices_;
    SalesAPI sales_;
    HistoryAPI history_;
    MailsAPI mails_;
    AuctionsAPI auctions_;
    StreamAPI stream_;
    HouseAPI house_;
    SetupAPI setup_;
    WebhooksAPI webhooks_;
    WritesAPI withdrawals_;
    SharedProbe bidding_probe_;
    mutable Tasks tasks_;
};

}  // namespace gavel::gateway
