#pragma once

namespace gavel {

struct Settings;

// The process keeps the log in a file, and not in memory or in PostgreSQL.
bool has_log_file(const Settings& settings);

// Throws a std::runtime_error that names the remedy if rescued databases, a note about them, or the
// house's own backup show that the data folder lacks accepted writes. Call it before anything is
// written to that folder.
//
// Only the sole voter of a log is checked, and a machine that would found a house. Any other one
// catches up from its cluster or its database.
//
// With NEW_HOUSE=1 it throws no such error. An existing log then begins a generation, as after a
// restore without the wait, so that the same evidence never counts again.
void refuse_outdated_data(const Settings& settings);

}  // namespace gavel
