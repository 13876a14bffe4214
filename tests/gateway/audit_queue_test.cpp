#include "services/gateway/accounts/audit_queue.h"

#include <doctest/doctest.h>

#include <string>

#include "common/base/json.h"
#include "common/http/caller.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/audit_values.h"
#include "services/gateway/routes/public_route.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

struct Queue {
    testing::ManualScheduler scheduler;
    testing::FakeServiceClient accounts;
    AuditQueue queue{scheduler, &accounts};
    Router routes{"gateway"};
    std::string body;  // of the next requests

    Queue() {
        for (const PublicRoute& row : public_routes())
            routes.add(row.method, row.pattern, row.policy, nullptr);
    }

    // Answers a request with this status; `account` is its value of account_header, or "".
    void answer(const std::string& method, const std::string& target, int status,
                const std::string& account = "", const std::string& address = "192.0.2.7") {
        JSONRequest request(method, target, body);
        if (!account.empty()) request.set_caller({.credential = Digest()});
        request.set_client(address);
        Response response;
        response.status = status;
        if (!account.empty()) response.headers.set(account_header, account);
        const auto* const row = routes.find(method, request.path());
        queue.recorder(request,
                       row != nullptr ? row->policy.audit : Audit(Audit::When::refused))(response);
    }
    // The rows that are sent after the delay, as "account action target status*count".
    std::string sent() {
        const auto before = accounts.requests().size();
        scheduler.advance_ms(limits::audit_delay_ms);
        if (accounts.requests().size() == before) return "";
        std::string text;
        const json list = parse_json(accounts.last().body);
        for (const auto& row : list["rows"]) {
            text += json_text(row["account"]) + ' ' + row["action"].get<std::string>() + ' ' +
                    row["target"].get<std::string>() + ' ' + json_text(row["status"]) + '*' +
                    json_text(row["count"]) + '\n';
        }
        return text;
    }
};

TEST_CASE("refusals, sign-ins and what operators do belong into the audit log") {
    Queue q;
    q.answer("GET", "/api/auctions", 200);
    q.answer("POST", "/api/auctions/7/bid", 200);
    q.answer("POST", "/api/auctions/7/bid", 409);
    q.answer("POST", "/auction.AuctionGateway/Execute", 200);
    CHECK(q.sent().empty());
    q.answer("GET", "/api/webhooks?x=1", 401);
    q.answer("POST", "/api/auctions/7/bid", 403);
    q.answer("POST", "/api/auctions/7/bid", 403);
    q.answer("POST", "/api/auctions/7/cancel", 200);
    q.answer("POST", "/api/sign_in", 410);
    CHECK(q.sent() ==
          "null GET /api/webhooks 401*1\n"
          "null POST /api/auctions/7/bid 403*2\n"
          "null POST /api/auctions/7/cancel 200*1\n"
          "null POST /api/sign_in 410*1\n");
}

TEST_CASE("rows keep the order of their requests, also when they are sent again") {
    Queue q;
    q.answer("POST", "/api/sales", 201);
    q.sent();
    q.answer("DELETE", "/api/sales/7", 204);
    q.accounts.fail(ServiceFailure::unreachable);
    CHECK(q.sent() == "null POST /api/sales 201*1\nnull DELETE /api/sales/7 204*1\n");
}

TEST_CASE("each new address of an account belongs into the audit log") {
    Queue q;
    for (const char* account : {"42", "42", "57"}) {
        q.answer("POST", "/api/auctions/7/bid", 200, account);
    }
    CHECK(q.sent() == "42 new_address  200*1\n57 new_address  200*1\n");
    q.accounts.answer(204, "");
    q.answer("GET", "/api/me", 200, "57");
    q.answer("GET", "/api/me", 200, "42", "192.0.2.8");
    q.answer("GET", "/api/me", 200, "42", "192.0.2.8");
    CHECK(q.sent() == "42 new_address  200*1\n");
}

TEST_CASE("while the accounts service is down, rows wait, and no request does") {
    Queue q;
    q.answer("POST", "/api/sign_in", 201);
    CHECK(q.sent() == "null POST /api/sign_in 201*1\n");
    q.accounts.fail(ServiceFailure::unreachable);
    q.answer("POST", "/api/sign_in", 201);
    CHECK(q.sent() == "null POST /api/sign_in 201*2\n");
    q.accounts.answer(204, "");
    CHECK(q.sent().empty());
}

TEST_CASE("beyond the limit, requests are missing in the audit log, and counted") {
    Queue q;
    for (std::size_t i = 0; i < limits::max_waiting_audit_strangers + 2; ++i) {
        q.answer("DELETE", "/api/tokens/" + std::to_string(i), 401);
    }
    // With the new address, the account has one row more.
    q.body = R"({"bidder":"#7","amount":5})";
    for (auto i = limits::max_waiting_audit_strangers; i < limits::max_waiting_audit_bids; ++i) {
        q.answer("POST", "/api/auctions/" + std::to_string(i) + "/bid", 200, "42");
    }
    for (auto i = limits::max_waiting_audit_bids; i < limits::max_waiting_audit_rows + 4; ++i) {
        q.answer("DELETE", "/api/accounts/" + std::to_string(i), 204, "42");
    }
    std::size_t rows = 0;
    for (q.scheduler.advance_ms(limits::audit_delay_ms); q.accounts.waiting() > 0;
         q.scheduler.advance_ms(1)) {
        rows += parse_json(q.accounts.last().body)["rows"].size();
        CHECK(q.accounts.last().body.size() < limits::max_body_bytes);
        q.accounts.answer(204, "");
    }
    CHECK(rows == limits::max_waiting_audit_rows);
    MetricsPage page;
    q.queue.append_to(page);
    CHECK(page.text().find("gavel_audit_lost_total 7") != std::string::npos);
}

TEST_CASE("a row has no key of a path, whatever the method") {
    Queue q;
    q.answer("POST", "/api/unsubscribe/secret", 404);
    q.answer("POST", "/api/unsubscribe/secret/", 404);
    q.answer("PUT", "/api/unsubscribe/secret", 405);
    CHECK(q.sent() == "null POST /api/unsubscribe/ 404*2\n");
}

TEST_CASE("no body puts a name or a long text into a row, or pushes a value out") {
    CHECK(change_in(R"({"bidder":"Ann","Ann Lee":1,"email":null})", "bidder") ==
          R"({"bidder":"set","email":null})");
    CHECK(change_in(R"({"kind":")" + std::string(2'000, 'x') + "\"}", "kind") ==
          R"({"kind":"set"})");
    CHECK(change_in(R"({"kind":)" + std::string(100'000, '[') + std::string(100'000, ']') + '}',
                    "kind")
              .empty());
    json many{{"price", 5}};
    for (char c = 'a'; c <= 'z'; ++c) many[std::string("a") + c] = many[std::string("b") + c] = 1;
    const json change = parse_json(change_in(json_text(many), "price"));
    CHECK(change.size() == limits::max_audit_members + 1);
    CHECK(change.at("price") == 5);
}

TEST_CASE("a row has a long list whole, and padding a text hides none of its amounts") {
    json guests = json::array();
    for (std::size_t account = 1; account <= limits::max_changed_guests; ++account) {
        guests.push_back({{"account", account}, {"limit", 500}, {"table", "6"}});
    }
    const auto audited = [&guests](const char* name) {
        return parse_json(change_in(json_text(json{{name, guests}}), name)).at(name);
    };
    CHECK(audited("guests") == guests);
    CHECK(audited("everywhere") == "set");
    guests[0]["table"] = std::string(limits::max_audit_list_bytes, ' ');
    CHECK(json_text(audited("guests")[0]) == R"({"account":1,"limit":500,"table":"set"})");
}

TEST_CASE("any path gives a valid row of limited length") {
    Queue q;
    q.answer("POST", "/api/\xff\"" + std::string(5'000, 'x'), 401);
    q.scheduler.advance_ms(limits::audit_delay_ms);
    const json row = parse_json(q.accounts.last().body)["rows"][0];
    CHECK(row["target"].get<std::string>().size() <= limits::max_audit_target_bytes + 2);
}

}  // namespace
}  // namespace gavel::gateway
