#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/log/log_node.h"

namespace gavel {

// The newest version of the rules that all nodes of a cluster know (Command::rules_version).
//
// Only the leader asks the other nodes for their versions. A version that all of them have
// supported at some time is "agreed". The nodes pass it on to each other, so it survives a change
// of leader. A node that has not answered is assumed to have the agreed version; one that has
// answered counts with the version that it reported.
class CommonRules {
  public:
    explicit CommonRules(std::uint8_t own) : own_(own) {}

    // 0 if it is unknown.
    std::uint8_t agreed() const { return agreed_; }
    void note_agreed(std::uint8_t version) { agreed_ = std::max(agreed_, std::min(version, own_)); }

    void note_answer(LogNode::Id node, std::uint8_t version) { answers_[node] = version; }
    std::optional<std::uint8_t> answer_of(LogNode::Id node) const {
        const auto answer = answers_.find(node);
        return answer == answers_.end() ? std::nullopt : std::optional(answer->second);
    }
    // A node can restart with another version while this one does not lead.
    void forget_answers() { answers_.clear(); }

    // `others`: all members but this node.
    std::uint8_t common_with(const std::vector<LogNode::Id>& others) const {
        std::uint8_t common = own_;
        for (const auto node : others) {
            const auto answer = answers_.find(node);
            common = std::min(common, answer == answers_.end() ? agreed_ : answer->second);
        }
        return common;
    }

  private:
    const std::uint8_t own_;
    std::uint8_t agreed_ = 0;
    std::map<LogNode::Id, std::uint8_t> answers_;
};

}  // namespace gavel
