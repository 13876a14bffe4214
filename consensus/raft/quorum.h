#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "consensus/raft/types.h"

// The arithmetic of majorities. Two majorities of the same nodes have a node in common; all
// guarantees of Raft depend on that (paper 5.2, 5.4.3).
namespace gavel::raft {

// The size of a majority: 3 of 5, 3 of 4, 1 of 1. It is 1 of 0, so an empty cluster decides
// nothing.
constexpr std::size_t majority_of(std::size_t voters) {
    return voters / 2 + 1;
}

// The highest index that a majority has on disk, given the last index on the disk of each voter; 0
// without voters. The caller checks the term of that entry (paper 5.4.2). Reorders `matches`.
inline Index majority_index(std::vector<Index>& matches) {
    if (matches.empty()) return 0;
    const auto place =
        matches.begin() + static_cast<std::ptrdiff_t>(matches.size() - majority_of(matches.size()));
    std::nth_element(matches.begin(), place, matches.end());
    return *place;
}

enum class VoteResult : std::uint8_t { pending, won, lost };

// The result of an election. It is lost when the remaining voters are too few for a majority.
constexpr VoteResult vote_result(std::size_t voters, std::size_t granted, std::size_t rejected) {
    if (granted >= majority_of(voters)) return VoteResult::won;
    if (voters - rejected < majority_of(voters)) return VoteResult::lost;
    return VoteResult::pending;
}

// The votes of one election. A repeated answer counts once (figure 2, Candidates).
class VoteTally {
  public:
    void clear() { answers_.clear(); }

    void record(NodeId voter, bool granted) {
        for (const auto& answer : answers_) {
            if (answer.voter == voter) return;
        }
        answers_.push_back({voter, granted});
    }

    // Counts only the answers of `voters`.
    VoteResult result(const std::vector<NodeId>& voters) const {
        std::size_t granted = 0;
        std::size_t rejected = 0;
        for (const auto& answer : answers_) {
            if (std::find(voters.begin(), voters.end(), answer.voter) == voters.end()) continue;
            ++(answer.granted ? granted : rejected);
        }
        return vote_result(voters.size(), granted, rejected);
    }

  private:
    struct Answer {
        NodeId voter;
        bool granted;
    };
    std::vector<Answer> answers_;
};

}  // namespace gavel::raft
