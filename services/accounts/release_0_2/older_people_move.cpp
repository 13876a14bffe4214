#include "services/accounts/release_0_2/older_people_move.h"

#include <string>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/contract/store_tasks.h"

namespace gavel::accounts {
namespace {

constexpr std::int64_t look_again_ms = 1'000;

std::string batch_with(std::string_view members) {
    std::string body;
    JSONObject(body).object("people").members(members);
    return body;
}

// Returns the request bodies for POST /people/older, to be sent from back to front. The body that
// is sent last contains no people, which marks the move as complete.
std::vector<std::string> batches_of(const std::map<AccountNumber, nlohmann::json>& people) {
    std::vector<std::string> bodies{batch_with("")};
    std::string members;  // each begins with a comma
    std::size_t count = 0;
    const auto close = [&] {
        if (count > 0) bodies.push_back(batch_with(members.substr(1)));
        members.clear();
        count = 0;
    };
    for (const auto& [account, person] : people) {
        if (person.empty()) continue;
        JSONMembers(members, false).begin(std::to_string(account)) += json_text(person);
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
    tasks_.add(look_until_done());
}

Task<> OlderPeopleMove::look_until_done() {
    for (;;) {
        const Place place = co_await find_place();
        if (place == Place::log) co_return;
        co_await pause_ms(loop_, look_again_ms);
    }
}

Task<OlderPeopleMove::Place> OlderPeopleMove::find_place() {
    if (is_done_) return ready(Place::log);
    if (following_.size() >= limits::max_queued_account_tasks) return ready(Place::unknown);
    return task_from<Place>([this](const Completion<Place>& done) {
        following_.push_back(done);
        if (!is_busy_) tasks_.add(answer_callers());
    });
}

// Callers that arrive while a question is in flight wait for the next one. So a person is written
// to the file only on a response that is newer than the person's account, which ensures that the
// log counts the account among those of release 0.2.
Task<> OlderPeopleMove::answer_callers() {
    is_busy_ = true;
    while (!following_.empty()) {
        const auto callers = std::exchange(following_, {});
        Place place = Place::log;
        if (!is_done_) place = co_await look();
        is_done_ = place == Place::log;
        for (const Completion<Place>& done : callers) done(place);
    }
    is_busy_ = false;
}

// Asks the auction service where people are stored.
Task<OlderPeopleMove::Place> OlderPeopleMove::look() {
    const ServiceResult result = co_await auctions_.call(by_house("GET", "/people/state"));
    const int status = result.ok() ? result.response.status : 0;
    const auto state = status == 200 ? try_parse_json(result.response.body) : nlohmann::json();
    has_older_leader_ = status == 404;
    if (!has_older_leader_ && !state.is_object()) co_return Place::unknown;
    if (has_older_leader_ || !state.value("can_store", false)) {
        co_return is_first_machine_ ? Place::this_file : Place::first_machine;
    }
    const bool awaits = state.value("awaits_older", false);
    if (awaits && !is_first_machine_) co_return Place::first_machine;
    if (awaits || has_people_) co_return co_await move();
    co_return Place::log;
}

Task<OlderPeopleMove::Place> OlderPeopleMove::move() {
    const auto reading =
        run_on(disk_, [](AccountsStore& store) { return batches_of(store.older().people()); });
    auto batches = co_await reading;
    if (!batches.ok()) co_return Place::unknown;
    for (auto& bodies = batches.value; !bodies.empty(); bodies.pop_back()) {
        ServiceRequest request = by_house("POST", "/people/older", std::move(bodies.back()));
        request.idempotent = true;
        const ServiceResult result = co_await auctions_.call(std::move(request));
        if (!result.ok() || result.response.status != 204) co_return Place::unknown;
    }
    const auto erasure = run_on(disk_, [](AccountsStore& store) {
        const std::size_t count = store.older().people().size();
        if (store.older().has_people()) store.older().erase_people();
        return count;
    });
    const auto erased = co_await erasure;
    if (!erased.ok()) co_return Place::unknown;
    service_logger("accounts_service")
        ->info("the {} people of accounts.db are on all nodes now", erased.value);
    co_return Place::log;
}

void OlderPeopleMove::send(ServiceRequest request, Callback callback) {
    if (is_done_) return auctions_.send(std::move(request), std::move(callback));
    tasks_.add(send_to_place(std::move(request), std::move(callback)));
}

Task<> OlderPeopleMove::send_to_place(ServiceRequest request, Callback callback) {
    const Place place = co_await find_place();
    ServiceResult result;
    if (place == Place::log) {
        result = co_await auctions_.call(std::move(request));
    } else if (place == Place::this_file) {
        has_people_ = true;
        const Task<Response> answer = answer_from(disk_, [request](AccountsStore& store) {
            return store.older().answer({request.method, request.target, request.body});
        });
        result.response = co_await answer;
    } else {
        result.failure = ServiceFailure::unreachable;
    }
    callback(std::move(result));
}

}  // namespace gavel::accounts
