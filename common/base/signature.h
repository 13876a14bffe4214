#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

// Ed25519 signatures (RFC 8032), by OpenSSL. A public key is text in the PEM format, which the
// command `openssl` reads.
namespace gavel {

class SigningKey {
  public:
    // `secret` is 32 random bytes. Throws std::runtime_error for another length.
    explicit SigningKey(std::string_view secret);

    const std::string& public_key() const { return public_key_; }
    // See fingerprint_of_key().
    const std::string& fingerprint() const { return fingerprint_; }
    // Returns 64 bytes.
    std::string sign(std::string_view text) const;

  private:
    std::shared_ptr<void> key_;  // OpenSSL's
    std::string public_key_;
    std::string fingerprint_;
};

// False also if the key is malformed, or of another algorithm.
bool is_signed_by(std::string_view public_key, std::string_view text, std::string_view signature);

// The first 16 bytes of the SHA-256 of the key's DER form, as groups of four hex digits. Nothing
// unless it is a key for Ed25519.
std::optional<std::string> fingerprint_of_key(std::string_view public_key);

}  // namespace gavel
