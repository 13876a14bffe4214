#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <variant>
#include <vector>

namespace gavel::evaluation {

inline constexpr std::int64_t ns_per_second = 1'000'000'000;

// Monotonic.
std::int64_t now_ns();

// Durations of requests or deliveries. Keeps all of them, so percentiles are exact.
class Latencies {
  public:
    void record(std::int64_t duration_ns) {
        durations_us_.push_back(static_cast<float>(duration_ns) / 1e3F);
    }
    std::size_t count() const { return durations_us_.size(); }
    // {"p50_us", "p90_us", "p99_us", "p99_9_us", "max_us"} by nearest rank; 0 without durations.
    nlohmann::ordered_json json() const;

  private:
    std::deque<float> durations_us_;  // a growing vector would pause a long load
};

// CPU time in user and kernel mode that the processes of this machine have used so far. Throws
// std::runtime_error when one does not exist.
double cpu_seconds(const std::vector<std::string>& pids);
// Their memory, of which shared pages count in part (PSS).
std::uint64_t memory_kb(const std::vector<std::string>& pids);

// An option's name ("--rate") and the variable that its value goes to. A flag has no value; a list
// gets a value each time.
using Options =
    std::map<std::string,
             std::variant<bool*, std::uint64_t*, double*, std::string*, std::vector<std::string>*>>;

// The main() of a measuring tool: reads the options and a URL, prints the result of `measure` as
// JSON, and errors as a sentence. Returns the exit status: 0 for a result, 1 without one, 2 for a
// wrong command line.
int tool_main(const std::string& help, const Options& options, int argc, char** argv,
              const std::function<nlohmann::ordered_json(const std::string& url)>& measure);

}  // namespace gavel::evaluation
