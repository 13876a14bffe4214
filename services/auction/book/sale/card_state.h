#pragma once

#include <cstdint>

namespace gavel::auction {

// What the provider has last reported about a saved card. Only a usable card gives a limit.
enum class CardState : std::uint8_t {
    usable,
    expired,  // by its date, which the bank may renew at the provider
    unknown,  // to the present API key; the house may switch back to the former one
    // The remaining states are final.
    deleted,  // at the provider, and not by Gavel
    blocked,  // the bank has declined it for good, for example as stolen
};

}  // namespace gavel::auction
