#pragma once

#include <stop_token>

#include "services/backup/off_site/restic.h"

namespace gavel::off_site {

// What Gavel gives restic as the name of every host and user.
inline constexpr const char* neutral_name = "gavel";

// `restic init` writes the names of the host and the user to the key file, unencrypted, and has no
// option for them. This replaces each such file for Gavel's password by one with the neutral name.
// After an interruption, the password still works, and the next call continues. Throws Error.
void remove_names_from_key_files(Restic& restic, const std::stop_token& cancelled);

}  // namespace gavel::off_site
