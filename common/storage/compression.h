#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"

namespace gavel {

// Compresses the bytes into one frame of Zstandard (RFC 8878). A higher level takes more time and
// less space. The frame has a checksum. Any thread.
std::string compress(std::string_view plain, int level);

// Removes the first frame from `packed` and returns its content. Throws MalformedBytes when it is
// damaged or has more than `max_bytes`.
std::string decompress_next(std::string_view& packed, std::size_t max_bytes);

// The content of a single frame.
std::string decompress(std::string_view packed, std::size_t max_bytes);

// Likewise for a writer without a limit. Memory grows with the content, so a damaged size in the
// frame's header allocates nothing.
std::string decompress_any_size(std::string_view packed);

// A column of numbers, of which many are small or equal, in a form that compresses well: the lowest
// byte of each number, then the next byte of each, and so on.
void write_column(ByteWriter& out, const std::vector<std::uint64_t>& numbers);
std::vector<std::uint64_t> read_column(ByteReader& in, std::size_t count);

}  // namespace gavel
