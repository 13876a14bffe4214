#include "services/auction/book/decisions/refusals.h"

#include <algorithm>

#include "services/auction/rules/catalogue.h"

namespace gavel::auction {
namespace {

// The soft close of a new auction must not have a hard end before the end.
bool has_valid_end(const CreateAuction& create, std::int64_t now_us) {
    if (!create.rules || !create.rules->soft_close) return true;
    const std::int64_t hard_end_us = create.rules->soft_close->hard_end_us;
    const std::int64_t end_us = end_of(create, std::max(now_us, create.rules->opens_at_us));
    return hard_end_us == 0 || hard_end_us >= end_us;
}

std::optional<OutcomeCode> refusal_in_sale(const Sale* sale, const Auction& auction,
                                           const EditAuction& edit) {
    if (sale == nullptr) {
        const bool needs_sale = edit.lot_number || edit.hammer_tax || edit.value || edit.kind;
        return needs_sale ? std::optional(OutcomeCode::breaks_sale) : std::nullopt;
    }
    if (edit.currency && *edit.currency != sale->details.currency) return OutcomeCode::breaks_sale;
    if (!sale->details.currency.can_express({edit.value.value_or(0).value_or(0)})) {
        return OutcomeCode::too_fine;
    }
    const bool was_live = auction.live() != nullptr;
    const bool is_live = edit.kind ? edit.kind->is_live : was_live;
    if (is_live != was_live && sale->state != SaleState::preview) return OutcomeCode::sale_state;
    if (is_live && edit.closes_at_us) return OutcomeCode::has_no_end;
    if (const LiveLot* const live = auction.live()) {
        const bool moves_ask = edit.starting_bid || edit.increments;
        if (moves_ask && live->now.stage != LiveStage::upcoming) return OutcomeCode::wrong_stage;
    }
    // An end of 0 resets the lot to the end that follows from its place in the catalogue. That is
    // allowed only before the lot opens.
    if (edit.closes_at_us == 0 && auction.status != AuctionStatus::scheduled) {
        return OutcomeCode::breaks_sale;
    }
    const bool is_taken =
        edit.lot_number && sale->has_lot(*edit.lot_number) &&
        std::is_neq(compare_lot_numbers(*edit.lot_number, auction.place->lot_number));
    return is_taken ? std::optional(OutcomeCode::lot_number_taken) : std::nullopt;
}

}  // namespace

std::int64_t end_of(const CreateAuction& create, std::int64_t opened_us) {
    if (create.closes_at_us != 0) return create.closes_at_us;
    return create.duration_seconds > 0 ? opened_us + create.duration_seconds * 1'000'000 : 0;
}

bool ends_before_opening(const AuctionBook& book, const Sale* sale, std::int64_t end_us) {
    return book.rules_version() >= Command::rules_of_0_8 && end_us != 0 && sale != nullptr &&
           sale->state == SaleState::preview &&
           end_us <= book.public_clock().to_log_us(sale->details.opens_at_us);
}

std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const CreateAuction& create,
                                      const Command& command) {
    const std::int64_t opens_at_us = create.rules ? create.rules->opens_at_us : 0;
    if (create.closes_at_us != 0 && create.closes_at_us <= std::max(book.time_us(), opens_at_us)) {
        return OutcomeCode::ends_too_early;
    }
    if (!has_valid_end(create, book.time_us())) return OutcomeCode::hard_end_before_end;
    if (!create.rules || command.rules_version < Command::rules_with_accounts) return std::nullopt;
    const AccountNumber owner = account_named(create.rules->seller);
    const bool is_by_house =
        command.rules_version >= Command::rules_with_sales && book.operator_of(command) != nullptr;
    const bool has_too_many =
        book.accounts().open_auctions(owner) >=
        (is_by_house ? limits::max_open_auctions_by_house : limits::max_open_auctions);
    return has_too_many ? std::optional(OutcomeCode::too_many_auctions) : std::nullopt;
}

std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const Auction& auction,
                                      const EditAuction& edit, std::int64_t end_us) {
    const Sale* const sale = book.sales().find(auction.sale_id());
    if (const auto refusal = refusal_in_sale(sale, auction, edit)) return refusal;
    const std::int64_t opened_us = auction.rule_state ? auction.rule_state->opened_us : 0;
    const std::int64_t earliest_us = std::max(book.time_us() + auction.ahead_us, opened_us);
    if (edit.closes_at_us && end_us != 0 &&
        (end_us <= earliest_us || ends_before_opening(book, sale, auction.in_log_time(end_us)))) {
        return OutcomeCode::ends_too_early;
    }
    const LotDetails details = details_after(edit, auction.details_or_empty());
    if (details.has_reversed_estimates()) return OutcomeCode::estimates_reversed;
    if (!auction.rule_state && !edit.changes_rules()) return std::nullopt;
    const AuctionRules rules = rules_after(edit, auction.rules_or_plain());
    const bool has_new_owner =
        edit.seller && !(auction.rule_state && auction.rule_state->rules.seller == *edit.seller);
    if (has_new_owner && book.accounts().open_auctions(account_named(rules.seller)) >=
                             limits::max_open_auctions_by_house) {
        return OutcomeCode::too_many_auctions;
    }
    for (const auto& estimate : {details.estimate_low, details.estimate_high}) {
        if (estimate && !amount_refusal(rules, *estimate, "").empty()) return OutcomeCode::too_fine;
    }
    const Money starting_bid = edit.starting_bid.value_or(auction.starting_bid);
    if (!amount_refusal(rules, starting_bid, "").empty()) return OutcomeCode::too_fine;
    if (!refusal_of(rules, starting_bid, end_us != 0 || auction.place).empty()) {
        return OutcomeCode::breaks_rules;
    }
    const std::int64_t hard_end_us = rules.soft_close ? rules.soft_close->hard_end_us : 0;
    const bool is_too_late = edit.closes_at_us && hard_end_us != 0 && hard_end_us < end_us;
    return is_too_late ? std::optional(OutcomeCode::hard_end_before_end) : std::nullopt;
}

// A bid that the desk enters for a guest needs no accepted terms, because both the bid and the
// terms are on paper.
std::optional<BidOutcome> refusal_by_sale(const AuctionBook& book, const Auction& auction,
                                          const std::string& bidder, const Command& command) {
    if (!auction.place || book.effective_status(auction) != AuctionStatus::open)
        return std::nullopt;
    BidOutcome refused{OutcomeCode::sale_paused, auction.status,
                       static_cast<std::uint32_t>(auction.bids.size())};
    if (auction.is_paused()) return refused;
    const Sale* const sale = book.sales().find(auction.sale_id());
    if (sale == nullptr || sale->details.terms.empty() || sale->accepted.contains(bidder)) {
        return std::nullopt;
    }
    for (const std::string& name : book.accounts().person(bidder).names()) {
        if (sale->accepted.contains(name)) return std::nullopt;
    }
    if (book.operator_of(command) != nullptr &&
        !book.accounts().person(bidder, command.rules_version).is(*command.caller)) {
        return std::nullopt;
    }
    refused.code = OutcomeCode::terms_not_accepted;
    return refused;
}

const std::string* lock_on_sale(const AuctionBook& book, const Sale& sale) {
    if (book.transactions().prepared().empty()) return nullptr;
    for (const Sale::Lot& lot : sale.lots) {
        if (const std::string* const transaction = book.transactions().locks(lot.id))
            return transaction;
    }
    return nullptr;
}

bool has_lost_consignor(const AuctionBook& book, const Auction& auction) {
    if (book.rules_version() < Command::rules_with_marked_copies) return false;
    const AccountTable& accounts = book.accounts();
    const Account* const consignor =
        accounts.find(accounts.holder_of(account_named(auction.rules_or_plain().seller)));
    return consignor != nullptr && consignor->state == AccountState::deleted;
}

}  // namespace gavel::auction
