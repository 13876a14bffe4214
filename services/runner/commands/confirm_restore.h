#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace gavel {

// The fields of POST /api/restore/confirm. The server fills in absent numbers with its proposals.
struct RestoreConfirmation {
    std::optional<std::int64_t> extend_seconds;
    std::optional<std::int64_t> next_number;
    bool sends_mails = false;
    bool has_desk_payments = false;
};

// `gavel confirm-restore`, which needs no account. Returns its report. Throws std::runtime_error
// with a message for the user.
std::string confirm_restore(const RestoreConfirmation& confirmation);

}  // namespace gavel
