#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>

#include "common/base/money.h"
#include "services/contract/fields.h"

// The `amount` of a purchase or of an accepted offer: the highest price that the buyer accepts.
namespace gavel::auction {

// Throws HTTPError 400 for an unusable amount.
inline std::optional<Money> read_ceiling(const nlohmann::json& request) {
    const auto amount = Fields(request).find("amount");
    return amount ? std::optional(amount->money()) : std::nullopt;
}

}  // namespace gavel::auction
