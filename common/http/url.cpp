#include "common/http/url.h"

#include <algorithm>
#include <stdexcept>

#include "common/base/text.h"

namespace gavel {
namespace {

bool is_letter_or_digit(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool is_unreserved(char c) {
    return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_' || c == '~';
}

bool is_host_character(char c) {
    return is_letter_or_digit(c) || c == '.' || c == '-' || c == '_' || c == ':' || c == '[' ||
           c == ']';
}

}  // namespace

std::string percent_decode(std::string_view text, bool plus_is_space) {
    constexpr auto none = std::string_view::npos;
    if (text.find('%') == none && text.find('+') == none) return std::string(text);
    std::string decoded;
    decoded.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        std::optional<std::uint8_t> byte;
        if (text[i] == '%' && i + 2 < text.size()) {
            byte = parse_number<std::uint8_t>(text.substr(i + 1, 2), 16);
        }
        if (byte) {
            decoded += static_cast<char>(*byte);
            i += 2;
        } else {
            decoded += plus_is_space && text[i] == '+' ? ' ' : text[i];
        }
    }
    return decoded;
}

std::string percent_encode(std::string_view text) {
    static constexpr char digits[] = "0123456789ABCDEF";
    std::string encoded;
    for (const char c : text) {
        if (is_unreserved(c)) {
            encoded += c;
        } else {
            const auto byte = static_cast<unsigned char>(c);
            encoded += '%';
            encoded += digits[byte >> 4];
            encoded += digits[byte & 15];
        }
    }
    return encoded;
}

std::string form_text(std::initializer_list<std::pair<const char*, std::string>> fields) {
    std::string text;
    for (const auto& [name, value] : fields) {
        if (!text.empty()) text += '&';
        text.append(name).append("=").append(percent_encode(value));
    }
    return text;
}

HostPort split_host_port(std::string_view authority) {
    const auto bracket = authority.rfind(']');
    const auto colon = authority.find(':', bracket == std::string_view::npos ? 0 : bracket);
    if (colon == std::string_view::npos) return {authority, std::nullopt};
    return {authority.substr(0, colon), authority.substr(colon + 1)};
}

std::string ServiceURL::authority() const {
    const bool ipv6 = host.find(':') != std::string::npos;
    return (ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

ServiceURL ServiceURL::parse(const std::string& text) {
    constexpr std::string_view scheme = "http://";
    const auto invalid = [&text] {
        return std::invalid_argument(
            "\"" + text + "\" is not a valid service URL; it must look like http://host:port");
    };
    if (!text.starts_with(scheme)) throw invalid();
    std::string_view rest = std::string_view(text).substr(scheme.size());
    if (rest.ends_with('/')) rest.remove_suffix(1);
    auto [host, port] = split_host_port(rest);
    if (!std::all_of(host.begin(), host.end(), is_host_character)) throw invalid();
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (host.empty() || host.find_first_of("[]") != std::string_view::npos) throw invalid();
    ServiceURL url{std::string(host)};
    if (port) {
        url.port = parse_number<std::uint16_t>(*port).value_or(0);
        if (url.port == 0) throw invalid();
    }
    return url;
}

}  // namespace gavel
