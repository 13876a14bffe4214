#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/storage/sqlite.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/house/archive_index.h"
#include "services/auction/house/settlement_index.h"

namespace gavel::auction {

// Auctions that left the book at successive entries, as nodes send them to each other.
struct ArchivePage {
    std::uint64_t through = 0;  // the page is complete up to this entry
    std::vector<LeftAuction> auctions;
};
std::string to_json_text(const ArchivePage& page);
// Throws an exception if the text is not a page.
ArchivePage parse_archive_page(const std::string& text);

// The auctions that have left the book, on disk. They are tables in the database of EventStore,
// which writes them together with the events of the same entries: both are derived from the log.
//
// One thread at a time; all functions throw StorageError. Borrows the database.
class Archive {
  public:
    explicit Archive(Database& database);

    // Adds the ArchiveIndex unless the database has one. The copies that backups make need none.
    // REQUIRES: no transaction is open
    void add_index();
    // REQUIRES: the database had an index when this object was made, or add_index() was called
    ArchiveIndex& index() { return index_.value(); }

    // A batch of keys also removes those that are forgotten. REQUIRES: a transaction is open
    void add(const std::vector<LeftAuction>& left);
    // The auction is in the book again. REQUIRES: likewise
    void remove(AuctionId id);

    // The auction, if it has left the book.
    std::vector<LeftAuction> read(AuctionId id);

    // The auctions after this number, if `status` is given with this public status, in order of
    // creation, at most `most`.
    std::vector<LeftAuction> created_after(std::uint64_t number,
                                           const std::optional<AuctionStatus>& status,
                                           std::size_t most);

    // The auctions after a place of the SettlementIndex, in its order, at most `most`.
    std::vector<LeftAuction> won_after(const SettlementIndex::Place& place, std::size_t most);

    // Likewise, but only these auctions. It reads the states of no others.
    std::vector<LeftAuction> won_after(const SettlementIndex::Place& place, std::size_t most,
                                       std::vector<AuctionId> among);

    // The auctions that left the book after entry `after` and up to `through`, by entry. Stops
    // after the entry at which they reach `max_bytes`.
    std::vector<LeftAuction> left_between(std::uint64_t after, std::uint64_t through,
                                          std::size_t max_bytes);

    // Compares the columns of up to `most` rows, from the id `first` on, with their states. Returns
    // the id to continue with; nothing after the last row. Throws MalformedBytes for damage.
    std::optional<std::int64_t> check(std::int64_t first, std::size_t most);

  private:
    // Their ids are the lowest, since SQLite's integers have a sign.
    void remove_keys_before(std::uint64_t batch);

    Database& database_;
    std::optional<ArchiveIndex> index_;
};

}  // namespace gavel::auction
