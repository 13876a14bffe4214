#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "consensus/raft/raft_core.h"

namespace gavel::raft {

// Checks the five properties of figure 3, and the rules that they depend on, over all nodes of a
// cluster. The caller passes a node to check() after each of its steps; check() reads only the
// changes since the last call. It throws InvariantBroken with the broken rule and the node.
//
//   Election Safety        one leader a term
//   Leader Append-Only     a leader never drops or replaces an entry
//   Log Matching           one entry for each index and term, and one predecessor
//   Leader Completeness    a leader has every entry that earlier terms committed
//   State Machine Safety   one committed entry for each index; equal states at equal indexes
//   also: terms and commit indexes never decrease; a leader commits an entry first; a committed
//   entry is on the disks of a majority; a leader has the votes of a majority. In a joint
//   membership, the last two hold for the old and for the new voters (paper 6).
//
// Used by one thread at a time.
class RaftInvariants {
  public:
    // True when the node would still have the entry after a crash.
    using OnDisk = std::function<bool(NodeId node, const LogPosition& entry)>;

    // Checks a whole cluster.
    explicit RaftInvariants(OnDisk on_disk) : on_disk_(std::move(on_disk)) {}
    // Checks one node, without the rules that need to see all nodes.
    RaftInvariants() = default;

    void check(const RaftCore& node);
    // The node was restarted and has loaded its disk.
    void restarted(const RaftCore& node);
    // The hash of the node's state machine after the entry at `index`.
    void applied(NodeId node, Index index, std::uint64_t state_hash);

    Index highest_committed() const { return committed_.size() - 1; }

  private:
    struct Seen {  // an entry of any log
        Term term;
        Term term_before;
        Entry entry;
    };
    struct Committed {
        Term term = 0;
        Term in_term = 0;  // the term of the leader that committed it
    };
    struct Known {  // one node at the last check
        Term term = 0;
        Role role = Role::follower;
        Index commit = 0;
        std::vector<Term> terms{0};  // by index
    };

    void check_term_and_role(const RaftCore& node, Known& known);
    void check_log(const RaftCore& node, Known& known);
    void check_entry(const RaftCore& node, Index index);
    // `membership`: the one by which the node has decided.
    void check_commit(const RaftCore& node, Known& known, bool led, const Membership& membership);
    void check_leader_has_votes(const RaftCore& node);
    void check_leader_is_complete(const RaftCore& node);

    OnDisk on_disk_;  // empty when only one node is checked
    std::map<NodeId, Known> known_;
    std::map<Term, NodeId> leaders_;
    std::map<std::pair<Term, NodeId>, std::set<NodeId>> votes_;  // by term and candidate
    std::vector<std::vector<Seen>> seen_;                        // by index
    std::vector<Committed> committed_{1};                        // by index
    std::vector<std::uint64_t> state_hashes_;                    // by index; 0 while unknown
};

}  // namespace gavel::raft
