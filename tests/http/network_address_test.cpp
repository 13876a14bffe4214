#include "common/http/network_address.h"

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <netinet/in.h>

#include <stdexcept>
#include <string>

#include "common/http/server/request_guard.h"

namespace gavel {
namespace {

sockaddr_storage address_of(const std::string& text) {
    sockaddr_storage address{};
    if (text.find(':') == std::string::npos) {
        address.ss_family = AF_INET;
        auto& v4 = reinterpret_cast<sockaddr_in&>(address);
        REQUIRE(::inet_pton(AF_INET, text.c_str(), &v4.sin_addr) == 1);
    } else {
        address.ss_family = AF_INET6;
        auto& v6 = reinterpret_cast<sockaddr_in6&>(address);
        REQUIRE(::inet_pton(AF_INET6, text.c_str(), &v6.sin6_addr) == 1);
    }
    return address;
}

TEST_CASE("private and reserved addresses are not public") {
    for (const char* text : {"0.0.0.0",
                             "0.1.2.3",
                             "10.0.0.1",
                             "10.255.255.255",
                             "100.64.0.1",
                             "100.127.255.255",
                             "127.0.0.1",
                             "127.255.255.255",
                             "169.254.169.254",
                             "172.16.0.1",
                             "172.31.255.255",
                             "192.0.0.8",
                             "192.0.2.1",
                             "192.88.99.1",
                             "192.168.0.1",
                             "198.18.0.1",
                             "198.19.255.255",
                             "198.51.100.7",
                             "203.0.113.7",
                             "224.0.0.1",
                             "239.255.255.255",
                             "240.0.0.1",
                             "255.255.255.255",
                             "::",
                             "::1",
                             "::ffff:127.0.0.1",
                             "::ffff:10.0.0.1",
                             "::127.0.0.1",
                             "64:ff9b::10.0.0.1",
                             "100::1",
                             "fc00::1",
                             "fd12:3456::1",
                             "fe80::1",
                             "fec0::1",
                             "ff02::1",
                             "2001::1",
                             "2001:1ff::1",
                             "2001:db8::1",
                             "2002:a00:1::1",
                             "3fff::1",
                             "4000::1"}) {
        CAPTURE(text);
        CHECK_FALSE(is_public(address_of(text)));
    }
}

TEST_CASE("the addresses next to them are public") {
    for (const char* text : {"1.1.1.1",        "9.255.255.255",    "11.0.0.0",    "100.63.255.255",
                             "100.128.0.0",    "126.255.255.255",  "128.0.0.0",   "169.253.255.255",
                             "172.15.255.255", "172.32.0.0",       "192.0.1.0",   "192.167.255.255",
                             "192.169.0.0",    "198.17.255.255",   "198.20.0.0",  "223.255.255.255",
                             "::ffff:1.1.1.1", "64:ff9b::1.1.1.1", "2001:200::1", "2606:4700::1111",
                             "2a00::1",        "3ffe::1"}) {
        CAPTURE(text);
        CHECK(is_public(address_of(text)));
    }
}

TEST_CASE("the text of an address has no port, and IPv4 within IPv6 is IPv4") {
    CHECK(address_text(address_of("192.0.2.7")) == "192.0.2.7");
    CHECK(address_text(address_of("2001:db8::7")) == "2001:db8::7");
    CHECK(address_text(address_of("::ffff:192.0.2.7")) == "192.0.2.7");
    sockaddr_storage other{};
    other.ss_family = AF_UNIX;
    CHECK(address_text(other).empty());
    CHECK_FALSE(is_public(other));
}

TEST_CASE("a set contains the addresses of its networks, and no others") {
    const auto set = AddressSet::parse("10.0.0.0/8,192.0.2.7,172.16.0.0/12,2001:db8::/33,::1");
    for (const char* inside : {"10.0.0.0", "10.255.255.255", "192.0.2.7", "172.31.255.255",
                               "::ffff:10.1.2.3", "2001:db8::1", "2001:db8:7fff::", "::1"}) {
        CAPTURE(inside);
        CHECK(set.contains(inside));
    }
    for (const char* outside : {"9.255.255.255", "11.0.0.0", "192.0.2.6", "172.32.0.0",
                                "2001:db8:8000::", "::2", "", "unknown", "10.0.0.0/8", "10.0.0"}) {
        CAPTURE(outside);
        CHECK_FALSE(set.contains(outside));
    }
    CHECK(AddressSet::parse("0.0.0.0/0").contains("1.2.3.4"));
    CHECK_FALSE(AddressSet::parse("0.0.0.0/0").contains("2001:db8::1"));
    CHECK(AddressSet::parse("::/0").contains("1.2.3.4"));
    CHECK(AddressSet::parse("").empty());
    CHECK_FALSE(AddressSet().contains("127.0.0.1"));
}

TEST_CASE("text that is no address is refused") {
    for (const char* text : {"x", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/", "10.0.0.0/8x", ",",
                             "::1/129", "10.0.0.1, 10.0.0.2", "localhost"}) {
        CAPTURE(text);
        CHECK_THROWS_AS(AddressSet::parse(text), std::invalid_argument);
    }
}

TEST_CASE("the IPv4 address beside an IPv6 address is that of the same interface") {
    const std::vector<InterfaceAddress> all{
        {"172.17.0.1", "docker0"}, {"fd00::7", "eth0"}, {"10.0.0.7", "eth0"}, {"fd01::7", "wg0"}};
    CHECK(ipv4_beside("fd00::7", all) == "10.0.0.7");
    CHECK(ipv4_beside("fd01::7", all).empty());
    CHECK(ipv4_beside("fd02::7", all).empty());
}

}  // namespace
}  // namespace gavel
