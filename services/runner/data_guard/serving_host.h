#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/host/linux_host.h"
#include "common/http/server/http_server.h"
#include "common/http/server/middleware.h"

namespace gavel {

// The host of a server's services. It remembers their ports, so that a RefusingServer can take
// them over.
class ServingHost : public LinuxHost {
  public:
    struct Port {
        std::string service;
        std::string address;
        std::uint16_t number = 0;
        bool serves_processes = false;  // see Middleware
    };

    explicit ServingHost(ClusterTLS& tls) : LinuxHost(tls), cluster_tls_(tls) {}

    // REQUIRES: the options have a middleware
    std::unique_ptr<Listener> listen(const ListenOptions& options,
                                     const JSONRequestHandler& handler) override {
        auto server = std::make_unique<HTTPServer>(event_loop(), handler, options, &cluster_tls_);
        servers_.push_back(server.get());
        ports_.push_back({options.middleware->service(), options.address, server->port(),
                          options.middleware->serves_processes()});
        return server;
    }

    // Both functions require that the results of listen() still exist.
    const std::vector<Port>& close_ports() {
        for (HTTPServer* const server : servers_) server->shut_down();
        return ports_;
    }
    void answer_waiting(const Response& response) {
        for (HTTPServer* const server : servers_) server->answer_waiting(response);
    }

  private:
    ClusterTLS& cluster_tls_;
    std::vector<HTTPServer*> servers_;
    std::vector<Port> ports_;
};

}  // namespace gavel
