#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace gavel {

// A backup that was not made, for a reason to which its schedule reacts. The folder still has the
// last backup.
class BackupRefused : public std::runtime_error {
  public:
    // The values are the exit statuses of `gavel backup --for-schedule`.
    enum class Reason : std::uint8_t {
        no_room = 3,
        // The folder has another house, or log entries that a restore has undone.
        other_history = 4,
    };

    BackupRefused(Reason reason, const std::string& message)
        : std::runtime_error(message), reason_(reason) {}
    Reason reason() const { return reason_; }

  private:
    Reason reason_;
};

// Throws BackupRefused unless the disk of the folder keeps some free space after this many further
// bytes. The server may need that space for bids.
void require_room_for_backup(const std::string& folder, std::uintmax_t bytes);

}  // namespace gavel
