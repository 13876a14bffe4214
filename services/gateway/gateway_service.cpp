#include "services/gateway/gateway_service.h"

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/http/headers.h"
#include "common/http/tracing/trace.h"
#include "common/runtime/unreadable_json.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/answer_links.h"

namespace gavel::gateway {
namespace {

// A single probe can fail while a cluster elects a new leader, for which bids wait.
constexpr int probes_until_paused = 2;

}  // namespace

GatewayService::GatewayService(Host& host, const Clients& clients, ClusterStatus::Nodes nodes,
                               std::function<bool()> has_replicas, std::size_t max_subscribers)
    : JSONRequestHandler("gateway"),
      loop_(host.loop()),
      clients_(clients),
      view_(loop_),
      compressor_(host.make_thread("compression", {.background = true})),
      compression_(loop_, *compressor_),
      hub_(host, view_, *compressor_, max_subscribers, &clients.auctions),
      follower_(service(), loop_, clients.auctions, view_),
      writes_(
          loop_, clients.auctions, clients.bidding, view_,
          {host.random(), std::move(has_replicas), clients.coordinator, clients.behind_bidding}),
      cluster_(loop_, clients.auctions, std::move(nodes), clients.public_peers, clients.encryption),
      status_({host, view_, hub_, services_behind(clients), clients.access == AccessMode::tokens}),
      health_({host, cluster_, status_, clients.auctions, clients.accounts,
               client_named(clients.listed, "notifier service"), clients.setup.service,
               clients.watched.coordinators, [this] { return readiness().status == 200; },
               clients.watched.own_node, &writes_.bid_failures()}),
      audit_(loop_, clients.accounts),
      lookup_(clients.auctions, clients.access),
      gate_(std::make_unique<RouteGate>(host, lookup_, writes_, clients.access,
                                        clients.cluster_secret)),
      go_(*gate_, loop_, view_, writes_, clients.history, audit_),
      operator_link_({host, clients.auctions, clients.public_url,
                      clients.secrets_dir.empty() ? "" : clients.secrets_dir + "/operator-link",
                      clients.start_lines, clients.setup.cluster_secret, clients.setup.announce,
                      clients.has_admin_token}),
      setup_sessions_({host, clients.auctions, clients.setup.cluster_secret,
                       clients.setup.other_secret, clients.secrets_dir + "/setup-sessions"}),
      people_(clients.auctions, clients.accounts),
      sign_in_(*gate_, {host, people_, writes_, lookup_, operator_link_, setup_sessions_,
                        clients.access, clients.public_url}),
      accounts_(*gate_, {host, clients.auctions, people_, sign_in_, writes_, clients.public_url}),
      credentials_(*gate_, {host, clients.auctions, writes_, lookup_, clients.public_url}),
      converter_(host.make_thread("jpeg", {.background = true})),
      images_(*gate_, loop_, clients.auctions, writes_, *converter_),
      activity_(host, view_, hub_),
      settlement_(*gate_, loop_, clients.auctions, people_, lookup_),
      relay_(*gate_, clients.auctions, clients_.listed, view_, writes_),
      invoices_(*gate_, view_, writes_, relay_),
      sales_(*gate_, {host, relay_, clients.auctions, clients.public_url, clients.is_url_set}),
      history_(*gate_, {relay_, clients.auctions, clients.history, writes_, lookup_}),
      mails_(*gate_, {relay_, people_}),
      auctions_(*gate_, loop_, view_, writes_, relay_, activity_),
      stream_(*gate_, view_, hub_, lookup_, clients.access),
      house_(*gate_, {loop_, clients.auctions, view_, writes_, health_, status_, activity_,
                      [this] { return readiness(); }, clients.public_url}),
      setup_(*gate_, {host, clients_.setup, setup_sessions_, clients.public_url}),
      webhooks_(*gate_, host, relay_),
      withdrawals_(*gate_, router(), writes_),
      bidding_probe_(loop_, limits::probe_timeout_ms, [&auctions = clients.auctions] {
          return std::vector<SharedProbe::Target>{{&auctions}};
      }) {
    for (const PublicHandler* const handler : std::initializer_list<const PublicHandler*>{
             &auctions_, &stream_, &history_, &images_, &sales_, &invoices_, &settlement_,
             &sign_in_, &accounts_, &credentials_, &webhooks_, &mails_, &house_, &setup_,
             &withdrawals_, &go_}) {
        router().include(handler->router());
    }
    if (clients.access == AccessMode::tokens) hub_.keep_notices_private();
    relay_.forward_all_but(router());
    router().include(relay_.router());
    view_.when_log_lost([this] { writes_.forget_acknowledged(); });
}

// The gate owns the tasks of the handlers, and none of them may resume once a handler is gone.
GatewayService::~GatewayService() {
    gate_.reset();
}

Response GatewayService::readiness() const {
    const bool follows = view_.caught_up() && follower_.connected();
    if (!follows) return ready_unless("the auction service's feed is not being followed");
    return JSONResponse(200, {{"status", "ready"}, {"index", view_.last_event_index()}});
}

std::vector<GatewayStatus::Service> GatewayService::services_behind(const Clients& clients) {
    std::vector<GatewayStatus::Service> services = {{"auction service", clients.auctions},
                                                    {"bidding service", clients.bidding},
                                                    {"history service", clients.history}};
    for (const auto& service : clients.listed) services.push_back(service);
    if (clients.accounts != nullptr) {
        services.push_back(
            {"accounts service", *clients.accounts, !clients.watched.is_accounts_optional});
    }
    return services;
}

void GatewayService::start() {
    follower_.start();
    activity_.start();
    setup_sessions_.start();
    if (clients_.accounts != nullptr) operator_link_.offer();
    tasks_.add(keep_running(&loop_, [this] { return watch_bidding(); }));
}

Task<> GatewayService::watch_bidding() {
    int failed_probes = 0;  // in a row
    while (true) {
        if (hub_.has_subscribers()) {
            const auto answers = co_await bidding_probe_.read();
            failed_probes = answers.front().ok() ? 0 : failed_probes + 1;
            hub_.set_paused(failed_probes >= probes_until_paused);
        }
        co_await pause_ms(loop_, limits::probe_keep_ms);
    }
}

void GatewayService::append_to(MetricsPage& page) const {
    follower_.append_to(page);
    audit_.append_to(page);
    health_.append_to(page);
    images_.append_to(page);
    const EventHub::Counters stream = hub_.counters();
    page.gauge("gavel_stream_subscribers", "Open event streams.", {},
               static_cast<double>(stream.subscribers));
    page.gauge("gavel_stream_max_subscribers", "The limit of open event streams.", {},
               static_cast<double>(hub_.max_subscribers()));
    page.gauge("gavel_stream_queued_bytes", "Bytes that subscribers have not received yet.", {},
               static_cast<double>(stream.queued_bytes));
    page.counter("gavel_stream_events_total", "Events sent to subscribers.", {},
                 stream.delivered_events);
    page.counter("gavel_stream_bytes_total", "Bytes sent to subscribers.", {},
                 stream.delivered_bytes);
    page.counter("gavel_stream_slow_subscribers_total",
                 "Subscribers disconnected because they read too slowly.", {},
                 stream.disconnected_slow);
    page.gauge("gavel_auctions", "Auctions in the gateway's view.", {},
               static_cast<double>(view_.auctions().size()));
}

void GatewayService::handle(JSONRequest&& request, Responder respond) const {
    if (!asks_for_trace(request)) return dispatch(std::move(request), std::move(respond));
    tasks_.add(dispatch_with_trace(std::move(request), std::move(respond)));
}

// The header must not change the outcome. So if the caller is no operator, or cannot be looked up
// now, the request goes on without a trace.
Task<> GatewayService::dispatch_with_trace(JSONRequest request, Responder respond) const {
    const auto trace = std::make_shared<Trace>(loop_, *this, request);
    const auto caller = co_await lookup_.guess(request);
    if (caller && caller->is_operator()) attach_trace(trace, request, respond);
    dispatch(std::move(request), std::move(respond));
}

void GatewayService::dispatch(JSONRequest&& request, Responder&& respond) const {
    const Router::Route* const row = router().select(request);
    const Audit audit = row != nullptr ? row->policy.audit : Audit(Audit::When::refused);
    std::string read_target = is_read(request.method()) ? request.target() : "";
    respond = compression_.responder_for(request, std::move(respond));
    Responder recorded([record = audit_.recorder(request, audit), target = std::move(read_target),
                        respond = std::move(respond)](Response&& response) {
        record(response);
        if (response.status == 201) add_location(response);
        if (response.status == 200 && !target.empty()) add_link(response, target);
        respond(std::move(response));
    });
    if (row == nullptr) return JSONRequestHandler::handle(std::move(request), std::move(recorded));
    row->answer(request, recorded);
}

void GatewayService::handle_unmatched(const JSONRequest& request, const Responder& respond) const {
    if (request.path() == "/")
        throw HTTPError(404, "not found: this port's API is described at /docs");
    JSONRequestHandler::handle_unmatched(request, respond);
}

}  // namespace gavel::gateway
