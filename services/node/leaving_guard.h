#pragma once

#include <functional>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/response.h"

namespace gavel {

// Raft copies the log to a node before it votes, but not the attachments. So a node may leave its
// cluster only when the staying nodes have copied them. This function asks each of them to do so.
// If one is still copying, it responds with 503; otherwise it calls `remove`. Nodes that do not
// answer are ignored.
void remove_after_copies(const std::vector<ServiceClient*>& staying, const Responder& respond,
                         std::function<void()> remove);

}  // namespace gavel
