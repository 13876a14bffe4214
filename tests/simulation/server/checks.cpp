#include "tests/simulation/server/checks.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/money.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/fraud_check.h"
#include "tests/simulation/server/people_checks.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;
using Position = Subscriber::Position;

constexpr std::int64_t second_us = World::second_us;
constexpr std::int64_t early_tolerance_us = second_us / 2;
constexpr std::int64_t late_tolerance_us = 2 * second_us;

struct Event {
    Position position;
    std::string type;
    std::string auction_id;
    std::string name;        // of the auction or the bidder; of an edit: the new one
    std::int64_t units = 0;  // of the bid or the price
    std::string summary;     // of a correction
    std::string sale_id;     // if the event describes its lot
};
using BidName = std::pair<std::string, std::int64_t>;  // the bidder and the units

// Earlier versions read edits and settlements as `created`.
std::string type_of(const json& event) {
    if (event.contains("settlement")) return "settled";
    return event.contains("edited") ? "edited" : event["type"].get<std::string>();
}

// The events of the log, and the checks that compare them with other data.
class Log {
  public:
    explicit Log(World& world) : world_(world) {}

    bool read();
    void check_write(const Write& write) const;
    void check_end(const Write& create) const;
    void check_segment(const Subscriber::Segment& segment, const std::string& subscriber) const;
    void check_notices() const;
    void check_history() const;
    void check_receipts() const;
    void check_pauses(const Write& write) const;
    void check_limits() const;
    void check_accounts() const;
    std::vector<Win> wins() const;

  private:
    bool read_paid_lots(const std::string& node);
    std::vector<const Event*> events_of(const Write& write) const;
    void check_close(const Write& close, const std::vector<const Event*>& events) const;
    // What each account has to pay if no further bid is accepted. `after_bid` gets the sum of the
    // bidder after each bid.
    using Commitments = std::map<std::string, std::int64_t>;  // by name
    Commitments commitments(const std::function<void(const Event&, std::int64_t)>& after_bid) const;
    void wrong(Check check, const Write& write, const std::string& what) const {
        world_.report(check, write.name + " " + write.target + " of auction " + write.auction_id +
                                 ": " + what);
    }

    World& world_;
    std::string log_id_;
    std::vector<Event> events_;
    std::set<std::string> paid_lots_;
    std::map<std::string, std::vector<const Event*>> created_;  // by name
    std::map<std::string, std::vector<const Event*>> edited_;   // by name
    std::map<BidName, std::vector<const Event*>> bids_;
    std::map<std::string, std::vector<const Event*>> by_auction_;  // all
};

// Reads the log from the node with the most entries; the others may still lack some.
// The feed does not have these marks, because they are private.
bool Log::read_paid_lots(const std::string& node) {
    const std::string first = "/settlement?level=linearizable";
    for (std::string target = first;;) {
        const auto page = world_.read(node, target);
        if (!page) return false;
        for (const json& winner : page->at("winners")) {
            for (const json& lot : winner.at("lots")) {
                if (!lot.value("settlement", json::object()).contains("paid_at")) continue;
                paid_lots_.insert(lot.at("auction_id").get<std::string>());
            }
        }
        const json next = page->value("next", json());
        if (!next.is_string()) return true;
        target = first + "&after=" + next.get<std::string>();
    }
}

bool Log::read() {
    std::string best;
    std::uint64_t head = 0;
    for (const auto& node : world_.auction_nodes()) {
        const auto page = world_.read(node, "/feed?after=0&limit=1");
        if (!page) return false;
        if (best.empty() || (*page)["head"] > head) {
            head = (*page)["head"];
            best = node;
        }
    }
    if (world_.accounts() != nullptr && !read_paid_lots(best)) return false;
    for (std::uint64_t after = 0; after < head;) {
        const auto page = world_.read(best, "/feed?after=" + std::to_string(after));
        if (!page) return false;
        log_id_ = (*page)["log_id"];
        for (const auto& event : (*page)["events"]) {
            events_.push_back({{event["index"], event["n"]},
                               type_of(event),
                               std::to_string(event["auction_id"].get<std::uint64_t>()),
                               event.value("bidder", event.value("name", "")),
                               std::llround(event.value("amount", 0.0) * Money::units_per_whole),
                               event.value("summary", ""),
                               event.value("details", json::object()).value("sale_id", "")});
        }
        after = (*page)["index"];
    }
    for (const auto& event : events_) {
        if (event.type == "created") created_[event.name].push_back(&event);
        if (event.type == "edited") edited_[event.name].push_back(&event);
        if (event.type == "bid") bids_[{event.name, event.units}].push_back(&event);
        by_auction_[event.auction_id].push_back(&event);
    }
    return true;
}

std::vector<const Event*> Log::events_of(const Write& write) const {
    const auto in = [](const auto& events, const auto& name) {
        const auto found = events.find(name);
        return found == events.end() ? std::vector<const Event*>() : found->second;
    };
    if (write.kind == Write::Kind::create) return in(created_, write.name);
    if (write.kind == Write::Kind::edit) return in(edited_, write.name);
    if (write.kind == Write::Kind::bid) return in(bids_, BidName(write.bidder, write.units));
    auto events = in(by_auction_, write.auction_id);
    std::erase_if(events, [](const Event* event) {
        return event->type != "closed" && event->type != "ended";
    });
    return events;
}

void Log::check_write(const Write& write) const {
    const auto events = events_of(write);
    if (events.size() > 1) {
        wrong(Check::writes_take_effect, write,
              "it took effect " + std::to_string(events.size()) + " times");
        return;
    }
    if (write.outcome == Write::Outcome::accepted && events.empty()) {
        wrong(Check::writes_take_effect, write,
              "it was acknowledged at entry " + std::to_string(write.index) +
                  " and is not in the log");
        return;
    }
    if (write.kind == Write::Kind::close) return check_close(write, events);
    if (write.outcome == Write::Outcome::refused && !events.empty()) {
        wrong(Check::refusals_are_final, write,
              "it was refused with " + std::to_string(write.status) +
                  " and is in the log at entry " + std::to_string(events.front()->position.first));
        return;
    }
    if (write.outcome != Write::Outcome::accepted) return;
    if (events.front()->position.first != write.index) {
        wrong(Check::writes_take_effect, write,
              "it was acknowledged at entry " + std::to_string(write.index) + " and is at entry " +
                  std::to_string(events.front()->position.first));
        return;
    }
    if (write.if_match.empty()) return;
    for (const auto* event : by_auction_.at(write.auction_id)) {
        const std::uint64_t index = event->position.first;
        if (index > write.seen_index && index < write.index) {
            wrong(Check::conditions_hold, write,
                  "If-Match named entry " + std::to_string(write.seen_index) +
                      ", it took effect at entry " + std::to_string(write.index) +
                      ", and the auction had changed at entry " + std::to_string(index));
            return;
        }
    }
}

// Several clients may close one auction. It must stay open if all of them were refused.
void Log::check_close(const Write& close, const std::vector<const Event*>& events) const {
    if (events.empty() || events.front()->type != "closed") return;
    const auto may_have_closed = [&close](const auto& other) {
        return other->kind == Write::Kind::close && other->auction_id == close.auction_id &&
               other->outcome != Write::Outcome::refused;
    };
    for (const auto& client : world_.clients()) {
        if (std::ranges::any_of(client->writes(), may_have_closed)) return;
    }
    wrong(Check::refusals_are_final, close,
          "every close was refused, and the auction is closed at entry " +
              std::to_string(events.front()->position.first));
}

// Checks that the auction of `create` ended on time, by the true time.
void Log::check_end(const Write& create) const {
    if (create.outcome != Write::Outcome::accepted || create.duration_s == 0) return;
    if (world_.shared().started_with_wrong_clock) return;
    const auto all = by_auction_.find(create.auction_id);
    if (all == by_auction_.end()) return;
    std::int64_t earliest_us = create.first_sent_us + create.duration_s * second_us;
    std::int64_t latest_us = create.answered_us + create.duration_s * second_us;
    // Simulated lots last less than the least time after an outage, so they get their duration.
    const std::int64_t outage_us = world_.shared().last_outage_us;
    if (outage_us > create.first_sent_us) {
        latest_us = std::max(latest_us, outage_us + (create.duration_s + 1) * second_us);
    }
    const Extension& extension = world_.shared().extension;
    const bool is_extended =
        std::any_of(all->second.begin(), all->second.end(), [&](const auto* event) {
            return event->type == "extended" && event->position.first == extension.index;
        });
    if (is_extended) {
        earliest_us += Extension::seconds * second_us;
        latest_us = std::max(latest_us, extension.answered_us) + Extension::seconds * second_us;
    }
    const bool is_over = std::any_of(all->second.begin(), all->second.end(), [](const auto* event) {
        return event->type == "closed" || event->type == "ended";
    });
    if (!is_over && latest_us + late_tolerance_us < World::over_us) {
        wrong(Check::ends_on_time, create, "the auction has not ended");
        return;
    }
    const auto seen = world_.shared().end_seen_us.find(create.auction_id);
    if (seen == world_.shared().end_seen_us.end()) return;
    const auto difference = [&](std::int64_t from_us) {
        return std::to_string((seen->second - from_us) / 1000) + " ms";
    };
    earliest_us = std::max(earliest_us, world_.time_faults().earliest_end_us(create));
    if (seen->second < earliest_us - early_tolerance_us) {
        wrong(Check::ends_on_time, create, "the auction ended early: " + difference(earliest_us));
    }
    // During faults it may end late, because the cluster may have no leader.
    const bool is_settled = latest_us > World::healed_us + 10 * second_us;
    if (is_settled && seen->second > latest_us + late_tolerance_us) {
        wrong(Check::ends_on_time, create, "the auction ended late: " + difference(latest_us));
    }
}

void Log::check_segment(const Subscriber::Segment& segment, const std::string& subscriber) const {
    if (segment.events.empty() || segment.log_id != log_id_) return;
    const auto text = [](const Position& position) {
        return std::to_string(position.first) + "." + std::to_string(position.second);
    };
    auto expected = std::partition_point(events_.begin(), events_.end(), [&](const Event& event) {
        return event.position <= segment.snapshot;
    });
    for (const Position& seen : segment.events) {
        // Events after the log was read are not checked.
        if (!events_.empty() && seen > events_.back().position) return;
        if (expected == events_.end() || expected->position != seen) {
            world_.report(Check::streams_are_complete,
                          subscriber + ", after a snapshot at " + text(segment.snapshot) +
                              ", got " + text(seen) + " instead of " +
                              (expected == events_.end() ? "nothing" : text(expected->position)));
            return;
        }
        ++expected;
    }
}

void Log::check_notices() const {
    std::map<std::string, std::vector<std::string>> winners;  // by auction
    for (std::string after = "0"; !after.empty();) {
        const auto page = world_.read("g1:8000", "/api/notifications?after=" + after);
        if (!page) return;
        for (const auto& notice : (*page)["notifications"]) {
            winners[notice["auction_id"]].push_back(notice["winner"]);
        }
        const json& next = (*page)["next"];
        after = next.is_null() ? "" : json_text(next);
    }
    std::map<std::string, std::vector<std::string>> expected;  // by auction
    for (const Win& win : wins()) expected[win.auction_id].push_back(win.winner);
    for (const auto& event : events_) {
        if (event.type != "closed" && event.type != "ended") continue;
        const std::string& id = event.auction_id;
        if (winners[id] == expected[id]) continue;
        world_.report(Check::one_notice,
                      "auction " + id + " was won by " + json_text(json(expected[id])) +
                          ", and notices were sent to " + json_text(json(winners[id])));
        return;
    }
}

// The history omits the lots of discarded sales.
std::size_t events_in_history(const std::vector<Event>& events) {
    std::set<std::string> sales;
    for (const Event& event : events) {
        if (event.summary == discarded_sale_summary) sales.insert(event.sale_id);
    }
    std::set<std::string> discarded;
    for (const Event& event : events) {
        if (sales.contains(event.sale_id)) discarded.insert(event.auction_id);
    }
    return static_cast<std::size_t>(std::ranges::count_if(
        events, [&discarded](const Event& one) { return !discarded.contains(one.auction_id); }));
}

void Log::check_history() const {
    std::size_t count = 0;
    for (std::string after = "0"; !after.empty();) {
        const auto page = world_.read("g2:8000", "/api/history?after=" + after);
        if (!page) return;
        count += (*page)["events"].size();
        const json& next = (*page)["next"];
        after = next.is_null() ? "" : json_text(next);
    }
    // Auctions may have ended since the log was read.
    Log now(world_);
    if (!now.read()) return;
    if (events_in_history(events_) <= count && count <= events_in_history(now.events_)) return;
    world_.report(Check::history_is_complete, "the log has " + std::to_string(events_.size()) +
                                                  " events, the history " + std::to_string(count));
}

void Log::check_receipts() const {
    std::map<std::string, std::vector<const Write*>> receipts;
    for (const auto& client : world_.clients()) {
        for (const auto& write : client->writes()) {
            if (!write->receipt.empty()) receipts[write->auction_id].push_back(write.get());
        }
    }
    for (const auto& entry : by_auction_) receipts.try_emplace(entry.first);
    for (const auto& [auction_id, writes] : receipts) {
        const auto answer = world_.ask("g1:8000", "/api/auctions/" + auction_id + "/proof");
        if (!answer || answer->status != 200) continue;
        const auction::ProofReport report = auction::check_proof(answer->body);
        if (!report.holds())
            return world_.report(Check::receipts_verify,
                                 report.faults[0].what + "\n" + answer->body);
        if (writes.empty()) continue;
        // Each entry has the hash of the entry before it. The first line has the hash of the last
        // one.
        std::istringstream lines(answer->body);
        std::string line;
        std::getline(lines, line);
        const std::string head = parse_json(line)["head"];
        std::map<std::uint64_t, std::string> hashes;  // by index
        std::uint64_t before = 0;
        while (std::getline(lines, line)) {
            const json entry = parse_json(line);
            if (before != 0) hashes[before] = entry["before"];
            before = entry["index"];
        }
        hashes[before] = head;
        for (const Write* write : writes) {
            if (write->kind == Write::Kind::close || hashes[write->index] == write->receipt) {
                continue;
            }
            wrong(Check::receipts_verify, *write,
                  "its receipt has " + write->receipt + ", the proof has " + hashes[write->index]);
            return;
        }
    }
}

// An account does not bid while it is suspended or its credential is revoked.
void Log::check_pauses(const Write& write) const {
    const auto events = events_of(write);
    if (write.kind != Write::Kind::bid || events.empty()) return;
    const std::uint64_t index = events.front()->position.first;
    for (const auto& account : world_.accounts()->all()) {
        if (name_of_account(account.number) != write.bidder) continue;
        for (const auto& [first, last, since_us] : account.pauses) {
            if (index <= first || index > last || write.first_sent_us <= since_us) continue;
            wrong(Check::pauses_hold, write,
                  "it is at entry " + std::to_string(index) + ", but " + write.bidder +
                      " got the right to bid back after entry " + std::to_string(last));
            return;
        }
    }
}

Log::Commitments Log::commitments(
    const std::function<void(const Event&, std::int64_t)>& after_bid) const {
    Commitments sums;
    std::map<std::string, const Event*> leading;  // the highest bid, by auction
    for (const auto& event : events_) {
        // After its end an auction can get another winner, with another price.
        if (event.type != "bid" && event.type != "settled") continue;
        if (paid_lots_.contains(event.auction_id)) continue;  // it has freed the limit
        const Event*& highest = leading[event.auction_id];
        if (highest != nullptr) sums[highest->name] -= highest->units;
        highest = &event;
        sums[event.name] += event.units;
        after_bid(event, sums[event.name]);
    }
    return sums;
}

void Log::check_limits() const {
    std::map<std::string, const Accounts::Account*> accounts;
    for (const auto& account : world_.accounts()->all()) {
        accounts[name_of_account(account.number)] = &account;
    }
    commitments([&](const Event& event, std::int64_t sum) {
        const auto account = accounts.find(event.name);
        if (account == accounts.end()) return;  // a guest, who bids without a limit
        const auto limit = account->second->limit_at(event.position.first);
        if (!limit || sum <= *limit) return;
        world_.report(Check::limits_hold, event.name + " has a limit of " + std::to_string(*limit) +
                                              " units, and commits itself to " +
                                              std::to_string(sum) + " at entry " +
                                              std::to_string(event.position.first));
    });
}

// No right, limit or credential was lost, and the sums of the accounts follow from their bids.
void Log::check_accounts() const {
    const auto sums = commitments([](const Event&, std::int64_t) {});
    for (const auto& account : world_.accounts()->all()) {
        const std::string name = name_of_account(account.number);
        const auto sum = sums.find(name);
        json expected{{"number", account.number},
                      {"paddle", std::to_string(account.number)},
                      {"role", "seller"},
                      {"state", "active"},
                      {"limit", nullptr}};
        if (sum != sums.end() && sum->second != 0) {
            const double committed = static_cast<double>(sum->second) / Money::units_per_whole;
            expected["commitments"].push_back({{"currency", ""}, {"committed", committed}});
        }
        const auto shown = world_.ask_owner("/accounts/" + std::to_string(account.number));
        if (!shown) return;
        if (parse_json(shown->body) != expected) {
            world_.report(Check::accounts_are_kept,
                          shown->body + " instead of " + json_text(expected));
        }
        for (const auto& credential : account.credentials) {
            const auto answer =
                world_.ask_owner("/caller", {.credential = sha256_of({credential.secret})});
            if (!answer || answer->status == (credential.is_revoked ? 401 : 200)) continue;
            world_.report(Check::accounts_are_kept,
                          std::string(credential.is_revoked ? "a revoked" : "a valid") +
                              " credential of " + name + " is answered with " +
                              std::to_string(answer->status));
        }
    }
    // However often a request for a link was repeated, it has created one.
    const auto listed = world_.ask_owner("/credentials?account=0");
    if (!listed) return;
    std::multimap<int, std::string> ids;
    const json links = parse_json(listed->body)["credentials"];
    for (const json& link : links) ids.emplace(link["uses"], link["id"]);
    for (const auto& [uses, id] : world_.accounts()->invitations()) {
        if (ids.count(uses) == 1 && ids.find(uses)->second == id) continue;
        world_.report(Check::accounts_are_kept, "the link " + id + " is missing, or exists twice");
    }
}

std::vector<Win> Log::wins() const {
    std::vector<Win> all;
    std::map<std::string, Win> lots;  // by auction
    std::set<std::string> over;
    for (const auto& event : events_) {
        Win& lot = lots[event.auction_id];
        if (event.type == "created" || event.type == "edited") lot.title = event.name;
        if (event.type == "closed" || event.type == "ended") over.insert(event.auction_id);
        if (!over.contains(event.auction_id)) continue;
        if (event.name.empty()) lot.winner.clear();  // the house has voided the result
        if (event.name.empty() || event.name == lot.winner) continue;
        lot.auction_id = event.auction_id;
        lot.winner = event.name;
        all.push_back(lot);
    }
    return all;
}

}  // namespace

void check_log(World& world) {
    for (const auto& client : world.clients()) {
        if (client->is_idle() && client->accepted_after_healing() > 0) continue;
        world.report(Check::progress,
                     client->name() +
                         (client->is_idle() ? " had no write accepted" : " waits for an outcome") +
                         " after the faults");
        return;
    }
    Log log(world);
    if (!log.read()) return;
    for (const auto& client : world.clients()) {
        for (const auto& write : client->writes()) {
            log.check_write(*write);
            if (write->kind == Write::Kind::create) log.check_end(*write);
            if (world.accounts() != nullptr) log.check_pauses(*write);
            ++world.statistics().checks;
        }
    }
    for (const auto& subscriber : world.subscribers()) {
        for (const auto& segment : subscriber->segments()) {
            log.check_segment(segment, subscriber->name());
            ++world.statistics().checks;
        }
    }
    log.check_receipts();
    log.check_notices();
    log.check_history();
    if (world.accounts() == nullptr) return;
    log.check_limits();
    log.check_accounts();
    check_people(world, log.wins());
}

void check_abandoned_transaction(World& world) {
    constexpr std::int64_t vote_time_ms = 2'000;
    const json transaction{{"id", "abandoned"},
                           {"kind", "create"},
                           {"request", {{"name", "Abandoned"}, {"starting_bid", 1}}},
                           {"vote_time_ms", vote_time_ms},
                           {"needs_action", true},
                           {"participants", {"auction_service", FraudCheck::name}}};
    const std::string body = json_text(json{{"transaction", transaction}});
    for (const std::string& node : world.auction_nodes()) {
        const auto vote = world.call(node, {"POST", "/two_phase/vote_request", body});
        if (!vote || vote->status != 200) continue;
        constexpr std::int64_t commit_ms = 100;  // the abort is only appended at the deadline
        world.queue().run_until(world.queue().now_us() + (2 * vote_time_ms + commit_ms) * 1'000);
        const auto record = world.read(node, "/transactions/abandoned");
        ++world.statistics().checks;
        if (record && record->at("state") != "ABORT") {
            world.report(Check::progress, "not aborted at its deadline: " + json_text(*record));
        }
        return;
    }
    world.report(Check::progress, "no auction node votes after the faults");
}

}  // namespace gavel::server_simulation
