#include "services/backup/restored_log.h"

#include <algorithm>
#include <stdexcept>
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

void append_new_generation(Host& host, raft::SqliteRaftStorage& storage,
                           const raft::Restored& restored) {
    raft::PersistBatch batch;
    batch.hard_state = raft::HardState{restored.hard_state.term + 1, raft::no_node};
    batch.entries.push_back({restored.last_on_disk().index + 1, batch.hard_state->term,
                             raft::EntryKind::command,
                             Payload(record_of_new_generation(host, false))});
    if (storage.save(batch) == raft::RaftStorage::Result::durable) return;
    throw std::runtime_error("cannot write the log: " + storage.reason());
}

}  // namespace gavel
