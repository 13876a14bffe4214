#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "common/host/host.h"
#include "common/log/log_clock.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"

namespace gavel::auction {

// Hides the sealed bids among commands without effect. Responses show the index and the time of the
// log's last command, so on a quiet server a visitor could otherwise count the sealed bids.
//
// While a sealed lot is open, the log's owner appends bursts of random size at random times. Each
// sealed bid is padded to a burst too, so a visitor cannot tell which bursts contain a bid. The
// times depend only on public facts. Loop thread only.
class CoverEntries {
  public:
    // Borrows the first three. `append` appends a command, and returns false if the log is busy.
    CoverEntries(Host& host, const AuctionBook& book, const LogClock& clock,
                 std::function<bool(Command)> append);
    ~CoverEntries() { host_.loop().cancel(timer_); }
    CoverEntries(const CoverEntries&) = delete;
    CoverEntries& operator=(const CoverEntries&) = delete;

    // True for a bid on a lot that hides its bids.
    bool is_sealed_bid(const Action& action) const;
    // Call it right after such a bid was appended.
    void pad_bid() { append_burst(1); }
    // Call it for each applied command, which may have made a sealed lot.
    void note(const Outcome& outcome);
    // Call it every second.
    void tick();

  private:
    void watch(const Auction& lot);
    // Nothing while no sealed lot takes bids.
    std::optional<std::int64_t> longest_pause_us();
    void schedule_burst();
    void append_burst(std::int64_t appended);
    std::int64_t random_between(std::int64_t least, std::int64_t most);

    Host& host_;
    const AuctionBook& book_;
    const LogClock& clock_;
    const std::function<bool(Command)> append_;
    // The sealed lots that are not over, with the log time at which each was first seen open.
    std::map<AuctionId, std::optional<std::int64_t>> lots_;
    TimerId timer_;
    std::int64_t burst_us_ = 0;  // log time at which the timer fires
};

}  // namespace gavel::auction
