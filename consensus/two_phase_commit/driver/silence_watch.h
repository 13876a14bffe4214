#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace gavel::two_phase {

// Decides which added participants count as silent. A participant can answer a probe and still fail
// to vote, so a missing vote counts until the next vote, or for a while if there is none. A
// wrong answer does not pass by itself, so it counts until the next vote or the participant's
// restart.
class SilenceWatch {
  public:
    void note_probe(const std::string& name, bool has_answered) {
        State& state = states_[name];
        if (has_answered && state.is_unreachable) state = {};
        state.is_unreachable = !has_answered;
    }
    void note_vote(const std::string& name, bool has_voted, std::int64_t now_us) {
        State& state = states_[name];
        state.lacks_vote_until_us = now_us + missing_vote_counts_us;
        if (has_voted) state = {};
    }
    void note_wrong_answer(const std::string& name) { states_[name].answers_wrongly = true; }

    std::vector<std::string> silent(std::int64_t now_us) const {
        std::vector<std::string> names;
        for (const auto& [name, state] : states_) {
            if (state.is_unreachable || state.answers_wrongly ||
                now_us < state.lacks_vote_until_us) {
                names.push_back(name);
            }
        }
        return names;
    }

  private:
    static constexpr std::int64_t missing_vote_counts_us = 15'000'000;

    struct State {
        bool is_unreachable = false;
        bool answers_wrongly = false;
        std::int64_t lacks_vote_until_us = 0;
    };

    std::map<std::string, State> states_;
};

}  // namespace gavel::two_phase
