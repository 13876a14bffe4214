#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

namespace gavel {

namespace limits {
inline constexpr std::size_t max_program_output_bytes = 4'000;  // its end is kept
}  // namespace limits

// The executable of this process, also after an upgrade has replaced its file.
inline constexpr const char* own_executable = "/proc/self/exe";

struct ProgramResult {
    bool has_succeeded = false;
    std::string output;  // the end of both its streams, without the last line break
    std::int64_t cpu_us = 0;
    int exit_status = -1;     // -1: it was not started, or a signal ended it
    bool is_missing = false;  // PATH has no such program
    std::string data = {};    // of a supervised program: its standard output, which `output` lacks
    std::string first_output = {};  // the beginning, which a long `output` has lost
};

// Runs a program from PATH, without a shell and without input, and waits for its end. The
// cancellation kills it. A program that cannot be started has not succeeded. Any thread.
ProgramResult run_program(std::vector<std::string> arguments,
                          const std::stop_token& cancelled = {});

// Runs a program that must succeed. Throws std::runtime_error with its command line and output.
void require_program(std::vector<std::string> arguments);

// True if systemd knows this unit, such as "caddy.service".
bool is_service_installed(const std::string& unit);

// How to run a program that works for the server in the background.
struct Supervision {
    std::vector<std::string> environment;  // NAME=VALUE; the program inherits no variable
    std::string folder = {};               // the working directory; "": that of this process
    std::string input = {};
    std::size_t max_data_bytes = 0;  // a program that prints more is stopped
    // Called several times a second, with the end of the standard error. True stops the program.
    // It must not throw.
    std::function<bool(int pid, const std::string& output)> must_stop;
};

// Like run_program(), but the program is killed if this process dies. When
// it is stopped or cancelled, it first gets SIGINT, and two seconds to clean up.
ProgramResult run_supervised(std::vector<std::string> arguments, const Supervision& supervision,
                             const std::stop_token& cancelled);

// Replaces this process by a new server with the same environment. Throws if that fails.
[[noreturn]] void execute_again();

}  // namespace gavel
