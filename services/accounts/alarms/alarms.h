#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace gavel::accounts {

// Decides when the operators are mailed about the problems of the verdict on health
// (docs/operators/monitoring.md, "Mails about problems"). Pure.
class Alarms {
  public:
    struct Problem {
        std::string code;
        std::string subject = {};
        auto operator<=>(const Problem&) const = default;
    };
    // Durations use the steady clock, so that a step of the wall clock mails nothing. The time of
    // the last mail is compared between machines, so it is a Unix time.
    struct Now {
        std::int64_t steady_s = 0;
        std::int64_t unix_s = 0;
    };
    struct Message {
        std::vector<Problem> lasting;
        std::vector<Problem> over;
    };

    // Call it with each verdict.
    void observe(const std::vector<Problem>& problems, Now now);
    // The mail that is due, if any.
    std::optional<Message> due(Now now) const;
    void note_sent(const Message& message, Now now);

    // What the operators have been told, for the machine or process that sends the next mail.
    std::string sent_text() const;
    // Does nothing unless the text is about a later mail than this object knows.
    void adopt(const std::string& sent_text, Now now);

  private:
    struct State {
        std::int64_t since_s = 0;  // both on the steady clock
        std::int64_t seen_s = 0;
        bool is_mailed = false;
    };

    std::map<Problem, State> problems_;
    std::int64_t mailed_unix_s_ = 0;
};

}  // namespace gavel::accounts
