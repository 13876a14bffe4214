#pragma once

#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/response.h"
#include "common/http/routing/router.h"
#include "common/runtime/task.h"

namespace gavel {

// Raft copies the log to a node before it votes, but not the attachments. So a node may leave its
// cluster only when the staying nodes have copied them. This function asks each of them to do so.
// If one is still copying, it responds with 503; otherwise `removal` answers. Nodes that do not
// answer are ignored.
Task<> remove_after_copies(std::vector<ServiceClient*> staying, JSONRequest request,
                           Responder respond, const Router::Route* removal);

}  // namespace gavel
