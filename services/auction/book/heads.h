#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/format/codec.h"

namespace gavel::auction {

inline constexpr std::int64_t us_per_day = 24LL * 3'600 * 1'000'000;

// Days since 1 January 1970, in UTC. REQUIRES: time_us >= 0
constexpr std::int64_t utc_day_of(std::int64_t time_us) {
    return time_us / us_per_day;
}

// ISO 8601: "2026-01-31".
std::string utc_day_text(std::int64_t day);
// Nothing for a text that utc_day_text() cannot have written.
std::optional<std::int64_t> parse_utc_day(std::string_view text);

// The newest act in an auction's journal at some time.
struct ChainHead {
    AuctionId auction_id = 0;
    std::uint32_t acts = 0;
    Digest hash{};  // of the line of the newest one
    bool operator==(const ChainHead&) const = default;
    friend void fields(Is<ChainHead> auto& head, auto& codec) {
        codec(head.auction_id, head.acts, head.hash);
    }
};

// The heads at the end of a UTC day, of each auction whose journal got an act on that day. A
// sealed auction is included on the day on which it ends: earlier heads would reveal its bids.
struct HeadsOfDay {
    std::int64_t day = 0;          // utc_day_of()
    std::uint64_t index = 0;       // the last entry of the log that is included
    std::int64_t time_us = 0;      // of that entry, log time
    std::vector<ChainHead> heads;  // by auction id; empty once they have left the book
    std::uint32_t count = 0;       // of the heads
    Digest before{};               // `sha256` of the previous HeadsOfDay; zeros: there is none
    Digest sha256{};               // of the published text, so it covers all earlier days
    bool operator==(const HeadsOfDay&) const = default;
    bool has_heads() const { return heads.size() == count; }

    friend void fields(Is<HeadsOfDay> auto& day, auto& codec) {
        codec(day.day, day.index, day.time_us, day.heads);
        if (codec.version >= Layout::with_archive) codec(day.count, day.before, day.sha256);
    }
};

// Writes heads in their published form (docs/api/proofs.md), piece by piece: JSON Lines with
// a header and a line for each auction. Owns the heads.
class HeadsWriter {
  public:
    // The heads of all auctions at one time.
    HeadsWriter(std::string_view log_id, std::uint64_t index, std::int64_t time_us,
                std::vector<ChainHead> heads);
    explicit HeadsWriter(const HeadsOfDay& day);

    bool finished() const { return next_ == heads_.size() && header_.empty(); }
    void append_piece(std::string& out);
    // All that is left.
    std::string rest();

  private:
    std::string header_;
    std::vector<ChainHead> heads_;
    std::size_t next_ = 0;
};

// The heads of each past UTC day on which a journal got an act. They follow from the log, so
// every node has the same ones. Part of the book.
class DailyHeads {
  public:
    // By day. The heads of the last days only; those before are in the archive.
    const std::vector<HeadsOfDay>& days() const { return days_; }
    // Null when the day is not over, or no journal got an act on it.
    const HeadsOfDay* find(std::int64_t day) const;

    // The auction's journal got an act; `before_us` is the time of the act before it.
    // REQUIRES: must_end() is false for the time of the act.
    void add(const Auction& auction, std::int64_t before_us);
    // The day of the last act is over, so end_day() is due.
    bool must_end(std::int64_t now_us) const { return now_us >= end_us_; }
    using Find = std::function<const Auction&(AuctionId)>;
    void end_day(const Find& find);
    // Returns the next past day that was over at `until_us`, whose heads leave the book now;
    // nothing when there is none.
    std::optional<HeadsOfDay> archive_day(std::int64_t until_us);

    void write(Encoder& out) const { out(days_); }
    // Reads the past days and takes the current one from the journals. REQUIRES: the table is empty
    void read(Decoder& in, const std::vector<std::unique_ptr<const Auction>>& auctions);
    // For a snapshot without heads: computes all days from the journals.
    void compute(const std::vector<std::unique_ptr<const Auction>>& auctions, std::int64_t now_us);

  private:
    static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

    void begin_day(std::int64_t time_us);
    void keep(HeadsOfDay day);
    void restore_current_day(const std::vector<std::unique_ptr<const Auction>>& auctions);

    std::vector<HeadsOfDay> days_;
    std::size_t archived_ = 0;  // of them, the first ones
    // The day of the last act, until it is in `days_`.
    std::int64_t begin_us_ = 0;
    std::int64_t end_us_ = never;  // never: there is no such day
    std::vector<AuctionId> changed_;
    std::uint64_t last_index_ = 0;
    std::int64_t last_us_ = 0;
};

}  // namespace gavel::auction
