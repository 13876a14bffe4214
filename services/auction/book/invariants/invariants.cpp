#include "services/auction/book/invariants/invariants.h"

#include <algorithm>
#include <cassert>
#include <set>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/invariants/live_invariants.h"
#include "services/auction/rules/steps.h"

namespace gavel::auction {
namespace {

// Large sales are checked less often. A sale with this many lots, parties, orders and so on is
// checked after every second command, one with twice as many after every third, and so on.
constexpr std::size_t entries_of_small_sale = 200;

std::size_t entries_of(const Sale& sale) {
    std::size_t count = sale.lots.size() + sale.ledger.orders.size();
    for (const auto& [id, party] : sale.ledger.parties) {
        count += 1 + party.payments.size() + party.documents.size() + party.receipts.size();
    }
    return count;
}

bool is_due_for_check(const AuctionBook& book, const Sale& sale) {
    return book.last_index() % (entries_of(sale) / entries_of_small_sale + 1) == 0;
}

// Copies the sales whose bills the command may merge, or on which it may enter an act.
std::vector<Sale> sales_to_compare(const AuctionBook& book, const Action& action) {
    std::set<SaleId> ids;
    if (const auto* const payment = std::get_if<RecordPayment>(&action)) {
        ids.insert(payment->sale_id);
    } else if (const auto* const mark = std::get_if<MarkSettlement>(&action)) {
        for (const AuctionId id : mark->auctions) {
            if (const Auction* const lot = book.find(id)) ids.insert(lot->sale_id());
        }
    } else if (std::holds_alternative<MergeAccounts>(action)) {
        for (const auto& [id, sale] : book.sales().all()) ids.insert(id);
    }
    std::vector<Sale> copies;
    for (const SaleId id : ids) {
        const Sale* const sale = book.sales().find(id);
        if (sale != nullptr && sale->ledger.has_one_allocation && is_due_for_check(book, *sale)) {
            copies.push_back(*sale);
        }
    }
    return copies;
}

// Only an auctioneer, a purchase or an award can lead to a price between the steps.
void check_steps(const Auction& lot) {
    const AuctionRules& rules = lot.rules_or_plain();
    if (!rules.bids_on_steps || rules.is_live || is_over(lot.status) || lot.bids.empty()) return;
    [[maybe_unused]] const Steps steps(rules, lot.starting_bid);
    assert(steps.has(lot.current_bid().units) && steps.has(lot.rule_state->maximum.units));
}

void check_invariants(const AuctionBook& book, const Applied& applied) {
    std::set<SaleId> ids{applied.outcome.sale_id};
    for (const BookEvent& event : applied.events) {
        const Auction& lot = *book.find(event.auction_id);
        ids.insert(lot.sale_id());
        check_steps(lot);
        // The links between a lot and the one that sells it again go both ways.
        [[maybe_unused]] const Auction* const old = book.find(lot.relists);
        assert(old == nullptr || std::ranges::count(old->settlement->relisted_as, lot.id) == 1);
    }
    for (const auto& [id, sale] : book.sales().all()) {
        if (!ids.contains(id) && !sale.ledger.is_changed_by(book.last_index())) continue;
        if (sale.has_archived_ledger()) continue;
        if (!is_due_for_check(book, sale)) continue;
        check_ledger(book, sale);
        check_cards(book.billing().cards(), sale);
        check_seats(book, sale);
        check_live_lots(book, sale);
    }
}

}  // namespace

// A weak symbol, so that tests can link their own definition.
[[gnu::weak]] bool checks_book_invariants() {
#ifdef GAVEL_RAFT_CHECKS
    return true;
#else
    return false;
#endif
}

Applied take_checked_effect(const AuctionBook& book, const Command& command,
                            const std::function<Applied()>& take_effect) {
    const std::vector<Sale> copies = sales_to_compare(book, command.action);
    Applied applied = take_effect();
    // The replay of a proof discards its lot alone, and so leaves it in its sale's catalogue.
    const auto* const steer = std::get_if<SteerLot>(&command.action);
    if (steer != nullptr && steer->step == SaleStep::discard) return applied;
    check_invariants(book, applied);
    for (const Sale& before : copies) {
        const Sale& sale = *book.sales().find(before.id);
        if (std::holds_alternative<MergeAccounts>(command.action)) {
            check_merged_bills(before, sale, book.public_clock().at(book.time_us()));
        } else {
            check_undo_of_act(book, before, sale);
        }
    }
    return applied;
}

}  // namespace gavel::auction
