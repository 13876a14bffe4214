#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gavel::gateway {

// Compresses a text that is much like an earlier one of the same gzip stream.
//
// zlib would search each stream for repetitions by itself. Here the search, copies_from(), runs
// once for all streams. Only the distance to the earlier text differs between them, and CopyingPart
// writes it with the fixed codes of RFC 1951, section 3.2.6.

// A run of bytes that occurs both in a text and in an earlier text.
struct SharedRun {
    std::uint32_t at = 0;    // in the text
    std::uint32_t from = 0;  // in the earlier text
    std::uint32_t size_bytes = 0;
};

// How far a gzip stream can refer back.
inline constexpr std::size_t gzip_window_bytes = 32'768;

// The runs that `text` shares with `earlier`, ordered by their place in `text`, where they do not
// overlap.
std::vector<SharedRun> copies_from(std::string_view earlier, std::string_view text);

// A part of a gzip stream, like gzip_part(), but it can refer to the text before it.
class CopyingPart {
  public:
    CopyingPart();

    // `runs` is the result of copies_from() for an earlier text that starts `distance` bytes before
    // this one in the stream. Runs beyond the gzip window are written as literals.
    void add(std::string_view text, std::span<const SharedRun> runs = {}, std::size_t distance = 0);
    // The reader can decompress everything that was added. REQUIRES: it is the last call.
    std::string finish();

  private:
    void put_bits(std::uint32_t value, int count);
    void put_symbol(std::size_t symbol);
    void put_literals(std::string_view bytes);
    void put_copy(std::size_t size_bytes, std::size_t distance);

    std::string bytes_;
    std::uint64_t bits_ = 0;  // those that do not fill four bytes yet
    int bit_count_ = 0;
};

}  // namespace gavel::gateway
