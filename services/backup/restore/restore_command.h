#pragma once

#include <iosfwd>

#include "services/backup/restore/restore_options.h"

namespace gavel {

// `gavel restore` (docs/operators/restore.md). Writes its report to `out`, and returns true if it
// has also started the package's service. Throws std::runtime_error with a sentence that says what
// to do.
bool run_restore_command(const RestoreOptions& options, std::ostream& out);

}  // namespace gavel
