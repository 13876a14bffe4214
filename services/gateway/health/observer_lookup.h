#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "common/base/crypto.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"

namespace gavel::gateway {

// Finds the role of a caller who reads the state of the servers. The staff need that state most
// during an outage, so this lookup does not depend on a leader, unlike AccountLookup. It asks the
// leader, and then any node, whose accounts may be out of date. If no node answers, it uses the
// last result for the credential. Loop thread only; borrows the scheduler and the client.
class ObserverLookup {
  public:
    ObserverLookup(Scheduler& loop, ServiceClient& auctions) : loop_(loop), auctions_(auctions) {}

    struct Result {
        enum class Credential : std::uint8_t { invalid, unchecked, valid };
        Credential credential = Credential::invalid;
        std::optional<Role> role = std::nullopt;  // only for an active account of the staff
    };
    Task<Result> find(JSONRequest request);

  private:
    struct Remembered {
        Role role;
        std::int64_t used_us;
    };

    Task<Result> ask(JSONRequest request, const char* target);
    Result remembered(const Digest& credential);
    void remember(const Digest& credential, std::optional<Role> role);

    Scheduler& loop_;
    ServiceClient& auctions_;
    std::map<Digest, Remembered> staff_;  // by credential
};

}  // namespace gavel::gateway
