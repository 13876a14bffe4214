#include "services/auction/book/billing/invoices/moved_debts.h"

#include <algorithm>
#include <map>
#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/invoices/documents.h"
#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

bool is_paid_up(const Sale& sale, const Party& party, Side side) {
    return side == Side::buyer ? balance_of(sale, party) == 0
                               : proceeds_of(sale, party).total() == sum_of(party.payouts);
}

// Nothing is moved if the sale is closed and its documents are issued and paid. Both the house and
// the guest have entered those documents in their accounts, so they stay in force.
bool must_move(const Sale& sale, const Party& merged, const Party& holder, Side side) {
    if (!not_issued(position_of(sale, merged, side), merged, side).lines.empty()) return true;
    const bool is_past = sale.state == SaleState::closed && !merged.issued(side).empty() &&
                         is_paid_up(sale, merged, side) && is_paid_up(sale, holder, side);
    return merged.has_position(side) && !is_past;
}

// Maps the former id of each moved free line to its id in the holder's invoice.
using NewIds = std::map<std::uint64_t, std::uint64_t>;

// Returns 0, which is never the id of a line, if the former line had been removed.
std::uint64_t new_id(const NewIds& ids, std::uint64_t former) {
    return ids.contains(former) ? ids.at(former) : 0;
}

void renumber(ReducedLine& reduced, const NewIds& ids) {
    if (reduced.of == ReducedLine::Of::free_line) reduced.id = new_id(ids, reduced.id);
}

void renumber(Gifts& gifts, const NewIds& ids) {
    for (GiftLine& line : gifts.lines) {
        if (!is_of_lot(line.kind)) line.id = new_id(ids, line.id);
    }
    for (std::uint64_t& id : gifts.discount_lines) id = new_id(ids, id);
}

NewIds move_lines(std::vector<InvoiceLine> Party::*lines, Party& merged, Party& holder,
                  const BillingContext& context) {
    NewIds ids;
    for (InvoiceLine& line : std::exchange(merged.*lines, {})) {
        const std::uint64_t id = ++holder.last_free_line;
        if (context.rules_version >= Command::rules_with_persons) {
            merged.moved_lines[line.id] = {account_named(holder.bidder), id};
        }
        line.id = ids[line.id] = id;
        renumber(line.reduces, ids);
        (holder.*lines).push_back(std::move(line));
    }
    return ids;
}

// The moved receipts stay in force, in the name in which they were issued.
void move_receipts(Party& merged, Party& holder, const NewIds& ids) {
    for (GiftReceipt& receipt : std::exchange(merged.receipts, {})) {
        renumber(receipt.gifts, ids);
        holder.receipts.push_back(std::move(receipt));
    }
    for (Gifts& gifts : std::exchange(merged.waiting_receipts, {})) {
        renumber(gifts, ids);
        holder.waiting_receipts.push_back(std::move(gifts));
    }
    std::stable_sort(holder.receipts.begin(), holder.receipts.end(),
                     [](const auto& a, const auto& b) { return a.number < b.number; });
}

// Updates the line ids in the merged account's card refunds, so that a pending refund still finds
// its line when it succeeds.
void renumber_refunds(CardTable& cards, SaleId sale, const Party& merged, const NewIds& ids) {
    if (!cards.cases.contains(sale)) return;
    for (CardCase& refund : cards.cases.at(sale)) {
        if (merged.payment_of_provider(refund.payment) != nullptr) {
            renumber(refund.reduces, ids);
        }
    }
}

void move_payments(Party& merged, Party& holder, Side side, const BillingContext& context) {
    std::vector<Payment>& from = merged.entries(side);
    std::vector<Payment>& to = holder.entries(side);
    for (std::size_t i = 0; i < from.size() && context.has_acts(); ++i) {
        from[i].moved_id = merged.id_of_entry(side, i);
    }
    for (Payment& payment : std::exchange(from, {})) to.push_back(std::move(payment));
    std::stable_sort(to.begin(), to.end(),
                     [](const Payment& a, const Payment& b) { return a.time_us < b.time_us; });
}

// If both have lots to send, their parcel is a new one, and needs its postage again.
void move_delivery(Delivery merged, Delivery& holder, const NewIds& ids) {
    holder.method = std::max(holder.method, merged.method);
    if (holder.priced_lots.empty()) {
        holder.priced_lots = std::move(merged.priced_lots);
        holder.address_key = merged.address_key;
    }
    for (const std::uint64_t line : merged.postage_lines) holder.postage_lines.insert(ids.at(line));
    for (Parcel& parcel : merged.parcels) holder.parcels.push_back(std::move(parcel));
    std::ranges::sort(holder.parcels, {}, &Parcel::id);
}

// The unpaid lines of both accounts join the common bill now. They then come after all paid lines,
// so that neither account's debts take the money that has paid a line of the other.
void rejoin_unpaid_lines(Sale& sale, Party& buyer, std::int64_t now_us) {
    for (const Allocation::Line& line : allocation_of(sale, buyer).lines) {
        if (line.is_paid()) continue;
        if (is_of_lot(line.kind)) {
            sale.ledger.lots.at(line.id).joined_us = now_us;
        } else {
            std::ranges::find(buyer.free_lines, line.id, &InvoiceLine::id)->joined_us = now_us;
        }
    }
}

void move_purchases(Sale& sale, Party& merged, Party& holder, const BillingContext& context) {
    if (sale.ledger.has_one_allocation) {
        rejoin_unpaid_lines(sale, merged, context.unix_us);
        rejoin_unpaid_lines(sale, holder, context.unix_us);
    }
    for (const AuctionId id : merged.bought)
        sale.ledger.lots.at(id).buyer = PartyId::of(holder.bidder);
    holder.bought.merge(merged.bought);
    const NewIds ids = move_lines(&Party::free_lines, merged, holder, context);
    move_receipts(merged, holder, ids);
    move_delivery(std::exchange(merged.delivery, {}), holder.delivery, ids);
    renumber_refunds(context.cards(), sale.id, merged, ids);
    holder.own_donations += std::exchange(merged.own_donations, 0);
    if (merged.was_open) holder.was_open = true;
    if (merged.has_held_receipts) holder.has_held_receipts = true;
    move_payments(merged, holder, Side::buyer, context);
    if (std::exchange(merged.is_exempt, false)) holder.is_exempt = true;
    if (holder.exemption.empty()) holder.exemption = merged.exemption;
    merged.exemption.clear();
    shrink_discounts(sale, holder);
}

void move_consignments(Sale& sale, Party& merged, Party& holder, const BillingContext& context) {
    for (const AuctionId id : merged.consigned)
        sale.ledger.lots.at(id).consignor = PartyId::of(holder.bidder);
    holder.consigned.merge(merged.consigned);
    move_lines(&Party::fee_lines, merged, holder, context);
    move_payments(merged, holder, Side::consignor, context);
    if (!holder.commission) holder.commission = merged.commission;
    merged.commission.reset();
}

}  // namespace

bool has_room_to_merge(const Sale& sale, const MergeAccounts& both) {
    if (!sale.ledger.parties.contains({both.account})) return true;
    const auto together = [&](auto list) {
        return (sale.ledger.party({both.account}).*list).size() +
               (sale.ledger.party({both.into}).*list).size();
    };
    return std::max(together(&Party::free_lines), together(&Party::fee_lines)) <=
               limits::max_free_lines &&
           std::max(together(&Party::payments), together(&Party::payouts)) <=
               limits::max_payments &&
           std::max(together(&Party::documents), together(&Party::statements)) <
               limits::max_documents;
}

void move_debts(Sale& sale, AccountNumber account, const BillingContext& context) {
    const AccountNumber into = context.accounts.holder_of(account);
    Ledger& ledger = sale.ledger;
    if (!ledger.parties.contains({account}) || !has_room_to_merge(sale, {account, into})) return;
    for (const Side side : {Side::buyer, Side::consignor}) {
        if (!must_move(sale, ledger.party({account}), ledger.party({into}), side)) continue;
        Party& merged = ledger.change(name_of_account(account), context.index);
        Party& holder = ledger.change(name_of_account(into), context.index);
        if (side == Side::buyer) {
            move_purchases(sale, merged, holder, context);
        } else {
            move_consignments(sale, merged, holder, context);
            ledger.change_buyers_of(holder, context.index);
        }
        // The merged account's position is now empty, so replacing its documents only cancels them.
        const Outcome cancelled =
            decide(sale, IssueInvoices{sale.id, merged.bidder, side, true}, context);
        const bool awaits_postage = side == Side::buyer &&
                                    context.rules_version >= Command::rules_with_awaited_postage &&
                                    is_bill_incomplete(delivery_state(sale, holder));
        if (cancelled.affected != 0 && !awaits_postage) issue_due(sale, {into}, context, side);
    }
}

}  // namespace gavel::auction
