#include "tests/simulation/seed_runner.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "common/base/text.h"
#include "tests/simulation/planted_mutant.h"

namespace gavel::simulation {
namespace {

struct Options {
    std::uint64_t seeds = 1'000;
    std::uint64_t from = 1;
    std::uint64_t step = 1;  // parallel jobs divide the seeds with it
    bool trace = false;
    std::string_view mutant;  // in the command line
};

[[noreturn]] void usage() {
    std::fprintf(stderr,
                 "[--seeds N] [--from S] [--step K]   runs N seeds: S, S + K, …\n"
                 "--seed S [--trace]                  runs one seed, and prints its events\n"
                 "--mutant NAME                       switches on a bug that scripts/simulate has "
                 "planted\n");
    std::exit(2);
}

Options parse(int count, char** arguments) {
    Options options;
    for (int i = 1; i < count; ++i) {
        const std::string name = arguments[i];
        const auto value = [&]() -> std::string_view {
            if (++i >= count) usage();
            return arguments[i];
        };
        const auto number = [&] {
            const auto parsed = parse_number<std::uint64_t>(value());
            if (!parsed) usage();
            return *parsed;
        };
        if (name == "--seeds") {
            options.seeds = number();
        } else if (name == "--from") {
            options.from = number();
        } else if (name == "--step") {
            options.step = number();
        } else if (name == "--seed") {
            options.from = number();
            options.seeds = 1;
        } else if (name == "--trace") {
            options.trace = true;
        } else if (name == "--mutant") {
            options.mutant = value();
        } else {
            usage();
        }
    }
    return options;
}

}  // namespace

int run_seeds(const Simulator& simulator, int count, char** arguments) {
    const auto options = parse(count, arguments);
    planted_mutant = options.mutant;
    const auto begin = std::chrono::steady_clock::now();
    for (std::uint64_t i = 0; i < options.seeds; ++i) {
        const auto seed = std::to_string(options.from + i * options.step);
        const auto failure = simulator.run(options.from + i * options.step, options.trace);
        if (!failure) continue;
        const auto planted =
            options.mutant.empty() ? "" : " --mutant " + std::string(options.mutant);
        std::printf("FAILED seed %s %s\nreplay: %s --seed %s --trace%s\n", seed.c_str(),
                    failure->c_str(), simulator.command.c_str(), seed.c_str(), planted.c_str());
        return 1;
    }
    const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - begin;
    std::printf("seeds %s\nseconds %.2f\n", std::to_string(options.seeds).c_str(), taken.count());
    simulator.print_statistics();
    return 0;
}

}  // namespace gavel::simulation
