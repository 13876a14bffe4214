#include "services/gateway/backend/auctions_view.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/piece_stream.h"
#include "services/contract/event.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::gateway {
namespace {

constexpr const char* catching_up_message = "the gateway is catching up, try again";

}  // namespace

void AuctionsView::apply(FeedPage page, std::function<void(bool)> done) {
    generations_ = std::move(page.generations);
    for (const auto& event : page.events) apply(event);
    index_ = page.index;
    settings_index_ = page.settings_index;
    merges_ = page.merges;
    caught_up_ = caught_up_ || page.index >= page.head;
    if (listener_ != nullptr) listener_->on_page_end();
    forget_oldest();
    if (caught_up_) waiting_.release(index_);
    done(true);
}

void AuctionsView::restart(const std::string& log_id) {
    if (!log_id_.empty() && log_id != log_id_ && log_lost_) log_lost_();
    log_id_ = log_id;
    generations_.clear();
    index_ = 0;
    settings_index_ = 0;
    merges_ = 0;
    last_event_index_ = 0;
    last_event_n_ = 0;
    events_total_ = 0;
    bids_total_ = 0;
    created_count_ = 0;
    complete_after_ = 0;
    caught_up_ = false;
    if (listener_ != nullptr) listener_->on_restart();
    life_ = std::make_shared<const bool>(true);
    lots_ = {};
    in_order_.clear();
    of_sales_.clear();
    auctions_.clear();
}

void AuctionsView::add_book(const BookPage& page) {
    generations_ = page.generations;
    for (const auto& auction : page.auctions) {
        if (auction.lot > page.created_count) continue;  // its events follow
        Entry& entry = insert(auction.events.front(), auction.lot);
        for (const auto& event : auction.events) {
            if (event.type == Event::Type::bid && !auction.bids.empty()) {
                entry.document.take_bids(auction.bids);
                entry.document.note_bid(entry.document.current().bid_count, event);
            } else {
                change(entry, event);
            }
        }
        entry.changed_index = auction.changed_index;
        if (auction.changed_index > page.index) continue;
        last_event_index_ = std::max(last_event_index_, auction.changed_index);
    }
    if (page.next != 0) return;
    index_ = page.index;
    created_count_ = page.created_count;
    complete_after_ = created_count_;
    for (auto newest = in_order_.rbegin();
         newest != in_order_.rend() && (*newest)->lot() == complete_after_; ++newest) {
        --complete_after_;
    }
    if (listener_ != nullptr) listener_->on_restart();
}

void AuctionsView::when_reached(std::uint64_t index, const Responder& respond,
                                std::function<void()> read) {
    if (caught_up_ && index <= index_) return read();
    waiting_.add(index, limits::read_wait_ms, [respond, read = std::move(read)](bool reached) {
        if (reached) return read();
        respond(JSONResponse::unavailable(catching_up_message));
    });
}

Task<> AuctionsView::reach(std::uint64_t index) {
    if (caught_up_ && index <= index_) co_return;
    const auto wait = [&](const auto& done) { waiting_.add(index, limits::read_wait_ms, done); };
    const bool has_reached = co_await task_from<bool>(wait);
    if (!has_reached) throw HTTPError(JSONResponse::unavailable(catching_up_message));
}

const AuctionDocument* AuctionsView::find(std::uint64_t auction_id) const {
    const auto entry = find_entry(auction_id);
    return entry == nullptr ? nullptr : &entry->document;
}

std::shared_ptr<const AuctionsView::Entry> AuctionsView::find_entry(
    std::uint64_t auction_id) const {
    const auto found = auctions_.find(auction_id);
    return found == auctions_.end() ? nullptr : found->second;
}

const AuctionDocument* AuctionsView::at_lot(std::uint64_t lot) const {
    const auto found = std::partition_point(
        in_order_.begin(), in_order_.end(),
        [lot](const AuctionDocument* auction) { return auction->lot() < lot; });
    return found == in_order_.end() ? nullptr : *found;
}

const AuctionDocument* AuctionsView::next(std::uint64_t after_lot,
                                          const std::optional<AuctionStatus>& status) const {
    if (!status) return at_lot(after_lot + 1);
    const auto& lots = lots_[static_cast<std::size_t>(public_status(*status))];
    const auto found = lots.upper_bound(after_lot);
    return found == lots.end() ? nullptr : at_lot(*found);
}

std::vector<const AuctionDocument*> AuctionsView::first_of_sale(std::uint64_t sale_id,
                                                                std::size_t most) const {
    std::vector<const AuctionDocument*> lots;
    for (auto at = of_sales_.lower_bound({sale_id, 0});
         at != of_sales_.end() && at->first == sale_id && lots.size() < most; ++at) {
        lots.push_back(at_lot(at->second));
    }
    return lots;
}

AuctionsView::Entry& AuctionsView::insert(const Event& created, std::uint64_t lot) {
    auto entry = std::make_shared<Entry>(Entry{AuctionDocument(created, lot)});
    Entry& made = *auctions_.emplace(created.auction_id, std::move(entry)).first->second;
    made.has_reference = !created.reference.empty();
    has_references_ = has_references_ || made.has_reference;
    in_order_.push_back(&made.document);
    if (made.document.sale_id() != 0) of_sales_.emplace(made.document.sale_id(), lot);
    auto& lots = lots_with(made.document.status());
    lots.insert(lots.end(), lot);
    return made;
}

AuctionsView::Entry* AuctionsView::entry_for(const Event& event) {
    const auto found = auctions_.find(event.auction_id);
    if (found != auctions_.end()) return found->second.get();
    if (event.type == Event::Type::created) return &insert(event, ++created_count_);
    if (complete_after_ == 0) {
        throw std::runtime_error("the feed has an event of an unknown auction");
    }
    return nullptr;
}

void AuctionsView::change(Entry& entry, const Event& event) {
    const auto before = public_status(entry.document.status());
    entry.document.apply(event);
    const auto after = public_status(entry.document.status());
    if (after != before) {
        lots_with(after).insert(lots_with(before).extract(entry.document.lot()));
    }
}

void AuctionsView::apply(const Event& event) {
    const bool known = event.index < last_event_index_ ||
                       (event.index == last_event_index_ && event.n <= last_event_n_);
    if (known) return;
    Entry* const entry = entry_for(event);
    last_event_index_ = event.index;
    last_event_n_ = event.n;
    ++events_total_;
    bids_total_ += event.type == Event::Type::bid ? 1 : 0;
    // An auction from the book can have a later state.
    const bool has_event =
        entry != nullptr && entry->changed_event == 0 && event.index <= entry->changed_index;
    if (entry == nullptr || has_event) return;
    change(*entry, event);
    entry->changed_index = event.index;
    entry->changed_event = events_total_;
    if (listener_ != nullptr) listener_->on_event(event, entry->document);
}

// An auction stays as long as the event stream can contain one of its events.
void AuctionsView::forget_oldest() {
    auto& closed = lots_with(AuctionStatus::closed);
    auto& ended = lots_with(AuctionStatus::ended);
    while (closed.size() + ended.size() > limits::max_remembered_auctions) {
        const bool is_closed =
            ended.empty() || (!closed.empty() && *closed.begin() < *ended.begin());
        auto& lots = is_closed ? closed : ended;
        const std::uint64_t lot = *lots.begin();
        const auto position = std::partition_point(
            in_order_.begin(), in_order_.end(),
            [lot](const AuctionDocument* auction) { return auction->lot() < lot; });
        const std::uint64_t id = (*position)->id();
        const std::uint64_t changed = auctions_.at(id)->changed_event;
        if (changed != 0 && changed + limits::stream_window_events > events_total_) return;
        complete_after_ = std::max(complete_after_, lot);
        lots.erase(lots.begin());
        of_sales_.erase({(*position)->sale_id(), lot});
        in_order_.erase(position);
        auctions_.erase(id);
    }
}

namespace {

// A list without pages has all auctions after this lot.
std::uint64_t lot_before_newest(const AuctionsView& view) {
    return view.created_count() - std::min(view.created_count(), limits::max_listed_auctions);
}

// Renders the list in pieces. An auction's document can render each of its earlier versions, so a
// piece that is made late shows the same moment as an early one.
class AuctionList {
  public:
    AuctionList(const AuctionsView& view, const AuctionListQuery& query)
        : view_(view), without_bids_(query.without_bids), life_(view.life()) {
        std::uint64_t lot = query.paged ? lot_before(view, query) : lot_before_newest(view);
        while (const AuctionDocument* const auction = view.next(lot, query.status)) {
            if (query.paged && items_.size() == query.limit) {
                next_page_ = std::to_string(items_.back().first);
                end_ = R"(],"next":")" + next_page_ + "\"}";
                break;
            }
            items_.emplace_back(auction->id(), auction->current());
            lot = auction->lot();
        }
    }

    // The `after` of the next page; "" for the last one.
    const std::string& next_page() const { return next_page_; }

    Piece append_piece(std::string& out) {
        if (life_.expired()) return Piece::lost;
        if (next_ == 0 && !text_) out += R"({"auctions":[)";
        for (; next_ < items_.size() && out.size() < limits::response_piece_bytes; ++next_) {
            const auto& [id, version] = items_[next_];
            const AuctionDocument* const auction = view_.find(id);
            if (auction == nullptr) return Piece::lost;  // forgotten in the meantime
            if (!text_) {
                if (next_ > 0) out += ',';
                text_.emplace(version, without_bids_);
            }
            if (!text_->append_piece(*auction, out)) return Piece::more;
            text_.reset();
        }
        if (next_ < items_.size()) return Piece::more;
        out += end_;
        return Piece::last;
    }

  private:
    static std::uint64_t lot_before(const AuctionsView& view, const AuctionListQuery& query) {
        if (!query.after) return 0;
        const AuctionDocument* const last = view.find(*query.after);
        if (last == nullptr) throw invalid_field("after", "after must be the id of an auction");
        return last->lot();
    }
    const AuctionsView& view_;
    bool without_bids_;
    std::weak_ptr<const bool> life_;
    std::vector<std::pair<std::uint64_t, AuctionDocument::Version>> items_;  // by id
    std::string next_page_;
    std::string end_ = "]}";
    std::size_t next_ = 0;
    std::optional<AuctionText> text_;  // of items_[next_], once a part of it was rendered
};

}  // namespace

bool has_list(const AuctionsView& view, const AuctionListQuery& query) {
    if (query.is_search() || query.has_filters()) return false;
    if (view.complete_after() == 0) return true;
    if (!query.paged) return lot_before_newest(view) >= view.complete_after();
    const AuctionDocument* const last = query.after ? view.find(*query.after) : nullptr;
    if (query.after && last == nullptr) return false;
    if (query.status == AuctionStatus::open) return true;
    return last != nullptr && last->lot() >= view.complete_after();
}

Response list_answer(Scheduler& scheduler, const AuctionsView& view,
                     const AuctionListQuery& query) {
    AuctionList list(view, query);
    const std::string next = list.next_page();
    Response response = response_in_pieces(
        scheduler, "application/json",
        [list = std::move(list)](std::string& out) mutable { return list.append_piece(out); });
    if (!next.empty()) response.headers.set(next_header, next);
    const bool is_truncated = !query.paged && lot_before_newest(view) > 0;
    if (is_truncated) response.headers.set("Gavel-Truncated", "true");
    return response;
}

}  // namespace gavel::gateway
