#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/raft/quorum.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

struct Member {
    NodeId id = no_node;
    bool is_voter = false;  // a learner receives the log, but has no vote (thesis 4.2.1)
    std::string address;    // URL and disk id (MemberAddress); only the driver reads it

    friend bool operator==(const Member&, const Member&) = default;
};

struct MembershipChange {
    enum class Kind : std::uint8_t { add_learner, promote, remove, set_address };
    Kind kind = Kind::add_learner;
    NodeId id = no_node;       // all but promote. For add_learner, no_node means the next free id
    std::string address = {};  // add_learner, set_address
    // The learners that become voters. With `remove`, they take the place of the removed node.
    std::vector<NodeId> promoted = {};
};

// The members of a cluster. Each membership entry of the log contains all of them.
//
// If one voter joins or leaves, every majority before the change has a node in common with every
// majority after it, so the change takes one entry (thesis 4.1). A change of several voters takes
// two. The first is a *joint* membership, in which decisions need a majority of the old voters and
// one of the new voters. When that is committed, the leader appends the new membership (paper 6;
// thesis 4.3):
//
//     voters {1}  ->  joint: {1} and {1, 2, 3}  ->  voters {1, 2, 3}
//
// Two single changes would pass through the voters {1, 2}, which stop for good if node 2 dies.
class Membership {
  public:
    Membership() = default;
    static Membership of_voters(const std::vector<NodeId>& ids);
    static Membership of(std::vector<Member> members);

    const std::vector<Member>& members() const { return members_; }
    const Member* find(NodeId id) const;
    // In a joint membership, both the old and the new voters count as voters.
    bool is_voter(NodeId id) const;
    std::vector<NodeId> voters() const;
    Quorum quorum() const;
    bool empty() const { return members_.empty(); }
    // The highest id that any member has had. New ids are higher.
    NodeId highest_id() const { return highest_id_; }

    bool is_joint() const { return !joining_.empty() || !leaving_.empty(); }
    // In a joint membership: the node is only among the new voters, or only among the old ones.
    bool is_joining(NodeId id) const;
    bool is_leaving(NodeId id) const;

    // The membership that the change leads to, which is joint if several voters change. The error
    // says why the change is not possible.
    std::expected<Membership, std::string> after(const MembershipChange& change) const;
    // The membership that follows a joint one.
    Membership after_joint() const;

    // Releases before 0.9 can decode only a membership that is not joint.
    std::string encode() const;
    // Throws MalformedBytes.
    static Membership decode(std::string_view bytes);

    friend bool operator==(const Membership&, const Membership&) = default;

  private:
    using Changed = std::expected<Membership, std::string>;
    Changed with_learner(NodeId id, const std::string& address) const;
    Changed with_voters(const std::vector<NodeId>& promoted, NodeId removed) const;
    Member& member(NodeId id);

    std::vector<Member> members_;  // by id
    NodeId highest_id_ = no_node;
    std::vector<NodeId> joining_;  // by id
    std::vector<NodeId> leaving_;  // by id
};

}  // namespace gavel::raft
