#include "services/accounts/audit_copier.h"

#include "common/base/json.h"
#include "common/http/client/forwarding.h"

namespace gavel::accounts {

void AuditCopier::ask_after_ms(std::int64_t delay_ms) {
    loop_.call_after_ms(delay_ms, lifetime_.guard([this] { ask(); }));
}

void AuditCopier::ask() {
    const auto machines = machines_();
    if (machines.empty()) return ask_after_ms(limits::audit_delay_ms);
    const auto& [name, client] = machines[turn_ % machines.size()];
    client->send(by_house("GET", "/audit/rows?after=" + std::to_string(copied_[name])),
                 lifetime_.guard([this, machine = name](const ServiceResult& result) {
                     store(machine, result);
                 }));
}

void AuditCopier::store(const std::string& machine, const ServiceResult& result) {
    const auto next_machine = [this] {
        ++turn_;
        ask_after_ms(limits::audit_delay_ms);
    };
    const bool has_answered = result.ok() && result.response.status == 200;
    const auto page = has_answered ? try_parse_json(result.response.body) : nlohmann::json();
    if (!page.is_object()) return next_machine();
    const bool is_queued =
        disk_.run([page](AccountsStore& store) { return store.add_copied_rows(page); },
                  [this, machine, next_machine, last = page.value("last", std::uint64_t{0})](
                      const auto& error, std::size_t count) {
                      if (!error) copied_[machine] = last;
                      if (count < limits::copied_audit_rows) return next_machine();
                      ask_after_ms(0);
                  });
    if (!is_queued) next_machine();
}

}  // namespace gavel::accounts
