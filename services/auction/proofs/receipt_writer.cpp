#include "services/auction/proofs/receipt_writer.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/base/json_writer.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/proofs/bid_receipt.h"

namespace gavel::auction {
namespace {

constexpr int acts_in_a_piece = 500;

std::string end_of(const Auction& auction) {
    std::string text;
    if (!is_over(auction.status)) return text;
    const AuctionResult result = current_result(auction);
    {
        JSONObject end(text);
        end.number("acts", auction.journal.acts);
        end.hex("head", bytes_of(auction.journal.head));
        end.text("outcome", to_string(result.kind));
        if (result.kind == AuctionResult::Kind::sold) {
            end.text("winner", result.winner);
            end.money("price", result.price);
        }
    }
    return text;
}

}  // namespace

ReceiptWriter::ReceiptWriter(const Auction& auction, std::vector<std::string> bidders,
                             std::string log_id, std::string generation)
    : bidders_(std::move(bidders)),
      log_id_(std::move(log_id)),
      generation_(std::move(generation)),
      auction_id_(auction.id),
      acts_(auction.journal.acts),
      is_sealed_(hides_its_bids(auction)),
      end_(end_of(auction)) {}

void ReceiptWriter::read_piece(const Auction& auction) {
    for (int i = 0; i < acts_in_a_piece && !finished(); ++i) {
        is_sealed_ ? read_sealed_act(auction) : read_public_act(auction);
    }
}

void ReceiptWriter::read_public_act(const Auction& auction) {
    JournalPlace same = place_;
    const JournalAct act = read_act(auction, same);
    std::string line = read_line(auction, place_, before_);
    before_ = sha256_of({line});
    if (act.action && is_own(*act.action)) keep(std::move(line));
}

// A sealed bid is listed only by its commitment, because the number, index or hash of its line
// would reveal how many bids came before it. The lines with the lot's terms reveal nothing, because
// nobody can edit a sealed lot once it has opened.
void ReceiptWriter::read_sealed_act(const Auction& auction) {
    const JournalPlace before = place_;
    const JournalAct act = read_act(auction, place_);
    if (!act.action || std::holds_alternative<EditAuction>(*act.action)) {
        JournalPlace same = before;
        before_ = sha256_of({read_line(auction, same, before_)});  // an edit's line is stored
        return;
    }
    const auto* const bid = std::get_if<PlaceBid>(&*act.action);
    const auto* const bids = std::get_if<PlaceBids>(&*act.action);
    if ((bid == nullptr && bids == nullptr) || !is_own(*act.action)) return;
    for (const Secret& secret : secrets_of(auction, act)) {
        const std::string& bidder =
            bid != nullptr ? bid->bidder : bids->offers[secret.offer].bidder;
        if (secret.field != amount_field || !is_own(bidder)) continue;
        const Salt salt = salt_of(auction.journal, act.index, act.time_us, secret);
        std::string text;
        {
            JSONObject sealed(text);
            sealed.text("bidder", bidder);
            sealed.number("time_us", act.time_us);
            sealed.hex("commitment", bytes_of(commitment_to(secret.value, bytes_of(salt))));
        }
        keep(std::move(text));
    }
}

bool ReceiptWriter::is_own(const std::string& bidder) const {
    return is_among(bidder, bidders_);
}

bool ReceiptWriter::is_own(const Action& action) const {
    const auto names_her = [this]<class T>(const T& known) {
        if constexpr (std::is_same_v<T, PlaceBids>) {
            return std::any_of(known.offers.begin(), known.offers.end(),
                               [this](const Offer& offer) { return is_own(offer.bidder); });
        } else if constexpr (std::is_same_v<T, ActLive>) {
            return is_own(known.move.bidder);
        } else if constexpr (requires { known.bidder; }) {
            return is_own(known.bidder);
        } else {
            return false;
        }
    };
    return std::visit(names_her, action);
}

void ReceiptWriter::keep(std::string text) {
    found_bytes_ += text.size();
    found_.push_back(std::move(text));
    while (found_.size() > limits::max_receipt_lines ||
           (found_.size() > 1 && found_bytes_ > limits::max_receipt_line_bytes)) {
        found_bytes_ -= found_.front().size();
        found_.pop_front();
    }
}

std::string ReceiptWriter::statement() const {
    std::string out;
    {
        JSONObject header(out);
        header.text("gavel", receipt_mark);
        header.number("version", 1);
        header.text("log_id", log_id_);
        header.text("generation", generation_);
        header.text("auction_id", std::to_string(auction_id_));
        {
            JSONList bidders = header.list("bidders");
            for (const std::string& name : bidders_) bidders.text(name);
        }
        if (is_sealed_) {
            header.hex("terms", bytes_of(before_));
            JSONList bids = header.list("sealed_bids");
            for (const std::string& bid : found_) bids.next() += bid;
        } else {
            JSONList hashes = header.list("hashes");
            for (const std::string& line : found_) hashes.text(sha256_text(line));
        }
        if (!end_.empty()) header.begin("end") += end_;
    }
    out += '\n';
    if (is_sealed_) return out;
    for (const std::string& line : found_) (out += line) += '\n';
    return out;
}

}  // namespace gavel::auction
