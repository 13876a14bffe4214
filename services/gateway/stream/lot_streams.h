#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/server/client_limits.h"
#include "common/runtime/lifetime.h"
#include "services/contract/notice.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/stream/lot_viewer.h"
#include "services/gateway/stream/merged_accounts.h"
#include "services/gateway/stream/stream_text.h"
#include "services/gateway/stream/stream_window.h"

namespace gavel::gateway {

// The request for a stream with `lots`.
struct ViewerRequest {
    std::vector<std::uint64_t> lots;            // without duplicates
    std::optional<std::uint64_t> sale_id = {};  // adds this sale's totals and its lot on the block
    std::vector<std::string> bidders = {};      // adds the notices to these bidders
    AccountNumber account = house_account;      // adds the notices to accounts merged with it
    bool has_quick_pings = false;
    bool is_gzip = false;
    std::optional<StreamEventId> last_event = {};
};

// Serves the streams that were requested with `lots`. Their cost depends on the number of lots
// requested, not on the number of bids.
//
// An event only marks its lot as changed. Once a second each marked lot is rendered, and a round (a
// pass over all viewers) sends each viewer the states that it lacks (LotViewer). A live lot that is
// being called does not wait: it is rendered at the end of the feed's page, and triggers an extra
// round. A notice to a bidder goes only to that bidder's viewers. A notice for everybody is sent
// together with its lot's state, since every bid can cause one.
//
// The EventHub owns this, and passes on the view's changes. Loop thread only; borrows everything.
class LotStreams {
  public:
    // Without `auctions` there are no totals.
    LotStreams(Host& host, const AuctionsView& view, ServiceClient* auctions);
    ~LotStreams();
    LotStreams(const LotStreams&) = delete;
    LotStreams& operator=(const LotStreams&) = delete;

    // Serves the stream until either side closes it. `retry_ms` is for the browser.
    void subscribe(std::shared_ptr<StreamSink> sink, ViewerRequest request, FairShare::Place place,
                   std::int64_t retry_ms);
    void add_to(StreamCounters& counters) const;
    bool has_viewers() const { return !viewers_.empty(); }
    void set_paused(bool is_paused) { is_paused_ = is_paused; }
    void compare_names_exactly() { has_exact_names_ = true; }

    void on_event(const Event& event, const AuctionDocument& auction);
    // Call this after on_event() for the event that caused the notice. `frame` is the notice's text
    // for streams.
    void on_notice(const Notice& notice, std::string_view frame);
    void on_page_end();
    void on_restart();

  private:
    struct Lot : ViewedTopic {
        // Keeps the entry alive, in case the view forgets the lot before it is rendered.
        std::shared_ptr<const AuctionsView::Entry> entry;
        std::uint32_t changed_n = 0;                  // of its last event
        std::map<Notice::Kind, std::string> notices;  // for everybody, since the last rendering
        bool is_marked = false;
    };
    struct Sale : ViewedTopic {
        std::shared_ptr<Lot> on_block;  // null, or a called lot that all its viewers follow
        bool is_being_read = false;
    };
    struct Viewer {
        std::shared_ptr<StreamSink> sink;
        FairShare::Place place;
        ViewerRequest request;  // its bidders are key_of() their names
        LotViewer stream;
        std::shared_ptr<Sale> sale = nullptr;
        std::vector<std::uint64_t> unknown_lots = {};  // not in the view yet, which may be behind
        std::uint64_t second = 0;                      // the last second whose states were sent
        std::int64_t last_sent_us = 0;
        bool wants_snapshot = true;
        bool is_behind = false;  // it was passed over, because its reader had not taken all bytes
        bool knows_pause = false;
    };
    struct KeptNotice {
        StreamPosition position;
        std::string recipient;  // key_of()
        LotViewer::Text frame;
    };

    // Null if the view does not have it.
    std::shared_ptr<Lot> lot_for(std::uint64_t id);
    void mark(const std::shared_ptr<Lot>& lot);
    void render(Lot& lot, bool is_urgent);
    void follow_in_sale(const Sale& sale, const std::shared_ptr<Lot>& lot);
    void find_unknown_lots(Viewer& viewer);
    // Queues the kept notices to these bidders that come from log entries later than `after`.
    std::string key_of(const std::string& name) const;
    void queue_notices(Viewer& viewer, const std::vector<std::string>& bidders,
                       std::uint64_t after) const;
    // Returns the bidders that are new to the viewer.
    std::vector<std::string> add_merged_bidders(std::uint64_t number, Viewer& viewer);
    void follow_merges();
    void read_next_totals();
    void read_totals(std::uint64_t sale_id, const std::shared_ptr<Sale>& sale);
    std::uint64_t catalogue_index(std::uint64_t sale_id) const;

    void tick();
    void begin_second();
    void request_round();
    void continue_round(std::uint64_t after);
    // Does nothing if the viewer has left.
    void serve(std::uint64_t number);
    std::string snapshot_for(Viewer& viewer);
    void write(Viewer& viewer, std::string bytes);
    void remove(std::uint64_t number);

    Host& host_;
    Scheduler& scheduler_;
    const AuctionsView& view_;
    ServiceClient* const auctions_;

    std::map<std::uint64_t, std::shared_ptr<Viewer>> viewers_;  // by their numbers
    std::set<std::pair<std::string, std::uint64_t>> viewers_of_bidders_;
    std::uint64_t last_viewer_ = 0;
    MergedAccounts merged_;
    std::uint64_t merged_through_ = 0;  // merged_ includes all merges up to this log entry

    // By id. Those without a viewer are removed each second.
    std::map<std::uint64_t, std::shared_ptr<Lot>> lots_;
    std::map<std::uint64_t, std::shared_ptr<Sale>> sales_;
    std::uint64_t last_read_sale_ = 0;
    std::uint64_t changes_ = 0;
    std::vector<std::shared_ptr<Lot>> marked_;
    // Until the end of the page.
    std::vector<std::shared_ptr<Lot>> urgent_;
    std::vector<std::uint64_t> notified_viewers_;
    std::deque<KeptNotice> notices_;
    bool has_new_lots_ = false;  // in this second

    // By sale: the last log entry that created, edited or corrected one of its lots. For a sale
    // that is not in the map, that entry is at or before `catalogues_known_from_`.
    std::map<std::uint64_t, std::uint64_t> catalogue_indexes_;
    std::uint64_t catalogues_known_from_ = 0;

    std::uint64_t second_ = 0;
    bool is_between_seconds_ = false;
    std::optional<TimerId> timer_;  // only while there are viewers
    bool in_round_ = false;
    bool another_round_ = false;
    bool has_exact_names_ = false;
    bool is_paused_ = false;
    StreamCounters counters_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
