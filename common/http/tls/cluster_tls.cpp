#include "common/http/tls/cluster_tls.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <new>
#include <set>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/http/tls/limits.h"
#include "common/logging/logging.h"

namespace gavel {

// Later releases must derive the same identity and key, or they cannot connect to this release.
struct PreSharedKey {
    explicit PreSharedKey(std::string_view secret)
        : identity(to_hex(bytes_of(hmac_sha256(secret, "gavel cluster tls identity")))),
          key(hmac_sha256(secret, "gavel cluster tls key")) {}

    // The client sends it in clear text, so that the server can choose between its two keys.
    std::string identity;
    Digest key;
};

namespace {

// Unlike AES-GCM, this cipher needs no new key after some millions of records (RFC 8446, section
// 5.5), which a connection between Raft nodes reaches. It is also fast without AES instructions.
constexpr const char* cipher_suite = "TLS_CHACHA20_POLY1305_SHA256";
constexpr std::array<unsigned char, 2> cipher_suite_number = {0x13, 0x03};

// Wraps the key in an SSL_SESSION, which is how OpenSSL accepts a pre-shared key. Returns null if
// memory runs out.
SSL_SESSION* session_with(const PreSharedKey& key, SSL* ssl) {
    std::unique_ptr<SSL_SESSION, decltype(&::SSL_SESSION_free)> session(::SSL_SESSION_new(),
                                                                        &::SSL_SESSION_free);
    const SSL_CIPHER* const cipher = ::SSL_CIPHER_find(ssl, cipher_suite_number.data());
    const bool is_complete =
        session != nullptr && cipher != nullptr &&
        ::SSL_SESSION_set1_master_key(session.get(), key.key.data(), key.key.size()) == 1 &&
        ::SSL_SESSION_set_cipher(session.get(), cipher) == 1 &&
        ::SSL_SESSION_set_protocol_version(session.get(), TLS1_3_VERSION) == 1;
    return is_complete ? session.release() : nullptr;
}

}  // namespace

bool is_localhost(std::string_view address) {
    return address == "127.0.0.1" || address == "::1";
}

bool is_weak_secret(std::string_view secret) {
    const std::set<char> distinct(secret.begin(), secret.end());
    return secret.size() < limits::strong_secret_bytes ||
           distinct.size() < limits::strong_secret_distinct_bytes;
}

// The OpenSSL context and the pre-shared keys, for both client and server connections.
class ClusterTLS::Context {
  public:
    explicit Context(const Options& options) : keys_{PreSharedKey(options.secret)} {
        if (!options.other_secret.empty()) keys_.emplace_back(options.other_secret);
        SSL_CTX* const context = context_.get();
        const bool is_supported = context != nullptr &&
                                  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1 &&
                                  ::SSL_CTX_set_ciphersuites(context, cipher_suite) == 1 &&
                                  SSL_CTX_set1_groups_list(context, "X25519") == 1;
        if (!is_supported) {
            throw std::runtime_error(
                "OpenSSL on this machine lacks TLS 1.3 with ChaCha20-Poly1305 and X25519; check "
                "its configuration, or set CLUSTER_TLS=off");
        }
        SSL_CTX_set_app_data(context, this);
        ::SSL_CTX_set_psk_use_session_callback(context, &offer_key);
        ::SSL_CTX_set_psk_find_session_callback(context, &find_key);
        // The machine's openssl.cnf could allow a handshake without a key exchange.
        ::SSL_CTX_clear_options(context, SSL_OP_ALLOW_NO_DHE_KEX);
        ::SSL_CTX_set_max_early_data(context, 0);
        // Session resumption is off, so each connection must prove that it knows the current
        // secret. A ticket could have been issued under an earlier secret.
        ::SSL_CTX_set_num_tickets(context, 0);
        SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
        // Free the buffers of idle connections: a frontend holds one connection for each event
        // stream, and most of them are idle.
        SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    }

    SSL* make_ssl() const {
        SSL* const ssl = ::SSL_new(context_.get());
        if (ssl == nullptr) throw std::bad_alloc();
        return ssl;
    }

  private:
    static const std::vector<PreSharedKey>& keys_of(const SSL* ssl) {
        return static_cast<const Context*>(SSL_CTX_get_app_data(::SSL_get_SSL_CTX(ssl)))->keys_;
    }

    static int offer_key(SSL* ssl, const EVP_MD*, const unsigned char** identity, std::size_t* size,
                         SSL_SESSION** session) {
        const PreSharedKey& key = keys_of(ssl).front();
        *identity = reinterpret_cast<const unsigned char*>(key.identity.data());
        *size = key.identity.size();
        *session = session_with(key, ssl);
        return *session != nullptr ? 1 : 0;
    }

    // For an unknown identity this sets no session. OpenSSL then fails the handshake, because the
    // server has no certificate to fall back on.
    static int find_key(SSL* ssl, const unsigned char* identity, std::size_t size,
                        SSL_SESSION** session) {
        const auto& keys = keys_of(ssl);
        const auto found =
            std::ranges::find(keys, std::string_view(reinterpret_cast<const char*>(identity), size),
                              &PreSharedKey::identity);
        *session = found == keys.end() ? nullptr : session_with(*found, ssl);
        return 1;
    }

    const std::unique_ptr<SSL_CTX, decltype(&::SSL_CTX_free)> context_{
        ::SSL_CTX_new(::TLS_method()), &::SSL_CTX_free};
    std::vector<PreSharedKey> keys_;  // a client offers the first
};

ClusterTLS::ClusterTLS(const Options& options)
    : mode_(options.mode),
      on_other_secret_(options.on_other_secret),
      logger_(options.logger),
      context_(mode_ == TLSMode::off ? nullptr : std::make_unique<Context>(options)) {}

ClusterTLS::~ClusterTLS() = default;

std::unique_ptr<TLSSession> ClusterTLS::client_session() const {
    SSL* const ssl = context_->make_ssl();
    ::SSL_set_connect_state(ssl);
    // By default a client accepts a server that ignores the key and presents any certificate. The
    // context has no trusted roots, so with this flag every certificate fails.
    ::SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
    return std::make_unique<TLSSession>(ssl);
}

std::unique_ptr<TLSSession> ClusterTLS::server_session() const {
    SSL* const ssl = context_->make_ssl();
    ::SSL_set_accept_state(ssl);
    return std::make_unique<TLSSession>(ssl);
}

void ClusterTLS::warn_of_failure(std::string_view peer, std::string_view reason,
                                 std::int64_t now_us) {
    if (logger_ == nullptr) return;
    if (warned_us_ && now_us - *warned_us_ < limits::handshake_warning_interval_ms * 1000) return;
    warned_us_ = now_us;
    logger_->warn("the TLS handshake with {} has failed: {}", peer, reason);
}

void ClusterTLS::warn_of_fallback(std::string_view peer) {
    if (logger_ == nullptr || has_warned_of_fallback_) return;
    has_warned_of_fallback_ = true;
    logger_->warn(
        "{} has another secret than this process. Services with different secrets call each other "
        "in plain HTTP, with the rights of any client; give all of them the same CLUSTER_TOKEN to "
        "encrypt their calls",
        peer);
}

std::shared_ptr<void> ClusterTLS::note_plain(const std::string& peer) {
    const auto entry = plain_connections_.try_emplace(peer).first;
    ++entry->second;
    const auto forget = [this, entry](void*) {
        if (--entry->second == 0) plain_connections_.erase(entry);
    };
    return {nullptr, forget};
}

std::vector<std::string> ClusterTLS::plain_peers() const {
    std::vector<std::string> peers;
    for (const auto& [peer, count] : plain_connections_) peers.push_back(peer);
    return peers;
}

}  // namespace gavel
