#include "services/runner/programs.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <system_error>

#include "common/runtime/file_descriptor.h"
#include "services/runner/setup/limits.h"

namespace gavel {
namespace {

// Returns an errno, or 0. The child inherits only the three standard streams, and starts with no
// signals blocked.
int spawn_program(pid_t& child, std::vector<std::string>& arguments, int output) {
    std::vector<char*> pointers;
    pointers.reserve(arguments.size() + 1);
    for (std::string& argument : arguments) pointers.push_back(argument.data());
    pointers.push_back(nullptr);
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
    ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    sigset_t none;
    ::sigemptyset(&none);
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    const int error = ::posix_spawnp(&child, arguments.front().c_str(), &files, &attributes,
                                     pointers.data(), environ);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&files);
    return error;
}

std::string end_of_output(int pipe) {
    std::string output;
    std::array<char, 4'096> block{};
    for (;;) {
        const auto size = ::read(pipe, block.data(), block.size());
        if (size < 0 && errno == EINTR) continue;
        if (size <= 0) break;
        output.append(block.data(), static_cast<std::size_t>(size));
        if (output.size() > limits::max_program_output_bytes) {
            output.erase(0, output.size() - limits::max_program_output_bytes);
        }
    }
    if (output.ends_with('\n')) output.pop_back();
    return output;
}

}  // namespace

ProgramResult run_program(std::vector<std::string> arguments, const std::stop_token& cancelled) {
    std::array<int, 2> ends{-1, -1};
    int error = ::pipe2(ends.data(), O_CLOEXEC) == 0 ? 0 : errno;
    const FileDescriptor from_child(ends[0]);
    FileDescriptor to_parent(ends[1]);
    pid_t child = 0;
    if (error == 0) error = spawn_program(child, arguments, to_parent.get());
    if (error != 0) {
        return {false,
                "cannot run " + arguments.front() + ": " + std::generic_category().message(error)};
    }
    to_parent.reset();
    ProgramResult result;
    {
        // The callback must be destroyed before waitpid(), because afterwards the child's pid could
        // be reused by another process.
        const std::stop_callback end_child(cancelled, [child] { ::kill(child, SIGKILL); });
        result.output = end_of_output(from_child.get());
    }
    int status = 0;
    pid_t ended = ::waitpid(child, &status, 0);
    while (ended < 0 && errno == EINTR) ended = ::waitpid(child, &status, 0);
    result.has_succeeded = ended == child && WIFEXITED(status) && WEXITSTATUS(status) == 0;
    if (WIFSIGNALED(status)) {
        result.output += "it was ended by signal " + std::to_string(WTERMSIG(status));
    }
    return result;
}

void execute_again() {
    std::fflush(nullptr);
    ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
    ::execl(own_executable, program_invocation_name, nullptr);
    throw std::system_error(errno, std::generic_category(), "cannot start again");
}

}  // namespace gavel
