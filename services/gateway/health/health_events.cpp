#include "services/gateway/health/health_events.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "services/contract/input.h"
#include "services/gateway/health/limits.h"

namespace gavel::gateway {

void HealthEvents::note_problems(const std::vector<HealthProblem>& problems, std::int64_t unix_s) {
    // In reverse, so that the most severe problem is the newest entry.
    const auto add_missing = [&](const auto& list, const auto& other, const char* kind) {
        for (auto one = list.rbegin(); one != list.rend(); ++one) {
            if (std::find(other.begin(), other.end(), *one) == other.end()) {
                add({unix_s, kind, *one});
            }
        }
    };
    add_missing(problems_, problems, "ended");
    add_missing(problems, problems_, "began");
    problems_ = problems;
}

void HealthEvents::note_leader(std::uint64_t node_id, std::uint64_t term, std::int64_t unix_s) {
    if (std::exchange(term_, term) != term) add({unix_s, "elected", {}, node_id, term});
}

void HealthEvents::add(Entry entry) {
    const auto older = std::find_if(entries_.begin(), entries_.end(), [&entry](const Entry& other) {
        return other.unix_s <= entry.unix_s;
    });
    entries_.insert(older, std::move(entry));
    if (entries_.size() > limits::max_health_events) entries_.pop_back();
}

nlohmann::json HealthEvents::describe(bool for_staff) const {
    auto list = nlohmann::json::array();
    for (const Entry& entry : entries_) {
        const auto& [code, subject] = entry.problem;
        nlohmann::json event{{"time", entry.unix_s}, {"kind", entry.kind}};
        if (code.empty()) {
            event["node_id"] = entry.node_id;
            event["term"] = entry.term;
        } else {
            const bool is_public = code == "node_lost" && parse_id(subject);  // not an address
            if (!for_staff && !is_public) continue;
            event["problem"] = {{"code", code}, {"subject", subject}};
        }
        list.push_back(std::move(event));
    }
    return list;
}

}  // namespace gavel::gateway
