#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/append_only.h"
#include "common/base/money.h"
#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "services/contract/bid_list.h"
#include "services/contract/event.h"
#include "services/contract/rule_history.h"

namespace gavel {

// The JSON of one auction, as answers and streams contain it. It follows from the auction's events;
// a bid is rendered when it is first read, and later answers copy its text. Bids are only appended,
// so the auction can be rendered as it was after earlier numbers of bids. An edit replaces the
// whole document, since there are no bids yet; a correction changes all versions of it. Not
// thread-safe, nor are its const functions.
class AuctionDocument {
  public:
    // The auction as it was after `bid_count` bids.
    struct Version {
        std::uint32_t bid_count = 0;
        AuctionStatus status = AuctionStatus::open;
    };

    // REQUIRES: event.describes_auction(). `lot` is the auction's number in the catalogue, in which
    // the first one has 1. Ids are unsuitable for it, since they follow from the time. 0: none.
    explicit AuctionDocument(const Event& created, std::uint64_t lot = 0);
    // Applies the next event of the auction; does nothing for `created`.
    void apply(const Event& event);
    // In place of an event for each bid: takes all bids at once. Then note_bid() must follow for
    // each number of bids after which the auction is to be rendered, in rising order without gaps.
    void take_bids(BidList bids) { bids_ = std::move(bids); }
    void note_bid(std::uint32_t bid_count, const Event& bid);
    // The auction can be rendered as it was after that many bids.
    bool has_version(std::uint32_t bid_count) const {
        return !has_rules() || rules_->history.has(bid_count);
    }

    bool has_rules() const { return rules_ != nullptr; }
    // Its bids are secret until the end, and so is their number.
    bool hides_bids() const { return has_rules() && rules_->is_sealed && !is_over(status_); }
    // See Event::is_called().
    bool is_called() const { return has_rules() && rules_->is_called && !is_over(status_); }
    // Event::rule_state after that many bids. REQUIRES: has_rules()
    std::string rule_state(std::uint32_t bid_count) const;

    std::uint64_t id() const { return id_; }
    std::uint64_t lot() const { return lot_; }
    std::uint64_t sale_id() const { return sale_id_; }  // 0: it is in no sale
    std::int64_t closing_time_us() const { return closing_time_us(current()); }
    AuctionStatus status() const { return status_; }

    Version current() const { return {static_cast<std::uint32_t>(bids_.size()), status_}; }
    // After that many bids.
    Money price(std::uint32_t bid_count) const;
    // A JSON string with its quotes; "\"\"" when there was no bid.
    std::string highest_bidder_json(std::uint32_t bid_count) const;

    // Appends the auction object; `without_bids` replaces its `bids` by their number, `bid_count`,
    // and adds `lot`.
    void append_json(std::string& out, Version version, bool without_bids = false) const;
    // The same in parts: the text before the first bid, then each bid from 0 with its leading
    // comma. The caller appends "]}", or "}" without bids.
    void append_until_bids(std::string& out, Version version, bool without_bids) const;
    void append_bid(std::string& out, std::uint32_t number) const;
    // The approximate length of that text.
    std::size_t size_bytes(Version version, bool without_bids = false) const;

  private:
    struct Rules {
        std::string rules;       // Event::rules
        bool is_sealed = false;  // by the format in `rules`
        bool is_called = false;
        RuleHistory history;
        std::string result;  // Event::rule_state of the event that ended the auction
        // Replaces the rule state after this number of bids.
        std::optional<std::pair<std::uint32_t, std::string>> corrected;
    };

    // A result that the house has given.
    struct Overruling {
        std::string winner_json;
        Money price;
    };

    void describe(const Event& event);
    void correct(const Event& event);
    void replace_rule_state(const Event& event);
    void take_result(const Event& event);
    void move_end(std::int64_t to_us);
    void add_bid(const Event& event);
    std::string_view highest_bidder(std::uint32_t bid_count) const;
    // Null if the state must be rebuilt from the history.
    const std::string* stored_rule_state(std::uint32_t bid_count) const;
    void render_bids(std::uint32_t bid_count) const;
    // 0: the auction does not end by itself.
    std::int64_t closing_time_us(Version version) const;
    void append_rules(std::string& out, Version version) const;

    std::uint64_t id_;
    std::uint64_t lot_;
    std::uint64_t sale_id_ = 0;
    Money starting_bid_;
    std::int64_t duration_seconds_ = 0;
    std::int64_t closing_time_us_;
    std::int64_t moved_by_us_ = 0;  // by operators and corrections of the clock, not by bids
    AuctionStatus status_;
    bool is_paused_ = false;
    std::int64_t status_since_us_ = 0;
    std::string head_;  // from `{"id"` to the value of starting_bid
    BidList bids_;
    // The objects of the first bids, with commas between, and the end of each.
    mutable AppendText bids_text_;
    mutable AppendList<AppendText::Place> bid_ends_;
    std::unique_ptr<Rules> rules_;            // null: an auction without rules
    std::string settlement_;                  // Event::settlement
    std::unique_ptr<Overruling> overruling_;  // null: the bids have given the result
};

// The text of AuctionDocument::append_json(), piece by piece. Later bids do not change it.
class AuctionText {
  public:
    AuctionText(AuctionDocument::Version version, bool without_bids)
        : version_(version), without_bids_(without_bids) {}

    // Appends the next piece, until `out` has limits::response_piece_bytes. Returns true after the
    // last one. `auction` may be another copy each time.
    bool append_piece(const AuctionDocument& auction, std::string& out);

  private:
    AuctionDocument::Version version_;
    bool without_bids_;
    bool begun_ = false;
    std::uint32_t next_bid_ = 0;
};

// {"auction": …} with status 200. A long answer is rendered while the client reads it
// (piece_stream.h). `reference` is as for add_reference(). Borrows the scheduler.
Response auction_answer(Scheduler& scheduler, std::shared_ptr<const AuctionDocument> auction,
                        AuctionDocument::Version version, bool without_bids,
                        std::string reference = {});

// Adds a member that not every reader may get to the auction object that begins at this offset of
// the text. Does nothing if `reference` is empty.
void add_reference(std::string& json, std::size_t offset, std::string_view reference);

}  // namespace gavel
