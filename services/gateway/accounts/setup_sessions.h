#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/host/background_file.h"
#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"

namespace gavel::gateway {

// The browser sessions that began with a setup link (credentials.h). The log has the hashes of
// their cookies, so they count on every machine. A restore ends them.
//
// A private file, with one hash on each line, takes the sessions that the log refuses, as on a full
// disk. They move to the log as soon as possible, like those that release 0.5 has kept there.
//
// Loop thread only; borrows the host and the client.
class SetupSessions {
  public:
    struct Parts {
        Host& host;
        ServiceClient& auctions;
        std::string cluster_secret;  // "": no link is a setup link
        std::string other_secret;    // also accepted while the secret is replaced
        std::string path;            // of the file
    };

    explicit SetupSessions(Parts parts) : parts_(std::move(parts)) {}

    // Moves the sessions of the file to the log.
    void start();
    bool begin_with(std::string_view link) const;
    Task<> add(std::string cookie_secret);
    // Whether the caller has such a session, but not whether it is still valid. Throws HTTPError if
    // the auction service fails.
    Task<bool> has(JSONRequest request) const;

  private:
    // True if the log has the session.
    Task<bool> store(std::string sha256);
    void set_waiting(std::string lines);
    Task<> move_waiting();

    const Parts parts_;
    std::string waiting_;  // the lines of the file
    BackgroundFile file_{parts_.host, parts_.path, "gavel",
                         "a setup session may not outlast a restart"};
    bool is_moving_ = false;
    Tasks tasks_;
};

}  // namespace gavel::gateway
