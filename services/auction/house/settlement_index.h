#pragma once

#include <compare>
#include <optional>
#include <set>
#include <string>

#include "services/auction/book/auction.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/tables/account_table.h"
#include "services/contract/names.h"

namespace gavel::auction {

// The lots of the auctions in the book that are over, sorted by bidder, so that a page of them
// needs no search. LiveBook updates it with the book. The place of an earlier winner stays until
// the auction leaves the book, so the caller ignores places that are out of date. Not thread-safe.
class SettlementIndex {
  public:
    struct Place {
        AccountNumber account = 0;  // 0: a free name
        std::string name;           // comparable_name(); "": nobody
        AuctionId auction_id = 0;
        auto operator<=>(const Place&) const = default;

        bool has_same_bidder(const Place& other) const {
            return account == other.account && name == other.name;
        }
    };
    static Place place_of(const std::string& bidder, AuctionId id) {
        const AccountNumber account = account_named(bidder);
        return {account, account != 0 ? "" : comparable_name(bidder), id};
    }

    // Of an auction that is over. Nothing if it needs no settlement.
    static std::optional<Place> place_of(const Auction& auction) {
        const AuctionResult result = current_result(auction);
        const bool has_offers = auction.settlement && !auction.settlement->offers.empty();
        const bool is_untouched = auction.bids.empty() && result.winner.empty() && !has_offers;
        if (is_untouched || result.kind == AuctionResult::Kind::cancelled) return std::nullopt;
        return place_of(result.winner, auction.id);
    }

    // Call it after each change of an auction that is over.
    void update(const Auction& auction) {
        const auto place = place_of(auction);
        if (!place) return;
        won_.insert(*place);
        if (!auction.settlement || auction.settlement->offers.empty()) return;
        offered_.insert(place_of(auction.settlement->offers.back().bidder, auction.id));
    }
    // The auction leaves the book.
    void remove(const Auction& auction) {
        won_.erase(place_of(result_of(auction).winner, auction.id));
        for (const Correction& one : auction.corrections) {
            if (one.replaces_result()) won_.erase(place_of(one.bidder, auction.id));
        }
        if (!auction.settlement) return;
        for (const LotOffer& offer : auction.settlement->offers) {
            const Place place = place_of(offer.bidder, auction.id);
            won_.erase(place);
            offered_.erase(place);
        }
    }

    // By winner; lots with bids but without a winner come first. A place is out of date if it is
    // not place_of() its auction.
    const std::set<Place>& won() const { return won_; }
    // By the bidder to whom the lot was offered. A place is out of date if that offer is not open.
    const std::set<Place>& offered() const { return offered_; }

  private:
    std::set<Place> won_;
    std::set<Place> offered_;
};

}  // namespace gavel::auction
