#include "common/programs/programs.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "common/runtime/file_descriptor.h"

namespace gavel {
namespace {

constexpr int program_poll_ms = 100;
constexpr std::chrono::seconds time_to_clean_up(2);
constexpr int status_of_failed_start = 127;  // as in a shell

void require_system_call(bool has_succeeded) {
    if (!has_succeeded) throw std::system_error(errno, std::generic_category());
}

std::string path_of_program(const std::string& name) {
    if (name.find('/') != std::string::npos) return name;
    const char* const variable = std::getenv("PATH");
    std::istringstream folders(variable == nullptr ? "/usr/bin:/bin" : variable);
    for (std::string folder; std::getline(folders, folder, ':');) {
        const auto path = std::filesystem::path(folder) / name;
        if (::access(path.c_str(), X_OK) == 0) return std::filesystem::absolute(path);
    }
    throw std::system_error(ENOENT, std::generic_category());
}

std::vector<char*> null_terminated(std::vector<std::string>& texts) {
    std::vector<char*> pointers;
    for (std::string& text : texts) pointers.push_back(text.data());
    pointers.push_back(nullptr);
    return pointers;
}

struct OutputPipe {
    OutputPipe() {
        std::array<int, 2> ends{-1, -1};
        require_system_call(::pipe2(ends.data(), O_CLOEXEC) == 0);
        from_child = FileDescriptor(ends[0]);
        to_parent = FileDescriptor(ends[1]);
    }

    // Closes the pipe at its end.
    void append_to(std::string& text) {
        std::array<char, 16'384> block{};
        const auto size = ::read(from_child.get(), block.data(), block.size());
        if (size > 0) {
            text.append(block.data(), static_cast<std::size_t>(size));
        } else if (size == 0 || errno != EINTR) {
            from_child.reset();
        }
    }

    FileDescriptor from_child;
    FileDescriptor to_parent;
};

struct ProgramStart {
    const char* path;
    char* const* arguments;
    char* const* environment;
    std::array<int, 3> streams;
    const char* folder;
    pid_t dies_with;  // 0: it may outlive its parent
};

// The child shares the parent's memory, so it only makes system calls. The program inherits only
// the three standard streams, and starts with no signals blocked.
void become_program(const ProgramStart& start) {
    if (start.dies_with != 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (::getppid() != start.dies_with) return;
    }
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; ++stream) {
        if (::dup2(start.streams[stream], stream) < 0) return;
    }
    ::closefrom(STDERR_FILENO + 1);
    if (*start.folder != '\0' && ::chdir(start.folder) != 0) return;
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    ::execve(start.path, start.arguments, start.environment);
}

// posix_spawn() cannot set PR_SET_PDEATHSIG, and fork() would hold up bids while it copies the
// server's page tables.
// NOLINTBEGIN(clang-analyzer-*fork,bugprone-unsafe-functions)
[[gnu::noinline]] pid_t start_program(const ProgramStart& start) {
    const pid_t child = ::vfork();
    if (child != 0) return child;
    become_program(start);
    ::_exit(status_of_failed_start);
}
// NOLINTEND(clang-analyzer-*fork,bugprone-unsafe-functions)

class RunningProgram {
  public:
    // Borrows the supervision; null: there is none. Throws std::system_error.
    RunningProgram(std::vector<std::string> arguments, const Supervision* supervision)
        : supervision_(supervision) {
        const std::string path = path_of_program(arguments.front());
        const bool is_supervised = supervision != nullptr;
        Supervision given = is_supervised ? *supervision : Supervision();
        const FileDescriptor input(::memfd_create("input", MFD_CLOEXEC));
        require_system_call(input.valid() &&
                            ::pwrite(input.get(), given.input.data(), given.input.size(), 0) >= 0);
        const std::vector<char*> words = null_terminated(arguments);
        const std::vector<char*> variables = null_terminated(given.environment);
        const int errors = output_.to_parent.get();
        child_ = start_program(
            {.path = path.c_str(),
             .arguments = words.data(),
             .environment = is_supervised ? variables.data() : environ,
             .streams = {input.get(), is_supervised ? data_.to_parent.get() : errors, errors},
             .folder = given.folder.c_str(),
             .dies_with = is_supervised ? ::getpid() : 0});
        require_system_call(child_ > 0);
        output_.to_parent.reset();
        data_.to_parent.reset();
    }

    ProgramResult wait(const std::stop_token& cancelled) {
        std::optional<std::chrono::steady_clock::time_point> kill_at;
        while (output_.from_child.valid() || data_.from_child.valid()) {
            read_some();
            const auto now = std::chrono::steady_clock::now();
            if (!kill_at && (cancelled.stop_requested() || must_stop())) {
                kill_at = supervision_ == nullptr ? now : now + time_to_clean_up;
                if (supervision_ != nullptr) ::kill(child_, SIGINT);
            }
            if (kill_at && now >= *kill_at) {
                ::kill(child_, SIGKILL);
                break;  // a child of the program may keep the pipes open
            }
        }
        collect_status();
        return std::move(result_);
    }

  private:
    bool has_too_much_data() const {
        return supervision_ != nullptr && result_.data.size() > supervision_->max_data_bytes;
    }

    bool must_stop() const {
        return has_too_much_data() ||
               (supervision_ != nullptr && supervision_->must_stop(child_, result_.output));
    }

    void read_some() {
        std::array<pollfd, 2> pipes{
            {{output_.from_child.get(), POLLIN, 0}, {data_.from_child.get(), POLLIN, 0}}};
        if (::poll(pipes.data(), pipes.size(), program_poll_ms) <= 0) return;
        std::string dropped;
        if (pipes[0].revents != 0) output_.append_to(result_.output);
        if (pipes[1].revents != 0) data_.append_to(has_too_much_data() ? dropped : result_.data);
        if (result_.output.size() > limits::max_program_output_bytes) {
            if (result_.first_output.empty()) result_.first_output = result_.output;
            result_.output.erase(0, result_.output.size() - limits::max_program_output_bytes);
        }
    }

    void collect_status() {
        int status = 0;
        rusage usage{};
        pid_t ended = ::wait4(child_, &status, 0, &usage);
        while (ended < 0 && errno == EINTR) ended = ::wait4(child_, &status, 0, &usage);
        if (ended == child_ && WIFEXITED(status)) result_.exit_status = WEXITSTATUS(status);
        result_.has_succeeded = result_.exit_status == 0;
        for (const timeval& time : {usage.ru_utime, usage.ru_stime}) {
            result_.cpu_us += std::int64_t{time.tv_sec} * 1'000'000 + time.tv_usec;
        }
        if (result_.output.ends_with('\n')) result_.output.pop_back();
        if (WIFSIGNALED(status)) {
            if (!result_.output.empty()) result_.output += '\n';
            result_.output += "it was ended by signal " + std::to_string(WTERMSIG(status));
        } else if (result_.exit_status == status_of_failed_start && result_.output.empty()) {
            result_.output = "the program could not be started";
        }
    }

    const Supervision* const supervision_;
    OutputPipe output_;
    OutputPipe data_;
    pid_t child_ = 0;
    ProgramResult result_;
};

ProgramResult run_to_its_end(std::vector<std::string> arguments, const Supervision* supervision,
                             const std::stop_token& cancelled) {
    const std::string name = arguments.front();
    try {
        return RunningProgram(std::move(arguments), supervision).wait(cancelled);
    } catch (const std::system_error& error) {
        return {.output = "cannot run " + name + ": " + error.code().message(),
                .is_missing = error.code().value() == ENOENT};
    }
}

}  // namespace

ProgramResult run_program(std::vector<std::string> arguments, const std::stop_token& cancelled) {
    return run_to_its_end(std::move(arguments), nullptr, cancelled);
}

void require_program(std::vector<std::string> arguments) {
    std::string command;
    for (const std::string& word : arguments) command.append(command.empty() ? "" : " ") += word;
    const ProgramResult result = run_program(std::move(arguments));
    if (!result.has_succeeded) throw std::runtime_error(command + " has failed:\n" + result.output);
}

bool is_service_installed(const std::string& unit) {
    return run_program({"systemctl", "cat", unit}).has_succeeded;
}

ProgramResult run_supervised(std::vector<std::string> arguments, const Supervision& supervision,
                             const std::stop_token& cancelled) {
    return run_to_its_end(std::move(arguments), &supervision, cancelled);
}

void execute_again() {
    std::fflush(nullptr);
    ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
    ::execl(own_executable, program_invocation_name, nullptr);
    throw std::system_error(errno, std::generic_category(), "cannot start again");
}

}  // namespace gavel
