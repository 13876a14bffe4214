#include "services/auction/proofs/proof.h"

#include <algorithm>
#include <utility>

#include "common/base/json_writer.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// Nothing if the auction's secrets stay closed: until it is over, and for ever if it was cancelled.
std::optional<ReachedAmounts> reached_amounts(const Auction& auction) {
    const bool is_decided = is_over(auction.status) && auction.status != AuctionStatus::cancelled;
    if (auction.rule_state == nullptr || !is_decided) return std::nullopt;
    return ReachedAmounts(auction);
}

Offer offer_of(const JournalAct& act, std::size_t number) {
    if (const auto* bid = std::get_if<PlaceBid>(&*act.action)) {
        return {bid->bidder, bid->amount, bid->is_maximum};
    }
    return std::get<PlaceBids>(*act.action).offers.at(number);
}

// An amount is public after the end if the price reached it while it stood, and so is each sealed
// bid except the winner's in a Vickrey auction. So are the bidders. The list had `bid_count` bids
// before the act.
bool is_public(const Secret& secret, const JournalAct& act, const Auction& auction,
               const ReachedAmounts& reached, std::uint32_t bid_count) {
    if (secret.field != maximum_field && secret.field != amount_field) return true;
    const Offer offer = offer_of(act, secret.offer);
    const AuctionRules& rules = auction.rule_state->rules;
    if (!rules.is_sealed()) return reached.contains(auction, offer, bid_count);
    const AuctionResult result = result_of(auction);
    return rules.format == Format::sealed_first_price || offer.bidder != result.winner ||
           offer.amount <= result.price;
}

bool misses_reserve(const Auction& auction) {
    const AuctionRules& rules = auction.rules_or_plain();
    return !reserve_met(rules,
                        public_lead(auction, static_cast<std::uint32_t>(auction.bids.size())));
}

// 0 if the act has no maximum.
Money highest_maximum_in(const JournalAct& act) {
    Money highest;
    if (!act.action) return highest;
    if (const auto* bid = std::get_if<PlaceBid>(&*act.action)) {
        if (bid->is_maximum) highest = bid->amount;
    } else if (const auto* bids = std::get_if<PlaceBids>(&*act.action)) {
        for (const Offer& offer : bids->offers) {
            if (offer.is_maximum) highest = std::max(highest, offer.amount);
        }
    }
    return highest;
}

}  // namespace

std::string proof_header(std::string_view log_id, std::string_view auction_id, std::uint64_t acts,
                         std::string_view head) {
    std::string out = "{";
    JSONMembers members(out);
    members.text("gavel", "proof");
    members.number("version", 1);
    members.text("log_id", log_id);
    members.text("auction_id", auction_id);
    members.number("acts", static_cast<std::int64_t>(acts));
    members.text("head", head);
    return out + '}';
}

std::string opening_line(std::uint64_t n, std::string_view field, std::uint64_t offer,
                         std::string_view salt_hex, std::string_view value) {
    std::string out = "{";
    JSONMembers members(out);
    members.number("opens", static_cast<std::int64_t>(n));
    members.text("field", field);
    members.number("offer", static_cast<std::int64_t>(offer));
    members.text("salt", salt_hex);
    members.begin("value") += value;
    return out + '}';
}

ProofWriter::ProofWriter(const Auction& auction, std::string_view log_id)
    : header_(proof_header(log_id, std::to_string(auction.id), auction.journal.acts,
                           to_hex(bytes_of(auction.journal.head)))),
      acts_(auction.journal.acts),
      reached_(reached_amounts(auction)),
      misses_reserve_(reached_ && misses_reserve(auction)) {}

void ProofWriter::append_piece(const Auction& auction, std::string& out) {
    constexpr std::uint32_t piece_acts = 256;
    constexpr std::size_t piece_bytes = 64 * 1024;
    if (stage_ == Stage::header) {
        out += header_ + '\n';
        stage_ = Stage::acts;
    }
    for (std::uint32_t i = 0; i < piece_acts && out.size() < piece_bytes && !finished(); ++i) {
        const bool opens = stage_ == Stage::openings;
        opens ? append_openings(auction, out) : append_act(auction, out);
        if (place_.n < acts_) continue;
        stage_ = !opens && reached_ ? Stage::openings : Stage::finished;
        place_ = {};
    }
}

void ProofWriter::append_act(const Auction& auction, std::string& out) {
    if (misses_reserve_) {
        JournalPlace same = place_;
        highest_maximum_ = std::max(highest_maximum_, highest_maximum_in(read_act(auction, same)));
    }
    const std::string line = read_line(auction, place_, before_);
    before_ = sha256_of({line});
    out += line;
    out += '\n';
}

void ProofWriter::append_openings(const Auction& auction, std::string& out) {
    const std::uint32_t bid_count = place_.bid_count;
    const JournalAct act = read_act(auction, place_);
    for (const auto& secret : secrets_of(auction, act)) {
        const bool opens = secret.reserve ? opens_reserve(auction, *secret.reserve)
                                          : is_public(secret, act, auction, *reached_, bid_count);
        if (!opens) continue;
        const Salt salt = salt_of(auction.journal, act.index, act.time_us, secret);
        out += opening_line(place_.n, secret.field, secret.offer, to_hex(bytes_of(salt)),
                            secret.value);
        out += '\n';
    }
}

// A lot that has missed its reserve may be offered again, so its reserves stay closed. But a
// maximum may have lifted the price to one, before that bid was taken back. The list of bids shows
// such a reserve already, and the replay needs it.
bool ProofWriter::opens_reserve(const Auction& auction, Money reserve) const {
    if (!misses_reserve_) return true;
    // A reserve can rise only before the first bid, so a lower one than the last had no effect.
    if (reserve < auction.rules_or_plain().reserve.value_or(reserve)) return false;
    return reached_ && highest_maximum_ >= reserve && reached_->contains(auction, {"", reserve}, 0);
}

std::string proof_of(const Auction& auction, std::string_view log_id) {
    ProofWriter writer(auction, log_id);
    std::string proof;
    while (!writer.finished()) {
        std::string piece;
        writer.append_piece(auction, piece);
        proof += piece;
    }
    return proof;
}

HeadsWriter heads_of(const AuctionBook& book, std::string_view log_id) {
    std::vector<ChainHead> heads;
    for (const auto& auction : book.auctions()) {
        if (!auction->journal.is_kept() || hides_its_bids(*auction)) continue;
        heads.push_back({auction->id, auction->journal.acts, auction->journal.head});
    }
    return {log_id, book.last_index(), book.time_us(), std::move(heads)};
}

}  // namespace gavel::auction
