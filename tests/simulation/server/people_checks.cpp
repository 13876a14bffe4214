#include "tests/simulation/server/people_checks.h"

#include <algorithm>
#include <map>

#include "common/base/json.h"
#include "services/contract/input.h"
#include "tests/simulation/server/guests.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

// A node compares the table of a database with its book every 10 s.
constexpr int erasure_patience_s = 30;
// A mail that was deferred twice waits five minutes.
constexpr int mail_patience_s = 400;

void pass_a_second(World& world) {
    world.queue().run_until(world.queue().now_us() + World::second_us);
}

// `people`: by the number of the account.
void check_records(World& world, const json& people) {
    std::map<std::string, std::string> owners;  // by address
    for (const auto& [number, person] : people.items()) {
        const std::string address = text_member(person, "email");
        if (address.empty() || owners.emplace(address, number).second) continue;
        world.report(Check::one_account_for_address,
                     address + " has the accounts " + owners[address] + " and " + number);
    }
    const auto check = [&](AccountNumber account, const std::string& address, auto has_name) {
        ++world.statistics().checks;
        const json person = people.value(std::to_string(account), json::object());
        if (text_member(person, "email") == address && has_name(text_member(person, "name")))
            return;
        world.report(Check::people_are_kept, "the account of " + address + " has " +
                                                 json_text(person) + ", not its last record");
    };
    for (const auto& account : world.accounts()->all()) {
        check(account.number, account.address, [](const std::string&) { return true; });
    }
    for (const auto& guest : world.guests().all()) {
        if (guest.account == house_account || guest.is_deleted) continue;
        const auto& named = guest.holder == nullptr ? guest : *guest.holder;
        check(guest.account, guest.address, [&named](const std::string& name) {
            return name == (named.names.empty() ? "" : named.names.back()) ||
                   named.doubtful_names.contains(name);
        });
    }
}

// Former names, and all about a deleted person. A holder keeps the name that a guest had at the
// merge.
std::vector<std::string> erased_texts(World& world, const json& people) {
    std::vector<std::string> texts;
    for (const auto& guest : world.guests().all()) {
        const json person = people.value(std::to_string(guest.account), json::object());
        if (guest.is_deleted) texts.push_back(guest.address);
        for (const std::string& name : guest.names) {
            const bool may_be_last =
                name == guest.names.back() || guest.doubtful_names.contains(name);
            const bool is_kept =
                name == text_member(person, "name") || (guest.holder != nullptr && may_be_last);
            if (guest.is_deleted || !is_kept) texts.push_back(name);
        }
    }
    return texts;
}

void check_mails(World& world, const std::vector<Win>& wins) {
    std::map<std::string, std::string> addresses;    // by the name in the log
    std::map<std::string, std::string> after_merge;  // likewise
    for (const auto& account : world.accounts()->all()) {
        addresses[name_of_account(account.number)] = account.address;
    }
    for (const auto& guest : world.guests().all()) {
        addresses[name_of_account(guest.account)] = guest.address;
        if (guest.holder != nullptr)
            after_merge[name_of_account(guest.account)] = guest.holder->address;
    }
    int waited_s = 0;
    for (const Win& win : wins) {
        const std::string& address = addresses[win.winner];
        if (address.empty()) continue;
        // If the lot goes to another bidder before the mail is sent, it says that instead.
        const bool is_lost = std::ranges::any_of(wins, [&win](const Win& other) {
            return &other > &win && other.auction_id == win.auction_id;
        });
        const auto has_mail = [&](const std::string& to) {
            const auto& inbox = world.mail_server().inbox(to);
            return std::any_of(inbox.begin(), inbox.end(), [&](const Mail& mail) {
                return (mail.subject.starts_with("Won: ") ||
                        (is_lost && mail.subject.starts_with("No longer yours: "))) &&
                       mail.text.find('"' + win.title + '"') != std::string::npos;
            });
        };
        const auto is_delivered = [&] {
            return has_mail(address) || has_mail(after_merge[win.winner]);
        };
        ++world.statistics().workload["wins to mail"];
        while (!is_delivered()) {
            pass_a_second(world);
            const auto outbox = world.read("n1:8004", "/outbox");
            if (!outbox) return;
            const bool may_come = (*outbox)["waiting"] != 0 && ++waited_s <= mail_patience_s;
            if (may_come || is_delivered()) continue;
            return world.report(Check::wins_are_mailed,
                                address + " has no mail about " + win.title + "; " +
                                    json_text((*outbox)["waiting"]) + " wait, and " +
                                    json_text((*outbox)["failed"]) + " have failed");
        }
    }
}

}  // namespace

void check_erasure(World& world, const std::vector<std::string>& texts) {
    int waited_s = 0;
    for (const std::string& text : texts) {
        ++world.statistics().checks;
        for (auto places = world.places_with(text); !places.empty();
             places = world.places_with(text)) {
            if (++waited_s > erasure_patience_s) {
                return world.report(Check::erased_are_gone,
                                    "\"" + text + "\" is still on " + *places.begin());
            }
            pass_a_second(world);
        }
    }
}

void check_people(World& world, const std::vector<Win>& wins) {
    const auto& guests = world.guests().all();
    const auto has_account = [](const auto& guest) { return guest.account != house_account; };
    if (!world.guests().are_idle() || std::none_of(guests.begin(), guests.end(), has_account)) {
        return world.report(Check::progress, "a guest waits for an outcome, or none has signed up");
    }
    // No guest can have caused more accounts than it has used links.
    std::string numbers = "1";
    for (std::size_t i = 2; i <= world.accounts()->all().size() + 2 * guests.size(); ++i) {
        numbers += "," + std::to_string(i);
    }
    const auto answer = world.ask_owner("/people?numbers=" + numbers);
    if (!answer) return;
    const json people = parse_json(answer->body).at("people");
    check_records(world, people);
    check_erasure(world, erased_texts(world, people));
    check_mails(world, wins);
}

}  // namespace gavel::server_simulation
