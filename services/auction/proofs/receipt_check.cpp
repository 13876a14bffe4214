#include "services/auction/proofs/receipt_check.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/http/json_request.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/proof_check.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

std::string counted(std::size_t count, const std::string& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

// "2026-01-31 20:15:07 UTC"
std::string time_in_words(std::int64_t time_us) {
    return utc_text(time_us / 1'000'000, "%F %T UTC");
}

constexpr const char* fetch_again = "; if the proof is older than the receipt, download it again";

}  // namespace

ReceiptCheck::ReceiptCheck(const ProofChain& chain, std::vector<BidReceipt> receipts,
                           std::vector<std::string>& notes)
    : chain_(chain), receipts_(std::move(receipts)) {
    if (receipts_.empty()) return;
    find_secret_bids();
    for (const BidReceipt& receipt : receipts_) {
        if (receipt.auction_id != chain_.auction_id()) {
            fail_proof("the receipt is for the auction " + in_quotes(receipt.auction_id) +
                       ", and the proof for " + in_quotes(chain_.auction_id()));
        }
        check_lines(receipt);
        check_sealed_bids(receipt);
        check_end(receipt);
        bidders_.insert(bidders_.end(), receipt.bidders.begin(), receipt.bidders.end());
        notes.push_back("the proof has what the house has signed: " +
                        (receipt.lines.empty() ? counted(receipt.sealed_bids.size(), "sealed bid")
                                               : counted(receipt.lines.size(), "line")) +
                        " of the bidder" + (receipt.end ? ", and the end" : ""));
    }
    for (const BidReceipt& receipt : receipts_) {
        for (const BidReceipt::Opening& opening : receipt.openings) open(opening);
    }
}

void ReceiptCheck::find_secret_bids() {
    const auto add = [this](const ProofAct& act, const json& offer, std::uint64_t number) {
        const json* const opened = chain_.opened(act.n, "bidder", number);
        const std::string bidder = opened != nullptr && opened->is_string()
                                       ? opened->get<std::string>()
                                       : text_member(offer, "bidder");
        for (const std::string_view field : {amount_field, maximum_field}) {
            const auto amount = offer.find(field);
            if (amount == offer.end() || !amount->is_object()) continue;
            secret_bids_.emplace(
                text_member(*amount, "commitment"),
                SecretBid{{act.n, std::string(field), number}, bidder, act.time_us});
        }
    };
    for (const ProofAct& act : chain_.acts()) {
        const std::string kind = text_member(act.object, "act");
        if (kind == "bid") add(act, act.object, 0);
        const auto offers = act.object.find("offers");
        if (kind != "bids" || offers == act.object.end()) continue;
        std::uint64_t number = 0;
        for (const json& offer : *offers) add(act, offer, number++);
    }
}

// A restore leaves a gap in time between the last act of the backup and the first act after it.
void ReceiptCheck::fail_if_restored(const BidReceipt& receipt, std::int64_t time_us) const {
    std::int64_t before_us = 0;
    for (const ProofAct& act : chain_.acts()) {
        const std::string generation = text_member(act.object, "generation");
        if (!generation.empty() && generation != receipt.generation && before_us <= time_us &&
            time_us <= act.time_us) {
            fail_proof(act, "the house accepted the bid of " + time_in_words(time_us) +
                                " in an earlier generation of its log, and has lost it: it was "
                                "restored from a backup before " +
                                act_name(act.n));
        }
        before_us = act.time_us;
    }
}

// The hash of a line covers all lines before it, so the first line that differs locates the change.
void ReceiptCheck::check_lines(const BidReceipt& receipt) const {
    const auto& acts = chain_.acts();
    for (const BidReceipt::Line& line : receipt.lines) {
        if (line.n <= acts.size() && acts[line.n - 1].hash == line.hash) continue;
        fail_if_restored(receipt, line.time_us);
        const std::string signed_act = "the house has signed " + act_name(line.n);
        if (line.n > acts.size() && !chain_.is_over()) {
            fail_proof(line.n, line.index,
                       signed_act +
                           ", but the proof ends before it: the bid was dropped, or lost "
                           "in a restore" +
                           fetch_again);
        }
        const auto same = std::find_if(acts.begin(), acts.end(), [&line](const ProofAct& act) {
            return act.index == line.index;
        });
        if (same == acts.end()) {
            fail_proof(line.n, line.index,
                       signed_act + ", but the proof has no act with its index: it was dropped" +
                           (line.n > acts.size() ? fetch_again : ""));
        }
        if (same->n != line.n) {
            fail_proof(line.n, line.index,
                       signed_act + ", which is " + act_name(same->n) +
                           " in the proof: earlier acts were dropped, inserted or moved");
        }
        fail_proof(*same,
                   signed_act + " with another hash: this act or an earlier one was changed");
    }
}

void ReceiptCheck::check_sealed_bids(const BidReceipt& receipt) const {
    if (receipt.sealed_bids.empty()) return;
    const auto& acts = chain_.acts();
    const auto terms = std::find_if(acts.rbegin(), acts.rend(), [](const ProofAct& act) {
        return act.n == 1 || text_member(act.object, "act") == "edit";
    });
    for (const BidReceipt::SealedBid& bid : receipt.sealed_bids) {
        const std::string signed_bid =
            "the house has signed a sealed bid of " + time_in_words(bid.time_us);
        const auto found = secret_bids_.find(bid.commitment);
        if (found == secret_bids_.end()) {
            fail_if_restored(receipt, bid.time_us);
            fail_proof(signed_bid +
                       ", but the proof does not have its commitment: it was dropped or changed");
        }
        const SecretBid& in_proof = found->second;
        const ProofAct& act = acts[std::get<0>(in_proof.place) - 1];
        if (secret_bids_.count(bid.commitment) > 1) {
            fail_proof(act, signed_bid + ", which the proof has more than once");
        }
        if (in_proof.time_us != bid.time_us) {
            fail_proof(act, signed_bid + ", which has another time in the proof");
        }
        if (!in_proof.bidder.empty() && in_proof.bidder != bid.bidder) {
            fail_proof(act, signed_bid + " for " + in_quotes(bid.bidder) +
                                ", but the proof gives it to " + in_quotes(in_proof.bidder));
        }
    }
    if (terms->hash != receipt.terms) {
        fail_proof(*terms, "the lot had other terms when the house signed the sealed bid");
    }
}

void ReceiptCheck::check_end(const BidReceipt& receipt) const {
    if (!receipt.end) return;
    const auto& acts = chain_.acts();
    const std::uint64_t n = receipt.end->acts;
    if (n <= acts.size() && acts[n - 1].hash == receipt.end->head) return;
    const std::string signed_end = "the house has signed that the lot was " +
                                   in_words(receipt.end->result) + " after " + act_name(n);
    // A restore may have lost the end without losing any of the bidder's own lines.
    const std::uint64_t kept = receipt.lines.empty() ? 0 : receipt.lines.back().n;
    for (const ProofAct& act : acts) {
        const std::string generation = text_member(act.object, "generation");
        if (act.n <= kept || act.n > n || generation.empty() || generation == receipt.generation) {
            continue;
        }
        fail_proof(act, signed_end +
                            ", in an earlier generation of its log: it was restored from "
                            "a backup before " +
                            act_name(act.n));
    }
    fail_proof(n, 0,
               signed_end + (n > acts.size()
                                 ? std::string(", but the proof ends before that act") + fetch_again
                                 : ", but the acts up to there have changed since then"));
}

// A commitment is computed from the amount's JSON text. A whole amount can be written as 50 or as
// 50.0, so both are tried.
void ReceiptCheck::open(const BidReceipt::Opening& opening) {
    for (const auto notation : {Money::Notation::decimal, Money::Notation::integer}) {
        std::string value;
        append_json_money(value, {opening.value.units, notation});
        const auto [first, end] =
            secret_bids_.equal_range(to_hex(bytes_of(commitment_to(value, opening.salt))));
        if (first == end) continue;
        // Only the first match is opened. A later bid that copies the commitment was not made by
        // this bidder.
        own_[first->second.place] = opening.value;
        return;
    }
    fail_proof("no bid of the proof has the amount " + format_decimal(opening.value) +
               " with the salt " + to_hex(opening.salt) +
               ": the house has recorded another amount or lost the bid, or the opening is wrong");
}

std::vector<SecretPlace> ReceiptCheck::unopened_bids() const {
    std::vector<SecretPlace> places;
    for (const auto& [commitment, bid] : secret_bids_) {
        if (is_among(bid.bidder, bidders_) && !own_.contains(bid.place))
            places.push_back(bid.place);
    }
    std::sort(places.begin(), places.end());
    return places;
}

// True if the bidder has retracted a bid, and has secret bids that neither the proof nor a receipt
// opens. The search in hidden_maximums.h cannot order such maximums among the bidder's known ones.
bool ReceiptCheck::depends_on_unknown_maximums() const {
    const auto is_retraction = [this](const ProofAct& act) {
        return text_member(act.object, "act") == "retract" &&
               is_among(text_member(act.object, "bidder"), bidders_);
    };
    const auto is_hidden = [this](const SecretPlace& place) {
        const auto& [n, field, offer] = place;
        return chain_.opened(n, field, offer) == nullptr;
    };
    return std::ranges::any_of(chain_.acts(), is_retraction) &&
           std::ranges::any_of(unopened_bids(), is_hidden);
}

void ReceiptCheck::check_result(const Replayed& replayed, std::vector<std::string>& notes) const {
    for (const BidReceipt& receipt : receipts_) {
        if (!receipt.end) continue;
        const auto result = replayed.results.find(receipt.end->acts);
        if (result != replayed.results.end() && result->second == receipt.end->result) {
            if (replayed.results.rbegin()->second == result->second) continue;
            notes.push_back("CHECK when the receipt was signed, the lot was " +
                            in_words(result->second) + "; a later act has changed that");
            continue;
        }
        fail_proof(receipt.end->acts, 0,
                   "the house has signed that the lot was " + in_words(receipt.end->result) +
                       ", but by the proof it was " +
                       (result == replayed.results.end() ? "not over" : in_words(result->second)));
    }
    if (own_.empty()) return;
    try {
        replay_proof(chain_, own_);
    } catch (const ProofReport::Fault& fault) {
        if (depends_on_unknown_maximums()) {
            notes.emplace_back(
                "CHECK the receipt's amounts cannot be compared with the prices: a retraction "
                "depends on maximums of the bidder that the receipt does not open");
            return;
        }
        std::string amounts;
        for (const auto& [place, amount] : own_) {
            amounts += (amounts.empty() ? "" : ", ") + format_decimal(amount);
        }
        const std::string stated =
            replayed.results.empty()
                ? ""
                : ", but by the proof the lot was " + in_words(replayed.results.begin()->second);
        fail_proof(fault.n, fault.index,
                   "the proof contradicts the bidder's true amounts (" + amounts + "); " +
                       fault.what + stated);
    }
    notes.push_back("the receipt opens " + counted(own_.size(), "secret amount") +
                    ", with which the rules give the same prices");
}

void ReceiptCheck::list_unopened_bids(std::vector<std::string>& notes) const {
    const std::vector<SecretPlace> places = unopened_bids();
    if (places.empty()) return;
    for (const auto& [n, field, offer] : places) {
        const ProofAct& act = chain_.acts()[n - 1];
        const json* const amount = chain_.opened(n, field, offer);
        const std::string clerk = text_member(act.object, "entered_by");
        notes.push_back("CHECK " + act_name(n) + ", of " + time_in_words(act.time_us) +
                        ", is a secret bid" +
                        (amount == nullptr ? "" : " of " + json_text(*amount)) +
                        " in the bidder's name that the receipt does not open" +
                        (clerk.empty() ? "" : "; it was entered by " + in_quotes(clerk)));
    }
    const bool has_result =
        chain_.is_over() && text_member(chain_.acts().back().object, "status") != "CANCELLED";
    if (!has_result) return;
    const AuctionResult result = result_without(chain_, own_, {places.begin(), places.end()});
    notes.push_back(std::string("CHECK without ") +
                    (places.size() == 1 ? "that bid" : "these bids") +
                    ", the lot would have been " + in_words(result));
}

}  // namespace gavel::auction
