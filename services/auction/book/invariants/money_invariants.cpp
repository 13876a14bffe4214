#include <algorithm>
#include <cassert>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/gift_receipts/gift_receipts.h"
#include "services/auction/book/billing/invoices/undoing.h"
#include "services/auction/book/guests/returned_seats.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// Whether each lot and each order is paid. These keep their ids in a merge.
std::map<std::pair<bool, std::uint64_t>, bool> paid_lots_and_orders(const Sale& sale) {
    std::map<std::pair<bool, std::uint64_t>, bool> paid;
    for (const auto& [id, buyer] : sale.ledger.parties) {
        for (const Allocation::Line& line : allocation_of(sale, buyer).lines) {
            const bool is_lot = is_of_lot(line.kind);
            // The rounding of tax may differ on the common bill, so this ignores the last cents.
            const Units margin = line.tolerance + sale.details.currency.smallest_units() *
                                                      std::ssize(position_of(sale, buyer).taxes);
            if (is_lot || line.order != 0)
                paid[{is_lot, is_lot ? line.id : line.order}] =
                    line.is_paid() || (line.open <= margin && !line.paid_by.empty());
        }
    }
    return paid;
}

// Any change of a bill's lines corrects the tax rates of its discounts from before format 22.
bool has_unfit_discounts(const Sale& sale, const Party& buyer) {
    Party corrected = buyer;
    shrink_discounts(sale, corrected);
    return corrected != buyer;
}

Units certified_gifts(const Party& buyer) {
    Units sum = 0;
    for (const GiftReceipt& receipt : buyer.receipts) {
        if (receipt.is_in_force()) sum += receipt.gifts.gift();
    }
    return sum;
}

// The first entry of the last command, if that was an act.
std::optional<UndoPayment> undo_of_last_act(const AuctionBook& book, const Sale& sale) {
    for (const auto& [id, party] : sale.ledger.parties) {
        for (const Side side : {Side::buyer, Side::consignor}) {
            for (std::size_t i = 0; i < party.entries(side).size(); ++i) {
                const Payment& entry = party.entries(side)[i];
                if (entry.act != book.last_index() || !entry.stands()) continue;
                // A test payment can be undone, but the order that it has paid stays.
                if (!entry.provider_id.empty()) return std::nullopt;
                return UndoPayment{sale.id, party.id_of_entry(side, i), side};
            }
        }
    }
    return std::nullopt;
}

void check_same_party(const Sale& before, const Sale& after, const PartyId& id) {
    const Party& was = before.ledger.party(id);
    const Party& is = after.ledger.party(id);
    if (has_unfit_discounts(before, was)) return;
    assert(balance_of(after, is) == balance_of(before, was));
    assert(sum_of(is.payouts) == sum_of(was.payouts));
    for (const InvoiceLine& line : was.free_lines) {
        assert(line.order == 0 ||
               returned_seats(after, is, line.order) == returned_seats(before, was, line.order));
    }
    // Receipts that were waiting, held or of an earlier format may have caught up with the act.
    const bool were_current = was.has_separate_receipts && was.waiting_receipts.empty() &&
                              !was.has_held_receipts && !is.has_held_receipts;
    assert(!were_current || certified_gifts(is) == certified_gifts(was));
}

}  // namespace

void check_newest_line(const Sale& sale, const Party& buyer) {
    if (!sale.ledger.has_one_allocation || buyer.payments.empty()) return;
    const Allocation allocation = allocation_of(sale, buyer);
    if (allocation.lines.empty()) return;
    const Allocation::Line& newest = allocation.lines.back();
    // A line is certified only once the whole bill is paid, and a found one brings its own payment.
    const auto may_be_its_own = [&](const Payment& one) {
        return one.time_us >= newest.joined_us ||
               (newest.order != 0 && one.order == purchase_of(sale.ledger, newest.order));
    };
    if (newest.certified_us != 0 || std::ranges::any_of(buyer.payments, may_be_its_own)) return;
    Party without = buyer;
    if (is_of_lot(newest.kind)) {
        without.bought.erase(newest.id);
    } else {
        std::erase_if(without.free_lines,
                      [&newest](const InvoiceLine& line) { return line.id == newest.id; });
    }
    for (const Allocation::Line& line : allocation_of(sale, without).lines) {
        assert(!line.is_paid() || allocation.find(is_of_lot(line.kind), line.id)->is_paid());
    }
}

void check_merged_bills(const Sale& before, const Sale& sale, std::int64_t unix_us) {
    for (const auto& [id, buyer] : before.ledger.parties) {
        if (has_unfit_discounts(before, buyer)) return;
    }
    const auto now = paid_lots_and_orders(sale);
    for (const auto& [id, buyer] : before.ledger.parties) {
        for (const Allocation::Line& line : allocation_of(before, buyer).lines) {
            const bool is_lot = is_of_lot(line.kind);
            if (!line.is_paid() || (!is_lot && line.order == 0)) continue;
            if (line.joined_us >= unix_us) continue;  // it is not older than the merge
            assert(now.at({is_lot, is_lot ? line.id : line.order}));
        }
    }
}

void check_undo_of_act(const AuctionBook& book, const Sale& before, const Sale& sale) {
    const std::optional<UndoPayment> undo = undo_of_last_act(book, sale);
    // The act may have moved the bill of a merged account to its holder.
    const auto has_moved = [&](const auto& entry) {
        return book.accounts().is_merged(entry.first.account) &&
               entry.second.changed_index == book.last_index();
    };
    if (!undo || std::ranges::any_of(sale.ledger.parties, has_moved)) return;
    Sale after = sale;
    AccountTable accounts = book.accounts();
    MessageTable messages;
    Billing billing = book.billing();
    LastRestore restore = book.last_restore();
    const BillingContext context{.index = book.last_index() + 1,
                                 .log_us = book.time_us(),
                                 .unix_us = book.public_clock().at(book.time_us()),
                                 .caller = "",
                                 .settings = book.settings(),
                                 .accounts = accounts,
                                 .messages = messages,
                                 .billing = billing,
                                 .rules_version = book.rules_version(),
                                 .restore = restore};
    if (decide(&after, *undo, context).code != OutcomeCode::accepted) return;
    follow_changes(after, context);
    for (const auto& [id, party] : sale.ledger.parties) {
        if (after.ledger.party(id).changed_index == context.index)
            check_same_party(before, after, id);
    }
    for (const auto& [id, lot] : before.ledger.lots) {
        assert(lot.collected_us != 0 || after.ledger.lots.at(id).collected_us == 0);
    }
    assert(after.seats_taken() == before.seats_taken());
}

}  // namespace gavel::auction
