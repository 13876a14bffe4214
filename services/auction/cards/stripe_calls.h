#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/cards/stripe_errors.h"
#include "services/auction/cards/stripe_settings.h"

namespace gavel::auction {

// How one call has ended.
struct StripeCall {
    std::string name;          // as in Stripe's libraries, like "refunds.create"
    int status = 0;            // 0: there was no response
    std::string code = {};     // "": it has succeeded
    std::string message = {};  // Stripe's, without any key
    std::string request_id = {};
    // The call refers to one session, payment or refund, which may be the cause of a refusal.
    bool is_about_object = false;
    bool may_have_arrived = true;
    StripeCause cause = StripeCause::none;
    std::string decline_code = {};

    // The call has had no effect, and a repetition would have none.
    bool is_refusal() const { return cause >= StripeCause::key; }
    bool refuses_house() const { return is_refusal() && cause <= StripeCause::account; }
    bool is_missing() const { return cause == StripeCause::missing; }
};

// Null if there is no such member.
const nlohmann::json& member_of(const nlohmann::json& object, const char* name);
// An id or a code; "" for anything else.
std::string word_in(const nlohmann::json& object, const char* name);
// A text of at most limits::max_stripe_text_bytes; "" for anything else.
std::string short_text_in(const nlohmann::json& object, const char* name);
// The `code` of an error object, or its `decline_code` if that is "authentication_required", a
// decline that the cardholder can overcome.
std::string code_of_error(const nlohmann::json& error);

// Sends requests to Stripe's API, and notes how they end. Every call blocks. One thread at a time.
// Borrows the settings.
class StripeCalls {
  public:
    static constexpr const char* api_version = "2026-12-16.endive";

    struct Request {
        const char* name;
        const char* method;
        std::string target;
        bool is_about_object;
        std::string form = {};
        std::string idempotency_key = {};
    };
    using Visit = std::function<void(const nlohmann::json& object)>;

    StripeCalls(const StripeSettings& settings, std::stop_token cancelled)
        : settings_(settings), cancelled_(std::move(cancelled)) {}

    // The object of the response; null if the call has failed.
    nlohmann::json send(const Request& request);
    // Visits the objects of a list, the newest first. Returns false if a call has failed.
    // REQUIRES: the target has a query
    bool list(const Request& request, std::size_t most_pages, const Visit& visit);

    // REQUIRES: there was a call
    const StripeCall& last() const { return made_.back(); }
    void forget_last() { made_.pop_back(); }
    const std::vector<StripeCall>& made() const { return made_; }

  private:
    const StripeSettings& settings_;
    const std::stop_token cancelled_;
    std::vector<StripeCall> made_;
};

}  // namespace gavel::auction
