#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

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
// Requests with the same Idempotency-Key and body are sent one at a time, and a veto answers all
// of them. Otherwise a request that its client has abandoned could be sent again after that veto.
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
    void finish(Call& call, ServiceResult result);

    ServiceClient& coordinators_;
    const std::function<std::uint64_t()> known_index_;
    const std::shared_ptr<Deadlines> deadlines_;
    // By key and body. The first call of each list is in flight.
    std::map<std::string, std::list<std::shared_ptr<Call>>> copies_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
