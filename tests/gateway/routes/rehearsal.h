#pragma once

#include <doctest/doctest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/gateway/routes/public_route.h"
#include "tests/auction/images.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/platform.h"

// Makes a valid request for each operation and each kind of caller, so a new operation is tested
// at once. If `{}` is no valid body for it, or its path has a new parameter, it needs a line
// in Rehearsal::request_for().

namespace gavel::gateway::rehearsal {

using nlohmann::json;

inline const Headers as_house{{caller_header, "house"}};
inline const std::string execute_route = "POST /auction.AuctionGateway/Execute";

inline std::string key_of(const PublicRoute& route) {
    return std::string(route.method) + ' ' + std::string(route.pattern);
}

struct Kind {
    enum Secret { none, invalid, cookie, token, cluster };

    std::string name;
    Secret secret = none;
    std::optional<Role> role = std::nullopt;
    bool is_suspended = false;
};

// The status with which the description refuses this kind of caller; 0 if it admits it.
inline int refusal_by(const Callers& callers, AccessMode mode, const Kind& kind) {
    if (callers.guests == Guests::always) return 0;
    const bool is_free = callers.guests == Guests::in_open_mode && mode == AccessMode::open;
    if (!kind.role) return is_free && kind.secret == Kind::none ? 0 : 401;
    if (kind.is_suspended && !callers.suspended_too) return 403;
    return is_free || callers.roles.has(*kind.role) ? 0 : 403;
}

struct Visitor {
    Kind kind;
    Headers headers = {};
    AccountNumber number = 0;   // 0: has no account
    std::string token_id = {};  // of a token that it does not use
};

struct Attempt {
    std::string path;
    std::string body = "{}";
    int status = 0;  // for an admitted caller; 0: any of 2xx
};

class Rehearsal {
  public:
    explicit Rehearsal(AccessMode mode) : platform(mode), mode_(mode) {
        other = visitor({"other", Kind::token, Role::bidder});
    }

    // Of a request that must succeed.
    json done(const std::string& method, const std::string& path, const json& body,
              const Headers& headers = as_house, const char* service = "gateway") {
        const auto answer = platform.send(service, method, path, json_text(body), headers);
        INFO(method << " " << path << ": " << answer->body());
        REQUIRE(answer->status() < 300);
        if (!answer->response.stream) return try_parse_json(answer->body());
        const auto sink = std::make_shared<FakeSink>();
        answer->response.stream(sink);
        platform.scheduler.run_until([&] { return sink->closed; });
        return parse_json(sink->text());
    }
    json openapi() { return done("GET", "/openapi.json", json::object(), {}); }

    // With each role that the description of the API has.
    std::vector<Kind> kinds() {
        std::vector<Kind> all{{"no credential"},
                              {"invalid token", Kind::invalid},
                              {"house", Kind::cluster, Role::manager},
                              {"suspended bidder", Kind::cookie, Role::bidder, true},
                              {"suspended operator", Kind::cookie, Role::manager, true}};
        const json document = openapi();
        for (const json& text : document.at("components").at("schemas").at("Role").at("enum")) {
            const std::string name = text;
            all.push_back({name + " with a cookie", Kind::cookie, parse_role(name).value()});
            all.push_back({name + " with a token", Kind::token, parse_role(name).value()});
        }
        return all;
    }

    Visitor visitor(const Kind& kind) {
        if (kind.secret == Kind::none) return {kind};
        if (kind.secret == Kind::invalid) return {kind, {{"Authorization", "Bearer gavel_x"}}};
        if (kind.secret == Kind::cluster) return {kind, as_house};
        const json card =
            done("POST", "/api/accounts",
                 {{"role", to_string(*kind.role)}, {"limit", nullptr}})["accounts"][0];
        Visitor made{kind, session_of(card["link"]), card["number"]};
        made.token_id = done("POST", "/api/tokens", json::object(), made.headers)["id"];
        if (kind.secret == Kind::token) {
            const std::string token =
                done("POST", "/api/tokens", json::object(), made.headers)["token"];
            made.headers = {{"Authorization", "Bearer " + token}};
        }
        if (kind.is_suspended) {
            done("PATCH", "/api/accounts/" + std::to_string(made.number), {{"state", "suspended"}});
            made.headers =
                session_of(done("POST", "/api/links", {{"account", made.number}})["link"]);
        }
        return made;
    }

    // A valid request about what the visitor has the best claim to: in open mode a free name and a
    // lot without an owner, else the own account and the own lot.
    Attempt request_for(const PublicRoute& route, const Visitor& who) {
        const std::string key = key_of(route);
        const std::string of_lot = "POST /api/auctions/<auction_id>/";
        const bool needs_owner = key == "PATCH /api/auctions/<auction_id>" ||
                                 key == of_lot + "close" || key == of_lot + "relist" ||
                                 key.ends_with("/reserve");
        const bool has_account = who.number != 0;
        std::string path(route.pattern);
        const auto fill = [&path](const std::string& parameter, const auto& value) {
            const auto at = path.find(parameter);
            if (at != std::string::npos) path.replace(at, parameter.size(), value());
        };
        std::string lot_id;
        std::string sale_path;
        fill("<sale_id>", [&] {
            const json sale =
                done("POST", "/api/sales", {{"name", "Gala"}, {"currency", "EUR"}})["sale"];
            std::string id = sale["id"];
            sale_path = "/api/sales/" + id;
            if (key.ends_with("/pause") || key.ends_with("/resume") ||
                key.ends_with("/end_timed_lots"))
                done("POST", "/api/sales/" + id + "/open", json::object());
            return id;
        });
        fill("<auction_id>", [&]() -> std::string {
            if (sale_path.empty()) return lot_id = lot(needs_owner ? who.number : 0);
            const std::string sale_id = sale_path.substr(sale_path.rfind('/') + 1);
            return done(
                "POST", "/api/auctions",
                {{"sale_id", sale_id}, {"name", "Lamp"}, {"starting_bid", 5}})["auction"]["id"];
        });
        fill("<item_id>", [&] {
            done("POST", sale_path + "/items", {{"name", "Seat"}, {"price", 5}});
            done("POST", sale_path + "/open", json::object());
            return "1";
        });
        fill("<order_id>", [&] {
            done("POST", sale_path + "/items/1/orders",
                 {{"bidder", name_of_account(other.number)}});
            return "1";
        });
        const bool needs_guest = key.ends_with("<account>/email");
        const bool is_clerks_entry = who.kind.role == Role::clerk && !sale_path.empty();
        if (is_clerks_entry || key.ends_with("/merge"))
            fill("<account>", [&] { return std::to_string(spare().number); });
        fill("<account>",
             [&] { return std::to_string((has_account && !needs_guest ? who : spare()).number); });
        fill("<token_id>", [&] { return (has_account ? who : spare()).token_id; });
        fill("<link_id>", [&] { return (has_account ? who : spare()).token_id; });
        fill("<session_id>", [&] { return (has_account ? who : spare()).token_id; });
        fill("<webhook_id>", [&] { return webhook(); });
        fill("<sha256>", [&] { return stored_image(); });
        fill("<payment>", [] { return "pi_1"; });

        const json bid{{"bidder", bidder(who)}, {"amount", 60}};
        const json named{{"bidder", bidder(who)}};
        const json others{{"bidder", name_of_account(other.number)}};
        const auto with = [&path](const json& body, int status = 0) {
            return Attempt{path, json_text(body), status};
        };
        const json nothing = json::object();
        if (key == "POST /api/auctions") return with({{"name", "Lamp"}, {"starting_bid", 50}});
        if (key == "PATCH /api/auctions/<auction_id>") return with({{"name", "Old lamp"}});
        if (key == of_lot + "bid") return with(bid);
        if (key == of_lot + "bids/bulk") return with({{"bids", json::array({bid})}});
        const bool owns_nothing = mode_ == AccessMode::open && who.kind.role == Role::seller;
        if (key.ends_with("/reserve")) return with(nothing, owns_nothing ? 403 : 0);
        if (key == "POST /api/sign_in/check") return with({{"link", "unknown"}}, 410);
        if (key.ends_with("_link")) return with(nothing, who.kind.secret == Kind::cookie ? 0 : 403);
        if (key == "PUT /api/me/push") {  // the keys are unusable
            return with({{"endpoint", "https://127.0.0.1/"}, {"keys", nothing}},
                        has_account ? 400 : 403);
        }
        if (key == "DELETE /api/me/push") return with(nothing, has_account ? 0 : 403);
        if (key == "POST /api/mails/test") {
            return with({{"email", "ann@example.org"}}, 404);  // there is no mail server
        }
        if (key == "DELETE /api/accounts/<account>" && who.kind.role == Role::manager) {
            visitor({"the operator who remains", Kind::cookie, Role::manager});
        }
        if (key == "POST /api/sales") return with({{"name", "Gala"}, {"currency", "EUR"}});
        if (key == "PATCH /api/sales/<sale_id>") return with({{"name", "Spring gala"}});
        if (key.find("/gift_receipt") != std::string::npos) {
            return with(nothing, 409);  // nothing was paid
        }
        if (key.ends_with("/items") || (key.starts_with("PATCH") && key.ends_with("<item_id>")))
            return with({{"name", "Seat"}});
        if (key.ends_with("/copies")) return with(others, 404);  // the lot has no sale
        if (key.ends_with("/screen")) return with({{"show", "sponsors"}});
        if (key.ends_with("/reserve_warning")) return {path + "?price=5"};
        if (key.ends_with("/paddles")) return {path + "?accounts=1"};
        if (key == "PATCH /api/accounts") {
            return with({{"accounts", {{{"account", other.number}, {"name", "Priya"}}}}});
        }
        if (key.ends_with("/guests")) return with({{"guests", {{{"account", other.number}}}}});
        if (key.ends_with("/guests/<account>")) {
            const AccountNumber listed = std::stoull(path.substr(path.rfind('/') + 1));
            done("PATCH", sale_path + "/guests", {{"guests", {{{"account", listed}}}}});
        }
        if (key.ends_with("/purchases") || key.ends_with("/seats")) {
            done("POST", sale_path + "/items", {{"name", "Seat"}, {"price", 0}, {"admits", true}});
            done("POST", sale_path + "/open", nothing);
            json purchase = is_clerks_entry ? others : named;
            purchase["lines"] = {{{"item_id", "1"}}};
            if (key.ends_with("/purchases")) return with(purchase);
            const bool can_buy = has_account && !who.kind.is_suspended;
            purchase["bidder"] = name_of_account((can_buy ? who : other).number);
            done("POST", sale_path + "/purchases", purchase);
            return with({{"seats", {{{"id", "1-1"}, {"name", "Priya"}}}}});
        }
        if (key.ends_with("/tickets/release")) return with({{"kinds", json::array({"held"})}});
        if (key.ends_with("/arrivals")) return with({{"account", other.number}});
        if (key.ends_with("/announcements")) return with({{"to", "guests"}, {"preview", true}});
        if (key.ends_with("/calendar.ics"))
            done("PATCH", sale_path, {{"starts_at", 2'000'000'000}});
        if (key.ends_with("/orders") && is_clerks_entry) return with(others);
        if (key.ends_with("/terms/accept") || key.ends_with("/orders")) return with(named);
        if (key == "POST /api/auctions/bulk") {
            return with({{"auctions", {{{"name", "Lamp"}, {"starting_bid", 50}}}}});
        }
        if (key == "GET /api/reserves") {
            const json sale = done("POST", "/api/sales", {{"name", "Gala"}, {"currency", "EUR"}});
            return {path + "?sale_id=" + sale["sale"]["id"].get<std::string>()};
        }
        const bool is_statement = key.find("/statements/") != std::string::npos;
        const json line{{"kind", is_statement ? "charge" : "donation"}, {"amount", 5}};
        const json cash{{"amount", 5}, {"method", "cash"}};
        if (key.ends_with("/lines")) return with(line);
        // The sale offers no delivery.
        if (key.ends_with("/delivery")) return with({{"method", "collect"}}, 409);
        if (key.ends_with("/delivery/postage")) return with({{"amount", 5}}, 409);
        if (key.ends_with("/delivery/parcels")) return with(nothing, 409);
        if (key.ends_with("/replace")) return with(nothing, 409);  // nothing was issued
        if (key.ends_with("<account>/payments") || key.ends_with("<line_id>")) {
            const std::size_t end =
                path.find('/', (sale_path + (is_statement ? "/statements/" : "/invoices/")).size());
            done("POST", path.substr(0, end) + "/lines", line);
            fill("<line_id>", [] { return "1"; });
            return with(route.method == "POST" ? cash : nothing);
        }
        if (key.ends_with("<payment_id>/undo")) {
            const std::string bill = sale_path + "/invoices/" + std::to_string(other.number);
            done("POST", bill + "/lines", line);
            const json paid = done("POST", bill + "/payments", cash)["invoice"]["payments"].back();
            fill("<payment_id>", [&paid] { return paid["id"].get<std::string>(); });
            return with(nothing);
        }
        if (key.ends_with("/release")) {  // the order is another guest's, and is not held
            const bool is_at_desk = who.kind.role && works_at_desk(*who.kind.role);
            return with(nothing, is_at_desk && !who.kind.is_suspended ? 409 : 403);
        }
        if (key.ends_with("/card_consent")) return with({{"up_to", 0}}, has_account ? 0 : 403);
        if (path.starts_with("/api/me/card")) {
            return with(nothing, !has_account ? 403 : key == "POST /api/me/card" ? 409 : 0);
        }
        if (key == "POST /api/sales/<sale_id>/charges") {
            return with({{"charges", {{{"account", other.number}, {"amount", 5}}}}}, 409);
        }
        if (key.ends_with("/charges/give_up")) return with(nothing, 409);  // without force
        if (key.ends_with("/checkout")) return with(nothing, 409);         // cards are off
        if (key.ends_with("/refunds")) return with({{"amount", 5}}, 409);
        if (key.ends_with("/refunds/decide")) return with({{"reduce_price", true}}, 409);
        if (key.ends_with("/give_up")) return with({{"refund", "re_1"}}, 409);  // without force
        // Nobody has a setup link.
        if (key == "PATCH /api/setup" || key == "GET /api/setup/backup") return with(nothing, 403);
        if (key == "POST /api/setup/test") return with({{"part", "mail"}}, 403);
        if (key == "POST /api/setup/dismiss") return with({{"notice", "outage"}}, 404);
        if (path.starts_with("/api/setup") && !path.ends_with("/phone")) return with(nothing, 404);
        if (key.ends_with("/payer")) return with(nothing, 404);  // nothing was restored
        if (key.ends_with("<payment>/assign"))
            return with({{"sale_id", "1"}, {"bidder", "ann"}}, 404);
        if (key == "POST /api/writes/withdraw")
            return with({{"method", "POST"}, {"path", "/api/sales"}, {"key", "lost"}});
        if (key == "POST /api/cards/test") return with(nothing, 409);
        if (key == "POST /api/stripe/webhook") return with(nothing, 400);  // it has no signature
        if (key.ends_with("/payouts")) return with(cash, 409);             // nothing was consigned
        if (key.starts_with("PATCH /api/sales/<sale_id>/invoices"))
            return with({{"tax_exempt", true}});
        if (key.starts_with("PATCH /api/sales/<sale_id>/statements"))
            return with({{"commission", nullptr}});
        if (key.ends_with("/merge")) return with({{"into", spare().number}});
        if (key.ends_with("<account>/address")) return with({{"address", "1 Quay Street"}});
        if (needs_guest)
            return with({{"email", "guest" + std::to_string(++addresses_) + "@example.com"}});
        if (key == of_lot + "live") return with({{"act", "open"}}, 409);  // it is a timed lot
        if (key == of_lot + "corrections") {
            return with({{"kind", "award"},
                         {"reason", "other"},
                         {"bidder", others["bidder"]},
                         {"price", 60}});
        }
        if (key == of_lot + "buy_now") return with(named);
        if (key == of_lot + "retract") return with(others, 409);  // the rules allow none
        if (key == of_lot + "offer") return with(others, 409);    // the auction is open
        if (key == of_lot + "relist") return with({{"name", "Lamp"}, {"starting_bid", 5}}, 409);
        if (key.starts_with(of_lot + "offer/")) return with(named, 409);
        if (key == "GET /api/auctions/<auction_id>/proof") {
            done("POST", "/api/auctions/" + lot_id + "/close", nothing);
        }
        // The caller has not bid on this lot, and the house is no bidder.
        if (key == "GET /api/auctions/<auction_id>/receipt") {
            return with(nothing, has_account ? 404 : 403);
        }
        if (key == "POST /api/auctions/extend") return with({{"seconds", 1}});
        if (key == "POST /api/settlement") {
            return with({{"auctions", json::array({sold_lot()})}, {"paid", true}});
        }
        if (key == "GET /api/settlement/me") return {path + "?bidder=ann"};
        if (key == "POST /api/settlement/reminders") return with(nothing, 404);  // no mail server
        if (key == "PATCH /api/outbox") return with({{"status", "on"}}, 404);
        if (key == "POST /api/outbox/retry") return with(nothing, 409);
        if (path.starts_with("/api/mails/")) return with(nothing, 404);
        if (key == "GET /api/log/heads/<day>") return {"/api/log/heads/2020-01-01", "", 404};
        if (key == "POST /api/webhooks") {
            remove_webhooks();
            return with({{"url", "https://example.com/hook"}});
        }
        if (key == "PATCH /api/webhooks/<webhook_id>") return with({{"status", "on"}});
        if (key == "POST /api/webhooks/<webhook_id>/retry") return with({{"since", 1}});
        if (key.ends_with("<delivery_id>/retry")) {
            fill("<delivery_id>", [] { return "999999"; });
            return with(nothing, 404);
        }
        if (key == "PUT /api/invoice_numbers") return with({{"last", 500}});
        if (key == "PUT /api/house") return with({{"name", "Riverside"}});
        if (key == "GET /api/codes") return {path + "?paths=/lots/1"};
        if (key == "POST /api/sign_in") {
            return with({{"link", done("POST", "/api/links", {{"limit", 1}})["link"]}});
        }
        if (key == "GET /api/sign_in/provider") return with(nothing, 404);  // there is none
        if (key == "GET /api/sign_in/provider/callback") return with(nothing, 302);
        if (key == "POST /api/sign_in/provider/callback") return with(nothing, 303);
        if (key == "GET /api/unsubscribe/<key>") return {"/api/unsubscribe/x", "", 302};
        if (key == "POST /api/unsubscribe/<key>") return {"/api/unsubscribe/x", "", 404};
        if (key == "GET /api/accounts") return {path + "?numbers=1"};
        if (key == "PATCH /api/accounts/<account>") return with({{"name", "Ann"}});
        if (key == "POST /api/tokens" && who.kind.secret == Kind::token) return with(nothing, 403);
        if (key == "POST /api/tokens" && !has_account) return with(nothing, 400);  // the house
        if (key == "POST /api/images") return {path, new_image()};
        if (key == execute_route) return with({{"command", "list"}});
        INFO(key << " has a parameter without a value");
        REQUIRE(path.find('<') == std::string::npos);
        return {path};
    }

    std::string bidder(const Visitor& who) const {
        if (mode_ == AccessMode::open) return "ann";
        return name_of_account(who.number != 0 ? who.number : other.number);
    }
    // In open mode it has no owner. The owner 0 is the house.
    std::string lot(AccountNumber owner) {
        json auction{{"name", "Lamp"}, {"starting_bid", 50}, {"buy_now_price", 90}};
        if (mode_ == AccessMode::open)
            return done("POST", "/api/auctions", auction, {})["auction"]["id"];
        if (owner != 0) auction["seller"] = name_of_account(owner);
        return done("POST", "/api/auctions", auction)["auction"]["id"];
    }

    Platform platform;
    Visitor other;  // a bidder who makes no attempts

  private:
    Headers session_of(const json& link) {
        const std::string cookie =
            platform.send("gateway", "POST", "/api/sign_in", json_text(json{{"link", link}}))
                ->header("Set-Cookie");
        return {{"Cookie", cookie.substr(0, cookie.find(';'))}};
    }
    Visitor spare() { return visitor(other.kind); }
    std::string sold_lot() {
        std::string id = lot(0);
        done("POST", "/api/auctions/" + id + "/buy_now", json::object(), other.headers);
        return id;
    }
    void remove_webhooks() {
        const json list = done("GET", "/api/webhooks", json::object());
        for (const json& hook : list.at("webhooks")) {
            done("DELETE", "/api/webhooks/" + id_of(hook), json::object());
        }
        platform.scheduler.advance_ms(1);  // the time is the id of the next one
    }
    std::string webhook() {
        remove_webhooks();
        return id_of(
            done("POST", "/api/webhooks", {{"url", "https://example.com/hook"}})["webhook"]);
    }
    static std::string id_of(const json& object) {
        const json& id = object.at("id");
        return id.is_string() ? id.get<std::string>() : json_text(id);
    }
    std::string new_image() { return testing::jpeg(++images_, 1); }
    std::string stored_image() {
        return parse_json(
                   platform.send("gateway", "POST", "/api/images", new_image(), as_house)->body())
            .at("hash");
    }

    const AccessMode mode_;
    int addresses_ = 0;
    int images_ = 0;  // a removed one cannot be uploaded again
};

}  // namespace gavel::gateway::rehearsal
