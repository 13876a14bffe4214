#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace gavel::auction {

// The open codes of sign-in mails, and the wrong guesses of the last day. Strangers cause both, so
// they are kept in the memory of the log's owner, and not in the log. All times are those of one
// steady clock. Pure.
class CodeTable {
  public:
    // `lost_us` is the time until which an earlier table may have counted guesses. The house's
    // allowance then starts at 0 and grows to its limit within a day, so that no number of restarts
    // raises the rate at which codes can be guessed.
    explicit CodeTable(std::optional<std::int64_t> lost_us = std::nullopt) : lost_us_(lost_us) {}

    struct Code {
        std::string mailbox;  // a keyed hash of the address
        std::string digits;   // "": no code is right, but guesses are counted as usual
        std::string link;     // the secret of the link in the same mail
    };
    // False if only the link can be used. REQUIRES: the challenge is new
    bool add(const std::string& challenge, Code code, std::int64_t now_us);

    enum class Result : std::uint8_t { right, wrong, link_only };
    struct Verdict {
        Result result = Result::link_only;
        std::string link = {};  // if the code is right
    };
    // The last guess that the limits allow gets `link_only` instead of `wrong`. A right code stays
    // in the table for a repeated request; the log ensures that its link works only once.
    Verdict check(const std::string& challenge, std::string_view digits, std::int64_t now_us);

  private:
    struct OpenCode {
        Code code;
        std::int64_t expires_us = 0;
        std::int64_t wrong_guesses = 0;
    };
    struct WrongGuess {
        std::string mailbox;
        std::int64_t expires_us = 0;
    };

    void expire(std::int64_t now_us);
    bool allows_guess(const OpenCode& open, std::int64_t now_us) const;

    std::optional<std::int64_t> lost_us_;
    std::map<std::string, OpenCode> by_challenge_;
    std::deque<std::string> challenges_;  // the oldest first
    std::deque<WrongGuess> wrong_;        // likewise
};

}  // namespace gavel::auction
