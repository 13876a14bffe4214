#pragma once

#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gavel {

// An IPv6 address in network byte order. An IPv4 address is stored as its mapped one in
// ::ffff:0:0/96 (RFC 4291, section 2.5.5.2).
using IPAddress = std::array<std::uint8_t, 16>;

// A set of addresses and networks, IPv4 and IPv6: "10.0.0.0/8,2001:db8::/32,192.0.2.7".
class AddressSet {
  public:
    AddressSet() = default;
    // Throws std::invalid_argument that contains the invalid part.
    static AddressSet parse(std::string_view list);

    // False for text that is no address.
    bool contains(std::string_view address) const;
    bool contains(const IPAddress& address) const;
    bool empty() const { return networks_.empty(); }

  private:
    struct Network {
        IPAddress address{};
        int bits = 128;
    };
    std::vector<Network> networks_;
};

// The address without its port: "192.0.2.7", "2001:db8::1". "" for another kind of address.
std::string address_text(const sockaddr_storage& address);

struct InterfaceAddress {
    std::string address;
    std::string interface;  // "wlan0"
};
// The addresses of all connected interfaces, IPv4 and IPv6; none if a sandbox hides them.
std::vector<InterfaceAddress> interface_addresses();

// The first IPv4 address of the interface that has `address`; "" if there is none.
std::string ipv4_beside(std::string_view address, const std::vector<InterfaceAddress>& all);

// True for addresses of the public Internet; false for private, local and reserved ones (the
// special purpose registries of RFC 6890), also when one is embedded in an IPv6 address.
bool is_public(const sockaddr_storage& address);
// The same for an address as text; false for text that is no address.
bool is_public(std::string_view address);

// True for `localhost` and for a loopback address, which may stand in brackets.
bool is_loopback(std::string_view host);

// True if a peer with this host, an address or a name, may be reached over the public Internet.
bool may_be_public(std::string_view host);

// The address in "192.0.2.7", "192.0.2.7:4711", "2001:db8::1" or "[2001:db8::1]:4711", as proxies
// name their clients. Nothing for other text. Borrows the text.
std::optional<std::string_view> address_in(std::string_view text);

// True for a host name that the public DNS may have. False for an IP address, a name without a dot,
// and a name in a domain that is never public (RFC 6761, 6762, 8375, and .internal, which ICANN
// reserved for private use).
bool is_public_name(std::string_view host);

// The address that identifies a client: an IPv4 address, or an IPv6 network of 64 bits, since one
// household has all of its addresses. Both loopback addresses are one client. Other text is
// returned as it is, but at most as long as an address.
std::string client_id_of(std::string_view address);

}  // namespace gavel
