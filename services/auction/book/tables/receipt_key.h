#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "common/base/signature.h"
#include "services/auction/book/format/codec.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// A key that signs bid receipts (proofs/bid_receipt.h). Part of the book, so every node and every
// backup has it.
class ReceiptKey {
  public:
    // Only for a Decoder, which then reads it.
    ReceiptKey() = default;
    // `secret` is limits::seed_bytes random bytes. `index` and `since_us` are those of the log
    // entry that adds the key.
    ReceiptKey(std::string secret, std::uint64_t index, std::int64_t since_us)
        : secret_(std::move(secret)), index_(index), since_us_(since_us), key_(secret_) {}

    const SigningKey& signer() const { return *key_; }
    std::uint64_t index() const { return index_; }
    // Unix time.
    std::int64_t since_us() const { return since_us_; }

    bool operator==(const ReceiptKey& other) const { return secret_ == other.secret_; }

    friend void fields(Is<ReceiptKey> auto& one, auto& codec) {
        codec(one.secret_, one.index_, one.since_us_);
        codec.require(one.secret_.size() == limits::seed_bytes, "a key for receipts is malformed");
        if constexpr (std::remove_reference_t<decltype(codec)>::reads)
            one.key_.emplace(one.secret_);
    }

  private:
    std::string secret_;
    std::uint64_t index_ = 0;
    std::int64_t since_us_ = 0;
    std::optional<SigningKey> key_;  // follows from the secret
};

}  // namespace gavel::auction
