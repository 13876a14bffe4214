#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/tls/tls_mode.h"
#include "common/http/tls/tls_session.h"

namespace gavel {

class Logger;

// True for 127.0.0.1 and ::1. Connections to and from them need no TLS in any mode.
bool is_localhost(std::string_view address);

// True if the secret is so short or uniform that somebody who has recorded a handshake could guess
// it. This cannot recognize every weak secret.
bool is_weak_secret(std::string_view secret);

// The TLS of one process: its mode, its keys, and the peers that it calls without TLS.
//
// Both ends authenticate with a pre-shared key (RFC 8446, section 2.2) that is derived from the
// cluster's secret, so there are no certificates. Each connection also has an ephemeral key
// exchange, so a secret that leaks later does not open recorded traffic.
//
// Used by one thread at a time. It outlives its sessions, and the results of note_plain().
class ClusterTLS {
  public:
    struct Options {
        TLSMode mode = default_tls_mode;
        std::string secret;
        std::string other_secret = {};   // a server accepts it, too; "": none
        const Logger* logger = nullptr;  // for failed handshakes; null: they are not logged
        OtherSecret on_other_secret = OtherSecret::is_error;
    };

    // Throws std::runtime_error if OpenSSL lacks an algorithm.
    explicit ClusterTLS(const Options& options);
    ~ClusterTLS();
    ClusterTLS(const ClusterTLS&) = delete;
    ClusterTLS& operator=(const ClusterTLS&) = delete;

    TLSMode mode() const { return mode_; }
    OtherSecret on_other_secret() const { return on_other_secret_; }

    // REQUIRES: the mode is not `off`
    std::unique_ptr<TLSSession> client_session() const;
    std::unique_ptr<TLSSession> server_session() const;

    // Logs a warning, unless another one was logged shortly before. `now_us`: a steady time.
    void warn_of_failure(std::string_view peer, std::string_view reason, std::int64_t now_us);
    // Logs, once for the whole process, that services with different secrets use plain HTTP.
    void warn_of_fallback(std::string_view peer);

    // Lists the peer in plain_peers() as long as the result exists.
    [[nodiscard]] std::shared_ptr<void> note_plain(const std::string& peer);
    // The other machines to which a connection without TLS is open, as sorted "host:port".
    std::vector<std::string> plain_peers() const;

  private:
    class Context;

    const TLSMode mode_;
    const OtherSecret on_other_secret_;
    const Logger* const logger_;
    const std::unique_ptr<Context> context_;                // null in the mode `off`
    std::map<std::string, std::size_t> plain_connections_;  // by peer
    std::optional<std::int64_t> warned_us_;
    bool has_warned_of_fallback_ = false;
};

}  // namespace gavel
