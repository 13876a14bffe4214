#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "services/contract/account.h"

namespace gavel {

// A new backup replaces the copies of history.db and accounts.db in its folder. These functions
// inspect the copies, so that the replacement loses no data. They throw StorageError.

// Each machine's history has only the events that clients have posted to it. Adds those of the
// earlier copy that the new one lacks.
void keep_posted_events(const std::string& earlier_copy, const std::string& new_copy);

// A server that has lost its accounts.db begins an empty audit log. Adds the rows of the earlier
// copy that the new one lacks, unless they have expired at this Unix time.
void keep_audit_rows(const std::string& earlier_copy, const std::string& new_copy,
                     std::int64_t now_s);

// The accounts that have a name in a copy of accounts.db, where release 0.2 keeps people.
std::set<AccountNumber> accounts_with_names(const std::string& copy);

}  // namespace gavel
