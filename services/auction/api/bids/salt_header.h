#pragma once

#include <bitset>

#include "common/http/response.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/book/outcome.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// The header Gavel-Salt, with which a bidder can open the commitment to her own amount
// (docs/api/proofs.md). Anybody who knows a salt can find the amount by trying all amounts. So the
// header is sent only in response to the bid, or to a repetition of it, which contains the amount
// anyway.
class SaltHeader {
  public:
    SaltHeader() = default;
    // Notes which amounts of the action the journal of its lot hides. `lot` may be null.
    SaltHeader(const Action& action, const Auction* lot);

    bool is_needed() const { return hidden_.any(); }
    // Adds a salt, or `none`, for each accepted bid. REQUIRES: `outcomes` are Outcome::bids,
    // and the receipt is that of the action.
    void add_to(Response& response, const Auction& lot, const std::vector<BidOutcome>& outcomes,
                const Receipt& receipt) const;

  private:
    // By the position in the request.
    std::bitset<limits::max_salted_bids> hidden_;
    std::bitset<limits::max_salted_bids> maximums_;
};

}  // namespace gavel::auction
