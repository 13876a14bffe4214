#include "services/settings/ignored_settings.h"

#include <algorithm>
#include <functional>
#include <string>

#include "common/http/network_address.h"

namespace gavel {
namespace {

bool may_be_own_auction_service(const Settings& settings, const ServiceURL& url) {
    return url.port == settings.auction_port &&
           (settings.listens_on_all_addresses() || url.host == settings.bind_address ||
            is_loopback(url.host));
}

}  // namespace

void refuse_ignored_settings(const Environment& environment, const Settings& settings) {
    const auto refuse = [&environment](const char* name, const char* reason) {
        if (environment.find(name)) throw ConfigError(std::string(name) + ' ' + reason);
    };
    if (settings.service == Service::raft_node) {
        refuse("AUCTION_LOG",
               "does not apply to SERVICE=raft_node, whose log is raft.db in DATA_DIR; remove it");
    }
    if (!settings.runs(Service::auction)) return;
    for (const char* name : {"RAFT_PEERS", "RAFT_NODE_ID"}) {
        refuse(name,
               "needs SERVICE=raft_node; otherwise this process would keep a house of its own. To "
               "run all services on each machine of a cluster, remove it, and start the further "
               "machines with JOIN");
    }
    if (settings.service != Service::all) return;
    if (settings.coordinator_urls.empty()) {
        refuse("PARTICIPANTS",
               "needs SERVICE=two_phase_coordinator, and the gateway needs COORDINATOR_URL; "
               "otherwise no participant votes");
    }
    const bool shares_log = !settings.raft.join_url.empty() || !settings.auction_database.empty();
    const auto may_be_own = std::bind_front(may_be_own_auction_service, std::cref(settings));
    if (!shares_log && std::ranges::none_of(settings.auction_urls, may_be_own)) {
        refuse(row_of(Service::auction).url_setting,
               "names another server, but without SERVICE this process would keep a house of its "
               "own; set SERVICE or JOIN, or remove it");
    }
}

}  // namespace gavel
