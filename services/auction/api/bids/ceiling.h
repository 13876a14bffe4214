#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>

#include "common/base/money.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"

// The `amount` of a purchase or of an accepted offer: the highest price that the buyer accepts.
namespace gavel::auction {

// Throws HTTPError 400 for an unusable amount.
std::optional<Money> read_ceiling(const nlohmann::json& request);

// For a cluster with a node of release 0.7, which cannot read a ceiling in the log. Removes the
// ceiling from the command, and returns the refusal if the price is above it now.
std::optional<Outcome> check_and_remove_ceiling(Command& command, const AuctionBook& book);

}  // namespace gavel::auction
