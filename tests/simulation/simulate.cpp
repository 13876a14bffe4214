// Runs seeds of the Raft simulation.

#include <cstdint>
#include <cstdio>

#include "tests/simulation/seed_runner.h"
#include "tests/simulation/simulation.h"

namespace {

using gavel::simulation::Simulation;
using gavel::simulation::Simulator;
using gavel::simulation::Statistics;

void print(const Statistics& statistics) {
    const auto count = [](std::uint64_t value) { return static_cast<unsigned long long>(value); };
    std::printf(
        "events %llu\nsimulated_hours %.3f\nmessages %llu\nlost %llu\nduplicated %llu\n"
        "corrupted %llu\nelections_won %llu\nwrites %llu\nretries %llu\nreads %llu\n"
        "snapshots %llu\ninstalls %llu\nmembership_changes %llu\njoint_changes %llu\n",
        count(statistics.events), static_cast<double>(statistics.simulated_us) / 3.6e9,
        count(statistics.messages), count(statistics.lost), count(statistics.duplicated),
        count(statistics.corrupted), count(statistics.elections_won), count(statistics.writes),
        count(statistics.retries), count(statistics.reads), count(statistics.snapshots),
        count(statistics.installs), count(statistics.changes), count(statistics.joint_changes));
    for (const auto& [kind, times] : statistics.faults) {
        std::printf("fault %s: %llu\n", kind.c_str(), count(times));
    }
}

}  // namespace

int main(int count, char** arguments) {
    Statistics sum;
    Simulator simulator;
    simulator.command = "scripts/simulate";
    simulator.run = [&sum](std::uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto failure = simulation.run();
        sum.add(simulation.statistics());
        return failure;
    };
    simulator.print_statistics = [&sum] { print(sum); };
    return run_seeds(simulator, count, arguments);
}
