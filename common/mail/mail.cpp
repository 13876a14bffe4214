#include "common/mail/mail.h"

#include <curl/curl.h>

#include <algorithm>
#include <format>
#include <initializer_list>
#include <memory>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/base/utf8.h"
#include "common/http/network_address.h"
#include "common/http/url.h"
#include "common/limits.h"

namespace gavel {
namespace {

using ParsedURL = std::unique_ptr<CURLU, decltype(&curl_url_cleanup)>;

std::string part_of(const ParsedURL& url, CURLUPart part, unsigned flags = 0) {
    char* text = nullptr;
    if (curl_url_get(url.get(), part, &text, flags) != CURLUE_OK) return "";
    const std::unique_ptr<char, decltype(&curl_free)> owned(text, &curl_free);
    return text;
}

// Such a character would end the user or the password early, so that its rest becomes a part of the
// host or the path. Throws std::invalid_argument, whose text has no other part of the password.
void require_encoded_login(std::string_view url) {
    url.remove_prefix(url.find("//") + 2);
    url = url.substr(0, std::min(url.rfind("?from="), url.rfind("?certificate=")));
    const std::string_view login = url.substr(0, url.contains('@') ? url.rfind('@') : 0);
    const std::size_t at = login.find_first_of("#/?@ ");
    if (at == std::string_view::npos) return;
    throw std::invalid_argument(std::format(
        "the user or the password contains \"{0}\", which must be written as %{0:X}", login[at]));
}

}  // namespace

MailServer MailServer::parse(const std::string& text, const std::string& own_host) {
    if (!text.starts_with("smtp://") && !text.starts_with("smtps://")) {
        throw std::invalid_argument("it must begin with smtp:// or smtps://");
    }
    require_encoded_login(text);
    const ParsedURL url(curl_url(), &curl_url_cleanup);
    if (curl_url_set(url.get(), CURLUPART_URL, text.c_str(), 0) != CURLUE_OK) {
        throw std::invalid_argument("it is not a URL");
    }
    MailServer server;
    server.user = part_of(url, CURLUPART_USER, CURLU_URLDECODE);
    server.password = part_of(url, CURLUPART_PASSWORD, CURLU_URLDECODE);
    const std::string query = part_of(url, CURLUPART_QUERY);
    const bool is_here = is_loopback(part_of(url, CURLUPART_HOST));
    server.needs_tls = !is_here && !server.user.empty();
    // Without a password plain text is accepted, too, so a check would only lose mails (RFC 7435).
    server.checks_certificate = !is_here && (text.starts_with("smtps://") || !server.user.empty());
    for (std::string_view rest = query; !rest.empty();) {
        const std::string_view parameter = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(rest.size(), parameter.size() + 1));
        if (parameter.starts_with("from=")) {
            server.from = percent_decode(parameter.substr(parameter.find('=') + 1));
        } else if (parameter == "certificate=any") {
            server.checks_certificate = false;
        } else {
            throw std::invalid_argument(
                "the only parameters allowed after the ? are from=… and certificate=any");
        }
    }
    if (!is_mail_address(server.from)) {
        throw std::invalid_argument("it must end with the sender, as in ?from=auction@example.org");
    }
    for (const CURLUPart part : {CURLUPART_USER, CURLUPART_PASSWORD, CURLUPART_QUERY}) {
        curl_url_set(url.get(), part, nullptr, 0);
    }
    if (part_of(url, CURLUPART_PATH).size() <= 1) {
        const bool is_full_name = own_host.find('.') != std::string::npos &&
                                  own_host.find_first_not_of("0123456789.") != std::string::npos;
        const std::string name =
            is_full_name ? own_host : server.from.substr(server.from.rfind('@') + 1);
        curl_url_set(url.get(), CURLUPART_PATH, ('/' + name).c_str(), 0);
    }
    server.url = part_of(url, CURLUPART_URL);
    return server;
}

bool is_mail_address(std::string_view text) {
    const auto at = text.rfind('@');
    const bool has_parts = at != std::string_view::npos && at > 0 && at + 1 < text.size();
    constexpr std::string_view never_plain = "\"(),:;<>@[\\]";
    return has_parts && text.size() <= limits::max_mail_address_bytes &&
           std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < 127; }) &&
           text.substr(0, at).find_first_of(never_plain) == std::string_view::npos &&
           text.substr(at + 1).find_first_of(never_plain) == std::string_view::npos;
}

std::string mail_header_text(std::string_view text) {
    constexpr std::size_t max_plain_bytes = 60;
    constexpr std::size_t max_word_bytes = 45;  // an encoded word has at most 75 characters
    const bool is_plain =
        text.size() <= max_plain_bytes && text.find("=?") == std::string_view::npos &&
        std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c < 127; });
    if (is_plain) return std::string(text);
    std::string words;
    while (!text.empty()) {
        // Each word has whole characters. In invalid UTF-8, the prefix can be empty.
        const std::size_t size = std::max(utf8_prefix(text, max_word_bytes).size(), 1UZ);
        if (!words.empty()) words += "\r\n ";
        words += "=?utf-8?B?" + base64(text.substr(0, size)) + "?=";
        text.remove_prefix(size);
    }
    return words;
}

}  // namespace gavel
