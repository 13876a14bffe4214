#include "services/contract/public_url.h"

#include "common/http/network_address.h"
#include "common/http/url.h"

namespace gavel {

std::string_view host_of_public_url(std::string_view url) {
    constexpr std::string_view after_scheme = "://";
    const std::size_t scheme_end = url.find(after_scheme);
    if (scheme_end == std::string_view::npos) return "";
    url.remove_prefix(scheme_end + after_scheme.size());
    return split_host_port(url.substr(0, url.find('/'))).host;
}

bool leads_to_own_machine(std::string_view url) {
    return is_loopback(host_of_public_url(url));
}

}  // namespace gavel
