#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/runner/commands/gateway_client.h"

namespace gavel::demo {

struct Options {
    std::size_t count = 0;  // of lots; the catalogue repeats if it has fewer. 0: each lot once
    std::string language = "en";  // or "de"
    std::int64_t now_s = 0;       // Unix time; the event is on the next day
    bool if_empty = false;        // an installation with lots is not an error
};

// Creates the sample event (evaluation/catalogue): its page, items, lots, pictures and bids.
// Each buyer of tickets gets an account, and with ACCESS=accounts each bidder too. Returns a
// sentence about the result. Blocks.
// If the installation has a lot, it changes nothing: it throws std::runtime_error, or returns
// nothing with `if_empty`.
std::optional<std::string> fill(const GatewayClient& gateway, const Options& options);

// The sources and licences of the pictures, as Markdown.
std::string_view credits();

}  // namespace gavel::demo
