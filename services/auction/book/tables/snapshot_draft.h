#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/format/codec.h"

namespace gavel::auction {

// Defined in snapshot/snapshot.cpp.
void write_auction_to(Encoder& out, const Auction& auction);

// A snapshot that is written a few auctions at a time while the book keeps applying commands. It
// uses copy on write: an auction that is about to change or be archived before its turn is written
// early, just before the change.
class SnapshotDraft {
  public:
    // The snapshot has the bytes of `before`, of the auctions, and of `after`. Borrows the auctions
    // until their turn or before_change().
    SnapshotDraft(Encoder before, const std::vector<std::unique_ptr<const Auction>>& auctions,
                  Pieces after);

    void before_change(const Auction& auction);
    // Writes the next auctions, until it has copied `bytes`. Returns the snapshot after the last.
    std::optional<Pieces> step(std::size_t bytes);

  private:
    struct Waiting {
        std::uint64_t number = 0;
        const Auction* auction = nullptr;  // null: it is in `early_`
    };

    Encoder out_;
    std::vector<Waiting> waiting_;  // by number
    std::size_t next_ = 0;
    std::map<std::uint64_t, Pieces> early_;  // by number
    Pieces after_;
};

}  // namespace gavel::auction
