#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"

namespace gavel::auction {

// The images that the action gives to an auction, a sale or an item.
std::vector<Digest> images_in(const Action& action);

// One page of the images that the house uses: first its logo and the images of sales and items,
// then those of the auctions in the book, then those of archived auctions. An auction that is
// archived between two pages is not missed.
struct NamedImages {
    std::vector<Digest> hashes;
    std::uint64_t next = 0;  // `from` for the next page; 0: this is the last one
};
// `from` is 0 for the first page. A page covers at most `count` auctions or archived images.
NamedImages named_images(const AuctionBook& book, std::uint64_t from, std::size_t count);

}  // namespace gavel::auction
