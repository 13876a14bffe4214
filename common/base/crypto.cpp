#include "common/base/crypto.h"

// OpenSSL deprecates SHA256_Init() in favour of its EVP interface. That one allocates memory for
// each hash, which takes a fifth of the time for a journal entry.
#define OPENSSL_SUPPRESS_DEPRECATED

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <algorithm>
#include <stdexcept>

namespace gavel {
namespace {

void require(bool done) {
    if (!done) throw std::runtime_error("SHA-256 is not available in this OpenSSL");
}

const unsigned char* raw(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

int value_of(char digit) {
    if (digit >= '0' && digit <= '9') return digit - '0';
    if (digit >= 'a' && digit <= 'f') return digit - 'a' + 10;
    return -1;
}

}  // namespace

struct Hasher::State {
    SHA256_CTX context;
};

Hasher::Hasher() : state_(std::make_unique<State>()) {
    require(SHA256_Init(&state_->context) == 1);
}

Hasher::~Hasher() = default;

void Hasher::add(std::string_view part) {
    require(SHA256_Update(&state_->context, part.data(), part.size()) == 1);
}

Digest Hasher::digest() {
    Digest digest;
    require(SHA256_Final(digest.data(), &state_->context) == 1);
    return digest;
}

Digest sha256_of(std::initializer_list<std::string_view> parts) {
    SHA256_CTX context;
    require(SHA256_Init(&context) == 1);
    for (const auto part : parts) {
        require(SHA256_Update(&context, part.data(), part.size()) == 1);
    }
    Digest digest;
    require(SHA256_Final(digest.data(), &context) == 1);
    return digest;
}

Digest hmac_sha256(std::string_view key, std::string_view text) {
    Digest digest{};
    unsigned int size = 0;
    require(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                 reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data(),
                 &size) != nullptr);
    return digest;
}

std::string random_bytes(std::size_t count) {
    std::string bytes(count, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count)) != 1) {
        throw std::runtime_error("the system has no random bytes");
    }
    return bytes;
}

std::string base64(std::string_view bytes) {
    std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');  // with the NUL that OpenSSL adds
    EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), raw(bytes),
                    static_cast<int>(bytes.size()));
    text.pop_back();
    return text;
}

std::string base64url(std::string_view bytes) {
    std::string text = base64(bytes);
    std::replace(text.begin(), text.end(), '+', '-');
    std::replace(text.begin(), text.end(), '/', '_');
    return text.substr(0, text.find('='));
}

std::optional<std::string> from_base64(std::string_view text) {
    std::string bytes(text.size(), '\0');
    EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()), raw(text),
                    static_cast<int>(text.size()));
    bytes.resize(std::min(text.find('='), text.size()) * 3 / 4);
    // OpenSSL accepts several spellings of the same bytes. This comparison also finds its errors.
    if (base64(bytes) != text) return std::nullopt;
    return bytes;
}

std::optional<std::string> from_base64url(std::string_view text) {
    if (text.find_first_of("+/=") != std::string_view::npos) return std::nullopt;
    std::string standard(text);
    std::replace(standard.begin(), standard.end(), '-', '+');
    std::replace(standard.begin(), standard.end(), '_', '/');
    standard.append((4 - standard.size() % 4) % 4, '=');
    return from_base64(standard);
}

std::string sha256_text(std::string_view text) {
    return to_hex(bytes_of(sha256_of({text})));
}

std::string to_hex(std::string_view bytes) {
    std::string text;
    append_hex(text, bytes);
    return text;
}

void append_hex(std::string& out, std::string_view bytes) {
    static constexpr auto pairs = [] {
        constexpr std::string_view digits = "0123456789abcdef";
        std::array<std::array<char, 2>, 256> of_byte{};
        for (std::size_t i = 0; i < of_byte.size(); ++i) {
            of_byte[i] = {digits[i >> 4], digits[i & 15]};
        }
        return of_byte;
    }();
    const std::size_t begin = out.size();
    out.resize(begin + bytes.size() * 2);
    char* place = out.data() + begin;
    for (const char byte : bytes) {
        place = std::copy_n(pairs[static_cast<unsigned char>(byte)].data(), 2, place);
    }
}

std::optional<std::string> from_hex(std::string_view text) {
    if (text.size() % 2 != 0) return std::nullopt;
    std::string bytes;
    for (std::size_t i = 0; i < text.size(); i += 2) {
        const int high = value_of(text[i]);
        const int low = value_of(text[i + 1]);
        if (high < 0 || low < 0) return std::nullopt;
        bytes += static_cast<char>(high << 4 | low);
    }
    return bytes;
}

std::optional<Digest> digest_from_hex(std::string_view text) {
    const auto bytes = from_hex(text);
    Digest digest{};
    if (!bytes || bytes->size() != digest.size()) return std::nullopt;
    std::copy(bytes->begin(), bytes->end(), digest.begin());
    return digest;
}

}  // namespace gavel
