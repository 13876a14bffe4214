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
        if (call.cause == StripeCause::rate_limit) return false;
        const bool is_general = call.cause == StripeCause::outage || call.cause == StripeCause::key;
        if (!is_general) problems_.erase("");
        const std::string topic = is_general ? "" : call.name;
        if (!is_general && !call.refuses_house()) {
            problems_.erase(topic);
            return false;
        }
        const auto [entry, is_new] = problems_.try_emplace(topic, Problem{call, unix_us});
        return std::exchange(entry->second.call, call).code != call.code || is_new;
    }
    // Stripe has refused the call because of one amount, session or payment, not because of the
    // setup. A declined card does not count.
    static bool is_single_refusal(const StripeCall& call) {
        return call.is_refusal() && !call.refuses_house() && call.cause != StripeCause::card;
    }
    // The key cannot find saved cards that the house still needs.
    void note_unknown_cards(std::int64_t since_us) {
        const StripeCall call{.name = "setupIntents.retrieve",
                              .code = "resource_missing",
                              .message =
                                  "The key cannot find cards that guests have saved. It belongs to "
                                  "another Stripe account, or to its test mode."};
        problems_.try_emplace(call.name, Problem{call, since_us});
        if (test_ == Test::passed) test_ = Test::failed;
    }
    void forget_problems() { problems_.clear(); }

    const std::map<std::string, Problem>& problems() const { return problems_; }
    Test test() const { return test_; }
    void set_test(Test state) { test_ = state; }

  private:
    std::map<std::string, Problem> problems_;  // by the name of the call; "": all calls
    Test test_ = Test::none;
};

}  // namespace gavel::auction
