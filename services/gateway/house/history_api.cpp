#include "services/gateway/house/history_api.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

// Puts the transactions that only the leader's memory has before those of the log.
void add_pending_transactions(Response& page, const Response& of_leader, std::uint64_t limit) {
    nlohmann::json body = try_parse_json(page.body);
    nlohmann::json pending = try_parse_json(of_leader.body);
    if (!body.contains("transactions") || !pending.contains("transactions")) return;
    nlohmann::json& list = body["transactions"];
    for (nlohmann::json& one : pending["transactions"]) {
        const auto is_same = [&one](const auto& logged) { return logged.at("id") == one.at("id"); };
        if (std::none_of(list.begin(), list.end(), is_same))
            list.insert(list.begin(), std::move(one));
    }
    while (list.size() > limit) list.erase(list.size() - 1);
    page.body = json_text(body);
}

// The service does not say whether more transactions follow, so every full page has a `next`.
void add_next_transaction(Response& page, std::uint64_t limit) {
    nlohmann::json body = try_parse_json(page.body);
    if (page.status != 200 || !body.contains("transactions")) return;
    const nlohmann::json& list = body["transactions"];
    const bool is_full = !list.empty() && list.size() >= limit;
    const nlohmann::json next = is_full ? list.back().at("position") : nlohmann::json();
    if (is_full) page.headers.set(next_header, json_text(next));
    body["next"] = next;
    page.body = json_text(body);
}

}  // namespace

HistoryAPI::HistoryAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(parts) {
    route("GET", "/api/history", &HistoryAPI::read_history);
    route("GET", "/api/notifications", &HistoryAPI::read_notifications);
    route("GET", "/api/transactions", &HistoryAPI::read_transactions);
}

Task<Response> HistoryAPI::read_history(const JSONRequest& request) {
    return parts_.relay.read_from_follower(&parts_.history, "history service", "/events", request);
}

Task<Response> HistoryAPI::read_notifications(JSONRequest request) {
    const std::string own = request.caller().name;
    if (!own.empty() && !request.query("recipient")) {
        request.set_target(
            with_query(std::string(request.path()) + "?recipient=" + percent_encode(own), request));
    }
    co_await parts_.lookup.require_token_of(request.query("recipient").value_or(""), request);
    co_return with_next_page(co_await parts_.relay.read_from_follower(
        &parts_.relay.listed(notifier_name), notifier_name, "/notifications", request));
}

Task<Response> HistoryAPI::read_transactions(JSONRequest request) {
    const auto limit = request.query_number("limit", limits::max_transaction_page);
    std::optional<Task<Response>> pending;
    if (parts_.writes.has_coordinator() && !request.query("after") && !request.query("before")) {
        constexpr std::int64_t leader_patience_ms = 250;  // the list also works without a leader
        ServiceRequest question = following(request, "GET", "/two_phase/pending");
        question.timeout_ms = leader_patience_ms;
        pending = pass_on(parts_.auctions, auction_service_name, std::move(question));
    }
    Response list = co_await parts_.relay.read_from_follower(
        &parts_.auctions, auction_service_name, "/transactions", with_after_as_before(request));
    if (pending) {
        const Response of_leader = co_await *pending;
        add_pending_transactions(list, of_leader, limit.value_or(limits::max_transaction_page));
    }
    const bool is_page = limit || request.query("after");
    if (is_page) add_next_transaction(list, limit.value_or(limits::max_transaction_page));
    co_return list;
}

}  // namespace gavel::gateway
