#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"

namespace gavel {

// Sends responses on a separate thread while the loop builds the next ones. One sync of the log
// completes many requests, and sending their responses would take a fifth of the loop's time.
// Waking the thread does not pay for a few responses, so the first ones of each turn of the loop
// are sent directly by their connections. Loop thread only.
class ResponseSends {
  public:
    // The response of one connection that waits for the thread. The connection reuses it.
    class Send {
      public:
        // `on_unsent` runs on the loop if the socket does not accept all bytes.
        Send(int socket, Runnable on_unsent) : socket_(socket), on_unsent_(std::move(on_unsent)) {}

        // The thread may send these bytes at once, if it still has this object in its queue.
        // REQUIRES: the previous response was taken back
        void fill(std::string_view bytes);
        // Returns the bytes that are not sent. Afterwards the thread does not use the socket, so
        // call it before any other send, and before the socket is closed.
        std::string take_back();

      private:
        friend class ResponseSends;
        void run(Scheduler& loop);

        std::mutex mutex_;  // is held during the system call, which does not block
        const int socket_;
        std::string bytes_;
        const Runnable on_unsent_;
    };

    // On a machine with a single CPU no thread is used, and takes_next() is always false.
    explicit ResponseSends(Scheduler& scheduler);
    ResponseSends(Scheduler& scheduler, bool has_thread);

    // Counts a response of this turn. True if it should go to add().
    bool takes_next();
    void add(std::shared_ptr<Send> send);

  private:
    void submit();

    Scheduler& scheduler_;
    const bool has_thread_;
    std::size_t in_turn_ = 0;
    std::vector<std::shared_ptr<Send>> waiting_;
    std::unique_ptr<Worker> thread_;  // starts when it is first needed
    Lifetime lifetime_;
};

}  // namespace gavel
