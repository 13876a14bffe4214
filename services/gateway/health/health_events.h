#pragma once

#include <cstdint>
#include <deque>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "services/gateway/health/verdict.h"

namespace gavel::gateway {

// The recent elections, and the beginnings and ends of problems, as this gateway has seen them.
class HealthEvents {
  public:
    // These record only what has changed since the previous call.
    void note_problems(const std::vector<HealthProblem>& problems, std::int64_t unix_s);
    void note_leader(std::uint64_t node_id, std::uint64_t term, std::int64_t unix_s);
    bool knows_a_leader() const { return term_ != 0; }

    // The newest first. Callers who are not staff get only the elections and the lost nodes, which
    // they can also see in the list of nodes.
    nlohmann::json describe(bool for_staff) const;

  private:
    struct Entry {
        std::int64_t unix_s = 0;
        const char* kind = "";
        HealthProblem problem = {};  // empty for an election
        std::uint64_t node_id = 0;
        std::uint64_t term = 0;
    };

    void add(Entry entry);

    std::deque<Entry> entries_;
    std::vector<HealthProblem> problems_;
    std::uint64_t term_ = 0;
};

}  // namespace gavel::gateway
