#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "services/auction/proofs/bid_receipt.h"
#include "services/auction/proofs/proof_chain.h"
#include "services/auction/proofs/proof_replay.h"

namespace gavel::auction {

// Compares a proof with the signed receipts of one bidder. Each function fails (fail_proof()) at a
// contradiction, and adds sentences to `notes`. Without receipts they do nothing. Borrows the
// chain.
class ReceiptCheck {
  public:
    // Checks that the proof has each bid of the receipts, and a commitment for each opening.
    ReceiptCheck(const ProofChain& chain, std::vector<BidReceipt> receipts,
                 std::vector<std::string>& notes);

    // Checks that the proof's prices also follow from the bidder's true amounts, and that its
    // result is the signed one. `replayed` is the replay of the proof alone.
    void check_result(const Replayed& replayed, std::vector<std::string>& notes) const;

    // No receipt can prove that the bidder did not make a bid. So this lists the secret bids in her
    // name that she has not opened, with the result that the auction would have without them.
    // REQUIRES: check_result() has passed, if the auction is over and was not cancelled.
    void list_unopened_bids(std::vector<std::string>& notes) const;

  private:
    // A bid of the proof whose amount has a commitment.
    struct SecretBid {
        SecretPlace place;
        std::string bidder;  // "" if it is sealed and not opened
        std::int64_t time_us = 0;
    };

    void find_secret_bids();
    void check_lines(const BidReceipt& receipt) const;
    void check_sealed_bids(const BidReceipt& receipt) const;
    void check_end(const BidReceipt& receipt) const;
    void open(const BidReceipt::Opening& opening);
    // Fails if a restore has lost what the house accepted at this time.
    void fail_if_restored(const BidReceipt& receipt, std::int64_t time_us) const;
    // The bidder's secret bids that her receipts do not open.
    std::vector<SecretPlace> unopened_bids() const;
    bool depends_on_unknown_maximums() const;

    const ProofChain& chain_;
    std::vector<BidReceipt> receipts_;
    std::vector<std::string> bidders_;
    std::multimap<std::string, SecretBid> secret_bids_;  // by commitment
    OwnAmounts own_;
};

}  // namespace gavel::auction
