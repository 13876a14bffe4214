#include "services/backup/origin/data_files.h"

#include "common/storage/sqlite.h"
#include "services/backup/backup_folder.h"
#include "services/backup/early_events.h"

namespace gavel {

bool DataFiles::copy_accounts(const std::string& copy) const {
    if (!database_exists(accounts)) return false;
    const DraftDatabase draft(copy + ".new");
    copy_database(accounts, draft.path());
    copy_durably(draft.path(), copy);
    return true;
}

bool DataFiles::copy_history(const std::string& copy) const {
    if (!database_exists(history)) return false;
    // copy_posted_events() opens its source for writing, so it is given a copy of the database.
    const DraftDatabase whole(copy + ".whole");
    copy_database(history, whole.path());
    const DraftDatabase draft(copy + ".new");
    copy_posted_events(whole.path(), draft.path());
    copy_durably(draft.path(), copy);
    return true;
}

bool DataFiles::copy_events(const std::string& copy, const std::string& log_id,
                            std::uint64_t through) const {
    if (!has_early_events(events, log_id, through)) return false;
    const DraftDatabase draft(copy + ".new");
    copy_early_events(events, draft.path(), log_id, through);
    copy_durably(draft.path(), copy);
    return true;
}

}  // namespace gavel
