#include "services/accounts/records/mailed_link.h"

#include "common/base/bytes.h"
#include "common/base/seal.h"

namespace gavel::accounts {

Sealer::Sealer(Host& host, const std::vector<std::string>& secrets, std::string_view purpose)
    : host_(host) {
    for (const std::string& secret : secrets) {
        if (!secret.empty()) keys_.push_back(hmac_sha256(secret, purpose));
    }
    if (keys_.empty()) keys_.push_back(sha256_of({host.random_bytes(secret_bytes)}));
}

std::string Sealer::encrypt(std::string_view text) const {
    return base64url(seal(keys_.front(), host_.random_bytes(seal_nonce_bytes), text));
}

// Accepts only the canonical base64url encoding. A used link is recognized by the hash of its text,
// so a second encoding of the same bytes would let the link be used twice.
std::optional<std::string> Sealer::decrypt(std::string_view sealed) const {
    const auto bytes = from_base64url(sealed);
    if (!bytes || base64url(*bytes) != sealed) return std::nullopt;
    for (const Digest& key : keys_) {
        if (auto text = unseal(key, *bytes)) return text;
    }
    return std::nullopt;
}

std::string MailedLink::secret(const Sealer& sealer) const {
    ByteWriter out;
    out.u8(static_cast<std::uint8_t>(use));
    out.u64(static_cast<std::uint64_t>(expires_us));
    out.u32(static_cast<std::uint32_t>(account));
    out.u32(revocations);
    for (const std::string* text : {&generation, &email, &language, &region}) {
        out.u8(static_cast<std::uint8_t>(text->size()));
        out.raw(*text);
    }
    if (origin != 0 || confirms) {
        out.u64(origin);
        out.u8(confirms ? 1 : 0);
    }
    return std::string(mailed_link_prefix) + sealer.encrypt(out.bytes());
}

std::optional<MailedLink> MailedLink::read(std::string_view secret, const Sealer& sealer) {
    if (!secret.starts_with(mailed_link_prefix)) return std::nullopt;
    const auto bytes = sealer.decrypt(secret.substr(mailed_link_prefix.size()));
    if (!bytes) return std::nullopt;
    ByteReader in(*bytes);
    MailedLink link;
    link.use = static_cast<Use>(in.u8());
    link.expires_us = in.i64();
    link.account = in.u32();
    link.revocations = in.u32();
    for (std::string* text : {&link.generation, &link.email, &link.language}) {
        *text = in.raw(in.u8());
    }
    if (!in.at_end()) link.region = in.raw(in.u8());  // the links of release 0.4 have none
    if (!in.at_end()) {
        link.origin = in.u64();
        link.confirms = in.u8() != 0;
    }
    return link;
}

}  // namespace gavel::accounts
