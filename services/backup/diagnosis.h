#pragma once

#include <cstdint>
#include <string>

namespace gavel {

// The result of a backup, of an off-site operation, or of a test of the page Setup.
struct Diagnosis {
    std::string cause = {};   // a code, for which the page has words; "": it works
    std::string detail = {};  // in the words of the other server or of the system, without secrets
};

namespace limits {
// A backup leaves this much of a disk free, or a quarter of a small one. A failed backup on a disk
// with less free space is reported as a full disk.
inline constexpr std::uintmax_t backup_room_bytes = 64'000'000;
}  // namespace limits

}  // namespace gavel
