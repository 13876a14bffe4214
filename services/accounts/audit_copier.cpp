#include "services/accounts/audit_copier.h"

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "services/contract/store_tasks.h"

namespace gavel::accounts {

Task<> AuditCopier::copy_all() {
    std::size_t turn = 0;
    std::int64_t delay_ms = 0;
    for (;;) {
        co_await pause_ms(loop_, delay_ms);
        delay_ms = limits::audit_delay_ms;
        const auto machines = machines_();
        if (machines.empty()) continue;
        const auto& machine = machines[turn % machines.size()];
        const bool has_more = co_await copy_page(machine.first, machine.second);
        if (has_more) {
            delay_ms = 0;
        } else {
            ++turn;
        }
    }
}

Task<bool> AuditCopier::copy_page(std::string machine, ServiceClient* client) {
    const std::string target = "/audit/rows?after=" + std::to_string(copied_[machine]);
    const ServiceResult result = co_await client->call(by_house("GET", target));
    const auto last = read_json_member(result, "last", std::uint64_t{0});
    if (!last) co_return false;
    const auto page = parse_json(result.response.body);
    const auto adding =
        run_on(disk_, [page](AccountsStore& store) { return store.add_copied_rows(page); });
    const auto added = co_await adding;
    if (added.ok()) copied_[machine] = *last;
    co_return added.value >= limits::copied_audit_rows;
}

}  // namespace gavel::accounts
