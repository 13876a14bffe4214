#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/house/auction_house.h"

// The house's functions with callbacks, as tasks for the handlers. Submitter has those for writes.
namespace gavel::auction {

// Throws the refusal as an HTTPError, unless this node's book has every acknowledged command.
void require_caught_up(const AuctionHouse& house);

// Like submit_command(), but throws a refusal as an HTTPError, and ends in a turn of the loop in
// which the next command can be submitted.
Task<> submit_and_pause(AuctionHouse* house, Action action);

// The result of reading ledgers that may be in the archive. Its references are valid until the
// coroutine suspends again.
class LedgerRead {
  public:
    // `sales` is null if the archive cannot be read now.
    LedgerRead(SaleId id, const SalesWithLedgers* sales);

    // Throws HTTPError 503 if the archive could not be read.
    const SalesWithLedgers& sales() const;
    // The sale of read_sale(); also throws 404. If its ledger is archived, this is a copy without
    // its lots and guests.
    const Sale& sale() const;

  private:
    SaleId id_;
    std::optional<SalesWithLedgers> sales_;
};

// See ArchivedLedgers::read().
Task<LedgerRead> read_sale(AuctionHouse& house, SaleId id);
Task<LedgerRead> read_sales(AuctionHouse& house, const std::set<SaleId>& ids,
                            const ArchivedLedgers::IsWanted& is_wanted);

// See AuctionHouse::read_archived().
Task<AuctionHouse::ArchiveRead> read_archived_lot(AuctionHouse& house, AuctionId id);

// See visit_archived(). `visit` owns its data. False if the archive cannot be read now.
Task<bool> visit_archived_lots(AuctionHouse& house, std::vector<AuctionId> ids,
                               const std::function<void(const Auction&)>& visit);

}  // namespace gavel::auction
