#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "services/auction/cards/stripe_calls.h"

namespace gavel::auction {

// The problems with the Stripe setup that this node's calls have revealed. Not thread-safe.
class CardStatus {
  public:
    struct Problem {
        StripeCall call;
        std::int64_t since_us = 0;  // Unix time
    };
    enum class Test : std::uint8_t { none, running, passed, failed };

    // A problem with the network or the key lasts until Stripe takes any call. A refused kind of
    // call is a problem until one of that kind succeeds. Returns whether a problem has begun.
    bool note(const StripeCall& call, std::int64_t unix_us) {
        if (call.status == 429) return false;
        const bool is_general = call.status == 0 || call.status == 401 || call.status > 404;
        if (!is_general) problems_.erase("");
        const std::string topic = is_general ? "" : call.name;
        if (!is_general && !is_about_setup(call)) {
            problems_.erase(topic);
            return false;
        }
        const auto [entry, is_new] = problems_.try_emplace(topic, Problem{call, unix_us});
        return std::exchange(entry->second.call, call).code != call.code || is_new;
    }
    // Stripe has refused the call because of one amount, session or payment, not because of the
    // setup. A declined card (402) does not count.
    static bool is_single_refusal(const StripeCall& call) {
        return call.is_refusal() && !is_about_setup(call) && call.status != 402;
    }
    void forget_problems() { problems_.clear(); }

    const std::map<std::string, Problem>& problems() const { return problems_; }
    Test test() const { return test_; }
    void set_test(Test state) { test_ = state; }

  private:
    static bool is_about_setup(const StripeCall& call) {
        if (call.status == 401 || call.status == 403) return true;
        return call.is_refusal() && !call.is_about_object && !call.code.starts_with("amount_too_");
    }

    std::map<std::string, Problem> problems_;  // by the name of the call; "": all calls
    Test test_ = Test::none;
};

}  // namespace gavel::auction
