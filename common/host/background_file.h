#pragma once

#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "common/host/host.h"
#include "common/logging/logging.h"

namespace gavel {

// A small private file that a thread of its own writes, so that the loop never waits for a sync.
// While the disk is busy, only the newest text is kept. The destructor waits until it is written.
// Loop thread only; borrows the host.
class BackgroundFile {
  public:
    // A failure is only logged: as a warning of `service`, which begins with `consequence`.
    BackgroundFile(Host& host, std::string path, const char* service, const char* consequence)
        : host_(host), path_(std::move(path)), service_(service), consequence_(consequence) {}

    // An empty text deletes the file.
    void replace(std::string text) {
        {
            const std::lock_guard lock(mutex_);
            const bool is_queued = std::exchange(unwritten_, std::move(text)).has_value();
            if (is_queued) return;
        }
        if (thread_ == nullptr) thread_ = host_.make_thread("small file");
        static_cast<void>(thread_->submit([this] { write(); }));  // it is the only task that waits
    }

  private:
    void write() {
        std::unique_lock lock(mutex_);
        const std::string text = std::exchange(unwritten_, std::nullopt).value();
        lock.unlock();
        try {
            if (text.empty()) return host_.remove_file(path_);
            host_.write_private_file(path_, text);
        } catch (const std::exception& error) {
            service_logger(service_)->warn("{}: {}", consequence_, error.what());
        }
    }

    Host& host_;
    const std::string path_;
    const char* const service_;
    const char* const consequence_;
    std::mutex mutex_;  // protects the next member
    std::optional<std::string> unwritten_;
    std::unique_ptr<Executor> thread_;  // last, because its tasks use the members above
};

}  // namespace gavel
