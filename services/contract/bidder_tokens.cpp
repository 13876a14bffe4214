#include "services/contract/bidder_tokens.h"

#include <stdexcept>
#include <utility>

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

// In the year 5138. The present time in milliseconds is above it.
constexpr std::int64_t latest_expiry_s = 100'000'000'000;

// Returns "" for a name that a token can have. Two ids that differ only in what normalize_name()
// removes would be one user.
std::string fault_of(const std::string& name) {
    if (name.empty() || name.size() > limits::max_bidder_bytes) {
        return "the length of a bidder's name must be 1 to " +
               std::to_string(limits::max_bidder_bytes) + " bytes";
    }
    if (normalize_name(name) != name) {
        return "a bidder's name must be UTF-8 in the form NFC, without invisible characters, and "
               "with blanks only singly between its words";
    }
    if (!comparable_name(name).starts_with('#')) return "";
    return "a bidder's name must not begin with #, which is reserved for accounts";
}

}  // namespace

std::string make_bidder_token(std::string_view key, const std::string& name,
                              std::int64_t expires_s) {
    if (const std::string fault = fault_of(name); !fault.empty()) throw std::runtime_error(fault);
    return with_signature(key, to_hex(name) + '.' + std::to_string(expires_s));
}

std::string name_in_bidder_token(std::string_view token, std::string_view key, std::int64_t now_s) {
    const std::string text(token.substr(0, token.rfind('.')));
    const auto dot = text.find('.');
    if (dot == std::string::npos || !same_secret(token, with_signature(key, text))) {
        throw unauthorized(
            "the bidder's token is wrong: check its key, and that its hex digits are in lower "
            "case");
    }
    const auto expires_s = parse_number<std::int64_t>(text.substr(dot + 1));
    if (!expires_s || *expires_s > latest_expiry_s) {
        throw unauthorized("the expiry in the bidder's token must be in whole Unix seconds");
    }
    if (*expires_s <= now_s) throw unauthorized("the bidder's token has expired");
    auto name = from_hex(text.substr(0, dot));
    if (!name) throw unauthorized("the name in the bidder's token must be lower-case hex digits");
    if (const std::string fault = fault_of(*name); !fault.empty()) throw unauthorized(fault);
    return *std::move(name);
}

HTTPError token_refusal(const Caller& caller) {
    if (caller.name.empty()) {
        return unauthorized("this needs a bidder's token: send Authorization: Bearer TOKEN");
    }
    return {403, "the token is another bidder's"};
}

}  // namespace gavel
