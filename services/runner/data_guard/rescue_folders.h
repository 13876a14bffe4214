#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/backup/later_state.h"

// The folders PREFIX-N in which DataGuard leaves rescued databases, or a note of how far the log
// had come. Functions that write throw std::runtime_error.

namespace gavel {

// The place beside the data folder comes first, because that folder may still be being deleted.
std::vector<std::string> rescue_prefixes(const std::string& data_dir);
// Those that exist.
std::vector<std::string> rescue_folders(const std::string& data_dir);

// Returns the first folder that lacks these files, so that processes that share a data folder also
// share this one. Creates no parent of it: somebody may be about to give that name to a copy.
std::string make_rescue_folder(const std::string& prefix, const std::vector<std::string>& names,
                               std::uint64_t bytes);

void write_rescue_note(const std::string& prefix, const LogProgress& progress);
// Nothing if the folder has no intact note.
std::optional<LogProgress> read_rescue_note(const std::string& folder);

}  // namespace gavel
