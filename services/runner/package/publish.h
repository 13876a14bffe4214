#pragma once

#include <iosfwd>
#include <string>

// `gavel publish`: puts the package's service on the Internet, behind Debian's Caddy, which gets
// the certificate (docs/organisers/installing.md). Both functions throw std::runtime_error with a
// sentence that says what to do.

namespace gavel {

struct PublishOptions {
    std::string name;        // of the server, in the DNS
    std::string acme_url;    // the directory of another certificate authority; "": Caddy's choice
    std::string acme_root;   // a file with the root certificate of that directory's server
    int wait_seconds = 120;  // for the certificate
};

// Returns the dashboard's URL once it answers there. After a failure both files of settings are as
// they were before.
std::string publish(const PublishOptions& options, std::ostream& progress);
// Removes what publish() has added to these files and to Caddy's systemd unit.
void unpublish(std::ostream& progress);

}  // namespace gavel
