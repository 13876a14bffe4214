#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/invoices/moved_debts.h"
#include "services/auction/book/guests/ticket_holders.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// Each lot refers to its buyer and consignor, and these parties refer back to the lot.
void check_lot_links(const Ledger& ledger) {
    for (const auto& [id, lot] : ledger.lots) {
        assert(lot.buyer.is_nobody() == (lot.price_units == 0));
        assert(lot.buyer.is_nobody() || ledger.party(lot.buyer).bought.contains(id));
        assert(lot.consignor.is_nobody() || ledger.party(lot.consignor).consigned.contains(id));
    }
    for (const auto& [id, party] : ledger.parties) {
        assert(id == PartyId::of(party.bidder));
        for (const AuctionId lot : party.bought) assert(ledger.lots.at(lot).buyer == id);
        for (const AuctionId lot : party.consigned) assert(ledger.lots.at(lot).consignor == id);
    }
}

void check_unsold_copies(const AuctionBook& book, const Ledger& ledger) {
    for (const auto& [id, lot] : ledger.lots) {
        const Auction* const auction = book.find(id);
        assert(auction == nullptr || !is_unsold_copy(*auction) || lot.consignor.is_nobody());
    }
}

// buyers' totals = consignors' totals + the house's income + tax + free lines
void check_report_sums(const Sale& sale) {
    const SaleReport report = report_of(sale);
    Units rest = report.total - report.consignors.total() - report.whole_income() -
                 report.sum_of(LineKind::shipping) - report.sum_of(LineKind::charge);
    for (const auto& [percent, sum] : report.taxes) rest -= sum.tax;
    assert(rest == 0);
    Units ordered = 0;
    for (const auto& [id, item] : sale.items) ordered += item.total;
    assert(ordered == report.sum_of(LineKind::item) + report.sum_of(LineKind::gift));
}

void check_free_lines(const Sale& sale, const Party& buyer) {
    const Charges position = position_of(sale, buyer);
    std::uint64_t last_id = 0;
    for (const InvoiceLine& line : position.lines) {
        assert(line.kind == LineKind::discount ? line.units <= 0
                                               : line.units >= reduction_of(buyer, line));
        if (is_of_lot(line.kind)) continue;
        assert(line.id > last_id && line.id <= buyer.last_free_line);
        last_id = line.id;
        if (!line.reduces.names_line()) continue;
        const InvoiceLine* const reduced = find_reduced(position.lines, line.reduces);
        assert(reduced != nullptr && reduced->tax == line.tax);
    }
}

void check_document_numbers(const Party& party) {
    for (const Side side : {Side::buyer, Side::consignor}) {
        std::uint64_t last_number = 0;
        Units issued = 0;
        for (const Document& document : party.issued(side)) {
            assert(document.number > last_number);
            last_number = document.number;
            issued += document.charges.total();
            assert(document.purpose != Document::Purpose::cancellation || issued == 0);
        }
    }
}

// Each standing order that has a buyer is exactly one line of one invoice, and the totals of the
// items count exactly those orders.
void check_orders(const Sale& sale, const AccountTable& accounts, const CardTable& cards) {
    std::map<ItemId, Item> counted;
    for (const FoundMoney& found : cards.found) {
        if (found.sale_id != sale.id) continue;
        for (const FoundLine& line : found.lines) {
            counted[line.mark.item].add_to_held(line.held, line.mark.seats_per_unit());
        }
    }
    std::set<OrderId> charged;
    for (const auto& [id, buyer] : sale.ledger.parties) {
        for (const InvoiceLine& line : buyer.free_lines) {
            if (line.order == 0) continue;
            const Order& order = sale.ledger.order(line.order);
            const bool is_first = charged.insert(line.order).second;
            assert(is_first && !order.is_void &&
                   accounts.is_one_person(order.bidder, buyer.bidder));
            const InvoiceLine left = after_reductions(buyer, line);
            assert(order.amount == line.priced_units() &&
                   order.standing_amount() == left.priced_units());
            assert(left.included_tax.value_or(0) >= 0);
            assert(order.standing_quantity() >= 0);
            counted[order.item].add_to_count(order.standing_quantity(), order.seats_per_unit());
            counted[order.item].total += left.units;
        }
    }
    for (OrderId id = 1; id <= sale.ledger.orders.size(); ++id) {
        const Order& order = sale.ledger.order(id);
        assert(!order.is_held || (order.is_prepaid && !order.is_void && !charged.contains(id)));
        if (order.is_held) counted[order.item].add_to_held(order.quantity, order.seats_per_unit());
        assert(order.is_held == sale.ledger.order(purchase_of(sale.ledger, id)).is_held);
        if (order.is_void || order.is_held) continue;
        assert(sale.items.contains(order.item) && charged.contains(id) != order.bidder.empty());
        if (order.bidder.empty()) ++counted[order.item].kept_orders;
    }
    for (const auto& [id, item] : sale.items) {
        const Item& sums = counted[id];
        assert(item.count == sums.count && item.total == sums.total &&
               item.kept_orders == sums.kept_orders && item.held == sums.held);
        assert(item.further_seats == sums.further_seats);
        assert(!item.details.is_free || (item.details.admits && item.details.price == 0));
        assert(!item.details.stock || item.units_left() >= 0);
        assert(item.givers.size() <= limits::shown_givers);
        for (const auto& giver : item.givers) assert(charged.contains(giver.first));
    }
}

// The receipts in force certify each line at most once, and never more than was paid or given. For
// a settled invoice, they and the waiting ones certify all of its gifts, unless the giver is
// deleted.
void check_gift_receipts(const Sale& sale, const Party& buyer, const AuctionBook& book) {
    if (buyer.has_held_receipts) {
        assert(book.last_restore().is_waiting || book.last_restore().awaits_numbers);
        return;
    }
    const Account* const giver =
        book.accounts().find(book.accounts().holder_of(account_named(buyer.bidder)));
    const bool is_deleted = giver != nullptr && giver->state == AccountState::deleted;
    assert(buyer.waiting_receipts.empty() ||
           (giver != nullptr && !giver->has_name() && !is_deleted));
    Units certified = waiting_gift(buyer);
    std::set<std::pair<LineKind, std::uint64_t>> lines;
    for (const GiftReceipt& receipt : buyer.receipts) {
        if (!receipt.is_in_force()) continue;
        certified += receipt.gifts.gift();
        for (const GiftLine& line : receipt.gifts.lines) {
            const bool is_first = lines.emplace(line.kind, line.id).second;
            assert(is_first);
        }
    }
    const Units given = gifts_of(sale, buyer).gift();
    const bool is_open = balance_of(sale, buyer) > 0;
    assert(buyer.was_open == is_open);
    assert(certified <= given && certified <= std::max<Units>(sum_of(buyer.payments), 0));
    const bool is_followed =
        sale.ledger.last_change_of(PartyId::of(buyer.bidder)) == book.last_index() &&
        buyer.receipts.size() + buyer.waiting_receipts.size() < limits::max_documents;
    assert(is_open || !is_followed || is_deleted || certified == given);
}

// A correction keeps the date of each gift. A merge gives all removed lines the id 0.
void check_dates_of_gifts(const Party& buyer) {
    std::map<std::uint64_t, const Gifts*> by_number;
    for (const GiftReceipt& receipt : buyer.receipts) by_number[receipt.number] = &receipt.gifts;
    for (const GiftReceipt& receipt : buyer.receipts) {
        if (receipt.replaced_by == 0) continue;
        for (const GiftLine& line : receipt.gifts.lines) {
            const GiftLine* const next = by_number.at(receipt.replaced_by)->find(line);
            assert(line.id == 0 || next == nullptr || next->time_us == line.time_us);
        }
    }
}

// The order of a payment is one that the same person has paid at once.
void check_paid_orders(const Sale& sale, const Party& buyer, const AccountTable& accounts) {
    for (const Payment& payment : buyer.payments) {
        if (payment.order == 0 || payment.units < 0) continue;
        const Order& order = sale.ledger.order(payment.order);
        assert(order.is_prepaid && !order.is_held);
        assert(accounts.is_one_person(order.bidder, buyer.bidder));
    }
}

// The undone entries and their undos cancel each other.
void check_undos(const std::vector<Payment>& entries) {
    std::map<PaymentMethod, Units> sums;
    for (const Payment& entry : entries) {
        if (!entry.stands()) sums[entry.method] += entry.units;
    }
    for (const auto& [method, sum] : sums) assert(sum == 0);
}

// The postage is on the bill as lines for shipping, and only a delivery has a priced parcel.
void check_delivery(const Sale& sale, const Party& buyer) {
    const Delivery& delivery = buyer.delivery;
    const auto is_postage = [&delivery](const InvoiceLine& line) {
        return line.kind == LineKind::shipping && delivery.postage_lines.contains(line.id);
    };
    assert(std::ranges::count_if(buyer.free_lines, is_postage) ==
           std::ssize(delivery.postage_lines));
    assert(delivery.method == Delivery::Method::deliver || delivery.priced_lots.empty());
    assert(delivery_state(sale, buyer) != DeliveryState::to_send ||
           std::ranges::includes(buyer.bought, delivery.priced_lots));
    std::uint64_t last_id = 0;
    for (const Parcel& parcel : delivery.parcels) {
        assert(parcel.id > last_id && !parcel.lots.empty());
        last_id = parcel.id;
    }
}

// A merged account keeps lots or lines only if they are on the paid documents of a past sale, or if
// its holder's invoice has no room for them.
void check_merged(const Sale& sale, const Party& party, const AccountTable& accounts) {
    const AccountNumber number = account_named(party.bidder);
    if (!accounts.is_merged(number)) return;
    assert(!accounts.is_merged(accounts.holder_of(number)));
    if (!has_room_to_merge(sale, {number, accounts.holder_of(number)})) return;
    for (const Side side : {Side::buyer, Side::consignor}) {
        assert(not_issued(position_of(sale, party, side), party, side).lines.empty());
    }
    assert(balance_of(sale, party) == 0);
}

// The stored standing of each buyer is the one that her bills show.
void check_ticket_holders(const AuctionBook& book, const Sale& sale) {
    if (!sale.details.tickets_approve || sale.has_archived_ledger()) return;
    std::map<AccountNumber, TicketStanding> shown;
    for (const auto& [id, party] : sale.ledger.parties) {
        if (id.account == 0) continue;
        const AccountNumber holder = book.accounts().holder_of(id.account);
        const auto now = ticket_standing_of(sale, book.accounts(), book.billing().cards(), holder);
        if (now != TicketStanding::none) shown[holder] = now;
    }
    assert(shown == sale.ticket_holders);
}

}  // namespace

void check_ledger(const AuctionBook& book, const Sale& sale) {
    check_unsold_copies(book, sale.ledger);
    check_lot_links(sale.ledger);
    check_report_sums(sale);
    check_ticket_holders(book, sale);
    check_orders(sale, book.accounts(), book.billing().cards());
    for (const auto& [id, party] : sale.ledger.parties) {
        check_free_lines(sale, party);
        check_document_numbers(party);
        check_delivery(sale, party);
        check_undos(party.payments);
        check_undos(party.payouts);
        check_paid_orders(sale, party, book.accounts());
        check_merged(sale, party, book.accounts());
        if (sale.ledger.issues_receipts) check_gift_receipts(sale, party, book);
        check_dates_of_gifts(party);
        if (party.changed_index == book.last_index()) check_newest_line(sale, party);
    }
}

}  // namespace gavel::auction
