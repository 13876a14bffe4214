#include <algorithm>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/guests/tickets.h"

// The part of AuctionBook that creates, changes and removes the items of a sale.
namespace gavel::auction {
namespace {

// Returns the item's current text for each amount in `levels`, or "" for an amount without one.
std::vector<std::string> texts_of_levels(const ItemDetails& details,
                                         const std::vector<std::int64_t>& levels) {
    std::vector<std::string> texts(levels.size());
    for (std::size_t i = 0; i < levels.size(); ++i) {
        for (std::size_t old = 0; old < details.level_texts.size(); ++old) {
            if (details.levels[old] == levels[i]) texts[i] = details.level_texts[old];
        }
    }
    return texts;
}

ItemDetails item_after(const SetItem& change, ItemDetails details) {
    const auto take = [](auto& value, const auto& wanted) {
        if (wanted) value = *wanted;
    };
    if (change.levels && !details.level_texts.empty()) {
        details.level_texts = texts_of_levels(details, *change.levels);
    }
    take(details.name, change.name);
    take(details.price, change.price);
    if (change.price) details.is_free = change.is_free && details.price == 0;
    take(details.seats, change.seats);
    take(details.levels, change.levels);
    take(details.stock, change.stock);
    take(details.max_per_buyer, change.max_per_buyer);
    take(details.goal, change.goal);
    take(details.value, change.value);
    take(details.tax, change.tax);
    take(details.description, change.description);
    take(details.image, change.image);
    take(details.level_texts, change.level_texts);
    take(details.is_available_in_preview, change.is_available_in_preview);
    take(details.admits, change.admits);
    take(details.is_available_after_close, change.is_available_after_close);
    take(details.price_includes_tax, change.price_includes_tax);
    take(details.on_sale_until_us, change.on_sale_until_us);
    return details;
}

// An order counts even if all of its units were returned, since its line stays on the invoice.
bool has_order_of(const Ledger& ledger, ItemId id) {
    return std::any_of(ledger.orders.begin(), ledger.orders.end(),
                       [id](const Order& order) { return order.item == id && !order.is_void; });
}

// Marks the buyers who have ordered the item and made a payment as changed, because the item's
// value determines how much of their payments is a gift.
void change_payers_of(Ledger& ledger, ItemId id, std::uint64_t index) {
    const auto is_of_item = [&](const InvoiceLine& line) {
        return line.order != 0 && ledger.order(line.order).item == id;
    };
    for (const auto& [party_id, buyer] : ledger.parties) {
        if (!buyer.payments.empty() &&
            std::any_of(buyer.free_lines.begin(), buyer.free_lines.end(), is_of_item)) {
            ledger.change(buyer.bidder, index);
        }
    }
}

// Gives the earlier orders of an item that becomes a ticket its number of seats. An order with
// returned units keeps its number, because a return refers to particular seats.
void give_seats_to_orders(Sale& sale, ItemId id, const ItemDetails& ticket) {
    for (OrderId number = 1; number <= sale.ledger.orders.size(); ++number) {
        Order& order = sale.ledger.orders[number - 1];
        if (order.item != id || order.is_void || order.bidder.empty()) continue;
        if (order.seats != 0 || order.returned != 0) continue;
        order.seats = ticket.seats;
        sale.ledger.seat_index.add(number, order);
        sale.items.at(id).further_seats += order.all_seats() - order.quantity;
    }
}

OutcomeCode check_item(const Sale& sale, const Item& item, const ItemDetails& after,
                       const SetItem& change) {
    std::vector<std::int64_t> amounts = after.levels;
    amounts.insert(amounts.end(), {after.price, after.goal, after.value.value_or(0)});
    for (const std::int64_t amount : amounts) {
        if (!sale.details.currency.can_express({amount})) return OutcomeCode::too_fine;
    }
    if (after.is_free && !after.admits) return OutcomeCode::free_without_admits;
    if (!after.is_appeal() && !after.levels.empty()) return OutcomeCode::levels_with_price;
    if (!after.level_texts.empty() && after.level_texts.size() != after.levels.size()) {
        return OutcomeCode::unfit_level_texts;
    }
    const bool loses_orders = (change.removes || after.is_appeal() != item.details.is_appeal()) &&
                              (item.held != 0 || has_order_of(sale.ledger, change.item));
    const bool lacks_units = after.stock && *after.stock < item.count + item.held;
    return loses_orders || lacks_units ? OutcomeCode::has_orders : OutcomeCode::accepted;
}

}  // namespace

Outcome AuctionBook::decide(const SetItem& change, const Command& command) {
    const auto outcome = [&change](OutcomeCode code, ItemId id = 0) {
        return Outcome{.code = code, .sale_id = change.sale_id, .affected = id};
    };
    Sale* const sale = sales_.find_mutable(change.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    const bool is_new = change.item == 0;
    if (is_new && sale->items.size() >= limits::max_items) return outcome(OutcomeCode::items_full);
    if (!is_new && !sale->items.contains(change.item)) return outcome(OutcomeCode::no_such_item);
    const Item before = is_new ? Item() : sale->items.at(change.item);
    ItemDetails after = item_after(change, before.details);
    const OutcomeCode code = check_item(*sale, before, after, change);
    if (code != OutcomeCode::accepted) return outcome(code);
    const bool becomes_ticket = after.admits && !before.details.admits;
    const std::int64_t seats = (before.count + before.held) * after.seats_per_unit();
    if (becomes_ticket && !sale->has_room_for(seats)) return outcome(OutcomeCode::over_capacity);
    if (becomes_ticket && after.seats > 1 &&
        sale->seats_taken() + seats > limits::max_seats_of_sale) {
        return outcome(OutcomeCode::seats_full);
    }

    const ItemId id = is_new ? ++sale->last_item : change.item;
    if (after.value != before.details.value && sale->ledger.issues_receipts) {
        change_payers_of(sale->ledger, id, last_index_);
    }
    if (becomes_ticket) {
        give_seats_to_orders(*sale, id, after);
        admit_buyers_of(*sale, accounts_, id);
    }
    const std::int64_t cost = before.details.unit_cost();
    if (command.rules_version >= Command::rules_of_0_8 && !before.details.is_appeal() &&
        after.unit_cost() > cost) {
        sale->items[id].cost_before_raise = std::min(before.cost_before_raise.value_or(cost), cost);
    }
    sale->items[id].details = std::move(after);
    if (is_new && command.rules_version >= Command::rules_with_bill_marks) {
        sale->items[id].created_us = time_us_;
    }
    if (change.removes) sale->items.erase(id);
    sales_.watch(sale->id);
    return outcome(code, id);
}

}  // namespace gavel::auction
