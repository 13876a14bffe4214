#include "services/auction/book/guests/tickets.h"

#include <algorithm>

#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

void admit_buyer(Sale& sale, const AccountTable& accounts, const std::string& buyer) {
    const AccountNumber number = accounts.holder_of(account_named(buyer));
    const Account* const account = number == house_account ? nullptr : accounts.find(number);
    if (account == nullptr || account->state == AccountState::deleted) return;
    const Guest* const guest = sale.guests.find(number);
    if (guest == nullptr ? sale.guests.entries().size() < limits::max_guests : guest->is_coming) {
        sale.guests.apply({{.account = number, .is_coming = false}});
    }
}

void admit_buyers_of(Sale& sale, const AccountTable& accounts, ItemId ticket) {
    for (const Order& order : sale.ledger.orders) {
        if (order.item == ticket && !order.is_void && !order.is_held &&
            order.standing_quantity() > 0) {
            admit_buyer(sale, accounts, order.bidder);
        }
    }
}

bool is_order_paid(const Sale& sale, const Party& buyer, OrderId id) {
    const Allocation allocation = allocation_of(sale, buyer);
    if (sale.ledger.has_one_allocation) {
        const auto line = std::ranges::find(allocation.lines, id, &Allocation::Line::order);
        return line != allocation.lines.end() && line->is_paid();
    }
    // Before format 35, the allocation lacks the discounts on the whole bill.
    Units forgiven = -balance_of(sale, buyer);
    for (const Allocation::Line& line : allocation.lines) forgiven += line.open;
    for (const Allocation::Line& line : allocation.lines) {
        forgiven -= line.open;
        if (line.order == id) return line.is_paid() || forgiven + line.tolerance >= 0;
    }
    return false;
}

std::int64_t tickets_of(const Sale& sale, const AccountTable& accounts, AccountNumber holder) {
    std::int64_t tickets = 0;
    for (const AccountNumber account : accounts.numbers_of(holder)) {
        for (const InvoiceLine& line : sale.ledger.party({account}).free_lines) {
            if (line.order == 0) continue;
            const Order& order = sale.ledger.order(line.order);
            if (sale.items.at(order.item).details.admits) tickets += order.standing_quantity();
        }
    }
    return tickets;
}

}  // namespace gavel::auction
