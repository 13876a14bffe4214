#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/json_writer.h"
#include "services/auction/api/authorization.h"
#include "services/auction/book/auction_book.h"

// What a bidder learns about her own maximums and sealed bids: their lots and times, but not their
// amounts. The desk can sign in as any guest, so a session gets no number that depends on an amount
// from before it began. A browser knows the amounts that it has sent, and sees from the times
// whether there are others.
namespace gavel::auction {

// The maximums of the leader of an open lot, or one bidder's sealed bids on it.
struct SecretBids {
    const Auction* lot = nullptr;  // valid until the next command
    // Log times of the bids that may be in force. Empty if the journal is too long to search.
    std::vector<std::int64_t> times_us;
};

// These two take time in proportion to the number of auctions.
std::vector<SecretBids> secret_bids_of(const AuctionBook& book, AccountNumber account);
// Only the maximums, which a journal shows to everybody. REQUIRES: the name is normalised.
std::vector<SecretBids> maximums_of_name(const AuctionBook& book, const std::string& name,
                                         AccessMode mode);

// Adds the member `secret_bids`, unless there are none.
void add_secret_bids(JSONMembers& out, const std::vector<SecretBids>& all);

// The caller's sums, in which a lot with a secret bid from before her session counts at its public
// price. `own` is the result of secret_bids_of().
Commitments commitments_for(const CallingAccount& caller, const std::vector<SecretBids>& own,
                            const AuctionBook& book);

// In place of Outcome::left_units, if the response must not state it.
inline constexpr std::int64_t undisclosed_units = -1;
// The outcome to render instead, if its `left_units` may reveal such a bid.
std::optional<Outcome> without_earlier_secrets(const Outcome& outcome, const CallingAccount& caller,
                                               const AuctionBook& book);

}  // namespace gavel::auction
