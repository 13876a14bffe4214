// Runs seeds of the Raft simulation.

#include <cstdint>
#include <cstdio>

#include "tests/simulation/planted_mutant.h"
#include "tests/simulation/seed_runner.h"
#include "tests/simulation/simulation.h"

namespace {

using gavel::simulation::Simulation;
using gavel::simulation::Simulator;
using gavel::simulation::Statistics;

// Known bugs of Raft implementations.
constexpr const char* mutants[] = {
    "none",
    "term_and_vote_apart",       // the vote reaches the disk with the batch after its term's
    "vote_against_empty_log",    // after compaction a voter treats its log as empty
    "commit_of_earlier_term",    // a majority alone commits an entry of an earlier term
    "change_before_own_commit",  // membership changes before an entry of the own term commits
    "second_leader_accepted",    // a voter gives a second vote in a term, a follower follows both
    "truncate_on_match",         // an append that matches still drops the later entries
    "ack_before_fsync",          // entries are acknowledged before they are on disk
    "retry_failed_fsync",        // a failed fsync is retried, and its success is trusted
    "lease_read_after_pause",    // a leader answers reads by its own clock
    "retry_applied_twice",       // a retried operation takes effect again
    "vote_counted_by_message",   // a duplicated vote counts twice
    "commit_past_new_entries",   // a follower commits entries that the message did not confirm
    "read_before_own_commit",    // a new leader answers reads before its no-op is committed
    "deaf_leader_stays",         // a leader that receives nothing keeps sending heartbeats
};

void print(const Statistics& statistics) {
    const auto count = [](std::uint64_t value) { return static_cast<unsigned long long>(value); };
    std::printf(
        "events %llu\nsimulated_hours %.3f\nmessages %llu\nlost %llu\nduplicated %llu\n"
        "corrupted %llu\nelections_won %llu\nwrites %llu\nretries %llu\nreads %llu\n"
        "snapshots %llu\ninstalls %llu\nmembership_changes %llu\n",
        count(statistics.events), static_cast<double>(statistics.simulated_us) / 3.6e9,
        count(statistics.messages), count(statistics.lost), count(statistics.duplicated),
        count(statistics.corrupted), count(statistics.elections_won), count(statistics.writes),
        count(statistics.retries), count(statistics.reads), count(statistics.snapshots),
        count(statistics.installs), count(statistics.changes));
    for (const auto& [kind, times] : statistics.faults) {
        std::printf("fault %s: %llu\n", kind.c_str(), count(times));
    }
}

}  // namespace

int main(int count, char** arguments) {
    Statistics sum;
    Simulator simulator;
    simulator.command = "scripts/simulate";
    for (const char* const name : mutants) simulator.mutants.push_back({name});
    simulator.run = [&sum](std::uint64_t seed, std::size_t mutant, bool trace) {
        gavel::planted_mutant = mutants[mutant];
        Simulation simulation(seed, trace);
        auto failure = simulation.run();
        sum.add(simulation.statistics());
        return failure;
    };
    simulator.print_statistics = [&sum] { print(sum); };
    return run_seeds(simulator, count, arguments);
}
