#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace gavel::two_phase {

// Decides which added participants the verdict names, and with which cause. A cause is a phrase
// such as "it cannot be reached"; "" means that the call has succeeded.
//
// A participant can answer a probe and still fail to vote, so a missing vote counts until the next
// vote, or for a while if there is none. A wrong answer does not pass by itself, so it counts until
// the next vote or the participant's restart.
class ParticipantWatch {
  public:
    using Causes = std::map<std::string, std::string>;  // by participant

    void note_probe(const std::string& name, std::string cause) {
        Silence& silence = silences_[name];
        if (cause.empty() && !silence.failed_probe.empty()) silence = {};
        silence.failed_probe = std::move(cause);
    }
    void note_vote(const std::string& name) { silences_.erase(name); }
    void note_missing_vote(const std::string& name, std::string cause, std::int64_t now_us) {
        silences_[name].missing_vote = {std::move(cause), now_us + failure_counts_us};
    }
    void note_wrong_answer(const std::string& name, std::string cause) {
        silences_[name].wrong_answer = std::move(cause);
    }
    void note_failed_repetition(const std::string& name, std::string cause, std::int64_t now_us) {
        failed_repetitions_[name] = {std::move(cause), now_us + failure_counts_us};
    }

    Causes silent(std::int64_t now_us) const {
        Causes causes;
        for (const auto& [name, silence] : silences_) {
            if (!silence.failed_probe.empty()) {
                causes[name] = silence.failed_probe;
            } else if (!silence.wrong_answer.empty()) {
                causes[name] = silence.wrong_answer;
            } else if (now_us < silence.missing_vote.counts_until_us) {
                causes[name] = silence.missing_vote.cause;
            }
        }
        return causes;
    }
    // Those that have lately failed to acknowledge a repeated decision.
    Causes not_acknowledging(std::int64_t now_us) const {
        Causes causes;
        for (const auto& [name, failure] : failed_repetitions_) {
            if (now_us < failure.counts_until_us) causes[name] = failure.cause;
        }
        return causes;
    }

  private:
    static constexpr std::int64_t failure_counts_us = 15'000'000;

    struct Failure {
        std::string cause;
        std::int64_t counts_until_us = 0;
    };
    struct Silence {
        std::string failed_probe;
        std::string wrong_answer;
        Failure missing_vote;
    };

    std::map<std::string, Silence> silences_;
    std::map<std::string, Failure> failed_repetitions_;
};

}  // namespace gavel::two_phase
