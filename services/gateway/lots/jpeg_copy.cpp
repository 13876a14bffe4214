#include "services/gateway/lots/jpeg_copy.h"

#include <turbojpeg.h>
#include <webp/decode.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "services/contract/limits.h"

namespace gavel::gateway {
namespace {

constexpr int bytes_a_pixel = 4;
constexpr int jpeg_quality = 80;

// Red, green, blue and alpha of each pixel. The colours are multiplied by alpha.
struct Bitmap {
    int width = 0;
    int height = 0;
    std::vector<std::uint8_t> bytes = {};  // empty after a failure
};

Bitmap decode_for_preview(std::string_view webp) {
    const auto* const data = reinterpret_cast<const std::uint8_t*>(webp.data());
    WebPDecoderConfig config;
    if (WebPInitDecoderConfig(&config) == 0) return {};
    if (WebPGetFeatures(data, webp.size(), &config.input) != VP8_STATUS_OK) return {};
    const int longest = std::max(config.input.width, config.input.height);
    if (longest < 1 || std::cmp_greater(longest, limits::max_image_pixels)) return {};

    const int wanted = std::min(longest, limits::preview_image_pixels);
    Bitmap bitmap{std::max(1, config.input.width * wanted / longest),
                  std::max(1, config.input.height * wanted / longest)};
    const int stride = bitmap.width * bytes_a_pixel;
    bitmap.bytes.resize(static_cast<std::size_t>(stride) * static_cast<std::size_t>(bitmap.height));
    config.options.use_scaling = wanted < longest ? 1 : 0;
    config.options.scaled_width = bitmap.width;
    config.options.scaled_height = bitmap.height;
    config.output.colorspace = MODE_rgbA;
    config.output.is_external_memory = 1;
    config.output.u.RGBA = {bitmap.bytes.data(), stride, bitmap.bytes.size()};
    if (WebPDecode(data, webp.size(), &config) != VP8_STATUS_OK) return {};
    return bitmap;
}

void put_on_white(Bitmap& bitmap) {
    for (std::size_t pixel = 0; pixel < bitmap.bytes.size(); pixel += bytes_a_pixel) {
        const int white = 255 - bitmap.bytes[pixel + 3];
        for (std::size_t colour = pixel; colour < pixel + 3; ++colour) {
            bitmap.bytes[colour] =
                static_cast<std::uint8_t>(std::min(255, bitmap.bytes[colour] + white));
        }
    }
}

}  // namespace

std::string jpeg_copy_of(std::string_view webp) {
    Bitmap bitmap = decode_for_preview(webp);
    if (bitmap.bytes.empty()) return "";
    put_on_white(bitmap);

    const std::unique_ptr<void, decltype(&tjDestroy)> encoder(tjInitCompress(), &tjDestroy);
    if (encoder == nullptr) return "";
    auto size = tjBufSize(bitmap.width, bitmap.height, TJSAMP_420);
    std::vector<unsigned char> jpeg(size);
    unsigned char* out = jpeg.data();
    if (tjCompress2(encoder.get(), bitmap.bytes.data(), bitmap.width, 0, bitmap.height, TJPF_RGBX,
                    &out, &size, TJSAMP_420, jpeg_quality, TJFLAG_NOREALLOC) != 0) {
        return "";
    }
    return {reinterpret_cast<const char*>(jpeg.data()), size};
}

}  // namespace gavel::gateway
