#include "services/gateway/stream/lot_streams.h"

#include <algorithm>
#include <utility>

#include "services/contract/limits.h"
#include "services/contract/names.h"
#include "services/gateway/stream/sale_totals.h"

namespace gavel::gateway {
namespace {

constexpr std::int64_t half_second_ms = 500;
// How many viewers are served before the loop runs its other tasks.
constexpr int viewers_per_turn = 128;

}  // namespace

LotStreams::LotStreams(Host& host, const AuctionsView& view, ServiceClient* auctions)
    : host_(host), scheduler_(host.loop()), view_(view), auctions_(auctions) {}

LotStreams::~LotStreams() {
    if (timer_) scheduler_.cancel(*timer_);
}

void LotStreams::add_to(StreamCounters& counters) const {
    counters.subscribers += viewers_.size();
    for (const auto& [number, viewer] : viewers_) {
        counters.queued_bytes += viewer->sink->queued_bytes();
    }
    counters.delivered_events += counters_.delivered_events;
    counters.delivered_bytes += counters_.delivered_bytes;
    counters.coalesced += counters_.coalesced;
    counters.disconnected_slow += counters_.disconnected_slow;
}

// ---- Viewers ------------------------------------------------------------------------------------

void LotStreams::subscribe(std::shared_ptr<StreamSink> sink, ViewerRequest request,
                           FairShare::Place place, std::int64_t retry_ms) {
    const std::uint64_t number = ++last_viewer_;
    for (std::string& bidder : request.bidders) {
        bidder = key_of(bidder);
        viewers_of_bidders_.emplace(bidder, number);
    }
    const LotViewer stream(request.is_gzip);
    const auto viewer = std::make_shared<Viewer>(
        Viewer{std::move(sink), std::move(place), std::move(request), stream});
    viewers_.emplace(number, viewer);
    if (const auto sale_id = viewer->request.sale_id) {
        auto& sale = sales_[*sale_id];
        if (sale == nullptr) sale = std::make_shared<Sale>();
        viewer->sale = sale;
        if (sale->newest == nullptr) read_totals(*sale_id, sale);
    }
    add_merged_bidders(number, *viewer);
    // Resend the notices that a reconnecting viewer has missed. A notice is always sent before the
    // states of its log entry, so the viewer already has all notices up to the entry of its last
    // event.
    const auto& last = viewer->request.last_event;
    if (last && last->log_id == view_.log_part_at(last->position.index)) {
        queue_notices(*viewer, viewer->request.bidders, last->position.index);
    }
    if (!timer_) timer_ = scheduler_.call_after_ms(half_second_ms, [this] { tick(); });
    viewer->sink->on_close(lifetime_.guard([this, number] { remove(number); }));
    viewer->sink->on_drain(lifetime_.guard([this, number] {
        const auto found = viewers_.find(number);
        if (found != viewers_.end() && found->second->is_behind) serve(number);
    }));
    write(*viewer, viewer->stream.take_text(*retry_line(retry_ms)));
    serve(number);
}

void LotStreams::remove(std::uint64_t number) {
    const auto found = viewers_.find(number);
    if (found == viewers_.end()) return;
    for (const std::string& bidder : found->second->request.bidders) {
        viewers_of_bidders_.erase({bidder, number});
    }
    viewers_.erase(found);
}

std::vector<std::string> LotStreams::add_merged_bidders(std::uint64_t number, Viewer& viewer) {
    std::vector<std::string> added;
    for (const AccountNumber account : merged_.numbers_of(viewer.request.account)) {
        const std::string bidder = name_of_account(account);
        if (!viewers_of_bidders_.emplace(bidder, number).second) continue;
        viewer.request.bidders.push_back(bidder);
        added.push_back(bidder);
    }
    return added;
}

// Reads new account merges, and sends viewers the notices that they missed while the gateway did
// not yet know of a merge.
void LotStreams::follow_merges() {
    if (auctions_ == nullptr || view_.merges() <= merged_.count()) return;
    merged_.read(*auctions_, [this] {
        for (const auto& [number, viewer] : viewers_) {
            queue_notices(*viewer, add_merged_bidders(number, *viewer), merged_through_);
        }
        request_round();
    });
}

std::string LotStreams::key_of(const std::string& name) const {
    return has_exact_names_ ? name : comparable_name(name);
}

void LotStreams::queue_notices(Viewer& viewer, const std::vector<std::string>& bidders,
                               std::uint64_t after) const {
    if (bidders.empty()) return;
    auto notice = std::partition_point(notices_.begin(), notices_.end(), [after](const auto& one) {
        return one.position.index <= after;
    });
    for (; notice != notices_.end() && viewer.stream.backlog() < limits::max_viewer_backlog / 2;
         ++notice) {
        if (std::find(bidders.begin(), bidders.end(), notice->recipient) != bidders.end()) {
            viewer.stream.queue(notice->frame);
        }
    }
}

// ---- Changes ------------------------------------------------------------------------------------

std::shared_ptr<LotStreams::Lot> LotStreams::lot_for(std::uint64_t id) {
    auto entry = view_.find_entry(id);
    if (entry == nullptr) return nullptr;
    if (const auto found = lots_.find(id); found != lots_.end()) return found->second;
    auto lot = std::make_shared<Lot>();
    lot->is_called = entry->document.is_called();
    lot->entry = std::move(entry);
    return lots_.emplace(id, std::move(lot)).first->second;
}

void LotStreams::mark(const std::shared_ptr<Lot>& lot) {
    if (lot->change > (lot->newest == nullptr ? 0 : lot->newest->change())) ++counters_.coalesced;
    lot->change = ++changes_;
    if (!std::exchange(lot->is_marked, true)) marked_.push_back(lot);
}

void LotStreams::render(Lot& lot, bool is_urgent) {
    if (lot.newest != nullptr && lot.newest->change() == lot.change) return;
    const std::uint64_t index = lot.entry->changed_index;
    std::string text = "id: " + event_id(view_.log_part_at(index), index, lot.changed_n);
    text += "\nevent: auction\ndata: ";
    lot.entry->document.append_json(text, lot.entry->document.current(), true);
    text += "\n\n";
    for (const auto& [kind, frame] : std::exchange(lot.notices, {})) text += frame;
    lot.newest = std::make_shared<const SharedState>(std::move(text), lot.change, is_urgent);
}

void LotStreams::follow_in_sale(const Sale& sale, const std::shared_ptr<Lot>& lot) {
    for (const auto& [number, viewer] : viewers_) {
        if (viewer->sale.get() == &sale) viewer->stream.follow(lot, lot->change - 1, false);
    }
}

void LotStreams::on_event(const Event& event, const AuctionDocument& auction) {
    if (event.has_description() && auction.sale_id() != 0) {
        catalogue_indexes_[auction.sale_id()] = event.index;
    }
    has_new_lots_ = has_new_lots_ || event.type == Event::Type::created;
    if (lots_.empty() && sales_.empty()) return;
    const auto found = lots_.find(auction.id());
    std::shared_ptr<Lot> lot = found == lots_.end() ? nullptr : found->second;
    const bool is_urgent =
        event.type == Event::Type::live || event.is_called() || (lot != nullptr && lot->is_called);
    const auto sale = is_urgent ? sales_.find(auction.sale_id()) : sales_.end();
    if (lot == nullptr && sale != sales_.end()) lot = lot_for(auction.id());
    if (lot == nullptr) return;
    if (event.stage != Event::Stage::none || is_over(auction.status())) {
        lot->is_called = event.is_called();
    }
    lot->changed_n = event.n - 1;
    mark(lot);
    if (is_urgent) urgent_.push_back(lot);
    if (sale == sales_.end()) return;
    std::shared_ptr<Lot>& on_block = sale->second->on_block;
    if (on_block != lot) follow_in_sale(*sale->second, lot);
    if (event.stage == Event::Stage::on_block) on_block = lot;
    if (on_block == lot && !lot->is_called) on_block = nullptr;
}

void LotStreams::on_notice(const Notice& notice, std::string_view frame) {
    if (!notice.is_personal()) {
        const auto lot = lots_.find(notice.auction_id);
        if (lot != lots_.end()) lot->second->notices[notice.kind] = frame;
        return;
    }
    if (last_viewer_ == 0) return;
    if (notices_.size() == limits::notices_kept_for_viewers) notices_.pop_front();
    notices_.push_back({{notice.index, notice.n},
                        key_of(notice.recipient),
                        std::make_shared<const std::string>(frame)});
    const std::string& recipient = notices_.back().recipient;
    for (auto viewer = viewers_of_bidders_.lower_bound({recipient, 0});
         viewer != viewers_of_bidders_.end() && viewer->first == recipient; ++viewer) {
        viewers_.at(viewer->second)->stream.queue(notices_.back().frame);
        notified_viewers_.push_back(viewer->second);
    }
}

void LotStreams::on_page_end() {
    if (view_.merges() <= merged_.count()) merged_through_ = view_.index();
    if (!urgent_.empty()) request_round();
    for (const auto& lot : std::exchange(urgent_, {})) render(*lot, true);
    if (notified_viewers_.empty()) return;
    // Deferred, so that the responses to the bids of this turn are sent first.
    scheduler_.post(lifetime_.guard([this, numbers = std::exchange(notified_viewers_, {})] {
        for (const std::uint64_t number : numbers) serve(number);
    }));
}

void LotStreams::on_restart() {
    for (const auto& [number, viewer] : viewers_) {
        viewer->wants_snapshot = true;
        viewer->stream.follow_nothing();
    }
    for (const auto& [id, sale] : sales_) {
        sale->on_block = nullptr;
        sale->newest = nullptr;
    }
    lots_.clear();
    marked_.clear();
    urgent_.clear();
    notices_.clear();
    merged_.clear();
    merged_through_ = view_.index();
    catalogue_indexes_.clear();
    catalogues_known_from_ = view_.index();
}

void LotStreams::find_unknown_lots(Viewer& viewer) {
    std::erase_if(viewer.unknown_lots, [&](std::uint64_t id) {
        const auto lot = lot_for(id);
        if (lot == nullptr) return false;
        if (!lot->is_marked) mark(lot);
        viewer.stream.follow(lot, 0, true);
        return true;
    });
}

// ---- Totals -------------------------------------------------------------------------------------

std::uint64_t LotStreams::catalogue_index(std::uint64_t sale_id) const {
    const auto found = catalogue_indexes_.find(sale_id);
    return found == catalogue_indexes_.end() ? catalogues_known_from_ : found->second;
}

void LotStreams::read_next_totals() {
    for (auto left = std::min(sales_.size(), limits::max_totals_read_each_second); left > 0;
         --left) {
        auto next = sales_.upper_bound(last_read_sale_);
        if (next == sales_.end()) next = sales_.begin();
        last_read_sale_ = next->first;
        read_totals(next->first, next->second);
    }
}

void LotStreams::read_totals(std::uint64_t sale_id, const std::shared_ptr<Sale>& sale) {
    if (auctions_ == nullptr || std::exchange(sale->is_being_read, true)) return;
    const auto take = [this, sale_id, sale](const std::optional<SaleTotals>& totals) {
        sale->is_being_read = false;
        if (!totals) return;
        // If a lot came on the block before the sale had a viewer, on_event() has ignored it, so
        // start following it now.
        const auto lot = sale->on_block == nullptr ? lot_for(totals->on_block) : nullptr;
        if (lot != nullptr && lot->is_called) {
            sale->on_block = lot;
            mark(lot);
            render(*lot, true);
            follow_in_sale(*sale, lot);
            request_round();
        }
        std::string text = "event: totals\ndata: {" + totals->members + R"(,"catalogue_index":)" +
                           std::to_string(catalogue_index(sale_id)) + "}\n\n";
        const bool is_first = sale->newest == nullptr;
        if (!is_first && sale->newest->text() == text) return;
        sale->change = ++changes_;
        sale->newest = std::make_shared<const SharedState>(std::move(text), sale->change, is_first);
        if (is_first) request_round();
    };
    read_sale_totals(*auctions_, sale_id, lifetime_.guard(take));
}

// ---- Rounds -------------------------------------------------------------------------------------

// Runs every half second, because quick pings need that rate. The ticks alternate between reading
// the totals and rendering the changed lots.
void LotStreams::tick() {
    timer_.reset();
    if (viewers_.empty()) {
        lots_.clear();
        sales_.clear();
        marked_.clear();
        return;
    }
    timer_ = scheduler_.call_after_ms(half_second_ms, [this] { tick(); });
    follow_merges();
    is_between_seconds_ = !is_between_seconds_;
    if (view_.caught_up()) is_between_seconds_ ? read_next_totals() : begin_second();
    request_round();
}

void LotStreams::begin_second() {
    ++second_;
    if (std::exchange(has_new_lots_, false)) {
        for (const auto& [number, viewer] : viewers_) find_unknown_lots(*viewer);
    }
    for (const auto& lot : std::exchange(marked_, {})) {
        lot->is_marked = false;
        render(*lot, lot->is_called);
    }
    const auto has_no_viewer = [](const auto& one) { return one.second.use_count() == 1; };
    std::erase_if(sales_, has_no_viewer);
    std::erase_if(lots_, has_no_viewer);
}

void LotStreams::request_round() {
    another_round_ = std::exchange(in_round_, true);
    if (!another_round_) scheduler_.post(lifetime_.guard([this] { continue_round(0); }));
}

void LotStreams::continue_round(std::uint64_t after) {
    if (after == 0) another_round_ = false;
    for (int served = 0; served < viewers_per_turn; ++served) {
        const auto next = viewers_.upper_bound(after);
        if (next == viewers_.end()) {
            in_round_ = false;
            if (another_round_) request_round();
            return;
        }
        after = next->first;
        serve(after);
    }
    scheduler_.post(lifetime_.guard([this, after] { continue_round(after); }));
}

void LotStreams::serve(std::uint64_t number) {
    const auto found = viewers_.find(number);
    if (found == viewers_.end() || !view_.caught_up()) return;
    const std::shared_ptr<Viewer> viewer = found->second;  // a write can remove it
    viewer->is_behind = viewer->sink->queued_bytes() > 0;
    if (viewer->is_behind) {
        if (viewer->stream.backlog() <= limits::max_viewer_backlog) return;
        ++counters_.disconnected_slow;
        viewer->sink->close(true);
        return;
    }
    const bool is_first = std::exchange(viewer->wants_snapshot, false);
    std::string bytes = is_first ? viewer->stream.take_text(snapshot_for(*viewer)) : "";
    const bool is_new_second = std::exchange(viewer->second, second_) != second_;
    const LotViewer::Batch batch = viewer->stream.take_batch(is_first || is_new_second);
    bytes += batch.bytes;
    counters_.delivered_events += batch.events + (is_first ? 1 : 0);

    const std::int64_t silence_ms =
        viewer->request.has_quick_pings ? half_second_ms : limits::stream_ping_ms;
    const bool is_silent =
        bytes.empty() && viewer->last_sent_us <= scheduler_.now_us() - silence_ms * 1000;
    if (std::exchange(viewer->knows_pause, is_paused_) != is_paused_ || is_silent) {
        bytes += viewer->stream.take_text(*ping_text(is_paused_));
    }
    if (!bytes.empty()) write(*viewer, std::move(bytes));
}

// Returns a snapshot of the viewer's lots, and subscribes the viewer to their later changes.
std::string LotStreams::snapshot_for(Viewer& viewer) {
    std::vector<const AuctionDocument*> auctions;
    const auto add = [&](const std::shared_ptr<Lot>& lot, bool is_named) {
        const AuctionDocument* const auction = &lot->entry->document;
        viewer.stream.follow(lot, changes_, is_named);
        if (std::find(auctions.begin(), auctions.end(), auction) == auctions.end()) {
            auctions.push_back(auction);
        }
    };
    viewer.stream.follow_nothing();
    viewer.unknown_lots.clear();
    for (const std::uint64_t id : viewer.request.lots) {
        if (const auto lot = lot_for(id)) {
            add(lot, true);
        } else {
            viewer.unknown_lots.push_back(id);
        }
    }
    if (viewer.sale != nullptr) {
        if (viewer.sale->on_block != nullptr) add(viewer.sale->on_block, false);
        viewer.stream.follow(viewer.sale, 0, true);
    }
    const bool may_be_forgotten = !viewer.unknown_lots.empty() && view_.complete_after() != 0;
    return snapshot_of(view_, auctions, true, "", may_be_forgotten) +
           snapshot_end(host_.wall_clock_us());
}

void LotStreams::write(Viewer& viewer, std::string bytes) {
    viewer.last_sent_us = scheduler_.now_us();
    counters_.delivered_bytes += bytes.size();
    viewer.sink->write(std::make_shared<const std::string>(std::move(bytes)));
}

}  // namespace gavel::gateway
