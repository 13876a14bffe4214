#include "services/backup/restore/terminal.h"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <iostream>
#include <stdexcept>
#include <utility>

#include "common/http/headers.h"
#include "services/settings/limits.h"

namespace gavel::terminal {
namespace {

constexpr const char* not_answered = "the question was not answered, so nothing was changed";

// Changes the terminal's local modes for its lifetime.
class InputMode {
  public:
    InputMode(tcflag_t off, tcflag_t on) {
        ::tcgetattr(STDIN_FILENO, &before_);
        termios changed = before_;
        changed.c_lflag = (changed.c_lflag & ~off) | on;
        changed.c_cc[VMIN] = 1;
        changed.c_cc[VTIME] = 0;
        ::tcsetattr(STDIN_FILENO, TCSANOW, &changed);
    }
    ~InputMode() { ::tcsetattr(STDIN_FILENO, TCSANOW, &before_); }
    InputMode(const InputMode&) = delete;
    InputMode& operator=(const InputMode&) = delete;

    // An end of input that arrived before the change is read as a null byte.
    bool is_end_of_input(char key) const { return key == '\0' || is(key, VEOF); }
    bool is_erase(char key) const { return key == '\b' || is(key, VERASE); }

  private:
    bool is(char key, int function) const {
        return static_cast<cc_t>(key) == before_.c_cc[function];
    }

    termios before_{};
};

void replace_line(const std::string& text) {
    std::cerr << '\r' + text + "\x1b[K";
}

// Nothing if the terminal is gone.
std::optional<char> read_key() {
    char key = 0;
    if (::read(STDIN_FILENO, &key, 1) != 1) return std::nullopt;
    return key;
}

// Returns the first key. A program that provides a terminal for a script may send an end of input.
std::optional<char> count_down(std::chrono::seconds time, const std::string& prompt,
                               const InputMode& mode) {
    constexpr int poll_ms = 250;
    const auto end = std::chrono::steady_clock::now() + time;
    for (std::chrono::seconds shown{0};;) {
        const auto left =
            std::chrono::ceil<std::chrono::seconds>(end - std::chrono::steady_clock::now());
        if (left.count() <= 0) return std::nullopt;
        if (std::exchange(shown, left) != left) {
            replace_line(prompt + "(no in " + std::to_string(left.count()) +
                         " s; any key stops this) ");
        }
        pollfd input{STDIN_FILENO, POLLIN, 0};
        if (::poll(&input, 1, poll_ms) <= 0) continue;
        const auto key = read_key();
        if (!key || !mode.is_end_of_input(*key)) return key;
    }
}

// The line that begins with this key. The terminal cannot edit it, because it has passed on the
// key.
std::string finish_line(char key, const std::string& prompt, const InputMode& mode) {
    constexpr std::size_t longest_answer = 20;
    std::string line;
    while (key != '\n') {
        if (mode.is_erase(key)) {
            if (!line.empty()) line.pop_back();
        } else if (key > ' ' && key <= '~' && line.size() < longest_answer) {
            line += key;
        }
        replace_line(prompt + line);
        const auto next = read_key();
        if (!next || mode.is_end_of_input(*next)) throw std::runtime_error(not_answered);
        key = *next;
    }
    return line;
}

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
    if (!std::getline(std::cin, line)) throw std::runtime_error(not_answered);
    if (line.size() > limits::max_setting_bytes) throw std::runtime_error("the answer is too long");
    return std::string(without_outer_blanks(line));
}

std::string ask_secret(const std::string& question) {
    const InputMode hidden(ECHO, ECHONL);
    return ask(question);
}

std::optional<bool> agrees_within(std::chrono::seconds time, const std::string& question) {
    const std::string prompt = question + " [Y/n] ";
    std::string answer;
    {
        // The echo stays on, so that Ctrl-C leaves a usable terminal.
        const InputMode single_keys(ICANON, 0);
        const auto key = count_down(time, prompt, single_keys);
        if (!key) {
            replace_line(prompt);
            std::cerr << '\n';
            return std::nullopt;
        }
        answer = finish_line(*key, prompt, single_keys);
    }
    for (;; answer = ask(question + " [Y/n]")) {
        if (answer.empty() || answer.starts_with('y') || answer.starts_with('Y')) return true;
        if (answer.starts_with('n') || answer.starts_with('N')) return false;
    }
}

}  // namespace gavel::terminal
