#include "common/storage/compression.h"

#include <zstd.h>

#include <algorithm>
#include <memory>
#include <new>

namespace gavel {

std::string compress(std::string_view plain, int level) {
    struct Free {
        void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
    };
    // A new context clears its tables, which takes longer than a small block.
    thread_local const std::unique_ptr<ZSTD_CCtx, Free> context(ZSTD_createCCtx());
    if (!context) throw std::bad_alloc();
    ZSTD_CCtx_reset(context.get(), ZSTD_reset_session_only);
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, level);
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
    const std::size_t bound = ZSTD_compressBound(plain.size());
    const auto packed = std::make_unique_for_overwrite<char[]>(bound);
    const std::size_t size =
        ZSTD_compress2(context.get(), packed.get(), bound, plain.data(), plain.size());
    if (ZSTD_isError(size)) throw std::bad_alloc();  // there is no other error
    return {packed.get(), size};
}

std::string decompress_next(std::string_view& packed, std::size_t max_bytes) {
    const std::size_t packed_size = ZSTD_findFrameCompressedSize(packed.data(), packed.size());
    const auto size = ZSTD_getFrameContentSize(packed.data(), packed.size());
    if (ZSTD_isError(packed_size) || size > max_bytes) {  // errors are large numbers
        throw MalformedBytes("this is no compressed data");
    }
    // A new context queries the CPU's features, which is slow in a virtual machine.
    thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(
        ZSTD_createDCtx(), &ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    std::string plain(size, '\0');
    if (ZSTD_decompressDCtx(context.get(), plain.data(), size, packed.data(), packed_size) !=
        size) {
        throw MalformedBytes("compressed data is damaged");
    }
    packed.remove_prefix(packed_size);
    return plain;
}

std::string decompress(std::string_view packed, std::size_t max_bytes) {
    std::string plain = decompress_next(packed, max_bytes);
    if (!packed.empty()) throw MalformedBytes("bytes follow the compressed data");
    return plain;
}

std::string decompress_any_size(std::string_view packed) {
    constexpr std::size_t step_bytes = 4 * 1024 * 1024;
    if (ZSTD_getFrameContentSize(packed.data(), packed.size()) <= step_bytes) {
        return decompress(packed, step_bytes);
    }
    const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                       &ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    ZSTD_inBuffer in{packed.data(), packed.size(), 0};
    std::string plain;
    for (std::size_t missing = 1; missing != 0;) {
        const std::size_t before = plain.size();
        plain.resize(before + step_bytes);
        ZSTD_outBuffer out{plain.data(), plain.size(), before};
        missing = ZSTD_decompressStream(context.get(), &out, &in);
        if (ZSTD_isError(missing) || (missing != 0 && out.pos == before)) {
            throw MalformedBytes("compressed data is damaged");
        }
        plain.resize(out.pos);
    }
    if (in.pos != in.size) throw MalformedBytes("bytes follow the compressed data");
    return plain;
}

void write_column(ByteWriter& out, const std::vector<std::uint64_t>& numbers) {
    std::uint64_t all_bits = 0;
    for (const auto number : numbers) all_bits |= number;
    std::uint8_t width = 0;
    for (; all_bits != 0; all_bits >>= 8) ++width;
    out.u8(width);
    std::string bytes(numbers.size(), '\0');
    for (int shift = 0; shift < 8 * width; shift += 8) {
        std::transform(
            numbers.begin(), numbers.end(), bytes.begin(),
            [shift](std::uint64_t number) { return static_cast<char>(number >> shift); });
        out.raw(bytes);
    }
}

std::vector<std::uint64_t> read_column(ByteReader& in, std::size_t count) {
    std::vector<std::uint64_t> numbers(count);
    const int width = in.u8();
    if (width > 8) throw MalformedBytes("a column of numbers is too wide");
    for (int shift = 0; shift < 8 * width; shift += 8) {
        const std::string_view bytes = in.raw(count);
        for (std::size_t i = 0; i < count; ++i) {
            numbers[i] |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << shift;
        }
    }
    return numbers;
}

}  // namespace gavel
