#include <algorithm>
#include <array>
#include <bit>

#include "common/base/bytes.h"
#include "services/auction/book/action_traits.h"
#include "services/auction/book/journal/journal.h"

// Encodes the acts of a journal as the bytes of Journal::records, which is stored in snapshots.
namespace gavel::auction {
namespace {

// Of an edit, only the secret reserve is encoded, because its other values are in its stored line.
// Each action is encoded with a fixed version, so that equal books produce equal bytes, whichever
// release wrote them.
std::string record_of_action(const JournalAct& act) {
    Command command{.action = *act.action};
    if (auto* const edit = std::get_if<EditAuction>(&command.action)) {
        *edit = {.auction_id = edit->auction_id, .reserve = edit->reserve};
    }
    command.rules_version =
        std::max(Command::rules_with_receipts, first_rules_version(command.action));
    if (!act.entered_by.empty()) command.caller = act.entered_by;
    return encode(command);
}

// Writes all fields of the act. Snapshots before Layout::with_short_journals store every act in
// this form.
void write_whole(ByteWriter& out, const JournalAct& act) {
    constexpr std::size_t head_bytes = 25;
    const std::string record = act.action ? record_of_action(act) : "";
    out.reserve(out.bytes().size() + head_bytes + record.size());
    out.u64(act.index);
    out.i64(act.time_us);
    out.u32(act.bid_count);
    out.u8(static_cast<std::uint8_t>(act.status));
    out.text(record);
}

bool is_possible_time(std::int64_t time_us) {
    return time_us >= 0 && time_us <= limits::max_opens_at_us;
}

JournalAct read_whole(ByteReader& in, const Auction& auction) {
    JournalAct act;
    act.index = in.u64();
    act.time_us = in.i64();
    act.bid_count = in.u32();
    const auto status = in.u8();
    if (!is_possible_time(act.time_us) || act.bid_count > auction.bids.size() ||
        status > static_cast<std::uint8_t>(AuctionStatus::cancelled)) {
        throw MalformedBytes("an act does not fit its auction");
    }
    act.status = static_cast<AuctionStatus>(status);
    const auto record = in.text_view();
    if (record.empty()) return act;
    Command command = decode(record);
    if (!traits_of(command.action).is_act()) {
        throw MalformedBytes("a journal has an act of an unknown kind");
    }
    act.action = std::move(command.action);
    act.entered_by = std::move(command.caller).value_or("");
    return act;
}

// Reconstructs an act whose only effect was to add the bid with this number.
JournalAct act_of_bid(const Auction& auction, std::uint32_t bid_number, std::uint64_t index) {
    if (bid_number >= auction.bids.size()) throw MalformedBytes("an act has no bid");
    Bid bid = auction.bids[bid_number];
    if (!is_possible_time(bid.time_us)) throw MalformedBytes("a bid has an impossible time");
    return {index, bid.time_us, bid_number + 1, AuctionStatus::open,
            PlaceBid{auction.id, std::move(bid.bidder), bid.amount}};
}

// True if act_of_bid() can reconstruct `act`, which is the auction's next act.
bool follows_from_bid(const Auction& auction, const JournalAct& act) {
    const auto* const placed = act.action ? std::get_if<PlaceBid>(&*act.action) : nullptr;
    const bool is_plain = placed != nullptr && !placed->is_maximum && act.entered_by.empty() &&
                          act.status == AuctionStatus::open &&
                          act.bid_count == auction.journal.last_bid_count + 1;
    if (!is_plain) return false;
    const BidView bid = auction.bids.view(act.bid_count - 1);
    return bid.bidder == placed->bidder && bid.amount == placed->amount &&
           bid.time_us == act.time_us && bid.amount.notation == placed->amount.notation;
}

// The encoding, from format 19 on, of a PlaceBid that leaves the auction open and for which
// follows_from_bid() is false. It consists of a byte with the bits below; the index, the amount in
// units and the length of the bidder's name, as varints; and the name. The act's time is that of
// the last bid that it added. If it added none, the time follows as a varint.
struct ShortOffer {
    static constexpr unsigned mark = 0x10;
    static constexpr unsigned added_bids = 0x03;
    static constexpr unsigned maximum = 0x04;
    static constexpr unsigned decimal = 0x08;

    static bool begins(std::uint8_t head) { return (head & 0xf0U) == mark; }

    static bool write(ByteWriter& out, const Auction& auction, const JournalAct& act) {
        const auto* const placed = act.action ? std::get_if<PlaceBid>(&*act.action) : nullptr;
        const std::uint32_t added = act.bid_count - auction.journal.last_bid_count;
        const bool fits =
            placed != nullptr && act.entered_by.empty() && act.status == AuctionStatus::open &&
            added <= added_bids &&
            (added == 0 || auction.bids.view(act.bid_count - 1).time_us == act.time_us);
        if (!fits) return false;
        const bool is_decimal = placed->amount.notation == Money::Notation::decimal;
        out.u8(static_cast<std::uint8_t>(mark | added | (placed->is_maximum ? maximum : 0U) |
                                         (is_decimal ? decimal : 0U)));
        out.varint(act.index);
        out.varint(static_cast<std::uint64_t>(placed->amount.units));
        out.varint(placed->bidder.size());
        out.raw(placed->bidder);
        if (added == 0) out.varint(static_cast<std::uint64_t>(act.time_us));
        return true;
    }

    // `bids_before` is the number of bids before the act.
    ShortOffer(std::uint8_t first_byte, ByteReader& in, const Auction& auction,
               std::uint32_t bids_before)
        : head(first_byte),
          bid_count(bids_before + (head & added_bids)),
          index(in.varint()),
          units(static_cast<std::int64_t>(in.varint())),
          bidder(in.raw(in.varint())),
          time_us(bid_count == bids_before ? static_cast<std::int64_t>(in.varint()) : 0) {
        if (bid_count > auction.bids.size() || units <= 0 || units > limits::max_money_units ||
            !is_possible_time(time_us) || bidder.size() > limits::max_bidder_bytes) {
            throw MalformedBytes("an act does not fit its auction");
        }
    }

    JournalAct act(const Auction& auction) const {
        const Money amount{
            units, (head & decimal) != 0 ? Money::Notation::decimal : Money::Notation::integer};
        return {index,
                (head & added_bids) == 0 ? time_us : auction.bids.view(bid_count - 1).time_us,
                bid_count, AuctionStatus::open,
                PlaceBid{auction.id, std::string(bidder), amount, (head & maximum) != 0}};
    }

    std::uint8_t head;
    std::uint32_t bid_count;
    std::uint64_t index;
    std::int64_t units;
    std::string_view bidder;
    std::int64_t time_us;
};

void note_last(Journal& journal, const JournalAct& act) {
    journal.last_bid_count = act.bid_count;
    journal.last_index = act.index;
    journal.last_us = act.time_us;
}

}  // namespace

// Appends the act in one of three forms, which the first byte distinguishes:
// - 1 to 8: a plain bid, as most acts are. Only its index follows, in that many bytes.
// - ShortOffer::mark with flags: a ShortOffer.
// - 0: the whole act follows.
void add_record(Auction& auction, const JournalAct& act, std::uint8_t rules_version) {
    Journal& journal = auction.journal;
    std::string& records = journal.records.next_record();
    ByteWriter out(std::move(records));
    if (follows_from_bid(auction, act)) {
        const auto bytes = std::bit_cast<std::array<char, sizeof act.index>>(act.index);
        const auto size = static_cast<std::size_t>(std::bit_width(act.index | 1) + 7) / 8;
        out.u8(static_cast<std::uint8_t>(size));
        out.raw({bytes.data(), size});
    } else if (rules_version < Command::rules_with_packing ||
               !ShortOffer::write(out, auction, act)) {
        out.u8(0);
        write_whole(out, act);
    }
    records = out.take();
    note_last(journal, act);
}

JournalAct read_act(const Auction& auction, JournalPlace& place) {
    const AppendText& records = auction.journal.records;
    const std::string_view rest = records.rest(records.place_after(place.bytes));
    ByteReader in(rest);
    JournalAct act;
    if (const std::uint8_t size = in.u8(); size == 0) {
        act = read_whole(in, auction);
    } else if (ShortOffer::begins(size)) {
        act = ShortOffer(size, in, auction, place.bid_count).act(auction);
    } else {
        std::array<char, sizeof act.index> index{};
        if (size > index.size()) throw MalformedBytes("an act has an index that is too long");
        in.raw(size).copy(index.data(), size);
        act = act_of_bid(auction, place.bid_count, std::bit_cast<std::uint64_t>(index));
    }
    ++place.n;
    place.bid_count = act.bid_count;
    place.bytes += rest.size() - in.bytes_left();
    return act;
}

std::string whole_records(const Auction& auction) {
    ByteWriter out;
    for (JournalPlace place; place.n < auction.journal.acts;) {
        write_whole(out, read_act(auction, place));
    }
    return out.take();
}

void take_whole_records(Auction& auction, std::string_view records) {
    auction.journal.records = {};
    ByteReader in(records);
    for (std::uint32_t n = 0; n < auction.journal.acts; ++n) {
        add_record(auction, read_whole(in, auction), Command::rules_with_short_journals);
    }
    in.expect_end();
}

// Millions of acts are checked at startup, so this does not construct a JournalAct for each bid.
// The times of these acts need no check here, since they are the times of the bids.
void check_journal(Auction& auction) {
    Journal& journal = auction.journal;
    ByteReader in(journal.records.rest({}));  // a journal read from a snapshot is one piece
    JournalPlace place;
    for (; place.n + 1 < journal.acts; ++place.n) {
        if (const std::uint8_t head = in.u8(); head == 0) {
            place.bid_count = read_whole(in, auction).bid_count;
        } else if (ShortOffer::begins(head)) {
            place.bid_count = ShortOffer(head, in, auction, place.bid_count).bid_count;
        } else if (head > sizeof(JournalAct::index) || ++place.bid_count > auction.bids.size()) {
            throw MalformedBytes("an act has no bid, or an index that is too long");
        } else {
            in.raw(head);
        }
    }
    place.bytes = journal.records.size() - in.bytes_left();
    note_last(journal, read_act(auction, place));
    if (place.bytes != journal.records.size()) throw MalformedBytes("bytes are left over");
}

}  // namespace gavel::auction
