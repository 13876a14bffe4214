// Any bytes as a list of bids, and as a batch of idempotency keys. A list that is accepted has the
// same bids when they are packed and read again. A batch has a key only if it has the key's hash.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/crypto.h"
#include "services/auction/book/keys/key_table.h"
#include "services/contract/bid_list.h"
#include "tests/fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace gavel;
    const std::string bytes(reinterpret_cast<const char*>(data), size);
    // libFuzzer learns the hash from the comparisons that it watches, so some inputs have it.
    static const Digest digest = sha256_of({"a scope", std::string_view("\0", 1), "a key"});
    const std::string_view hash(reinterpret_cast<const char*>(digest.data()),
                                sizeof(auction::KeyHash));
    try {
        const auto outcome = auction::KeyTable::find_in(bytes, {"a scope", "a key", 1}, 0);
        fuzz::require(!outcome || bytes.find(hash) != std::string::npos,
                      "a batch has no key whose hash is not in it");
    } catch (const MalformedBytes&) {  // it may still be a list of bids
    }
    BidList list;
    try {
        list = BidList::unpack(bytes);
    } catch (const MalformedBytes&) {
        return 0;
    }
    BidList copy;
    for (const Bid& bid : list) copy.push_back(bid);
    std::string packed;
    copy.packed().append_to(packed, copy.packed().end());
    const BidList read = BidList::unpack(packed);
    fuzz::require(std::equal(list.begin(), list.end(), read.begin(), read.end()),
                  "packing keeps the bids");
    return 0;
}
