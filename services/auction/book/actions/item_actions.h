#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/book/actions/card_actions.h"
#include "services/auction/book/sale/item.h"

// The actions on items and their orders.
namespace gavel::auction {

// Values that are absent stay.
struct SetItem {
    SaleId sale_id = 0;
    ItemId item = 0;  // 0: a new one
    std::optional<std::string> name = {};
    std::optional<std::int64_t> price = {};
    std::optional<std::vector<std::int64_t>> levels = {};
    std::optional<std::optional<std::int64_t>> stock = {};
    std::optional<std::int64_t> max_per_buyer = {};
    std::optional<std::int64_t> goal = {};
    std::optional<std::optional<std::int64_t>> value = {};
    std::optional<Percent> tax = {};
    bool removes = false;
    std::optional<std::string> description = {};
    std::optional<std::optional<Digest>> image = {};
    // If only `levels` is given, each amount that stays keeps its text.
    std::optional<std::vector<std::string>> level_texts = {};
    std::optional<bool> is_available_in_preview = {};
    std::optional<bool> admits = {};
    std::optional<bool> is_available_after_close = {};
    std::optional<std::int64_t> seats = {};
    bool is_free = false;  // a `price` of 0 makes it a free ticket, and not an appeal
    std::optional<bool> price_includes_tax = {};
    std::optional<std::int64_t> on_sale_until_us = {};
    bool operator==(const SetItem&) const = default;
};

struct OrderLine {
    ItemId item = 0;
    std::int64_t quantity = 1;
    std::int64_t amount = 0;  // 0: the price of these units
    bool operator==(const OrderLine&) const = default;
};

// A purchase: places one order for each line, either all or none. The orders get consecutive ids,
// and the outcome has the first.
struct PlaceOrder {
    SaleId sale_id = 0;
    std::string party;  // "": see `paddle`
    // These three are the first OrderLine.
    ItemId item = 0;
    std::int64_t quantity = 1;
    std::int64_t amount = 0;
    bool shows_name = false;
    // Only from the desk.
    std::string paddle = {};
    bool is_once = false;  // refused if the desk has entered the same before
    OrderId replaces = 0;  // the gift of an unknown paddle that this order replaces
    // Only for an order that its buyer pays at once: the address to which the card page returns.
    std::string return_url = {};
    bool is_live = false;                       // the provider is not in test mode
    std::vector<OrderLine> further_lines = {};  // no item occurs in two lines
    bool exceeds_capacity = false;  // only from the desk: the sale's capacity does not apply
    bool is_quiet = false;          // the buyer gets no mail about it; not with a `return_url`
    std::optional<KeepCard> keep_card = {};  // only with a `return_url`
    std::vector<ItemId> free_items = {};     // the buyer has seen these without a price

    std::vector<OrderLine> lines() const {
        std::vector<OrderLine> all{{item, quantity, amount}};
        all.insert(all.end(), further_lines.begin(), further_lines.end());
        return all;
    }
    bool is_prepaid() const { return !return_url.empty(); }
    bool operator==(const PlaceOrder&) const = default;
};

struct VoidOrder {
    SaleId sale_id = 0;
    std::string party;  // "": the order names its buyer
    ItemId item = 0;
    OrderId order = 0;
    bool only_if_held = false;
    bool notifies = false;  // a buyer whose seats change gets a mail
    bool operator==(const VoidOrder&) const = default;
};

// Voids the tickets that tickets_to_release() selects. The outcome has the number of their seats.
struct ReleaseTickets {
    SaleId sale_id = 0;
    std::string party = {};  // always "", as it concerns several buyers
    // The kinds of tickets.
    bool held = false;
    bool unpaid = false;
    bool free = false;
    std::vector<std::string> buyers = {};  // none: all guests who are not approved
    bool notifies = false;                 // as in VoidOrder
    bool operator==(const ReleaseTickets&) const = default;
};

}  // namespace gavel::auction
