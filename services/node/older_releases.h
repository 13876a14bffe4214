#pragma once

#include <cstdint>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"

// A process works together with those of the previous release only. An older one could not read the
// records of this release.
namespace gavel {

// The refusal of such a process, with the remedy.
std::string older_release_refusal(const std::string& process);

// The newest format that a node of the auction service knows; 0 if it gives no answer.
Task<std::uint8_t> ask_for_format(Host* host, ServiceClient* node);
bool is_older_format(std::uint8_t format);

// Refuses the services of older releases at the auction service's port. They do not name their
// release, but they poll the feed in another way than later ones. Their other requests cannot be
// told apart, so all services at such an address are refused until the old one has stopped polling.
//
// Loop thread only. Borrows the scheduler.
class OlderServices {
  public:
    explicit OlderServices(const Scheduler& scheduler) : scheduler_(scheduler) {}

    // Call with each request of a service.
    [[nodiscard]] bool refuses(const JSONRequest& request);

  private:
    const Scheduler& scheduler_;
    std::string address_;  // of the last such poll
    std::int64_t refused_until_us_ = 0;
};

}  // namespace gavel
