#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/runtime/lifetime.h"
#include "common/web/web_client.h"

namespace gavel {

// Calls an added participant of two-phase commit: one ordinary HTTP or HTTPS request for each
// message. It sends neither the headers nor the caller of a request, and so no secret but the
// participant's own token. After a failure, the body of the result's response names the cause.
//
// Each request has a new connection, because idle ones would occupy all threads of a simple server.
// Loop thread only. Borrows the host.
class ParticipantClient : public ServiceClient {
  public:
    // The targets of requests are appended to the path of `url`. `token` may be "".
    ParticipantClient(Host& host, WebURL url, std::string token);
    ~ParticipantClient() override;

    void send(ServiceRequest request, Callback callback) override;

  private:
    struct Call;

    void start_waiting();

    Host& host_;
    WebURL url_;
    const std::string token_;
    const std::shared_ptr<Deadlines> deadlines_;
    std::deque<std::shared_ptr<Call>> waiting_;  // for a thread
    std::stop_source stop_;
    std::vector<Executor*> idle_;
    Lifetime lifetime_;
    std::vector<std::unique_ptr<Executor>> threads_;
};

}  // namespace gavel
