#include "services/gateway/backend/transaction_client.h"

#include <string>
#include <utility>

#include "common/base/text.h"

namespace gavel::gateway {

struct TransactionClient::Call : PendingCall {
    using PendingCall::PendingCall;
    ServiceRequest request;
};

TransactionClient::TransactionClient(Scheduler& scheduler, ServiceClient& coordinators,
                                     std::function<std::uint64_t()> known_index)
    : coordinators_(coordinators),
      known_index_(std::move(known_index)),
      deadlines_(std::make_shared<Deadlines>(scheduler)) {}

void TransactionClient::send(ServiceRequest request, Callback callback) {
    const auto call = std::make_shared<Call>(deadlines_, request.timeout_ms, std::move(callback));
    call->request = std::move(request);
    send_after(known_index_(), call);
}

void TransactionClient::send_after(std::uint64_t index, const std::shared_ptr<Call>& call) {
    ServiceRequest request = call->request;
    request.body.insert(1, R"("sent_after":)" + std::to_string(index) + ',');
    coordinators_.send(
        std::move(request), [this, alive = lifetime_.alive(), index, call](ServiceResult result) {
            const Headers& headers = result.response.headers;
            const auto newer =
                parse_number<std::uint64_t>(headers.find("Gavel-Index").value_or("")).value_or(0);
            const bool is_outdated = headers.find(error_header) == "aborted" && newer > index;
            if (is_outdated && *alive && !call->finished()) return send_after(newer, call);
            call->finish(std::move(result));
        });
}

}  // namespace gavel::gateway
