#pragma once

#include <list>
#include <memory>
#include <string>
#include <vector>

#include "common/host/linux_host.h"
#include "common/http/json_request_handler.h"
#include "common/http/server/middleware.h"
#include "common/http/server/request_guard.h"
#include "services/runner/data_guard/serving_host.h"
#include "services/settings/settings.h"

namespace gavel {

// Answers at the ports of a process whose files were replaced, in place of its services. It gives
// the verdict on health, and refuses all other requests with 503 and the code `data_replaced`.
//
// It has its own event loop, because the loop of the services must not run after their destruction.
// Borrows the settings and the TLS.
class RefusingServer : public JSONRequestHandler {
  public:
    // Opens the ports. Their clients wait until run() is called. `path` names the replaced file.
    RefusingServer(const Settings& settings, ClusterTLS& tls,
                   const std::vector<ServingHost::Port>& ports, std::string path);

    // Returns after SIGTERM or SIGINT.
    void run();

  private:
    Response read_health(const JSONRequest&);
    Response read_verdict(const JSONRequest& request);
    void handle_without_route(const JSONRequest&, const Responder& respond) const override;

    const std::string path_;
    const RequestGuard guard_;
    LinuxHost host_;
    std::list<Middleware> middlewares_;
    std::vector<std::unique_ptr<Listener>> listeners_;
};

}  // namespace gavel
