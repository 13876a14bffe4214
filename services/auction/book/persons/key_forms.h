#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

// The forms in which the first attempt of a command may have stored its idempotency key.
//
// A key's scope contains the sender's account, and often a path with the buyer's. Its fingerprint
// covers the bidder or buyer. Only hashes of these are stored, so a merge cannot rewrite them.
// Instead, a key is looked up under each number of those persons. Borrows both arguments.
class KeyForms {
  public:
    using Find = std::function<std::optional<Outcome>(const IdempotencyKey&)>;

    // False if the command has no key, or concerns nobody with merged accounts. It is cheap enough
    // for every bid.
    static bool are_several(const Command& command, const AccountTable& accounts);

    // REQUIRES: command.idempotency
    KeyForms(const Command& command, const AccountTable& accounts);

    // The key in each of its scopes, the command's own first.
    const std::vector<IdempotencyKey>& keys() const { return keys_; }
    // The outcome that `find` has for one of the forms, restored for the command's action. It is
    // `key_reused` only if no scope has the same request.
    std::optional<Outcome> first_outcome(const Find& find) const;

  private:
    const Command& command_;
    const AccountTable& accounts_;
    std::vector<IdempotencyKey> keys_;
};

}  // namespace gavel::auction
