#include "services/auction/book/guests/ticket_holders.h"

#include <algorithm>
#include <variant>

#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {
namespace {

// A refund that reduces the price leaves the bill settled, so a paid ticket also requires that the
// house has kept some money.
TicketStanding standing_on_bill(const Sale& sale, const Party& buyer) {
    TicketStanding best = TicketStanding::none;
    const bool has_paid = sum_of(buyer.payments) > 0;
    for (const InvoiceLine& line : buyer.free_lines) {
        if (line.order == 0) continue;
        const Order& order = sale.ledger.order(line.order);
        if (!sale.items.at(order.item).details.admits || order.standing_quantity() == 0) continue;
        if (order.amount == 0) {
            best = TicketStanding::free;
        } else if (has_paid && order.standing_amount() > 0 &&
                   is_order_paid(sale, buyer, line.order)) {
            return TicketStanding::paid;
        }
    }
    return best;
}

// True if the action can change a standing without changing the bill.
bool concerns_all_holders(const Sale& sale, const Action& action) {
    if (const auto* const edit = std::get_if<EditSale>(&action)) {
        return edit->sale_id == sale.id && edit->tickets_approve.has_value();
    }
    if (const auto* const item = std::get_if<SetItem>(&action)) return item->sale_id == sale.id;
    const auto* const recall = std::get_if<RecallLedger>(&action);
    return recall != nullptr && recall->sale_id == sale.id;
}

void update_holder(Sale& sale, AccountNumber account, const AccountTable& accounts,
                   const CardTable& cards) {
    const AccountNumber holder = accounts.holder_of(account);
    const TicketStanding now = ticket_standing_of(sale, accounts, cards, holder);
    if (now == TicketStanding::none) {
        sale.ticket_holders.erase(holder);
    } else {
        sale.ticket_holders[holder] = now;
    }
}

}  // namespace

TicketStanding ticket_standing_of(const Sale& sale, const AccountTable& accounts,
                                  const CardTable& cards, AccountNumber holder) {
    TicketStanding best = TicketStanding::none;
    for (const AccountNumber number : accounts.numbers_of(holder)) {
        const Party& buyer = sale.ledger.party({number});
        if (cards.has_chargeback(sale.id, buyer)) return TicketStanding::none;
        best = std::max(best, standing_on_bill(sale, buyer));
    }
    return best;
}

void follow_ticket_holders(Sale& sale, const Action& action, std::uint64_t index,
                           const AccountTable& accounts, const CardTable& cards) {
    if (!sale.details.tickets_approve) return sale.ticket_holders.clear();
    if (const auto* const merge = std::get_if<MergeAccounts>(&action)) {
        if (accounts.is_merged(merge->account))
            update_holder(sale, merge->account, accounts, cards);
    }
    const bool concerns_all = sale.ledger.fees_index == index || concerns_all_holders(sale, action);
    if (!concerns_all && !sale.ledger.is_changed_by(index)) return;
    for (const auto& [id, party] : sale.ledger.parties) {
        if (id.account != 0 && (concerns_all || party.changed_index == index)) {
            update_holder(sale, id.account, accounts, cards);
        }
    }
}

void join_ticket_holders(Sale& sale, const MergeAccounts& both) {
    const auto merged = sale.ticket_holders.extract(both.account);
    if (!merged) return;
    TicketStanding& joined = sale.ticket_holders[both.into];
    joined = std::max(joined, merged.mapped());
}

}  // namespace gavel::auction
