#include "services/auction/api/lots/auction_list.h"

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using ArchivedAuctions = std::map<std::uint64_t, Auction>;  // by their numbers

// `make_text` is called only for a search.
bool fits(const AuctionListQuery& query, const Auction& auction, const auto& make_text) {
    if (query.status && public_status(auction.status) != *query.status) return false;
    if (!query.words && !query.category) return true;
    if (auction.is_discarded()) return false;
    const SearchText& text = make_text();
    return (!query.category || text.has_category(*query.category)) &&
           (!query.words || text.has_words(*query.words));
}

// Of an auction in the book. add_archived() chooses among the others.
bool is_wanted(const LiveBook& live, const AuctionListQuery& query, const Auction& auction) {
    return fits(query, auction, [&]() -> const SearchText& { return live.search_text(auction); });
}

// Adds the auctions after this number to the page.
void choose(AuctionPage& page, const LiveBook& live, const AuctionListQuery& query,
            ArchivedAuctions archived, std::uint64_t after) {
    auto left = archived.begin();
    // Adds the archived auctions before this number.
    const auto add_left = [&](std::uint64_t before) {
        for (; left != archived.end() && left->first < before; ++left) {
            if (!page.add_archived(std::move(left->second))) return false;
        }
        return true;
    };
    const auto& auctions = live.book().auctions();
    auto next = std::partition_point(auctions.begin(), auctions.end(),
                                     [after](const auto& one) { return one->number <= after; });
    for (; next != auctions.end(); ++next) {
        const Auction& auction = **next;
        if (!is_wanted(live, query, auction)) continue;
        if (!add_left(auction.number) || !page.add(auction)) return;
    }
    add_left(std::numeric_limits<std::uint64_t>::max());
}

// Adds the lots from this position in the catalogue on.
void choose(AuctionPage& page, const LiveBook& live, const AuctionListQuery& query,
            ArchivedAuctions archived, const Sale& sale, std::size_t first) {
    std::map<AuctionId, Auction*> left;
    for (auto& [number, auction] : archived) left.emplace(auction.id, &auction);
    for (std::size_t position = first; position < sale.lots.size(); ++position) {
        const AuctionId id = sale.lots[position].id;
        if (const Auction* const auction = live.book().find(id)) {
            if (is_wanted(live, query, *auction) && !page.add(*auction)) return;
        } else if (left.contains(id) && !page.add_archived(std::move(*left.at(id)))) {
            return;
        }
    }
}

// Adds the auctions that are on the list after this number.
void add_archived(ArchivedAuctions& archived, const std::vector<LeftAuction>& found,
                  const AuctionListQuery& query, std::uint64_t after) {
    for (const LeftAuction& left : found) {
        if (!left.is_auction()) continue;
        Auction auction = read_auction(left.state);
        const std::uint64_t number = auction.number;
        if (number > after && fits(query, auction, [&] { return SearchText(auction); })) {
            archived.emplace(number, std::move(auction));
        }
    }
}

// Where a page of the list begins, and how many auctions it may have.
struct ListRange {
    std::uint64_t after = 0;  // the number of an auction
    std::size_t first = 0;    // the position in the sale's catalogue
    std::size_t limit = 0;
};

ListRange list_range(const AuctionBook& book, const AuctionListQuery& query, const Auction* last) {
    ListRange range{.after = last == nullptr ? 0 : last->number, .limit = query.limit};
    if (!query.paged) {
        range.limit = limits::max_listed_auctions;
        range.after =
            book.created_count() - std::min<std::uint64_t>(book.created_count(), range.limit);
    }
    const Sale* const sale = book.sales().find(query.sale_id.value_or(0));
    if (query.sale_id && sale == nullptr) throw HTTPError(404, no_sale_message);
    if (sale != nullptr && last != nullptr) {
        if (last->sale_id() != sale->id) {
            throw invalid_field("after", "after must be the id of a lot of this sale");
        }
        range.first = sale->position_of(last->place->lot_number) + 1;
    }
    return range;
}

// The auctions that have left the book and may be on the page.
Task<ArchivedAuctions> archived_in_range(AuctionHouse* house, AuctionListQuery query,
                                         ListRange range) {
    if (!house->live().book().some_have_left() || query.status == AuctionStatus::open) {
        co_return ArchivedAuctions();
    }
    std::vector<AuctionId> lots;
    if (query.is_search()) {
        const AuctionBook& book = house->live().book();
        const bool skips_lots = query.status || query.words || query.category;
        if (const Sale* const sale = book.sales().find(query.sale_id.value_or(0))) {
            lots = archived_lots(book, *sale, range.first, skips_lots ? SIZE_MAX : range.limit + 1);
        }
        if (lots.empty()) co_return ArchivedAuctions();
        range.after = 0;
    }
    // The archive's thread decodes and searches them, so the loop gets no more than one page.
    const auto archived = std::make_shared<ArchivedAuctions>();
    const ArchiveReader add_stored = [archived, query, range, lots](Archive& archive) {
        if (lots.empty()) {
            add_archived(*archived,
                         archive.created_after(range.after, query.status, range.limit + 1), query,
                         range.after);
        }
        for (std::size_t i = 0; i < lots.size() && archived->size() <= range.limit; ++i) {
            add_archived(*archived, archive.read(lots[i]), query, range.after);
        }
        return std::vector<LeftAuction>();
    };
    const std::vector<LeftAuction> unstored = co_await left_auctions(house, add_stored);
    add_archived(*archived, unstored, query, range.after);
    std::erase_if(*archived, [house](const auto& one) {
        return house->live().book().find(one.second.id) != nullptr;  // recalled meanwhile
    });
    co_return std::move(*archived);
}

}  // namespace

std::vector<AuctionId> archived_lots(const AuctionBook& book, const Sale& sale, std::size_t first,
                                     std::size_t most) {
    std::vector<AuctionId> ids;
    if (!book.some_have_left()) return ids;
    for (std::size_t i = first; i < sale.lots.size() && i - first < most; ++i) {
        if (book.find(sale.lots[i].id) == nullptr) ids.push_back(sale.lots[i].id);
    }
    return ids;
}

ArchiveReader reader_of(std::vector<AuctionId> ids) {
    return [ids = std::move(ids)](Archive& archive) {
        std::vector<LeftAuction> found;
        for (const AuctionId id : ids) {
            for (LeftAuction& left : archive.read(id)) found.push_back(std::move(left));
        }
        return found;
    };
}

Task<std::vector<LeftAuction>> left_auctions(AuctionHouse* house, ArchiveReader read) {
    using Found = std::optional<std::vector<LeftAuction>>;
    const auto reading =
        task_from<Found>([&](auto done) { house->read_archive(std::move(read), done); });
    Found found = co_await reading;
    if (!found) throw HTTPError(archive_unavailable());
    co_return *std::move(found);
}

void visit_archived(AuctionHouse& house, std::vector<AuctionId> ids,
                    const std::function<void(const Auction&)>& visit,
                    const std::function<void(bool)>& then) {
    if (ids.empty()) return then(true);
    std::sort(ids.begin(), ids.end());
    const auto visit_stored = [ids, visit](Archive& archive) {
        for (const AuctionId id : ids) {
            for (const LeftAuction& left : archive.read(id)) visit(read_auction(left.state));
        }
        return std::vector<LeftAuction>();
    };
    house.read_archive(visit_stored, [ids, visit, then](const auto& unstored) {
        if (!unstored) return then(false);
        for (const LeftAuction& left : *unstored) {
            if (std::binary_search(ids.begin(), ids.end(), left.id))
                visit(read_auction(left.state));
        }
        then(true);
    });
}

Task<const Auction*> last_listed(AuctionHouse* house, std::optional<AuctionId> after) {
    if (!after) co_return nullptr;
    if (house->live().book().may_have_left(*after)) {
        using Read = AuctionHouse::ArchiveRead;
        const auto reading =
            task_from<Read>([&](auto done) { house->read_archived(*after, done); });
        const Read read = co_await reading;
        if (read == Read::unavailable) throw HTTPError(archive_unavailable());
    }
    const Auction* const last = house->live().find(*after);
    if (last == nullptr) throw invalid_field("after", "after must be the id of an auction");
    co_return last;
}

Task<Response> auction_list_response(AuctionHouse* house, AuctionListQuery query,
                                     ListReader reader) {
    const Auction* const last = co_await last_listed(house, query.after);
    const ListRange range = list_range(house->live().book(), query, last);
    ArchivedAuctions archived = co_await archived_in_range(house, query, range);

    const LiveBook& live = house->live();
    AuctionPage page(live, query, range.limit, std::move(reader));
    if (!query.sale_id) {
        choose(page, live, query, std::move(archived), range.after);
    } else if (const Sale* const sale = live.book().sales().find(*query.sale_id)) {
        choose(page, live, query, std::move(archived), *sale, range.first);
    }
    Response response = std::move(page).response(house->scheduler());
    if (!query.paged && range.after > 0) response.headers.set("Gavel-Truncated", "true");
    co_return response;
}

}  // namespace gavel::auction
