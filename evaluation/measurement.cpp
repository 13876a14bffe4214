#include "evaluation/measurement.h"

#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <fstream>
#include <iostream>
#include <sstream>
#include <stdexcept>

#include "common/base/json.h"

namespace gavel::evaluation {
namespace {

class UsageError : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

std::ifstream open_proc(const std::string& pid, const std::string& file) {
    std::ifstream stream("/proc/" + pid + "/" + file);
    if (!stream) throw std::runtime_error("there is no process " + pid);
    return stream;
}

template <class Number>
void read_number(const std::string& name, const std::string& text, Number& target) {
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, target);
    // Written so that "nan" fails as well.
    if (error == std::errc() && rest == end && target >= 0) return;
    throw UsageError(name + " takes a number, not \"" + text + "\"");
}

std::string parse(const Options& options, const std::vector<std::string>& words) {
    std::string url;
    for (std::size_t place = 0; place < words.size(); ++place) {
        const std::string& name = words[place];
        if (!name.starts_with("--")) {
            if (!url.empty()) throw UsageError("there are two URLs, " + url + " and " + name);
            url = name;
            continue;
        }
        const auto option = options.find(name);
        if (option == options.end()) throw UsageError("there is no option " + name);
        if (bool* const* flag = std::get_if<bool*>(&option->second)) {
            **flag = true;
            continue;
        }
        if (++place == words.size()) throw UsageError(name + " needs a value");
        const std::string& value = words[place];
        if (auto* const* text = std::get_if<std::string*>(&option->second)) {
            **text = value;
        } else if (auto* const* list = std::get_if<std::vector<std::string>*>(&option->second)) {
            (*list)->push_back(value);
        } else if (auto* const* count = std::get_if<std::uint64_t*>(&option->second)) {
            read_number(name, value, **count);
        } else {
            read_number(name, value, *std::get<double*>(option->second));
        }
    }
    if (url.empty()) throw UsageError("a URL is missing, such as http://127.0.0.1:8000");
    return url;
}

}  // namespace

std::int64_t now_ns() {
    timespec time{};
    ::clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * ns_per_second + time.tv_nsec;
}

nlohmann::ordered_json Latencies::json() const {
    std::vector<float> ordered(durations_us_.begin(), durations_us_.end());
    std::sort(ordered.begin(), ordered.end());
    nlohmann::ordered_json result;
    for (const auto& [name, share] :
         {std::pair{"p50_us", 0.5}, std::pair{"p90_us", 0.9}, std::pair{"p99_us", 0.99},
          std::pair{"p99_9_us", 0.999}, std::pair{"max_us", 1.0}}) {
        // 0.07 * 100 is 7.000000000000001, whose rank is 7.
        const double rank = std::ceil(share * static_cast<double>(ordered.size()) - 1e-9);
        const auto place = static_cast<std::size_t>(std::max(rank, 1.0)) - 1;
        result[name] = ordered.empty() ? 0 : std::round(ordered[place] * 10.0) / 10;
    }
    return result;
}

double cpu_seconds(const std::vector<std::string>& pids) {
    double ticks = 0;
    for (const auto& pid : pids) {
        auto file = open_proc(pid, "stat");
        std::string line;
        std::getline(file, line);
        // The name, in brackets, may have spaces in it; user and system time are fields 14 and 15.
        std::istringstream rest(line.substr(line.rfind(')') + 1));
        std::string skipped;
        for (int field = 3; field < 14; ++field) rest >> skipped;
        double user = 0;
        double system = 0;
        rest >> user >> system;
        ticks += user + system;
    }
    return ticks / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

std::uint64_t memory_kb(const std::vector<std::string>& pids) {
    std::uint64_t total = 0;
    for (const auto& pid : pids) {
        auto file = open_proc(pid, "smaps_rollup");
        for (std::string word; file >> word;) {
            std::uint64_t kilobytes = 0;
            if (word == "Pss:" && file >> kilobytes) total += kilobytes;
        }
    }
    return total;
}

int tool_main(const std::string& help, const Options& options, int argc, char** argv,
              const std::function<nlohmann::ordered_json(const std::string& url)>& measure) {
    const std::vector<std::string> words(argv + 1, argv + argc);
    const std::string name = help.substr(0, help.find(' '));
    if (std::find(words.begin(), words.end(), "--help") != words.end()) {
        std::cout << help;
        return 0;
    }
    try {
        std::cout << json_text(measure(parse(options, words))) << "\n";
        return 0;
    } catch (const UsageError& error) {
        std::cerr << name << ": " << error.what() << "; see --help\n";
        return 2;
    } catch (const std::exception& error) {
        std::cerr << name << ": " << error.what() << "\n";
        return 1;
    }
}

}  // namespace gavel::evaluation
