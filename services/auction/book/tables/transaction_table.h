#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"

namespace gavel::auction {

// Reasons for an abort.
inline constexpr const char* undecided_reason = "it was not decided in time";
inline constexpr const char* repeated_key_reason = "an earlier request had the same key";

// The transactions of two-phase commit that this auction service takes part in. A decision is
// remembered for a day of log time, so that a repeated command has its first outcome and no second
// effect. At most limits::max_decided_transactions committed ones, and as many aborted ones, are
// remembered: a decision always has room. Within that number, a decision is kept until the added
// participants have acknowledged it. Part of the book. Not thread-safe.
//
// A transaction is pending here if it is *begun* (BeginTransaction) or *prepared*
// (PrepareTransaction). Any other one enters the table with its decision.
class TransactionTable {
  public:
    enum class State : std::uint8_t {
        prepared,   // in JSON: PENDING
        committed,  // COMMIT
        aborted,    // ABORT
    };

    // For operators; no rule depends on it. Empty before version 6 of the rules.
    struct Details {
        bool creates = false;  // it creates an auction
        bool edits = false;    // it edits one; if neither, it closes one
        std::string name;      // of the auction
        std::vector<std::string> participants;
        std::vector<std::string> agreed;        // when aborted
        std::string refused_by;                 // likewise
        std::string reason;                     // likewise
        std::vector<std::string> acknowledged;  // when finished
        std::int64_t finished_us = 0;  // log time; 0: not all participants have acknowledged
    };

    struct Entry {
        State state = State::prepared;
        std::int64_t began_us = 0;      // log time; before version 6 the coordinator's time
        std::uint64_t fingerprint = 0;  // of the prepared action; 0: there was no prepare
        Outcome vote;                   // of its prepare
        Outcome decided;                // of its commit or abort
        std::int64_t decided_us = 0;    // log time; 0: not yet
        std::int64_t deadline_us = 0;   // log time; without a decision, it is aborted then
        std::optional<Command> prepare = std::nullopt;  // while it is prepared
        Details details = {};
        // The deadline that snapshots keep after the decision. It is 0 for a prepare before
        // rules_with_kept_deadlines, since a replica that began with a snapshot may not know it.
        std::int64_t kept_deadline_us = 0;
        bool has_added_participants = false;  // it was begun
        std::uint64_t key_hash = 0;           // while it is begun; see Ballot

        bool is_begun() const { return state == State::prepared && !prepare; }
        // Participants must acknowledge the decision.
        bool needs_finish() const { return state == State::committed || has_added_participants; }
    };

    // The pending record of a transaction that the entry with this index begins.
    static Entry entry_of(const Ballot& ballot, std::uint64_t index);

    // The first outcome of a vote, commit or abort. `contradicts` when the transaction was
    // decided otherwise or has another action; `aborted` for a prepare after its abort. Nothing
    // when the command is new, and for all other commands.
    std::optional<Outcome> first_outcome(const Command& command) const;

    // There are limits::max_prepared_transactions pending ones.
    bool full() const;
    // A transaction that began at this time or earlier may have been forgotten.
    std::int64_t forgotten_us() const { return forgotten_us_; }
    const Entry* find(const std::string& transaction) const;
    const std::unordered_map<std::string, Entry>& entries() const { return entries_; }
    // Ordered by id.
    const std::set<std::string>& prepared() const { return prepared_; }
    // The transaction that locks this auction; null when there is none.
    const std::string* locks(AuctionId id) const;
    // The prepared transaction with the command's idempotency key; null when there is none.
    const std::string* holds_key_of(const Command& command) const;
    // A hash of the command's idempotency key or session key; 0 if it has none.
    static std::uint64_t key_hash(const Command& command);
    // Another transaction with the ballot's key is begun.
    bool has_begun_with_key_of(const Ballot& ballot) const;
    // A prepared transaction has reserved this id for an auction.
    bool creates(AuctionId id) const { return creating_.count(id) > 0; }
    // The next deadline of a pending transaction, and the transactions whose deadline has passed.
    std::optional<std::int64_t> next_deadline_us() const;
    std::vector<std::string> overdue(std::int64_t now_us, std::size_t max_count) const;

    using Listed = std::pair<std::string, const Entry*>;
    // The transactions that began before this entry of the log, the newest first.
    std::vector<Listed> newest(std::uint64_t before_index, std::size_t max_count) const;
    // Likewise, but only the decided ones that still need a finish.
    std::vector<Listed> unfinished(std::size_t max_count, std::uint64_t before_index = ~0ULL) const;
    // True if a transaction with added participants about the ballot's lot began after this entry,
    // and was aborted. A new lot is recognised by its name.
    bool has_abort_since(std::uint64_t index, const Ballot& ballot) const;

    // REQUIRES: it is not known, and not full().
    void begin(const Ballot& ballot, std::uint64_t index);
    // REQUIRES for both: it is begun, or not known; in that case the abort has a ballot.
    void record_commit(const Ballot& ballot, const Outcome& decided, std::int64_t now_us);
    // `refusal` is the outcome with which the book has refused the action.
    void record_abort(const AbortTransaction& abort, const std::optional<Outcome>& refusal,
                      std::uint64_t index, std::int64_t now_us);

    // Adds the transaction of a PrepareTransaction. With the vote `prepared` it waits for its
    // decision; with any other it is aborted. REQUIRES: it is not known, and not full().
    void take(const Command& command, const Outcome& vote, std::int64_t now_us, std::string name);
    // Adds an aborted transaction that was never prepared. REQUIRES: it is not known.
    void refuse(const std::string& transaction, const Outcome& aborted, std::int64_t now_us);
    // REQUIRES: it is prepared.
    void commit(const std::string& transaction, const Outcome& decided, std::int64_t now_us);
    void abort(const AbortTransaction& abort, const Outcome& decided, std::int64_t now_us);
    // Changes nothing unless the transaction is among the unfinished() ones.
    void finish(const FinishTransaction& finish, std::int64_t now_us);
    // Forgets decisions older than limits::transaction_keep_us.
    void evict(std::int64_t now_us);

    void write(Encoder& out) const;
    // `now_us` is log time. REQUIRES: the table is empty.
    void read(Decoder& in, std::int64_t now_us);

  private:
    std::optional<Outcome> first_vote(const Command& command, const std::string& transaction) const;
    std::optional<Outcome> first_decision(const std::string& transaction, State state) const;
    Entry& insert_begun(const std::string& transaction, Entry entry);
    Entry& insert(const std::string& transaction, Entry entry);
    Entry& decide(const std::string& transaction, State state, const Outcome& decided,
                  std::int64_t now_us);
    void remember(const std::string& transaction, const Entry& entry);
    void forget_oldest(std::deque<std::string>& decided);
    void read_prepared(Decoder& in, std::int64_t now_us);

    std::unordered_map<std::string, Entry> entries_;
    // By the entry of the log that began them; only those with participants.
    std::map<std::uint64_t, std::string> listed_;
    std::set<std::uint64_t> unfinished_;  // likewise
    std::set<std::string> begun_;
    std::set<std::string> prepared_;
    std::set<std::pair<std::int64_t, std::string>> deadlines_;  // of both
    // Of the prepared ones.
    std::unordered_map<AuctionId, std::string> locked_;
    std::unordered_set<AuctionId> creating_;
    std::unordered_map<std::string, std::string> keys_;
    // The oldest first.
    std::deque<std::string> committed_;
    std::deque<std::string> aborted_;
    std::int64_t forgotten_us_ = 0;
};

}  // namespace gavel::auction
