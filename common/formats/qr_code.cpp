#include "common/formats/qr_code.h"

#include <png.h>
#include <qrencode.h>

#include <algorithm>
#include <array>
#include <memory>
#include <stdexcept>

namespace gavel {

std::vector<std::string> qr_code(const std::string& text) {
    // Level M restores 15 % of the code, for cards that get wet.
    const std::unique_ptr<QRcode, decltype(&QRcode_free)> code(
        QRcode_encodeString8bit(text.c_str(), 0, QR_ECLEVEL_M), &QRcode_free);
    if (code == nullptr) throw std::runtime_error("the text does not fit into a QR code");
    const auto width = static_cast<std::size_t>(code->width);
    std::vector<std::string> rows(width, std::string(width, '0'));
    for (std::size_t i = 0; i < width * width; ++i) {
        if ((code->data[i] & 1) != 0) rows[i / width][i % width] = '1';
    }
    return rows;
}

std::string qr_code_png(const std::string& text) {
    constexpr std::size_t margin = 4;  // in modules, as the standard requires
    constexpr std::size_t scale = 6;   // pixels along the side of a module
    const std::vector<std::string> rows = qr_code(text);
    const std::size_t side = (rows.size() + 2 * margin) * scale;
    std::vector<png_byte> pixels(side * side);
    for (std::size_t y = 0; y < rows.size() * scale; ++y) {
        for (std::size_t column = 0; column < rows.size(); ++column) {
            if (rows[y / scale][column] == '0') continue;
            const std::size_t first = (margin * scale + y) * side + (margin + column) * scale;
            std::fill_n(&pixels[first], scale, png_byte{1});
        }
    }

    constexpr std::array<png_byte, 2> white_and_black = {255, 0};
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    image.width = image.height = static_cast<png_uint_32>(side);
    image.format = PNG_FORMAT_FLAG_COLORMAP;
    image.colormap_entries = white_and_black.size();
    png_alloc_size_t size = pixels.size();  // enough, since the file needs one bit for each pixel
    std::string file(size, '\0');
    if (png_image_write_to_memory(&image, file.data(), &size, 0, pixels.data(), 0,
                                  white_and_black.data()) == 0) {
        throw std::runtime_error("libpng cannot write a QR code");
    }
    return file.substr(0, size);
}

}  // namespace gavel
