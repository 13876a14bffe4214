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

}  // namespace

int main(int count, char** arguments) {
    if (count == 1) return explore("");
    if (count == 3 && std::string(arguments[1]) == "--only") return explore(arguments[2]);
    if (count == 3 && std::string(arguments[1]) == "--mutant") {
        gavel::planted_mutant = arguments[2];
        return explore("");
    }
    std::fprintf(
        stderr,
        "explore_two_phase               visits every state\n"
        "explore_two_phase --only TEXT   the same for the scenarios with TEXT in their names\n"
        "explore_two_phase --mutant NAME switches on a bug that scripts/simulate has planted\n");
    return 2;
}
