#pragma once

#include <optional>

#include "common/base/json_writer.h"
#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

class AuctionBook;

// What the sale's open lots would bring if they ended now. Sealed lots, lots below their reserve,
// and live lots before the hammer count 0, so the sum reveals nothing that is not public.
Units raised_by_open_lots(const AuctionBook& book, const Sale& sale);

// All that the sale has raised. Nothing if its ledger was archived before format 35; use a copy
// that has the ledger then.
std::optional<Raised> raised_in(const AuctionBook& book, const Sale& sale);

// Adds `total`, `lots`, `gifts` and `tickets`.
void add_raised(JSONMembers& members, const Raised& raised, const Currency& currency);

}  // namespace gavel::auction
