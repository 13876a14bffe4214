#include "services/auction/attachments/image_library.h"

#include <memory>
#include <utility>

#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

struct ReadUpload {
    std::optional<HTTPError> refusal;
    ImageFile image;
    Digest sha256{};
};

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

Task<StoredImage> ImageLibrary::upload(std::string file) {
    const auto read = std::make_shared<ReadUpload>();
    auto read_file = [read, file = std::move(file)] {
        try {
            read->image = read_image(file);
            read->sha256 = sha256_of({read->image.bytes});
        } catch (const HTTPError& refusal) {
            read->refusal = refusal;
        }
    };
    const bool is_read = co_await attachments_.disk().run(std::move(read_file));
    if (!is_read) throw HTTPError(503, "too many pictures are being read, try again");
    if (read->refusal) throw HTTPError(*read->refusal);
    ImageFile& image = read->image;
    const StoredImage stored{read->sha256, image.type, image.width, image.height,
                             image.bytes.size()};
    check_upload(stored.sha256, stored.bytes);
    const std::vector<Attachment> added{
        {stored.sha256, std::make_shared<const std::string>(std::move(image.bytes))}};
    const bool is_stored = co_await attachments_.add(added);
    if (is_stored) co_return stored;
    throw HTTPError(503, "the picture could not be stored on enough disks, try again later");
}

void ImageLibrary::check_upload(const Digest& sha256, std::size_t bytes) const {
    if (attachments_.is_removed(sha256)) {
        throw HTTPError({410, "image_removed"}, "an operator has removed this picture");
    }
    const AttachmentDisk& disk = attachments_.disk();
    if (!disk.images().contains(sha256) && disk.image_bytes() + bytes > max_bytes_) {
        throw HTTPError({409, "images_full"},
                        "the pictures of this house have reached the storage limit of " +
                            std::to_string(max_bytes_ / 1'000'000) +
                            " MB: an operator can raise IMAGES_MAX_MB");
    }
}

Task<bool> ImageLibrary::add_copy(Digest sha256, std::string bytes) {
    const auto copy = std::make_shared<Attachment>();
    auto hash = [copy, bytes = std::move(bytes)]() mutable {
        *copy = Attachment::of(std::move(bytes));
    };
    const bool is_hashed = co_await attachments_.disk().run(std::move(hash));
    if (!is_hashed || copy->sha256 != sha256 || copy->is_record()) co_return false;
    const std::vector<Attachment> added{*copy};
    co_return co_await attachments_.add_copy(added);
}

Task<std::optional<Response>> ImageLibrary::require(std::vector<Digest> images) {
    for (auto next = images.rbegin(); next != images.rend(); ++next) {
        if (!has(*next)) {
            if (attachments_.disk().images().contains(*next)) co_return unknown_image(*next);
            const Attachments::FoundImage found = co_await attachments_.find_image(*next);
            if (!has(*next)) {
                if (found.is_final) co_return unknown_image(*next);
                co_return JSONResponse::unavailable("a picture cannot be fetched now, try again");
            }
        }
        attachments_.disk().touch(*next);
    }
    co_return std::nullopt;
}

void ImageLibrary::append_to(MetricsPage& page) const {
    attachments_.append_to(page);
    page.gauge("gavel_image_max_bytes", "The limit of their size (IMAGES_MAX_MB).", {},
               static_cast<double>(max_bytes_));
}

}  // namespace gavel::auction
