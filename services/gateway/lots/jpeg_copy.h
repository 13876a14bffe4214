#pragma once

#include <string>
#include <string_view>

namespace gavel::gateway {

// Converts a still WebP image to a JPEG for the preview of a link, since several chat apps show no
// other format. The JPEG has at most limits::preview_image_pixels on a side, and is white where
// the image is transparent. Returns "" if the image cannot be decoded, or has more than
// limits::max_image_pixels on a side. It is too slow for the event loop. Any thread.
std::string jpeg_copy_of(std::string_view webp);

}  // namespace gavel::gateway
