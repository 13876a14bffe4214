#include "services/auction/book/auction.h"

#include <algorithm>

#include "common/base/bytes.h"

namespace gavel::auction {
namespace {

// The first note on this bid or a later one. Most callers ask for the newest bids, so this searches
// from the end in steps that double (Bentley and Yao 1976).
template <class Notes>
auto first_from(const Notes& notes, std::uint32_t bid_number) {
    const auto is_before = [](const auto& note, std::uint32_t wanted) {
        return note.bid_number < wanted;
    };
    auto end = notes.end();
    for (std::ptrdiff_t step = 1; end - notes.begin() > step; step *= 2) {
        if (is_before(*(end - step), bid_number)) {
            return std::lower_bound(end - step + 1, end, bid_number, is_before);
        }
        end -= step;
    }
    return std::lower_bound(notes.begin(), end, bid_number, is_before);
}

// The list searches this many of the last bids for a bidder's name before it stores the name again.
constexpr std::size_t compared_bidders = 4;

}  // namespace

// ---- The list of bids --------------------------------------------------------------------------

void BidList::push_back(Bid bid) {
    bids_.push_back({bid.time_us, PackedMoney(bid.amount), place_of(bid.bidder)});
    last_ = std::move(bid);
}

AppendText::Place BidList::place_of(std::string_view bidder) {
    for (std::size_t i = size(); i > 0 && size() - i < compared_bidders; --i) {
        const AppendText::Place place = bids_[i - 1].bidder;
        if (name_at(place) == bidder) return place;
    }
    std::string& text = names_.next_record();
    const AppendText::Place place = names_.end();
    ByteWriter out(std::move(text));
    out.text(bidder);
    text = out.take();
    return place;
}

std::string_view BidList::name_at(AppendText::Place place) const {
    return ByteReader(names_.rest(place)).text_view();
}

Bid BidList::operator[](std::size_t number) const {
    const Packed& bid = bids_[number];
    return {std::string(name_at(bid.bidder)), bid.amount.unpack(), bid.time_us};
}

void BidList::shrink_to_fit() {
    bids_.shrink_to_fit();
    names_.shrink_to_fit();
}

bool BidList::operator==(const BidList& other) const {
    return size() == other.size() && std::equal(begin(), end(), other.begin());
}

// ---- The state of the rules --------------------------------------------------------------------

const RuleState::Remark* RuleState::remark_on(std::uint32_t bid_number) const {
    const auto found = first_from(remarks, bid_number);
    return found != remarks.end() && found->bid_number == bid_number ? &*found : nullptr;
}

std::uint32_t RuleState::extensions_after(std::uint32_t bid_count) const {
    return static_cast<std::uint32_t>(first_from(extensions, bid_count) - extensions.begin());
}

std::int64_t RuleState::closing_time_after(std::uint32_t bid_count) const {
    const std::uint32_t count = extensions_after(bid_count);
    return count == 0 ? first_end_us : extensions[count - 1].closing_time_us;
}

// ---- Corrections -------------------------------------------------------------------------------

const std::string* Auction::retracted_by(std::uint32_t bid_number) const {
    if (rule_state) {
        const RuleState::Remark* const remark = rule_state->remark_on(bid_number);
        return remark == nullptr || remark->retracted_by.empty() ? nullptr : &remark->retracted_by;
    }
    for (const Correction& one : corrections) {
        if (one.kind == CorrectionKind::void_bid && one.bid_number == bid_number)
            return &one.bidder;
    }
    return nullptr;
}

const Correction* Auction::corrected_result() const {
    const auto found = std::find_if(corrections.rbegin(), corrections.rend(),
                                    [](const Correction& one) { return one.replaces_result(); });
    return found == corrections.rend() ? nullptr : &*found;
}

bool Auction::has_voided_bids() const {
    return std::any_of(corrections.begin(), corrections.end(),
                       [](const Correction& one) { return one.kind == CorrectionKind::void_bid; });
}

}  // namespace gavel::auction
