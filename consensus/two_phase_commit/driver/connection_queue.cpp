#include "consensus/two_phase_commit/driver/connection_queue.h"

#include <algorithm>
#include <utility>

namespace gavel::two_phase {

void ConnectionQueue::add_transaction(Start start, std::int64_t now_us) {
    transactions_.push_back({std::move(start), now_us});
}

bool ConnectionQueue::add_decision(const std::string& participant, const std::string& transaction,
                                   bool is_repetition, Start start) {
    Decisions& decisions = decisions_[participant];
    if (decisions.transactions.contains(transaction)) return true;
    if (decisions.transactions.size() >= max_waiting_decisions) return false;
    decisions.transactions.insert(transaction);
    (is_repetition ? decisions.repeated : decisions.first)
        .push_back({std::move(start), transaction});
    return true;
}

bool ConnectionQueue::start_next(std::int64_t now_us) {
    if (start_transaction(now_us)) return true;
    for (auto& [participant, decisions] : decisions_) {
        if (start_decision(decisions)) return true;
    }
    return false;
}

bool ConnectionQueue::start_transaction(std::int64_t now_us) {
    if (transactions_.empty()) return false;
    const auto is_free = [this](const auto& entry) { return has_free_connection(entry.second); };
    const bool has_turn = votes_.taken() < max_votes && std::ranges::all_of(decisions_, is_free);
    if (!has_turn && now_us - transactions_.front().since_us < max_wait_us) return false;
    const Start start = std::move(transactions_.front().start);
    transactions_.pop_front();
    start(has_turn ? votes_.take() : nullptr);
    return true;
}

bool ConnectionQueue::start_decision(Decisions& decisions) {
    auto& waiting = decisions.first.empty() ? decisions.repeated : decisions.first;
    const bool has_turn = decisions.turns.taken() < max_decisions && has_free_connection(decisions);
    if (waiting.empty() || !has_turn) return false;
    const Decision decision = std::move(waiting.front());
    waiting.pop_front();
    decisions.transactions.erase(decision.transaction);
    decision.start(decisions.turns.take());
    return true;
}

std::size_t ConnectionQueue::waiting_repetitions() const {
    std::size_t most = 0;
    for (const auto& [participant, decisions] : decisions_) {
        most = std::max(most, decisions.repeated.size());
    }
    return most;
}

}  // namespace gavel::two_phase
