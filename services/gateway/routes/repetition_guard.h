#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/deadline.h"
#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// Makes a write with an Idempotency-Key take effect once, although the gateway carries it out in
// several steps or through a service without a table of keys. It brackets the route's action with
// two notes in the log:
//
//  1. `begin` fixes the time of the first attempt, and reports whether an attempt has succeeded.
//  2. The action runs. It derives its secrets from the Attempt, and sends the command that has its
//     effect with keyed_step().
//  3. `end` stores the status of a success, and one number from its body.
//
// The notes are stored under a keyed hash of the client's key, the path and the body. The log has
// neither the client's key nor the cluster's secret, so it reveals nothing about a body or a
// secret. The secrets also depend on the `begin` note. After the log has forgotten that note, the
// same request therefore creates other secrets, and cannot revive a revoked one.
//
// Loop thread only; borrows the host and the write path.
class RepetitionGuard {
  public:
    // Runs an action of the row for a caller whom the row admits.
    using Run = std::function<Task<Response>(const RouteAction&, const JSONRequest&)>;

    RepetitionGuard(Host& host, WritePath& writes, const std::string& cluster_secret);

    // The auction service's route for the note `begin`.
    static constexpr const char* begin_path = "/requests/begin";

    static bool has_key(const JSONRequest& request);
    // The key of the request's note `begin`. REQUIRES: has_key(request)
    std::string key_of(const JSONRequest& request) const;
    // REQUIRES: has_key(request), and the caller has an account or is the house
    Task<Response> answer(const Route& row, const JSONRequest& request, Run run);

  private:
    struct Job {
        const Route* row;
        JSONRequest request;
        Run run;
        std::string identity;  // the client's key, the path and the body
        std::string key;       // its keyed hash
        Completion<Response> respond;
    };

    // Carries out the jobs with this key, until there are none.
    Task<> serve(std::string key);
    Task<Response> carry_out(Job job);
    // The request that the action receives. `notes` is the response to the note `begin`.
    JSONRequest attempt_at(const Job& job, const nlohmann::json& notes) const;
    Task<Response> send_note(const JSONRequest& request, const char* path, const std::string& key,
                             const nlohmann::json& note);

    Host& host_;
    WritePath& writes_;
    const std::string secret_;
    Deadline deadline_;
    std::int64_t last_time_ms_ = 0;  // no two requests get the same time, since it can become an id
    // The requests with the same key run one after another; the first of each queue is running.
    std::map<std::string, std::deque<Job>> queues_;
    Tasks tasks_;
};

}  // namespace gavel::gateway
