#include "services/auction/book/keys/first_outcomes.h"

#include <utility>

namespace gavel::auction {

std::optional<Outcome> FirstOutcomes::find(const Command& command, std::int64_t now_us) const {
    if (!command.idempotency && !command.session) return std::nullopt;
    auto stored =
        command.idempotency ? find(*command.idempotency, now_us) : sessions.find(*command.session);
    if (!stored) return std::nullopt;
    return restored_outcome(*std::move(stored), command.action);
}

std::optional<Outcome> FirstOutcomes::find(const IdempotencyKey& key, std::int64_t now_us) const {
    if (auto first = keys.find(key, now_us)) return first;
    return older_keys.size() == 0 ? std::nullopt : older_keys.find(key);
}

bool FirstOutcomes::make_room(const Command& command, std::int64_t now_us) {
    if (!command.idempotency)
        return !command.session || sessions.make_room(*command.session, now_us);
    return command.rules_version >= Command::rules_with_packing ? !keys.full() : !older_keys.full();
}

void FirstOutcomes::remember(const Command& command, const Outcome& outcome, std::int64_t now_us) {
    if (command.session) sessions.remember(*command.session, outcome);
    if (!command.idempotency) return;
    if (command.rules_version >= Command::rules_with_packing) {
        keys.remember(*command.idempotency, outcome, now_us);
    } else {
        older_keys.remember(*command.idempotency, outcome, now_us);
    }
}

void FirstOutcomes::evict(std::int64_t now_us) {
    keys.evict(now_us);
    older_keys.evict(now_us);
}

}  // namespace gavel::auction
