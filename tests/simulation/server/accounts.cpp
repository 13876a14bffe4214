#include "tests/simulation/server/accounts.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/money.h"
#include "services/contract/notice.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

constexpr std::size_t account_count = 4;
constexpr std::int64_t lifetime_s = 86'400;
constexpr std::int64_t last_change_us = World::healed_us + 5 * World::second_us;

json limit_json(Accounts::Limit limit) {
    return limit ? json(static_cast<double>(*limit) / Money::units_per_whole) : json();
}

}  // namespace

Accounts::Limit Accounts::Account::limit_at(std::uint64_t index) const {
    // The operator only raises limits.
    const auto next = limits.lower_bound(index);
    return next == limits.begin() ? Limit(0) : std::prev(next)->second;
}

Accounts::Accounts(World& world) : world_(world), accounts_(account_count) {}

void Accounts::begin() {
    if (world_.queue().happens(0.3)) return begin_with_open_access();
    await_outbox();
}

void Accounts::begin_with_open_access() {
    const auto each_node = [this](const std::function<void(Node&)>& use) {
        for (const auto& authority : world_.auction_nodes()) {
            use(world_.node(authority.substr(0, authority.find(':'))));
        }
    };
    each_node([](Node& node) { node.set("ACCESS", "open"); });
    ask("POST", "/auctions",
        {{"name", "an early lot"}, {"starting_bid", 1}, {"duration_seconds", 0}},
        [this, each_node](const Response& answer) {
            world_.shared().auctions.push_back({parse_json(answer.body)["auction"]["id"], 1});
            each_node([](Node& node) {
                node.set("ACCESS", "accounts");
                node.shut_down();  // it starts again by itself
            });
            after_ms(3'000, 4'000, [this] { await_outbox(); });
        });
}

void Accounts::await_outbox() {
    ask("GET", "/settings?level=linearizable", nullptr, [this](const Response& answer) {
        if (answer.body.find(mail_outbox_setting) != std::string::npos) return create(0);
        after_ms(100, 500, [this] { await_outbox(); });
    });
}

void Accounts::remind() {
    after_ms(15'000, 40'000, [this] {
        if (world_.queue().now_us() > last_change_us) return;
        world_.send(world_.any_gateway(), {"POST", "/api/settlement/reminders", "{}", {}, ""},
                    [this](const ServiceResult&) { remind(); });
    });
}

void Accounts::invite(int uses, const std::string& first_answer) {
    ServiceRequest request{"POST", "/api/links", json_text(json{{"uses", uses}}), {}, ""};
    request.headers.set("Idempotency-Key", "invitation");
    world_.send(world_.any_gateway(), request, [=, this](const ServiceResult& result) {
        if (!result.ok() || result.response.status != 201) {
            return after_ms(100, 1'000, [=, this] { invite(uses, first_answer); });
        }
        const json link = parse_json(result.response.body);
        if (first_answer.empty()) {
            invitations_[uses] = link["id"];
            return after_ms(100, 8'000, [=, this] { invite(uses, link["link"]); });
        }
        if (link["id"] != invitations_[uses]) {
            world_.report(Check::first_outcome, json_text(link["link"]) + " after " + first_answer);
        }
        if (world_.queue().now_us() < last_change_us) invite(uses + 1);
    });
}

void Accounts::add_address(Account& account, std::function<void()> then) {
    const std::string number = std::to_string(account.number);
    account.address = "seller" + number + "@example.org";
    ask("PATCH", "/people/" + number,
        {{"patch", {{"email", account.address}, {"key", "key" + number}}}},
        [then = std::move(then)](const Response&) { then(); });
}

void Accounts::lift_limit(AccountNumber guest, std::function<void()> then) {
    ask("PATCH", "/accounts/" + std::to_string(guest), {{"limit", nullptr}},
        [then = std::move(then)](const Response&) { then(); });
}

void Accounts::merge(AccountNumber guest, AccountNumber into, std::function<void()> then) {
    const std::string number = std::to_string(guest);
    const auto check = [this, number, into, then = std::move(then)](const Response& answer) {
        const json found = parse_json(answer.body)["accounts"];
        if (found.size() != 1 || found[0]["number"] != into) {
            world_.report(Check::accounts_are_kept, "paddle P" + number + " finds " + answer.body);
        }
        then();
    };
    ask("PATCH", "/accounts/" + number, {{"paddle", "P" + number}}, [=, this](const Response&) {
        ask("POST", "/accounts/" + number + "/merge", {{"into", into}}, [=, this](const Response&) {
            ask("GET", "/accounts?level=linearizable&paddle=p" + number, nullptr, check);
        });
    });
}

void Accounts::create(std::size_t place) {
    if (place == accounts_.size()) {
        change();
        remind();
        invite(2);  // the links of sign-ins have one use
        return;
    }
    Account& account = accounts_[place];
    const Limit limit = world_.queue().between(20, 150) * Money::units_per_whole;
    const bool is_forgotten = world_.bug() == PlantedBug::forgotten_limit;
    account.limits[acknowledged()] = limit;
    ask("POST", "/accounts",
        {{"count", 1},
         {"role", "seller"},
         {"limit", is_forgotten ? json() : limit_json(limit)},
         {"links", json::array({sha256_text("link " + std::to_string(place))})},
         {"lifetime_s", lifetime_s}},
        [this, &account, place](const Response& answer) {
            account.number = parse_json(answer.body)["accounts"][0]["number"];
            // Nobody uses the first one, which must be valid until the end.
            const auto add_credentials = [this, &account, place] {
                add_credential(account, [this, &account, place] {
                    add_credential(account, [this, place] { create(place + 1); });
                });
            };
            if (place % 2 == 1) return add_credentials();
            add_address(account, add_credentials);
        });
}

void Accounts::add_credential(Account& account, std::function<void()> then) {
    const std::string secret = std::string(token_prefix) + std::to_string(account.number) + "_" +
                               std::to_string(account.credentials.size());
    ask("POST", "/credentials",
        {{"sha256", sha256_text(secret)},
         {"kind", "token"},
         {"account", account.number},
         {"origin", account.credentials.size()},
         {"lifetime_s", lifetime_s}},
        [&account, secret, then = std::move(then)](const Response& answer) {
            account.credentials.push_back({secret, parse_json(answer.body)["id"]});
            then();
        });
}

void Accounts::change() {
    after_ms(500, 4'000, [this] {
        if (world_.queue().now_us() > last_change_us) {
            allow_everything(0);
            return;
        }
        Account& account =
            accounts_[static_cast<std::size_t>(world_.queue().random(std::ssize(accounts_)))];
        const Limit limit = account.limits.rbegin()->second;
        switch (world_.queue().random(3)) {
            case 0:
                next_suspended_ = &account;
                after_ms(2'000, 3'000, [this] { suspend_next(); });  // without a bid until then
                break;
            case 1: replace_credential(account); break;
            default:
                set_limit(account, *limit + world_.queue().between(10, 80) * Money::units_per_whole,
                          [this] { change(); });
                break;
        }
    });
}

void Accounts::bid_is_sent(const Account& account) {
    if (next_suspended_ != &account) return;
    // A bid takes about a millisecond to the auction service.
    world_.script().after(world_.queue().between(0, 1'500), [this] { suspend_next(); });
}

void Accounts::suspend_next() {
    Account* const account = std::exchange(next_suspended_, nullptr);
    if (account != nullptr) suspend(*account);
}

void Accounts::suspend(Account& account) {
    const bool is_dropped = world_.bug() == PlantedBug::dropped_suspension;
    patch(account, {{"state", is_dropped ? "active" : "suspended"}},
          [this, &account](const Response& answer) {
              // Bids under way are refused, too, because the book checks the state again.
              const std::uint64_t first = index_of(answer);
              const std::int64_t since_us = first == 0 ? world_.queue().now_us() : 0;
              after_ms(500, 4'000, [this, &account, first, since_us] {
                  account.pauses.push_back({first, acknowledged(), since_us});
                  patch(account, {{"state", "active"}}, [this](const Response&) { change(); });
              });
          });
}

void Accounts::replace_credential(Account& account) {
    Credential& credential = account.credentials.back();
    const auto revoked = [this, &account, &credential](const Response&) {
        credential.is_revoked = true;
        const std::int64_t since_us = world_.queue().now_us();
        after_ms(500, 4'000, [this, &account, since_us] {
            account.pauses.push_back({0, acknowledged(), since_us});
            add_credential(account, [this] { change(); });
        });
    };
    if (world_.bug() == PlantedBug::dropped_revocation) {
        revoked({});
    } else {
        ask("DELETE", "/credentials/" + credential.id, {}, revoked);
    }
}

void Accounts::set_limit(Account& account, Limit limit, std::function<void()> then) {
    account.limits[acknowledged()] = limit;
    patch(account, {{"limit", limit_json(limit)}},
          [then = std::move(then)](const Response&) { then(); });
}

// So that each client's writes can be accepted (Check::progress).
void Accounts::allow_everything(std::size_t place) {
    if (place == accounts_.size()) return;
    set_limit(accounts_[place], std::nullopt, [this, place] { allow_everything(place + 1); });
}

void Accounts::patch(const Account& account, const json& change, Then then) {
    ask("PATCH", "/accounts/" + std::to_string(account.number), change, std::move(then));
}

void Accounts::ask(const std::string& method, const std::string& target, const json& body,
                   Then then) {
    world_.trace("OPERATOR " + method + " " + target + " " + json_text(body));
    ServiceRequest request{method, target, body.is_null() ? "" : json_text(body), {}, ""};
    request.headers.set("Idempotency-Key", "operator " + std::to_string(++requests_));
    request.idempotent = true;
    send(request, then);
}

void Accounts::send(const ServiceRequest& request, const Then& then) {
    const auto& nodes = world_.auction_nodes();
    const auto& node = nodes[static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)))];
    world_.send(node, request, [this, request, then](const ServiceResult& result) {
        const int status = result.ok() ? result.response.status : 0;
        // A repeated DELETE does not find the credential.
        const bool is_gone = status == 404 && request.method == "DELETE";
        if (status / 100 == 2 || is_gone) {
            auto& acknowledged = world_.shared().acknowledged;
            acknowledged = std::max(acknowledged, index_of(result.response));
            then(result.response);
        } else {
            after_ms(100, 1'000, [this, request, then] { send(request, then); });
        }
    });
}

void Accounts::after_ms(std::int64_t low, std::int64_t high, std::function<void()> task) {
    world_.script().after(world_.queue().between(low, high) * 1'000, std::move(task));
}

std::uint64_t Accounts::acknowledged() const {
    return world_.shared().acknowledged;
}

}  // namespace gavel::server_simulation
