#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <utility>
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

// The nodes whose agreement decides an election, a commit or a read. Normally that is a majority of
// the voters. During joint consensus it is a majority of the old voters and also a majority of the
// new ones, so that neither group can decide alone (paper 6).
class Quorum {
  public:
    using Voters = std::vector<NodeId>;

    explicit Quorum(Voters voters = {}) : groups_{std::move(voters)} {}
    Quorum(Voters old_voters, Voters new_voters)
        : groups_{std::move(old_voters), std::move(new_voters)} {}

    // One group of voters, or the old and the new one.
    const std::vector<Voters>& groups() const { return groups_; }

    // True if `agrees(id)` holds for a majority of each group.
    template <class Predicate>
    bool is_reached(const Predicate& agrees) const {
        return std::ranges::all_of(groups_, [&agrees](const Voters& voters) {
            return std::cmp_greater_equal(std::ranges::count_if(voters, agrees),
                                          majority_of(voters.size()));
        });
    }

    // The highest index that a majority of each group has, where a voter has `match_of(id)`.
    template <class Function>
    Index reached_index(const Function& match_of) const {
        Index reached = std::numeric_limits<Index>::max();
        for (const Voters& voters : groups_) {
            std::vector<Index> matches(voters.size());
            std::ranges::transform(voters, matches.begin(), match_of);
            reached = std::min(reached, majority_index(matches));
        }
        return reached;
    }

  private:
    std::vector<Voters> groups_;
};

enum class VoteResult : std::uint8_t { pending, won, lost };

// The votes of one election. A repeated answer counts once (figure 2, Candidates).
class VoteTally {
  public:
    void clear() { answers_.clear(); }

    void record(NodeId voter, bool granted) { answers_.try_emplace(voter, granted); }

    // An election is lost when the voters that have not refused are too few to win it.
    VoteResult result(const Quorum& quorum) const {
        if (quorum.is_reached([this](NodeId id) { return answered(id, true); })) {
            return VoteResult::won;
        }
        const bool may_win = quorum.is_reached([this](NodeId id) { return !answered(id, false); });
        return may_win ? VoteResult::pending : VoteResult::lost;
    }

  private:
    bool answered(NodeId voter, bool granted) const {
        const auto found = answers_.find(voter);
        return found != answers_.end() && found->second == granted;
    }

    std::map<NodeId, bool> answers_;
};

}  // namespace gavel::raft
