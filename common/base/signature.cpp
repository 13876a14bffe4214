#include "common/base/signature.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <stdexcept>

#include "common/base/crypto.h"

namespace gavel {
namespace {

constexpr std::size_t signature_bytes = 64;
constexpr std::size_t max_pem_bytes = 1'024;  // an Ed25519 public key takes 113 bytes
constexpr std::size_t fingerprint_digits = 32;
constexpr std::size_t digits_in_a_group = 4;

using PublicKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using SigningContext = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;
using MemoryFile = std::unique_ptr<BIO, decltype(&BIO_free)>;

void require_signing(bool has_worked) {
    if (!has_worked) throw std::runtime_error("OpenSSL cannot use this key");
}

const unsigned char* unsigned_bytes(std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
}

// Returns null unless `pem` is an Ed25519 public key.
PublicKey read_public_key(std::string_view pem) {
    PublicKey key(nullptr, EVP_PKEY_free);
    if (pem.empty() || pem.size() > max_pem_bytes) return key;
    const MemoryFile file(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
    // Without this callback, OpenSSL would prompt for a password on the terminal if the PEM text
    // claims to be encrypted.
    const auto no_password = [](char*, int, int, void*) { return -1; };
    if (file) key.reset(PEM_read_bio_PUBKEY(file.get(), nullptr, no_password, nullptr));
    if (key && EVP_PKEY_get_id(key.get()) != EVP_PKEY_ED25519) key.reset();
    // Errors left in OpenSSL's queue would be reported by a TLS connection on this thread.
    ERR_clear_error();
    return key;
}

std::string fingerprint_of(const EVP_PKEY& key) {
    const int size = i2d_PUBKEY(&key, nullptr);
    require_signing(size > 0);
    std::string der(static_cast<std::size_t>(size), '\0');
    auto* end = reinterpret_cast<unsigned char*>(der.data());
    require_signing(i2d_PUBKEY(&key, &end) == size);
    const std::string digits = sha256_text(der);
    std::string groups;
    for (std::size_t at = 0; at < fingerprint_digits; at += digits_in_a_group) {
        if (at > 0) groups += ' ';
        groups += digits.substr(at, digits_in_a_group);
    }
    return groups;
}

}  // namespace

SigningKey::SigningKey(std::string_view secret) {
    EVP_PKEY* const key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr,
                                                       unsigned_bytes(secret), secret.size());
    require_signing(key != nullptr);
    key_.reset(key, EVP_PKEY_free);
    const MemoryFile file(BIO_new(BIO_s_mem()), BIO_free);
    require_signing(file && PEM_write_bio_PUBKEY(file.get(), key) == 1);
    public_key_.resize(max_pem_bytes);
    std::size_t size = 0;
    require_signing(BIO_read_ex(file.get(), public_key_.data(), max_pem_bytes, &size) == 1);
    public_key_.resize(size);
    fingerprint_ = fingerprint_of(*key);
}

std::string SigningKey::sign(std::string_view text) const {
    const SigningContext context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    auto* const key = static_cast<EVP_PKEY*>(key_.get());
    require_signing(context &&
                    EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key) == 1);
    std::string signature(signature_bytes, '\0');
    std::size_t size = signature.size();
    require_signing(EVP_DigestSign(context.get(),
                                   reinterpret_cast<unsigned char*>(signature.data()), &size,
                                   unsigned_bytes(text), text.size()) == 1);
    return signature;
}

bool is_signed_by(std::string_view public_key, std::string_view text, std::string_view signature) {
    const PublicKey key = read_public_key(public_key);
    const SigningContext context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    const bool holds =
        key && context &&
        EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
        EVP_DigestVerify(context.get(), unsigned_bytes(signature), signature.size(),
                         unsigned_bytes(text), text.size()) == 1;
    ERR_clear_error();
    return holds;
}

std::optional<std::string> fingerprint_of_key(std::string_view public_key) {
    const PublicKey key = read_public_key(public_key);
    return key ? std::optional(fingerprint_of(*key)) : std::nullopt;
}

}  // namespace gavel
