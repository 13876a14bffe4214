#include "services/auction/api/accounts/bidder_tokens.h"

#include <optional>
#include <stdexcept>
#include <variant>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/json_request.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

std::string with_signature(std::string_view key, const std::string& text) {
    return text + '.' + to_hex(bytes_of(hmac_sha256(key, "gavel bidder " + text)));
}

// Returns the bidder's name, or nothing if the token's signature is wrong or the token has expired.
std::optional<std::string> name_in(std::string_view token, std::string_view key,
                                   std::int64_t now_s) {
    const std::string text(token.substr(0, token.rfind('.')));
    const auto dot = text.find('.');
    if (dot == std::string::npos || !same_secret(token, with_signature(key, text))) return {};
    if (parse_number<std::int64_t>(text.substr(dot + 1)).value_or(0) <= now_s) return {};
    return from_hex(text.substr(0, dot));
}

// False for "" and "#42": authorize() checks these against the caller's account.
bool is_free_name(const std::string& normalized) {
    return !normalized.empty() && !comparable_name(normalized).starts_with('#');
}

// Visits an action, and returns what NameCheck::proves_right returns.
struct TokenCheck {
    std::string_view key;
    std::int64_t now_s = 0;
    std::optional<std::string_view> token;
    const AuctionRules* rules = nullptr;  // of the action's auction

    bool operator()(const CreateAuction& create) const {
        return proves(create.rules ? create.rules->seller : "", "an auction with a seller");
    }
    bool operator()(const CloseAuction&) const {
        return proves(rules != nullptr ? rules->seller : "", "closing a seller's auction");
    }
    bool operator()(const RetractBids& retraction) const {
        return proves(retraction.bidder, "taking bids back");
    }
    bool operator()(const PrepareTransaction& prepare) const {
        return std::visit(*this, prepare.action);
    }
    bool operator()(const PlaceBids& bids) const {
        for (const auto& offer : bids.offers) (*this)(offer);
        return false;
    }
    bool operator()(const PlaceOrder& order) const {
        if (token) proves(order.party, "an order");
        return false;
    }
    template <class Action>
    bool operator()(const Action& action) const {
        if constexpr (requires { action.is_maximum; }) {
            if (action.is_maximum) proves(action.bidder, "a maximum bid");
            if (rules != nullptr && rules->is_sealed()) proves(action.bidder, "a hidden bid");
        }
        if constexpr (requires { action.bidder; }) {
            if (token) proves(action.bidder, "a bid");
        }
        return false;
    }

    // Returns the name that the token proves, or nothing if there is no token. Throws HTTPError if
    // the token is invalid.
    std::optional<std::string> name_of_token() const {
        auto proved = token ? name_in(*token, key, now_s) : std::nullopt;
        if (token && !proved) throw unauthorized("the bidder's token is wrong, or has expired");
        return proved;
    }

    // Returns false if `name` is not a free name (is_free_name()). Otherwise returns true if the
    // token proves that name, and throws HTTPError if it does not.
    bool proves(const std::string& name, const std::string& what) const {
        const auto proved = name_of_token();
        const std::string normalized = normalize_name(name);
        if (!is_free_name(normalized)) return false;
        if (!proved) {
            throw unauthorized(what +
                               " needs the bidder's token: send Authorization: Bearer TOKEN");
        }
        if (normalize_name(*proved) == normalized) return true;
        throw HTTPError(403, "the token is another bidder's");
    }
};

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

NameCheck bidder_token_check(const std::string& key, Host& host) {
    if (key.empty()) return {};
    NameCheck checks;
    checks.proves_right = [key, &host](const JSONRequest* request, const CallingAccount& caller,
                                       const Action& action, const Auction* lot) {
        if (caller.role == Role::manager) return false;
        TokenCheck check{key, host.wall_clock_us() / 1'000'000, std::nullopt};
        if (request != nullptr) check.token = request->header(bidder_token_header);
        if (lot != nullptr && lot->rule_state != nullptr) check.rules = &lot->rule_state->rules;
        return std::visit(check, action);
    };
    checks.proved_name = [key, &host](const JSONRequest& request) {
        const TokenCheck check{key, host.wall_clock_us() / 1'000'000,
                               request.header(bidder_token_header)};
        const std::string name = normalize_name(check.name_of_token().value_or(""));
        return is_free_name(name) ? name : "";
    };
    return checks;
}

}  // namespace gavel::auction
