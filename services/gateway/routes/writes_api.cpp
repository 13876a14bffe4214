#include "services/gateway/routes/writes_api.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/routing/router.h"
#include "common/limits.h"
#include "services/contract/api/operation.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

// This file must find a key where the auction service keeps it (auction/api/idempotency.h).
// test_api_properties.py checks that for every operation.

// Without an account, the keys of these routes belong to the bidder in the body.
bool has_key_of_bidder(std::string_view pattern) {
    constexpr std::array<std::string_view, 6> ends{
        "/bid", "/buy_now", "/retract", "/offer/accept", "/offer/decline", "/terms/accept"};
    return std::ranges::any_of(ends, [pattern](auto end) { return pattern.ends_with(end); });
}

// The path in the scope of the key.
std::string key_path_of(const JSONRequest& write, std::string_view pattern) {
    if (pattern == "/api/auctions/<auction_id>/relist") return "/auctions";
    std::string path = path_after_api(write);
    if (path.ends_with('/')) path.pop_back();
    return pattern == "/api/auctions/<auction_id>" ? path + "/edit" : path;
}

bool has_one_key(const PublicRoute& route) {
    // Each lot of a list has a key of its own.
    return api::operation_at(route.method, route.pattern).takes_key &&
           route.pattern != "/api/auctions/bulk";
}

// The write as its client has sent it.
JSONRequest write_in(const JSONRequest& request) {
    const Fields fields(request.object());
    const auto body = fields.find("body");
    JSONRequest write(fields.at("method").text(), fields.at("path").text(),
                      body ? body->text() : "");
    write.headers().set("Idempotency-Key", fields.at("key").text());
    read_write_key(write);
    return write;
}

}  // namespace

WritesAPI::WritesAPI(RouteGate& gate, const Router& gateway, WritePath& writes)
    : PublicHandler(gate), gateway_(gateway), writes_(writes), guard_(gate.repetitions()) {
    route("POST", "/api/writes/withdraw", &WritesAPI::withdraw);
}

Task<Response> WritesAPI::withdraw(JSONRequest request) {
    JSONRequest write = write_in(request);
    const Fields fields(request.object());
    const bool is_api_write = write.path().starts_with(api_path) && !is_read(write.method());
    const Router::Route* const row = is_api_write ? gateway_.select(write) : nullptr;
    if (row == nullptr) throw fields.refusal("path", "there is no write with this method and path");
    const PublicRoute& route = public_route(row->method, row->pattern);
    if (!has_one_key(route)) co_return JSONResponse(200, {{"result", "unknown"}});

    const bool is_guarded = !route.passes_key_to_log();
    nlohmann::json note{
        {"path", is_guarded ? RepetitionGuard::begin_path : key_path_of(write, row->pattern)}};
    if (const auto account = fields.find("account")) note["account"] = account->whole_number();
    if (has_key_of_bidder(row->pattern)) {
        note["bidder"] = read_bidder(write.object(), request.caller());
    }
    ServiceRequest outgoing = following(request, "POST", "/requests/withdraw", json_text(note));
    add_key(outgoing, request, is_guarded ? guard_.key_of(write) : fields.at("key").text());
    co_return co_await writes_.call(std::move(outgoing));
}

}  // namespace gavel::gateway
