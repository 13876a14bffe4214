#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"

namespace gavel::gateway {

// Tracks which accounts belong to one person, so that an open stream receives the notices to all of
// them. The feed carries only the count of merges, since the public must not learn which accounts
// were merged. Loop thread only.
class MergedAccounts {
  public:
    std::uint64_t count() const { return holders_.size(); }
    // All account numbers of the person who owns `number`. Empty if that is the only one.
    std::vector<AccountNumber> numbers_of(AccountNumber number) const;
    // Calls `then` after a successful read. Does nothing while another one is under way.
    void read(ServiceClient& auctions, std::function<void()> then);
    void clear();

  private:
    std::map<AccountNumber, AccountNumber> holders_;              // by merged account
    std::map<AccountNumber, std::vector<AccountNumber>> merged_;  // by holder
    bool is_reading_ = false;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
