#pragma once

#include <string_view>

namespace gavel {

// The host in the address of the dashboard, like "example.org" or "[::1]". Borrows the text.
std::string_view host_of_public_url(std::string_view url);

}  // namespace gavel
