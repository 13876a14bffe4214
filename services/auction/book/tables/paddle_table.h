#pragma once

#include <map>
#include <string>
#include <string_view>

#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/folded_name.h"
#include "services/contract/account.h"

namespace gavel::auction {

// The paddles that the house has chosen. Any other account has its number as a paddle, unless that
// is a chosen one, and takes no memory here. Part of the book. Not thread-safe.
class PaddleTable {
  public:
    // The account's paddle; "" if it has no chosen one and its number was chosen as another
    // account's paddle.
    std::string of(AccountNumber number) const;
    // 0: the paddle was chosen for no account.
    AccountNumber chosen_for(std::string_view paddle) const;
    // "" gives the account its default. REQUIRES: the paddle was chosen for no other account
    void choose(AccountNumber number, const std::string& paddle);

    bool operator==(const PaddleTable&) const = default;
    template <class Codec>
    friend void fields(Is<PaddleTable> auto& table, Codec& codec) {
        codec(table.chosen_);
        if constexpr (Codec::reads) {
            for (const auto& [number, paddle] : table.chosen_) {
                codec.require(table.by_key_.emplace(paddle_key(paddle), number).second,
                              "two accounts have one paddle");
            }
        }
    }

  private:
    std::map<AccountNumber, std::string> chosen_;
    std::map<std::string, AccountNumber> by_key_;
};

}  // namespace gavel::auction
