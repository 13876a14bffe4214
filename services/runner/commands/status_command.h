#pragma once

#include <iosfwd>

namespace gavel {

// `gavel status`: prints the running gateway's verdict on health, and returns the exit status: 0
// for `ok`, 1 for `degraded` and 2 for `down`. If it gets no verdict, it prints the reason to
// `errors`, and returns 2.
int print_status(std::ostream& out, std::ostream& errors);

}  // namespace gavel
