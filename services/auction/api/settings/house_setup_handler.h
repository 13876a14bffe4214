#pragma once

namespace gavel::auction {

class AuctionBook;

// The house has accounts or a sale, so it is backed up without a setting.
bool needs_backups(const AuctionBook& book);

}  // namespace gavel::auction
