#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

// Sorts Stripe's errors by their cause (docs.stripe.com/api/errors, /error-codes and
// /declines/codes). The HTTP status cannot do that: a paused account, a deleted customer and an
// amount that is too small all get 400.
namespace gavel::auction {

struct StripeCall;

enum class StripeCause : std::uint8_t {
    none,    // the call has succeeded
    outage,  // of the network or of Stripe; the call may have had an effect
    rate_limit,
    // The remaining causes are refusals. The first three are refusals of the house.
    key,         // it is wrong, or has expired
    permission,  // the key may not make this call
    account,     // it is paused or not activated, or Gavel does not know the reason
    missing,     // the key's account does not have the object
    amount,
    object,  // the state of one session, payment or card forbids the call
    card,    // the bank or Stripe has declined it; no other cause counts against a guest
};

// `error` is the error object of the response. REQUIRES: the call has its status and code
StripeCause cause_of(const StripeCall& call, const nlohmann::json& error);
bool is_card_error(const nlohmann::json& error);
// True if no later charge of a card with this code or decline code can succeed.
bool is_final_decline(std::string_view code);
// Release 0.5 recorded every refused charge as failed, and kept only its code. Returns true if
// that code shows that the card was not the cause.
bool is_code_of_house(std::string_view code);

}  // namespace gavel::auction
