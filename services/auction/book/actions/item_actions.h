#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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
    bool operator==(const SetItem&) const = default;
};

// All units or none.
struct PlaceOrder {
    SaleId sale_id = 0;
    std::string party;  // "": see `paddle`
    ItemId item = 0;
    std::int64_t quantity = 1;
    std::int64_t amount = 0;  // 0: the price of these units
    bool shows_name = false;
    // Only from the desk.
    std::string paddle = {};
    bool is_once = false;  // refused if the desk has entered the same before
    OrderId replaces = 0;  // the gift of an unknown paddle that this order replaces
    // Only for an order that its buyer pays at once: the address to which the card page returns.
    std::string return_url = {};
    bool is_live = false;  // the provider is not in test mode

    bool is_prepaid() const { return !return_url.empty(); }
    bool operator==(const PlaceOrder&) const = default;
};

struct VoidOrder {
    SaleId sale_id = 0;
    std::string party;  // "": the order names its buyer
    ItemId item = 0;
    OrderId order = 0;
    bool only_if_held = false;
    bool operator==(const VoidOrder&) const = default;
};

}  // namespace gavel::auction
