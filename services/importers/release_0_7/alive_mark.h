#pragma once

#include <cstdint>
#include <string>

namespace gavel::release_0_7 {

// Releases up to 0.7 have set the time of the file `alive` while they served. Without that time,
// the restart of an upgrade would look like an outage since the last entry of the log. Deletes the
// file, and returns its Unix time, or 0 if there is none.
std::int64_t take_alive_mark_us(const std::string& data_dir);

}  // namespace gavel::release_0_7
