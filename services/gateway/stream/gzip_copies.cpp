#include "services/gateway/stream/gzip_copies.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

namespace gavel::gateway {
namespace {

constexpr std::size_t shortest_run = sizeof(std::uint64_t);
constexpr int run_hash_bits = 11;
// Shortest and longest match that is written. DEFLATE also allows a length of 258, but that needs a
// special code.
constexpr std::size_t shortest_copy = 3;
constexpr std::size_t longest_copy = 257;
constexpr std::size_t end_of_block = 256;

// REQUIRES: at least shortest_run bytes of the text remain at position `at`.
std::size_t run_hash(std::string_view text, std::size_t at) {
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, &text[at], sizeof bytes);
    return (bytes * 0x9e3779b97f4a7c15ULL) >> (64 - run_hash_bits);
}

std::size_t common_bytes(std::string_view a, std::string_view b) {
    return static_cast<std::size_t>(std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first -
                                    a.begin());
}

// Reverses the bits of a Huffman code. DEFLATE packs these codes starting with their highest bit,
// and all other numbers starting with their lowest.
constexpr std::uint32_t reverse_bits(std::size_t code, int count) {
    std::uint32_t result = 0;
    for (int bit = 0; bit < count; ++bit) result = (result << 1) | ((code >> bit) & 1);
    return result;
}

struct FixedCode {
    std::uint32_t bits = 0;
    int count = 0;
};

constexpr auto fixed_codes = [] {
    std::array<FixedCode, 288> codes{};
    const auto fill = [&codes](std::size_t first, std::size_t end, std::size_t code, int count) {
        for (std::size_t symbol = first; symbol < end; ++symbol) {
            codes[symbol] = {reverse_bits(code + symbol - first, count), count};
        }
    };
    fill(0, 144, 0x30, 8);
    fill(144, 256, 0x190, 9);
    fill(256, 280, 0, 7);
    fill(280, 288, 0xc0, 8);
    return codes;
}();

// DEFLATE writes a length or a distance as the code of a range, followed by extra bits for the
// offset within that range (RFC 1951, section 3.2.5).
struct CodedRange {
    std::size_t number = 0;
    std::uint32_t place = 0;
    int place_bits = 0;
};

// `value` is the length or distance minus its minimum. The ranges double in width after every
// 2^`step_bits` of them, except that twice as many have the width 1.
CodedRange range_of(std::size_t value, int step_bits) {
    const int place_bits = std::max(static_cast<int>(std::bit_width(value)) - step_bits - 1, 0);
    return {(static_cast<std::size_t>(place_bits) << step_bits) + (value >> place_bits),
            static_cast<std::uint32_t>(value & ((std::size_t{1} << place_bits) - 1)), place_bits};
}

}  // namespace

std::vector<SharedRun> copies_from(std::string_view earlier, std::string_view text) {
    earlier = earlier.substr(0, gzip_window_bytes);
    std::array<std::uint16_t, std::size_t{1} << run_hash_bits> places{};
    for (std::size_t end = earlier.size(); end >= shortest_run; --end) {
        places[run_hash(earlier, end - shortest_run)] =
            static_cast<std::uint16_t>(end - shortest_run);
    }
    std::vector<SharedRun> runs;
    for (std::size_t at = 0; at + shortest_run <= text.size();) {
        const std::size_t from = places[run_hash(text, at)];
        const std::size_t size_bytes = common_bytes(earlier.substr(from), text.substr(at));
        if (size_bytes < shortest_run) {
            ++at;
            continue;
        }
        runs.push_back({static_cast<std::uint32_t>(at), static_cast<std::uint32_t>(from),
                        static_cast<std::uint32_t>(size_bytes)});
        at += size_bytes;
    }
    return runs;
}

CopyingPart::CopyingPart() {
    constexpr std::size_t usual_bytes = 1'000;
    bytes_.reserve(usual_bytes);
    put_bits(0b010, 3);  // a block with fixed codes, and not the last one
}

void CopyingPart::add(std::string_view text, std::span<const SharedRun> runs,
                      std::size_t distance) {
    std::size_t done = 0;
    for (const SharedRun& run : runs) {
        const std::size_t back = distance + run.at - run.from;
        if (back > gzip_window_bytes) continue;
        put_literals(text.substr(done, run.at - done));
        done = run.at;
        for (std::size_t left = run.size_bytes; left >= shortest_copy;) {
            const std::size_t size_bytes = std::min(left, longest_copy);
            put_copy(size_bytes, back);
            left -= size_bytes;
            done += size_bytes;
        }
    }
    put_literals(text.substr(done));
}

// Ends with an empty stored block, so that the next part begins at a byte boundary.
std::string CopyingPart::finish() {
    put_symbol(end_of_block);
    put_bits(0, 3);
    put_bits(0, (8 - bit_count_ % 8) % 8);
    put_bits(0xffff0000, 32);
    for (; bit_count_ > 0; bit_count_ -= 8, bits_ >>= 8) bytes_ += static_cast<char>(bits_ & 0xff);
    return std::move(bytes_);
}

void CopyingPart::put_bits(std::uint32_t value, int count) {
    bits_ |= std::uint64_t{value} << bit_count_;
    bit_count_ += count;
    if (bit_count_ < 32) return;
    const auto word = std::bit_cast<std::array<char, 4>>(static_cast<std::uint32_t>(bits_));
    bytes_.append(word.data(), word.size());
    bits_ >>= 32;
    bit_count_ -= 32;
}

void CopyingPart::put_symbol(std::size_t symbol) {
    put_bits(fixed_codes[symbol].bits, fixed_codes[symbol].count);
}

void CopyingPart::put_literals(std::string_view bytes) {
    for (const char byte : bytes) put_symbol(static_cast<unsigned char>(byte));
}

void CopyingPart::put_copy(std::size_t size_bytes, std::size_t distance) {
    const CodedRange length = range_of(size_bytes - shortest_copy, 2);
    put_symbol(end_of_block + 1 + length.number);
    put_bits(length.place, length.place_bits);
    const CodedRange back = range_of(distance - 1, 1);
    put_bits(reverse_bits(back.number, 5), 5);
    put_bits(back.place, back.place_bits);
}

}  // namespace gavel::gateway
