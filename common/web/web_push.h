#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/web/web_client.h"

// Web Push: the request to a push service (RFC 8030), its encryption (RFC 8291, 8188), and the
// sender's signature (RFC 8292). The functions throw std::runtime_error if OpenSSL fails.
namespace gavel {

// A key pair on the curve P-256.
class PushKey {
  public:
    // The same secret gives the same pair.
    explicit PushKey(std::string_view secret);

    // 65 bytes, uncompressed.
    const std::string& public_key() const { return public_key_; }
    // The secret that this key shares with another one (ECDH). Nothing if that is no public key.
    std::optional<std::string> shared_with(std::string_view other) const;
    // ES256 (RFC 7518, section 3.4).
    std::string sign(std::string_view text) const;

  private:
    std::string private_key_;
    std::string public_key_;
};

// What a browser has got from its push service. The keys are bytes.
struct PushSubscription {
    static constexpr std::size_t auth_bytes = 16;

    WebURL endpoint;
    std::string public_key;
    std::string auth;
};

struct PushMessage {
    // The largest text that every push service accepts.
    static constexpr std::size_t max_bytes = 3'993;

    std::string text;
    // The push service replaces an undelivered message that has the same topic. 1 to 32 characters
    // of base64url.
    std::string topic;
    std::int64_t lifetime_seconds = 0;
};

// Identifies the sender to push services. It keeps each service's token for hours, since Apple
// allows one new token an hour. One thread at a time; borrows the key.
class PushSender {
  public:
    // `contact`: a mailto: or https: URL at which a service can reach the operator; "": none.
    PushSender(const PushKey& key, std::string contact) : key_(key), contact_(std::move(contact)) {}

    void set_contact(std::string contact) {
        contact_ = std::move(contact);
        tokens_.clear();
    }

    // The value of the header Authorization.
    std::string authorization(const WebURL& endpoint, std::int64_t unix_seconds);

  private:
    struct Token {
        std::string text;
        std::int64_t signed_at_seconds = 0;
    };

    const PushKey& key_;
    std::string contact_;
    std::map<std::string, Token> tokens_;  // by origin
};

// `random` is 32 new random bytes. Nothing if the subscription's key is invalid.
// REQUIRES: the text has at most PushMessage::max_bytes
std::optional<WebRequest> push_request(const PushSubscription& subscription,
                                       const PushMessage& message, PushSender& sender,
                                       std::int64_t unix_seconds, std::string_view random);

}  // namespace gavel
