#include "services/gateway/accounts/credentials.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/formats/qr_code.h"
#include "common/http/caller.h"
#include "common/http/piece_stream.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/attempt.h"

namespace gavel::gateway {
namespace {

constexpr std::size_t secret_size = 16;
constexpr std::string_view scheme_end = "://";

// "/gavel" for https://example.org/gavel.
std::string path_of(const std::string& url) {
    const auto scheme = url.find(scheme_end);
    const auto slash = url.find('/', scheme == std::string::npos ? 0 : scheme + scheme_end.size());
    return slash == std::string::npos ? "" : url.substr(slash);
}

std::string cookie(std::string_view value, std::int64_t seconds, const std::string& public_url) {
    const std::string path = path_of(public_url);
    const bool https = public_url.starts_with("https://");
    std::string text = https ? sign_in_cookie_of_path : sign_in_cookie;
    if (https && path.empty()) text = sign_in_cookie_of_host;
    text += '=';
    text += value;
    text += "; Path=" + (path.empty() ? "/" : path) + "; Max-Age=" + std::to_string(seconds) +
            "; HttpOnly; SameSite=Strict";
    return https ? text + "; Secure" : text;
}

constexpr char tag_mark = '.';  // is in no secret

std::string_view tagged_secret_in(std::string_view link) {
    constexpr const char* blanks = " \t\r\n";
    // Links for a second device and for recovery have a query for the page in their fragment.
    link = link.substr(0, link.find('?', link.find("#/in/")));
    link = link.substr(0, link.find_last_not_of(blanks) + 1);
    return link.substr(link.find_last_of(std::string("/") + blanks) + 1);
}

std::string with_setup_tag(std::string_view secret, const std::string& cluster_secret) {
    const Digest tag = hmac_sha256(cluster_secret, std::string("setup link ").append(secret));
    return std::string(secret) + tag_mark + base64url(bytes_of(tag).substr(0, secret_size));
}

}  // namespace

std::string new_secret(Host& host) {
    return base64url(host.random_bytes(secret_size));
}

std::string secret_for(Host& host, const JSONRequest& request, std::size_t number) {
    return base64url(secret_bytes_for(host, request, secret_size, number));
}

std::string cookie_secret(Host& host, std::string_view link_secret,
                          std::optional<std::string_view> idempotency_key) {
    constexpr std::size_t unguessable_size = 16;
    if (!idempotency_key || idempotency_key->size() < unguessable_size) return new_secret(host);
    const Digest digest = hmac_sha256(link_secret, *idempotency_key);
    return base64url(bytes_of(digest).substr(0, secret_size));
}

std::string link_with(std::string_view secret, const std::string& public_url) {
    return (public_url + "/#/in/").append(secret);
}

std::string_view secret_in(std::string_view link) {
    const std::string_view tagged = tagged_secret_in(link);
    return tagged.substr(0, tagged.find(tag_mark));
}

std::string setup_link_with(std::string_view secret, const std::string& dashboard_url,
                            const std::string& cluster_secret) {
    return link_with(with_setup_tag(secret, cluster_secret), dashboard_url);
}

bool is_setup_link(std::string_view link, const std::string& cluster_secret) {
    return !cluster_secret.empty() &&
           same_secret(tagged_secret_in(link), with_setup_tag(secret_in(link), cluster_secret));
}

// Rendered in pieces: 500 codes take 70 ms, and bids must not wait for them.
Response answer_with_qr_codes(Scheduler& loop, const std::string& name,
                              std::vector<nlohmann::json> items) {
    constexpr std::size_t codes_in_piece = 8;
    return response_in_pieces(
        loop, "application/json",
        [name, items = std::move(items), next = std::size_t{0}](std::string& out) mutable {
            if (next == 0) out += "{\"" + name + "\":[";
            const std::size_t end = std::min(next + codes_in_piece, items.size());
            for (; next < end; ++next) {
                if (next > 0) out += ',';
                nlohmann::json& item = items[next];
                item["qr"] = qr_code(item.at("link"));
                out += json_text(std::exchange(item, nullptr));
            }
            if (next < items.size()) return Piece::more;
            out += "]}";
            return Piece::last;
        });
}

std::string set_cookie(std::string_view secret, Role role, const std::string& public_url) {
    return cookie(secret, cookie_seconds_of(role), public_url);
}

std::string delete_cookie(const std::string& public_url) {
    return cookie("", 0, public_url);
}

std::string set_provider_cookie(std::string_view secret, const std::string& public_url) {
    const std::string text =
        std::string(provider_cookie).append("=").append(secret) + "; Path=" + path_of(public_url) +
        "/api/sign_in/provider; Max-Age=" + std::to_string(limits::provider_cookie_seconds) +
        "; HttpOnly; SameSite=Lax";
    return public_url.starts_with("https://") ? text + "; Secure" : text;
}

}  // namespace gavel::gateway
