#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace gavel::two_phase {

// Shares the 16 connections to each added participant among votes, decisions and one probe.
//
// A transaction waits here before it begins, so the time in this queue counts neither against its
// deadline nor against a participant. Votes and decisions each leave some connections to the other
// kind, so that neither can hold up the other. Not thread-safe.
class ConnectionQueue {
  public:
    // Occupies a connection for as long as a copy of it exists.
    using Turn = std::shared_ptr<const void>;
    using Start = std::function<void(Turn)>;

    static constexpr std::size_t max_connections = 15;  // without that of the probe
    static constexpr std::size_t max_votes = 12;
    static constexpr std::size_t max_decisions = 8;
    // With the usual vote time, the client gets a response before a gateway abandons its try.
    static constexpr std::int64_t max_wait_us = 1'500'000;
    static constexpr std::size_t max_waiting_decisions = 10'000;  // for each participant

    // The turn is for a connection to every participant. It is null after a wait of max_wait_us.
    void add_transaction(Start start, std::int64_t now_us);
    // Repetitions wait behind the decisions that are sent for the first time. A decision that is
    // waiting already is not added again. Returns false if there is no room.
    bool add_decision(const std::string& participant, const std::string& transaction,
                      bool is_repetition, Start start);
    // Calls one Start that need not wait any longer. Returns false if there is none.
    bool start_next(std::int64_t now_us);

    std::size_t waiting_transactions() const { return transactions_.size(); }
    // Of the participant that has the most.
    std::size_t waiting_repetitions() const;

  private:
    class Turns {
      public:
        Turn take() const { return std::make_shared<Turn>(origin_); }
        std::size_t taken() const { return static_cast<std::size_t>(origin_.use_count() - 1); }

      private:
        Turn origin_ = std::make_shared<bool>();
    };
    struct Transaction {
        Start start;
        std::int64_t since_us = 0;
    };
    struct Decision {
        Start start;
        std::string transaction;
    };
    struct Decisions {
        std::deque<Decision> first;
        std::deque<Decision> repeated;
        std::set<std::string> transactions;  // of both
        Turns turns;
    };

    bool start_transaction(std::int64_t now_us);
    bool start_decision(Decisions& decisions);
    bool has_free_connection(const Decisions& decisions) const {
        return votes_.taken() + decisions.turns.taken() < max_connections;
    }

    std::deque<Transaction> transactions_;
    Turns votes_;
    std::map<std::string, Decisions> decisions_;  // by participant
};

}  // namespace gavel::two_phase
