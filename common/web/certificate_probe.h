#pragma once

#include <string>

namespace gavel {

// True if the HTTPS server on this machine has a certificate for the name, and answers the path
// with status 200. The certificate's issuer is not checked. Blocks for at most five
// seconds.
bool serves_here_over_tls(const std::string& name, const std::string& path);

}  // namespace gavel
