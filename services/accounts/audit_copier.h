#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "common/runtime/unreadable_json.h"
#include "services/accounts/records/accounts_store.h"

namespace gavel::accounts {

// Copies the audit logs of the other machines into this one's, so that each machine shows all rows,
// also those of machines that are gone. It asks one machine a second. Loop thread only; borrows the
// scheduler and the disk.
class AuditCopier {
  public:
    // Returns the name of each other machine and a client for it. The clients are valid until the
    // end of this turn of the loop.
    using Machines = std::function<std::vector<std::pair<std::string, ServiceClient*>>()>;

    AuditCopier(Scheduler& loop, AccountsDisk& disk, Machines machines)
        : loop_(loop), disk_(disk), machines_(std::move(machines)) {}

    void start() {
        tasks_.add(keep_running(&loop_, [this] { return copy_all(); }));
    }

  private:
    Task<> copy_all();
    // True if the machine may have more rows.
    Task<bool> copy_page(std::string machine, ServiceClient* client);

    Scheduler& loop_;
    AccountsDisk& disk_;
    const Machines machines_;
    std::map<std::string, std::uint64_t> copied_;  // the last row of each machine
    Tasks tasks_;
};

}  // namespace gavel::accounts
