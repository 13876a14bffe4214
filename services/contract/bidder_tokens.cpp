#include "services/contract/bidder_tokens.h"

#include <stdexcept>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "common/http/json_request.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel {
namespace {

std::string with_signature(std::string_view key, const std::string& text) {
    return text + '.' + to_hex(bytes_of(hmac_sha256(key, "gavel bidder " + text)));
}

// Names that begin with # belong to accounts.
bool is_free_name(const std::string& normalized) {
    return !normalized.empty() && normalized.size() <= limits::max_bidder_bytes &&
           !comparable_name(normalized).starts_with('#');
}

}  // namespace

std::string make_bidder_token(std::string_view key, const std::string& name,
                              std::int64_t expires_s) {
    if (name.empty() || name.size() > limits::max_bidder_bytes) {
        throw std::runtime_error("the length of a bidder's name must be 1 to " +
                                 std::to_string(limits::max_bidder_bytes) + " bytes");
    }
    if (!is_free_name(normalize_name(name))) {
        throw std::runtime_error(
            "a bidder's name must not be blank or begin with #, which is reserved for accounts");
    }
    return with_signature(key, to_hex(name) + '.' + std::to_string(expires_s));
}

std::string name_in_bidder_token(std::string_view token, std::string_view key, std::int64_t now_s) {
    const std::string text(token.substr(0, token.rfind('.')));
    const auto dot = text.find('.');
    if (dot == std::string::npos || !same_secret(token, with_signature(key, text)) ||
        parse_number<std::int64_t>(text.substr(dot + 1)).value_or(0) <= now_s) {
        throw unauthorized("the bidder's token is wrong, or has expired");
    }
    std::string name = normalize_input(from_hex(text.substr(0, dot)).value_or(""));
    if (is_free_name(name)) return name;
    throw unauthorized("the name in the bidder's token is blank, is longer than " +
                       std::to_string(limits::max_bidder_bytes) + " bytes, or begins with #");
}

HTTPError token_refusal(const Caller& caller) {
    if (caller.name.empty()) {
        return unauthorized("this needs a bidder's token: send Authorization: Bearer TOKEN");
    }
    return {403, "the token is another bidder's"};
}

}  // namespace gavel
