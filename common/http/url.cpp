#include "common/http/url.h"

#include <curl/curl.h>

#include <algorithm>
#include <memory>
#include <new>
#include <stdexcept>

#include "common/base/text.h"

namespace gavel {
namespace {

using CurlText = std::unique_ptr<char, decltype(&curl_free)>;

bool is_host_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view(".-_:[]").contains(c);
}

}  // namespace

std::string percent_decode(std::string_view text, bool plus_is_space) {
    std::string plain(text);
    if (plus_is_space) std::ranges::replace(plain, '+', ' ');
    if (!text.contains('%')) return plain;  // saves an allocation for the lot's number in a bid
    int size = 0;
    const CurlText decoded(
        curl_easy_unescape(nullptr, plain.data(), static_cast<int>(plain.size()), &size),
        &curl_free);
    if (!decoded) throw std::bad_alloc();
    plain.assign(decoded.get(), size);
    return plain;
}

std::string percent_encode(std::string_view text) {
    if (text.empty()) return "";  // for the length 0, libcurl would look for a NUL
    const CurlText encoded(curl_easy_escape(nullptr, text.data(), static_cast<int>(text.size())),
                           &curl_free);
    if (!encoded) throw std::bad_alloc();
    return encoded.get();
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
