#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/log/log_node.h"
#include "common/runtime/task.h"

namespace gavel {

// Sends the log of one node of the auction service to `gavel backup` (docs/operators/backup.md):
//
//     GET /backup/log?after=N  the entries after N, in the form of read_entries(), or a part of
//                              them. `Gavel-Index` is the last entry of this node, which has every
//                              entry that any node acknowledged before the request. 410 if a
//                              snapshot replaced entry N + 1
//     DELETE /backup/log?through=N  deletes some of the entries up to N that a snapshot replaces.
//                              The answer has the `first` entry that is left. 409 if this log keeps
//                              all entries
//     GET /backup/state        the newest snapshot, which has the state at entry `Gavel-Index`
//     GET /backup/events       the database of the feed's events, with those before the snapshot
//     PUT /backup/done         a backup is complete. The file `last_backup` beside the log keeps
//                              the time, for the metric
//
// Reads the disk on a thread of its own, so that bids go on. Loop thread only. Borrows the host and
// the node.
class BackupHandler : public JSONRequestHandler {
  public:
    // `not_ready_because`: returns "" if the node has all events.
    BackupHandler(Host& host, LogNode& node, std::string log_path,
                  std::function<std::string()> not_ready_because);
    ~BackupHandler() override { request_tasks().clear(); }

    void append_to(MetricsPage& page) const;

  private:
    Task<Response> note_backup(const JSONRequest& request);
    std::string last_backup_path() const;
    Task<Response> send_log(JSONRequest request);
    Task<Response> drop_log(JSONRequest request);
    Task<Response> send_state(JSONRequest request);
    Task<Response> send_events(JSONRequest request);
    // Waits until this node has all acknowledged entries on its disk. The result is the index of
    // the last one. Throws HTTPError 503.
    Task<std::uint64_t> catch_up();
    Task<Response> on_disk(std::function<Response()> read);

    Host& host_;
    LogNode& node_;
    const std::string log_path_;
    const std::function<std::string()> not_ready_because_;
    std::int64_t last_backup_s_ = 0;  // Unix time; 0: none is known
    std::unique_ptr<Executor> disk_;  // null until the first request
};

}  // namespace gavel
