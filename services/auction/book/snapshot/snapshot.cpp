#include <algorithm>
#include <set>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/format/encoding.h"
#include "services/auction/book/format/guest_fields.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/snapshot/card_table_fields.h"

// The whole book as bytes (codec.h): AuctionBook::serialize() and deserialize().
namespace gavel::auction {
namespace {

// The version of the rules when each layout was the newest one, for layouts that do not store it.
constexpr std::uint8_t rules_of_layouts[] = {0, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7, 8};

// The first byte of the snapshot of a book that has applied commands of this version.
std::uint8_t layout_for(std::uint8_t rules_version) {
    if (rules_version >= first_common_version) return rules_version;
    if (rules_version >= Command::rules_with_short_journals) return Layout::with_short_journals;
    if (rules_version >= Command::rules_with_archive) return Layout::with_archive;
    if (rules_version >= Command::rules_with_settlements) return Layout::with_settlements;
    return rules_version >= Command::rules_with_edits ? Layout::with_edits
                                                      : Layout::with_rules_version;
}

// An auction must fit its rules, or the lack of them.
void check_rules(const Auction& auction) {
    const auto require = [](bool holds, const char* otherwise) {
        if (!holds) throw MalformedBytes(otherwise);
    };
    const auto& state = auction.rule_state;
    if (state == nullptr) {
        require(
            auction.status <= AuctionStatus::ended || auction.status == AuctionStatus::cancelled,
            "a plain auction has a status that needs rules");
        return;
    }
    const auto bid_count = static_cast<std::uint32_t>(auction.bids.size());
    const auto exists = [&](const auto& notes) {
        return notes.empty() || notes.back().bid_number < bid_count;
    };
    require(exists(state->extensions) && exists(state->withdrawals),
            "the rule state of an auction names a bid that does not exist");
    require(!state->rules.dutch || state->rules.dutch->floor <= auction.starting_bid,
            "a falling price begins below its floor");
    require(state->closing_time_after(bid_count) == auction.closing_time_us,
            "the end of an auction is not that of its last extension");
    if (state->rules.format != Format::english || is_over(auction.status)) return;
    const Lead lead = public_lead(auction, bid_count);
    require(lead.bidder.empty() ? lead.price == auction.starting_bid : lead.price <= state->maximum,
            "the price of an auction does not fit its leader");
}

// Before format 19 each bid has its fields, and the rule state a remark for each that has more.
struct UnpackedBids {
    struct Item {
        Bid bid;
        friend void fields(Is<Item> auto& item, auto& codec) {
            codec(item.bid.bidder, item.bid.amount, item.bid.time_us);
        }
    };
    struct Remark {
        std::uint32_t bid_number = 0;
        bool automatic = false;
        std::string retracted_by;
        friend void fields(Is<Remark> auto& remark, auto& codec) {
            codec(remark.bid_number, remark.automatic, remark.retracted_by);
        }
    };

    void write_bids(const BidList& list, Encoder& out) {
        std::uint32_t number = 0;
        out.list(list, [&](const Bid& bid) {
            out(bid.bidder, bid.amount, bid.time_us);
            if (bid.automatic || !bid.retracted_by.empty()) {
                remarks.push_back({number, bid.automatic, bid.retracted_by});
            }
            ++number;
        });
    }
    BidList pack(const Decoder& in) {
        BidList list;
        auto remark = remarks.begin();
        for (auto& [bid] : items) {
            in.require(bid.time_us >= 0 && bid.time_us <= limits::max_opens_at_us,
                       "a bid has an impossible time");
            if (remark != remarks.end() && remark->bid_number == list.size()) {
                bid.automatic = remark->automatic;
                bid.retracted_by = std::move(remark->retracted_by);
                in.require(bid.automatic || !bid.retracted_by.empty(), "a remark is empty");
                ++remark;
            }
            list.push_back(std::move(bid));
        }
        in.require(remark == remarks.end(), "the remarks of an auction do not fit its bids");
        return list;
    }

    std::vector<Item> items;
    std::vector<Remark> remarks;
};

}  // namespace

void fields(Is<RuleState::Extension> auto& extension, auto& codec) {
    codec(extension.bid_number, extension.closing_time_us);
    require_time(extension.closing_time_us, codec);
}

void fields(Is<RuleState::Withdrawal> auto& withdrawal, auto& codec) {
    codec(withdrawal.bidder, withdrawal.maximum, withdrawal.bid_number);
}

void fields(Is<Offer> auto& offer, auto& codec) {
    codec(offer.bidder, offer.amount, offer.is_maximum, offer.time_us);
    codec.numbered(field<1, 19>(offer.is_idle));
    require_time(offer.time_us, codec);
}

void fields(Is<SealedBid> auto& bid, auto& codec) {
    codec(bid.bidder, bid.amount, bid.time_us);
    require_time(bid.time_us, codec);
}

// Secrets are not encrypted: a snapshot is a file of the auction service.
template <class Codec>
void rule_state_fields(Is<RuleState> auto& state, auto& remarks, Codec& codec) {
    const auto rises = [](const auto& notes) {
        return std::adjacent_find(notes.begin(), notes.end(), [](const auto& a, const auto& b) {
                   return a.bid_number >= b.bid_number;
               }) == notes.end();
    };
    bool has_maximum = state.maximum.units != 0;
    codec(state.rules, state.opened_us, state.first_end_us);
    if (codec.version < Command::rules_with_packing) codec(remarks);
    codec(state.extensions, has_maximum);
    if (has_maximum) codec(state.maximum);
    codec(state.offers, state.sealed);
    if (state.rules.is_live) codec(state.live);
    codec.numbered(field<1, 22>(state.withdrawals), field<2, 36>(state.price_before_raise));
    codec.require(state.rules.is_live == static_cast<bool>(state.live), "a live lot has no stage");
    require_time(state.opened_us, codec);
    require_time(state.first_end_us, codec);
    codec.require(rises(state.extensions),
                  "the rule state of an auction is not in the order of its bids");
    if constexpr (Codec::reads) {
        for (const auto& bid : state.sealed) {
            codec.require(state.sealed_of.emplace(bid.bidder, state.sealed_of.size()).second,
                          "a bidder has two sealed bids");
        }
    }
}

template <class Codec>
void bids_and_rule_state(Is<Auction> auto& auction, Codec& codec) {
    const bool is_packed = codec.version >= Command::rules_with_packing;
    UnpackedBids unpacked;
    if constexpr (Codec::reads) {
        if (is_packed) {
            auction.bids = BidList::unpack(codec.text(), 0, limits::max_opens_at_us);
        } else {
            codec(unpacked.items);
        }
    } else if (is_packed) {
        codec(auction.bids.packed());
    } else {
        unpacked.write_bids(auction.bids, codec);
    }
    bool has_rules = auction.rule_state != nullptr;
    if (codec.version >= Layout::with_rules) codec(has_rules);
    if constexpr (Codec::reads) {
        if (has_rules) auction.rule_state = RuleState();
    }
    if (has_rules) rule_state_fields(*auction.rule_state, unpacked.remarks, codec);
    if constexpr (Codec::reads) {
        if (!is_packed) auction.bids = unpacked.pack(codec);
        if (is_over(auction.status)) auction.bids.shrink_to_fit();
    }
}

template <class Codec>
void journal_fields(Is<Auction> auto& auction, Codec& codec) {
    auto& journal = auction.journal;
    codec(journal.acts);
    if (!journal.is_kept()) return;
    codec(journal.head, journal.seed);
    const bool is_short = codec.version >= Layout::with_short_journals;
    if constexpr (Codec::reads) {
        if (is_short) {
            codec(journal.records);
            check_journal(auction);
        } else {
            take_whole_records(auction, codec.text_view());
        }
    } else if (is_short) {
        codec(journal.records);
    } else {
        codec.text(whole_records(auction));
    }
}

void fields(Is<Journal::Restore> auto& restore, auto& codec) {
    codec(restore.act, restore.generation);
}

void fields(Is<Edits> auto& edits, auto& codec) {
    codec(edits.count, edits.last_us, edits.lines);
    codec.numbered(field<1, 19>(edits.first_reserve));
    codec.require(edits.count > 0 || codec.version >= Command::rules_with_sales,
                  "an auction has no edits, but lines of them");
}

void fields(Is<Correction> auto& one, auto& codec) {
    codec(one.kind, one.reason, one.by, one.time_us);
    codec.numbered(field<1, 19>(one.bidder),       //
                   field<2, 19>(one.all),          //
                   field<3, 19>(one.bid_number),   //
                   field<4, 19>(one.price),        //
                   field<5, 19>(one.affected),     //
                   field<6, 19>(one.name),         //
                   field<7, 19>(one.description),  //
                   field<8, 19>(one.category),     //
                   field<9, 19>(one.images),       //
                   field<10, 19>(one.moves_end),   //
                   field<11, 19>(one.changes_reserve));
    require_correction(one.kind, one.reason, one.price.has_value(), codec);
    require_time(one.time_us, codec);
}

void fields(Is<SalePlace> auto& place, auto& codec) {
    codec(place.sale_id, place.lot_number);
    codec.numbered(field<1, 19>(place.has_own_end),   //
                   field<2, 19>(place.paused_us),     //
                   field<3, 19>(place.is_discarded),  //
                   field<4, 28>(place.is_copy),       //
                   field<5, 28>(place.reserve_of_original));
    require_time(place.paused_us, codec);
}

void fields(Is<Sale::Lot> auto& lot, auto& codec) {
    codec(lot.number, lot.id, lot.is_skipped);
}

void fields(Is<Sale::ArchivedLedger> auto& archived, auto& codec) {
    codec(archived.left_at, archived.size_bytes, archived.accounts, archived.recalled);
    codec.numbered(field<1, 35>(archived.raised));
    codec.require(archived.recalled.size() < archived.size_bytes, "a recall exceeds its ledger");
}

void fields(Is<Sale> auto& sale, auto& codec) {
    codec(sale.id, sale.details, sale.state, sale.lots);
    codec.numbered(field<1, 19>(sale.paused_us),           //
                   field<2, 19>(sale.accepted),            //
                   field<3, 19>(sale.archived_units),      //
                   field<4, 19>(sale.archived_with_bids),  //
                   field<5, 19>(sale.ledger),              //
                   field<6, 20>(sale.burst.ends_at_us),    //
                   field<7, 20>(sale.burst.displaced),     //
                   field<8, 20>(sale.burst.has_old_ends),  //
                   field<9, 21>(sale.resting_since_us),    //
                   field<10, 21>(sale.archived_ledger),    //
                   field<11, 21>(sale.on_block),           //
                   field<12, 21>(sale.items),              //
                   field<13, 21>(sale.last_item),          //
                   field<14, 23>(sale.guests),             //
                   field<15, 25>(sale.card_consents),      //
                   field<20, 33>(sale.ticket_holders));
    require_time(sale.burst.ends_at_us, codec);
    codec.require(sale.state <= SaleState::closed, "a sale has an unknown state");
    require_time(sale.paused_us, codec);
}

void fields(Is<LotOffer> auto& offer, auto& codec) {
    codec(offer.bidder, offer.price, offer.made_us, offer.seconds, offer.answer);
    require_time(offer.made_us, codec);
    require_lot_offer_time(offer.seconds, codec);
    codec.require(offer.answer <= LotOffer::Answer::declined,
                  "an offer of a lot has an unknown answer");
}

void fields(Is<Settlement> auto& settlement, auto& codec) {
    codec(settlement.ended_us, settlement.paid_us, settlement.collected_us, settlement.offers);
    codec.numbered(field<1, 19>(settlement.overruled_offers),   //
                   field<2, 36>(settlement.has_private_marks),  //
                   field<3, 36>(settlement.relisted_as));
    codec.require(settlement.overruled_offers <= settlement.offers.size(),
                  "a correction has overruled an offer that does not exist");
    require_time(settlement.paid_us, codec);
    require_time(settlement.collected_us, codec);
}

void fields(Is<Auction> auto& auction, auto& codec) {
    codec(auction.id, auction.name, auction.description, auction.starting_bid,
          auction.duration_seconds, auction.closing_time_us, auction.status);
    codec.require(auction.status <= AuctionStatus::cancelled, "an auction has an unknown status");
    bids_and_rule_state(auction, codec);
    if (codec.version >= Layout::with_journals) journal_fields(auction, codec);
    if (codec.version >= Layout::with_changes) codec(auction.changed_index);
    if (codec.version >= Layout::with_clock) codec(auction.ahead_us);
    if (codec.version >= Layout::with_edits) {
        codec(auction.details, auction.edits, auction.has_exact_end);
    }
    if (codec.version >= Layout::with_settlements) codec(auction.settlement);
    if (codec.version >= Layout::with_archive) {
        codec(auction.number, auction.resting_since_us);
        codec.require(auction.number > 0, "an auction has no number");
        require_time(auction.resting_since_us, codec);
    }
    codec.numbered(field<1, 18>(auction.needs_account),       //
                   field<2, 19>(auction.corrections),         //
                   field<3, 19>(auction.place),               //
                   field<4, 26>(auction.journal.timed_from),  //
                   field<5, 26>(auction.journal.restores),    //
                   field<6, 36>(auction.relists));
    codec.require(!auction.place || auction.rule_state, "a lot of a sale has no rules");
    codec.require(!auction.settlement || is_over(auction.status),
                  "an auction has a settlement before its end");
    require_clock_offset(auction.ahead_us, codec);
}

void write_auction_to(Encoder& out, const Auction& auction) {
    out(auction);
}

std::string AuctionBook::write_auction(const Auction& auction) const {
    Encoder out(layout_for(rules_version_));
    out(out.version, auction);
    return out.take();
}

Auction read_auction(std::string_view state) {
    Decoder in(state);
    in.version = in.u8();
    in.require(in.version >= Layout::with_archive && in.version <= format_version,
               "an auction has an unknown layout");
    auto auction = in.next<Auction>();
    in.expect_end();
    check_rules(auction);
    return auction;
}

std::string AuctionBook::write_ledger(const Ledger& ledger) const {
    Encoder out(rules_version_);
    out(out.version, ledger);
    return out.take();
}

Ledger read_ledger(std::string_view state) {
    Decoder in(state);
    in.version = in.u8();
    in.require(in.version >= Command::rules_with_stored_ledgers && in.version <= format_version,
               "a ledger has an unknown layout");
    auto ledger = in.next<Ledger>();
    in.expect_end();
    return ledger;
}

HeadsOfDay read_heads(std::string_view state) {
    Decoder in(state);
    in.version = in.u8();
    in.require(in.version == Layout::with_archive, "the heads of a day have an unknown layout");
    auto day = in.next<HeadsOfDay>();
    in.expect_end();
    return day;
}

namespace {

// A string that grows step by step would take up to three times the memory of the snapshot.
std::size_t usual_bytes(const std::vector<std::unique_ptr<const Auction>>& auctions) {
    constexpr std::size_t auction_bytes = 512;
    std::size_t bytes = 0;
    for (const auto& auction : auctions) {
        bytes += auction_bytes + auction->bids.packed().size() + auction->journal.records.size();
    }
    return bytes;
}

}  // namespace

void AuctionBook::numbered_fields(auto& book, auto& codec) {
    codec.numbered(field<1, 18>(book.messages_),       //
                   field<2, 18>(book.generations_),    //
                   field<3, 19>(book.sales_),          //
                   field<4, 19>(book.billing_),        //
                   field<5, 19>(book.outcomes_.keys),  //
                   field<6, 26>(book.receipt_keys_),   //
                   field<7, 29>(book.restore_),        //
                   field<8, 36>(book.outage_));
}

// Nodes of the previous version must read the snapshot as long as they can read the log.
std::string AuctionBook::serialize() const {
    Encoder out(layout_for(rules_version_));
    out.reserve(usual_bytes(auctions()));
    write_before_auctions(out);
    for (const auto& auction : auctions()) out(*auction);
    write_after_auctions(out);
    return out.take();
}

// All but the auctions is written at once.
void AuctionBook::begin_snapshot() {
    Encoder before(layout_for(rules_version_));
    Encoder after(before.version);
    before.keeps_pieces = after.keeps_pieces = true;
    write_before_auctions(before);
    write_after_auctions(after);
    auctions_.begin_snapshot(std::move(before), after.take_pieces());
}

void AuctionBook::write_before_auctions(Encoder& out) const {
    out(out.version, last_index_, time_us_, last_id_, rules_version_,
        static_cast<std::uint32_t>(auctions().size()));
}

void AuctionBook::write_after_auctions(Encoder& out) const {
    outcomes_.older_keys.write(out);
    out(outcomes_.sessions);
    transactions_.write(out);
    daily_heads_.write(out);
    out(clock_, settings_);
    accounts_.write(out);
    if (out.version >= Layout::with_edits) out(removed_images_);
    if (out.version >= Layout::with_archive) auctions_.write_archived(out);
    numbered_fields(*this, out);
}

AuctionBook AuctionBook::deserialize(std::string_view bytes) {
    Decoder in(bytes);
    in.version = in.u8();
    in.require(in.version >= Layout::first && in.version <= format_version,
               "a snapshot has an unknown layout");
    AuctionBook book;
    in(book.last_index_, book.time_us_);
    if (in.version >= Layout::with_transactions) in(book.last_id_);
    if (in.version >= Layout::with_rules_version) {
        in(book.rules_version_);
        in.require(in.version == layout_for(book.rules_version_),
                   "the layout of a snapshot does not fit its version of the rules");
    } else {
        const bool tracks_changes = in.version >= Layout::with_changes && in.flag();
        book.rules_version_ = rules_of_layouts[in.version];
        if (!tracks_changes) {
            book.rules_version_ = std::min(book.rules_version_, Command::rules_with_receipts);
        }
    }
    for (auto items_left = in.count(1); items_left > 0; --items_left) {
        auto auction = std::make_unique<Auction>(in.next<Auction>());
        check_rules(*auction);
        if (in.version < Layout::with_transactions) {
            book.last_id_ = std::max(book.last_id_, auction->id);
        }
        in.require(auction->id <= book.last_id_ && book.find(auction->id) == nullptr,
                   "the id of an auction was not assigned, or is another auction's");
        const std::uint64_t last = book.auctions().empty() ? 0 : book.auctions().back()->number;
        in.require(auction->number == 0 || auction->number > last,
                   "the auctions are not in order of creation");
        book.insert(std::move(auction));
    }
    book.outcomes_.older_keys.read(in);
    if (in.version >= Layout::with_sessions) in(book.outcomes_.sessions);
    if (in.version >= Layout::with_transactions) {
        book.transactions_.read(in, book.time_us_);
        book.lock_prepared(in);
    }
    if (in.version >= Layout::with_daily_heads) {
        book.daily_heads_.read(in, book.auctions());
    } else {
        book.daily_heads_.compute(book.auctions(), book.time_us_);
    }
    if (in.version >= Layout::with_clock) in(book.clock_);
    if (in.version >= Layout::with_settings) in(book.settings_);
    if (in.version >= Layout::with_accounts) book.accounts_.read(in);
    if (in.version >= Layout::with_edits) in(book.removed_images_);
    if (in.version >= Layout::with_archive) book.auctions_.read_archived(in);
    numbered_fields(book, in);
    book.sales_.watch_all();
    in.expect_end();
    return book;
}

// The prepared transactions must fit the auctions.
void AuctionBook::lock_prepared(const Decoder& in) {
    std::set<AuctionId> reserved;
    for (const auto& transaction : transactions_.prepared()) {
        const auto& entry = *transactions_.find(transaction);
        const AuctionId id = entry.vote.auction_id;
        const Auction* auction = find(id);
        const auto& action = std::get<PrepareTransaction>(entry.prepare->action).action;
        const auto* close = std::get_if<CloseAuction>(&action);
        const bool fits =
            close != nullptr
                ? auction != nullptr && close->auction_id == id && !is_over(auction->status)
                : auction == nullptr && id <= last_id_ && reserved.insert(id).second;
        in.require(fits, "a prepared transaction does not fit the auctions");
        if (close != nullptr) auctions_.unwatch(*auction);
    }
}

}  // namespace gavel::auction
