// Any text as the file of a bid receipt, and as a statement that a house has signed.

#include "services/auction/proofs/bid_receipt.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "services/auction/book/auction_book.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/fuzz/require.h"

namespace {

using namespace gavel;
using namespace gavel::auction;

// The proof of a Vickrey lot with one bid. The kept inputs have its receipts.
std::string sealed_proof() {
    AuctionRules rules;
    rules.format = Format::vickrey;
    const CreateAuction lot{.name = "Lamp",
                            .description = "",
                            .starting_bid = {Money::units_per_whole},
                            .rules = rules,
                            .seed = std::string(limits::seed_bytes, 's')};
    AuctionBook book;
    const AuctionId id = book.apply({.time_us = 1'000, .action = lot}, 1).outcome.auction_id;
    book.apply({.time_us = 2'000, .action = PlaceBid{id, "#1", {5 * Money::units_per_whole}}}, 2);
    book.apply({.time_us = 3'000, .action = CloseAuction{id}}, 3);
    return proof_of(*book.find(id), "log");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const std::string proof = sealed_proof();
    static const SigningKey key(std::string(limits::seed_bytes, 'k'));
    const std::string text(reinterpret_cast<const char*>(data), size);
    // The text is the statement, and from a line that begins with [ on, the openings.
    const std::size_t split = text.find("\n[");
    std::string file = signed_receipt(text.substr(0, split), key);
    if (split != std::string::npos) {
        file.insert(file.size() - 1, R"(,"openings":)" + text.substr(split));
    }
    for (const std::string& receipt : {text, file}) {
        const ProofReport report = check_proof(proof, std::nullopt, {receipt});
        for (const ProofReport::Fault& fault : report.faults) {
            fuzz::require(!fault.what.empty() && fault.what.find('\n') == std::string::npos,
                          "a fault is one line");
        }
        for (const std::string& note : report.notes) {
            fuzz::require(note.find('\n') == std::string::npos, "a note is one line");
        }
    }
    return 0;
}
