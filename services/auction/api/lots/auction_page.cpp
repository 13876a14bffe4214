#include "services/auction/api/lots/auction_page.h"

#include <utility>

#include "common/http/client/forwarding.h"
#include "services/contract/limits.h"

namespace gavel::auction {

AuctionPage::AuctionPage(const LiveBook& live, const AuctionListQuery& query, std::size_t limit,
                         ListReader reader)
    : live_(live),
      is_paged_(query.paged),
      without_bids_(query.without_bids),
      limit_(limit),
      reader_(std::move(reader)) {}

bool AuctionPage::add(const Auction& in_book, std::string place) {
    const bool is_long =
        text_bytes_ > limits::auction_page_bytes || bids_ > limits::auction_page_bids;
    if (listed_.size() == limit_ || (is_paged_ && is_long)) {
        next_ = last_place_.empty() ? std::to_string(listed_.back().id) : last_place_;
        return false;
    }
    last_place_ = std::move(place);
    Listed& listed = listed_.emplace_back(
        in_book.id,
        reference_for(reader_.sender, reader_.account, in_book, live_.book().accounts()));
    if (!is_over(in_book.status)) {
        listed.document = live_.document(in_book.id);
        listed.version = listed.document->current();
    }
    text_bytes_ += in_book.name.size() + (in_book.description ? in_book.description->size() : 0);
    bids_ += in_book.bids.size();
    return true;
}

bool AuctionPage::add_archived(Auction auction, std::string place) {
    if (!add(auction, std::move(place))) return false;
    listed_.back().archived = std::make_unique<Auction>(std::move(auction));
    return true;
}

Response AuctionPage::response(Scheduler& scheduler) && {
    const auto page = std::make_shared<AuctionPage>(std::move(*this));
    Response response = response_in_pieces(scheduler, "application/json", [page](std::string& out) {
        return page->append_piece(out);
    });
    response.headers.set("Gavel-Index", std::to_string(page->live_.book().last_index()));
    if (page->is_paged_) response.headers.set(next_header, page->next_);
    return response;
}

Piece AuctionPage::append_piece(std::string& out) {
    if (rendered_ == 0) out += R"({"auctions":[)";
    for (; rendered_ < listed_.size(); ++rendered_) {
        if (out.size() >= limits::response_piece_bytes) return Piece::more;
        if (rendered_ > 0) out += ',';
        if (!append(out, std::move(listed_[rendered_]))) return Piece::lost;
    }
    out += next_.empty() ? "]}" : R"(],"next":")" + next_ + "\"}";
    return Piece::last;
}

bool AuctionPage::append(std::string& out, Listed listed) const {
    if (listed.document == nullptr) {
        listed.document = listed.archived == nullptr
                              ? live_.document(listed.id)
                              : std::make_shared<AuctionDocument>(
                                    render(*listed.archived, live_.book().public_clock()));
        if (listed.document == nullptr) return false;
        listed.version = listed.document->current();
    }
    const std::size_t offset = out.size();
    listed.document->append_json(out, listed.version, without_bids_);
    add_reference(out, offset, listed.reference);
    return true;
}

}  // namespace gavel::auction
