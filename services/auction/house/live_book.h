#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/log/command_log.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/house/event_batch.h"
#include "services/auction/house/lot_index.h"
#include "services/auction/house/recent_bids.h"
#include "services/auction/house/search_text.h"
#include "services/auction/house/settlement_index.h"
#include "services/auction/house/spellings.h"
#include "services/contract/auction_document.h"

namespace gavel::auction {

// False for the log's own entries, and for the decision records of earlier versions.
bool is_command(const Payload& record);

// Applies the entry after the book's last one. Returns the auctions that leave the book.
std::vector<LeftAuction> replay(AuctionBook& book, const LogEntry& entry);

// Reads a snapshot of the log, also of earlier versions. Throws MalformedBytes.
AuctionBook read_snapshot(std::string_view state);

// Successive numbers of an auction's bids.
struct BidCounts {
    std::size_t least = 0;
    std::size_t most = 0;
};

// The auction as clients see it now, or after these numbers of bids. Has no secrets.
AuctionDocument render(const Auction& auction, const PublicClock& clock,
                       std::optional<BidCounts> counts = std::nullopt);

// An auction that has left the book, as readers need it.
struct ArchivedAuction {
    Auction auction;
    AuctionDocument document;
    std::string state;  // see read_auction()
};

// The book, with the rendered auctions and feed events that readers need. Like the book it is
// deterministic and not thread-safe.
class LiveBook {
  public:
    LiveBook() = default;
    explicit LiveBook(AuctionBook book);

    // Applies the entry after book().last_index(). Adds its events and its changes of the archive
    // to `events`, if that is not null.
    Outcome apply(const Command& command, EventBatch* events = nullptr);
    // The next entry is no command.
    void skip() { book_.skip(book_.last_index() + 1); }

    // See AuctionBook.
    void begin_snapshot() { book_.begin_snapshot(); }
    std::optional<Pieces> continue_snapshot(std::size_t step_bytes) {
        return book_.continue_snapshot(step_bytes);
    }

    const AuctionBook& book() const { return book_; }
    // The auction in the book, or the one that was last read from the archive. Null when there is
    // none. Valid until the next call of apply() or keep_archived().
    const Auction* find(AuctionId id) const;
    // Likewise, but valid as long as the caller keeps it. Later commands change the document. If
    // the auction is over, this call may render it.
    std::shared_ptr<const AuctionDocument> document(AuctionId id) const;
    // A document with the versions that the outcome names, which may be from before this start.
    std::shared_ptr<const AuctionDocument> document(const Outcome& outcome) const;

    // Keeps an auction that was read from the archive, and forgets the one that was kept longest if
    // there are more than limits::archived_in_memory. The state is that of a LeftAuction. Throws
    // MalformedBytes.
    void keep_archived(std::string state);
    // Null when it is not kept.
    std::shared_ptr<const ArchivedAuction> archived(AuctionId id) const;
    // Made when a search first needs it. Valid until the next apply(). REQUIRES: the auction is in
    // the book.
    const SearchText& search_text(const Auction& auction) const;
    // See Spellings. Nothing if the auction is over.
    std::optional<std::string> first_spelling(const std::string& comparable,
                                              const Auction& auction) const;
    // Made when it is first needed. Each call does a limited part of the work that brings it up to
    // date, and returns null if more remains. Valid until the next apply().
    const LotIndex* lot_index() const;
    // Grows whenever an auction leaves the book or returns to it.
    std::uint64_t archive_changes() const { return archive_changes_; }
    const SettlementIndex& settlements() const { return settlements_; }
    const RecentBids& recent_bids() const { return recent_bids_; }
    // The auctions after this number as JSON, see BookPage.
    enum class PageBids : std::uint8_t { last, all, packed };
    std::string page(const std::string& log_id, std::uint64_t after, PageBids form) const;
    // The receipt of this entry; null when it has none, or limits::receipts_kept are newer. Valid
    // until the next apply() or restored snapshot.
    const Receipt* receipt(std::uint64_t index) const;

  private:
    void note_changes(const Command& command, const Applied& applied);
    void update_document(const Event& event, std::uint64_t lot);
    void drop_document(AuctionId id);
    void keep_ended(std::shared_ptr<const AuctionDocument> document) const;
    void forget_ended(AuctionId id);

    AuctionBook book_;
    // Of auctions that are open, and of the others the newest ones.
    std::unordered_map<AuctionId, std::shared_ptr<AuctionDocument>> documents_;
    mutable std::deque<std::shared_ptr<const AuctionDocument>> ended_;
    std::vector<std::shared_ptr<AuctionDocument>> dropped_;  // unused, and waiting to be freed
    std::deque<std::shared_ptr<const ArchivedAuction>> archived_;
    std::deque<Receipt> receipts_;  // by index
    SettlementIndex settlements_;
    mutable std::optional<LotIndex> lot_index_;
    std::uint64_t archive_changes_ = 0;
    RecentBids recent_bids_{book_.last_index()};
    mutable std::unordered_map<AuctionId, SearchText> search_texts_;
    mutable std::unordered_map<AuctionId, Spellings> spellings_;  // of open auctions
};

}  // namespace gavel::auction
