#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

class AuctionHouse;

// The sales of the book, and copies of those whose ledgers were read from the archive. Borrows the
// table.
class SalesWithLedgers {
  public:
    explicit SalesWithLedgers(const SaleTable& sales) : sales_(&sales) {}

    // Null if there is no such sale, or its ledger is in the archive and was not read. A copy has
    // no catalogue. Valid until the book changes.
    const Sale* find(SaleId id) const;

  private:
    friend class ArchivedLedgers;
    const SaleTable* sales_;
    std::map<SaleId, std::shared_ptr<const Sale>> copies_;
};

// Reads the ledgers that have left the book, and brings them back for commands that need them.
// Loop thread only. Part of the house.
class ArchivedLedgers {
  public:
    // The argument is null if the archive cannot be read now.
    using Read = std::function<void(const SalesWithLedgers*)>;
    // Runs on another thread.
    using IsWanted = std::function<bool(const PartyId&, const Party&)>;
    using Recalled = std::function<void(SubmitError)>;

    explicit ArchivedLedgers(AuctionHouse& house) : house_(house) {}

    // The sales of the book, and the cached ledgers that were most recently read from the archive.
    SalesWithLedgers in_memory() const;
    // Calls `then` with the ledgers of these sales, at once if they are in memory. If more than
    // limits::archived_ledgers_in_memory must be read, they keep only the parties that `is_wanted`
    // accepts.
    void read(const std::set<SaleId>& ids, const IsWanted& is_wanted, const Read& then);
    // Reads one whole ledger. While `then` runs, in_memory() contains it, too.
    void read(SaleId id, const Read& then) { read({id}, {}, then); }

    // Appends the ledger to the log, in pieces. It continues what an earlier owner has begun.
    void recall(SaleId id, Recalled then);

  private:
    const SaleTable& sales() const;
    void read_missing(SalesWithLedgers known, const std::set<SaleId>& ids,
                      const IsWanted& is_wanted, const Read& then);
    void append_next(SaleId id, const std::shared_ptr<const LeftAuction>& left);
    void end_recall(SaleId id, SubmitError error);

    AuctionHouse& house_;
    std::deque<std::shared_ptr<const Sale>> read_last_;
    std::map<SaleId, std::vector<Recalled>> waiting_;
};

}  // namespace gavel::auction
