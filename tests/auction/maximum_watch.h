#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "common/base/json.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/proof.h"

namespace gavel::auction {

// "50 818 ": the maximums that the lot's proof opens, in whole amounts.
inline std::string opened_maximums(const Auction& lot) {
    std::string opened;
    std::istringstream lines(proof_of(lot, "log"));
    for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with(R"({"opens")")) continue;
        const nlohmann::json opening = parse_json(line);
        if (opening.at("field") != "max_amount") continue;
        opened += std::to_string(opening.at("value").get<std::int64_t>()) + ' ';
    }
    return opened;
}

// Follows a lot command by command, and notes which maximums a price reaches while they stand.
class MaximumWatch {
  public:
    // Call it after each command.
    void look_at(const Auction& lot) {
        while (place_.n < lot.journal.acts) add_offers(read_act(lot, place_));
        const std::vector<Offer> standing = standing_offers(lot);
        // A maximum that buys the lot is not kept among its offers.
        const bool is_bought = lot.status == AuctionStatus::bought;
        for (Maximum& maximum : maximums_) {
            const auto is_same = [&maximum](const Offer& offer) {
                return offer.is_maximum && offer.bidder == maximum.offer.bidder &&
                       offer.amount == maximum.offer.amount;
            };
            maximum.stands = maximum.stands &&
                             (is_bought || std::any_of(standing.begin(), standing.end(), is_same));
            for (std::size_t number = bid_count_; number < lot.bids.size(); ++number) {
                maximum.is_reached |=
                    maximum.stands && lot.bids[number].amount >= maximum.offer.amount;
            }
        }
        bid_count_ = lot.bids.size();
    }

    // Returns the number of maximums that stay closed although some price was as high.
    int check_proof_of(const Auction& lot) {
        look_at(lot);
        std::string reached;
        int protected_count = 0;
        for (const Maximum& maximum : maximums_) {
            const Money amount = maximum.offer.amount;
            if (maximum.is_reached) {
                reached += std::to_string(amount.units / Money::units_per_whole) + ' ';
            } else if (std::any_of(lot.bids.begin(), lot.bids.end(),
                                   [amount](const Bid& bid) { return bid.amount >= amount; })) {
                ++protected_count;
            }
        }
        CHECK(opened_maximums(lot) == reached);
        return protected_count;
    }

  private:
    struct Maximum {
        Offer offer;
        bool stands = true;
        bool is_reached = false;
    };

    void add_offers(const JournalAct& act) {
        if (!act.action) return;
        if (const auto* const bid = std::get_if<PlaceBid>(&*act.action)) {
            if (bid->is_maximum) maximums_.push_back({{bid->bidder, bid->amount}});
        } else if (const auto* const bids = std::get_if<PlaceBids>(&*act.action)) {
            for (const Offer& offer : bids->offers) {
                if (offer.is_maximum) maximums_.push_back({offer});
            }
        }
    }

    JournalPlace place_;
    std::size_t bid_count_ = 0;
    std::vector<Maximum> maximums_;
};

}  // namespace gavel::auction
