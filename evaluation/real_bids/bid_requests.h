#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "evaluation/load.h"

namespace gavel::evaluation {

// Reads the file that house.py writes. Throws std::exception.
nlohmann::json read_house(const std::string& path);

// Real bids: each has an account's cookie and a new idempotency key, and one in five is a maximum.
//
// The lots get bids in turn, and each bid on a lot is four increments above the one before. A
// maximum is six increments higher still: it beats the next bid, and loses to the one after that.
// So every bid is accepted unless a later one overtakes it, and five bids cause two automatic ones.
// REQUIRES: the lots take maximum bids, have the increment 1, and their price is below 10.
class BidRequests : public Requests {
  public:
    // `house` has the lists "cookies" and "lots". Throws std::exception if one is missing or empty.
    // With "first_turn", the amounts are those after so many bids on each lot.
    BidRequests(const std::string& authority, const nlohmann::json& house);

    // Empty when all lots are left out.
    std::string_view next() override;
    std::uint64_t number() const override { return number_; }

    // The place in "cookies" of the account that sends this request.
    std::size_t account_of(std::uint64_t number) const;
    // The place in "lots" of the last request's lot.
    std::size_t last_lot() const { return last_lot_; }
    // The first `count` lots get no further bids.
    void leave_out(std::size_t count) { first_lot_ = count; }

  private:
    void append_key();

    const std::string fields_;
    const std::vector<std::string> cookies_;
    const std::vector<std::string> lots_;
    const std::uint64_t key_seed_;      // differs between runs
    std::vector<std::uint64_t> turns_;  // the number of bids so far, by lot
    std::size_t first_lot_ = 0;
    std::size_t last_lot_ = 0;
    std::uint64_t number_ = 0;
    std::string request_;
};

}  // namespace gavel::evaluation
