#include "services/gateway/backend/transaction_client.h"

#include <string>
#include <utility>

#include "common/base/text.h"

namespace gavel::gateway {

struct TransactionClient::Call : PendingCall {
    using PendingCall::PendingCall;
    ServiceRequest request;
    std::string key_and_body;  // "": it has no Idempotency-Key
};

TransactionClient::TransactionClient(Scheduler& scheduler, ServiceClient& coordinators,
                                     std::function<std::uint64_t()> known_index)
    : coordinators_(coordinators),
      known_index_(std::move(known_index)),
      deadlines_(std::make_shared<Deadlines>(scheduler)) {}

void TransactionClient::send(ServiceRequest request, Callback callback) {
    const auto call = std::make_shared<Call>(deadlines_, request.timeout_ms, std::move(callback));
    call->request = std::move(request);
    if (const auto key = call->request.headers.find("Idempotency-Key")) {
        call->key_and_body = std::string(*key) + '\n' + call->request.body;
        auto& copies = copies_[call->key_and_body];
        copies.push_back(call);
        if (copies.size() > 1) return;
    }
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
            if (!*alive) return call->finish(std::move(result));
            if (is_outdated && !call->finished()) return send_after(newer, call);
            finish(*call, std::move(result));
        });
}

void TransactionClient::finish(Call& call, ServiceResult result) {
    auto copies = copies_.extract(call.key_and_body);
    if (copies.empty()) return call.finish(std::move(result));
    auto& waiting = copies.mapped();
    waiting.pop_front();
    waiting.remove_if([](const auto& copy) { return copy->finished(); });
    if (result.response.headers.find(error_header) == "vetoed") {
        for (const auto& copy : waiting) copy->finish(ServiceResult(result));
    } else if (!waiting.empty()) {
        const auto next = waiting.front();
        copies_.insert(std::move(copies));
        send_after(known_index_(), next);
    }
    call.finish(std::move(result));
}

}  // namespace gavel::gateway
