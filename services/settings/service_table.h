#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

// The services, with their names and addresses. runner/process_services.cpp makes them
// (docs/contributors/recipes.md, "Adding a service").

namespace gavel {

enum class Service : std::uint8_t {
    all,
    auction,
    bidding,
    history,
    accounts,
    backup,
    gateway,
    frontend,
    // Each of the following has a section of its own in the help.
    raft_node,
    two_phase_coordinator,
    notifier,
};

struct ServiceRow {
    Service service;
    const char* name;  // the value of SERVICE, and the host of the default URL
    std::uint16_t port;
    const char* port_setting;
    const char* url_setting = nullptr;  // null: no other service has a setting for its URL
    // A listed service needs no wiring of its own. From its row follow its two settings with their
    // help, its entry in Settings::listed, and its place in the gateway and in Status.
    bool is_listed = false;

    std::string default_url() const {
        return std::string("http://") + name + ':' + std::to_string(port);
    }
};

constexpr ServiceRow listed_service(ServiceRow row) {
    row.is_listed = true;
    return row;
}

inline constexpr auto service_table = std::to_array<ServiceRow>({
    {Service::auction, "auction_service", 8001, "AUCTION_SERVICE_PORT", "AUCTION_SERVICE_URL"},
    {Service::bidding, "bidding_service", 8002, "BIDDING_SERVICE_PORT", "BIDDING_SERVICE_URL"},
    {Service::history, "history_service", 8003, "HISTORY_SERVICE_PORT", "HISTORY_SERVICE_URL"},
    {Service::accounts, "accounts_service", 8005, "ACCOUNTS_SERVICE_PORT", "ACCOUNTS_SERVICE_URL"},
    {Service::backup, "backup_service", 8006, "BACKUP_SERVICE_PORT", "BACKUP_SERVICE_URL"},
    {Service::gateway, "gateway", 8000, "GATEWAY_PORT", "GATEWAY_URL"},
    {Service::frontend, "frontend", 8080, "FRONTEND_PORT"},
    {Service::raft_node, "raft_node", 9001, "RAFT_NODE_PORT"},
    {Service::two_phase_coordinator, "two_phase_coordinator", 9100, "COORDINATOR_PORT",
     "COORDINATOR_URL"},
    listed_service({Service::notifier, "notifier_service", 8004, "NOTIFIER_SERVICE_PORT",
                    "NOTIFIER_SERVICE_URL"}),
});

// REQUIRES: service != Service::all
constexpr const ServiceRow& row_of(Service service) {
    return *std::ranges::find(service_table, service, &ServiceRow::service);
}

}  // namespace gavel
