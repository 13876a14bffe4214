#include "services/auction/attachments/image_file.h"

#include <doctest/doctest.h>

#include <string>

#include "common/http/response.h"
#include "tests/auction/images.h"

namespace gavel::auction {
namespace {

using namespace gavel::testing;

// The status of the refusal; 0: the file is accepted.
int status_of(const std::string& file) {
    try {
        read_image(file);
        return 0;
    } catch (const HTTPError& refusal) {
        return refusal.status();
    }
}

void check_same(const ImageFile& image, const std::string& bytes, const std::string& type) {
    CHECK(image.bytes == bytes);
    CHECK(image.type == type);
    CHECK(image.width == 640);
    CHECK(image.height == 480);
    CHECK(read_image(image.bytes).bytes == image.bytes);
    CHECK(image_type_of(image.bytes) == type);
}

TEST_CASE("a JPEG loses everything that browsers do not need to show it") {
    const std::string profile = jpeg_segment(0xe2, "ICC_PROFILE colours");
    const std::string private_parts =
        jpeg_segment(0xe1, std::string("Exif\0\0", 6) + exif(1)) +
        jpeg_segment(0xe1, "http://ns.adobe.com/xap/1.0/ place") + jpeg_segment(0xe2, "MPF") +
        jpeg_segment(0xed, "Photoshop 3.0 place") + jpeg_segment(0xfe, "a comment");
    check_same(read_image(jpeg(640, 480, profile + private_parts) + "a film with its place"),
               jpeg(640, 480, profile), "image/jpeg");
}

TEST_CASE("a JPEG can have several scans, restarts and bytes that look like markers") {
    const std::string data = std::string("a\xff\0b\xff\xd3", 6) + "c" +
                             jpeg_segment(0xc4, "codes") + jpeg_segment(0xda, "scan") + "d";
    const std::string file = jpeg(640, 480, "", data);
    check_same(read_image(file), file, "image/jpeg");
}

TEST_CASE("a WebP loses everything that browsers do not need to show it") {
    constexpr int alpha_and_profile = 0x30;
    const std::string shown =
        webp_chunk("ICCP", "colours") + webp_chunk("ALPH", "alpha") + webp_image(640, 480);
    const std::string file = webp(webp_header(alpha_and_profile | 0x0c, 640, 480) + shown +
                                  webp_chunk("EXIF", exif(1)) + webp_chunk("XMP ", "place"));
    check_same(read_image(file + "more"), webp(webp_header(alpha_and_profile, 640, 480) + shown),
               "image/webp");
}

TEST_CASE("the size of a lossy WebP is in its first frame") {
    const std::string frame("\x10\0\0\x9d\x01\x2a\x80\x02\xe0\x01", 10);
    const std::string file = webp(webp_chunk("VP8 ", frame + "data"));
    check_same(read_image(file), file, "image/webp");
}

TEST_CASE("files that are no still images of a reasonable size are refused") {
    CHECK(status_of("") == 415);
    CHECK(status_of("GIF89a") == 415);
    CHECK(status_of("<svg xmlns=\"http://www.w3.org/2000/svg\"/>") == 415);
    CHECK(status_of(jpeg(4096, 4096)) == 0);
    CHECK(status_of(jpeg(4097, 1)) == 400);
    CHECK(status_of(jpeg(1, 4097)) == 400);
    CHECK(status_of(jpeg(0, 1)) == 400);
    CHECK(status_of(webp(webp_image(4096, 4096))) == 0);
    CHECK(status_of(webp(webp_image(4097, 1))) == 400);
    const std::string frame = webp_chunk("ANIM", "") + webp_chunk("ANMF", "frame");
    CHECK(status_of(webp(webp_header(2, 10, 10) + frame)) == 400);
    CHECK(status_of(webp(webp_header(0, 10, 10) + frame)) == 400);
    CHECK(status_of(webp(webp_header(0, 10, 10) + webp_image(20, 20))) == 400);
}

TEST_CASE("an image that is rotated by its EXIF data is refused, since that is removed") {
    const auto rotated = [](char orientation) {
        return jpeg_segment(0xe1, std::string("Exif\0\0", 6) + exif(orientation));
    };
    CHECK(status_of(jpeg(10, 10, rotated(1))) == 0);
    CHECK(status_of(jpeg(10, 10, rotated(6))) == 400);
    CHECK(status_of(webp(webp_image(10, 10) + webp_chunk("EXIF", exif(8)))) == 400);
    CHECK(status_of(jpeg(10, 10, jpeg_segment(0xe1, "Exif"))) == 0);
}

TEST_CASE("a file that ends early is refused at any length") {
    for (const std::string& file :
         {jpeg(10, 10, jpeg_segment(0xe1, std::string("Exif\0\0", 6) + exif(1))),
          webp(webp_header(0x10, 10, 10) + webp_chunk("ALPH", "alpha") + webp_image(10, 10))}) {
        for (std::size_t size = 0; size < file.size(); ++size) {
            CAPTURE(size);
            CHECK(status_of(file.substr(0, size)) >= 400);
        }
    }
}

}  // namespace
}  // namespace gavel::auction
