#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/house/live_book.h"

namespace gavel::auction {

// What an added participant votes on (docs/api/participants.md): the `kind`, the `lot` as the
// command would leave it, and for an edit or a close the `current` one. Contains no secrets.
// REQUIRES: the command has a ballot, and the book has the lot that the command edits or closes
nlohmann::json voted_action_json(const Command& command, const LiveBook& live);

}  // namespace gavel::auction
