#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/auction.h"

// Items, which many guests can order without bidding: gifts to an appeal, seats, tickets. Amounts
// are in units of Money, and without tax unless a price includes it.
namespace gavel::auction {

// Both count from 1 in their sale.
using ItemId = std::uint32_t;
using OrderId = std::uint32_t;

// What the house chooses for an item.
struct ItemDetails {
    std::string name;
    std::int64_t price = 0;                 // 0: it is an appeal, or `is_free`
    std::vector<std::int64_t> levels = {};  // amounts that an appeal proposes
    std::optional<std::int64_t> stock = {};
    std::int64_t max_per_buyer = 0;          // 0: any number
    std::int64_t goal = 0;                   // 0: none
    std::optional<std::int64_t> value = {};  // of one unit, for gift receipts
    Percent tax = 0;
    std::string description = {};
    std::optional<Digest> image = {};
    std::vector<std::string> level_texts = {};  // what each level pays for; none, or one for each
    bool is_available_in_preview = false;
    bool admits = false;  // it is a ticket: its buyer joins the guest list
    bool is_available_after_close = false;
    std::int64_t seats = 0;  // the people whom one unit of a ticket admits; 0: not chosen, so one
    bool is_free = false;    // a ticket with the price 0. An appeal can admit its givers, too
    bool price_includes_tax = false;
    std::int64_t on_sale_until_us = 0;  // Unix time; 0: none

    bool is_appeal() const { return price == 0 && !is_free; }
    std::int64_t seats_per_unit() const { return seats == 0 ? 1 : seats; }
    // The price of one unit with its tax, not rounded to the currency.
    std::int64_t unit_cost() const {
        return price_includes_tax
                   ? price
                   : price + static_cast<std::int64_t>(Units{price} * tax / hundred_percent);
    }
    bool operator==(const ItemDetails&) const = default;
};

// The public data of an item. It stays in the book when the sale's ledger is archived.
struct Item {
    ItemDetails details;
    std::int64_t count = 0;                      // of the ordered units
    std::int64_t total = 0;                      // always without tax
    std::map<OrderId, std::string> givers = {};  // latest buyers who show their name, each once
    std::uint32_t kept_orders = 0;               // gifts of unknown paddles, with no buyer yet
    std::int64_t held = 0;  // units of held orders and of each FoundLine; they are not in `count`
    std::int64_t created_us = 0;  // log time; 0 before format 29
    // The seats of the units in `count` and `held`, apart from the first seat of each unit.
    std::int64_t further_seats = 0;
    // The lowest unit_cost() that was later raised; recorded from format 36 on.
    std::optional<std::int64_t> cost_before_raise = {};

    // REQUIRES: it has a stock
    std::int64_t units_left() const { return details.stock.value_or(0) - count - held; }
    std::int64_t seats_taken() const { return details.admits ? count + held + further_seats : 0; }
    // `units` may be negative.
    void add_to_count(std::int64_t units, std::int64_t seats_per_unit) {
        count += units;
        further_seats += units * (seats_per_unit - 1);
    }
    void add_to_held(std::int64_t units, std::int64_t seats_per_unit) {
        held += units;
        further_seats += units * (seats_per_unit - 1);
    }
    bool operator==(const Item&) const = default;
};

// An order of an item. Orders are private, and stored in the ledger. A standing order with a buyer
// is also a free line of an invoice.
struct Order {
    ItemId item = 0;
    std::string bidder;  // "": the desk has kept the gift of an unknown paddle
    std::string paddle;  // of such a gift
    std::int64_t quantity = 1;
    std::int64_t amount = 0;  // of all units
    std::int64_t time_us = 0;
    std::string by = {};  // the account at the desk; "": the buyer has ordered
    bool is_void = false;
    bool shows_name = false;  // not known before format 22
    // The quantity returned and the amount taken off by the discounts on the order's line. A gift
    // that is refunded in full counts as returned.
    std::int64_t returned = 0;
    std::int64_t reduced = 0;
    bool is_prepaid = false;  // it stands only once it is paid, and counts against no limit
    bool is_held = false;     // such an order reserves its units until then, and is on no invoice
    OrderId first_id = 0;     // the id that it had before a restore lost it; 0: it was never lost
    // ItemDetails::seats when it was placed, or when its item became a ticket. It has seats only
    // while its item admits.
    std::int64_t seats = 0;
    OrderId placed_with = 0;  // the first order of its purchase; 0: it is the first
    // A ticket of a sale with `pay_at_door`. Like a prepaid one, it counts against no limit.
    bool is_due_at_door = false;
    Percent included_rate = 0;  // of the tax that `amount` and `reduced` include
    // Goods that are worth more than their price lower the gifts of the same purchase.
    bool offsets_gifts = false;

    std::int64_t seats_per_unit() const { return seats == 0 ? 1 : seats; }
    // A guest can place such an order without any limit.
    bool needs_no_limit() const { return is_prepaid || is_due_at_door || amount == 0; }
    std::int64_t all_seats() const { return quantity * seats_per_unit(); }
    std::int64_t standing_seats() const { return standing_quantity() * seats_per_unit(); }
    std::int64_t standing_quantity() const { return quantity - returned; }
    std::int64_t standing_amount() const { return amount - reduced; }
    bool operator==(const Order&) const = default;
};

}  // namespace gavel::auction
