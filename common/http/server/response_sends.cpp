#include "common/http/server/response_sends.h"

#include <sys/socket.h>

#include <thread>
#include <utility>

namespace gavel {
namespace {

constexpr std::size_t sent_by_loop = 4;   // responses that the loop sends itself in each turn
constexpr std::size_t sends_at_once = 8;  // responses that are passed to the thread in one batch
// A connection keeps a buffer up to this size for its next response.
constexpr std::size_t kept_send_bytes = 4096;

}  // namespace

void ResponseSends::Send::fill(std::string_view bytes) {
    const std::lock_guard lock(mutex_);
    bytes_ = bytes;
}

std::string ResponseSends::Send::take_back() {
    const std::lock_guard lock(mutex_);
    if (bytes_.empty() && bytes_.capacity() <= kept_send_bytes) return {};
    return std::exchange(bytes_, {});
}

// Errors are not handled here. If the send fails or is partial, the loop sends the remaining bytes
// and handles any error.
void ResponseSends::Send::run(Scheduler& loop) {
    const std::lock_guard lock(mutex_);
    if (bytes_.empty()) return;
    const auto sent = ::send(socket_, bytes_.data(), bytes_.size(), MSG_NOSIGNAL);
    if (sent > 0) bytes_.erase(0, static_cast<std::size_t>(sent));
    if (!bytes_.empty()) loop.post(on_unsent_);
}

ResponseSends::ResponseSends(Scheduler& scheduler)
    : ResponseSends(scheduler, std::thread::hardware_concurrency() > 1) {}

ResponseSends::ResponseSends(Scheduler& scheduler, bool has_thread)
    : scheduler_(scheduler), has_thread_(has_thread) {}

bool ResponseSends::takes_next() {
    if (!has_thread_) return false;
    if (++in_turn_ == 1) {
        scheduler_.post(lifetime_.guard([this] {
            in_turn_ = 0;
            submit();
        }));
    }
    return in_turn_ > sent_by_loop;
}

void ResponseSends::add(std::shared_ptr<Send> send) {
    waiting_.reserve(sends_at_once);
    waiting_.push_back(std::move(send));
    if (waiting_.size() == sends_at_once) submit();
}

// A connection has at most one pending Send, so the thread's queue should not fill up. If it does,
// the loop sends the batch itself.
void ResponseSends::submit() {
    if (waiting_.empty()) return;
    if (thread_ == nullptr) thread_ = std::make_unique<Worker>("responses");
    const Runnable run = [&loop = scheduler_, sends = std::exchange(waiting_, {})] {
        for (const auto& send : sends) send->run(loop);
    };
    if (!thread_->submit(run)) run();
}

}  // namespace gavel
