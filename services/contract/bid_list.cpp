#include "services/contract/bid_list.h"

#include <string_view>
#include <utility>

#include "services/contract/limits.h"

// The encoding of a bid. It must never change, because snapshots contain it. A step is a signed
// difference (ByteWriter::step()), and a run is a group of records (DeltaRecords).
//
//     varint  the length of the bidder's name times 8, plus the flags below
//     bytes   the name
//     varint  only with the flag `retracted`: the length of `retracted_by`, and then its bytes
//     step    the time, relative to the previous bid, or to 0 at the start of a run
//     step    the units of the amount, likewise
namespace gavel {
namespace {

struct BidFlags {
    static constexpr unsigned automatic = 1;
    static constexpr unsigned retracted = 2;
    static constexpr unsigned decimal = 4;
    static constexpr unsigned bits = 3;
};

// A decoded bid whose names point into the packed bytes.
struct PackedBid {
    std::uint64_t head = 0;
    std::string_view bidder;
    std::string_view retracted_by;
    std::int64_t time_us = 0;
    std::int64_t units = 0;

    void read_next(ByteReader& in) {
        head = in.varint();
        bidder = in.raw(head >> BidFlags::bits);
        retracted_by = (head & BidFlags::retracted) != 0 ? in.raw(in.varint()) : "";
        time_us = in.step(time_us);
        units = in.step(units);
    }
    BidView view() const {
        const bool is_decimal = (head & BidFlags::decimal) != 0;
        return {bidder,
                {units, is_decimal ? Money::Notation::decimal : Money::Notation::integer},
                time_us,
                (head & BidFlags::automatic) != 0,
                retracted_by};
    }
};

BidView view_of_bid(const Bid& bid) {
    return {bid.bidder, bid.amount, bid.time_us, bid.automatic, bid.retracted_by};
}

Bid copy_of_bid(const BidView& bid) {
    return {std::string(bid.bidder), bid.amount, bid.time_us, bid.automatic,
            std::string(bid.retracted_by)};
}

BidView read_packed_bid(const DeltaRecords& records, std::size_t number) {
    PackedBid bid;
    records.read_up_to(number, [&bid](ByteReader& in) { bid.read_next(in); });
    return bid.view();
}

}  // namespace

BidList BidList::unpack(std::string bytes, std::int64_t earliest_us, std::int64_t latest_us) {
    BidList list;
    PackedBid bid;
    list.records_ = DeltaRecords(std::move(bytes), [&](ByteReader& in, std::size_t number) {
        if (DeltaRecords::begins_run(number)) bid = {};
        bid.read_next(in);
        if (bid.units <= 0 || bid.units > limits::max_money_units || bid.time_us < earliest_us ||
            bid.time_us > latest_us) {
            throw MalformedBytes("the amount or the time of a bid is out of range");
        }
        list.name_bytes_ += bid.bidder.size();
        if (!bid.retracted_by.empty()) list.end_of_retractions_ = number + 1;
    });
    if (!list.empty()) list.last_ = copy_of_bid(read_packed_bid(list.records_, list.size() - 1));
    return list;
}

void BidList::push_back(Bid bid) {
    const bool is_first = DeltaRecords::begins_run(size());
    records_.append([&](ByteWriter& out) {
        const unsigned flags =
            (bid.automatic ? BidFlags::automatic : 0U) |
            (bid.retracted_by.empty() ? 0U : BidFlags::retracted) |
            (bid.amount.notation == Money::Notation::decimal ? BidFlags::decimal : 0U);
        out.varint(bid.bidder.size() << BidFlags::bits | flags);
        out.raw(bid.bidder);
        if (!bid.retracted_by.empty()) {
            out.varint(bid.retracted_by.size());
            out.raw(bid.retracted_by);
        }
        out.step(is_first ? 0 : last_.time_us, bid.time_us);
        out.step(is_first ? 0 : last_.amount.units, bid.amount.units);
    });
    name_bytes_ += bid.bidder.size();
    if (!bid.retracted_by.empty()) end_of_retractions_ = size();
    const bool is_pair = size() > 1 && bid.time_us == last_.time_us;
    before_last_.clear();
    if (is_pair) before_last_.push_back(std::move(last_));
    last_ = std::move(bid);
}

void BidList::shrink_to_fit() {
    records_.shrink_to_fit();
    before_last_ = std::vector<Bid>();
}

Bid BidList::operator[](std::size_t number) const {
    return copy_of_bid(view(number));
}

BidView BidList::view(std::size_t number) const {
    if (number + 1 == size()) return view_of_bid(last_);
    if (number + 2 == size() && !before_last_.empty()) return view_of_bid(before_last_.front());
    return read_packed_bid(records_, number);
}

}  // namespace gavel
