#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gavel::auction {

// The result of a check.
struct ProofReport {
    struct Fault {
        std::uint64_t n = 0;      // the number of the act; 0: the file as a whole
        std::uint64_t index = 0;  // of the log; 0: not known
        std::string what;         // a sentence
    };
    std::vector<Fault> faults;  // empty: the proof holds
    // Sentences: what holds, and what could not be checked.
    std::vector<std::string> notes;
    std::string auction_id;
    std::string head;  // the hash of the last act

    bool holds() const { return faults.empty(); }
};

// Checks the text of a proof (proof.h) offline. Each act must fit the one before it, and each
// opened secret its commitment. Then the acts are replayed: the rules must lead to the leader,
// the price, the end and the winner that they name. A secret that was not opened counts as the
// highest possible amount.
//
// `heads` is a text of HeadsWriter whose hash was published: the proof must have the auction's head
// in it. `receipt_files` are signed receipts of one bidder (bid_receipt.h): the proof must have her
// bids, and its result must follow from her true amounts.
ProofReport check_proof(std::string_view proof,
                        const std::optional<std::string_view>& heads = std::nullopt,
                        const std::vector<std::string>& receipt_files = {});

}  // namespace gavel::auction
