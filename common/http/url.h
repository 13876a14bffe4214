#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace gavel {

// Decodes %XX (RFC 3986, section 2.1). A `%` without two hex digits behind it is left unchanged.
std::string percent_decode(std::string_view text, bool plus_is_space = false);

// Encodes everything except the unreserved characters of RFC 3986.
std::string percent_encode(std::string_view text);

// "name=value&name=value", for a query or a body of the type application/x-www-form-urlencoded.
std::string form_text(std::initializer_list<std::pair<const char*, std::string>> fields);

struct HostPort {
    std::string_view host;  // an IPv6 address keeps its brackets
    std::optional<std::string_view> port;
};

// Splits "example.org:8000", "[::1]:8000", or a host without a port. Borrows the text.
HostPort split_host_port(std::string_view authority);

// The address of a service: "http://host:port", with or without a slash at the end.
struct ServiceURL {
    std::string host;
    std::uint16_t port = 80;

    // "host:port", as in the Host header.
    std::string authority() const;
    // "http://host:port", as parse() reads it.
    std::string text() const { return "http://" + authority(); }

    // Throws std::invalid_argument with the text and the expected form.
    static ServiceURL parse(const std::string& text);
};

}  // namespace gavel
