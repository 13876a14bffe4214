#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/money.h"
#include "common/base/signature.h"
#include "services/auction/rules/auction_result.h"

// The file of a signed bid receipt (docs/api/proofs.md):
//
//     {"signed": STATEMENT, "public_key": PEM, "signature": BASE64, "openings": [{salt, value}]}
//
// The statement is one JSON string, so its bytes stay the same when a client adds its openings and
// writes the file again. It is JSON Lines: a header, and then lines of the lot's journal.
namespace gavel::auction {

// The member `gavel` of the header, which keeps a signature from meaning anything else.
inline constexpr std::string_view receipt_mark = "bid_receipt";

// The file for a statement of ReceiptWriter, without openings.
std::string signed_receipt(std::string_view statement, const SigningKey& key);

// The bidder is one of these normalised names. Free names are compared without case.
bool is_among(const std::string& bidder, const std::vector<std::string>& names);

// What a file says.
struct BidReceipt {
    struct Line {
        std::uint64_t n = 0;
        std::uint64_t index = 0;
        std::int64_t time_us = 0;
        std::string hash;
    };
    struct SealedBid {
        std::string bidder;
        std::int64_t time_us = 0;
        std::string commitment;
    };
    struct End {
        std::uint64_t acts = 0;
        std::string head;
        AuctionResult result;
    };
    struct Opening {
        std::string salt;  // bytes
        Money value;
    };

    std::string fingerprint;  // of the key that has signed it
    std::string log_id;
    std::string generation;
    std::string auction_id;
    std::vector<std::string> bidders;
    std::vector<Line> lines;
    // While a lot is sealed, these two replace the lines: the hash of the last line that has set
    // the lot's terms, and the bids.
    std::string terms;
    std::vector<SealedBid> sealed_bids;
    std::optional<End> end;
    std::vector<Opening> openings;  // by the bidder; not signed
};

// Its text is a sentence for the user.
struct BadReceipt : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Throws BadReceipt unless the file is a receipt with a correct signature.
BidReceipt read_receipt(std::string_view file);

}  // namespace gavel::auction
