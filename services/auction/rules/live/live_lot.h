#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

// The state of a lot that an auctioneer calls. The log stores the numbers of these values. Amounts
// are in units of Money, and for one of the lot's AuctionRules::units.
namespace gavel::auction {

// A lot that is over keeps its last stage, which decides its result. Clients then see "FINAL".
enum class LiveStage : std::uint8_t { upcoming, on_block, knocked_down, passed };
inline constexpr std::array live_stages = {"UPCOMING", "ON_BLOCK", "KNOCKED_DOWN", "PASSED"};

enum class LiveCall : std::uint8_t { none, fair_warning, last_call };
inline constexpr std::array live_calls = {"", "fair_warning", "last_call"};

// `absentee`: Gavel has made the bid out of a maximum.
enum class BidSource : std::uint8_t { online, absentee, room };
inline constexpr std::array bid_sources = {"online", "absentee", "room"};

// A bidder sends `bid`. The clerk sends all other acts.
enum class LiveAct : std::uint8_t {
    bid,
    open,
    ask,
    floor,
    overrule,
    call,
    sell,
    pass,
    park,
    finish,
    pass_out,
    undo,
    name,
};
inline constexpr std::array live_acts = {"bid",      "open", "ask",  "floor", "overrule",
                                         "call",     "sell", "pass", "park",  "finish",
                                         "pass_out", "undo", "name"};

inline bool needs_bidder(LiveAct act) {
    return act == LiveAct::pass_out || act == LiveAct::name;
}

inline const char* to_string(LiveAct act) {
    return live_acts.at(static_cast<std::size_t>(act));
}
inline const char* to_string(LiveCall call) {
    return live_calls.at(static_cast<std::size_t>(call));
}

// An act with its fields. 0 and "" are absent.
struct LiveMove {
    LiveAct act = LiveAct::bid;
    std::string bidder = {};
    std::int64_t amount = 0;  // of a bid, or the ask
    std::int64_t step = 0;
    LiveCall call = LiveCall::none;
    bool is_maximum = false;
    bool force = false;
    // The bidders who can no longer buy the lot, and whose offers the act removes. The book adds
    // them to the act in the journal; no client sends them.
    std::vector<std::string> voids = {};
    bool operator==(const LiveMove&) const = default;
};

// All that an undo restores.
struct LiveState {
    LiveStage stage = LiveStage::upcoming;
    std::string leader = {};  // "": there is no bid
    std::int64_t price = 0;
    std::int64_t maximum = 0;  // secret: the leader's, at least the price; 0: there is none
    BidSource source = BidSource::online;
    std::int64_t ask = 0;   // 0: the starting bid, or one step above the price
    std::int64_t step = 0;  // 0: that of the increments
    LiveCall call = LiveCall::none;

    bool takes_bids() const { return stage <= LiveStage::on_block; }
    bool operator==(const LiveState&) const = default;
};

struct LiveLot {
    struct Entry {
        LiveMove move;
        LiveState before;
        bool is_hidden = false;  // a leader's maximum that has changed nothing public
        bool operator==(const Entry&) const = default;
    };

    LiveState now;
    std::uint64_t sequence = 0;                  // counts the public changes
    std::vector<Entry> entries = {};             // neither undone nor voided
    std::vector<std::uint64_t> passed_out = {};  // the ids of its copies
    bool operator==(const LiveLot&) const = default;
};

}  // namespace gavel::auction
