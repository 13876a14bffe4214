#include "services/backup/restored_log.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/command.h"
#include "services/backup/stored_log.h"
#include "services/contract/limits.h"

namespace gavel {

// The entry carries no timestamp, so that the server can still tell from the log how long the
// outage lasted.
std::string record_of_new_generation(Host& host, bool waits, std::int64_t backup_unix_s) {
    const std::int64_t backup_us =
        std::clamp<std::int64_t>(backup_unix_s, 0, limits::max_opens_at_us / 1'000'000) * 1'000'000;
    auction::BeginGeneration begin{to_hex(host.random_bytes(limits::generation_digits / 2)), waits,
                                   backup_us};
    return auction::encode(begin, auction::Command::current_rules_version);
}

void write_restored_log(Host& host, SavedLog saved, const std::string& path,
                        const raft::NodeSettings& node) {
    LogWriter log(host, path, node.peers);
    if (saved.state_index > 0) log.begin_with(saved.state_index, std::move(saved.state));
    saved.read([&log](const BackupEntry& entry) { log.add(std::string(entry.record)); });
    if (!saved.final_state.empty()) log.add_snapshot(std::move(saved.final_state));
    log.add(record_of_new_generation(host, saved.waits, saved.backup_unix_s));
    log.finish(saved.log_id);
}

}  // namespace gavel
