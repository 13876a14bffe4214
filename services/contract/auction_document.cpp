#include "services/contract/auction_document.h"

#include <algorithm>
#include <cassert>

#include "common/base/json_text.h"
#include "common/base/text.h"
#include "common/http/piece_stream.h"
#include "common/limits.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

// An appended "text"sv needs no call of strlen().
using namespace std::string_view_literals;

constexpr std::size_t usual_bid_bytes = 66;  // without its bidder
constexpr std::size_t tail_bytes = 256;      // more than the text between head and bids

// With the comma before it, unless it is the first.
void append_listed_bid(std::string& out, std::size_t number, const BidView& bid) {
    if (number > 0) out += ',';
    out += R"({"bidder":)"sv;
    append_json_string(out, bid.bidder);
    out += R"(,"amount":)"sv;
    append_json_money(out, bid.amount);
    out += R"(,"timestamp":)"sv;
    append_json_seconds(out, bid.time_us);
    if (bid.automatic) out += R"(,"automatic":true)"sv;
    if (!bid.retracted_by.empty()) {
        out += R"(,"retracted_by":)"sv;
        append_json_string(out, bid.retracted_by);
    }
    out += '}';
}

}  // namespace

AuctionDocument::AuctionDocument(const Event& created, std::uint64_t lot)
    : id_(created.auction_id),
      lot_(lot),
      sale_id_(created.sale_id),
      closing_time_us_(created.closing_time_us),
      status_(created.status) {
    describe(created);
}

void AuctionDocument::describe(const Event& event) {
    starting_bid_ = event.starting_bid;
    duration_seconds_ = event.duration_seconds;
    head_ = R"({"id":")" + std::to_string(id_) + R"(","name":)";
    append_json_string(head_, event.name);
    head_ += R"(,"description":)";
    if (event.description) {
        append_json_string(head_, *event.description);
    } else {
        head_ += "null";
    }
    if (!event.details.empty()) (head_ += ',') += event.details;
    head_ += R"(,"starting_bid":)";
    append_json_money(head_, starting_bid_);
    if (!event.has_rules()) return;
    if (rules_ == nullptr) {
        rules_ = std::make_unique<Rules>();
        rules_->is_sealed = event.is_sealed;
        rules_->is_called = event.is_called();
        rules_->history.note(0, event.rule_state, closing_time_us_);
    }
    rules_->rules = event.rules;
}

// An auction gets rules only while it has no bids.
void AuctionDocument::correct(const Event& event) {
    describe(event);
    if (is_over(status_)) settlement_ = event.settlement;
    replace_rule_state(event);
}

void AuctionDocument::replace_rule_state(const Event& event) {
    if (is_over(status_)) {
        take_result(event);
    } else if (has_rules()) {
        rules_->corrected.emplace(current().bid_count, event.rule_state);
        rules_->is_called = event.is_called();
    }
}

void AuctionDocument::take_result(const Event& event) {
    if (has_rules()) rules_->result = event.rule_state;
    if (!event.is_overruled) return;
    overruling_ = std::make_unique<Overruling>(Overruling{"", event.amount});
    append_json_string(overruling_->winner_json, event.bidder);
}

// Changes nothing if a bid moved the end: the bid's event has the new end, too.
void AuctionDocument::move_end(std::int64_t to_us) {
    if (closing_time_us() != 0) {
        moved_by_us_ += to_us - closing_time_us();
    } else if (to_us != 0) {
        closing_time_us_ = to_us - moved_by_us_;
    }
}

void AuctionDocument::apply(const Event& event) {
    switch (event.type) {
        case Event::Type::created: break;
        case Event::Type::edited: {
            const bool was_paused = is_paused_;
            *this = AuctionDocument(event, lot_);
            is_paused_ = was_paused;
            break;
        }
        case Event::Type::corrected: correct(event); break;
        case Event::Type::live: replace_rule_state(event); break;
        case Event::Type::paused: is_paused_ = true; break;
        case Event::Type::bid:
        case Event::Type::retracted: add_bid(event); break;
        case Event::Type::extended:
            move_end(event.closing_time_us);
            if (has_rules() && !event.rules.empty()) rules_->rules = event.rules;
            break;
        case Event::Type::closed:
        case Event::Type::ended: take_result(event); [[fallthrough]];
        case Event::Type::opened:
            status_ = event.status;
            status_since_us_ = event.time_us;
            is_paused_ = false;
            break;
        case Event::Type::settled: settlement_ = event.settlement; take_result(event);
    }
}

void AuctionDocument::add_bid(const Event& event) {
    bids_.push_back(
        {event.bidder, event.amount, event.time_us, event.automatic, event.retracted_by});
    note_bid(current().bid_count, event);
}

void AuctionDocument::note_bid(std::uint32_t bid_count, const Event& bid) {
    if (!has_rules()) return;
    if (!bid.rule_state.empty()) rules_->is_called = bid.is_called();
    const bool has_end = bid.closing_time_us != 0;
    rules_->history.note(bid_count, bid.rule_state,
                         has_end ? bid.closing_time_us - moved_by_us_ : 0);
}

const std::string* AuctionDocument::stored_rule_state(std::uint32_t bid_count) const {
    const auto& corrected = rules_->corrected;
    if (corrected && corrected->first == bid_count) return &corrected->second;
    return rules_->history.is_last(bid_count) ? &rules_->history.last().members : nullptr;
}

std::string AuctionDocument::rule_state(std::uint32_t bid_count) const {
    if (const std::string* const stored = stored_rule_state(bid_count)) return *stored;
    return rules_->history.after(bid_count).members;
}

std::int64_t AuctionDocument::closing_time_us(Version version) const {
    const bool closed_early = public_status(version.status) == AuctionStatus::closed;
    if (closed_early && status_since_us_ > 0) return status_since_us_;
    const std::int64_t by_bids_us =
        has_rules() ? rules_->history.closing_time_after(version.bid_count) : 0;
    const std::int64_t planned_us = by_bids_us != 0 ? by_bids_us : closing_time_us_;
    return planned_us == 0 ? 0 : planned_us + moved_by_us_;
}

void AuctionDocument::append_rules(std::string& out, Version version) const {
    const bool is_scheduled = version.status == AuctionStatus::scheduled;
    out += R"(,"state":")"sv;
    const bool is_paused = is_paused_ && version.status == AuctionStatus::open;
    out += is_scheduled ? "SCHEDULED" : is_paused ? "PAUSED" : to_string(version.status);
    out += "\","sv;
    out += rules_->rules;
    const std::string* const stored =
        is_over(version.status) ? &rules_->result : stored_rule_state(version.bid_count);
    const std::string rebuilt = stored == nullptr ? rule_state(version.bid_count) : std::string();
    const std::string& now = stored == nullptr ? rebuilt : *stored;
    if (now.empty()) return;
    out += ',';
    out += now;
}

Money AuctionDocument::price(std::uint32_t bid_count) const {
    assert(bid_count <= bids_.size());
    if (bid_count == 0) return starting_bid_;
    return bids_.view(bid_count - 1).amount;
}

std::string_view AuctionDocument::highest_bidder(std::uint32_t bid_count) const {
    assert(bid_count <= bids_.size());
    return bid_count == 0 ? ""sv : bids_.view(bid_count - 1).bidder;
}

std::string AuctionDocument::highest_bidder_json(std::uint32_t bid_count) const {
    std::string json;
    append_json_string(json, highest_bidder(bid_count));
    return json;
}

void AuctionDocument::render_bids(std::uint32_t bid_count) const {
    for (std::size_t number = bid_ends_.size(); number < bid_count; ++number) {
        append_listed_bid(bids_text_.next_record(), number, bids_.view(number));
        bid_ends_.push_back(bids_text_.end());
    }
}

void AuctionDocument::append_json(std::string& out, Version version, bool without_bids) const {
    out.reserve(out.size() + size_bytes(version, without_bids));
    append_until_bids(out, version, without_bids);
    if (!without_bids) {
        render_bids(version.bid_count);
        if (version.bid_count > 0) bids_text_.append_to(out, bid_ends_[version.bid_count - 1]);
        out += ']';
    }
    out += '}';
}

void AuctionDocument::append_bid(std::string& out, std::uint32_t number) const {
    // The text of a bid is five times its other memory, so one long read must not keep all of it.
    if (number >= std::max(bid_ends_.size(), limits::quickly_rendered_bids)) {
        return append_listed_bid(out, number, bids_.view(number));
    }
    render_bids(number + 1);
    const AppendText::Place before = number == 0 ? AppendText::Place() : bid_ends_[number - 1];
    out += bids_text_.between(bids_text_.advance(before, 0), bid_ends_[number]);
}

void AuctionDocument::append_until_bids(std::string& out, Version version,
                                        bool without_bids) const {
    const Overruling* const result = is_over(version.status) ? overruling_.get() : nullptr;
    out += head_;
    out += R"(,"current_bid":)"sv;
    append_json_money(out, result != nullptr ? result->price : price(version.bid_count));
    out += R"(,"highest_bidder":)"sv;
    if (result != nullptr) {
        out += result->winner_json;
    } else {
        append_json_string(out, highest_bidder(version.bid_count));
    }
    out += R"(,"duration_seconds":)"sv;
    append_number(out, duration_seconds_);
    out += R"(,"status":")"sv;
    out += to_string(version.status);
    out += R"(","status_reason":")"sv;
    out += reason_of(version.status);
    out += R"(","closing_time":)"sv;
    append_json_seconds(out, closing_time_us(version));
    if (rules_ != nullptr) {
        append_rules(out, version);
    } else if (result != nullptr && result->winner_json == R"("")") {
        out += R"(,"outcome":"UNSOLD")"sv;
    } else if (result != nullptr) {
        ((out += R"(,"outcome":"SOLD","winner":)"sv) += result->winner_json) += R"(,"price":)"sv;
        append_json_money(out, result->price);
    }
    if (version.status == AuctionStatus::cancelled) out += R"(,"cancelled":true)"sv;
    if (!settlement_.empty() && is_over(version.status)) {
        ((out += R"(,"settlement":{)") += settlement_) += '}';
    }
    if (without_bids) {
        if (lot_ != 0) append_number(out += R"(,"lot":)"sv, lot_);
        out += R"(,"bid_count":)"sv;
        append_number(out, version.bid_count);
    } else {
        out += R"(,"bids":[)"sv;
    }
}

std::size_t AuctionDocument::size_bytes(Version version, bool without_bids) const {
    std::size_t bytes = head_.size() + tail_bytes + settlement_.size();
    if (version.bid_count > 0) bytes += bids_.back().bidder.size();
    if (rules_ != nullptr) {
        bytes +=
            rules_->rules.size() + rules_->result.size() + rules_->history.last().members.size();
    }
    if (!without_bids && version.bid_count > 0) {
        bytes += (usual_bid_bytes + bids_.name_bytes() / bids_.size()) * version.bid_count;
    }
    return bytes;
}

bool AuctionText::append_piece(const AuctionDocument& auction, std::string& out) {
    if (!begun_) auction.append_until_bids(out, version_, without_bids_);
    begun_ = true;
    const std::uint32_t bid_count = without_bids_ ? 0 : version_.bid_count;
    for (; next_bid_ < bid_count; ++next_bid_) {
        if (out.size() >= limits::response_piece_bytes) return false;
        auction.append_bid(out, next_bid_);
    }
    out += without_bids_ ? "}" : "]}";
    return true;
}

Response auction_answer(Scheduler& scheduler, std::shared_ptr<const AuctionDocument> auction,
                        AuctionDocument::Version version, bool without_bids,
                        std::string reference) {
    return response_in_pieces(
        scheduler, "application/json",
        [auction = std::move(auction), text = AuctionText(version, without_bids), begun = false,
         reference = std::move(reference)](std::string& out) mutable {
            if (!begun) out += R"({"auction":)";
            const std::size_t offset = out.size();
            const bool is_last = text.append_piece(*auction, out);
            if (!std::exchange(begun, true)) add_reference(out, offset, reference);
            if (!is_last) return Piece::more;
            out += '}';
            return Piece::last;
        });
}

// The first member is the id, which contains no comma.
void add_reference(std::string& json, std::size_t offset, std::string_view reference) {
    if (reference.empty()) return;
    std::string member = R"(,"reference":)";
    append_json_string(member, reference);
    json.insert(json.find(',', offset), member);
}

}  // namespace gavel
