#pragma once

#include <string_view>

namespace gavel {

// The host in the address of the dashboard, like "example.org" or "[::1]". Borrows the text.
std::string_view host_of_public_url(std::string_view url);

// True for a loopback address, which works only in a browser on the server's own machine.
bool leads_to_own_machine(std::string_view url);

}  // namespace gavel
