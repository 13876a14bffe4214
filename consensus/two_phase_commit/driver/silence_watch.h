#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace gavel::two_phase {

// Decides which added participants count as silent. A participant can answer a probe and still fail
// to vote, so a missing vote counts until the next vote, or for a while if there is none.
class SilenceWatch {
  public:
    void note_probe(const std::string& name, bool has_answered) {
        State& state = states_[name];
        if (has_answered && state.is_unreachable) state.lacks_vote_until_us = 0;
        state.is_unreachable = !has_answered;
    }
    void note_vote(const std::string& name, bool has_voted, std::int64_t now_us) {
        State& state = states_[name];
        state.lacks_vote_until_us = has_voted ? 0 : now_us + missing_vote_counts_us;
        if (has_voted) state.is_unreachable = false;
    }

    std::vector<std::string> silent(std::int64_t now_us) const {
        std::vector<std::string> names;
        for (const auto& [name, state] : states_) {
            if (state.is_unreachable || now_us < state.lacks_vote_until_us) names.push_back(name);
        }
        return names;
    }

  private:
    static constexpr std::int64_t missing_vote_counts_us = 15'000'000;

    struct State {
        bool is_unreachable = false;
        std::int64_t lacks_vote_until_us = 0;
    };

    std::map<std::string, State> states_;
};

}  // namespace gavel::two_phase
