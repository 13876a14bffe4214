#include "tests/simulation/server/guests.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

constexpr int guests_at_a_time = 3;
// All guests use their links at multiples of this time, so that sign-ups share batches.
constexpr std::int64_t round_us = 5 * World::second_us;
constexpr int rounds_of_patience = 4;
// Before the operator changes the members of the cluster.
constexpr std::int64_t going_home_us = World::healed_us + 10 * World::second_us;

// The different sign-in links in these mails.
std::vector<std::string> links_in(const std::vector<Mail>& inbox) {
    std::vector<std::string> links;
    for (const Mail& mail : inbox) {
        const auto begin = mail.text.find("/#/in/");
        const std::string link = mail.text.substr(begin, mail.text.find('\n', begin) - begin);
        if (std::find(links.begin(), links.end(), link) == links.end()) links.push_back(link);
    }
    return links;
}

ServiceRequest request_of(const Guests::Guest& guest, const char* method, const std::string& target,
                          const json& body) {
    ServiceRequest request{method, target, body.is_null() ? "" : json_text(body), {}, ""};
    if (!guest.cookie.empty()) request.headers.set("Cookie", guest.cookie);
    request.timeout_ms = 15'000;
    return request;
}

std::string cookie_set_by(const Response& answer) {
    const auto cookie = answer.headers.find("Set-Cookie").value_or("");
    return std::string(cookie.substr(0, cookie.find(';')));
}

std::string path_of(const Guests::Guest& guest) {
    return "/api/accounts/" + std::to_string(guest.account);
}

}  // namespace

Guests::Guests(World& world)
    : world_(world),
      machine_(world.queue(), "guests"),
      host_(world.queue(), world.network(), machine_) {}

void Guests::begin() {
    for (int i = 0; i < guests_at_a_time; ++i) after_a_while([this] { arrive(); });
}

// ---- Signing up --------------------------------------------------------------------------------

void Guests::arrive() {
    guests_.push_back({"guest" + std::to_string(guests_.size() + 1) + "@example.org"});
    request_link(guests_.back());
    await_links(guests_.back(), rounds_of_patience);
}

// The mail may be lost with the disk of the accounts service.
void Guests::request_link(const Guest& guest) {
    ask(request_of(guest, "POST", "/api/sign_in", {{"email", guest.address}}),
        [this, &guest](const Response& answer, bool) { expect(guest, answer, 202); });
}

void Guests::await_links(Guest& guest, int rounds) {
    if (rounds == 0) return arrive();
    request_link(guest);
    after_us(round_us - world_.queue().now_us() % round_us, [this, &guest, rounds] {
        const auto links = links_in(world_.mail_server().inbox(guest.address));
        if (links.size() < 2) return await_links(guest, rounds - 1);
        use_link(guest, links[0]);
        use_link(guest, links[1]);
    });
}

void Guests::use_link(Guest& guest, const std::string& link) {
    ServiceRequest request = request_of(guest, "POST", "/api/sign_in", {{"link", link}});
    request.headers.set("Idempotency-Key", "a key of " + std::to_string(world_.queue().random()));
    request.idempotent = true;
    ask(request, [this, &guest](const Response& answer, bool) {
        if (!expect(guest, answer, 201)) return;
        const AccountNumber number = parse_json(answer.body)["account"]["number"];
        const AccountNumber first = std::exchange(guest.account, number);
        if (first == house_account) return;  // the other link is still under way
        ++world_.statistics().checks;
        if (first != number) {
            return world_.report(Check::one_account_for_address,
                                 guest.address + " has the accounts " + std::to_string(first) +
                                     " and " + std::to_string(number));
        }
        ++world_.statistics().workload["sign-ups"];
        guest.cookie = cookie_set_by(answer);
        if (number % 3 == 0) return request_code(guest);
        after_a_while([this, &guest] { rename(guest); });
    });
}

void Guests::request_code(Guest& guest) {
    ask(request_of(guest, "POST", "/api/sign_in", {{"email", guest.address}, {"with_code", true}}),
        [this, &guest](const Response& answer, bool) {
            if (!expect(guest, answer, 202)) return;
            const std::string challenge = parse_json(answer.body).value("challenge", "");
            after_a_while([this, &guest, challenge] { use_code(guest, challenge); });
        });
}

// The code may be that of a repeated request, and a new leader knows no earlier challenge.
void Guests::use_code(Guest& guest, const std::string& challenge) {
    const std::string before = "Your code is:\n\n";
    const std::string& text = world_.mail_server().inbox(guest.address).back().text;
    if (challenge.empty() || !text.starts_with(before)) return rename(guest);
    const json proof{{"challenge", challenge},
                     {"code", text.substr(before.size(), limits::code_digits)}};
    ask(request_of(guest, "POST", "/api/sign_in", proof),
        [this, &guest](const Response& answer, bool) {
            if (answer.status == 401 || answer.status == 410) return rename(guest);
            if (!expect(guest, answer, 201)) return;
            ++world_.statistics().workload["sign-ins with a code"];
            guest.cookie = cookie_set_by(answer);
            rename(guest);  // is refused if this is the session of another account
        });
}

// ---- With an account ---------------------------------------------------------------------------

void Guests::rename(Guest& guest) {
    // No name is a part of another one, or has the address in it.
    const std::string name = "Name " + std::to_string(guest.names.size() + 1) + " of person " +
                             std::to_string(guest.account) + " Esq";
    ask(request_of(guest, "PATCH", path_of(guest), {{"name", name}}),
        [this, &guest, name](const Response& answer, bool was_repeated) {
            if (!expect(guest, answer, 200)) return;
            ++world_.statistics().workload["new names"];
            guest.names.push_back(name);
            if (was_repeated) guest.doubtful_names.insert(name);
            if (guest.doubtful_names.empty()) check_copies(guest);
            after_a_while([this, &guest] {
                if (world_.queue().happens(0.4)) return rename(guest);
                if (world_.queue().happens(0.5)) return leave(guest);
                bid(guest);
            });
        });
}

// An acknowledged record is on a majority of the disks, or in the log's database.
void Guests::check_copies(const Guest& guest) {
    if (world_.queue().now_us() >= World::settled_us) return;
    ++world_.statistics().checks;
    const auto places = world_.places_with(guest.names.back());
    const bool is_safe = world_.log_is_in_database()
                             ? places.contains("database")
                             : places.size() > world_.auction_nodes().size() / 2;
    if (is_safe) return;
    world_.report(Check::people_are_kept, "\"" + guest.names.back() +
                                              "\" is acknowledged with copies on " +
                                              std::to_string(places.size()) + " disks");
}

// So much that the bid often wins.
void Guests::bid(Guest& guest) {
    world_.accounts()->lift_limit(guest.account, [this, &guest] {
        const auto& lots = world_.shared().auctions;
        if (lots.empty() || world_.is_over()) return;
        ServiceRequest request =
            request_of(guest, "POST", "/api/auctions/" + lots.back().id + "/bid",
                       {{"amount", lots.back().price + 50}});
        request.headers.set("Idempotency-Key", "the bid of " + name_of_account(guest.account));
        ask(request, [this, &guest, request](const Response& answer, bool) {
            const std::string index(
                answer.status == 200 ? answer.headers.find("Gavel-Index").value_or("") : "");
            after_a_while([this, &guest, request, index] {
                merge(guest, [this, request, index] { repeat_bid(request, index); });
                arrive();
            });
        });
    });
}

void Guests::repeat_bid(const ServiceRequest& request, const std::string& first_index) {
    if (first_index.empty()) return;
    ask(request, [this, first_index](const Response& answer, bool) {
        ++world_.statistics().workload["bids repeated after merges"];
        if (answer.headers.find("Gavel-Index") == first_index) return;
        world_.report(Check::first_outcome, "after a merge, a repeated bid gets " + answer.body);
    });
}

void Guests::merge(Guest& guest, const std::function<void()>& then) {
    guest.holder = std::exchange(single_, single_ == nullptr ? &guest : nullptr);
    if (guest.holder == nullptr) return;
    const auto check = [this, &guest](const Response& answer, bool) {
        ++world_.statistics().workload["merges"];
        if (!expect(guest, answer, 200)) return;
        if (parse_json(answer.body)["account"]["number"] == guest.holder->account) return;
        world_.report(Check::accounts_are_kept, guest.address + " is signed in as " + answer.body);
    };
    ++open_requests_;
    world_.accounts()->merge(guest.account, guest.holder->account, [this, &guest, check, then] {
        --open_requests_;
        ask(request_of(guest, "GET", "/api/me", nullptr), check);
        then();
    });
}

void Guests::leave(Guest& guest) {
    ask(request_of(guest, "DELETE", path_of(guest), nullptr),
        [this, &guest](const Response& answer, bool was_repeated) {
            // The deletion has ended the cookie. Without it the checks find the person.
            const bool is_gone = was_repeated && answer.status == 401;
            if (!is_gone && !expect(guest, answer, 204)) return;
            ++world_.statistics().workload["deletions"];
            guest.is_deleted = true;
            after_a_while([this] { arrive(); });
        });
}

// ---- Requests ----------------------------------------------------------------------------------

void Guests::ask(const ServiceRequest& request, const Then& then, bool is_repeat) {
    const std::string authority = world_.any_gateway();
    auto& link = gateways_[authority];
    if (link == nullptr) link = host_.connect(ServiceURL::parse("http://" + authority));
    if (!is_repeat) ++open_requests_;
    link->send(request, [this, request, then, is_repeat](const ServiceResult& result) {
        const Response& answer = result.response;
        if (result.ok() && answer.status < 500 && !answer.headers.find("Retry-After")) {
            --open_requests_;
            return then(answer, is_repeat);
        }
        ++world_.statistics().repeats;
        world_.script().after(world_.queue().between(500'000, 2 * World::second_us),
                              [this, request, then] { ask(request, then, true); });
    });
}

bool Guests::expect(const Guest& guest, const Response& answer, int status) {
    if (answer.status == status) return true;
    world_.report(Check::accounts_are_kept, guest.address + " gets " +
                                                std::to_string(answer.status) + " instead of " +
                                                std::to_string(status) + ": " + answer.body);
    return false;
}

void Guests::after_us(std::int64_t us, std::function<void()> task) {
    if (world_.queue().now_us() + us <= going_home_us) world_.script().after(us, std::move(task));
}

void Guests::after_a_while(std::function<void()> task) {
    after_us(world_.queue().between(2 * World::second_us, 6 * World::second_us), std::move(task));
}

}  // namespace gavel::server_simulation
