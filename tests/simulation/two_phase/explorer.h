#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "consensus/two_phase_commit/coordinator.h"
#include "services/auction/book/auction_book.h"
#include "tests/simulation/two_phase/state_set.h"

namespace gavel::two_phase::simulation {

// An installation that is small enough to visit all of its states.
struct Scenario {
    std::string name;
    std::size_t participants = 3;  // with the record owner
    std::size_t coordinators = 1;
    bool creates = false;      // otherwise each request closes the same auction
    bool one_key = false;      // all requests have the same idempotency key
    std::size_t requests = 1;  // each at the next coordinator
    std::uint32_t max_crashes = 2;
    enum class Vote : std::uint8_t {
        memory,  // one durable round
        begin,   // the last participant is an added one
    };
    Vote vote = Vote::memory;
    bool edits = false;  // somebody may edit the auction once
    // The requests are tries of one request, so none may commit after a veto of another.
    bool are_tries = false;

    static std::vector<Scenario> all();
};

// Gives each different value a small number.
template <class Value>
class Numbered {
  public:
    std::uint32_t number_of(const Value& value) {
        const auto [entry, is_new] =
            numbers_.try_emplace(value, static_cast<std::uint32_t>(values_.size()));
        if (is_new) values_.push_back(&entry->first);
        return entry->second;
    }
    const Value& at(std::uint32_t number) const { return *values_.at(number); }
    std::size_t size() const { return values_.size(); }

  private:
    std::map<Value, std::uint32_t> numbers_;
    std::vector<const Value*> values_;
};

// Visits all states that a scenario can reach, breadth first, so it finds the shortest way to a
// failure.
//
// It uses the production Coordinator, and a production AuctionBook with the records. Each message
// may arrive at any later time, in any order, several times, or never. A coordinator may crash
// between any two steps. The book never crashes, because its log is replicated. The other
// participants have no state, and may vote either way.
//
// From each state it also checks progress: if all coordinators fail, no transaction may be pending
// after its deadline. If one runs and messages arrive, all participants must acknowledge every
// commit, and an added participant every abort of which it may have heard.
class Explorer {
  public:
    struct Result {
        std::uint64_t states = 0;
        std::uint64_t steps = 0;            // from one state to another
        std::optional<std::string> broken;  // the broken rule and the steps to it
    };

    Explorer(const Scenario& scenario, std::uint64_t max_states);

    Result run();

  private:
    static constexpr std::size_t max_coordinators = 2;
    static constexpr std::size_t packet_words = 2;
    using Number = std::uint32_t;

    // A message, or a result for a client. Once sent, it exists forever.
    struct Packet {
        enum class Kind : std::uint8_t { message, result };
        Kind kind = Kind::message;
        Message message;
        two_phase::Result result;
        auto operator<=>(const Packet&) const = default;
    };
    // Two books with equal summaries behave equally.
    struct Book {
        std::string summary;
        std::shared_ptr<const std::string> bytes;
        bool operator<(const Book& other) const { return summary < other.summary; }
    };
    // The state of the whole installation, by the numbers of its parts.
    struct State {
        Number book = 0;
        std::array<Number, max_coordinators> coordinators{};
        std::uint8_t begun = 0;  // one bit for each request
        std::uint8_t time = 0;   // incremented when all deadlines pass
        std::uint8_t crashes = 0;
        // For each request, the record owner's first vote: 0, or 1 + 2 * time + number of edits.
        std::array<std::uint8_t, max_coordinators> ballots{};
        std::array<std::uint64_t, packet_words> sent{};

        StateSet::Hash hash() const;
        bool has(std::size_t packet) const { return (sent[packet / 64] >> (packet % 64) & 1) != 0; }
    };
    enum class Action : std::uint8_t {
        begin,        // a client's request reaches its coordinator
        deliver,      // a message arrives; a participant votes to commit
        refuse,       // a vote_request arrives; the participant votes to abort
        lose,         // the coordinator gets no answer to its message
        tick,         // of a coordinator
        crash,        // of a coordinator
        take_over,    // a coordinator completes unacknowledged commits
        expire,       // the owner of the log aborts overdue transactions
        time_passes,  // all deadlines pass
        edit,         // of the auction
    };
    struct Event {
        Action action = Action::begin;
        std::uint8_t actor = 0;  // the coordinator, or the request
        std::uint16_t packet = 0;
    };
    // The next state of a coordinator or the book, and its messages. Computed once for each input.
    struct Step {
        Number node = 0;
        std::vector<std::uint16_t> sent;
    };
    // The input of a step as one number. `book` is 0 if the step does not depend on it; for a step
    // of the book it is the ballot.
    static std::uint64_t key_of(const Event& event, Number node, std::uint8_t time, Number book);

    std::vector<Event> events_of(const State& state) const;
    void apply(const Event& event, State& state);
    const Step& coordinator_step(const Event& event, Number node, const State& state);
    const Step& book_step(const Event& event, Number node, std::uint8_t time, std::uint8_t ballot);
    const Step& participant_step(const Event& event);
    static Message finish(auction::AuctionBook& book, const Message& message, std::uint8_t time);
    Message ask_with_ballot(auction::AuctionBook& book, const Message& message, std::uint8_t time,
                            std::uint8_t ballot) const;
    bool is_edited(const State& state) const;
    Number number_of(const auction::AuctionBook& book);
    std::uint16_t number_of(Packet packet);
    Transaction transaction_of(std::size_t request) const;
    std::size_t coordinator_of(std::size_t request) const {
        return request % scenario_.coordinators;
    }

    std::optional<std::string> broken_rule(const State& state) const;
    std::optional<std::string> broken_progress(State state);
    std::string steps_to(std::uint32_t state, const std::string& broken) const;
    std::string describe(const Event& event) const;

    const Scenario scenario_;
    const std::uint64_t max_states_;
    std::vector<std::string> participants_;
    std::set<std::string> added_;
    auction::AuctionId auction_ = 0;  // the one to close

    Numbered<Book> books_;
    Numbered<Coordinator> coordinators_;
    Numbered<Packet> packets_;
    std::unordered_map<std::uint64_t, Step> steps_;  // by key_of()

    StateSet visited_;
    StateSet checked_progress_;  // of these books and times
    struct Origin {
        std::uint32_t state = 0;
        Event event;
    };
    std::vector<Origin> origins_;
};

}  // namespace gavel::two_phase::simulation
