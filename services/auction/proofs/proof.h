#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/auction/book/auction.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/heads.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/reached_amounts.h"

namespace gavel::auction {

// Writes the proof of an auction (docs/api/proofs.md) in pieces: the lines of its journal, and the
// secrets that are public by now. The proof has the state at the time of the constructor: later
// acts are not in it. It depends only on the book, so every node writes the same one.
class ProofWriter {
  public:
    // REQUIRES: the auction has a journal, and is not a sealed one that is not over.
    ProofWriter(const Auction& auction, std::string_view log_id);

    bool finished() const { return stage_ == Stage::finished; }
    // Appends the next piece. `auction` is that of the constructor, and may have changed.
    void append_piece(const Auction& auction, std::string& out);

  private:
    enum class Stage : std::uint8_t { header, acts, openings, finished };

    void append_act(const Auction& auction, std::string& out);
    void append_openings(const Auction& auction, std::string& out);
    bool opens_reserve(const Auction& auction, Money reserve) const;

    Stage stage_ = Stage::header;
    std::string header_;
    std::uint32_t acts_;
    std::optional<ReachedAmounts> reached_;  // nothing: all secrets stay closed
    bool misses_reserve_;
    Money highest_maximum_;  // of the acts so far; only if the lot misses its reserve
    JournalPlace place_;
    Digest before_{};
};

// The whole proof.
std::string proof_of(const Auction& auction, std::string_view log_id);

// The lines of a proof that are no acts, without line feeds. The check writes them again
// to find changed bytes.
std::string proof_header(std::string_view log_id, std::string_view auction_id, std::uint64_t acts,
                         std::string_view head);
// `value` is JSON.
std::string opening_line(std::uint64_t n, std::string_view field, std::uint64_t offer,
                         std::string_view salt_hex, std::string_view value);

// The current heads of all auctions in the book, except sealed ones that are not over.
HeadsWriter heads_of(const AuctionBook& book, std::string_view log_id);

}  // namespace gavel::auction
