#pragma once

#include "common/storage/sqlite.h"
#include "services/auction/house/lot_terms.h"

namespace gavel::auction {

// The archived lots by their terms (lot_terms.h), in two tables beside those of the Archive. One
// thread at a time; all functions throw StorageError. Borrows the database.
class ArchiveIndex {
  public:
    static bool exists_in(Database& database);
    static void create_in(Database& database);

    // REQUIRES: exists_in(database)
    explicit ArchiveIndex(Database& database) : database_(database) {}

    // Both require an open transaction.
    void add(const Auction& lot);
    void remove(const Auction& lot);

    void search(const LotSearch& search, const VisitPlace& visit);

  private:
    Database& database_;
};

}  // namespace gavel::auction
