#include "common/web/authorities.h"

#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <system_error>

namespace gavel {
namespace {

// Where OpenSSL finds the authorities. It reads the file at once, and the folder on demand.
struct AuthoritySource {
    std::string file;
    std::string folder;
    std::filesystem::file_time_type changed;  // of the file

    bool operator==(const AuthoritySource&) const = default;

    static AuthoritySource current() {
        const char* const named_file = std::getenv(X509_get_default_cert_file_env());
        const char* const named_folder = std::getenv(X509_get_default_cert_dir_env());
        const char* const path = named_file != nullptr ? named_file : X509_get_default_cert_file();
        std::error_code missing;
        return {path, named_folder != nullptr ? named_folder : "",
                std::filesystem::last_write_time(path, missing)};
    }
};

}  // namespace

bool use_trusted_authorities(SSL_CTX* context) {
    static std::mutex mutex;  // protects the next two variables
    static AuthoritySource loaded;
    static std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(nullptr, &X509_STORE_free);

    AuthoritySource source = AuthoritySource::current();
    const std::lock_guard lock(mutex);
    if (store == nullptr || source != loaded) {
        store.reset(X509_STORE_new());  // contexts in use keep their reference to the old one
        if (store == nullptr) return false;
        X509_STORE_set_default_paths(store.get());
        // As in libcurl, a listed certificate is trusted even if its own issuer is not listed.
        X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN);
        loaded = std::move(source);
    }
    return SSL_CTX_set1_verify_cert_store(context, store.get()) == 1;
}

WebResponse::Failure failure_of_handshake(long verification) {
    using Failure = WebResponse::Failure;
    switch (verification) {
        case X509_V_OK:
        case X509_V_ERR_UNSPECIFIED: return Failure::no_tls;
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN: return Failure::unknown_authority;
        case X509_V_ERR_CERT_HAS_EXPIRED:
        case X509_V_ERR_CERT_NOT_YET_VALID: return Failure::expired;
        case X509_V_ERR_IP_ADDRESS_MISMATCH:
        case X509_V_ERR_HOSTNAME_MISMATCH: return Failure::other_host;
        default: return Failure::untrusted;
    }
}

}  // namespace gavel
