#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

namespace gavel::gateway {

// Sends `POST /transactions` to the coordinators, so that a try which the gateway has abandoned
// cannot take effect after a veto of a later try.
//
// It adds `sent_after` to the body: an index that the log had reached before the request was sent.
// The auction service answers 409 `aborted` if added participants have since been asked about the
// same lot in a transaction that was aborted. This client then sends the request again with a
// newer index. Nobody does that for an abandoned try, because nobody reads its response.
//
// Loop thread only; borrows the scheduler and the coordinators' client.
class TransactionClient : public ServiceClient {
  public:
    // `known_index` returns the index of any committed entry; a recent one saves round trips.
    TransactionClient(Scheduler& scheduler, ServiceClient& coordinators,
                      std::function<std::uint64_t()> known_index);

    // REQUIRES: the body begins with "{", and is a JSON object with at least one member
    void send(ServiceRequest request, Callback callback) override;

  private:
    struct Call;

    void send_after(std::uint64_t index, const std::shared_ptr<Call>& call);

    ServiceClient& coordinators_;
    const std::function<std::uint64_t()> known_index_;
    const std::shared_ptr<Deadlines> deadlines_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
