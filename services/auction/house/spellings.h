#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "services/contract/bid_list.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {

// Finds how a free name was first spelled among the first limits::max_compared_names bids of one
// lot. It keeps a hash of each name, so that the bids are not unpacked again for each new bid.
class Spellings {
  public:
    // `comparable` is the comparable_name() of the name.
    // REQUIRES: `bids` is always the list of the same lot
    std::optional<std::string> first_of(const std::string& comparable, const BidList& bids) {
        while (hashes_.size() < std::min<std::size_t>(bids.size(), limits::max_compared_names)) {
            hashes_ += hash_of(comparable_name(bids[hashes_.size()].bidder));
        }
        const wchar_t hash = hash_of(comparable);
        for (auto at = hashes_.find(hash); at < hashes_.size(); at = hashes_.find(hash, at + 1)) {
            Bid known = bids[at];
            if (comparable_name(known.bidder) == comparable) return std::move(known.bidder);
        }
        return std::nullopt;
    }

  private:
    static wchar_t hash_of(const std::string& comparable) {
        return static_cast<wchar_t>(std::hash<std::string>()(comparable));
    }

    std::wstring hashes_;  // one for each bid; a string, because its find() is vectorized
};

}  // namespace gavel::auction
