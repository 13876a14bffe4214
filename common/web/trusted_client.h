#pragma once

#include <memory>
#include <mutex>
#include <stop_token>
#include <vector>

#include "common/web/web_client.h"

namespace gavel {

// Like call_web(), for a server that the operator has chosen: Gavel itself, Stripe or the identity
// provider. It calls any address, whatever `allow_private` says, and lets a proxy resolve the name.
// It connects with connect_to_host(), so the time limit includes the lookup of the name.
WebResponse call_trusted_server(const WebRequest& request, const std::stop_token& cancelled = {});

// Like call_trusted_server(), but keeps connections open for later calls. It never keeps more
// connections than the peak number of concurrent calls. Any thread.
class TrustedClient {
  public:
    TrustedClient();
    ~TrustedClient();
    TrustedClient(const TrustedClient&) = delete;
    TrustedClient& operator=(const TrustedClient&) = delete;

    WebResponse call(const WebRequest& request, const std::stop_token& cancelled = {});

  private:
    class Connection;
    friend WebResponse call_trusted_server(const WebRequest& request,
                                           const std::stop_token& cancelled);

    std::unique_ptr<Connection> take_connection(const WebURL& url);

    std::mutex mutex_;
    std::vector<std::unique_ptr<Connection>> idle_;  // the one that was used last is at the end
};

}  // namespace gavel
