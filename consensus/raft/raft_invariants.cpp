#include "consensus/raft/raft_invariants.h"

#include <algorithm>
#include <string>

namespace gavel::raft {
namespace {

[[noreturn]] void broken(const std::string& rule, NodeId node, const std::string& what) {
    throw InvariantBroken(rule + ": node " + std::to_string(node) + " " + what);
}

std::string text(const LogPosition& position) {
    return std::to_string(position.index) + " of term " + std::to_string(position.term);
}

// "" if `counts` holds for a majority of each group of voters, and else such as "1 of 3". It does
// not use Quorum::is_reached(), which is among the things to be checked.
std::string minority_in(const Membership& membership, const std::function<bool(NodeId)>& counts) {
    const Quorum quorum = membership.quorum();
    for (const auto& voters : quorum.groups()) {
        const auto count = static_cast<std::size_t>(std::ranges::count_if(voters, counts));
        if (2 * count <= voters.size()) {
            return std::to_string(count) + " of " + std::to_string(voters.size());
        }
    }
    return {};
}

}  // namespace

void RaftInvariants::check(const RaftCore& node) {
    auto& known = known_[node.id()];
    // A leader that is removed commits that and steps down in one step.
    const bool led = known.role == Role::leader || node.role() == Role::leader;
    // A leader that commits a joint membership appends the next one in the same step.
    const Membership& before = node.membership_at(known.terms.size() - 1);
    check_term_and_role(node, known);
    check_log(node, known);
    check_commit(node, known, led, before);
}

void RaftInvariants::restarted(const RaftCore& node) {
    auto& known = known_[node.id()];
    // Entries that were only in memory may be lost.
    known = Known{};
    known.term = node.term();
    known.commit = on_disk_ ? node.log().base().index : node.commit_index();
    // With one node, the entries before its snapshot are unknown.
    if (!on_disk_ && committed_.size() <= known.commit) committed_.resize(known.commit + 1);
    check_log(node, known);
    // The only voter commits the entries on its disk when it starts.
    check_commit(node, known, true, node.membership());
}

void RaftInvariants::check_term_and_role(const RaftCore& node, Known& known) {
    if (node.term() < known.term) broken("terms never decrease", node.id(), "lowered its term");
    const bool new_leader =
        node.role() == Role::leader && (known.role != Role::leader || known.term != node.term());
    known.term = node.term();
    known.role = node.role();
    if (on_disk_ && node.vote() != no_node) votes_[{node.term(), node.vote()}].insert(node.id());
    if (!new_leader) return;
    const auto [leader, first] = leaders_.emplace(node.term(), node.id());
    if (!first && leader->second != node.id()) {
        broken("Election Safety", node.id(),
               "leads in term " + std::to_string(node.term()) + ", as does node " +
                   std::to_string(leader->second));
    }
    check_leader_is_complete(node);
    if (on_disk_) check_leader_has_votes(node);
}

void RaftInvariants::check_leader_has_votes(const RaftCore& node) {
    const auto& votes = votes_[{node.term(), node.id()}];
    const auto minority =
        minority_in(node.membership(), [&votes](NodeId voter) { return votes.contains(voter); });
    if (minority.empty()) return;
    broken("a majority elects a leader", node.id(),
           "leads in term " + std::to_string(node.term()) + " with " + minority + " votes");
}

void RaftInvariants::check_leader_is_complete(const RaftCore& node) {
    auto index = highest_committed();
    while (index > 0 && committed_[index].in_term >= node.term()) --index;
    if (index == 0 || committed_[index].in_term == 0) return;
    // By Log Matching, a log with the last one has all earlier ones.
    const LogPosition last{index, committed_[index].term};
    const bool has = last.index < node.log().base().index || node.log().matches(last);
    if (!has) {
        broken("Leader Completeness", node.id(),
               "leads in term " + std::to_string(node.term()) + " without the committed entry " +
                   text(last));
    }
}

void RaftInvariants::check_log(const RaftCore& node, Known& known) {
    const auto& log = node.log();
    const auto last = log.last_index();
    if (node.role() == Role::leader && last + 1 < known.terms.size()) {
        broken("Leader Append-Only", node.id(), "dropped entries of its log");
    }
    auto index = last;
    const auto base = log.base().index;
    // Back to the last unchanged entry.
    while (index > base &&
           (index >= known.terms.size() || known.terms[index] != log.at(index).term)) {
        check_entry(node, index);
        --index;
    }
    known.terms.resize(last + 1);
    for (auto changed = index + 1; changed <= last; ++changed) {
        known.terms[changed] = log.at(changed).term;
    }
    known.terms[base] = log.base().term;
}

void RaftInvariants::check_entry(const RaftCore& node, Index index) {
    const auto& entry = node.log().at(index);
    const auto term_before = *node.log().term_at(index - 1);
    if (entry.index != index || entry.term < term_before || entry.term > node.term()) {
        broken("Log Matching", node.id(),
               "has entry " + text(entry.position()) + " out of order at " + std::to_string(index));
    }
    if (seen_.size() <= index) seen_.resize(index + 1);
    for (const auto& seen : seen_[index]) {
        if (seen.term != entry.term) continue;
        if (seen.term_before == term_before && seen.entry == entry) return;
        broken("Log Matching", node.id(),
               "has another entry " + text(entry.position()) + " than others have");
    }
    seen_[index].push_back({entry.term, term_before, entry});
}

void RaftInvariants::check_commit(const RaftCore& node, Known& known, bool led,
                                  const Membership& membership) {
    const auto commit = node.commit_index();
    if (commit == known.commit) return;
    if (commit < known.commit)
        broken("commit indexes never decrease", node.id(), "lowered its commit index");
    for (auto index = known.commit + 1; index <= commit; ++index) {
        const auto term = node.log().term_at(index);
        if (index < committed_.size()) {
            if (term && *term != committed_[index].term) {
                broken("State Machine Safety", node.id(),
                       "commits " + text({index, *term}) + ", committed was term " +
                           std::to_string(committed_[index].term));
            }
            continue;
        }
        if (!led && on_disk_) {
            broken("a leader commits first", node.id(),
                   "commits " + std::to_string(index) + " that no leader has committed");
        }
        committed_.push_back({term.value_or(0), node.term()});
        if (index < commit || !on_disk_) continue;
        const LogPosition entry{index, *term};
        const auto minority =
            minority_in(membership, [&](NodeId voter) { return on_disk_(voter, entry); });
        if (!minority.empty()) {
            broken("committed is durable on a majority", node.id(),
                   "commits " + text(entry) + ", which is on " + minority + " disks");
        }
    }
    known.commit = commit;
}

void RaftInvariants::applied(NodeId node, Index index, std::uint64_t state_hash) {
    if (state_hashes_.size() <= index) state_hashes_.resize(index + 1);
    auto& known = state_hashes_[index];
    if (known == 0) known = state_hash;
    if (known != state_hash) {
        broken("State Machine Safety", node,
               "is in another state than others at " + std::to_string(index));
    }
}

}  // namespace gavel::raft
