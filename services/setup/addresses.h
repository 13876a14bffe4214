#pragma once

#include <string>
#include <vector>

#include "common/http/network_address.h"
#include "services/settings/settings.h"

// The network addresses of this machine, and those at which its dashboard is opened.

namespace gavel {

// The private IPv4 addresses that phones may reach. Those of wireless interfaces come first, and
// those of containers and tunnels last.
std::vector<InterfaceAddress> wifi_addresses();

// PUBLIC_URL is unset, or leads to the browser's own machine.
bool has_local_url(const Settings& settings);

// True for a browser on this machine, or on the host of its container. `client` is a
// JSONRequest::client().
bool is_on_server(const Settings& settings, const std::string& client);

// True if the page has chosen an address in a Wi-Fi, and the machine no longer has it.
bool has_lost_address(const Environment& environment, const Settings& settings);

// The dashboard's URL in a setup link. It works whatever the page has saved.
std::string setup_url(const Environment& environment, const Settings& settings);

}  // namespace gavel
