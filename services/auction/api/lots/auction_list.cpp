#include "services/auction/api/lots/auction_list.h"

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/piece_stream.h"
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

// A list of auctions in order of creation. It chooses them at once, and renders them piece by
// piece, so that a long list holds up no bid. Borrows the book.
class AuctionPage {
  public:
    AuctionPage(const LiveBook& live, const AuctionListQuery& query, std::size_t limit,
                ArchivedAuctions archived)
        : live_(live), query_(query), limit_(limit), archived_(std::move(archived)) {}

    // Chooses the auctions after this number.
    void choose(std::uint64_t after) {
        auto left = archived_.begin();
        // Adds the archived auctions before this number.
        const auto add_left = [&](std::uint64_t before) {
            for (; left != archived_.end() && left->first < before; ++left) {
                if (!add(left->second)) return false;
            }
            return true;
        };
        const auto& auctions = live_.book().auctions();
        auto next = std::partition_point(auctions.begin(), auctions.end(),
                                         [after](const auto& one) { return one->number <= after; });
        for (; next != auctions.end(); ++next) {
            const Auction& auction = **next;
            if (!is_wanted(auction)) continue;
            if (!add_left(auction.number) || !add(auction)) return;
        }
        add_left(std::numeric_limits<std::uint64_t>::max());
    }
    // Chooses the lots from this position in the catalogue on.
    void choose(const Sale& sale, std::size_t first) {
        std::map<AuctionId, const Auction*> left;
        for (const auto& [number, auction] : archived_) left.emplace(auction.id, &auction);
        for (std::size_t position = first; position < sale.lots.size(); ++position) {
            const AuctionId id = sale.lots[position].id;
            const Auction* auction = live_.book().find(id);
            const bool has_left = auction == nullptr;
            if (has_left && !left.contains(id)) continue;
            if (has_left) auction = left.at(id);
            if ((has_left || is_wanted(*auction)) && !add(*auction)) return;
        }
    }
    const std::string& next() const { return next_; }

    Piece append_piece(std::string& out) {
        if (rendered_ == 0) out += R"({"auctions":[)";
        for (; rendered_ < listed_.size(); ++rendered_) {
            if (out.size() >= limits::response_piece_bytes) return Piece::more;
            if (rendered_ > 0) out += ',';
            if (!append(out, std::move(listed_[rendered_]))) return Piece::lost;
        }
        out += next_.empty() ? "]}" : R"(],"next":")" + next_ + "\"}";
        return Piece::last;
    }

  private:
    struct Listed {
        AuctionId id = 0;
        std::uint64_t number = 0;
        // Of an auction that is not over, as it was when it was chosen. Others are rendered late.
        std::shared_ptr<const AuctionDocument> document = nullptr;
        AuctionDocument::Version version = {};
    };

    // Of an auction in the book. add_archived() has chosen among the others.
    bool is_wanted(const Auction& auction) const {
        return fits(query_, auction,
                    [&]() -> const SearchText& { return live_.search_text(auction); });
    }

    // False when the page is full.
    bool add(const Auction& auction) {
        const bool is_long =
            text_bytes_ > limits::auction_page_bytes || bids_ > limits::auction_page_bids;
        if (listed_.size() == limit_ || (query_.paged && is_long)) {
            next_ = std::to_string(listed_.empty() ? 0 : listed_.back().id);
            return false;
        }
        Listed& listed = listed_.emplace_back(Listed{auction.id, auction.number});
        if (!is_over(auction.status)) {
            listed.document = live_.document(auction.id);
            listed.version = listed.document->current();
        }
        text_bytes_ +=
            auction.name.size() + (auction.description ? auction.description->size() : 0);
        bids_ += auction.bids.size();
        return true;
    }

    // False if the auction has left the book since it was chosen.
    bool append(std::string& out, Listed listed) {
        if (const auto left = archived_.extract(listed.number)) {
            const AuctionDocument document = render(left.mapped(), live_.book().public_clock());
            document.append_json(out, document.current(), query_.without_bids);
            return true;
        }
        if (listed.document == nullptr) {
            listed.document = live_.document(listed.id);
            if (listed.document == nullptr) return false;
            listed.version = listed.document->current();
        }
        listed.document->append_json(out, listed.version, query_.without_bids);
        return true;
    }

    const LiveBook& live_;
    const AuctionListQuery query_;
    const std::size_t limit_;
    ArchivedAuctions archived_;
    std::vector<Listed> listed_;
    std::size_t text_bytes_ = 0;
    std::size_t bids_ = 0;
    std::size_t rendered_ = 0;
    std::string next_;
};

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

Task<Response> auction_list_response(AuctionHouse* house, AuctionListQuery query) {
    const Auction* const last = co_await last_listed(house, query.after);
    const ListRange range = list_range(house->live().book(), query, last);
    ArchivedAuctions archived = co_await archived_in_range(house, query, range);

    const LiveBook& live = house->live();
    const auto page = std::make_shared<AuctionPage>(live, query, range.limit, std::move(archived));
    if (!query.sale_id) {
        page->choose(range.after);
    } else if (const Sale* const sale = live.book().sales().find(*query.sale_id)) {
        page->choose(*sale, range.first);
    }
    Response response =
        response_in_pieces(house->scheduler(), "application/json",
                           [page](std::string& out) { return page->append_piece(out); });
    response.headers.set("Gavel-Index", std::to_string(live.book().last_index()));
    if (query.paged) response.headers.set(next_header, page->next());
    if (!query.paged && range.after > 0) response.headers.set("Gavel-Truncated", "true");
    co_return response;
}

}  // namespace gavel::auction
