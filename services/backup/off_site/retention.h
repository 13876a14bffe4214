#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/backup/off_site/snapshots.h"

namespace gavel::off_site {

// The ids of the snapshots of this house that are no longer kept (docs/operators/backup.md). The
// clock may be wrong, so `now_s` is compared with its earlier readings, which are the times of the
// snapshots.
std::vector<std::string> expired_ids(const Snapshots& all, const std::string& log_id,
                                     std::int64_t now_s);

}  // namespace gavel::off_site
