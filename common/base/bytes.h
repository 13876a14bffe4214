#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gavel {

// Immutable bytes with shared ownership: the log, the disk, messages to other nodes and readers of
// the log use one copy.
class Payload {
  public:
    Payload() = default;
    explicit Payload(std::string bytes)
        : bytes_(bytes.empty() ? nullptr : std::make_shared<const std::string>(std::move(bytes))) {}

    std::string_view view() const { return bytes_ ? std::string_view(*bytes_) : ""; }
    std::size_t size() const { return bytes_ ? bytes_->size() : 0; }
    // Equal for all copies of a payload, by std::owner_less. It does not keep the bytes.
    std::weak_ptr<const void> identity() const { return bytes_; }

    friend bool operator==(const Payload& a, const Payload& b) {
        return a.bytes_ == b.bytes_ || a.view() == b.view();
    }

  private:
    std::shared_ptr<const std::string> bytes_;
};

// Long bytes as a sequence of payloads, which their sources may share.
using Pieces = std::vector<Payload>;

inline std::size_t size_of(const Pieces& pieces) {
    std::size_t size = 0;
    for (const Payload& piece : pieces) size += piece.size();
    return size;
}

inline std::string joined(const Pieces& pieces) {
    std::string bytes;
    bytes.reserve(size_of(pieces));
    for (const Payload& piece : pieces) bytes += piece.view();
    return bytes;
}

// FNV-1a with 64 bits (draft-eastlake-fnv). Not a cryptographic hash.
constexpr std::uint64_t fnv1a(std::string_view bytes) {
    std::uint64_t hash = 0xcbf29ce484222325ULL;
    for (const char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
    return hash;
}

static_assert(std::endian::native == std::endian::little, "numbers are written as they are");

// Encodes log records and snapshots: little-endian numbers, strings after their length. The same
// values give the same bytes on every machine.
class ByteWriter {
  public:
    ByteWriter() = default;
    // Appends to these bytes.
    explicit ByteWriter(std::string bytes) : bytes_(std::move(bytes)) {}

    void u8(std::uint8_t value) { bytes_ += static_cast<char>(value); }
    void u32(std::uint32_t value) { number(value); }
    void u64(std::uint64_t value) { number(value); }
    void i64(std::int64_t value) { number(value); }
    // Seven bits in each byte, the lowest first (LEB128): a small number has few bytes.
    void varint(std::uint64_t value) {
        for (; value >= 0x80; value >>= 7) bytes_ += static_cast<char>(value | 0x80);
        bytes_ += static_cast<char>(value);
    }
    // The difference to an earlier value, with its sign in the lowest bit.
    void step(std::int64_t from, std::int64_t to) {
        const auto change = static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
        varint(change << 1 ^ (0 - (change >> 63)));
    }
    void text(std::string_view value) {
        u32(static_cast<std::uint32_t>(value.size()));
        bytes_ += value;
    }

    // Bytes without their length.
    void raw(std::string_view bytes) { bytes_ += bytes; }

    void reserve(std::size_t bytes) { bytes_.reserve(bytes); }
    const std::string& bytes() const { return bytes_; }
    // Leaves the writer empty.
    std::string take() { return std::exchange(bytes_, {}); }

  private:
    template <class Number>
    void number(Number value) {
        const auto bytes = std::bit_cast<std::array<char, sizeof(Number)>>(value);
        bytes_.append(bytes.data(), bytes.size());
    }

    std::string bytes_;
};

// Bytes that are too short, too long, or contain an impossible value.
class MalformedBytes : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// Decodes the bytes of a ByteWriter, which it borrows. Throws MalformedBytes, and never reads
// beyond their end.
class ByteReader {
  public:
    explicit ByteReader(std::string_view bytes) : bytes_(bytes) {}

    std::uint8_t u8() { return number<std::uint8_t>(); }
    std::uint32_t u32() { return number<std::uint32_t>(); }
    std::uint64_t u64() { return number<std::uint64_t>(); }
    std::int64_t i64() { return number<std::int64_t>(); }
    std::uint64_t varint() {
        constexpr std::size_t most_bytes = 10;
        std::uint64_t value = 0;
        for (std::size_t i = 0; i < most_bytes; ++i) {
            if (i == bytes_.size()) fail("bytes end too early");
            const auto byte = static_cast<unsigned char>(bytes_[i]);
            value |= std::uint64_t{byte & 0x7fU} << 7 * i;
            if (byte >= 0x80) continue;
            bytes_.remove_prefix(i + 1);
            return value;
        }
        fail("a number is too long");
    }
    // The value that ByteWriter::step() has led to.
    std::int64_t step(std::int64_t from) {
        const std::uint64_t coded = varint();
        return static_cast<std::int64_t>(static_cast<std::uint64_t>(from) +
                                         (coded >> 1 ^ (0 - (coded & 1))));
    }
    bool flag() {
        const auto value = u8();
        if (value > 1) throw MalformedBytes("a flag is neither 0 nor 1");
        return value == 1;
    }
    std::string text() { return std::string(text_view()); }
    // Refers to the borrowed bytes.
    std::string_view text_view() { return take(u32()); }
    // Bytes that were written without their length; refers to the borrowed bytes.
    std::string_view raw(std::size_t bytes) { return take(bytes); }

    // A number of items with at least `bytes_each` bytes. Throws when the remaining bytes are
    // fewer, so that a damaged number never causes a large allocation.
    std::uint32_t count(std::size_t bytes_each) {
        const auto value = u32();
        if (value > bytes_.size() / bytes_each) throw MalformedBytes("a count is too large");
        return value;
    }

    std::size_t bytes_left() const { return bytes_.size(); }
    bool at_end() const { return bytes_.empty(); }
    void expect_end() const {
        if (!at_end()) throw MalformedBytes("bytes are left over");
    }

  private:
    // A call is shorter than a throw in each function that reads.
    [[noreturn, gnu::noinline]] static void fail(const char* why) { throw MalformedBytes(why); }

    std::string_view take(std::size_t size) {
        if (size > bytes_.size()) fail("bytes end too early");
        const std::string_view taken(bytes_.data(), size);
        bytes_.remove_prefix(size);
        return taken;
    }

    template <class Number>
    Number number() {
        std::array<char, sizeof(Number)> bytes{};
        take(bytes.size()).copy(bytes.data(), bytes.size());
        return std::bit_cast<Number>(bytes);
    }

    std::string_view bytes_;
};

}  // namespace gavel
