#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <string>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/gateway/routes/rehearsal.h"

// The audit log has what the description of each operation says, and that says enough.

namespace gavel::gateway::rehearsal {
namespace {

using When = Audit::When;

struct Audited {
    int status = 0;
    json row;  // null: the request has left none
};

class AuditedSite : public Rehearsal {
  public:
    using Rehearsal::Rehearsal;

    // Each request has its own address, by which its row is found.
    Audited send(std::string_view method, const Attempt& attempt, const Visitor& who,
                 const char* port = "gateway") {
        platform.scheduler.advance_ms(limits::audit_delay_ms);
        newest_rows();
        JSONRequest request(std::string(method), attempt.path, is_read(method) ? "" : attempt.body,
                            who.headers);
        const std::string address = "client " + std::to_string(++requests_);
        request.set_client(address);
        const auto answer = testing::ask(platform.handler(port), request);
        platform.scheduler.run_until([&] { return answer->arrived; });
        platform.scheduler.advance_ms(limits::audit_delay_ms);
        Audited result{answer->status(), nullptr};
        for (const json& row : newest_rows()) {
            if (row.at("address") != address || row.at("action") == "new_address") continue;
            CHECK(result.row.is_null());
            CHECK(row.at("count") == 1);
            result.row = row;
        }
        return result;
    }

    // Of an operator's request that must succeed.
    json change_by(const char* method, const std::string& path, const std::string& body) {
        const Audited result = send(method, {path, body}, manager);
        INFO(path << " " << body);
        REQUIRE(result.status / 100 == 2);
        CHECK(result.row.at("account") == manager.number);
        return result.row.value("change", json());
    }

    const Visitor manager = visitor({"operator", Kind::cookie, Role::manager});

  private:
    json newest_rows() { return done("GET", "/api/audit?limit=10", json::object()).at("rows"); }

    int requests_ = 0;
};

bool needs_row(When when, int status, bool has_credential, bool is_for_other) {
    if (status == 401 || status == 403 || when == When::always) return true;
    if (when == When::for_others) return has_credential && is_for_other && status < 300;
    return when == When::with_credential && has_credential;
}

void check_audit_of_each_route(AccessMode mode) {
    AuditedSite site(mode);
    const Kind kinds[] = {{"no credential"},
                          {"house", Kind::cluster, Role::manager},
                          {"bidder", Kind::cookie, Role::bidder},
                          {"operator", Kind::cookie, Role::manager}};
    for (const PublicRoute& route : public_routes()) {
        for (const Kind& kind : kinds) {
            const Visitor who = site.visitor(kind);
            const Audited result = site.send(route.method, site.request_for(route, who), who);
            INFO(key_of(route) << " as " << kind.name << ": " << result.status);
            const bool is_for_other = site.bidder(who) != name_of_account(who.number);
            CHECK(result.row.is_object() == needs_row(route.policy.audit.when, result.status,
                                                      kind.secret != Kind::none, is_for_other));
            if (result.row.is_null()) continue;
            CHECK(result.row.at("status") == result.status);
            if (kind.name == "operator" && route.callers.guests != Guests::always)
                CHECK(result.row.at("account") == who.number);
        }
    }
}

TEST_CASE("audit: each route leaves a row exactly if its policy says so") {
    check_audit_of_each_route(AccessMode::accounts);
    check_audit_of_each_route(AccessMode::open);
}

TEST_CASE("audit: each write is audited, except new lots and their pictures") {
    std::set<std::string> unaudited;
    for (const PublicRoute& route : public_routes()) {
        CHECK(route.policy.audit.when != When::never);
        if (route.method != "GET" && route.policy.audit.when == When::refused)
            unaudited.insert(key_of(route));
    }
    std::erase_if(unaudited, [](const auto& key) { return key.contains("AuctionGateway"); });
    CHECK(unaudited == std::set<std::string>{"POST /api/auctions", "POST /api/auctions/bulk",
                                             "POST /api/images"});
}

const json& resolved(const json& document, const json& schema) {
    if (!schema.contains("$ref")) return schema;
    const std::string reference = schema.at("$ref");
    return resolved(document, document.at(json::json_pointer(reference.substr(1))));
}

// The members of a route's request in openapi.json, with their schemas.
json members_of(const json& document, const PublicRoute& route) {
    std::string path(route.pattern);
    std::replace(path.begin(), path.end(), '<', '{');
    std::replace(path.begin(), path.end(), '>', '}');
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
    const json& operation = document.at("paths").at(path).at(method);
    if (!operation.contains("requestBody")) return json::object();
    const json& body = resolved(document, operation.at("requestBody"));
    return resolved(document, body.at("content").at("application/json").at("schema"))
        .value("properties", json::object());
}

TEST_CASE("audit: a route shows each number and choice of its request, unless there is a reason") {
    const std::set<std::string> secret{"reserve",  "max_amount", "bids", "passkey",
                                       "passkeys", "keys",       "data", "settings"};
    const std::set<std::string> without_effect_on_money{
        "language", "images",      "estimate_low",   "estimate_high", "cover", "sponsors",
        "image",    "level_texts", "expirationTime", "seat_question", "notify"};
    const json document = Rehearsal(AccessMode::open).openapi();
    for (const PublicRoute& route : public_routes()) {
        const Audit& audit = route.policy.audit;
        if (audit.when == When::refused) continue;
        std::set<std::string> shown;
        std::istringstream words{std::string(audit.values)};
        for (std::string word; words >> word;) shown.insert(word);
        const json members = members_of(document, route);
        for (const auto& member : members.items()) {
            const std::string& name = member.key();
            INFO(key_of(route) << ": " << name);
            const json& given = member.value();  // an `anyOf` here only adds null
            const json& schema =
                resolved(document, given.contains("anyOf") ? given["anyOf"][0] : given);
            const bool is_text =
                !schema.contains("enum") &&
                json_text(schema.value("type", json())).find("string") != std::string::npos;
            const bool has_names =
                route.pattern == "/api/sales/<sale_id>/seats" || name == "accounts";
            if (secret.contains(name) || has_names ||
                (name == "amount" && audit.when == When::for_others)) {
                CHECK_FALSE(shown.contains(name));
            } else if (!is_text && !without_effect_on_money.contains(name)) {
                CHECK(shown.contains(name));
            }
        }
    }
}

TEST_CASE("audit: corrections and bids for a guest have their values, but no secret or text") {
    AuditedSite site(AccessMode::accounts);
    REQUIRE(site.other.number == 1);
    const json made = site.done("POST", "/api/auctions",
                                {{"name", "Lamp"},
                                 {"starting_bid", 5},
                                 {"reserve", 500},
                                 {"proxy", true},
                                 {"increments", 1}});
    const std::string lot = "/api/auctions/" + made.at("auction").at("id").get<std::string>();
    const auto change = [&](const char* act, const std::string& body) {
        return json_text(site.change_by("POST", lot + act, body));
    };
    CHECK(change("/bids/bulk", R"({"bids":[{"bidder":"#1","amount":10}]})") ==
          R"({"bidders":["#1"],"bids":"set"})");
    CHECK(change("/bid", R"({"b\u0069dder":"#1","max_amount":77})") ==
          R"({"bidder":"#1","max_amount":"set"})");
    CHECK(change("/corrections",
                 R"({"kind":"amend","reason":"other","reserve":400,"name":"Ann's"})") ==
          R"({"kind":"amend","name":"set","reason":"other","reserve":"set"})");
    for (const char* body :
         {R"({"all":true,"bidder":"#1","kind":"void_bid","reason":"other"})",
          R"({"bidder":"#1","force":true,"kind":"award","price":600,"reason":"other"})"}) {
        CHECK(change("/corrections", body) == body);
    }
}

TEST_CASE("audit: fees, discounts, payments and a new IBAN have their values") {
    AuditedSite site(AccessMode::accounts);
    const json made = site.done("POST", "/api/sales", {{"name", "Gala"}, {"currency", "EUR"}});
    const std::string sale = "/api/sales/" + made.at("sale").at("id").get<std::string>();
    const auto check_whole = [&](const char* method, const std::string& path,
                                 const std::string& body) {
        CHECK(json_text(site.change_by(method, path, body)) == json_text(parse_json(body)));
    };
    check_whole("PATCH", sale, R"({"fees":{"premium":[{"percent":15}],"lot_fee":2}})");
    check_whole("POST", sale + "/invoices/1/lines", R"({"kind":"shipping","amount":50})");
    check_whole("POST", sale + "/invoices/1/lines", R"({"kind":"discount","amount":10})");
    check_whole("POST", sale + "/invoices/1/payments", R"({"amount":40,"method":"cash"})");
    check_whole("PUT", "/api/house",
                R"({"iban":"DE89370400440532013000"})" + std::string(100'000, ' '));
}

TEST_CASE("audit: the Go dialect records closes and bids for others, on both ports") {
    AuditedSite site(AccessMode::accounts);
    for (const char* port : {"gateway", "go_gateway"}) {
        const auto row_of = [&](const char* command, const Visitor& who) {
            const json body{{"command", command},
                            {"auction", {{"id", site.lot(0)}}},
                            {"bidder", "#1"},
                            {"bid_amount", 60}};
            return site
                .send("POST", {"/auction.AuctionGateway/Execute", json_text(body)}, who, port)
                .row;
        };
        CHECK(row_of("place_bid", site.other).is_null());
        CHECK(row_of("place_bid", site.manager).at("change").at("bidder") == "#1");
        CHECK(row_of("close", site.manager).at("change").at("command") == "close");
    }
}

}  // namespace
}  // namespace gavel::gateway::rehearsal
