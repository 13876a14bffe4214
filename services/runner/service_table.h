#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

// The services that need no wiring of their own. From a row of the table follow the service's
// settings and their help, its port, its metrics, and its place in the gateway and in Status
// (docs/development.md, "Adding a service").

namespace gavel {
namespace accounts {
class AccountsService;
}

class AuctionNode;
class Host;
class JSONRequestHandler;
class MetricsPage;
class ServiceClient;
struct Settings;

// What a process offers to such a service. All of it outlives the service.
struct ServiceContext {
    Host& host;
    const Settings& settings;
    ServiceClient& auctions;
    ServiceClient& accounts;
    std::string database_path;  // of ListedService::database
    std::function<void(const std::string& why)> on_fatal;
    // These two are null unless they run in this process.
    const AuctionNode* node;
    const accounts::AccountsService* own_accounts;
};

struct MadeService {
    std::shared_ptr<JSONRequestHandler> handler;
    std::function<void(MetricsPage&)> append_metrics;
    std::function<void()> start;
};

struct ListedService {
    // "notifier" gives SERVICE=notifier_service, NOTIFIER_SERVICE_PORT and NOTIFIER_SERVICE_URL.
    const char* name;
    std::uint16_t port;
    MadeService (*make)(const ServiceContext&);
    const char* database = nullptr;  // the name of its file in DATA_DIR; null: it has none
    // If false, a process with all services opens no port for it, and reports its metrics on the
    // gateway's port.
    bool always_listens = false;

    std::string service_name() const { return name + std::string("_service"); }
    std::string default_url() const {
        return "http://" + service_name() + ':' + std::to_string(port);
    }
    // `suffix` is "PORT" or "URL".
    std::string setting(const char* suffix) const;
};

std::span<const ListedService> listed_services();

}  // namespace gavel
