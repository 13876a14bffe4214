#include "services/gateway/accounts/setup_sessions.h"

#include <cstddef>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/logging/logging.h"
#include "services/gateway/accounts/credentials.h"

namespace gavel::gateway {

bool SetupSessions::begin_with(std::string_view link) const {
    return is_setup_link(link, cluster_secret_);
}

std::string SetupSessions::hashes() const {
    if (!unsaved_.empty() || cluster_secret_.empty()) return unsaved_;
    return host_.read_file(path_).value_or("");
}

// If the file cannot be written, the session is kept in memory. Otherwise a full disk would lock
// the operator out of the page that reports it.
void SetupSessions::add(std::string_view cookie_secret) {
    constexpr std::size_t most_sessions = 50;  // beyond this, the oldest loses its setup rights
    const std::string line = sha256_text(cookie_secret) + '\n';
    try {
        unsaved_ = (line + hashes()).substr(0, most_sessions * line.size());
        host_.write_private_file(path_, unsaved_);
        unsaved_.clear();
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("this setup session will not outlast a restart: {}",
                                      error.what());
    }
}

bool SetupSessions::has(const Caller& caller) const {
    return caller.credential && !caller.is_house &&
           hashes().find(to_hex(bytes_of(*caller.credential))) != std::string::npos;
}

}  // namespace gavel::gateway
