#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace gavel::simulation {

// A simulator in which a seed decides everything that happens.
struct Simulator {
    std::string command;  // repeats a failure, with --seed
    // Runs one seed, and prints its events if `trace` is set. Returns the broken guarantee, or
    // nothing.
    std::function<std::optional<std::string>(std::uint64_t seed, bool trace)> run;
    // Prints the sums over all runs, one "name number" a line.
    std::function<void()> print_statistics;
};

// Runs the seeds that the command line selects. Prints statistics, or the failed seed and the
// command that repeats it. Returns the exit status.
int run_seeds(const Simulator& simulator, int count, char** arguments);

}  // namespace gavel::simulation
