#include "common/web/proxy.h"

#include <curl/curl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <memory>
#include <sstream>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/http/network_address.h"
#include "common/http/parser.h"
#include "common/http/url.h"

namespace gavel {
namespace {

constexpr std::uint16_t default_proxy_port = 1080;  // as in libcurl

std::string either_variable(const char* name, const char* other_name) {
    const char* value = std::getenv(name);
    if (value == nullptr || *value == 0) value = std::getenv(other_name);
    return value != nullptr ? value : "";
}

// Returns the name in lower case with a leading dot, so that a suffix matches only whole labels.
std::string as_domain(std::string name) {
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return name.starts_with('.') ? name : "." + name;
}

bool exempts(const std::string& entry, const std::string& host) {
    try {
        return AddressSet::parse(entry).contains(host);
    } catch (const std::invalid_argument&) {
        return entry == "*" || as_domain(host).ends_with(as_domain(entry));
    }
}

}  // namespace

std::string proxy_for(const WebURL& url) {
    if (!url.https) return "";
    std::string list = either_variable("no_proxy", "NO_PROXY");
    std::replace(list.begin(), list.end(), ',', ' ');
    std::istringstream entries(list);
    for (std::string entry; entries >> entry;) {
        if (exempts(entry, url.host)) return "";
    }
    return either_variable("https_proxy", "HTTPS_PROXY");
}

std::optional<HTTPProxy> HTTPProxy::parse(const std::string& text) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), &curl_url_cleanup);
    const std::string whole = text.find("://") == std::string::npos ? "http://" + text : text;
    if (curl_url_set(url.get(), CURLUPART_URL, whole.c_str(), 0) != CURLUE_OK) return std::nullopt;
    const auto part = [&url](CURLUPart name, unsigned flags = 0) {
        char* value = nullptr;
        curl_url_get(url.get(), name, &value, flags);
        const std::unique_ptr<char, decltype(&curl_free)> owned(value, &curl_free);
        return std::string(value != nullptr ? value : "");
    };
    if (part(CURLUPART_SCHEME) != "http") return std::nullopt;
    const std::string host = part(CURLUPART_HOST);
    const std::string port = part(CURLUPART_PORT);
    return HTTPProxy{
        .host = host.starts_with('[') ? host.substr(1, host.size() - 2) : host,
        .port = port.empty() ? default_proxy_port : static_cast<std::uint16_t>(std::stoi(port)),
        .user = part(CURLUPART_USER, CURLU_URLDECODE),
        .password = part(CURLUPART_PASSWORD, CURLU_URLDECODE)};
}

bool HTTPProxy::open_tunnel(int socket, const WebURL& url) const {
    const std::string target = ServiceURL{url.host, url.port}.authority();
    std::string request = "CONNECT " + target + " HTTP/1.1";
    append_field(request, "Host", target);
    if (!user.empty()) {
        append_field(request, "Proxy-Authorization", "Basic " + base64(user + ':' + password));
    }
    request += head_end;
    if (::send(socket, request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request)) {
        return false;
    }
    ResponseParser response(true);  // it has no body, and the server waits for the client's TLS
    while (response.state() != ResponseParser::State::complete) {
        std::array<char, 1024> bytes;
        const auto count = ::recv(socket, bytes.data(), bytes.size(), 0);
        if (count <= 0) return false;
        response.feed({bytes.data(), static_cast<std::size_t>(count)});
        if (response.state() == ResponseParser::State::failed) return false;
    }
    return response.status() / 100 == 2;
}

}  // namespace gavel
