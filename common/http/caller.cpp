#include "common/http/caller.h"

namespace gavel {
namespace {

constexpr std::string_view house = "house";
constexpr std::string_view name_mark = "name:";

}  // namespace

std::string to_header(const Caller& caller) {
    if (caller.is_house) return std::string(house);
    if (caller.credential) return to_hex(bytes_of(*caller.credential));
    return caller.name.empty() ? "" : std::string(name_mark) + to_hex(caller.name);
}

Caller caller_from_header(std::string_view value) {
    if (value.starts_with(name_mark)) {
        return {.name = from_hex(value.substr(name_mark.size())).value_or("")};
    }
    return {.is_house = value == house, .credential = digest_from_hex(value)};
}

Caller caller_of(const Headers& headers, bool is_from_service) {
    if (is_from_service) return caller_from_header(headers.find(caller_header).value_or(""));
    const std::string_view cookies = headers.find("Cookie").value_or("");
    std::string_view secret = bearer_token(headers).value_or("");
    if (!secret.starts_with(token_prefix)) secret = cookie_in(cookies, sign_in_cookie_of_host);
    if (secret.empty()) secret = cookie_in(cookies, sign_in_cookie_of_path);
    if (secret.empty()) secret = cookie_in(cookies, sign_in_cookie);
    if (secret.empty()) return {};
    return {false, sha256_of({secret})};
}

}  // namespace gavel
