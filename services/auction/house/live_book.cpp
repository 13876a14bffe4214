#include "services/auction/house/live_book.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "services/auction/book/prefetch.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/lot_json/live_json.h"
#include "services/auction/lot_json/public_auction.h"
#include "services/contract/event.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

// Earlier versions had decision records, which began with a letter; encoded commands begin with the
// version of their layout, a small number.
constexpr char decision_mark = 'D';
// Of a snapshot with those records behind the book.
constexpr char snapshot_with_decisions_mark = 'S';

}  // namespace

bool is_command(const Payload& record) {
    return record.size() > 0 && record.view().front() != decision_mark;
}

std::vector<LeftAuction> replay(AuctionBook& book, const LogEntry& entry) {
    if (is_command(entry.record)) return book.apply(decode(entry.record.view()), entry.index).left;
    book.skip(entry.index);
    return {};
}

AuctionBook read_snapshot(std::string_view state) {
    if (state.empty() || state.front() != snapshot_with_decisions_mark) {
        return AuctionBook::deserialize(state);
    }
    ByteReader in(state.substr(1));
    return AuctionBook::deserialize(in.text_view());
}

namespace {

void describe(Event& event, const Auction& auction, const PublicClock& clock) {
    event.name = auction.name;
    event.description = auction.description;
    event.details = public_details(auction, clock);
    event.starting_bid = auction.starting_bid;
    event.duration_seconds = auction.duration_seconds;
    std::int64_t end_us = auction.closing_time_us;
    if (auction.rule_state) end_us = auction.rule_state->first_end_us;
    event.closing_time_us = clock.at(auction.in_log_time(end_us));
    if (!auction.rule_state) return;
    event.rules = public_rules(auction, clock);
    event.rule_state = public_rule_state(auction, 0);
}

// REQUIRES: the auction is over.
void add_result(Event& event, const Auction& auction) {
    const AuctionResult result = current_result(auction);
    event.bidder = result.winner;
    event.amount = result.winner.empty() ? auction.current_bid() : result.price;
    event.is_overruled = auction.corrected_result() != nullptr || auction.is_discarded();
    if (auction.rule_state) event.rule_state = public_result(auction);
}

void add_correction(Event& event, const Auction& auction, const PublicClock& clock) {
    describe(event, auction, clock);
    event.closing_time_us = clock.at(auction.in_log_time(auction.closing_time_us));
    event.bidder = auction.highest_bidder();
    event.amount = auction.current_bid();
    if (is_over(auction.status)) {
        add_result(event, auction);
        event.settlement = public_settlement(auction, clock);
    } else if (auction.rule_state) {
        event.rule_state =
            public_rule_state(auction, static_cast<std::uint32_t>(auction.bids.size()));
    }
    if (auction.is_discarded() && event.correction.empty()) {
        event.correction = "discard";
        event.summary = discarded_sale_summary;
    }
    if (event.correction == "discard") return;
    const Correction& made = auction.corrections.back();
    event.correction = to_string(made.kind);
    event.summary = correction_summary(auction, made);
    event.affected = made.affected;
    if (made.kind == CorrectionKind::void_bid) event.voided = made.bidder;
}

// The winner before the last offer; "": there was none. REQUIRES: the lot has an offer
std::string winner_before_offer(const Auction& auction) {
    Settlement before = *auction.settlement;
    before.offers.pop_back();
    if (const LotOffer* const accepted = before.accepted_offer()) return accepted->bidder;
    const Correction* const corrected = auction.corrected_result();
    return corrected != nullptr ? corrected->bidder : result_of(auction).winner;
}

Event event_of(const BookEvent& decided, const Auction& auction, std::uint64_t index) {
    Event event;
    event.index = index;
    event.n = decided.n;
    event.type = decided.type;
    event.status = decided.status;
    event.auction_id = decided.auction_id;
    event.time_us = decided.time_us;
    event.bid_number = decided.bid_number;
    event.has_new_winner = decided.has_new_winner;
    event.is_relisted = decided.is_relisted;
    if (decided.names_former_winner) event.affected = winner_before_offer(auction);
    if (event.type == Event::Type::live) {
        event.act = public_act(auction, decided.act, decided.is_undone);
        event.summary = live_summary(event.act);
    } else if (decided.is_undone) {
        // An undo has discarded a copy. The buyer of one that was still sold needs the correction.
        event.correction = decided.was_sold ? to_string(CorrectionKind::void_result) : "discard";
        event.summary = "discarded by an undo";
    } else if (decided.is_removed) {
        event.correction = "discard";
        event.summary = "removed from its sale";
    }
    return event;
}

void add_public_values(Event& event, const Auction& auction, const PublicClock& clock) {
    using Type = Event::Type;
    if (event.describes_auction()) {
        describe(event, auction, clock);
        return;
    }
    const bool has_rules = auction.rule_state != nullptr;
    if (event.type == Type::corrected) return add_correction(event, auction, clock);
    if (event.type == Type::closed || event.type == Type::ended) {
        add_result(event, auction);
        if (event.is_overruled) return;
        event.bidder = result_of(auction).winner;
        event.amount = auction.current_bid();
        return;
    }
    if (event.type == Type::live) {
        if (is_over(event.status)) return add_result(event, auction);
        event.bidder = auction.highest_bidder();
        event.amount = auction.current_bid();
        event.rule_state =
            public_rule_state(auction, static_cast<std::uint32_t>(auction.bids.size()));
        return;
    }
    if (event.type == Type::settled) {
        add_result(event, auction);
        event.name = event.is_relisted
                         ? "relisted as " + std::to_string(auction.settlement->relisted_as.back())
                         : settlement_summary(auction);
        event.settlement = public_settlement(auction, clock);
        return;
    }
    event.amount = auction.starting_bid;
    if (event.type == Type::opened || event.type == Type::paused) return;
    if (!auction.bids.empty()) {
        const BidView bid = auction.bids.view(event.bid_number);
        event.bidder = bid.bidder;
        event.amount = bid.amount;
        if (event.type != Type::extended) {
            event.automatic = bid.automatic;
            if (!bid.retracted_by.empty()) event.retracted_by = bid.retracted_by;
        }
    }
    if (has_rules && event.type != Type::extended) {
        event.rule_state = public_rule_state(auction, event.bid_number + 1);
    }
    // Other times of the rules have moved with the end.
    const bool has_moved = event.type == Type::extended &&
                           (auction.ahead_us != 0 || auction.place ||
                            !auction.corrections.empty() || auction.rules_or_plain().dutch);
    if (has_rules && has_moved) event.rules = public_rules(auction, clock);
    if (!has_rules && event.type != Type::extended) return;
    event.closing_time_us = clock.at(
        auction.in_log_time(has_rules ? auction.rule_state->closing_time_after(event.bid_number + 1)
                                      : auction.closing_time_us));
}

// Adds what clients may know of the auction to an event of the book.
void complete(Event& event, const Auction& auction, const PublicClock& clock) {
    add_public_values(event, auction, clock);
    if (auction.details && !auction.details->reference.empty()) {
        event.reference = auction.details->reference;
    }
    if (auction.rule_state && event.type == Event::Type::bid) {
        event.is_sealed = auction.rule_state->rules.is_sealed();
    } else if (auction.rule_state && event.names_terms()) {
        event.seller = auction.rule_state->rules.seller;
        event.currency = auction.rule_state->rules.currency.value_or(Currency()).code;
    }
    // The bid on a timed lot, which is the most frequent event, has no such facts.
    if (event.type != Event::Type::bid || auction.live() != nullptr) read_facts(event);
}

// The bids with their Unix times.
BidList public_bids(const Auction& auction, const PublicClock& clock) {
    if (clock.was_never_corrected()) return auction.bids;
    BidList bids;
    for (Bid bid : auction.bids) {
        bid.time_us = clock.at(bid.time_us);
        bids.push_back(std::move(bid));
    }
    return bids;
}

// Calls `visit` with events that lead to the present state of the auction, without secrets: its
// creation, the bids that lead to these numbers of bids, and its end.
void visit_events(const Auction& auction, const PublicClock& clock, BidCounts counts,
                  const std::function<void(const Event&)>& visit) {
    const auto add = [&](Event::Type type, AuctionStatus status, std::int64_t log_us,
                         std::size_t bid_number = 0) {
        Event event;
        event.index = std::max<std::uint64_t>(auction.changed_index, 1);  // 0: unknown
        event.type = type;
        event.status = status;
        event.auction_id = auction.id;
        event.time_us = clock.at(log_us);
        event.bid_number = static_cast<std::uint32_t>(bid_number);
        complete(event, auction, clock);
        visit(event);
    };
    const bool is_scheduled = auction.status == AuctionStatus::scheduled;
    add(Event::Type::created, is_scheduled ? auction.status : AuctionStatus::open,
        static_cast<std::int64_t>(auction.id) * 1000);
    for (std::size_t number = std::max<std::size_t>(counts.least, 1) - 1; number < counts.most;
         ++number) {
        add(Event::Type::bid, AuctionStatus::open, auction.bids[number].time_us, number);
    }
    if (auction.is_paused()) add(Event::Type::paused, auction.status, auction.place->paused_us);
    if (!is_over(auction.status)) return;
    const bool is_ended = auction.status == AuctionStatus::ended;
    add(is_ended ? Event::Type::ended : Event::Type::closed, auction.status,
        auction.settlement ? auction.settlement->ended_us : auction.journal.last_us);
    if (auction.settlement) {
        add(Event::Type::settled, AuctionStatus::open, auction.journal.last_us);
    }
}

}  // namespace

AuctionDocument render(const Auction& auction, const PublicClock& clock,
                       std::optional<BidCounts> counts) {
    std::optional<AuctionDocument> document;
    const BidCounts now{auction.bids.size(), auction.bids.size()};
    visit_events(auction, clock, counts.value_or(now), [&](const Event& event) {
        if (!document) {
            document.emplace(event, auction.number);
            document->take_bids(public_bids(auction, clock));
        } else if (event.type == Event::Type::bid) {
            document->note_bid(event.bid_number + 1, event);
        } else {
            document->apply(event);
        }
    });
    return std::move(*document);
}

std::string LiveBook::page(const std::string& log_id, std::uint64_t after, PageBids form) const {
    const auto add_auction = [&](JSONObject entry, const Auction& auction) {
        append_number(entry.begin("lot"), auction.number);
        append_number(entry.begin("changed_index"), auction.changed_index);
        const std::size_t bids = auction.bids.size();
        if (form == PageBids::packed && bids > 1) {
            const BidList list = public_bids(auction, book_.public_clock());
            std::string packed;
            list.packed().append_to(packed, list.packed().end());
            entry.text("packed_bids", base64(packed));
        }
        JSONList events = entry.list("events");
        const BidCounts counts{form == PageBids::all ? 0 : bids, bids};
        visit_events(auction, book_.public_clock(), counts,
                     [&events](const Event& event) { append_json(events.next(), event); });
    };
    const auto& auctions = book_.auctions();
    auto next =
        std::partition_point(auctions.begin(), auctions.end(),
                             [after](const auto& auction) { return auction->number <= after; });
    std::string text;
    {
        JSONObject object(text);
        object.text("log_id", log_id);
        append_number(object.begin("index"), book_.last_index());
        append_number(object.begin("created_count"), book_.created_count());
        {
            JSONList entries = object.list("auctions");
            for (; next != auctions.end() && text.size() < limits::book_page_bytes; ++next) {
                add_auction(entries.object(), **next);
            }
        }
        const bool has_more = next != auctions.end();
        append_number(object.begin("next"), has_more ? (*std::prev(next))->number : 0);
    }
    return text;
}

LiveBook::LiveBook(AuctionBook book) : book_(std::move(book)) {
    for (const auto& auction : book_.auctions()) {
        if (is_over(auction->status)) {
            settlements_.update(*auction);
        } else {
            documents_.emplace(auction->id, std::make_shared<AuctionDocument>(
                                                render(*auction, book_.public_clock())));
        }
    }
}

const Auction* LiveBook::find(AuctionId id) const {
    if (const Auction* const auction = book_.find(id)) return auction;
    const auto kept = archived(id);
    return kept == nullptr ? nullptr : &kept->auction;
}

std::shared_ptr<const AuctionDocument> LiveBook::document(AuctionId id) const {
    const auto found = documents_.find(id);
    if (found != documents_.end()) return found->second;
    const auto ended = std::find_if(ended_.begin(), ended_.end(),
                                    [id](const auto& document) { return document->id() == id; });
    if (ended != ended_.end()) return *ended;
    if (const Auction* const auction = book_.find(id)) {
        keep_ended(std::make_shared<AuctionDocument>(render(*auction, book_.public_clock())));
        return ended_.back();
    }
    const auto kept = archived(id);
    return kept == nullptr ? nullptr
                           : std::shared_ptr<const AuctionDocument>(kept, &kept->document);
}

std::shared_ptr<const AuctionDocument> LiveBook::document(const Outcome& outcome) const {
    auto known = document(outcome.auction_id);
    BidCounts counts{outcome.bid_count, outcome.bid_count};
    for (const BidOutcome& bid : outcome.bids) {
        counts.least = std::min<std::size_t>(counts.least, bid.bid_count);
        counts.most = std::max<std::size_t>(counts.most, bid.bid_count);
    }
    if (known == nullptr || known->has_version(static_cast<std::uint32_t>(counts.least)))
        return known;
    return std::make_shared<AuctionDocument>(
        render(*find(outcome.auction_id), book_.public_clock(), counts));
}

const SearchText& LiveBook::search_text(const Auction& auction) const {
    const auto found = search_texts_.find(auction.id);
    if (found != search_texts_.end()) return found->second;
    return search_texts_.emplace(auction.id, SearchText(auction)).first->second;
}

std::optional<std::string> LiveBook::first_spelling(const std::string& comparable,
                                                    const Auction& auction) const {
    if (is_over(auction.status) || auction.bids.empty()) return std::nullopt;
    return spellings_[auction.id].first_of(comparable, auction.bids);
}

void LiveBook::keep_ended(std::shared_ptr<const AuctionDocument> document) const {
    if (ended_.size() >= limits::ended_in_memory) ended_.pop_front();
    ended_.push_back(std::move(document));
}

void LiveBook::forget_ended(AuctionId id) {
    std::erase_if(ended_, [id](const auto& document) { return document->id() == id; });
}

void LiveBook::update_document(const Event& event, std::uint64_t lot) {
    if (event.has_description()) search_texts_.erase(event.auction_id);
    const bool is_after_end = event.type == Event::Type::settled ||
                              event.type == Event::Type::corrected ||
                              event.type == Event::Type::live;
    if (is_after_end && !documents_.contains(event.auction_id))
        return forget_ended(event.auction_id);
    std::shared_ptr<AuctionDocument>& document = documents_[event.auction_id];
    if (document == nullptr) document = std::make_shared<AuctionDocument>(event, lot);
    document->apply(event);
    if (!is_over(document->status())) return;
    keep_ended(std::move(document));
    documents_.erase(event.auction_id);
    spellings_.erase(event.auction_id);
}

// Freeing thousands of documents takes so long that later entries share this work.
void LiveBook::drop_document(AuctionId id) {
    if (auto entry = documents_.extract(id)) dropped_.push_back(std::move(entry.mapped()));
    spellings_.erase(id);
}

void LiveBook::keep_archived(std::string state) {
    Auction auction = read_auction(state);
    AuctionDocument document = render(auction, book_.public_clock());
    archived_.push_back(std::make_shared<const ArchivedAuction>(
        ArchivedAuction{std::move(auction), std::move(document), std::move(state)}));
    if (archived_.size() > limits::archived_in_memory) archived_.pop_front();
}

std::shared_ptr<const ArchivedAuction> LiveBook::archived(AuctionId id) const {
    const auto found = std::find_if(archived_.rbegin(), archived_.rend(),
                                    [id](const auto& kept) { return kept->auction.id == id; });
    return found == archived_.rend() ? nullptr : *found;
}

const Receipt* LiveBook::receipt(std::uint64_t index) const {
    if (receipts_.empty() || index > receipts_.back().index) return nullptr;
    // At most so many receipts have this index or a later one: few for a command that was just
    // applied.
    const std::uint64_t newer = receipts_.back().index - index + 1;
    const auto begin = receipts_.end() - static_cast<std::ptrdiff_t>(
                                             std::min<std::uint64_t>(newer, receipts_.size()));
    if (begin->index == index) return &*begin;
    const auto found =
        std::lower_bound(begin, receipts_.end(), index,
                         [](const Receipt& receipt, std::uint64_t i) { return receipt.index < i; });
    return found == receipts_.end() || found->index != index ? nullptr : &*found;
}

const LotIndex* LiveBook::lot_index() const {
    if (!lot_index_) lot_index_.emplace(book_);
    return lot_index_->update(book_) ? &*lot_index_ : nullptr;
}

// Neither a sealed bid nor each lot that a step of the clock moves has an event.
void LiveBook::note_changes(const Command& command, const Applied& applied) {
    if (std::holds_alternative<SetClockOffset>(command.action)) return lot_index_.reset();
    lot_index_->note_change(applied.outcome.auction_id);
    for (const BookEvent& event : applied.events) lot_index_->note_change(event.auction_id);
    for (const LeftAuction& left : applied.left) lot_index_->remove(left.id);
}

Outcome LiveBook::apply(const Command& command, EventBatch* events) {
    Applied applied = book_.apply(command, book_.last_index() + 1);
    const std::uint64_t index = book_.last_index();
    if (applied.receipt) receipts_.push_back(*applied.receipt);
    if (receipts_.size() > limits::receipts_kept) receipts_.pop_front();
    if (lot_index_) note_changes(command, applied);
    dropped_.resize(dropped_.size() - std::min(dropped_.size(), limits::documents_freed_at_once));
    // Only a few documents of ended lots stay in memory. So when a large sale closes, its documents
    // are dropped without an update, and each is rendered again when it is read.
    const bool drops_ended = applied.events.size() > limits::ended_in_memory;
    for (const BookEvent& decided : applied.events) {
        prefetch_lots_after(decided, applied.events);
        const Auction& auction = *decided.auction;
        Event event = event_of(decided, auction, index);
        complete(event, auction, book_.public_clock());
        if (is_over(auction.status)) settlements_.update(auction);
        if (drops_ended &&
            (event.type == Event::Type::closed || event.type == Event::Type::ended)) {
            drop_document(auction.id);
        } else {
            update_document(event, auction.number);
        }
        if (events != nullptr) append_json(events->next_event(index), event);
        recent_bids_.add(std::move(event));
    }
    for (const LeftAuction& left : applied.left) {
        if (!left.is_auction()) continue;
        ++archive_changes_;
        settlements_.remove(read_auction(left.state));
        documents_.erase(left.id);
        search_texts_.erase(left.id);
        forget_ended(left.id);
        // An older state may be kept, from before the auction was recalled.
        std::erase_if(archived_, [&](const auto& kept) { return kept->auction.id == left.id; });
    }
    const bool is_recall = std::holds_alternative<RecallAuction>(command.action) &&
                           applied.outcome.code == OutcomeCode::accepted;
    const Auction* const recalled = is_recall ? book_.find(applied.outcome.auction_id) : nullptr;
    if (recalled != nullptr) {
        ++archive_changes_;
        settlements_.update(*recalled);
    }
    if (events != nullptr && (recalled != nullptr || !applied.left.empty())) {
        events->add({index, std::move(applied.left), recalled == nullptr ? 0 : recalled->id});
    }
    return std::move(applied.outcome);
}

}  // namespace gavel::auction
