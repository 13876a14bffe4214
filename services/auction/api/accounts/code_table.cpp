#include "services/auction/api/accounts/code_table.h"

#include <algorithm>
#include <utility>

#include "common/http/headers.h"
#include "services/contract/limits.h"

namespace gavel::auction {

bool CodeTable::add(const std::string& challenge, Code code, std::int64_t now_us) {
    expire(now_us);
    OpenCode open{std::move(code), now_us + limits::code_us};
    if (challenges_.size() >= limits::max_open_codes || !allows_guess(open, now_us)) return false;
    by_challenge_.emplace(challenge, std::move(open));
    challenges_.push_back(challenge);
    return true;
}

CodeTable::Verdict CodeTable::check(const std::string& challenge, std::string_view digits,
                                    std::int64_t now_us) {
    expire(now_us);
    const auto found = by_challenge_.find(challenge);
    if (found == by_challenge_.end() || !allows_guess(found->second, now_us)) return {};
    OpenCode& open = found->second;
    if (!digits.empty() && same_secret(digits, open.code.digits)) {
        return {Result::right, open.code.link};
    }
    ++open.wrong_guesses;
    wrong_.push_back({open.code.mailbox, now_us + limits::wrong_codes_period_us});
    return {allows_guess(open, now_us) ? Result::wrong : Result::link_only};
}

void CodeTable::expire(std::int64_t now_us) {
    while (!wrong_.empty() && wrong_.front().expires_us <= now_us) wrong_.pop_front();
    while (!challenges_.empty() && by_challenge_.at(challenges_.front()).expires_us <= now_us) {
        by_challenge_.erase(challenges_.front());
        challenges_.pop_front();
    }
}

bool CodeTable::allows_guess(const OpenCode& open, std::int64_t now_us) const {
    constexpr std::int64_t period_us = limits::wrong_codes_period_us;
    const std::int64_t counted_us = lost_us_ ? std::min(now_us - *lost_us_, period_us) : period_us;
    return open.wrong_guesses < limits::max_wrong_codes_of_challenge &&
           std::ssize(wrong_) < limits::max_wrong_codes * counted_us / period_us &&
           std::ranges::count(wrong_, open.code.mailbox, &WrongGuess::mailbox) <
               limits::max_wrong_codes_of_mailbox;
}

}  // namespace gavel::auction
