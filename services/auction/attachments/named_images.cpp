#include "services/auction/attachments/named_images.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <type_traits>
#include <variant>

#include "common/base/json.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

void append_hashes(const std::vector<LotImage>& images, std::vector<Digest>& hashes) {
    for (const LotImage& image : images) {
        hashes.push_back(image.large);
        hashes.push_back(image.small);
    }
}

void append_hash(const std::optional<Digest>& image, std::vector<Digest>& hashes) {
    if (image) hashes.push_back(*image);
}

void append_hashes(const std::vector<Sponsor>& sponsors, std::vector<Digest>& hashes) {
    for (const Sponsor& sponsor : sponsors) append_hash(sponsor.logo, hashes);
}

void append_hashes(const Announcement& announcement, std::vector<Digest>& hashes) {
    append_hash(announcement.cover, hashes);
    append_hashes(announcement.sponsors, hashes);
}

void append_hashes_outside_lots(const AuctionBook& book, std::vector<Digest>& hashes) {
    append_hash(digest_from_hex(text_member(stored_profile(book.settings()), "logo")), hashes);
    for (const auto& [id, sale] : book.sales().all()) {
        append_hashes(sale.details.announcement, hashes);
        for (const auto& [number, item] : sale.items) append_hash(item.details.image, hashes);
    }
}

}  // namespace

std::vector<Digest> images_in(const Action& action) {
    std::vector<Digest> hashes;
    const auto read = [&hashes]<class T>(const T& known) {
        if constexpr (std::is_same_v<T, CreateAuction>) append_hashes(known.details.images, hashes);
        if constexpr (std::is_same_v<T, EditAuction>) {
            if (known.images) append_hashes(*known.images, hashes);
        }
        if constexpr (std::is_same_v<T, CorrectAuction>) {
            const bool has_images = known.amendment && known.amendment->images;
            if (has_images) append_hashes(*known.amendment->images, hashes);
        }
        if constexpr (std::is_same_v<T, CreateSale>) {
            append_hashes(known.details.announcement, hashes);
        }
        if constexpr (std::is_same_v<T, EditSale>) {
            if (known.cover) append_hash(*known.cover, hashes);
            if (known.sponsors) append_hashes(*known.sponsors, hashes);
        }
        if constexpr (std::is_same_v<T, SetItem>) {
            if (known.image) append_hash(*known.image, hashes);
        }
    };
    std::visit(read, action);
    if (const auto* prepare = std::get_if<PrepareTransaction>(&action)) {
        std::visit(read, prepare->action);
    }
    return hashes;
}

NamedImages named_images(const AuctionBook& book, std::uint64_t from, std::size_t count) {
    // A cursor below this value is the number of an auction. From this value on, the cursor minus
    // this value is a position in archived_images().
    constexpr std::uint64_t archive = 1ULL << 62;
    NamedImages page;
    if (from == 0) append_hashes_outside_lots(book, page.hashes);
    if (from < archive) {
        const auto& auctions = book.auctions();
        auto auction = std::partition_point(
            auctions.begin(), auctions.end(),
            [from](const auto& candidate) { return candidate->number <= from; });
        for (; auction != auctions.end() && count > 0; ++auction, --count) {
            if ((*auction)->details) append_hashes((*auction)->details->images, page.hashes);
            page.next = (*auction)->number;
        }
        if (auction == auctions.end()) page.next = book.archived_images().empty() ? 0 : archive;
        return page;
    }
    const auto& archived = book.archived_images();
    const auto skipped = std::min<std::uint64_t>(from - archive, archived.size());
    auto image = std::next(archived.begin(), static_cast<std::ptrdiff_t>(skipped));
    for (; image != archived.end() && count > 0; ++image, --count) page.hashes.push_back(*image);
    if (image != archived.end()) page.next = from + page.hashes.size();
    return page;
}

}  // namespace gavel::auction
