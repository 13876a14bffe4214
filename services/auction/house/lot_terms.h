#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/contract/input.h"

// How filters find lots. Each lot has some terms, and an inverted index lists the lots of each
// term, in order of creation and by their ends: LotIndex for the book, and ArchiveIndex for the
// archive. A term is a hash, so the caller compares each lot that it finds with its query.
namespace gavel::auction {

// The archive stores terms, so these letters never change.
enum class Fact : char {
    any = '*',   // of each lot in the book
    over = '.',  // of each lot that is over
    status = 't',
    outcome = 'o',
    sale = 'a',
    category = 'c',  // a searchable_text()
    reference = 'r',
    seller = 's',  // like the next, a name in any spelling
    bidder = 'b',  // also of a sealed bid, and the winner
};

using Term = std::int32_t;
Term term_of(Fact fact, std::string_view value = {});

// All terms of the lot, except Fact::any and those of its bids.
std::vector<Term> terms_without_bids(const Auction& lot);

// The log time of the lot's public `closing_time`. An open lot without an end comes last.
std::int64_t end_us_of(const Auction& lot);

// The place of a lot in a list.
struct LotPlace {
    std::int64_t end_us = 0;  // see end_us_of(); 0 in the order of creation
    AuctionId id = 0;         // in the order of the requests that created the lots
    auto operator<=>(const LotPlace&) const = default;
};

struct LotSearch {
    std::vector<Term> terms;  // a lot must have all of them; the index reads the list of the first
    ListOrder order = ListOrder::creation;
    std::optional<LotPlace> after = {};
    std::int64_t ends_after_us = -1;  // only in an order by end

    // The search covers the places between these two, without them.
    LotPlace lower_bound() const;
    LotPlace upper_bound() const;
};

// Gets the lots of a search in its order, until it returns false.
using VisitPlace = std::function<bool(LotPlace)>;

}  // namespace gavel::auction
