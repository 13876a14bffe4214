#include "services/auction/api/idempotency.h"

#include <algorithm>
#include <concepts>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "services/auction/book/action_traits.h"
#include "services/auction/book/heads.h"
#include "services/auction/lot_json/fees_json.h"

namespace gavel::auction {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t usual_scope_bytes = 63;

std::string path_of(const JSONRequest& request) {
    std::string_view path = request.path();
    while (path.size() > 1 && path.back() == '/') path.remove_suffix(1);
    return std::string(path);
}

// Null unless the key of the action belongs to its bidder.
const std::string* bidder_of(const JSONRequest& request, const Action& action) {
    if (const auto* const noted = dynamic_cast<const KeyOfBidder*>(request.context())) {
        return &noted->bidder;
    }
    return visit_requested(action, []<class T>(const T& known) -> const std::string* {
        if constexpr (traits<T>.key_owner == KeyOwner::bidder) return &known.bidder;
        return nullptr;
    });
}

// Made from the command, so that a key is the same with and without a coordinator. Commands that
// concern no auction have the path of their request.
void append_path(std::string& out, const JSONRequest& request, const Action& action) {
    const char* const end =
        visit_requested(action, []<class T>(const T&) { return traits<T>.key_path; });
    if (end == nullptr) {
        out += path_of(request);
        return;
    }
    out += "/auctions"sv;
    if (*end == 0) return;
    append_number(out += '/', auction_of(action));
    out += end;
}

nlohmann::json member_of_body(const JSONRequest& request, const char* name) {
    const nlohmann::json body = try_parse_json(request.body());
    return body.is_object() ? body.value(name, nlohmann::json()) : nlohmann::json();
}

// Leaves out what the handler has put in the place of omitted fields. That comes from the book or
// from the defaults of a release, so it can be something else when the request is repeated.
std::uint64_t fingerprint_as_sent(const JSONRequest& request, const Action& action) {
    return visit_requested(action, [&]<class T>(const T& known) {
        if constexpr (requires { known.notifies; }) {
            T as_sent = known;
            as_sent.notifies = member_of_body(request, "notify") == true;
            return fingerprint_of(as_sent);
        } else if constexpr (std::same_as<T, ChangeDelivery>) {
            ChangeDelivery as_sent = known;
            if (member_of_body(request, "tax_percent").is_null()) as_sent.tax = 0;
            return fingerprint_of(as_sent);
        } else if constexpr (std::same_as<T, EditSale>) {
            EditSale as_sent = known;
            const nlohmann::json fees = member_of_body(request, "fees");
            const nlohmann::json defaults = member_of_body(request, "defaults");
            if (known.fees && fees.is_object()) as_sent.fees = read_fees({fees, "fees"});
            if (known.defaults) as_sent.defaults = defaults.empty() ? "" : json_text(defaults);
            return fingerprint_of(as_sent);
        } else {
            return fingerprint_of(action);
        }
    });
}

}  // namespace

std::optional<IdempotencyKey> read_idempotency(const JSONRequest& request, const Action& action,
                                               const std::optional<std::string>& account) {
    const auto key = read_write_key(request);
    if (!key) return std::nullopt;
    const std::string* const sender = account ? &*account : bidder_of(request, action);
    IdempotencyKey read{"", std::string(*key), fingerprint_as_sent(request, action)};
    read.scope.reserve(usual_scope_bytes);
    append_path(read.scope += "POST "sv, request, action);
    if (sender != nullptr) {
        (read.scope += " by "sv) += *sender;
    } else {
        (read.scope += " from "sv) += client_of(request);
    }
    read.hash = KeyTable::hash(read);
    return read;
}

void match_older_fingerprint(Command& command, const AuctionBook& book,
                             const JSONRequest& request) {
    auto& key = command.idempotency;
    const bool may_be_older = book.has_older_keys() || !book.transactions().prepared().empty();
    if (!key || !may_be_older || book.first_outcome(*key)) return;
    Command older{.idempotency = IdempotencyKey{"POST ", key->key}, .action = {}};
    append_path(older.idempotency->scope, request, command.action);
    const bool is_known = book.first_outcome(*older.idempotency) ||
                          book.transactions().holds_key_of(older) != nullptr;
    if (!is_known) return;
    const auto matches = [&](const nlohmann::json& body) {
        older.idempotency->fingerprint = fnv1a(json_text(body));
        const auto first = book.first_outcome(*older.idempotency);
        return !first || first->code != OutcomeCode::key_reused;
    };
    const bool is_same = matches(request.object());
    // The gateway of that release sent this body with each cancellation.
    if (!is_same && std::holds_alternative<CancelAuction>(command.action))
        matches({{"bidder", ""}});
    key = std::move(older.idempotency);
}

std::string client_of(const JSONRequest& request) {
    if (!request.caller().name.empty()) return '@' + request.caller().name;
    const auto passed_on = request.header(client_header);
    return passed_on ? std::string(*passed_on) : client_digest(request);
}

bool KeyQuota::take(std::string_view client, std::int64_t now_us, std::uint64_t count) {
    constexpr RateLimit limit{limits::new_keys_per_second, limits::new_keys_at_once};
    return buckets_[fnv1a(client) % buckets_.size()].take(limit, now_us, count).allowed;
}

bool KeyQuota::take(AccountNumber account, std::int64_t now_us, std::uint64_t count,
                    std::uint64_t limit) {
    if (utc_day_of(now_us) != day_) used_.clear();
    day_ = utc_day_of(now_us);
    if (account >= used_.size()) used_.resize(account + 1);
    std::uint64_t& used = used_[account];
    if (used + count > limit) return false;
    used += count;
    return true;
}

std::int64_t KeyQuota::seconds_to_next_day(std::int64_t now_us) {
    constexpr std::int64_t day_seconds = 86'400;
    return (utc_day_of(now_us) + 1) * day_seconds - now_us / 1'000'000;
}

std::optional<SessionKey> read_session(const JSONRequest& request) {
    constexpr std::size_t session_digits = 16;
    const auto header = request.header(write_number_header);
    if (!header || request.header("Idempotency-Key")) return std::nullopt;
    std::string_view rest = *header;
    const auto part = [&rest] {
        const std::string_view text = rest.substr(0, rest.find('-'));
        rest.remove_prefix(std::min(text.size() + 1, rest.size()));
        return text;
    };
    const std::string_view id = part();
    const auto session = parse_number<std::uint64_t, 16>(id);
    const auto serial = parse_number<std::uint64_t>(part());
    const auto low = parse_number<std::uint64_t>(rest);
    if (id.size() != session_digits || !session || !serial || !low || *low > *serial) {
        throw bad_request(std::string(write_number_header) +
                          " must be SESSION-SERIAL-LOWEST, where SESSION is 16 hex digits and "
                          "LOWEST is the lowest serial that still awaits a response");
    }
    // A gateway repeats the same bytes.
    const std::string sent = request.method() + " " + path_of(request) + "\n" + request.body();
    return SessionKey{*session, *serial, *low, fnv1a(sent)};
}

}  // namespace gavel::auction
