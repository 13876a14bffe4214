#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/response.h"
#include "common/runtime/task.h"

namespace gavel {

class BackupPacker;

// Answers GET /api/setup/backup: makes a backup in the subfolder `download` of DATA_DIR, sends it
// as an archive, and deletes it. There is one download at a time. If the backup takes longer than a
// request may wait, the request is answered with 503, and a retry receives that backup. Loop thread
// only; borrows the host.
class BackupDownload {
  public:
    BackupDownload(Host& host, const std::string& data_dir);
    ~BackupDownload();
    BackupDownload(const BackupDownload&) = delete;
    BackupDownload& operator=(const BackupDownload&) = delete;

    // Throws HTTPError 503 during another download.
    void send(const Responder& respond);
    void stop() { stop_.request_stop(); }

  private:
    enum class State : std::uint8_t { idle, backing_up, ready, sending };

    Task<> back_up();
    Task<> send_archive(Responder respond);
    // The response keeps `at_end` as long as it needs the backup.
    Response archive_response(const std::shared_ptr<void>& at_end);
    void clean_up();
    // Replaces the last timer.
    void set_timer(std::int64_t delay_ms, Runnable task);

    Host& host_;
    const std::string folder_;
    State state_ = State::idle;
    std::optional<Responder> waiting_;
    std::shared_ptr<BackupPacker> packer_;  // while the state is `ready`
    TimerId timer_;
    std::stop_source stop_;
    const std::unique_ptr<Executor> thread_;
    Tasks tasks_;
};

}  // namespace gavel
