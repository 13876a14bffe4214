// Runs seeds of the simulation of whole servers.

#include <sqlite3.h>

#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>

#include "common/logging/logging.h"
#include "tests/simulation/planted_mutant.h"
#include "tests/simulation/seed_runner.h"
#include "tests/simulation/server/sim_disk.h"
#include "tests/simulation/server/world.h"

namespace {

using namespace gavel::server_simulation;

constexpr std::uint64_t determinism_interval = 50;  // one seed in so many runs twice

struct Run {
    std::optional<Finding> finding;
    std::uint64_t digest = 0;
};

Run run(std::uint64_t seed, PlantedBug bug, bool trace, Statistics& sum) {
    sqlite3_randomness(0, nullptr);  // SQLite takes a new state from the seed's random numbers
    World world(seed, bug, trace);
    Run done{world.run(), 0};
    done.digest = world.digest();
    sum.add(world.statistics());
    return done;
}

std::optional<std::string> failure_of(std::uint64_t seed, PlantedBug bug, bool trace,
                                      Statistics& sum) {
    if (trace) gavel::configure_logging({"info", false});
    auto [finding, digest] = run(seed, bug, trace, sum);
    if (bug != PlantedBug::none) {
        if (finding && !breaks(bug, finding->check)) finding.reset();
    } else if (!finding && !trace && seed % determinism_interval == 1) {
        Statistics ignored;
        if (run(seed, bug, false, ignored).digest != digest) {
            finding = Finding{Check::deterministic, "a second run was different", 0};
        }
    }
    if (!finding) return std::nullopt;
    return "at " + std::to_string(finding->time_us / 1'000) + " ms: " + name_of(finding->check) +
           ": " + finding->what;
}

void print(const Statistics& sum) {
    const auto count = [](std::uint64_t value) { return static_cast<unsigned long long>(value); };
    std::printf(
        "simulated_hours %.3f\nevents %llu\ncommands %llu\nrefusals %llu\nrepeats %llu\n"
        "stream_events %llu\nchecks %llu\n",
        static_cast<double>(sum.simulated_us) / 3.6e9, count(sum.events), count(sum.commands),
        count(sum.refusals), count(sum.repeats), count(sum.stream_events), count(sum.checks));
    for (const auto& [kind, times] : sum.workload) {
        std::printf("%s: %llu\n", kind.c_str(), count(times));
    }
    for (const auto& [kind, times] : sum.faults) {
        std::printf("fault %s: %llu\n", kind.c_str(), count(times));
    }
}

}  // namespace

int main(int count, char** arguments) {
    gavel::configure_logging({"off", false});
    register_sim_disks();
    Statistics sum;
    gavel::simulation::Simulator simulator;
    simulator.command = "scripts/simulate --server";
    simulator.run = [&sum](std::uint64_t seed, bool trace) {
        return failure_of(seed, bug_named(gavel::planted_mutant), trace, sum);
    };
    simulator.print_statistics = [&sum] { print(sum); };
    return run_seeds(simulator, count, arguments);
}
