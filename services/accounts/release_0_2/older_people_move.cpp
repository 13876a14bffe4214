#include "services/accounts/release_0_2/older_people_move.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"

namespace gavel::accounts {
namespace {

constexpr std::int64_t look_again_ms = 1'000;

// Returns the request bodies for POST /people/older, to be sent from back to front. The body that
// is sent last contains no people, which marks the move as complete.
std::vector<std::string> batches_of(const std::map<AccountNumber, nlohmann::json>& people) {
    std::vector<std::string> bodies{R"({"people":{}})"};
    std::string members;
    std::size_t count = 0;
    const auto close = [&] {
        if (count > 0) bodies.push_back(R"({"people":{)" + members.substr(1) + "}}");
        members.clear();
        count = 0;
    };
    for (const auto& [account, person] : people) {
        if (person.empty()) continue;
        members += ",\"" + std::to_string(account) + "\":" + json_text(person);
        if (++count == limits::max_changed_people || members.size() >= limits::record_batch_bytes) {
            close();
        }
    }
    close();
    return bodies;
}

}  // namespace

OlderPeopleMove::OlderPeopleMove(Scheduler& loop, ServiceClient& auctions, AccountsDisk& disk,
                                 bool is_first_machine, bool has_people)
    : loop_(loop),
      auctions_(auctions),
      disk_(disk),
      is_first_machine_(is_first_machine),
      has_people_(has_people) {}

void OlderPeopleMove::start() {
    find_place([this](Place place) {
        if (place != Place::log)
            loop_.call_after_ms(look_again_ms, lifetime_.guard([this] { start(); }));
    });
}

void OlderPeopleMove::find_place(std::function<void(Place)> then) {
    if (is_done_) return then(Place::log);
    if (following_.size() >= limits::max_queued_account_tasks) return then(Place::unknown);
    following_.push_back(std::move(then));
    if (!is_busy_) look();
}

// Asks the auction service where people are stored. Callers that arrive while the request is in
// flight wait for the next one. So a person is written to the file only on a response that is newer
// than the person's account, which ensures that the log counts the account among those of release
// 0.2.
void OlderPeopleMove::look() {
    is_busy_ = true;
    waiting_ = std::exchange(following_, {});
    auctions_.send(
        by_house("GET", "/people/state"), lifetime_.guard([this](const ServiceResult& result) {
            const int status = result.ok() ? result.response.status : 0;
            const auto state =
                status == 200 ? try_parse_json(result.response.body) : nlohmann::json();
            has_older_leader_ = status == 404;
            if (!has_older_leader_ && !state.is_object()) return announce(Place::unknown);
            if (has_older_leader_ || !state.value("can_store", false)) {
                return announce(is_first_machine_ ? Place::this_file : Place::first_machine);
            }
            const bool awaits = state.value("awaits_older", false);
            if (awaits && !is_first_machine_) return announce(Place::first_machine);
            if (awaits || has_people_) return move();
            announce(Place::log);
        }));
}

void OlderPeopleMove::announce(Place place) {
    is_done_ = place == Place::log;
    for (const auto& then : std::exchange(waiting_, {})) then(place);
    is_busy_ = false;
    if (!is_done_) {
        if (!following_.empty()) look();
        return;
    }
    for (const auto& then : std::exchange(following_, {})) then(place);
}

void OlderPeopleMove::move() {
    const bool is_queued =
        disk_.run([](AccountsStore& store) { return batches_of(store.older().people()); },
                  [this](const auto&, std::vector<std::string> bodies) {
                      send_batches(std::make_shared<std::vector<std::string>>(std::move(bodies)));
                  });
    if (!is_queued) announce(Place::unknown);
}

void OlderPeopleMove::send_batches(std::shared_ptr<std::vector<std::string>> bodies) {
    if (bodies->empty()) {
        const bool is_queued = disk_.run(
            [](AccountsStore& store) {
                const std::size_t count = store.older().people().size();
                if (store.older().has_people()) store.older().erase_people();
                return count;
            },
            [this](const auto& error, std::size_t count) {
                if (error) return announce(Place::unknown);
                service_logger("accounts_service")
                    ->info("the {} people of accounts.db are on all nodes now", count);
                announce(Place::log);
            });
        if (!is_queued) announce(Place::unknown);
        return;
    }
    ServiceRequest request = by_house("POST", "/people/older", std::move(bodies->back()));
    request.idempotent = true;
    bodies->pop_back();
    auctions_.send(std::move(request), lifetime_.guard([this, bodies](const ServiceResult& result) {
        if (!result.ok() || result.response.status != 204) return announce(Place::unknown);
        send_batches(bodies);
    }));
}

void OlderPeopleMove::send(ServiceRequest request, Callback callback) {
    find_place([this, request = std::move(request), callback = std::move(callback)](Place place) {
        if (place == Place::log) return auctions_.send(request, callback);
        if (place != Place::this_file) return callback({ServiceFailure::unreachable, {}});
        has_people_ = true;
        answer_from(disk_, Responder([callback](Response answer) {
                        callback({ServiceFailure::none, std::move(answer)});
                    }),
                    [request](AccountsStore& store) {
                        return store.older().answer({request.method, request.target, request.body});
                    });
    });
}

}  // namespace gavel::accounts
