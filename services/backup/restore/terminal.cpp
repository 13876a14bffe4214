#include "services/backup/restore/terminal.h"

#include <termios.h>
#include <unistd.h>

#include <iostream>
#include <stdexcept>

#include "common/http/headers.h"
#include "services/settings/limits.h"

namespace gavel::terminal {
namespace {

// For its lifetime, the terminal shows only the end of a typed line.
class HiddenInput {
  public:
    HiddenInput() {
        ::tcgetattr(STDIN_FILENO, &before_);
        termios changed = before_;
        changed.c_lflag = (changed.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
        ::tcsetattr(STDIN_FILENO, TCSANOW, &changed);
    }
    ~HiddenInput() { ::tcsetattr(STDIN_FILENO, TCSANOW, &before_); }
    HiddenInput(const HiddenInput&) = delete;
    HiddenInput& operator=(const HiddenInput&) = delete;

  private:
    termios before_{};
};

}  // namespace

// A process in the background, as under `timeout`, would be stopped when it used the terminal.
bool is_attended() {
    const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
    return ::isatty(STDIN_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1 &&
           (foreground <= 0 || foreground == ::getpgrp());
}

std::string ask(const std::string& question) {
    std::cerr << question + ' ';
    std::string line;
    if (!std::getline(std::cin, line)) {
        throw std::runtime_error("the question was not answered, so nothing was changed");
    }
    if (line.size() > limits::max_setting_bytes) throw std::runtime_error("the answer is too long");
    return std::string(without_outer_blanks(line));
}

std::string ask_secret(const std::string& question) {
    const HiddenInput hidden;
    return ask(question);
}

}  // namespace gavel::terminal
