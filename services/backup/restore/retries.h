#pragma once

#include <functional>

namespace gavel {

namespace off_site {
class Error;
}

// Runs a step of a restore that reads the repository, and repeats it after an error that may pass.
// `pause` reports that error, and waits. Throws the last error. Its cause is `damaged` only if two
// attempts in a row have found damage, because another server's clean-up can move data meanwhile.
void retry_reading(const std::function<void()>& step,
                   const std::function<void(const off_site::Error&, int seconds)>& pause);

}  // namespace gavel
