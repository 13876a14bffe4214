#include "tests/simulation/server/twins.h"

#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

// A rehearsal numbers its documents by itself, so the treasurer finds no gaps in hers.
void Twins::begin() {
    steps_.emplace_back([this] {
        demand(
            "/sales", {{"name", sale_name}, {"currency", "EUR"}, {"rehearsal", true}},
            [this](const json& answer) { sale_ = "/sales/" + text_member(answer["sale"], "id"); });
    });
    steps_.emplace_back([this] {
        demand(sale_ + "/items", {{"name", "Roof"}, {"levels", {100}}});
    });
    steps_.emplace_back([this] { demand(sale_ + "/open", json::object()); });
    writer_.pause();
}

void Twins::act() {
    if (!demanded_.empty()) return check();
    // Until the merge is complete, the other account is another person.
    if (first_requests_ == 0 && !merger_.is_idle()) return writer_.pause();
    if (steps_.empty()) plan_guest();
    const auto step = std::move(steps_.front());
    steps_.pop_front();
    step();
}

void Twins::plan_guest() {
    steps_.emplace_back([this] {
        demand("/accounts", {{"count", 2}, {"limit", 1'000}, {"lifetime_s", 60}},
               [this](const json& answer) {
                   spare_.number = answer["accounts"][0]["number"];
                   holder_.number = answer["accounts"][1]["number"];
               });
    });
    steps_.emplace_back([this] { add_token(spare_); });
    steps_.emplace_back([this] { add_token(holder_); });
    // Both accounts have a line 1. The holder's is too small for the refund.
    steps_.emplace_back([this] {
        send({"/lines", {{"kind", "charge"}, {"amount", 1}}}, holder_, holder_);
    });
    const std::vector<Request> requests{
        {"", {{"amount", 100}}, true},
        {"/lines", {{"kind", "donation"}, {"amount", 20}}, true},
        {"/payments", {{"amount", 50}, {"method", "cash"}, {"credit", true}}},
        {"/payments", {{"amount", -7}, {"method", "cash"}, {"line", 1}}}};
    for (const Request& request : requests) {
        steps_.emplace_back([this, request] { send_first(request); });
    }
    first_requests_ = requests.size();
    merges_at_ = static_cast<std::size_t>(world_.queue().between(1, 3));
}

void Twins::add_token(Account& account) {
    const Digest token = sha256_of({"token of a twin ", std::to_string(account.number)});
    account.caller.credential = token;
    demand("/credentials",
           {{"sha256", to_hex(bytes_of(token))}, {"kind", "token"}, {"account", account.number}});
}

void Twins::merge() {
    merger_.write("POST", "/accounts/" + std::to_string(spare_.number) + "/merge",
                  {{"into", holder_.number}});
}

void Twins::send_first(const Request& request) {
    if (first_requests_ == merges_at_) merge();
    --first_requests_;
    send(request, spare_, spare_);
    steps_.emplace_back([this, request, key = writer_.writes()] {
        const Account& named = world_.queue().happens(0.5) ? spare_ : holder_;
        const Account& sender = world_.queue().happens(0.5) ? spare_ : holder_;
        ++world_.statistics().workload["requests repeated after merges"];
        writer_.reuse_key(key);
        send(request, named, sender, [this](const json& answer) {
            if (answer.contains("invoice")) check_invoice(answer["invoice"]);
        });
    });
}

void Twins::send(const Request& request, const Account& named, const Account& sender,
                 const HouseWriter::Then& then) {
    const std::string path = request.path.empty()
                                 ? "/items/1/orders"
                                 : "/invoices/" + std::to_string(named.number) + request.path;
    demand(sale_ + path, request.body, then, request.is_own ? sender.caller : Caller());
}

void Twins::demand(const std::string& target, const json& body, const HouseWriter::Then& then,
                   const Caller& caller) {
    demanded_ = target + ' ' + json_text(body);
    const auto accepted = [this, then](const json& answer) {
        demanded_.clear();
        if (then) then(answer);
    };
    writer_.write("POST", target, body, accepted, caller);
}

void Twins::check_invoice(const json& invoice) const {
    ++world_.statistics().checks;
    if (invoice["total"] == 1 + 100 + 20 - 7 && invoice["paid"] == 50 - 7) return;
    world_.report(Check::first_outcome,
                  "after a merge and repeated requests, the invoice is " + json_text(invoice));
}

void Twins::check() const {
    if (!is_idle() && world_.is_over())
        return world_.report(Check::progress, "a twin waits for an outcome");
    if (!demanded_.empty()) world_.report(Check::first_outcome, demanded_ + " is refused");
}

}  // namespace gavel::server_simulation
