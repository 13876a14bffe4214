#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace gavel::two_phase {

// A change that happens at all participants or at none.
struct Transaction {
    std::string id;  // unique among all coordinators
    // The first one owns the record of the transaction: PENDING, then COMMIT or ABORT.
    std::vector<std::string> participants;
    // Those of them that keep state of their own. They are asked after the record owner has voted
    // to commit, and must acknowledge an abort too.
    std::set<std::string> added = {};

    auto operator<=>(const Transaction&) const = default;
};

enum class MessageType : std::uint8_t {
    // From the coordinator:
    vote_request,
    // From a participant, the answer to a vote_request:
    vote_commit,
    vote_abort,
    // From the coordinator. The record owner changes the record to COMMIT or ABORT. It answers a
    // global_commit with global_abort when the record has ABORT already.
    global_commit,
    global_abort,
    acknowledgement,  // from a participant, the answer to a decision
    finished,         // from the coordinator to the record owner: all have acknowledged
    count_,
};

constexpr const char* name_of(MessageType type) {
    constexpr const char* names[] = {
        "vote_request", "vote_commit",     "vote_abort", "global_commit",
        "global_abort", "acknowledgement", "finished",
    };
    return names[static_cast<int>(type)];
}

// One message between a coordinator and a participant.
struct Message {
    MessageType type = MessageType::vote_request;
    std::string from;
    std::string to;
    std::string id;      // of the transaction
    std::string reason;  // vote_abort and global_abort: a text for people
    // global_abort: the participant that voted to abort; "": a vote is missing
    std::string refused_by;
    // vote_request: all participants. global_abort: those that voted to commit. finished: those
    // that have acknowledged.
    std::set<std::string> names;

    auto operator<=>(const Message&) const = default;
};

struct CoordinatorConfig {
    std::string name = "coordinator";
    std::int64_t vote_time_us = 2'000'000;
    // A commit without an answer is repeated for this time.
    std::int64_t commit_time_us = 5'000'000;

    auto operator<=>(const CoordinatorConfig&) const = default;
};

// The outcome of a transaction for its client.
struct Result {
    enum class Kind : std::uint8_t {
        committed,
        refused,   // the participant in `names` voted to abort
        missing,   // the participants in `names` did not vote in time; nothing was changed
        too_late,  // the commit arrived after the deadline of the record; nothing was changed
        unknown,   // the record owner did not answer: the transaction may be committed
    };
    std::string id;
    Kind kind = Kind::committed;
    std::set<std::string> names;

    auto operator<=>(const Result&) const = default;
};

// The rules of a coordinator (docs/contributors/consensus.md). A value without I/O, clock and
// threads; its state may be lost in a crash. After each call the caller sends the messages of
// take_output().
//
// The caller passes the time in microseconds. No guarantee depends on it.
class Coordinator {
  public:
    struct Output {
        std::vector<Message> messages;
        std::vector<Message> handovers;  // from the voting to the decision phase, only for the log
        std::vector<Result> results;

        bool empty() const { return messages.empty() && handovers.empty() && results.empty(); }
    };

    explicit Coordinator(const CoordinatorConfig& config) : config_(config) {}

    // Asks all participants for their votes. REQUIRES: the id is new.
    void begin(const Transaction& transaction, std::int64_t now_us);
    // Handles an answer of a participant.
    void step(const Message& message);
    // This message, or its answer, was lost.
    void unanswered(const Message& message);
    void tick(std::int64_t now_us);
    // Completes a decided transaction of another coordinator, which may have failed. `decision` is
    // global_commit or global_abort.
    void take_over(const Transaction& transaction,
                   MessageType decision = MessageType::global_commit);

    Output take_output();

    // Compares everything that later steps depend on. REQUIRES: the output of both was taken.
    std::strong_ordering operator<=>(const Coordinator& other) const {
        return std::tie(config_, open_) <=> std::tie(other.config_, other.open_);
    }
    bool operator==(const Coordinator& other) const { return (*this <=> other) == 0; }

  private:
    enum class Phase : std::uint8_t {
        voting,
        committing,  // the record owner has not answered the commit yet
        completing,  // committed; the other participants have not all acknowledged yet
        aborting,    // the record owner and the added participants have not all acknowledged yet
    };
    struct Open {
        Transaction transaction;
        Phase phase = Phase::voting;
        std::int64_t deadline_us = 0;  // of the phase; the last two have none
        std::set<std::string> agreed;  // the participants that voted to commit
        bool sends_again = false;      // the next tick sends the commit again
        std::set<std::string> acknowledged;

        const std::string& record_owner() const { return transaction.participants.front(); }
        bool is_unanimous() const;
        bool is_decided() const { return phase == Phase::completing || phase == Phase::aborting; }
        bool must_acknowledge(const std::string& name) const {
            return phase == Phase::completing || name == record_owner() ||
                   transaction.added.contains(name);
        }
        bool was_asked(const std::string& name) const {
            return !transaction.added.contains(name) || agreed.contains(record_owner());
        }
        auto operator<=>(const Open&) const = default;
    };
    using Opens = std::map<std::string, Open>;

    Message message(MessageType type, const Open& open, const std::string& to) const;
    void ask_for_votes(const Open& open, bool of_added);
    void commit(Open& open);
    void abort(Opens::iterator open, Result::Kind kind, std::set<std::string> names,
               const std::string& reason);
    void complete(Open& open);
    void finish_if_acknowledged(Opens::iterator open);

    CoordinatorConfig config_;
    Opens open_;  // by id
    std::int64_t now_us_ = 0;
    Output out_;
};

}  // namespace gavel::two_phase
