#include "services/gateway/routes/deadline.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/limits.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

void give_up(const Completion<Response>& done) {
    done(JSONResponse::error(504, "the change may or may not have been stored"));
}

}  // namespace

Task<Response> Deadline::limit(Task<Response> work, std::int64_t began_us) {
    const std::int64_t left_ms =
        gavel::limits::behind_cluster_timeout_ms - (loop_.now_us() - began_us) / 1'000;
    return task_from<Response>([&](const Completion<Response>& done) {
        loop_.call_after_ms(std::max<std::int64_t>(left_ms, 0), std::bind_front(give_up, done));
        tasks_.add(finish(std::move(work), done));
    });
}

Task<> Deadline::finish(Task<Response> work, Completion<Response> done) {
    done(co_await or_refusal(std::move(work)));
}

}  // namespace gavel::gateway
