#include <algorithm>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/reserve_warning.h"
#include "services/auction/book/decisions/spending.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/rules_engine.h"

// The part of AuctionBook that makes copies of sold lots, for a donor who gives the same thing
// several times. A copy is a separate lot, which a single log entry both creates and ends.
namespace gavel::auction {
namespace {

// Copies of lot 12 are numbered 12A to 12Z. Further copies are numbered after the last lot.
std::string number_of_copy(const Sale& sale, const std::string& original) {
    for (char letter = 'A'; letter <= 'Z' && original.size() < limits::max_lot_number_bytes;
         ++letter) {
        if (!sale.has_lot(original + letter)) return original + letter;
    }
    return sale.next_lot_number();
}

// A copy takes no bids, and its proof contains none of the original's secrets.
AuctionRules rules_of_copy(const Auction& original) {
    AuctionRules rules = original.rule_state->rules;
    rules.reserve.reset();
    if (rules.is_live) return rules;
    AuctionRules plain;
    plain.currency = rules.currency;
    plain.seller = rules.seller;
    return plain;
}

std::optional<OutcomeCode> refusal_of_copy(const AuctionBook& book, const Auction& original,
                                           const std::string& bidder, std::optional<Money> price) {
    const Sale* const sale = book.sales().find(original.sale_id());
    if (sale == nullptr) return OutcomeCode::no_such_sale;
    if (!is_over(original.status) || current_result(original).winner.empty()) {
        return OutcomeCode::not_sold;
    }
    if (sale->lots.size() >= limits::max_sale_lots) return OutcomeCode::too_many_copies;
    if (has_lost_consignor(book, original)) return OutcomeCode::consignor_deleted;
    if (!price) return OutcomeCode::needs_price;
    if (!sale->details.currency.can_express(*price)) return OutcomeCode::too_fine;
    if (original.amount_due(*price).units > limits::max_money_units) return OutcomeCode::too_high;
    return refusal_of_buyer(book, original, bidder);
}

}  // namespace

Outcome AuctionBook::decide(Auction& original, const CopyLot& wanted, const Command& command) {
    std::optional<Money> price = wanted.price;
    if (!price && is_over(original.status)) {
        const Person buyer = accounts_.person(wanted.bidder, command.rules_version);
        if (const auto best = best_bid_of(original, buyer)) price = best->price;
    }
    if (const auto refusal = refusal_of_copy(*this, original, wanted.bidder, price)) {
        return outcome_for(original, *refusal);
    }
    const bool sells = wanted.offer_seconds == 0;
    if (sells) {
        auto refused = refusal_by_limit(*this, original, wanted.bidder, *price, {}, wanted.force);
        if (refused) return *std::move(refused);
    }
    if (!wanted.force && needs_force_for_reserve(*this, original, *price, command)) {
        return outcome_for(original, OutcomeCode::below_reserve);
    }
    const std::string clerk = command.caller.value_or("");
    Auction& copy = make_copy(*sales_.find_mutable(original.sale_id()), original, *price);
    if (sells) {
        correct_copy(copy,
                     {copy.id, CorrectionKind::award, CorrectionReason::other, wanted.bidder, false,
                      price, wanted.force},
                     clerk);
    } else {
        end_auction(copy, AuctionStatus::closed);
        add_act(copy, CloseAuction{copy.id}, clerk);
        const OfferLot offer{copy.id, wanted.bidder, wanted.offer_seconds, price};
        OfferLot decided = offer;
        decided.force = true;  // the price has been compared with the reserve above
        decide(copy, decided, command);
        add_act(copy, offer);
    }
    return outcome_for(copy, OutcomeCode::accepted);
}

Auction& AuctionBook::make_copy(Sale& sale, const Auction& original, Money price) {
    const Digest seed = sha256_of({original.journal.seed, "copy", std::to_string(last_index_)});
    const CreateAuction create{.name = original.name,
                               .description = original.description,
                               .starting_bid = price,
                               .rules = rules_of_copy(original),
                               .seed = std::string(bytes_of(seed)),
                               .details = original.details_or_empty(),
                               .needs_account = original.needs_account,
                               .sale_id = sale.id,
                               .lot_number = number_of_copy(sale, original.place->lot_number)};
    const Sale as_if_open{.id = sale.id, .details = {}, .state = SaleState::open};
    Auction& copy =
        *auctions_.find_mutable(make_auction(next_id(), create, &as_if_open, true).auction_id);
    if (rules_version_ >= Command::rules_with_marked_copies) {
        copy.place->is_copy = true;
        copy.place->reserve_of_original = agreed_reserve(original);
    }
    sale.add_lot({create.lot_number, copy.id, true});
    append_to_journal(copy, {last_index_, time_us_});
    return copy;
}

void AuctionBook::pass_out(Sale& sale, Auction& original, const LiveMove& move,
                           const std::string& clerk) {
    Auction& copy = make_copy(sale, original, hammer_price(original));
    correct_copy(copy,
                 {copy.id, CorrectionKind::award, CorrectionReason::other, move.bidder, false,
                  copy.starting_bid, move.force},
                 clerk);
    original.rule_state->live->passed_out.push_back(copy.id);
    // Create the settlement now, so that it stores the time of the end before a later act is added.
    if (is_over(original.status)) settlement_of(original);
}

// The copy is removed from the catalogue. Its page and its proof remain, and show the voided
// result.
void AuctionBook::void_last_copy(Sale& sale, Auction& original, const Command& command) {
    auto& copies = original.rule_state->live->passed_out;
    Auction* const copy = auctions_.find_mutable(copies.back());
    copies.pop_back();
    if (copy == nullptr) return;
    const bool is_sold = !current_result(*copy).winner.empty();
    if (is_sold) {
        correct_copy(*copy, {copy->id, CorrectionKind::void_result, CorrectionReason::typing_error},
                     command.caller.value_or(""));
    }
    if (command.rules_version < Command::rules_with_strict_live_acts) return;
    const Change change(*this, *copy);
    copy->place->is_discarded = true;
    std::erase_if(sale.lots, [copy](const Sale::Lot& lot) { return lot.id == copy->id; });
    if (!is_sold) add_event(Event::Type::corrected, *copy);
    events_.back().is_undone = true;
    events_.back().was_sold = is_sold;
}

void AuctionBook::correct_copy(Auction& copy, const CorrectAuction& correct,
                               const std::string& clerk) {
    Correction made{.kind = correct.kind,
                    .reason = correct.reason,
                    .by = clerk,
                    .time_us = time_us_,
                    .bidder = correct.bidder,
                    .price = correct.price};
    replace_result(copy, made);
    add_act(copy, correct, clerk);
}

}  // namespace gavel::auction
