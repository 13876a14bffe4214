#include "services/accounts/sign_in/passkeys.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/network_address.h"
#include "common/http/response.h"
#include "common/web/web_client.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

// Authenticator data (WebAuthn Level 2, section 6.1): the SHA-256 of the site's host, and flags.
constexpr std::size_t host_hash_bytes = 32;
constexpr unsigned char user_present = 1;
constexpr unsigned char user_verified = 4;

constexpr std::size_t time_bytes = 8;
constexpr int min_rsa_bits = 2'048;

using PublicKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

const unsigned char* raw(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

PublicKey parse_key(std::string_view bytes) {
    const unsigned char* at = raw(bytes);
    return {d2i_PUBKEY(nullptr, &at, static_cast<long>(bytes.size())), &EVP_PKEY_free};
}

// ES256 and RS256 are the algorithms that the dashboard requests.
bool is_passkey_key(std::string_view public_key) {
    const PublicKey key = parse_key(public_key);
    if (key == nullptr) return false;
    const int type = EVP_PKEY_get_base_id(key.get());
    return type == EVP_PKEY_EC ||
           (type == EVP_PKEY_RSA && EVP_PKEY_get_bits(key.get()) >= min_rsa_bits);
}

std::string bytes_in(const json& object, const char* name) {
    const std::string text = text_member(object, name);
    const auto bytes = from_base64url(text);
    if (!bytes || text.size() > limits::max_passkey_field_bytes) {
        throw bad_request(std::string(name) + " must be base64url, at most " +
                          std::to_string(limits::max_passkey_field_bytes) + " characters");
    }
    return *bytes;
}

std::string time_text(std::int64_t time_us) {
    ByteWriter bytes;
    bytes.i64(time_us);
    return bytes.take();
}

}  // namespace

PasskeyResponse PasskeyResponse::read(const std::string& id, const json& object) {
    if (id.empty() || id.size() > limits::max_passkey_field_bytes || !from_base64url(id)) {
        throw bad_request("the id of a passkey must be base64url");
    }
    PasskeyResponse response;
    response.id = id;
    response.client_data = bytes_in(object, "client_data");
    response.authenticator_data = bytes_in(object, "authenticator_data");
    response.signature = bytes_in(object, "signature");
    response.public_key = bytes_in(object, "public_key");
    if (response.signature.empty() && !is_passkey_key(response.public_key)) {
        throw bad_request("public_key must be one for ES256 or RS256");
    }
    return response;
}

PasskeyChecks::PasskeyChecks(const std::string& public_url, std::string key)
    : key_(std::move(key)) {
    if (public_url.empty()) return;
    const WebURL url = WebURL::parse(public_url);
    origin_ = (url.https ? "https://" : "http://") + url.authority();
    host_ = url.host;
}

bool PasskeyChecks::is_possible() const {
    if (host_ == "localhost") return true;
    const bool is_address = host_.find(':') != std::string::npos ||
                            host_.find_first_not_of("0123456789.") == std::string::npos;
    return origin_.starts_with("https://") && !is_address;
}

std::string PasskeyChecks::make_challenge(std::int64_t now_us) const {
    const std::string time = time_text(now_us);
    return base64url(time + std::string(bytes_of(hmac_sha256(key_, time))));
}

std::optional<std::int64_t> PasskeyChecks::time_of(std::string_view challenge) const {
    const auto bytes = from_base64url(challenge);
    if (!bytes || bytes->size() < time_bytes) return std::nullopt;
    const std::int64_t time_us = ByteReader(*bytes).i64();
    return make_challenge(time_us) == challenge ? std::optional(time_us) : std::nullopt;
}

std::int64_t PasskeyChecks::check(const PasskeyResponse& response, std::string_view type,
                                  std::int64_t now_us) const {
    const json client = try_parse_json(response.client_data);
    const auto& data = response.authenticator_data;
    const auto time_us =
        client.is_object() ? time_of(text_member(client, "challenge")) : std::nullopt;
    const auto flags =
        static_cast<unsigned char>(data.size() > host_hash_bytes ? data[host_hash_bytes] : 0);
    const bool is_right =
        time_us && *time_us <= now_us && *time_us > now_us - limits::challenge_us &&
        text_member(client, "type") == type && text_member(client, "origin") == origin_ &&
        data.starts_with(bytes_of(sha256_of({host_}))) && (flags & user_present) != 0 &&
        (flags & user_verified) != 0;
    if (!is_right) throw wrong_passkey();
    return *time_us;
}

HTTPError wrong_passkey() {
    return unauthorized("this passkey cannot sign in here", {401, "wrong_passkey"});
}

bool is_signed_by(const PasskeyResponse& response, std::string_view public_key) {
    const PublicKey key = parse_key(public_key);
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                          &EVP_MD_CTX_free);
    if (key == nullptr || context == nullptr) return false;
    const std::string text =
        response.authenticator_data + std::string(bytes_of(sha256_of({response.client_data})));
    return EVP_DigestVerifyInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1 &&
           EVP_DigestVerify(context.get(), raw(response.signature), response.signature.size(),
                            raw(text), text.size()) == 1;
}

}  // namespace gavel::accounts
