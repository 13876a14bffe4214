#pragma once

#include <stop_token>
#include <string>
#include <vector>

namespace gavel {

// The executable of this process, also after an upgrade has replaced its file.
inline constexpr const char* own_executable = "/proc/self/exe";

struct ProgramResult {
    bool has_succeeded = false;
    std::string output;  // the end of both its streams, without the last line break
};

// Runs a program from PATH, without a shell and without input, and waits for its end. The
// cancellation kills it. A program that cannot be started has not succeeded. Any thread.
ProgramResult run_program(std::vector<std::string> arguments,
                          const std::stop_token& cancelled = {});

// Replaces this process by a new server with the same environment. Throws if that fails.
[[noreturn]] void execute_again();

}  // namespace gavel
