#include "consensus/two_phase_commit/coordinator.h"

#include <utility>

namespace gavel::two_phase {

Message Coordinator::message(MessageType type, const Open& open, const std::string& to) const {
    Message message;
    message.type = type;
    message.from = config_.name;
    message.to = to;
    message.id = open.transaction.id;
    return message;
}

// ---- voting ------------------------------------------------------------------------------------

void Coordinator::begin(const Transaction& transaction, std::int64_t now_us) {
    now_us_ = now_us;
    Open open;
    open.transaction = transaction;
    open.deadline_us = now_us + config_.vote_time_us;
    ask_for_votes(open, false);
    open_.emplace(transaction.id, std::move(open));
}

void Coordinator::ask_for_votes(const Open& open, bool of_added) {
    const Transaction& transaction = open.transaction;
    for (const auto& participant : transaction.participants) {
        if (transaction.added.contains(participant) != of_added) continue;
        Message request = message(MessageType::vote_request, open, participant);
        request.names.insert(transaction.participants.begin(), transaction.participants.end());
        out_.messages.push_back(std::move(request));
    }
}

bool Coordinator::Open::is_unanimous() const {
    return agreed.size() == transaction.participants.size();
}

void Coordinator::step(const Message& answer) {
    const auto found = open_.find(answer.id);
    if (found == open_.end()) return;
    Open& open = found->second;
    const bool is_record_owner = answer.from == open.record_owner();
    switch (answer.type) {
        case MessageType::vote_commit:
            if (open.phase != Phase::voting) return;
            if (open.agreed.insert(answer.from).second && is_record_owner &&
                !open.transaction.added.empty()) {
                open.deadline_us = now_us_ + config_.vote_time_us;
                ask_for_votes(open, true);
            }
            if (open.is_unanimous()) commit(open);
            break;
        case MessageType::vote_abort:
            if (open.phase != Phase::voting) return;
            open.agreed.erase(answer.from);
            abort(found, Result::Kind::refused, {answer.from}, answer.reason);
            break;
        case MessageType::acknowledgement:
            if (open.phase == Phase::committing && is_record_owner) {
                out_.results.push_back({answer.id, Result::Kind::committed, {}});
                complete(open);
            }
            if (!open.is_decided()) return;
            open.acknowledged.insert(answer.from);
            finish_if_acknowledged(found);
            break;
        case MessageType::global_abort:
            if (open.phase != Phase::committing || !is_record_owner) return;
            abort(found, Result::Kind::too_late, {}, "");
            break;
        default: break;
    }
}

void Coordinator::unanswered(const Message& sent) {
    const auto found = open_.find(sent.id);
    if (found == open_.end()) return;
    Open& open = found->second;
    if (sent.type == MessageType::vote_request && open.phase == Phase::voting) {
        if (open.agreed.count(sent.to) > 0) return;
        abort(found, Result::Kind::missing, {sent.to}, sent.to + " did not vote");
    } else if (sent.type == MessageType::global_commit && open.phase == Phase::committing) {
        open.sends_again = true;
    } else if (sent.type != MessageType::vote_request && open.is_decided()) {
        // A coordinator that takes it over sends the decision again.
        if (open.must_acknowledge(sent.to)) open_.erase(found);
    }
}

void Coordinator::tick(std::int64_t now_us) {
    now_us_ = now_us;
    for (auto next = open_.begin(); next != open_.end();) {
        const auto current = next++;
        Open& open = current->second;
        if (open.is_decided()) continue;
        const bool is_over = now_us >= open.deadline_us;
        if (open.phase == Phase::committing) {
            if (is_over) {
                out_.results.push_back({current->first, Result::Kind::unknown, {}});
                open_.erase(current);
            } else if (std::exchange(open.sends_again, false)) {
                out_.messages.push_back(
                    message(MessageType::global_commit, open, open.record_owner()));
            }
            continue;
        }
        if (!is_over) continue;
        std::set<std::string> missing;
        std::string names;
        for (const auto& participant : open.transaction.participants) {
            if (open.agreed.count(participant) > 0 || !open.was_asked(participant)) continue;
            missing.insert(participant);
            names += (names.empty() ? "" : ", ") + participant;
        }
        abort(current, Result::Kind::missing, std::move(missing), names + " did not vote in time");
    }
}

// ---- deciding ----------------------------------------------------------------------------------

void Coordinator::commit(Open& open) {
    open.phase = Phase::committing;
    open.deadline_us = now_us_ + config_.commit_time_us;
    out_.handovers.push_back(message(MessageType::global_commit, open, config_.name));
    out_.messages.push_back(message(MessageType::global_commit, open, open.record_owner()));
}

// Only this coordinator could commit the transaction, so the client gets the result at once. A lost
// abort is repeated only for added participants: the record has a deadline.
void Coordinator::abort(Opens::iterator found, Result::Kind kind, std::set<std::string> names,
                        const std::string& reason) {
    Open& open = found->second;
    out_.handovers.push_back(message(MessageType::global_abort, open, config_.name));
    for (const auto& participant : open.transaction.participants) {
        const bool has_aborted =
            (kind == Result::Kind::refused && names.count(participant) > 0) ||
            (kind == Result::Kind::too_late && participant == open.record_owner());
        if (open.transaction.added.contains(participant) ? !open.was_asked(participant)
                                                         : has_aborted)
            continue;
        Message abort = message(MessageType::global_abort, open, participant);
        abort.reason = reason;
        if (kind == Result::Kind::refused) abort.refused_by = *names.begin();
        abort.names = open.agreed;
        out_.messages.push_back(std::move(abort));
    }
    out_.results.push_back({found->first, kind, std::move(names)});
    if (open.transaction.added.empty() || !open.agreed.contains(open.record_owner())) {
        open_.erase(found);
        return;
    }
    open.phase = Phase::aborting;
    if (kind == Result::Kind::too_late) open.acknowledged.insert(open.record_owner());
}

// ---- completing --------------------------------------------------------------------------------

void Coordinator::take_over(const Transaction& transaction, MessageType decision) {
    const auto [open, is_new] = open_.try_emplace(transaction.id);
    if (!is_new) return;
    open->second.transaction = transaction;
    open->second.acknowledged.insert(open->second.record_owner());
    if (decision == MessageType::global_commit) {
        complete(open->second);
    } else {
        open->second.phase = Phase::aborting;
        for (const auto& participant : transaction.added) {
            out_.messages.push_back(message(decision, open->second, participant));
        }
    }
    finish_if_acknowledged(open);
}

void Coordinator::complete(Open& open) {
    open.phase = Phase::completing;
    for (const auto& participant : open.transaction.participants) {
        if (participant == open.record_owner()) continue;
        out_.messages.push_back(message(MessageType::global_commit, open, participant));
    }
}

void Coordinator::finish_if_acknowledged(Opens::iterator found) {
    Open& open = found->second;
    for (const auto& participant : open.transaction.participants) {
        if (open.must_acknowledge(participant) && !open.acknowledged.contains(participant)) return;
    }
    Message finished = message(MessageType::finished, open, open.record_owner());
    finished.names = open.acknowledged;
    out_.messages.push_back(std::move(finished));
    open_.erase(found);
}

Coordinator::Output Coordinator::take_output() {
    return std::exchange(out_, {});
}

}  // namespace gavel::two_phase
