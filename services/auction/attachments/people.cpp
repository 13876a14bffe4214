#include "services/auction/attachments/people.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "services/auction/attachments/submit_task.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

constexpr std::int64_t report_nameless_ms = 1'000;

bool lacks_name(const json& person) {
    return text_member(person, "name").empty();
}

HTTPError try_again(const std::string& why) {
    return {503, why + ", try again", {{"Retry-After", "1"}}};
}

HTTPError people_error(SubmitError error) {
    if (error == SubmitError::lost) return {504, "the change may or may not have been stored"};
    return try_again("the change cannot be stored at the moment");
}

HTTPError people_are_missing() {
    return try_again("some accounts' personal data is stored only on nodes that do not answer");
}

}  // namespace

People::People(Attachments& attachments)
    : attachments_(attachments), house_(attachments.house()), incomplete_(house_.scheduler()) {
    attachments_.on_records([this](AccountNumber account) { unindexed_.push_back(account); },
                            [this] {
                                if (!is_indexing_) index_some();
                            });
}

People::~People() {
    attachments_.on_records([](AccountNumber) {}, [] {});
}

// ---- Reading -----------------------------------------------------------------------------------

json People::of(AccountNumber account) const {
    const Account* const known = house_.live().book().accounts().find(account);
    if (known == nullptr || known->state != AccountState::deleted || known->invoiced_version == 0)
        return stored(account);
    json rest = json::object();
    keep_addressee(rest, stored(account), known->invoiced_version);
    return rest;
}

json People::joined(AccountNumber holder) const {
    json person = of(holder);
    for (const AccountNumber number : house_.live().book().accounts().merged_of(holder)) {
        person = joined_person(std::move(person), of(number), std::to_string(number));
    }
    return person;
}

json People::stored(AccountNumber account) const {
    const std::string_view record = attachments_.record_of(account);
    const auto begin = record.find('{');
    json person = begin == std::string_view::npos ? json() : try_parse_json(record.substr(begin));
    return person.is_object() ? person : json::object();
}

bool People::is_complete() const {
    return attachments_.has_all_records() && unindexed_.empty();
}

Task<bool> People::when_complete() {
    if (is_complete()) return ready(true);
    return task_from<bool>(
        [this](const auto& done) { incomplete_.add(0, limits::people_wait_ms, done); });
}

Task<> People::require_complete() {
    const bool knows_all = co_await when_complete();
    if (!knows_all) throw people_are_missing();
}

void People::index_some() {
    for (std::size_t i = 0; i < limits::people_indexed_at_once && !unindexed_.empty(); ++i) {
        const AccountNumber account = unindexed_.front();
        unindexed_.pop_front();
        const json person = of(account);
        for (const std::string& identity : identities_of(person)) owners_.add(identity, account);
        const Account* const known = house_.live().book().accounts().find(account);
        if (account != house_account && known != nullptr && known->has_name() &&
            lacks_name(person)) {
            unreported_.insert(account);
        }
    }
    if (!unreported_.empty() && !will_report_) tasks_.add(keep_reporting_nameless());
    if (!unindexed_.empty() || !incomplete_.empty()) tasks_.add(continue_indexing());
}

// Those who wait for all people append commands, which is not allowed while the log is being
// applied. So they go on in a later turn of the event loop.
Task<> People::continue_indexing() {
    is_indexing_ = true;
    co_await next_turn(house_.scheduler());
    is_indexing_ = false;
    if (is_complete()) {
        incomplete_.release(0);
    } else if (!unindexed_.empty()) {
        index_some();
    }
}

std::optional<AccountNumber> People::owner_of(const std::string& identity) {
    return owners_.find(identity,
                        [this](AccountNumber account) { return identities_of(of(account)); });
}

// ---- Writing -----------------------------------------------------------------------------------

Task<AccountNumber> People::change(Change change) {
    if (waiting_.size() >= limits::max_waiting_people) {
        throw try_again("too many people are being changed");
    }
    using Result = std::pair<std::optional<HTTPError>, AccountNumber>;
    Task<Result> changed = task_from<Result>([&](const auto& done) {
        waiting_.push_back({std::move(change), done});
        write_next();
    });
    const Result result = co_await changed;
    if (result.first) throw HTTPError(*result.first);
    // The change succeeds before this node has stored the record, if enough other nodes have it.
    if (!attachments_.has_all_records()) co_await require_complete();
    co_return result.second;
}

Task<> People::keep_reporting_nameless() {
    will_report_ = true;
    while (!unreported_.empty()) {
        co_await pause_ms(house_.scheduler(), report_nameless_ms);
        report_nameless();
    }
    will_report_ = false;
}

// The outcome needs no check, because an account stays on the list until the book agrees.
void People::report_nameless() {
    const AuctionBook& book = house_.live().book();
    if (!is_complete()) return;
    ChangePeople report{book.accounts().people_version()};
    for (auto next = unreported_.begin();
         next != unreported_.end() && report.changes.size() < limits::max_changed_people;) {
        const Account* const account = book.accounts().find(*next);
        if (account == nullptr || !account->has_name() || !lacks_name(of(*next))) {
            next = unreported_.erase(next);
        } else {
            report.changes.push_back(
                {.account = *next++, .record = account->record, .lacks_name = true});
        }
    }
    if (report.changes.empty() || is_writing_ || !house_.is_caught_up_owner()) return;
    house_.submit({.action = std::move(report)}, [](SubmitError, const Outcome*) {});
}

void People::write_next() {
    if (!waiting_.empty() && !std::exchange(is_writing_, true)) tasks_.add(write_batch());
}

Task<> People::write_batch() {
    co_await next_turn(house_.scheduler());  // changes that arrive in one turn share a batch
    const bool knows_all = co_await when_complete();
    std::optional<HTTPError> refusal;
    if (!knows_all) refusal = people_are_missing();
    if (!house_.is_caught_up_owner()) refusal = people_error(SubmitError::no_leader);
    if (refusal) {
        is_writing_ = false;
        for (const Waiting& one : std::exchange(waiting_, {})) one.done(refusal, house_account);
        co_return;
    }
    Batch batch = decide_waiting();
    if (!batch.callers.empty() || !batch.others.empty()) co_await append(std::move(batch));
    is_writing_ = false;
    write_next();
}

People::Batch People::decide_waiting() {
    Batch batch{{house_.live().book().accounts().people_version()}};
    std::deque<Waiting> later;
    for (Waiting& one : std::exchange(waiting_, {})) {
        try {
            if (!add_to(batch, one)) later.push_back(std::move(one));
        } catch (const HTTPError& refusal) {
            one.done(refusal, house_account);
        }
    }
    waiting_.insert(waiting_.begin(), std::make_move_iterator(later.begin()),
                    std::make_move_iterator(later.end()));
    return batch;
}

bool People::add_to(Batch& batch, Waiting& waiting) {
    const Change& change = waiting.change;
    if (change.ends_upgrade) {
        batch.command.ends_upgrade = true;
        batch.others.push_back(std::move(waiting));
        return true;
    }
    if (!change.edits.empty()) return add_edits(batch, waiting);
    if (change.is_merge) return add_merge(batch, waiting);
    const bool is_new = change.account == house_account;
    if (const auto owner = is_new ? owner_of(change.identity) : std::nullopt) {
        waiting.done(std::nullopt, *owner);
        return true;
    }
    if (batch.command.changes.size() >= limits::max_changed_people ||
        batch.bytes >= limits::record_batch_bytes ||
        (!is_new && batch.touched.contains(name_of_account(change.account)))) {
        return false;
    }
    const json before = stored(change.account);
    const json after = changed_person(change);
    if (after == before && !is_new) {
        waiting.done(std::nullopt, change.account);
        return true;
    }
    const auto identities = identities_of(after);
    const auto is_touched = [&batch](const auto& one) { return batch.touched.contains(one); };
    if (std::any_of(identities.begin(), identities.end(), is_touched)) return false;
    const bool has_new_address =
        !is_new && !change.is_older && text_member(after, "email") != text_member(before, "email");
    add_record(batch, change.account, after, has_new_address);
    batch.command.changes.back().ends_access = change.correction.has_value();
    batch.callers.push_back(std::move(waiting));
    return true;
}

// The records of the holder and of the merged accounts change in one log entry, so that each
// address and passkey always belongs to exactly one account.
bool People::add_merge(Batch& batch, Waiting& waiting) {
    if (!batch.command.changes.empty()) return false;
    const AccountTable& accounts = house_.live().book().accounts();
    const AccountNumber holder = accounts.holder_of(waiting.change.account);
    for (const AccountNumber number : accounts.merged_of(holder)) {
        const json merged = of(number);
        json rest = json::object();
        keep_addressee(rest, merged, accounts.find(number)->invoiced_version);
        if (rest != merged) add_record(batch, number, rest, false);
    }
    if (batch.command.changes.empty()) {
        waiting.done(std::nullopt, holder);
        return true;
    }
    json person = joined(holder);
    keep_addressee(person, of(holder), accounts.find(holder)->invoiced_version);
    add_record(batch, holder, person, false);
    batch.callers.push_back(std::move(waiting));
    return true;
}

bool People::add_edits(Batch& batch, Waiting& waiting) {
    std::map<AccountNumber, json> changed;
    std::size_t bytes = 0;
    for (const auto& [account, edit] : waiting.change.edits) {
        if (batch.touched.contains(name_of_account(account))) return false;
        json person = edit(changed_person({.account = account, .patch = json::object()}));
        if (person == stored(account)) continue;
        bytes += json_text(person).size();
        changed.emplace(account, std::move(person));
        if (batch.command.changes.size() + changed.size() > limits::max_changed_people ||
            batch.bytes + bytes > limits::record_batch_bytes) {
            if (!batch.command.changes.empty()) return false;
            throw HTTPError(413, "this request changes too many accounts: send it in parts");
        }
    }
    if (changed.empty()) {
        waiting.done(std::nullopt, house_account);
        return true;
    }
    for (const auto& [account, person] : changed) add_record(batch, account, person, false);
    batch.others.push_back(std::move(waiting));
    return true;
}

void People::add_record(Batch& batch, AccountNumber account, const json& person,
                        bool has_new_address) {
    for (std::string& identity : identities_of(person)) batch.touched.insert(std::move(identity));
    batch.touched.insert(name_of_account(account));
    batch.records.push_back(Attachment::of(
        std::to_string(batch.command.version + 1) + ' ' +
        base64url(house_.host().random_bytes(limits::salt_bytes)) + ' ' + json_text(person)));
    batch.bytes += batch.records.back().bytes->size();
    const bool has_moved = account != house_account && text_member(person, "address") !=
                                                           text_member(stored(account), "address");
    batch.command.changes.push_back({.account = account,
                                     .record = batch.records.back().sha256,
                                     .has_new_address = has_new_address,
                                     .lacks_name = lacks_name(person),
                                     .has_new_postal_address = has_moved});
}

json People::changed_person(const Change& change) {
    const AccountTable& accounts = house_.live().book().accounts();
    const Account* const account = accounts.find(change.account);
    const bool exists = account != nullptr && account->state != AccountState::deleted;
    if (change.is_older &&
        (!exists || account->has_record() || change.account > accounts.older_accounts())) {
        return of(change.account);
    }
    if (account == nullptr) throw HTTPError(404, "account not found");
    if (change.is_erasure) return of(change.account);
    if (!exists) throw HTTPError(409, "the account is deleted");
    if (accounts.is_merged(change.account))
        throw HTTPError({409, "account_merged"}, merged_account_message);
    if (change.if_record.value_or(account->record) != account->record ||
        change.if_revocations.value_or(account->revocations) != account->revocations) {
        throw HTTPError(412, "the account has changed since");
    }
    if (change.correction && is_staff(account->rights.role)) {
        throw HTTPError(403, "an address of the staff cannot be corrected");
    }
    json person = change.correction ? corrected_person(of(change.account), *change.correction)
                                    : patched_person(of(change.account), change.patch);
    for (const std::string& identity : identities_of(person)) {
        if (owner_of(identity).value_or(change.account) == change.account) continue;
        // The identity belongs to another account. Accounts are never merged automatically because
        // they share an address.
        if (!change.is_older && change.account != house_account) {
            throw HTTPError({409, "identity_taken"}, identity_taken_message);
        }
        remove_identity(person, identity);
    }
    keep_addressee(person, of(change.account), account->invoiced_version);
    return person;
}

// Stores the records, appends the command, and answers the callers. If another change has come
// first, they wait for the next batch instead.
Task<> People::append(Batch batch) {
    const bool is_stored = co_await attachments_.add(batch.records);
    if (!is_stored) {
        answer(batch, try_again("the change could not be stored on enough disks"));
        co_return;
    }
    const LogResult logged = co_await submit_command(house_, batch.command);
    if (!logged.outcome) {
        answer(batch, people_error(logged.error));
    } else if (logged.outcome->code == OutcomeCode::accounts_changed) {
        answer(batch, std::nullopt, logged.outcome->account);
    } else if (logged.outcome->code != OutcomeCode::changed) {
        answer(batch, HTTPError(503, "there is no room for more accounts"));
    } else {
        for (auto* again : {&batch.others, &batch.callers}) {
            waiting_.insert(waiting_.begin(), std::make_move_iterator(again->begin()),
                            std::make_move_iterator(again->end()));
        }
    }
}

void People::answer(const Batch& batch, const std::optional<HTTPError>& refusal,
                    AccountNumber first_new) {
    for (const Waiting& one : batch.callers) {
        one.done(refusal, one.change.account == house_account ? first_new++ : one.change.account);
    }
    for (const Waiting& one : batch.others) one.done(refusal, house_account);
}

}  // namespace gavel::auction
