#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "common/base/money.h"
#include "services/auction/proofs/proof_chain.h"
#include "services/auction/rules/auction_result.h"

// Replays the acts of a proof in a book, so that the rules are those of every book.
namespace gavel::auction {

// Secret amounts that a bidder has opened herself.
using OwnAmounts = std::map<SecretPlace, Money>;

// As in: the lot was … `sold to "ann" for 50.0`
std::string in_words(const AuctionResult& result);

struct Replayed {
    std::size_t assumed = 0;  // amounts that nobody has opened
    bool has_closed_reserve = false;
    // After each act from the end of the auction on, by the number of the act.
    std::map<std::uint64_t, AuctionResult> results;
};

// Fails (fail_proof()) unless the rules lead to the leaders, prices, ends and the winner that the
// lines name. An amount that nobody has opened counts as the highest possible one.
Replayed replay_proof(const ProofChain& chain, const OwnAmounts& own = {});

// The result at the end of the auction, had it not got the bids with these amounts. Acts that the
// rules refuse then have no effect. REQUIRES: the auction is over, and replay_proof() has passed.
AuctionResult result_without(const ProofChain& chain, const OwnAmounts& own,
                             const std::set<SecretPlace>& left_out);

}  // namespace gavel::auction
