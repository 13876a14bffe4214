#include "services/importers/release_0_1/transactions.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "common/runtime/unreadable_json.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/limits.h"
#include "services/importers/release_0_1/decisions.h"

namespace gavel::release_0_1 {
namespace {

using auction::TransactionTable;
using nlohmann::json;

constexpr const char* records_path = "/decisions/0.1";
constexpr std::int64_t watch_ms = 500;
constexpr std::int64_t read_again_ms = 20;
constexpr std::int64_t coordinator_timeout_ms = 1'000;
// How long an undecided transaction keeps its auction locked if no coordinator answers.
constexpr std::int64_t coordinator_wait_us = 300'000'000;
constexpr const char* abort_reason = "it was not decided before the upgrade";

bool are_records(const json& records) {
    return records.is_array() && std::ranges::all_of(records, [](const json& record) {
               return record.at("id").is_string() && record.at("state").is_string() &&
                      record.at("position").is_number();
           });
}

const json* find_record(const json& records, std::string_view id) {
    const auto found = std::find_if(records.begin(), records.end(), [id](const json& record) {
        return record.at("id").get_ref<const std::string&>() == id;
    });
    return found == records.end() ? nullptr : &*found;
}

}  // namespace

Transactions::Transactions(Parts parts) : parts_(std::move(parts)), loop_(parts_.host.loop()) {
    for (const char* pattern : {"/transactions", "/transactions/<id>"}) {
        parts_.routes.decorate("GET", pattern,
                               std::bind_front(&Transactions::read_transactions, this));
    }
    tasks_.add(keep_running(&loop_, [this] { return watch(); }));
}

Transactions::~Transactions() {
    stopping_ = true;
}

// ---- Finding the records -----------------------------------------------------------------------

Task<> Transactions::watch() {
    for (;;) {
        co_await pause_ms(loop_, watch_ms);
        begin();
        if (stage_ == Stage::not_needed) co_return;
        if (stage_ != Stage::disk_is_read) continue;
        co_await find_records();
        if (!complete_transactions()) co_return;
    }
}

// Waits until the book is current, because only then has it applied all committed entries of
// release 0.1.
void Transactions::begin() {
    if (stage_ != Stage::starting || !parts_.house.is_current()) return;
    const auto& book = parts_.house.live().book();
    const auto& entries = book.transactions().entries();
    // A transaction of release 0.1 is recognized by its empty list of participants in the book.
    const bool is_needed = std::any_of(entries.begin(), entries.end(), [](const auto& item) {
        return item.second.fingerprint != 0 && item.second.details.participants.empty();
    });
    stage_ = is_needed ? Stage::reading_disk : Stage::not_needed;
    if (is_needed) tasks_.add(read_disk(book.last_index()));
}

Task<> Transactions::read_disk(std::uint64_t last_index) {
    const auto read = [this, last_index] {
        json records = json::array();
        try {
            if (!parts_.cluster_log_path.empty()) {
                records = decisions_in_log(parts_.cluster_log_path, last_index, stopping_);
            }
            if (records.empty()) records = decisions_in_folder(parts_.data_dir);
        } catch (const std::exception& error) {
            service_logger("auction_service")
                ->error("cannot read the transactions of release 0.1: {}", error.what());
        }
        return records;
    };
    disk_ = parts_.host.make_thread("release-0.1", {.background = true});
    json found = co_await run_on(*disk_, loop_, read);
    stage_ = Stage::disk_is_read;
    wait_until_us_ = loop_.now_us() + coordinator_wait_us;
    if (found.empty()) coordinators_ = parts_.connect_coordinators();
    if (coordinators_ == nullptr) records_ = std::move(found);
}

Task<> Transactions::find_records() {
    if (records_) co_return;
    ServiceRequest request = by_house("GET", records_path);
    request.timeout_ms = coordinator_timeout_ms;
    const ServiceResult result = co_await coordinators_->call(std::move(request));
    if (read_json(result, are_records).value_or(false)) records_ = parse_json(result.response.body);
}

// Calling this repeatedly is safe: a decision that is appended twice takes effect only once.
bool Transactions::complete_transactions() {
    auction::AuctionHouse& house = parts_.house;
    const TransactionTable& table = house.live().book().transactions();
    std::vector<std::string> undecided;
    for (const auto& id : table.prepared()) {
        const auto& prepare = *table.find(id)->prepare;
        if (prepare.rules_version < auction::Command::rules_with_records) undecided.push_back(id);
    }
    const bool may_decide =
        house.is_caught_up_owner() && (records_ || loop_.now_us() > wait_until_us_);
    if (!may_decide) return !undecided.empty();
    for (const auto& id : undecided) {
        const json* const record = records_ ? find_record(*records_, id) : nullptr;
        const bool commits = record != nullptr && record->at("state") == "COMMIT";
        service_logger("auction_service")
            ->info("transaction {} of release 0.1 {}{}", id, commits ? "commits" : "aborts",
                   record == nullptr ? ": no coordinator has shown its record" : "");
        auction::Command command{.action = auction::AbortTransaction{id, abort_reason}};
        if (commits) command.action = auction::CommitTransaction{id};
        house.submit(std::move(command), [](auto, const auto*) {});
    }
    return !undecided.empty();
}

// ---- Showing the records -----------------------------------------------------------------------

void Transactions::read_transactions(const JSONRequest& request, const Responder& respond,
                                     const Router::Route& next) {
    begin();
    const bool is_for_records = request.query("unfinished") != "1";
    if (!is_for_records || stage_ == Stage::starting || stage_ == Stage::not_needed) {
        return next.answer(request, respond);
    }
    tasks_.add(answer_with_records(request, respond, &next));
}

Task<> Transactions::answer_with_records(JSONRequest request, Responder respond,
                                         const Router::Route* next) {
    while (stage_ == Stage::reading_disk) co_await pause_ms(loop_, read_again_ms);
    co_await find_records();
    const auto ask_node = [&](const Completion<Response>& done) {
        next->answer(request, Responder(done));
    };
    Response response = co_await task_from<Response>(ask_node);
    if (records_ && !records_->empty()) add_records(request, response);
    respond(std::move(response));
}

// Adds the records of release 0.1 to the node's response. The node has already validated the
// request. Its own transactions are newer than all these records, so the records go last.
void Transactions::add_records(const JSONRequest& request, Response& response) const {
    if (response.status != 200 && response.status != 404) return;
    if (const auto id = request.path_parameter("id"); !id.empty()) {
        const json* const record = find_record(*records_, id);
        if (record != nullptr) response = JSONResponse(200, as_of_now(*record));
        return;
    }
    json body = try_parse_json(response.body);
    if (!body.is_object() || !body.contains("transactions")) return;
    json& list = body["transactions"];
    const auto limit = request.query_number("limit", limits::max_transaction_page)
                           .value_or(limits::max_transaction_page);
    // The position of a record is a timestamp, which is far larger than any log index. So the value
    // of `before` shows whether the previous page ended within the records.
    const auto before = request.query_number("before", ~0ULL).value_or(0);
    const bool continues_records = before >= records_->back().at("position").get<std::uint64_t>() &&
                                   before <= records_->front().at("position").get<std::uint64_t>();
    if (continues_records) list.clear();
    for (const json& record : *records_) {
        if (list.size() >= limit) break;
        if (!continues_records || record.at("position") < before) list.push_back(as_of_now(record));
    }
    response.body = json_text(body);
}

json Transactions::as_of_now(json record) const {
    const auto& live = parts_.house.live();
    const json& auction_id = record["auction_id"];
    if (auction_id.is_string()) {
        const auto id = parse_number<std::uint64_t>(auction_id.get<std::string>());
        if (const auto* const found = live.find(id.value_or(0))) record["name"] = found->name;
    }
    const auto* const entry = live.book().transactions().find(record["id"]);
    const bool is_prepared = entry != nullptr && entry->state == TransactionTable::State::prepared;
    if (!record["finished"].is_null() || is_prepared) return record;
    // No coordinator will finish this record any more, so take its outcome from the book.
    const bool is_committed = entry != nullptr ? entry->state == TransactionTable::State::committed
                                               : record["state"] == "COMMIT";
    record["state"] = is_committed ? "COMMIT" : "ABORT";
    if (!is_committed && record["reason"].is_null()) record["reason"] = abort_reason;
    record["finished"] = record["deadline"];
    if (entry != nullptr) {
        record["finished"] =
            static_cast<double>(live.book().public_clock().at(entry->decided_us)) / 1e6;
    }
    if (record["decided"].is_null()) record["decided"] = record["finished"];
    return record;
}

// ---- The coordinator ---------------------------------------------------------------------------

void add_records_route(Router& coordinator, const std::string& data_dir) {
    // This blocks the loop, which is acceptable: an auction service asks only once after it starts,
    // and only on the day of the upgrade.
    const auto read = [data_dir](const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        respond(JSONResponse(200, decisions_in_folder(data_dir)));
    };
    coordinator.add("GET", records_path, internal(AnsweredBy::receiver), read);
}

}  // namespace gavel::release_0_1
