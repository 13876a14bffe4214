#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/auction_document.h"
#include "services/contract/feed_follower.h"
#include "services/contract/input.h"

namespace gavel::gateway {

// The gateway's read model: auctions in the form that clients get, derived from the feed alone. It
// has all open auctions and the newest of the others. Loop thread only.
class AuctionsView : public FeedView {
  public:
    // Receives every change in the order of the feed, after the view has applied it.
    class Listener {
      public:
        virtual ~Listener() = default;
        virtual void on_event(const Event& event, const AuctionDocument& auction) = 0;
        // The view has reached index().
        virtual void on_page_end() = 0;
        // The view will be emptied after this call. Or it has got the auctions in the book, and
        // events begin after index().
        virtual void on_restart() = 0;
    };

    explicit AuctionsView(Scheduler& scheduler) : waiting_(scheduler) {}

    // Borrowed; null for none.
    void listen(Listener* listener) { listener_ = listener; }
    // Called when the feed is that of another log, in which earlier indexes mean nothing.
    void when_log_lost(std::function<void()> callback) { log_lost_ = std::move(callback); }

    std::string log_id() const override { return log_id_; }
    std::uint64_t index() const override { return index_; }
    void apply(FeedPage page, std::function<void(bool)> done) override;
    void restart(const std::string& log_id) override;
    std::optional<std::string> book_query() const override { return "bids=packed"; }
    void add_book(const BookPage& page) override;

    const Generations& generations() const { return generations_; }
    // Names the log in the ids and entity tags of this entry.
    std::string log_part_at(std::uint64_t index) const {
        return log_part(log_id_, generations_, index);
    }

    // True once the view has reached the end that the feed had at that time.
    bool caught_up() const { return caught_up_; }

    // Calls `read` once the view has caught up and reached the index. Responds with 503 after
    // limits::read_wait_ms.
    void when_reached(std::uint64_t index, const Responder& respond, std::function<void()> read);
    // The same for a coroutine. Throws that 503.
    Task<> reach(std::uint64_t index);

    struct Entry {
        AuctionDocument document;
        // The log entry that changed the auction last. It identifies the auction's state, since a
        // page of the feed has all events of an entry.
        std::uint64_t changed_index = 0;
        std::uint64_t changed_event = 0;  // events_total() after the last change
        bool has_reference = false;       // which the document lacks, because it is not public
    };

    // In order of creation, which is that of AuctionDocument::lot().
    const std::vector<AuctionDocument*>& auctions() const { return in_order_; }
    // The view has all open auctions, and all that were created after this lot. 0: it has all.
    std::uint64_t complete_after() const { return complete_after_; }
    // The number of all auctions, which is the lot of the newest one.
    std::uint64_t created_count() const { return created_count_; }
    // Null when there is none, or the view has forgotten it.
    const AuctionDocument* find(std::uint64_t auction_id) const;
    std::shared_ptr<const Entry> find_entry(std::uint64_t auction_id) const;
    // The first auction after this lot, if `status` is given with this public status
    // (public_status()). Null: there is none.
    const AuctionDocument* next(std::uint64_t after_lot,
                                const std::optional<AuctionStatus>& status) const;
    // Of the lots that the view has, in order of creation.
    std::vector<const AuctionDocument*> first_of_sale(std::uint64_t sale_id,
                                                      std::size_t most) const;
    // True once the view has had an entry with a reference.
    bool has_references() const { return has_references_; }
    // Expires when the view is emptied.
    std::weak_ptr<const bool> life() const { return life_; }
    // FeedPage::settings_index of the last page.
    std::uint64_t settings_index() const { return settings_index_; }
    // Likewise.
    std::uint64_t merges() const { return merges_; }
    std::uint64_t events_total() const { return events_total_; }
    std::uint64_t bids_total() const { return bids_total_; }
    // The last event that was applied; 0 and 0 when there was none.
    std::uint64_t last_event_index() const { return last_event_index_; }
    std::uint32_t last_event_n() const { return last_event_n_; }

  private:
    void apply(const Event& event);
    // The auction of the event, which a `created` event adds. Null if the view has forgotten it.
    Entry* entry_for(const Event& event);
    Entry& insert(const Event& created, std::uint64_t lot);
    const AuctionDocument* at_lot(std::uint64_t lot) const;
    std::set<std::uint64_t>& lots_with(AuctionStatus status) {
        return lots_[static_cast<std::size_t>(public_status(status))];
    }
    // Applies the event to the auction's document.
    void change(Entry& entry, const Event& event);
    void forget_oldest();

    Listener* listener_ = nullptr;
    std::function<void()> log_lost_;
    WaitingReads waiting_;
    std::string log_id_;
    Generations generations_;
    std::uint64_t index_ = 0;
    std::uint64_t settings_index_ = 0;
    std::uint64_t merges_ = 0;
    std::uint64_t last_event_index_ = 0;
    std::uint32_t last_event_n_ = 0;
    std::uint64_t events_total_ = 0;
    std::uint64_t bids_total_ = 0;
    bool caught_up_ = false;
    bool has_references_ = false;
    std::unordered_map<std::uint64_t, std::shared_ptr<Entry>> auctions_;
    std::vector<AuctionDocument*> in_order_;
    std::set<std::pair<std::uint64_t, std::uint64_t>> of_sales_;  // sale and lot
    std::array<std::set<std::uint64_t>, 3> lots_;                 // by public status
    std::uint64_t created_count_ = 0;                             // the lot of the newest auction
    std::uint64_t complete_after_ = 0;
    std::shared_ptr<const bool> life_ = std::make_shared<const bool>(true);
};

// The list is no search, has no filters, and has no auction that the view has forgotten.
bool has_list(const AuctionsView& view, const AuctionListQuery& query);

// {"auctions": […]} in order of creation, as of now, and for all pages but the last one "next", the
// `after` of the next page. Without `paged`, the newest limits::max_listed_auctions. Throws
// HTTPError 400 when `after` is not the id of an auction. A long list is sent in pieces
// (common/http/piece_stream.h), so its `next` is also in next_header. Borrows the scheduler.
Response list_answer(Scheduler& scheduler, const AuctionsView& view, const AuctionListQuery& query);

}  // namespace gavel::gateway
