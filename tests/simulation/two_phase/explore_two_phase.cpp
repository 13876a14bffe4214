// Visits every state of small installations with two-phase commit. Prints the number of states, or
// the broken rule and the steps that lead to it.

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>

#include "tests/simulation/planted_mutant.h"
#include "tests/simulation/two_phase/explorer.h"

namespace {

using gavel::two_phase::simulation::Explorer;
using gavel::two_phase::simulation::Scenario;

constexpr std::uint64_t max_states = 30'000'000;

// Known bugs of two-phase commit, in the rules of the coordinator or in the auction book.
constexpr const char* known_bugs[] = {
    "commit_before_durable",      // global_commit is sent before the record has COMMIT
    "finished_too_early",         // finished when the first participant has acknowledged
    "commit_by_majority",         // a majority of votes is enough
    "unreachable_dropped",        // after the deadline, the participants that voted decide
    "vote_counted_by_message",    // a duplicated vote counts twice
    "unknown_reported_as_abort",  // the client gets an abort for a commit without answer
    "lock_outlives_deadline",     // a transaction without a decision is never aborted
    "key_is_free_until_commit",   // a key may be used twice while its transaction is undecided
    "commit_after_deadline",      // a commit without a prepare is never too late
    "commit_after_edit",          // the votes still count after an edit of the auction
    "replay_is_commit",           // the second transaction with one key is committed too
    "added_is_asked_first",       // an added participant is asked before the log has PENDING
    "abort_is_sent_once",         // nobody repeats an abort for an added participant
};

// Explores the scenarios whose names contain the text.
int explore(const std::string& text) {
    for (const auto& scenario : Scenario::all()) {
        if (scenario.name.find(text) == std::string::npos) continue;
        const auto begin = std::chrono::steady_clock::now();
        const auto result = Explorer(scenario, max_states).run();
        if (result.broken) {
            std::printf("FAILED %s: %s", scenario.name.c_str(), result.broken->c_str());
            return 1;
        }
        const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - begin;
        std::printf("%s: %llu states by %llu steps, %.1f s\n", scenario.name.c_str(),
                    static_cast<unsigned long long>(result.states),
                    static_cast<unsigned long long>(result.steps), seconds.count());
        std::fflush(stdout);
    }
    return 0;
}

int find_known_bugs() {
    bool all = true;
    for (const char* const bug : known_bugs) {
        gavel::planted_mutant = bug;
        std::string how;
        for (const auto& scenario : Scenario::all()) {
            const auto result = Explorer(scenario, max_states).run();
            if (!result.broken) continue;
            how = "found after " + std::to_string(result.states) +
                  " states: " + result.broken->substr(0, result.broken->find('\n'));
            break;
        }
        std::printf("%-32s %s\n", bug, how.empty() ? "NOT FOUND" : how.c_str());
        std::fflush(stdout);
        all = all && !how.empty();
    }
    return all ? 0 : 1;
}

}  // namespace

int main(int count, char** arguments) {
    if (count == 1) return explore("");
    if (count == 3 && std::string(arguments[1]) == "--only") return explore(arguments[2]);
    if (count == 2 && std::string(arguments[1]) == "--mutants") return find_known_bugs();
    std::fprintf(
        stderr,
        "explore_two_phase             visits every state\n"
        "explore_two_phase --only TEXT the same for the scenarios with TEXT in their names\n"
        "explore_two_phase --mutants   plants each known bug: all must be found\n");
    return 2;
}
