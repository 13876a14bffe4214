#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/contract/account.h"

// What a command has done, or why it has done nothing.
namespace gavel::auction {

// Of clients' commands, only those with the codes `accepted` and `bulk` change an auction.
// `prepared` and `aborted` also change transactions.
enum class OutcomeCode : std::uint8_t {
#define GAVEL_OUTCOME(name, permanence, status, code, field, text) name,
#include "services/auction/book/outcome.def"
#undef GAVEL_OUTCOME
};

enum class Permanence : std::uint8_t { lasting, temporary };

// In the order of OutcomeCode.
inline constexpr Permanence outcome_permanences[] = {
#define GAVEL_OUTCOME(name, permanence, status, code, field, text) Permanence::permanence,
#include "services/auction/book/outcome.def"
#undef GAVEL_OUTCOME
};

inline constexpr OutcomeCode last_outcome_code{std::size(outcome_permanences) - 1};

// True if a repeated key gets this outcome again.
constexpr bool is_lasting(OutcomeCode code) {
    return outcome_permanences[static_cast<std::size_t>(code)] == Permanence::lasting;
}

// The valid amounts next to a bid that is not on a step, in units of Money; 0 where there is none.
struct NearestSteps {
    std::int64_t below = 0;
    std::int64_t above = 0;
    bool operator==(const NearestSteps&) const = default;
};

// The outcome of one bid. Small, since the answer can be rendered again from it and the auction's
// list of bids, which only grows.
struct BidOutcome {
    OutcomeCode code = OutcomeCode::accepted;
    AuctionStatus status = AuctionStatus::open;  // of the auction, after the bid
    std::uint32_t bid_count = 0;                 // likewise
    std::int64_t left_units = 0;  // over_limit: the most that the account can pay for the auction
    NearestSteps nearest = {};    // off_step
    bool operator==(const BidOutcome&) const = default;
};

// The result of a command, for the client that sent it.
struct Outcome {
    std::uint64_t index = 0;  // the entry of the log with the command
    OutcomeCode code = OutcomeCode::accepted;
    AuctionId auction_id = 0;
    AuctionStatus status = AuctionStatus::open;
    std::uint32_t bid_count = 0;        // of the auction
    std::vector<BidOutcome> bids = {};  // one for each offer of a PlaceBids
    std::int64_t left_units = 0;        // as in BidOutcome
    AccountNumber account = 0;          // accounts_changed: the account, or the first new one
    // These two are 0 if there is an auction_id.
    SaleId sale_id = 0;  // of a command on a sale or its ledger
    // The number of auctions extended or marked, or of documents issued. For a command on an item
    // or an order, its id.
    std::uint32_t affected = 0;
    std::int64_t note = 0;      // noted: NoteRequest::note
    NearestSteps nearest = {};  // as in BidOutcome

    bool is_replayed = false;  // of an earlier command with the same key; set by the house
    bool operator==(const Outcome&) const = default;
};

// The command may have changed its auction.
inline bool has_effect(const Outcome& outcome) {
    const auto accepted = [](const BidOutcome& bid) { return bid.code == OutcomeCode::accepted; };
    return outcome.code == OutcomeCode::accepted ||
           std::any_of(outcome.bids.begin(), outcome.bids.end(), accepted);
}

// Why a command has no outcome. After `lost` it may still take effect; after all others it does
// not.
enum class SubmitError : std::uint8_t {
    none,
    overloaded,  // too many commands wait
    log_full,    // no room on disk
    no_leader,   // this process does not own the log
    lost,        // its entry was not applied in time
    old_node,    // a node of the cluster has an older version, which does not know this command
    key_quota,   // the client has used too many idempotency keys
    keys_unreadable,     // the disk may have its idempotency key, and cannot be read now
    archive_unreadable,  // the ledger that it needs is on disk, and cannot be read now
    clocks_disagree,     // the servers' clocks differ, and by one of them its auction has ended
    end_undecided,       // the end of its auction has passed, and an outage may move it
};

// Receives the outcome of a command. Null unless the error is `none`.
using Done = std::function<void(SubmitError, const Outcome* outcome)>;

}  // namespace gavel::auction
