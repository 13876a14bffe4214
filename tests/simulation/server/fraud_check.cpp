#include "tests/simulation/server/fraud_check.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

// Only the lots of clients are vetoed, since the other writers demand success.
bool is_of_client(const std::string& lot) {
    return lot.size() > 3 && lot[0] == 'c' && lot[2] == '-';
}

}  // namespace

FraudCheck::FraudCheck(World& world)
    : JSONRequestHandler(name),
      world_(world),
      machine_(world.queue(), "f1"),
      host_(world.queue(), world.network(), machine_) {
    constexpr RoutePolicy policy = internal(AnsweredBy::receiver);
    route("POST", "/two_phase/vote_request", policy, &FraudCheck::vote);
    route("POST", "/two_phase/global_commit", policy, &FraudCheck::learn<true>);
    route("POST", "/two_phase/global_abort", policy, &FraudCheck::learn<false>);
}

void FraudCheck::begin() {
    listen();
    world_.script().at(8 * World::second_us, [this] { next_fault(); });
}

void FraudCheck::listen() {
    listener_ = host_.listen({.address = "0.0.0.0", .port = 9200}, *this);
}

void FraudCheck::next_fault() {
    EventQueue& queue = world_.queue();
    const std::int64_t us = queue.between(World::second_us / 2, 6 * World::second_us);
    if (queue.now_us() + us >= World::healed_us) return;
    const std::int64_t kind = queue.random(5);
    const char* const faults[] = {
        "added participant restarts", "added participant is slow", "added participant is silent",
        "added participant's answers are lost", "added participant cannot store decisions"};
    ++world_.statistics().faults[faults[kind]];
    world_.trace(std::string("FAULT ") + faults[kind]);
    if (kind == 0) listener_.reset();
    is_slow_ = kind == 1;
    refuses_decisions_ = kind == 4;
    for (const char* coordinator : {"t1", "t2"}) {
        if (kind == 2) world_.network().cut(coordinator, machine_.name);
        if (kind == 3) world_.network().cut(machine_.name, coordinator);
    }
    world_.script().after(us, [this, kind] {
        if (kind == 0) listen();
        if (kind == 2 || kind == 3) world_.network().heal();
        is_slow_ = refuses_decisions_ = false;
        world_.script().after(world_.queue().between(World::second_us, 12 * World::second_us),
                              [this] { next_fault(); });
    });
}

void FraudCheck::vote(const JSONRequest& request, const Responder& respond) {
    const nlohmann::json& transaction = request.object().at("transaction");
    const nlohmann::json& action = transaction.at("action");
    Note& note = notes_[transaction.at("id").get<std::string>()];
    note.subject = action.at("lot").at(action.at("kind") == "close" ? "id" : "name");
    // It changes its mind about half of the subjects, and vetoes only their first transaction.
    const std::uint64_t sort = fnv1a(note.subject) % 6;
    const bool is_first = subjects_.insert(note.subject).second;
    const bool vetoes = is_of_client(action.at("lot").at("name")) &&
                        ((sort == 0 && action.at("kind") != "close") || (sort > 2 && is_first));
    if (note.vote.empty()) note.vote = vetoes ? "abort" : "commit";
    ++world_.statistics().workload["votes to " + note.vote + " of the added participant"];
    const std::string body = json_text(nlohmann::json{{"vote", note.vote}, {"reason", "fraud"}});
    host_.loop().call_after_ms(world_.queue().between(1, is_slow_ ? 3'000 : 20),
                               [respond, body] { respond(JSONResponse::rendered(200, body)); });
}

template <bool commits>
Response FraudCheck::learn(const JSONRequest& request) {
    if (refuses_decisions_) return JSONResponse::unavailable("the disk is full");
    const auto id = request.object().at("transaction_id").get<std::string>();
    const std::string decision = commits ? "COMMIT" : "ABORT";
    Note& note = notes_[id];
    if (!note.decision.empty() && note.decision != decision) {
        world_.report(Check::decisions_arrive, id + " is both committed and aborted");
    }
    if (commits && note.vote != "commit") {
        world_.report(Check::vetoes_hold,
                      id + " is committed without the added participant's vote");
    }
    note.decision = decision;
    return JSONResponse::rendered(200, "{}");
}

void FraudCheck::check() {
    check_decisions();
    check_writes();
    check_way_around();
    leave();
}

void FraudCheck::check_decisions() {
    const auto is_open = [](const auto& entry) { return entry.second.decision.empty(); };
    EventQueue& queue = world_.queue();
    for (int waits = 0; waits < 30 && std::ranges::any_of(notes_, is_open); ++waits) {
        queue.run_until(queue.now_us() + World::second_us);
    }
    for (const auto& [id, note] : std::map(notes_)) {
        ++world_.statistics().checks;
        const auto record = world_.ask_owner("/transactions/" + id + "?level=linearizable");
        if (!record) return;
        const std::string state = parse_json(record->body).value("state", "no record");
        if (state == note.decision) continue;
        return world_.report(Check::decisions_arrive, "the log has " + state + " for " + id +
                                                          ", and the added participant has \"" +
                                                          note.decision + '"');
    }
}

void FraudCheck::check_writes() {
    std::multiset<std::string> committed;
    for (const auto& [id, note] : notes_) {
        if (note.decision == "COMMIT") committed.insert(note.subject);
    }
    for (const auto& client : world_.clients()) {
        for (const auto& write : client->writes()) {
            if (write->kind != Write::Kind::create && write->kind != Write::Kind::edit) continue;
            ++world_.statistics().checks;
            const std::size_t count = committed.count(write->name);
            const bool fits = write->outcome == Write::Outcome::accepted  ? count == 1
                              : write->outcome == Write::Outcome::refused ? count == 0
                                                                          : count <= 1;
            if (fits) continue;
            return world_.report(Check::vetoes_hold,
                                 write->name + " was answered with " +
                                     std::to_string(write->status) +
                                     ", and the added participant has learnt of " +
                                     std::to_string(count) + " commits");
        }
    }
}

int FraudCheck::create_at_node() {
    for (const std::string& node : world_.auction_nodes()) {
        const auto client = host_.connect(ServiceURL::parse("http://" + node));
        ServiceRequest request{"POST", "/auctions", R"({"name":"a direct lot","starting_bid":1})"};
        request.headers.set(cluster_token_header, World::cluster_secret);
        request.caller.is_house = true;
        int status = -1;
        client->send(std::move(request), [&status](const ServiceResult& result) {
            status = result.ok() ? result.response.status : 0;
        });
        while (status < 0) world_.queue().run_until(world_.queue().now_us() + 1'000);
        if (status != 0 && status < 500) return status;
    }
    return 0;
}

void FraudCheck::check_way_around() {
    const int status = create_at_node();
    if (status == 409) return;
    world_.report(Check::vetoes_hold, "a create at a node gets " + std::to_string(status));
}

void FraudCheck::leave() {
    for (const char* coordinator : {"t1", "t2"}) {
        Node& node = world_.node(coordinator);
        const std::string& participants = node.setting("PARTICIPANTS");
        node.set("PARTICIPANTS", participants.substr(0, participants.rfind(',')));
        node.kill();
        node.start();
    }
    world_.queue().run_until(world_.queue().now_us() + 5 * World::second_us);
    const int status = create_at_node();
    if (status == 201) return;
    world_.report(Check::progress, "without the added participant, a create at a node gets " +
                                       std::to_string(status));
}

}  // namespace gavel::server_simulation
