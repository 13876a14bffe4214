#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/http/routing/request_tasks.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/deadline.h"

namespace gavel::gateway {

// How a RepetitionGuard responds to the repetition of a successful write. By default it repeats the
// status, with an empty body or an object that has only the member `remembered`.
struct Repetition {
    // A member of the first response, a whole number or a boolean, that the log keeps.
    std::string_view remembered = {};
    // Responds instead, unless the first response was empty.
    RequestTasks::Handler answer = {};
    // The route's own action responds. It checks is_done(), or has its effect through keyed_step().
    bool runs_action = false;
    // Only the credential of the first attempt may repeat the request.
    bool returns_secret = false;
};

Repetition run_again(std::string_view remembered = "");
Repetition with_secret(std::string_view remembered = "");
// For a request that queues messages.
Repetition queued();
// For a test message, whose detailed result the log does not keep.
Repetition delivered();
// For a deletion that first responds with what it has deleted.
Repetition without_content();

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
    RepetitionGuard(Host& host, WritePath& writes, const std::string& cluster_secret);

    // The auction service's route for the note `begin`.
    static constexpr const char* begin_path = "/requests/begin";

    static bool has_key(const JSONRequest& request);
    // The key of the request's note `begin`. REQUIRES: has_key(request)
    std::string key_of(const JSONRequest& request) const;
    // REQUIRES: has_key(request), and the request has its Admission. Borrows `repetition`.
    Task<Response> answer(const JSONRequest& request, RequestTasks::Handler action,
                          const Repetition& repetition);

  private:
    struct Job {
        JSONRequest request;
        RequestTasks::Handler action;
        const Repetition* repetition;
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
