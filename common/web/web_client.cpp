#include "common/web/web_client.h"

#include <curl/curl.h>
#include <netdb.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <memory>
#include <new>
#include <stdexcept>
#include <vector>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "common/http/network_address.h"
#include "common/http/url.h"
#include "common/limits.h"
#include "common/web/authorities.h"
#include "common/web/proxy.h"

namespace gavel {
namespace {

using Failure = WebResponse::Failure;
using CurlList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

constexpr std::uint16_t http_port = 80;
constexpr std::uint16_t https_port = 443;

std::int64_t ms_since(std::chrono::steady_clock::time_point begin) {
    return (std::chrono::steady_clock::now() - begin) / std::chrono::milliseconds(1);
}

CurlList curl_list(const std::vector<std::string>& lines) {
    CurlList list(nullptr, &curl_slist_free_all);
    for (const std::string& line : lines) {
        curl_slist* const first = curl_slist_append(list.get(), line.c_str());
        if (first == nullptr) throw std::bad_alloc();
        if (!list) list.reset(first);
    }
    return list;
}

// Negative without a usable header. A newer libcurl cuts CURLINFO_RETRY_AFTER to six hours.
std::int64_t retry_after_seconds(CURL* curl) {
    curl_header* header = nullptr;
    if (curl_easy_header(curl, "Retry-After", 0, CURLH_HEADER, -1, &header) != CURLHE_OK) return -1;
    if (const auto seconds = parse_number<std::int64_t>(header->value)) return *seconds;
    return curl_getdate(header->value, nullptr) - wall_clock_us() / 1'000'000;
}

// Collects a response. A callback that returns 0 ends the transfer.
struct Reception {
    CURL* curl = nullptr;
    bool read_body = false;
    std::size_t head_bytes = 0;  // with interim responses
    bool is_connected = false;   // so the server may have got the request
    WebResponse response = {};   // has a status once the final head is complete

    static int on_connected(void* data, char*, char*, int, int) {
        static_cast<Reception*>(data)->is_connected = true;
        return CURL_PREREQFUNC_OK;
    }
    static std::size_t on_header(char* bytes, std::size_t, std::size_t size, void* data) {
        auto& self = *static_cast<Reception*>(data);
        self.head_bytes += size;
        if (self.head_bytes > WebResponse::max_head_bytes) return 0;
        const std::string_view line(bytes, size);
        if (line != "\r\n" && line != "\n") return size;
        long status = 0;
        curl_easy_getinfo(self.curl, CURLINFO_RESPONSE_CODE, &status);
        if (status < 200) return size;
        self.response.status = static_cast<int>(status);
        self.response.retry_after_seconds = std::clamp<std::int64_t>(
            retry_after_seconds(self.curl), 0, limits::longest_retry_after_seconds);
        return self.read_body ? size : 0;
    }
    static std::size_t on_body(char* bytes, std::size_t, std::size_t size, void* data) {
        std::string& body = static_cast<Reception*>(data)->response.body;
        body.append(bytes, size);
        return body.size() <= WebResponse::max_body_bytes ? size : 0;
    }
};

// curl_easy_perform() would notice a cancellation only once a second.
CURLcode perform(CURL* curl, const std::stop_token& cancelled) {
    const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi(curl_multi_init(),
                                                                      &curl_multi_cleanup);
    if (!multi || curl_multi_add_handle(multi.get(), curl) != CURLM_OK) return CURLE_FAILED_INIT;
    const std::stop_callback wake(cancelled, [&multi] { curl_multi_wakeup(multi.get()); });
    int running = 1;
    while (!cancelled.stop_requested() && curl_multi_perform(multi.get(), &running) == CURLM_OK &&
           running > 0 && curl_multi_poll(multi.get(), nullptr, 0, 1000, nullptr) == CURLM_OK) {
    }
    int queued = 0;
    const CURLMsg* const done = curl_multi_info_read(multi.get(), &queued);
    const CURLcode result = done != nullptr ? done->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(multi.get(), curl);
    return result;
}

CURLcode on_tls_context(CURL*, void* context, void*) {
    return use_trusted_authorities(static_cast<SSL_CTX*>(context)) ? CURLE_OK : CURLE_OUT_OF_MEMORY;
}

// libcurl compares the host itself, after OpenSSL has accepted the certificate.
Failure failure_of_certificate(CURL* curl) {
    long verification = X509_V_OK;
    curl_easy_getinfo(curl, CURLINFO_SSL_VERIFYRESULT, &verification);
    const bool is_accepted = verification == X509_V_OK || verification == X509_V_ERR_UNSPECIFIED;
    return is_accepted ? Failure::other_host : failure_of_handshake(verification);
}

Failure failure_of(CURL* curl, CURLcode code) {
    switch (code) {
        case CURLE_FAILED_INIT:
        case CURLE_COULDNT_CONNECT: return Failure::unreachable;
        case CURLE_OPERATION_TIMEDOUT: return Failure::timed_out;
        case CURLE_SSL_CONNECT_ERROR: return Failure::no_tls;
        case CURLE_PEER_FAILED_VERIFICATION: return failure_of_certificate(curl);
        default: return Failure::broken;
    }
}

// libcurl races the two families of the addresses (RFC 8305). A proxy gets only the first address.
// With `has_more` the connection gets half of the time, and a silent address is `unreachable`.
WebResponse send_to(const std::vector<std::string>& addresses, const WebRequest& request,
                    long time_limit_ms, bool has_more, const std::stop_token& cancelled) {
    const WebURL& url = request.url;
    const std::string text = (url.https ? "https://" : "http://") + url.authority() + url.target;
    // Neither libcurl nor a proxy resolves the name again: the second answer could be private.
    // The addresses go by an alias that no resolver knows, however libcurl spells the URL's host.
    const std::string proxy = proxy_for(url);
    const std::string alias = ServiceURL{"checked.invalid", url.port}.authority();
    std::string entry = alias + ':';
    for (const std::string& address : addresses) {
        entry += address.find(':') == std::string::npos ? address + ',' : '[' + address + "],";
    }
    entry.pop_back();
    const CurlList resolved = curl_list({entry});
    const CurlList checked = curl_list(
        {"::" + (proxy.empty() ? alias : ServiceURL{addresses.front(), url.port}.authority())});
    std::vector<std::string> lines{"Expect:"};  // no wait for 100 Continue
    for (const auto& [name, value] : request.headers) {
        lines.push_back(std::string(name).append(": ").append(value));
    }
    const CurlList headers = curl_list(lines);

    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> owner(curl_easy_init(),
                                                                    &curl_easy_cleanup);
    CURL* const curl = owner.get();
    if (curl == nullptr) return {Failure::unreachable};
    Reception reception{curl, request.read_body};
    bool is_set = true;
    const auto set = [&](CURLoption option, auto value) {
        is_set = is_set && curl_easy_setopt(curl, option, value) == CURLE_OK;
    };
    set(CURLOPT_URL, text.c_str());
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_RESOLVE, resolved.get());
    set(CURLOPT_CONNECT_TO, checked.get());
    set(CURLOPT_PROXY, proxy.c_str());  // these two keep libcurl from reading the environment
    set(CURLOPT_NOPROXY, "");
    set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));  // libcurl would read it for each call
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    set(CURLOPT_SSL_CTX_FUNCTION, &on_tls_context);
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
    set(CURLOPT_HTTPHEADER, headers.get());
    if (request.method != "GET") {
        set(CURLOPT_POSTFIELDSIZE, static_cast<long>(request.body.size()));
        set(CURLOPT_POSTFIELDS, request.body.data());
    }
    set(CURLOPT_TIMEOUT_MS, time_limit_ms);
    set(CURLOPT_CONNECTTIMEOUT_MS, has_more ? time_limit_ms / 2 : time_limit_ms);
    set(CURLOPT_PREREQFUNCTION, &Reception::on_connected);
    set(CURLOPT_PREREQDATA, &reception);
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_HEADERFUNCTION, &Reception::on_header);
    set(CURLOPT_HEADERDATA, &reception);
    set(CURLOPT_WRITEFUNCTION, &Reception::on_body);
    set(CURLOPT_WRITEDATA, &reception);
    if (!is_set) return {Failure::unreachable};

    const CURLcode code = perform(curl, cancelled);
    if (reception.response.status != 0 && (code == CURLE_OK || !request.read_body)) {
        return reception.response;
    }
    if (cancelled.stop_requested()) return {Failure::cancelled};
    const Failure failure = failure_of(curl, code);
    if (has_more && failure == Failure::timed_out && !reception.is_connected) {
        return {Failure::unreachable};
    }
    long tunnel = 0;
    curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &tunnel);
    const bool lacks_tunnel = !proxy.empty() && tunnel / 100 != 2 && failure != Failure::timed_out;
    return {lacks_tunnel ? Failure::proxy : failure};
}

}  // namespace

const char* to_string(Failure failure) {
    switch (failure) {
        case Failure::not_found: return "its host name cannot be resolved";
        case Failure::private_address: return "its address is in a private network";
        case Failure::unreachable: return "it cannot be reached";
        case Failure::no_tls: return "the TLS handshake with it has failed";
        case Failure::unknown_authority: return "its certificate is from an unknown authority";
        case Failure::expired: return "its certificate has expired, or is not valid yet";
        case Failure::other_host: return "its certificate is for another host";
        case Failure::untrusted: return "its certificate cannot be trusted";
        case Failure::timed_out: return "it did not answer in time";
        case Failure::broken: return "its response is invalid";
        case Failure::cancelled: return "the call was cancelled";
        case Failure::proxy: return "the proxy in HTTPS_PROXY did not connect to it";
        case Failure::none: break;
    }
    return "it answered";
}

bool is_failed_handshake(Failure failure) {
    return failure == Failure::no_tls || failure == Failure::unknown_authority ||
           failure == Failure::expired || failure == Failure::other_host ||
           failure == Failure::untrusted;
}

WebResponse call_web(const WebRequest& request, const std::stop_token& cancelled) {
    const auto begin = std::chrono::steady_clock::now();
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(request.url.host.c_str(), nullptr, &hints, &found) != 0) {
        return {Failure::not_found};
    }
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> list(found, &::freeaddrinfo);
    std::vector<std::string> addresses;
    for (const auto* item = found; item != nullptr; item = item->ai_next) {
        sockaddr_storage address{};
        std::memcpy(&address, item->ai_addr,
                    std::min<std::size_t>(item->ai_addrlen, sizeof address));
        if (!request.allow_private && !is_public(address)) continue;
        if (addresses.size() < limits::max_web_addresses)
            addresses.push_back(address_text(address));
    }
    if (addresses.empty()) return {Failure::private_address};
    WebRequest rest = request;
    rest.time_limit_ms -= ms_since(begin);
    return call_addresses(addresses, rest, cancelled);
}

WebResponse call_addresses(const std::vector<std::string>& addresses, const WebRequest& request,
                           const std::stop_token& cancelled) {
    const auto begin = std::chrono::steady_clock::now();
    const bool has_proxy = !proxy_for(request.url).empty();
    const auto is_ipv6 = [](const std::string& one) { return one.find(':') != std::string::npos; };
    for (std::vector<std::string> left = addresses; !left.empty();) {
        const std::int64_t left_ms = request.time_limit_ms - ms_since(begin);
        if (left_ms <= 0) return {Failure::timed_out};  // for libcurl 0 is no limit
        const bool has_more = has_proxy && left.size() > 1;
        WebResponse response = send_to(left, request, left_ms, has_more, cancelled);
        const bool is_unsent =
            response.failure == Failure::unreachable || response.failure == Failure::proxy;
        if (!is_unsent || !has_more) return response;
        // The other family comes next.
        const bool was_ipv6 = is_ipv6(left.front());
        left.erase(left.begin());
        std::stable_partition(left.begin(), left.end(),
                              [&](const std::string& next) { return is_ipv6(next) != was_ipv6; });
    }
    return {Failure::not_found};
}

bool WebURL::is_protected() const {
    return https || host == "localhost" || host == "127.0.0.1" || host == "::1";
}

std::string WebURL::authority() const {
    const std::string full = ServiceURL{host, port}.authority();
    const bool is_default = port == (https ? https_port : http_port);
    return is_default ? full.substr(0, full.rfind(':')) : full;
}

WebURL WebURL::parse(const std::string& text) {
    WebURL url;
    url.https = text.starts_with("https://");
    if (!url.https && !text.starts_with("http://")) {
        throw std::invalid_argument("it must begin with https:// or http://");
    }
    const bool printable =
        std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < 127; });
    if (!printable)
        throw std::invalid_argument("spaces and non-ASCII characters must be percent-encoded");
    if (text.find('#') != std::string::npos) throw std::invalid_argument("it has a fragment (#)");
    const auto host_at = text.find("//") + 2;
    const auto path_at = std::min(text.find_first_of("/?", host_at), text.size());
    const std::string authority = text.substr(host_at, path_at - host_at);
    if (authority.find('@') != std::string::npos) {
        throw std::invalid_argument("it must not contain a user name or password");
    }
    try {
        const auto service = ServiceURL::parse("http://" + authority);
        url.host = service.host;
        const bool has_port = split_host_port(authority).port.has_value();
        url.port = has_port ? service.port : (url.https ? https_port : http_port);
    } catch (const std::invalid_argument&) {
        throw std::invalid_argument("\"" + authority + "\" is not a host");
    }
    url.target = text.substr(path_at);
    if (!url.target.starts_with('/')) url.target = "/" + url.target;
    return url;
}

}  // namespace gavel
