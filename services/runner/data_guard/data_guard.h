#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/task.h"
#include "common/runtime/worker.h"
#include "common/storage/held_files.h"
#include "services/backup/later_state.h"
#include "services/runner/data_guard/refusing_server.h"
#include "services/runner/data_guard/serving_host.h"
#include "services/settings/settings.h"

namespace gavel {

// Stops the services of a process once a file of one of its databases is replaced (see HeldFiles).
//
// The process does not exit, because a service manager would start it again on an older copy or an
// empty folder. Instead a RefusingServer takes over its ports. The open files may be the only ones
// with the newest bids, so they are copied to a new folder. If they are overwritten, that folder
// gets a note of how far the log had come. Either stops the next start (see start_check.h).
//
// Loop thread only; borrows its parts. REQUIRES: it is created after the object Signals
class DataGuard {
  public:
    DataGuard(ServingHost& host, ClusterTLS& tls, const Settings& settings);

    // From now on, checks these databases regularly. `progress` is that of the log among them.
    using ReadProgress = std::function<std::optional<LogProgress>()>;
    void watch(std::vector<std::string> databases, ReadProgress progress);
    // True if a file is replaced. The first such call takes over the ports, and soon stops the
    // host's loop. REQUIRES: the services still exist
    bool check();
    // Copies the databases to a new folder, and logs the result. False if it has failed. This and
    // the next function require that check() has returned true, and the services are destroyed.
    bool rescue() const;
    // The same, but it refuses requests until SIGTERM or SIGINT, and then repeats a failed rescue.
    bool rescue_and_refuse();

  private:
    using Databases = std::vector<std::shared_ptr<const HeldFiles>>;

    Task<> check_regularly();
    bool copy_databases(const Databases& databases) const;
    bool leave_note() const;

    ServingHost& host_;
    ClusterTLS& tls_;
    const Settings& settings_;
    std::vector<std::string> databases_;
    ReadProgress read_progress_;
    std::optional<HeldFiles::Replacement> replacement_;
    std::optional<LogProgress> progress_;  // when the services were stopped
    std::optional<RefusingServer> refusing_;
    Worker disk_{"data guard"};
    Tasks tasks_;
};

}  // namespace gavel
