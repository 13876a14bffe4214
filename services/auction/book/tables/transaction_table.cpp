#include "services/auction/book/tables/transaction_table.h"

#include <algorithm>
#include <cassert>

#include "common/base/bytes.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

const PrepareTransaction& prepare_in(const Command& command) {
    return std::get<PrepareTransaction>(command.action);
}

// Before version 5 the fingerprint included seeds and the notation of amounts.
std::uint64_t fingerprint_under(std::uint8_t rules_version, const Command& prepare) {
    if (rules_version >= Command::rules_with_conditions) return fingerprint_of(prepare.action);
    constexpr std::uint8_t version = 2;
    return std::visit([](const auto& action) { return fnv1a(encode(action, version)); },
                      prepare_in(prepare).action);
}

// Before version 6 a prepare had the time at which it began, and no time limit of its own.
std::int64_t deadline_of(const Command& prepare, std::int64_t now_us) {
    constexpr std::int64_t older_vote_time_us = 60'000'000;
    const auto& [id, action, vote_time_us, participants, began_us] = prepare_in(prepare);
    return began_us != 0 ? began_us + older_vote_time_us : now_us + vote_time_us;
}

const CloseAuction* close_in(const TransactionTable::Entry& entry) {
    return std::get_if<CloseAuction>(&prepare_in(*entry.prepare).action);
}

// Equal for equal keys; "" without a key.
std::string key_of(const Command& command) {
    ByteWriter name;
    if (command.idempotency) {
        name.text(command.idempotency->scope);
        name.text(command.idempotency->key);
    } else if (command.session) {
        name.u64(command.session->session);
        name.u64(command.session->serial);
    }
    return name.take();
}

Outcome contradiction(const Outcome& earlier) {
    return {
        .index = earlier.index, .code = OutcomeCode::contradicts, .auction_id = earlier.auction_id};
}

}  // namespace

TransactionTable::Entry TransactionTable::entry_of(const Ballot& ballot, std::uint64_t index) {
    Entry entry;
    entry.began_us = ballot.began_us;
    entry.vote = {.index = index, .code = OutcomeCode::prepared, .auction_id = ballot.lot};
    entry.deadline_us = entry.kept_deadline_us = ballot.deadline_us;
    entry.details.creates = ballot.kind == Ballot::Kind::create;
    entry.details.edits = ballot.kind == Ballot::Kind::edit;
    entry.details.name = ballot.name;
    entry.details.participants = ballot.participants;
    return entry;
}

// During an upgrade, two leaders can answer the same vote_request in different ways. A transaction
// then continues only in the way of its first entry.
std::optional<Outcome> TransactionTable::first_outcome(const Command& command) const {
    if (command.ballot) {
        const Entry* const entry = find(command.ballot->transaction);
        if (entry == nullptr || entry->is_begun()) return std::nullopt;
        return entry->prepare ? contradiction(entry->vote) : entry->decided;
    }
    if (const auto* begin = std::get_if<BeginTransaction>(&command.action)) {
        const Entry* const entry = find(begin->ballot.transaction);
        if (entry == nullptr) return std::nullopt;
        return entry->is_begun() ? entry->vote : contradiction(entry->vote);
    }
    if (const auto* prepare = std::get_if<PrepareTransaction>(&command.action)) {
        return first_vote(command, prepare->transaction);
    }
    if (const auto* commit = std::get_if<CommitTransaction>(&command.action)) {
        return first_decision(commit->transaction, State::committed);
    }
    if (const auto* abort = std::get_if<AbortTransaction>(&command.action)) {
        return first_decision(abort->transaction, State::aborted);
    }
    return std::nullopt;
}

std::optional<Outcome> TransactionTable::first_vote(const Command& command,
                                                    const std::string& transaction) const {
    const Entry* entry = find(transaction);
    if (entry == nullptr) return std::nullopt;
    if (entry->is_begun()) return contradiction(entry->vote);
    if (entry->fingerprint == 0) return entry->decided;
    const bool is_same = entry->fingerprint == fingerprint_under(command.rules_version, command) ||
                         entry->fingerprint == fingerprint_under(1, command);
    if (!is_same) return contradiction(entry->vote);
    const bool withdrawn =
        entry->state == State::aborted && entry->vote.code == OutcomeCode::prepared;
    return withdrawn ? entry->decided : entry->vote;
}

std::optional<Outcome> TransactionTable::first_decision(const std::string& transaction,
                                                        State state) const {
    const Entry* entry = find(transaction);
    if (entry == nullptr || entry->state == State::prepared) return std::nullopt;
    return entry->state == state ? entry->decided : contradiction(entry->decided);
}

bool TransactionTable::full() const {
    return begun_.size() + prepared_.size() >= limits::max_prepared_transactions;
}

const TransactionTable::Entry* TransactionTable::find(const std::string& transaction) const {
    const auto found = entries_.find(transaction);
    return found == entries_.end() ? nullptr : &found->second;
}

const std::string* TransactionTable::locks(AuctionId id) const {
    const auto found = locked_.find(id);
    return found == locked_.end() ? nullptr : &found->second;
}

const std::string* TransactionTable::holds_key_of(const Command& command) const {
    if (keys_.empty()) return nullptr;
    const auto found = keys_.find(key_of(command));
    return found == keys_.end() ? nullptr : &found->second;
}

std::uint64_t TransactionTable::key_hash(const Command& command) {
    const std::string key = key_of(command);
    return key.empty() ? 0 : fnv1a(key);
}

bool TransactionTable::has_begun_with_key_of(const Ballot& ballot) const {
    return ballot.key_hash != 0 && std::ranges::any_of(begun_, [&](const std::string& other) {
               return other != ballot.transaction && entries_.at(other).key_hash == ballot.key_hash;
           });
}

std::optional<std::int64_t> TransactionTable::next_deadline_us() const {
    if (deadlines_.empty()) return std::nullopt;
    return deadlines_.begin()->first;
}

std::vector<std::string> TransactionTable::overdue(std::int64_t now_us,
                                                   std::size_t max_count) const {
    std::vector<std::string> transactions;
    for (const auto& [deadline_us, transaction] : deadlines_) {
        if (deadline_us > now_us || transactions.size() == max_count) break;
        transactions.push_back(transaction);
    }
    return transactions;
}

std::vector<TransactionTable::Listed> TransactionTable::newest(std::uint64_t before_index,
                                                               std::size_t max_count) const {
    std::vector<Listed> list;
    auto next = listed_.lower_bound(before_index);
    while (next != listed_.begin() && list.size() < max_count) {
        --next;
        list.emplace_back(next->second, find(next->second));
    }
    return list;
}

std::vector<TransactionTable::Listed> TransactionTable::unfinished(
    std::size_t max_count, std::uint64_t before_index) const {
    std::vector<Listed> list;
    auto next = unfinished_.lower_bound(before_index);
    while (next != unfinished_.begin() && list.size() < max_count) {
        const std::uint64_t index = *--next;
        const std::string& transaction = listed_.at(index);
        list.emplace_back(transaction, find(transaction));
    }
    return list;
}

bool TransactionTable::has_abort_since(std::uint64_t index, const Ballot& ballot) const {
    return std::any_of(listed_.upper_bound(index), listed_.end(), [&](const auto& listed) {
        const Entry& entry = entries_.at(listed.second);
        if (entry.state != State::aborted || !entry.has_added_participants) return false;
        if (ballot.kind != Ballot::Kind::create) return entry.vote.auction_id == ballot.lot;
        return entry.details.creates && entry.details.name == ballot.name;
    });
}

TransactionTable::Entry& TransactionTable::insert(const std::string& transaction, Entry entry) {
    const auto [place, is_new] = entries_.emplace(transaction, std::move(entry));
    assert(is_new);
    static_cast<void>(is_new);
    const Entry& made = place->second;
    if (!made.details.participants.empty()) {
        listed_.emplace(made.vote.index, transaction);
        if (made.state != State::prepared && made.needs_finish() && made.details.finished_us == 0) {
            unfinished_.insert(made.vote.index);
        }
    }
    return place->second;
}

TransactionTable::Entry& TransactionTable::insert_begun(const std::string& transaction,
                                                        Entry entry) {
    begun_.insert(transaction);
    deadlines_.emplace(entry.deadline_us, transaction);
    return insert(transaction, std::move(entry));
}

void TransactionTable::begin(const Ballot& ballot, std::uint64_t index) {
    Entry& entry = insert_begun(ballot.transaction, entry_of(ballot, index));
    entry.has_added_participants = true;
    entry.key_hash = ballot.key_hash;
}

void TransactionTable::record_commit(const Ballot& ballot, const Outcome& decided,
                                     std::int64_t now_us) {
    if (find(ballot.transaction) == nullptr) {
        insert(ballot.transaction, entry_of(ballot, decided.index));
    }
    entries_.at(ballot.transaction).vote.auction_id = decided.auction_id;
    commit(ballot.transaction, decided, now_us);
}

void TransactionTable::record_abort(const AbortTransaction& abort,
                                    const std::optional<Outcome>& refusal, std::uint64_t index,
                                    std::int64_t now_us) {
    if (find(abort.transaction) == nullptr)
        insert(abort.transaction, entry_of(*abort.ballot, index));
    Outcome& vote = entries_.at(abort.transaction).vote;
    if (refusal) {
        vote.code = refusal->code;
        vote.status = refusal->status;
    }
    this->abort(abort, {index, OutcomeCode::aborted, vote.auction_id}, now_us);
}

void TransactionTable::take(const Command& command, const Outcome& vote, std::int64_t now_us,
                            std::string name) {
    const auto& prepare = prepare_in(command);
    Entry entry;
    entry.began_us = prepare.began_us != 0 ? prepare.began_us : now_us;
    entry.fingerprint = fingerprint_under(command.rules_version, command);
    entry.vote = vote;
    if (!prepare.participants.empty()) {
        entry.details.creates = std::holds_alternative<CreateAuction>(prepare.action);
        entry.details.name = std::move(name);
        entry.details.participants = prepare.participants;
    }
    if (vote.code != OutcomeCode::prepared) {
        entry.state = State::aborted;
        entry.decided = vote;
        entry.decided.code = OutcomeCode::aborted;
        entry.decided_us = now_us;
        remember(prepare.transaction, insert(prepare.transaction, std::move(entry)));
        return;
    }
    entry.prepare = command;
    entry.deadline_us = deadline_of(command, now_us);
    if (command.rules_version >= Command::rules_with_kept_deadlines) {
        entry.kept_deadline_us = entry.deadline_us;
    }
    // A coordinator of release 0.1 may have decided to commit: see release_0_1::Transactions.
    if (prepare.began_us == 0) deadlines_.emplace(entry.deadline_us, prepare.transaction);
    prepared_.insert(prepare.transaction);
    if (const auto* close = close_in(entry)) {
        locked_.emplace(close->auction_id, prepare.transaction);
    } else {
        creating_.insert(vote.auction_id);
    }
    if (std::string key = key_of(command); !key.empty()) {
        keys_.emplace(std::move(key), prepare.transaction);
    }
    insert(prepare.transaction, std::move(entry));
}

void TransactionTable::refuse(const std::string& transaction, const Outcome& aborted,
                              std::int64_t now_us) {
    remember(transaction, insert(transaction, {.state = State::aborted,
                                               .vote = aborted,
                                               .decided = aborted,
                                               .decided_us = now_us}));
}

TransactionTable::Entry& TransactionTable::decide(const std::string& transaction, State state,
                                                  const Outcome& decided, std::int64_t now_us) {
    Entry& entry = entries_.at(transaction);
    assert(entry.state == State::prepared && state != State::prepared);
    if (entry.prepare) {
        if (const auto* close = close_in(entry)) locked_.erase(close->auction_id);
        creating_.erase(entry.vote.auction_id);
        keys_.erase(key_of(*entry.prepare));
    }
    begun_.erase(transaction);
    deadlines_.erase({entry.deadline_us, transaction});
    prepared_.erase(transaction);
    entry.state = state;
    entry.decided = decided;
    entry.decided_us = now_us;
    entry.prepare.reset();
    entry.key_hash = 0;
    if (entry.needs_finish() && !entry.details.participants.empty()) {
        unfinished_.insert(entry.vote.index);
    }
    return entry;
}

void TransactionTable::commit(const std::string& transaction, const Outcome& decided,
                              std::int64_t now_us) {
    remember(transaction, decide(transaction, State::committed, decided, now_us));
}

void TransactionTable::abort(const AbortTransaction& abort, const Outcome& decided,
                             std::int64_t now_us) {
    Entry& entry = decide(abort.transaction, State::aborted, decided, now_us);
    entry.details.reason = abort.reason;
    entry.details.refused_by = abort.refused_by;
    entry.details.agreed = abort.agreed;
    remember(abort.transaction, entry);
}

void TransactionTable::finish(const FinishTransaction& finish, std::int64_t now_us) {
    const auto found = entries_.find(finish.transaction);
    if (found == entries_.end() || unfinished_.erase(found->second.vote.index) == 0) return;
    found->second.details.acknowledged = finish.acknowledged;
    found->second.details.finished_us = now_us;
}

void TransactionTable::remember(const std::string& transaction, const Entry& entry) {
    auto& decided = entry.state == State::committed ? committed_ : aborted_;
    decided.push_back(transaction);
    if (decided.size() > limits::max_decided_transactions) forget_oldest(decided);
}

void TransactionTable::forget_oldest(std::deque<std::string>& decided) {
    const auto oldest = entries_.find(decided.front());
    forgotten_us_ = std::max(forgotten_us_, oldest->second.began_us);
    if (!oldest->second.details.participants.empty()) {
        listed_.erase(oldest->second.vote.index);
        unfinished_.erase(oldest->second.vote.index);
    }
    entries_.erase(oldest);
    decided.pop_front();
}

void TransactionTable::evict(std::int64_t now_us) {
    for (auto* decided : {&committed_, &aborted_}) {
        while (!decided->empty()) {
            const Entry& oldest = entries_.at(decided->front());
            if (oldest.decided_us + limits::transaction_keep_us > now_us) break;
            if (oldest.has_added_participants && oldest.details.finished_us == 0) break;
            forget_oldest(*decided);
        }
    }
}

}  // namespace gavel::auction
