#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "common/http/response.h"

namespace gavel::accounts {

// What a browser returns for a passkey (WebAuthn Level 2, section 5.2), as bytes.
struct PasskeyResponse {
    std::string id;  // of the passkey, in base64url
    std::string client_data;
    std::string authenticator_data;
    std::string signature;   // when it signs in
    std::string public_key;  // of a new passkey, as SubjectPublicKeyInfo

    // The members `client_data`, `authenticator_data`, and `signature` or `public_key`, in
    // base64url. Throws HTTPError 400, also for a public key that is_signed_by() cannot use.
    static PasskeyResponse read(const std::string& id, const nlohmann::json& object);
};

// Checks passkeys for the site with this URL. Pure, so the caller passes the time.
//
// A challenge is its time with a signature, so that none has to be stored. It expires after
// limits::challenge_us. A passkey accepts each challenge once, and none from before the last one:
// the caller stores the time of the last challenge.
class PasskeyChecks {
  public:
    // `key` signs challenges.
    PasskeyChecks(const std::string& public_url, std::string key);

    // Browsers have passkeys for names with HTTPS, and for localhost.
    bool is_possible() const;

    std::string make_challenge(std::int64_t now_us) const;

    // The types of client data: of a new passkey, and of one that signs in.
    static constexpr std::string_view creation = "webauthn.create";
    static constexpr std::string_view sign_in = "webauthn.get";
    // Checks everything but the signature, and returns the time of the challenge. Throws
    // wrong_passkey().
    std::int64_t check(const PasskeyResponse& response, std::string_view type,
                       std::int64_t now_us) const;

  private:
    std::optional<std::int64_t> time_of(std::string_view challenge) const;

    std::string origin_;
    std::string host_;
    const std::string key_;
};

// True if the passkey with this public key has signed the response.
bool is_signed_by(const PasskeyResponse& response, std::string_view public_key);

// 401, with the same text for every reason, so that an attacker learns none.
HTTPError wrong_passkey();

}  // namespace gavel::accounts
