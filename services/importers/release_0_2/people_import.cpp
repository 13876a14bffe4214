#include "services/importers/release_0_2/people_import.h"

#include <string>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "common/runtime/unreadable_json.h"
#include "services/contract/store_tasks.h"
#include "services/importers/release_0_2/stored_links.h"

namespace gavel::release_0_2 {
namespace {

using accounts::AccountsStore;

constexpr std::int64_t try_again_ms = 1'000;

// True if the file holds people, or may still hold remains of them after an interrupted erasure.
bool has_people(AccountsStore& store) {
    return store.file().number("SELECT 1 FROM older_people LIMIT 1").has_value();
}

std::string batch_with(std::string_view members) {
    std::string body;
    JSONObject(body).object("people").members(members);
    return body;
}

// Returns the request bodies for POST /people/older, to be sent from back to front. The body that
// is sent last contains no people, which marks the copy as complete.
std::vector<std::string> read_batches(AccountsStore& store) {
    std::vector<std::string> bodies{batch_with("")};
    std::string members;  // each begins with a comma
    std::size_t count = 0;
    const auto close = [&] {
        if (count > 0) bodies.push_back(batch_with(members.substr(1)));
        members.clear();
        count = 0;
    };
    Statement rows(store.file().database(),
                   "SELECT account, person FROM older_people WHERE person <> '{}' ORDER BY 1");
    while (rows.step()) {
        JSONMembers(members, false).begin(std::to_string(rows.column_int(0))) +=
            rows.column_bytes(1);
        if (++count == limits::max_changed_people || members.size() >= limits::record_batch_bytes) {
            close();
        }
    }
    close();
    return bodies;
}

// The rows are first emptied, and deleted only at the end. If the process crashes in between, the
// next start finds them and repeats the erasure. Returns the number of people.
std::uint64_t erase_people(AccountsStore& store) {
    if (!has_people(store)) return 0;
    ViewFile& file = store.file();
    const std::uint64_t count = file.number("SELECT count(*) FROM older_people").value_or(0);
    file.write(ViewFile::Durability::synced, [&] {
        file.run("UPDATE older_people SET person = '{}'");
        file.run("UPDATE mailed_links SET email = '' WHERE client IS NULL");
        file.run("DELETE FROM mailed_links WHERE cookie <> ''");
    });
    remove_deleted_rows(file);
    file.write(ViewFile::Durability::synced, [&] { file.run("DELETE FROM older_people"); });
    return count;
}

}  // namespace

void PeopleImport::start(accounts::AccountsDisk& disk) {
    disk_ = &disk;
    tasks_.add(keep_running(&loop_, [this] { return try_until_complete(); }));
}

Task<> PeopleImport::try_until_complete() {
    for (;;) {
        const State state = co_await next_state();
        if (state == State::complete) co_return;
        co_await pause_ms(loop_, try_again_ms);
    }
}

Task<PeopleImport::State> PeopleImport::next_state() {
    if (is_complete_) return ready(State::complete);
    if (callers_.size() >= limits::max_queued_account_tasks) return ready(State::unknown);
    return task_from<State>([this](const Completion<State>& done) {
        callers_.push_back(done);
        if (callers_.size() == 1) tasks_.add(answer_callers());
    });
}

Task<> PeopleImport::answer_callers() {
    const State state = co_await attempt();
    is_complete_ = state == State::complete;
    const auto callers = std::exchange(callers_, {});
    for (const Completion<State>& done : callers) done(state);
}

Task<PeopleImport::State> PeopleImport::attempt() {
    const ServiceResult result = co_await auctions_.call(by_house("GET", "/people/state"));
    const auto awaits_older = read_json_member(result, "awaits_older", false);
    if (!awaits_older) co_return State::unknown;
    if (!*awaits_older) {
        const auto lookup = run_on(*disk_, has_people);
        const auto remains = co_await lookup;
        if (!remains.ok()) co_return State::unknown;
        if (!remains.value) co_return State::complete;
    } else if (!is_first_machine_) {
        co_return State::awaits_first_machine;
    }
    const bool is_copied = co_await copy_people();
    co_return is_copied ? State::complete : State::unknown;
}

Task<bool> PeopleImport::copy_people() {
    const auto reading = run_on(*disk_, read_batches);
    auto batches = co_await reading;
    if (!batches.ok()) co_return false;
    for (auto& bodies = batches.value; !bodies.empty(); bodies.pop_back()) {
        ServiceRequest request = by_house("POST", "/people/older", std::move(bodies.back()));
        request.idempotent = true;
        const ServiceResult result = co_await auctions_.call(std::move(request));
        if (!result.ok() || result.response.status != 204) co_return false;
    }
    const auto erasure = run_on(*disk_, erase_people);
    const auto erased = co_await erasure;
    if (!erased.ok()) co_return false;
    service_logger("accounts_service")
        ->info("the {} people of accounts.db are on all nodes now", erased.value);
    co_return true;
}

void PeopleImport::send(ServiceRequest request, Callback callback) {
    if (is_complete_ || !request.target.starts_with("/people")) {
        return auctions_.send(std::move(request), std::move(callback));
    }
    tasks_.add(send_if_complete(std::move(request), std::move(callback)));
}

Task<> PeopleImport::send_if_complete(ServiceRequest request, Callback callback) {
    // An attempt that was under way may have failed for a reason that has ended since.
    const bool joins_attempt = !callers_.empty();
    State state = co_await next_state();
    if (state != State::complete && joins_attempt) state = co_await next_state();
    if (state == State::complete) co_return auctions_.send(std::move(request), std::move(callback));
    ServiceResult result;
    if (state == State::unknown) {
        result.failure = ServiceFailure::unreachable;
    } else {
        result.response = JSONResponse::unavailable(
            "names and addresses are not available until the first machine has started with its "
            "accounts.db of release 0.2");
    }
    callback(std::move(result));
}

}  // namespace gavel::release_0_2
