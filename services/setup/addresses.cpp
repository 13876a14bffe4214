#include "services/setup/addresses.h"

#include <algorithm>

namespace gavel {
namespace {

bool is_private_ipv4(const std::string& address) {
    return AddressSet::parse("10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10")
        .contains(address);
}

int rank_of_interface(const std::string& name) {
    if (name.starts_with("wl")) return 0;
    return name.starts_with("en") || name.starts_with("eth") ? 1 : 2;
}

// An IPv6 client is identified by its /64 network (client_id_of()), so apart from loopback it never
// matches an interface's address.
bool is_own_address(const std::string& client) {
    if (client == client_id_of("127.0.0.1")) return true;
    const std::vector<InterfaceAddress> all = interface_addresses();
    return std::any_of(all.begin(), all.end(),
                       [&client](const InterfaceAddress& one) { return one.address == client; });
}

}  // namespace

std::vector<InterfaceAddress> wifi_addresses() {
    std::vector<InterfaceAddress> found = interface_addresses();
    std::erase_if(found, [](const InterfaceAddress& one) { return !is_private_ipv4(one.address); });
    std::sort(found.begin(), found.end(),
              [](const InterfaceAddress& one, const InterfaceAddress& other) {
                  return std::pair(rank_of_interface(one.interface), one.address) <
                         std::pair(rank_of_interface(other.interface), other.address);
              });
    return found;
}

bool has_local_url(const Settings& settings) {
    const std::string& host = settings.guard.public_host;
    return host.empty() || is_loopback(host);
}

// Docker gives a browser on the host a private address. No other machine reaches a port that is
// published on 127.0.0.1, unless a proxy leads there, and PUBLIC_URL tells if that one has HTTPS.
bool is_on_server(const Settings& settings, const std::string& client) {
    const bool has_plain_proxy =
        !has_local_url(settings) && !settings.public_url.starts_with("https://");
    return is_own_address(client) ||
           (settings.is_published_on_loopback && !has_plain_proxy && is_private_ipv4(client));
}

// Checks only an address that was chosen on the Setup page. An address from the environment may
// belong to a router or to a container's host, and so to no interface of this machine.
bool has_lost_address(const Environment& environment, const Settings& settings) {
    const std::string& host = settings.guard.public_host;
    return environment.source_of("PUBLIC_URL") == Environment::Source::page &&
           settings.service == Service::all && settings.raft.join_url.empty() &&
           is_private_ipv4(host) && !is_own_address(host);
}

std::string setup_url(const Environment& environment, const Settings& settings) {
    const bool is_published = settings.is_on_internet() &&
                              settings.public_url.starts_with("https://") &&
                              environment.source_of("PUBLIC_URL") != Environment::Source::page;
    return is_published || settings.service != Service::all ? settings.public_url
                                                            : settings.local_dashboard_url();
}

}  // namespace gavel
