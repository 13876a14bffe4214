#include "common/web/web_push.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/obj_mac.h>
#include <openssl/param_build.h>

#include <memory>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/limits.h"

namespace gavel {
namespace {

using namespace std::string_literals;

constexpr int coordinate_bytes = 32;
constexpr std::size_t point_bytes = 1 + 2 * coordinate_bytes;
constexpr std::int64_t signature_seconds = 12 * 3'600;  // RFC 8292 allows a day

void require_openssl(bool has_worked) {
    if (!has_worked) throw std::runtime_error("OpenSSL cannot prepare a push message");
}

template <class T>
std::unique_ptr<T, void (*)(T*)> owned(T* made, void (*free)(T*)) {
    require_openssl(made != nullptr);
    return {made, free};
}

unsigned char* raw(std::string& bytes) {
    return reinterpret_cast<unsigned char*>(bytes.data());
}
const unsigned char* raw_view(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

auto big_number(std::string_view bytes) {
    return owned(BN_bin2bn(raw_view(bytes), static_cast<int>(bytes.size()), nullptr),
                 BN_clear_free);
}

std::string padded_bytes(const BIGNUM* number) {
    std::string bytes(coordinate_bytes, '\0');
    require_openssl(BN_bn2binpad(number, raw(bytes), coordinate_bytes) == coordinate_bytes);
    return bytes;
}

auto curve() {
    return owned(EC_GROUP_new_by_curve_name(NID_X9_62_prime256v1), EC_GROUP_free);
}

// The point, or the curve's generator if it is null, multiplied by the private key.
std::string multiplied(const EC_GROUP* group, const EC_POINT* point, std::string_view private_key) {
    const auto product = owned(EC_POINT_new(group), EC_POINT_clear_free);
    const auto factor = big_number(private_key);
    require_openssl(EC_POINT_mul(group, product.get(), point == nullptr ? factor.get() : nullptr,
                                 point, point == nullptr ? nullptr : factor.get(), nullptr) == 1);
    std::string bytes(point_bytes, '\0');
    require_openssl(EC_POINT_point2oct(group, product.get(), POINT_CONVERSION_UNCOMPRESSED,
                                       raw(bytes), bytes.size(), nullptr) == point_bytes);
    return bytes;
}

// HKDF with SHA-256 (RFC 5869), for at most 32 bytes.
std::string derived_key(std::string_view salt, std::string_view secret, const std::string& info,
                        std::size_t size) {
    const Digest key = hmac_sha256(salt, secret);
    return std::string(bytes_of(hmac_sha256(bytes_of(key), info + '\x01')).substr(0, size));
}

// AES-128-GCM, with the tag at the end.
std::string encrypted(std::string_view key, std::string_view nonce, std::string_view text) {
    constexpr int tag_bytes = 16;
    const auto context = owned(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
    std::string out(text.size() + tag_bytes, '\0');
    unsigned char* const tag = raw(out) + text.size();
    int size = 0;
    require_openssl(EVP_EncryptInit_ex(context.get(), EVP_aes_128_gcm(), nullptr, raw_view(key),
                                       raw_view(nonce)) == 1 &&
                    EVP_EncryptUpdate(context.get(), raw(out), &size, raw_view(text),
                                      static_cast<int>(text.size())) == 1 &&
                    EVP_EncryptFinal_ex(context.get(), tag, &size) == 1 &&
                    EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes, tag) == 1);
    return out;
}

// One record of the content coding aes128gcm, after its header (RFC 8291, sections 3.4 and 4).
std::optional<std::string> push_body(const PushSubscription& to, const std::string& text,
                                     std::string_view random) {
    const PushKey once(random);
    const auto shared = once.shared_with(to.public_key);
    if (!shared) return std::nullopt;
    const std::string salt(bytes_of(hmac_sha256(random, "salt")).substr(0, 16));
    const std::string secret =
        derived_key(to.auth, *shared, "WebPush: info\0"s + to.public_key + once.public_key(), 32);
    const std::string record_size = "\0\0\x10\0"s;  // 4,096
    const char last_record = '\x02';
    return salt + record_size + static_cast<char>(point_bytes) + once.public_key() +
           encrypted(derived_key(salt, secret, "Content-Encoding: aes128gcm\0"s, 16),
                     derived_key(salt, secret, "Content-Encoding: nonce\0"s, 12),
                     text + last_record);
}

}  // namespace

std::string PushSender::authorization(const WebURL& endpoint, std::int64_t unix_seconds) {
    const std::string origin = (endpoint.https ? "https://" : "http://") + endpoint.authority();
    if (tokens_.size() >= limits::max_push_tokens && !tokens_.contains(origin)) tokens_.clear();
    Token& token = tokens_[origin];
    const std::int64_t age_seconds = unix_seconds - token.signed_at_seconds;
    if (token.text.empty() || age_seconds < 0 || age_seconds >= signature_seconds / 2) {
        nlohmann::json claims{{"aud", origin}, {"exp", unix_seconds + signature_seconds}};
        if (!contact_.empty()) claims["sub"] = contact_;
        const std::string content =
            base64url(R"({"typ":"JWT","alg":"ES256"})") + '.' + base64url(json_text(claims));
        token = {content + '.' + base64url(key_.sign(content)), unix_seconds};
    }
    return "vapid t=" + token.text + ", k=" + base64url(key_.public_key());
}

// A private key must be less than the order of the curve. About one hash in four billion is not,
// and is then hashed again.
PushKey::PushKey(std::string_view secret)
    : private_key_(bytes_of(hmac_sha256(secret, "push key"))) {
    const auto group = curve();
    while (BN_cmp(big_number(private_key_).get(), EC_GROUP_get0_order(group.get())) >= 0) {
        private_key_ = bytes_of(sha256_of({private_key_}));
    }
    public_key_ = multiplied(group.get(), nullptr, private_key_);
}

std::optional<std::string> PushKey::shared_with(std::string_view other) const {
    const auto group = curve();
    const auto point = owned(EC_POINT_new(group.get()), EC_POINT_free);
    // OpenSSL refuses a point that is not on the curve.
    const bool is_key =
        other.size() == point_bytes && other.front() == POINT_CONVERSION_UNCOMPRESSED &&
        EC_POINT_oct2point(group.get(), point.get(), raw_view(other), other.size(), nullptr) == 1;
    if (!is_key) return std::nullopt;
    return multiplied(group.get(), point.get(), private_key_).substr(1, coordinate_bytes);
}

std::string PushKey::sign(std::string_view text) const {
    const auto number = big_number(private_key_);
    const auto builder = owned(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
    require_openssl(OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                                    SN_X9_62_prime256v1, 0) == 1 &&
                    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_PRIV_KEY, number.get()) ==
                        1 &&
                    OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY,
                                                     public_key_.data(), public_key_.size()) == 1);
    const auto parameters = owned(OSSL_PARAM_BLD_to_param(builder.get()), OSSL_PARAM_free);
    const auto maker = owned(EVP_PKEY_CTX_new_from_name(nullptr, "EC", nullptr), EVP_PKEY_CTX_free);
    EVP_PKEY* made = nullptr;
    require_openssl(EVP_PKEY_fromdata_init(maker.get()) == 1 &&
                    EVP_PKEY_fromdata(maker.get(), &made, EVP_PKEY_KEYPAIR, parameters.get()) == 1);
    const auto key = owned(made, EVP_PKEY_free);

    const auto signer = owned(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    std::string der(static_cast<std::size_t>(EVP_PKEY_get_size(key.get())), '\0');
    std::size_t size = der.size();
    require_openssl(
        EVP_DigestSignInit(signer.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1 &&
        EVP_DigestSign(signer.get(), raw(der), &size, raw_view(text), text.size()) == 1);
    const unsigned char* next = raw_view(der);
    const auto signature =
        owned(d2i_ECDSA_SIG(nullptr, &next, static_cast<long>(size)), ECDSA_SIG_free);
    return padded_bytes(ECDSA_SIG_get0_r(signature.get())) +
           padded_bytes(ECDSA_SIG_get0_s(signature.get()));
}

std::optional<WebRequest> push_request(const PushSubscription& subscription,
                                       const PushMessage& message, PushSender& sender,
                                       std::int64_t unix_seconds, std::string_view random) {
    auto body = push_body(subscription, message.text, random);
    if (!body) return std::nullopt;
    WebRequest request;
    request.url = subscription.endpoint;
    request.headers = {{"Authorization", sender.authorization(subscription.endpoint, unix_seconds)},
                       {"Content-Encoding", "aes128gcm"},
                       {"Content-Type", "application/octet-stream"},
                       {"TTL", std::to_string(message.lifetime_seconds)},
                       {"Topic", message.topic},
                       {"Urgency", "high"}};
    request.body = std::move(*body);
    return request;
}

}  // namespace gavel
