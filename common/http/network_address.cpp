#include "common/http/network_address.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <optional>
#include <stdexcept>

#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/url.h"

namespace gavel {
namespace {

constexpr int address_bits = 128;
constexpr std::size_t mapped_bytes = 12;  // before an IPv4 address
constexpr IPAddress mapped_prefix = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr IPAddress translated_prefix = {0, 0x64, 0xff, 0x9b};  // 64:ff9b::/96, RFC 6052

bool has_prefix(const IPAddress& address, const IPAddress& prefix, int bits) {
    const auto whole_bytes = static_cast<std::size_t>(bits / 8);
    if (std::memcmp(address.data(), prefix.data(), whole_bytes) != 0) return false;
    return bits % 8 == 0 || (address[whole_bytes] ^ prefix[whole_bytes]) >> (8 - bits % 8) == 0;
}

bool is_ipv4(const IPAddress& address) {
    return has_prefix(address, mapped_prefix, mapped_bytes * 8);
}

std::optional<IPAddress> parse_address(std::string_view text) {
    const std::string terminated(text);
    IPAddress address = mapped_prefix;
    if (::inet_pton(AF_INET, terminated.c_str(), address.data() + mapped_bytes) == 1 ||
        ::inet_pton(AF_INET6, terminated.c_str(), address.data()) == 1) {
        return address;
    }
    return std::nullopt;
}

std::optional<IPAddress> read_address(const sockaddr_storage& socket_address) {
    IPAddress address = mapped_prefix;
    if (socket_address.ss_family == AF_INET) {
        const auto& v4 = reinterpret_cast<const sockaddr_in&>(socket_address);
        std::memcpy(address.data() + mapped_bytes, &v4.sin_addr, sizeof v4.sin_addr);
    } else if (socket_address.ss_family == AF_INET6) {
        const auto& v6 = reinterpret_cast<const sockaddr_in6&>(socket_address);
        std::memcpy(address.data(), &v6.sin6_addr, sizeof v6.sin6_addr);
    } else {
        return std::nullopt;
    }
    return address;
}

std::string text_of(const IPAddress& address) {
    char text[INET6_ADDRSTRLEN] = "";
    if (is_ipv4(address)) {
        ::inet_ntop(AF_INET, address.data() + mapped_bytes, text, sizeof text);
    } else {
        ::inet_ntop(AF_INET6, address.data(), text, sizeof text);
    }
    return text;
}

bool is_public_address(IPAddress address) {
    static const auto assigned = AddressSet::parse("0.0.0.0/0,2000::/3");
    static const auto special = AddressSet::parse(
        "0.0.0.0/8,"        // this network
        "10.0.0.0/8,"       // private
        "100.64.0.0/10,"    // shared by a carrier's customers
        "127.0.0.0/8,"      // loopback
        "169.254.0.0/16,"   // link local, metadata services of clouds
        "172.16.0.0/12,"    // private
        "192.0.0.0/24,"     // protocol assignments
        "192.0.2.0/24,"     // documentation
        "192.88.99.0/24,"   // 6to4 relays
        "192.168.0.0/16,"   // private
        "198.18.0.0/15,"    // benchmarks
        "198.51.100.0/24,"  // documentation
        "203.0.113.0/24,"   // documentation
        "224.0.0.0/3,"      // multicast and reserved
        "2001::/23,"        // protocol assignments
        "2001:db8::/32,"    // documentation
        "2002::/16,"        // 6to4: contains an IPv4 address
        "3fff::/20");       // documentation
    if (has_prefix(address, translated_prefix, mapped_bytes * 8)) {
        std::copy_n(mapped_prefix.begin(), mapped_bytes, address.begin());
    }
    return assigned.contains(address) && !special.contains(address);
}

}  // namespace

AddressSet AddressSet::parse(std::string_view list) {
    AddressSet set;
    while (!list.empty()) {
        const auto part = list.substr(0, list.find(','));
        const auto slash = part.find('/');
        const auto address = parse_address(part.substr(0, slash));
        const int max_bits = address && is_ipv4(*address) ? 32 : address_bits;
        const auto bits = slash == std::string_view::npos
                              ? max_bits
                              : parse_number<int>(part.substr(slash + 1)).value_or(-1);
        if (!address || bits < 0 || bits > max_bits) {
            throw std::invalid_argument(
                "\"" + std::string(part) +
                "\" is neither an IP address nor a network like 10.0.0.0/8");
        }
        set.networks_.push_back({*address, address_bits - max_bits + bits});
        list.remove_prefix(std::min(list.size(), part.size() + 1));
    }
    return set;
}

bool AddressSet::contains(std::string_view text) const {
    if (networks_.empty()) return false;
    const auto address = parse_address(text);
    return address && contains(*address);
}

bool AddressSet::contains(const IPAddress& address) const {
    return std::any_of(networks_.begin(), networks_.end(), [&](const auto& network) {
        return has_prefix(address, network.address, network.bits);
    });
}

std::string address_text(const sockaddr_storage& address) {
    const auto read = read_address(address);
    return read ? text_of(*read) : "";
}

std::vector<InterfaceAddress> interface_addresses() {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return {};
    const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owned(first, &::freeifaddrs);
    std::vector<InterfaceAddress> all;
    for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next) {
        if (one->ifa_addr == nullptr || (one->ifa_flags & IFF_RUNNING) == 0) continue;
        const int family = one->ifa_addr->sa_family;
        if (family != AF_INET && family != AF_INET6) continue;
        sockaddr_storage address{};
        std::memcpy(&address, one->ifa_addr,
                    family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
        all.push_back({address_text(address), one->ifa_name});
    }
    return all;
}

std::string ipv4_beside(std::string_view address, const std::vector<InterfaceAddress>& all) {
    const auto own = std::find_if(all.begin(), all.end(),
                                  [address](const auto& one) { return one.address == address; });
    if (own == all.end()) return "";
    const auto found = std::find_if(all.begin(), all.end(), [own](const auto& one) {
        return one.interface == own->interface && one.address.find(':') == std::string::npos;
    });
    return found == all.end() ? "" : found->address;
}

bool is_loopback(std::string_view host) {
    return host == "localhost" || host == "::1" || host == "[::1]" ||
           (host.starts_with("127.") && address_in(host));
}

bool is_public(const sockaddr_storage& address) {
    const auto read = read_address(address);
    return read && is_public_address(*read);
}

bool is_public(std::string_view text) {
    if (text.starts_with("127.")) return false;  // most requests: spares the parsing
    const auto address = parse_address(text);
    return address && is_public_address(*address);
}

bool is_public_name(std::string_view host) {
    constexpr std::array<std::string_view, 5> private_domains = {".localhost", ".local", ".lan",
                                                                 ".internal", ".home.arpa"};
    const bool is_address = host.find_first_not_of("0123456789.") == std::string_view::npos ||
                            host.find(':') != std::string_view::npos;
    if (is_address || host.find('.') == std::string_view::npos) return false;
    return std::none_of(private_domains.begin(), private_domains.end(), [&](auto domain) {
        return host.size() >= domain.size() &&
               equal_ignoring_case(host.substr(host.size() - domain.size()), domain);
    });
}

bool may_be_public(std::string_view host) {
    return is_public(address_in(host).value_or("")) || is_public_name(host);
}

std::optional<std::string_view> address_in(std::string_view text) {
    if (parse_address(text)) return text;
    auto [host, port] = split_host_port(text);
    if (port && !parse_number<std::uint16_t>(*port)) return std::nullopt;
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return parse_address(host) ? std::optional(host) : std::nullopt;
}

std::string client_id_of(std::string_view text) {
    constexpr std::size_t network_bytes = 8;
    text = text.substr(0, INET6_ADDRSTRLEN - 1);
    if (text.find(':') == std::string_view::npos) return std::string(text);
    if (text == "::1") return "127.0.0.1";
    auto address = parse_address(text);
    if (!address) return std::string(text);
    if (!is_ipv4(*address)) std::fill(address->begin() + network_bytes, address->end(), 0);
    return text_of(*address);
}

}  // namespace gavel
