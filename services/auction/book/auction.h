#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/base/append_only.h"
#include "common/base/crypto.h"
#include "common/base/money.h"
#include "services/auction/book/lot.h"
#include "services/auction/rules/auction_result.h"
#include "services/auction/rules/auction_rules.h"
#include "services/auction/rules/correction.h"
#include "services/auction/rules/invoice_sums.h"
#include "services/auction/rules/live/live_lot.h"
#include "services/auction/rules/rising_price.h"
#include "services/auction/rules/sealed_bids.h"
#include "services/auction/rules/settlement.h"
#include "services/contract/amount_due.h"
#include "services/contract/bid_list.h"
#include "services/contract/event.h"

namespace gavel::auction {

// Optional heap-allocated value with value semantics: an absent one costs a pointer.
template <class T>
class Boxed {
  public:
    Boxed() = default;
    // Implicit, as that of an optional.
    Boxed(T value) : value_(std::make_unique<T>(std::move(value))) {}
    Boxed(const Boxed& other)
        : value_(other.value_ == nullptr ? nullptr : std::make_unique<T>(*other.value_)) {}
    Boxed(Boxed&&) noexcept = default;
    Boxed& operator=(Boxed other) noexcept {
        value_ = std::move(other.value_);
        return *this;
    }
    ~Boxed() = default;

    T& operator*() const { return *value_; }
    T* operator->() const { return value_.get(); }
    explicit operator bool() const { return value_.get() != nullptr; }
    bool operator==(std::nullptr_t) const { return value_ == nullptr; }
    bool operator==(const Boxed& other) const {
        if (value_ == nullptr || other.value_ == nullptr) return value_ == other.value_;
        return *value_ == *other.value_;
    }

  private:
    std::unique_ptr<T> value_;
};

// The rules of an auction and the values that follow from them and the bids. Part of the book.
//
// An auction with rules also has a public list of bids that only grows, and whose last bid has the
// leader and the price. An offer with a maximum adds up to two bids: the highest one of the bidder
// who lost, and the one that Gavel made for the leader. A retraction adds one, with the new leader
// and price. Sealed bids are added when the auction ends. So the number of bids and the status
// determine the public state of the auction at any time.
//
// Its times are by the auction's own clock (Auction::ahead_us).
struct RuleState {
    struct Extension {
        std::uint32_t bid_number = 0;  // of the bid that extended the auction
        std::int64_t closing_time_us = 0;
        bool operator==(const Extension&) const = default;
    };
    // A maximum that was retracted, voided or undone, and of which the bidder had no second one.
    struct Withdrawal {
        std::string bidder;
        Money maximum;
        std::uint32_t bid_number = 0;  // of the first entry in the list of bids without it
        bool operator==(const Withdrawal&) const = default;
    };

    AuctionRules rules;
    std::int64_t opened_us = 0;         // when it opened or will open
    std::int64_t first_end_us = 0;      // the end without extensions; 0: none
    std::vector<Extension> extensions;  // by bid number
    // The lowest purchase_price() that was later raised or removed; recorded from format 36 on.
    std::optional<Money> price_before_raise;

    // Secret. The leader's maximum; not used while there is no leader.
    Money maximum;
    // Secret. The offers that were not retracted; only if bids can be retracted.
    std::vector<Offer> offers;
    // Secret. By bid number; recorded from Command::rules_with_strict_live_acts on.
    std::vector<Withdrawal> withdrawals;
    // Secret until the end. One for each bidder, in the order of their first bids.
    std::vector<SealedBid> sealed;
    std::unordered_map<std::string, std::size_t> sealed_of;  // by bidder
    Boxed<LiveLot> live;  // of a live lot, whose acts also change it without a bid

    bool operator==(const RuleState&) const = default;

    // The number of extensions, and the end, when the list had that many bids.
    std::uint32_t extensions_after(std::uint32_t bid_count) const;
    std::int64_t closing_time_after(std::uint32_t bid_count) const;
};

// The public, hash-chained list of the acts of an auction (journal.h), from which receipts and
// proofs are made. Part of the book.
struct Journal {
    // The first act after a restore from a backup. Its line names the new generation of the log.
    struct Restore {
        std::uint32_t act = 0;
        std::string generation;
        bool operator==(const Restore&) const = default;
    };

    std::uint32_t acts = 0;  // 0: the auction is from before there were journals
    // Of the last act: the number of bids after it.
    std::uint32_t last_bid_count = 0;
    Digest head{};       // the hash of the last act's line
    std::string seed;    // secret, see CreateAuction
    AppendText records;  // the acts as bytes
    // Of the last act.
    std::uint64_t last_index = 0;
    std::int64_t last_us = -1;  // log time; -1: there is no act
    // From this entry of the log on, salts depend on the time of their act. 0: none does yet.
    std::uint64_t timed_from = 0;
    std::vector<Restore> restores;

    bool has_timed_salts(std::uint64_t index) const {
        return timed_from != 0 && index >= timed_from;
    }

    bool is_kept() const { return acts > 0; }
    bool operator==(const Journal&) const = default;
};

// The edits of an auction (EditAuction), and what other changes have replaced. Part of the book.
struct Edits {
    std::uint32_t count = 0;
    std::int64_t last_us = 0;  // log time
    // The lines of the journal up to the last edit, without line feeds. Later lines follow from the
    // auction, which no longer has the values of these.
    std::vector<std::string> lines;
    // The reserve that the first line has committed to; no value while the lot still has it.
    std::optional<std::optional<Money>> first_reserve = {};
    bool operator==(const Edits&) const = default;
};

// A public correction of a lot (CorrectAuction). Part of the book.
struct Correction {
    CorrectionKind kind = CorrectionKind::amend;
    CorrectionReason reason = CorrectionReason::other;
    std::string by;            // the account of the operator or clerk, like "#7"
    std::int64_t time_us = 0;  // log time
    std::string bidder = {};   // void_bid, award
    bool all = false;          // void_bid
    // void_bid: the entry in the list of bids that has the new leader and price.
    std::uint32_t bid_number = 0;
    std::optional<Money> price = {};  // award
    // void_bid: the new leader, if the voided bid has shown this bidder's maximum. award,
    // void_result: the winner before, or the leader who has lost an open lot. "": nobody.
    std::string affected = {};
    // amend: the values before it, of the fields that it has changed.
    std::optional<std::string> name = {};
    std::optional<std::optional<std::string>> description = {};
    std::optional<std::string> category = {};
    std::optional<std::vector<LotImage>> images = {};
    bool moves_end = false;
    bool changes_reserve = false;

    bool replaces_result() const {
        return kind == CorrectionKind::award || kind == CorrectionKind::void_result;
    }
    bool operator==(const Correction&) const = default;
};

// Sales take their ids from the same sequence as auctions.
using SaleId = std::uint64_t;

// The place of a lot in its sale (sale.h). Part of the book.
struct SalePlace {
    SaleId sale_id = 0;
    std::string lot_number;
    bool has_own_end = false;    // the sale's end does not move it
    std::int64_t paused_us = 0;  // log time; 0: the lot is not paused
    // With its sale, or by the undo of the `pass_out` that made it. It has no result.
    bool is_discarded = false;
    // Only for copies that were made from format 28 on. The original's reserve is not a rule of the
    // copy; it is kept here, because the original can be archived first.
    bool is_copy = false;
    std::optional<Money> reserve_of_original = {};
    bool operator==(const SalePlace&) const = default;
};

// The last result of uncounted_bids(), which reads all bids up to the last retraction. It is
// derived from them, so it is neither stored nor compared.
struct UncountedBids {
    std::int64_t closing_time_us = 0;  // at that retraction
    std::uint32_t end = 0;             // of the bids that were read
    std::uint32_t count = 0;
    bool operator==(const UncountedBids&) const { return true; }
};

// One auction in the book. The list of bids only grows, so its first n bids are the state after the
// nth bid. Each bid is above the one before, except where RuleState says otherwise.
struct Auction {
    AuctionId id = 0;
    // Its place in the order of creation, from 1: the number of the lot in the catalogue.
    std::uint64_t number = 0;
    std::string name;
    std::optional<std::string> description;  // without a value: null in JSON
    Boxed<LotDetails> details;               // null when they are empty
    Money starting_bid;
    std::int64_t duration_seconds = 0;
    std::int64_t closing_time_us = 0;  // by the auction's own clock; 0: none
    // It was open in a house that required accounts. Nobody bids on it under a free name, whatever
    // the settings of a later start are.
    bool needs_account = false;
    bool has_exact_end = false;  // the seller has given the time, not a duration
    AuctionStatus status = AuctionStatus::open;
    BidList bids;
    Boxed<RuleState> rule_state;  // null for a plain auction
    Journal journal;
    Boxed<Edits> edits;  // null: there was none
    // Null: the house has marked and offered nothing since the end.
    Boxed<Settlement> settlement;
    std::vector<Correction> corrections;  // at most limits::max_corrections
    Boxed<SalePlace> place;               // null: it is in no sale. Otherwise it has a rule state.
    AuctionId relists = 0;                // as in CreateAuction
    // Index of the last log entry that changed this auction. 0: unknown, because no command of
    // rules version 5 or later has been applied.
    std::uint64_t changed_index = 0;
    // Of an auction that is over: log time of the last change, or the end of an open lot offer. 0
    // before version 12 of the rules. It leaves the book some days later (AuctionBook::apply()).
    std::int64_t resting_since_us = 0;

    // The auction's own clock minus log time. The end, the opening and the times of the rules are
    // by the auction's own clock: when the platform's clock is corrected, this offset changes, and
    // the auction keeps its announced times. When an operator extends all auctions, it changes, and
    // all times of the auction move together.
    std::int64_t ahead_us = 0;
    mutable UncountedBids uncounted;
    // Converts one of these times to log time. 0 is no time.
    std::int64_t in_log_time(std::int64_t own_us) const {
        return own_us == 0 ? 0 : own_us - ahead_us;
    }

    Money current_bid() const { return bids.empty() ? starting_bid : bids.back().amount; }
    std::string highest_bidder() const { return bids.empty() ? "" : bids.back().bidder; }
    LotDetails details_or_empty() const { return details ? *details : LotDetails(); }
    const AuctionRules& rules_or_plain() const {
        static const AuctionRules plain;
        return rule_state ? rule_state->rules : plain;
    }
    SaleId sale_id() const { return place ? place->sale_id : 0; }
    // Null for other lots.
    const LiveLot* live() const {
        return rule_state && rule_state->live ? &*rule_state->live : nullptr;
    }
    // The buyer pays this many times the price.
    std::int64_t units() const {
        return rule_state ? std::max<std::int64_t>(rule_state->rules.units, 1) : 1;
    }
    // What its buyer owes at this price, without premium and tax.
    Money amount_due(Money price) const { return gavel::amount_due(price, units()); }
    bool is_paused() const { return place && place->paused_us != 0; }
    bool is_discarded() const { return place && place->is_discarded; }
    // Its sale has not opened it, or has paused it, so it neither opens nor ends by itself.
    bool waits_for_sale() const {
        return place && (status == AuctionStatus::scheduled || place->paused_us != 0);
    }
    // Log time at which it opens or ends by itself; 0: never.
    std::int64_t due_us() const {
        if (waits_for_sale()) return 0;
        if (status == AuctionStatus::scheduled) return in_log_time(rule_state->opened_us);
        return status == AuctionStatus::open ? in_log_time(closing_time_us) : 0;
    }
    // It is not over, and the passing of time opens it, ends it or lowers its price.
    bool is_timed() const {
        if (is_over(status)) return false;
        return closing_time_us != 0 || due_us() != 0 || rules_or_plain().dutch.has_value();
    }
    // Its closing time has come at this log time. The status stays until the expire command.
    bool time_is_over(std::int64_t log_us) const {
        return closing_time_us != 0 && !waits_for_sale() && log_us >= in_log_time(closing_time_us);
    }
    // The last award or void_result; null if there was none.
    const Correction* corrected_result() const;
    // The list may have bids that were retracted, undone or voided.
    bool price_may_have_fallen() const;
    bool operator==(const Auction&) const = default;
};

// Adds one if the auction has none. REQUIRES: the auction is over.
inline Settlement& settlement_of(Auction& auction) {
    if (!auction.settlement) auction.settlement = Settlement{auction.journal.last_us};
    return *auction.settlement;
}

// The auction is sealed and not over: neither its bidders nor the number of its bids are public.
// With `status`: at the time when the auction had that status.
inline bool hides_its_bids(const Auction& auction, AuctionStatus status) {
    if (auction.rule_state == nullptr || !auction.rule_state->rules.is_sealed()) return false;
    return !is_over(status);
}
inline bool hides_its_bids(const Auction& auction) {
    return hides_its_bids(auction, auction.status);
}

// The public duration of an auction with that end. 0: it does not end by itself.
inline std::int64_t seconds_between(std::int64_t opened_us, std::int64_t end_us) {
    if (end_us == 0) return 0;
    return std::max<std::int64_t>((end_us - opened_us + 999'999) / 1'000'000, 1);
}

// It has no bids. Of a sealed auction that has opened, nobody may learn whether that is so.
// REQUIRES: the auction is not over.
inline bool is_editable(const Auction& auction) {
    const bool is_scheduled = auction.status == AuctionStatus::scheduled;
    return is_scheduled || (auction.bids.empty() && !hides_its_bids(auction));
}

// It has bids or an award, or nobody may learn whether it has bids.
inline bool may_have_bids(const Auction& auction) {
    if (auction.status == AuctionStatus::scheduled) return false;
    return !auction.bids.empty() || hides_its_bids(auction) ||
           auction.corrected_result() != nullptr;
}

}  // namespace gavel::auction
