#include "services/auction/attachments/image_library.h"

#include <memory>
#include <utility>

#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

Response unknown_image(const Digest& sha256) {
    return JSONResponse::error({409, "unknown_image"},
                               "there is no picture " + to_hex(bytes_of(sha256)) +
                                   ": upload it first, with POST /api/images");
}

}  // namespace

bool ImageLibrary::has(const Digest& sha256) const {
    const auto& images = attachments_.disk().images();
    const auto found = images.find(sha256);
    const std::int64_t now_us = attachments_.house().scheduler().now_us();
    return found != images.end() && !attachments_.is_removed(sha256) &&
           now_us - found->second.used_us < limits::unused_image_us;
}

void ImageLibrary::upload(std::string file, Uploaded done) {
    struct Read {
        std::optional<HTTPError> refusal;
        ImageFile image;
        Digest sha256{};
    };
    const auto read = std::make_shared<Read>();
    const bool is_queued = attachments_.disk().run(
        [read, file = std::move(file)] {
            try {
                read->image = read_image(file);
                read->sha256 = sha256_of({read->image.bytes});
            } catch (const HTTPError& refusal) {
                read->refusal = refusal;
            }
        },
        [this, read, done] {
            if (read->refusal) return done(read->refusal, {});
            distribute(read->sha256, std::move(read->image), done);
        });
    if (!is_queued) done(HTTPError(503, "too many pictures are being read, try again"), {});
}

void ImageLibrary::distribute(const Digest& sha256, ImageFile image, const Uploaded& done) {
    if (attachments_.is_removed(sha256)) {
        return done(HTTPError({410, "image_removed"}, "an operator has removed this picture"), {});
    }
    const AttachmentDisk& disk = attachments_.disk();
    const bool is_new = !disk.images().contains(sha256);
    if (is_new && disk.image_bytes() + image.bytes.size() > max_bytes_) {
        return done(HTTPError({409, "images_full"},
                              "the pictures of this house have reached the storage limit of " +
                                  std::to_string(max_bytes_ / 1'000'000) +
                                  " MB: an operator can raise IMAGES_MAX_MB"),
                    {});
    }
    const StoredImage stored{sha256, image.type, image.width, image.height, image.bytes.size()};
    const auto bytes = std::make_shared<const std::string>(std::move(image.bytes));
    attachments_.add({{sha256, bytes}}, [done, stored](bool is_stored) {
        if (is_stored) return done(std::nullopt, stored);
        done(HTTPError(503, "the picture could not be stored on enough disks, try again later"),
             {});
    });
}

void ImageLibrary::add_copy(const Digest& sha256, std::string bytes, Attachments::Done done) {
    const auto copy = std::make_shared<Attachment>();
    const bool is_queued = attachments_.disk().run(
        [copy, bytes = std::move(bytes)]() mutable { *copy = Attachment::of(std::move(bytes)); },
        [this, copy, sha256, done] {
            if (copy->sha256 != sha256 || copy->is_record()) return done(false);
            attachments_.add_copy({*copy}, done);
        });
    if (!is_queued) done(false);
}

void ImageLibrary::require(std::vector<Digest> images,
                           std::function<void(std::optional<Response> refusal)> then) {
    while (!images.empty() && has(images.back())) {
        attachments_.disk().touch(images.back());
        images.pop_back();
    }
    if (images.empty()) return then(std::nullopt);
    const Digest next = images.back();
    if (attachments_.disk().images().contains(next)) return then(unknown_image(next));
    attachments_.find_image(next, [this, images = std::move(images), next, then = std::move(then)](
                                      const auto&, auto, bool is_final) {
        if (has(next)) return require(images, then);
        if (is_final) return then(unknown_image(next));
        then(JSONResponse::unavailable("a picture cannot be fetched now, try again"));
    });
}

void ImageLibrary::append_to(MetricsPage& page) const {
    attachments_.append_to(page);
    page.gauge("gavel_image_max_bytes", "The limit of their size (IMAGES_MAX_MB).", {},
               static_cast<double>(max_bytes_));
}

}  // namespace gavel::auction
