#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/rules/live/live_lot.h"
#include "services/auction/rules/rising_price.h"

namespace gavel::auction {

enum class LiveRefusal : std::uint8_t {
    wrong_stage,
    maximums_only,  // the lot is not on the block yet
    after_hammer,
    below_ask,
    ask_too_low,  // not above the price
    no_bid,
    no_online_bid,
    other_winner,
    winner_unnamed,
    reserve_not_met,
    nothing_to_undo,
};

// An entry for the public list of bids.
struct LiveBid {
    std::string bidder;
    std::int64_t amount = 0;
    bool automatic = false;
    std::string retracted_by = {};  // see Bid
};

// The rules of a live lot. They are those of RisingPrice, with these differences:
//
// - The clerk can set the ask, which is the least next bid, and the step by which bids move it.
// - The room bids through the clerk, and can take an online bid's place at the same amount.
// - Only the hammer sells, and every act or bid on the block can be undone.
//
// No refusal and no public value depends on a maximum that the price has not reached.
class Hammer {
  public:
    // Logs of older formats are replayed with the rules `first`. These refuse an undo beyond the
    // newest `open`. They also let the clerk sell to another bidder while a bidder in the room
    // leads with a maximum, which `strict` refuses.
    enum class Edition : std::uint8_t { first, strict };

    // Borrows the rules.
    Hammer(const AuctionRules& rules, Money starting_bid, Edition edition = Edition::strict)
        : rules_(rules), starting_bid_(starting_bid.units), edition_(edition) {}

    std::int64_t ask(const LiveState& state) const;
    // The step by which a bid at the ask moves it.
    std::int64_t step(const LiveState& state) const { return step_at(state, ask(state)); }

    std::optional<LiveRefusal> refusal_of(const LiveLot& lot, const LiveMove& move) const;
    // These three return the entries for the list of bids. REQUIRES: no refusal_of() the move
    std::vector<LiveBid> apply(LiveLot& lot, LiveMove move) const;
    // Removes the bidder's latest offer, or all of them. Returns none if there is no offer. A lot
    // that is knocked down to this bidder becomes passed.
    std::vector<LiveBid> void_offers(LiveLot& lot, const std::string& bidder, bool all) const;
    // Call after the reserve was lowered. Raises the price to it if the leader's maximum reaches
    // it.
    std::vector<LiveBid> lift_to_reserve(LiveLot& lot) const;

  private:
    std::int64_t step_at(const LiveState& state, std::int64_t amount) const;
    std::optional<LiveRefusal> refusal_on_block(const LiveLot& lot, const LiveMove& move) const;
    bool names_other_winner(const LiveLot& lot, const LiveMove& move) const;
    bool can_undo(const LiveLot& lot) const;
    std::vector<LiveBid> record(LiveLot& lot, const LiveMove& move) const;
    std::vector<LiveBid> change(LiveState& state, const LiveMove& move) const;
    std::vector<LiveBid> compete(LiveState& state, const LiveMove& offer) const;
    std::vector<LiveBid> undo(LiveLot& lot) const;
    bool remove_offers(LiveLot& lot, const std::string& bidder, bool all) const;
    bool lift(LiveState& state) const;
    LiveBid lead_without(const LiveState& state, const std::string& bidder) const;

    const AuctionRules& rules_;
    std::int64_t starting_bid_;
    Edition edition_;
};

// The entry that an undo takes back; null if there is none. It is never an `open`, a `park` or a
// maximum that was left while the lot was upcoming. Of the entries before a `park`, only bids can
// be undone.
const LiveLot::Entry* next_to_undo(const LiveLot& lot);

// The act is an undo, and takes back a `pass_out`.
bool undoes_copy(const LiveLot& lot, LiveAct act);

// True for the acts that let maximums bid against the room or that restore earlier bids. Only these
// acts may carry LiveMove::voids.
bool can_void_offers(const LiveLot& lot, LiveAct act);

inline bool is_knocked_down_to(const LiveLot& lot, const std::string& bidder) {
    return lot.now.stage == LiveStage::knocked_down && lot.now.leader == bidder;
}

// The standing offers of bidders who have a name, in their order.
std::vector<Offer> named_offers(const LiveLot& lot);

}  // namespace gavel::auction
