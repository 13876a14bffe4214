#pragma once

namespace gavel {

// `gavel` without a command: runs the services until a signal or an error ends them, and returns
// the exit status. After a change on the page Setup it executes the program again instead.
int run_services();

}  // namespace gavel
