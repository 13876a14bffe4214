#pragma once

#include <atomic>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

// Coordinators of release 0.1 kept the records of transactions apart from the book: in their file
// decisions.db, or as entries of their own in the log of a cluster.
//
// Both functions return a list of the unfinished and the newest transactions, the newest first, as
// that release answered GET /transactions. They throw StorageError or MalformedBytes. Any thread.
namespace gavel::release_0_1 {

// An empty list if the folder has no such file.
nlohmann::json decisions_in_folder(const std::string& data_dir);

// REQUIRES: the entries up to `last_index` are committed. Throws when `stopping` is set.
nlohmann::json decisions_in_log(const std::string& log_path, std::uint64_t last_index,
                                const std::atomic<bool>& stopping);

}  // namespace gavel::release_0_1
