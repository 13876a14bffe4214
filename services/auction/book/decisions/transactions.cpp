#include "services/auction/book/decisions/transactions.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/base/json.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/live_engine.h"

// The part of AuctionBook that takes part in two-phase commit.
namespace gavel::auction {

std::set<std::string> added_participants(const AuctionBook& book) {
    std::set<std::string> names;
    const auto setting = book.settings().all().find(added_participants_setting);
    if (setting == book.settings().all().end()) return names;
    const nlohmann::json lists = try_parse_json(setting->second.value);
    if (!lists.is_object()) return names;
    for (const auto& of_coordinator : lists) {
        for (const auto& name : of_coordinator) {
            if (name.is_string()) names.insert(name.get<std::string>());
        }
    }
    return names;
}

bool lacks_votes(const AuctionBook& book, const Command& command) {
    if (!voted_kind(command.action) || command.rules_version < Command::rules_of_0_8) return false;
    return std::ranges::any_of(added_participants(book), [&command](const std::string& name) {
        return !command.ballot || std::ranges::count(command.ballot->participants, name) == 0;
    });
}

std::uint32_t edit_count(const Auction& lot) {
    const auto amendments = std::ranges::count_if(
        lot.corrections, [](const Correction& one) { return one.kind == CorrectionKind::amend; });
    return (lot.edits ? lot.edits->count : 0) + static_cast<std::uint32_t>(amendments);
}

namespace {

// Why the votes do not hold any more, as a text for operators; "" if they hold.
// REQUIRES: the command has a ballot
const char* obstacle_to_commit(const AuctionBook& book, const Command& command) {
    const Ballot& ballot = *command.ballot;
    // The first commit of a forgotten transaction may have taken effect.
    const bool may_be_forgotten = ballot.began_us <= book.transactions().forgotten_us() &&
                                  book.transactions().find(ballot.transaction) == nullptr;
    const bool is_late = book.time_us() > ballot.deadline_us;
    if (is_late || may_be_forgotten) return undecided_reason;
    const Auction* const lot = book.find(ballot.lot);
    if (lot != nullptr && edit_count(*lot) != ballot.edits) {
        return "the lot was edited after the vote";
    }
    return lacks_votes(book, command) ? "a participant was added after the vote" : "";
}

}  // namespace

std::optional<Outcome> AuctionBook::refusal_by_votes(const Command& command) const {
    if (command.ballot && *obstacle_to_commit(*this, command) != '\0') {
        return Outcome{.code = OutcomeCode::aborted};
    }
    if (lacks_votes(*this, command)) return Outcome{.code = OutcomeCode::needs_transaction};
    return std::nullopt;
}

// A repeated request must wait for the decision of its first transaction. Otherwise a participant
// could veto the repetition, and the client would take that for the result of both.
Outcome AuctionBook::decide(const BeginTransaction& begin, const Command&) {
    if (transactions_.has_begun_with_key_of(begin.ballot)) return {.code = OutcomeCode::aborted};
    if (transactions_.full()) return {.code = OutcomeCode::transactions_full};
    transactions_.begin(begin.ballot, last_index_);
    return {.code = OutcomeCode::prepared};
}

void AuctionBook::record_decision(const Command& command, const Applied& applied) {
    const Ballot& ballot = *command.ballot;
    const Outcome& outcome = applied.outcome;
    const auto* const entry = transactions_.find(ballot.transaction);
    if (entry != nullptr && !entry->is_begun()) return;
    const bool is_submitted_again = outcome.code == OutcomeCode::in_transaction ||
                                    outcome.code == OutcomeCode::key_on_disk ||
                                    outcome.code == OutcomeCode::ledger_on_disk;
    if (is_submitted_again) return;
    const Outcome own{last_index_, outcome.code, outcome.auction_id, outcome.status,
                      outcome.bid_count};
    const bool is_replay = outcome.index != last_index_;
    const bool changes_nothing = ballot.kind == Ballot::Kind::close && applied.events.empty();
    if (outcome.code == OutcomeCode::accepted && !changes_nothing && !is_replay) {
        return transactions_.record_commit(ballot, own, time_us_);
    }
    AbortTransaction abort{ballot.transaction, "", "", ballot.participants, ballot};
    if (outcome.code == OutcomeCode::aborted) abort.reason = obstacle_to_commit(*this, command);
    if (is_replay) abort.reason = repeated_key_reason;
    const bool is_refusal = abort.reason.empty();
    transactions_.record_abort(abort, is_refusal ? std::optional(own) : std::nullopt, last_index_,
                               time_us_);
}

// Decides the vote of the auction service. A prepared create reserves the auction's id. The auction
// exists only after the commit, and its duration starts then. A prepared close locks its auction.
Outcome AuctionBook::decide(const PrepareTransaction& prepare, const Command& command) {
    if (transactions_.full()) return {.code = OutcomeCode::transactions_full};
    const bool is_older = command.rules_version < Command::rules_with_records;
    if (is_older && prepare.began_us <= transactions_.forgotten_us()) {
        return {.code = OutcomeCode::aborted};  // if it was committed, nobody waits for this vote
    }
    Outcome outcome;
    std::string name;
    if (const auto* create = std::get_if<CreateAuction>(&prepare.action)) {
        // A lot of a sale is refused, because the sale could change before the commit, and a commit
        // must not fail.
        const auto refusal = create->sale_id != 0
                                 ? std::optional(OutcomeCode::breaks_sale)
                                 : refusal_of(*this, in_log_time(*create), command);
        outcome.code = refusal.value_or(OutcomeCode::prepared);
        if (!refusal) outcome.auction_id = next_id();
        name = create->name;
    } else {
        outcome = vote_to_close(std::get<CloseAuction>(prepare.action).auction_id);
        if (const Auction* auction = find(outcome.auction_id)) name = auction->name;
    }
    outcome.index = last_index_;
    // This refusal is not stored, because the coordinator repeats the prepare after the other
    // transaction has been decided.
    if (!is_older && outcome.code == OutcomeCode::in_transaction) return outcome;
    transactions_.take(command, outcome, time_us_, std::move(name));
    return outcome;
}

Outcome AuctionBook::vote_to_close(AuctionId id) {
    Auction* auction = auctions_.find_mutable(id);
    if (auction == nullptr) return not_found(id);
    if (is_locked(id)) return outcome_for(*auction, OutcomeCode::in_transaction);
    if (const auto refusal = refusal_to_close(*auction)) return outcome_for(*auction, *refusal);
    // The auction is over. This records its end if the expire command has not come yet.
    if (is_over(effective_status(*auction))) return decide(*auction, CloseAuction{id}, {});
    auctions_.unwatch(*auction);
    return outcome_for(*auction, OutcomeCode::prepared);
}

Outcome AuctionBook::decide(const CommitTransaction& commit, const Command&) {
    const auto* entry = transactions_.find(commit.transaction);
    if (entry == nullptr || entry->is_begun()) return {.code = OutcomeCode::not_prepared};
    const Command command = *entry->prepare;
    const auto& prepared = std::get<PrepareTransaction>(command.action);
    Outcome outcome;
    if (const auto* create = std::get_if<CreateAuction>(&prepared.action)) {
        outcome = make_auction(entry->vote.auction_id, in_log_time(*create));
    } else {
        // The auction was open when it was locked, so it is closed even if its time is over now.
        Auction& auction = *auctions_.find_mutable(entry->vote.auction_id);
        end_auction(auction, AuctionStatus::closed);
        outcome = outcome_for(auction, OutcomeCode::accepted);
    }
    outcome.index = last_index_;
    transactions_.commit(commit.transaction, outcome, time_us_);
    // The prepare has reserved the client's idempotency key, so the outcome for a key is stored
    // even if the table is full.
    const bool is_new = !outcomes_.find(command, time_us_);
    if (is_new && (command.idempotency || outcomes_.make_room(command, time_us_))) {
        outcomes_.remember(command, outcome, time_us_);
    }
    return outcome;
}

// Unlocks the auction, and ends it if its time is over, unless the house waits after a restore.
Outcome AuctionBook::decide(const AbortTransaction& abort, const Command&) {
    Outcome outcome{.code = OutcomeCode::aborted};
    outcome.index = last_index_;
    const auto* entry = transactions_.find(abort.transaction);
    if (entry != nullptr ? entry->is_begun() : static_cast<bool>(abort.ballot)) {
        transactions_.record_abort(abort, std::nullopt, last_index_, time_us_);
        return outcome;
    }
    if (entry == nullptr) {
        // The prepare may still arrive, and must then find the transaction aborted.
        transactions_.refuse(abort.transaction, outcome, time_us_);
        return outcome;
    }
    outcome.auction_id = entry->vote.auction_id;
    transactions_.abort(abort, outcome, time_us_);
    Auction* auction = auctions_.find_mutable(outcome.auction_id);
    if (auction == nullptr) return outcome;  // it was a create
    if (!restore_.is_waiting) open_if_due(*auction);
    if (!restore_.is_waiting && auction->time_is_over(time_us_)) {
        end_auction(*auction, AuctionStatus::ended);
    } else {
        watch(*auction);
    }
    return outcome;
}

Outcome AuctionBook::decide(const FinishTransaction& finish, const Command&) {
    transactions_.finish(finish, time_us_);
    return {};
}

}  // namespace gavel::auction
