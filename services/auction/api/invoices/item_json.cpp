#include "services/auction/api/invoices/item_json.h"

#include <vector>

#include "common/base/text.h"
#include "services/auction/api/invoices/sale_object.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/json/lot_values.h"
#include "services/auction/json/presentation_json.h"

namespace gavel::auction {
namespace {

std::int64_t read_unit_count(const Field& field, std::int64_t least) {
    const std::int64_t count = field.whole_number();
    if (count >= least && count <= limits::max_item_units) return count;
    throw bad_request(field.name + " must be from " + std::to_string(least) + " to " +
                      std::to_string(limits::max_item_units));
}

std::string read_one_line(const Field& field, std::size_t max_bytes) {
    std::string line = read_line(field, max_bytes);
    if (line.empty()) throw bad_request(field.name + " is required");
    return line;
}

std::vector<std::int64_t> read_levels(const Field& field) {
    if (!field.value.is_array() || field.value.size() > limits::max_item_levels) {
        throw bad_request("levels must be a list of at most " +
                          std::to_string(limits::max_item_levels) + " amounts");
    }
    std::vector<std::int64_t> levels;
    for (const auto& level : field.value) levels.push_back(read_money(level, "levels").units);
    return levels;
}

std::vector<std::string> read_level_texts(const Field& field) {
    if (!field.value.is_array() || field.value.size() > limits::max_item_levels) {
        throw bad_request("level_texts must be a list with one text for each level");
    }
    std::vector<std::string> texts;
    for (const auto& text : field.value) {
        texts.push_back(read_line({text, "a text of level_texts"}, limits::max_level_text_bytes));
    }
    return texts;
}

// Anybody with an account can make a prepaid gift, under a name of her choice. The name of such a
// giver is therefore shown only if it is public anyway, or if the house has approved the account.
bool may_name_giver(const Sale& sale, OrderId id, const std::string& giver,
                    const AccountTable* accounts) {
    if (!sale.has_archived_ledger() && !sale.ledger.order(id).is_prepaid) return true;
    if (accounts == nullptr) return false;
    const AccountNumber number = account_named(giver);
    const Account* const account = accounts->find(number);
    return account == nullptr || !account->is_public_if_approved ||
           is_approved(sale, *accounts, number);
}

}  // namespace

SetItem read_item_fields(const nlohmann::json& object) {
    const Fields fields(object);
    fields.allow_only({"name", "price", "levels", "stock", "max_per_buyer", "goal", "value",
                       "tax_percent", "description", "image", "level_texts", "available_in_preview",
                       "admits"});
    const auto flag = [](const Field& field) { return field.flag(); };
    const auto amount = [](const Field& field) { return field.money().units; };
    SetItem change;
    if (object.contains("name"))
        change.name = read_one_line(fields.at("name"), limits::max_item_name_bytes);
    fields.take("price", change.price, amount);
    fields.take("levels", change.levels, &read_levels);
    fields.take("stock", change.stock,
                [](const Field& field) { return read_unit_count(field, 0); });
    fields.take("max_per_buyer", change.max_per_buyer,
                [](const Field& field) { return read_unit_count(field, 1); });
    fields.take("goal", change.goal, amount);
    fields.take("value", change.value, &read_units_or_zero);
    fields.take("tax_percent", change.tax, &read_percent);
    fields.take("description", change.description,
                [](const Field& field) { return field.text(limits::max_item_description_bytes); });
    fields.take("image", change.image, &read_image_hash);
    fields.take("level_texts", change.level_texts, &read_level_texts);
    fields.take("available_in_preview", change.is_available_in_preview, flag);
    fields.take("admits", change.admits, flag);
    return change;
}

PlaceOrder read_order(const nlohmann::json& object) {
    const Fields fields(object);
    fields.allow_only({"quantity", "amount", "bidder", "show_name", "paddle", "once", "replaces",
                       "pay_now", "return_to"});
    PlaceOrder order;
    if (fields.find("bidder")) order.party = read_bidder(object);
    if (const auto field = fields.find("quantity")) order.quantity = read_unit_count(*field, 1);
    if (const auto field = fields.find("amount")) order.amount = field->money().units;
    if (const auto field = fields.find("show_name")) order.shows_name = field->flag();
    if (const auto field = fields.find("once")) order.is_once = field->flag();
    if (const auto field = fields.find("paddle")) {
        if (!order.party.empty()) throw bad_request("give bidder or paddle, not both");
        order.paddle = read_one_line(*field, limits::max_lot_number_bytes);
    }
    if (const auto field = fields.find("replaces")) {
        order.replaces = parse_number<OrderId>(field->text()).value_or(0);
        if (order.replaces == 0) throw bad_request("replaces must be the id of an order");
    }
    return order;
}

void append_item(std::string& out, const Sale& sale, ItemId id, const AccountTable* accounts) {
    if (!sale.items.contains(id)) {
        out += "null";
        return;
    }
    const Item& item = sale.items.at(id);
    const ItemDetails& details = item.details;
    SaleObject members(out, sale);
    members.text("id", std::to_string(id));
    members.text("name", details.name);
    if (!details.is_appeal()) members.units("price", details.price);
    if (!details.levels.empty()) {
        members.begin("levels") += '[';
        for (const std::int64_t level : details.levels) {
            append_units(out, level, sale.details.currency);
            out += ',';
        }
        out.back() = ']';
    }
    if (details.stock) {
        members.number("stock", *details.stock);
        members.number("left", item.units_left());
    }
    if (item.held != 0) members.number("held", item.held);
    if (details.max_per_buyer != 0) members.number("max_per_buyer", details.max_per_buyer);
    if (details.goal != 0) members.units("goal", details.goal);
    if (details.value) members.units("value", *details.value);
    if (details.tax != 0) members.percent("tax_percent", details.tax);
    if (!details.description.empty()) members.text("description", details.description);
    if (details.image) append_image(members, "image", details.image);
    if (!details.level_texts.empty()) {
        members.begin("level_texts") += json_text(nlohmann::json(details.level_texts));
    }
    if (details.is_available_in_preview) members.flag("available_in_preview", true);
    if (details.admits) members.flag("admits", true);
    members.number("count", item.count);
    members.units("total", item.total);
    members.begin("givers") += '[';
    for (auto giver = item.givers.rbegin(); giver != item.givers.rend(); ++giver) {
        if (!may_name_giver(sale, giver->first, giver->second, accounts)) continue;
        if (out.back() != '[') out += ',';
        append_json_string(out, giver->second);
    }
    out += ']';
}

void append_items(std::string& out, const Sale& sale, const AccountTable* accounts) {
    out += '[';
    for (const auto& [id, item] : sale.items) append_item(out, sale, id, accounts);
    out += ']';
}

void append_order(std::string& out, const Sale& sale, OrderId id) {
    const Order& order = sale.ledger.order(id);
    SaleObject members(out, sale);
    members.text("id", std::to_string(id));
    members.text("item_id", std::to_string(order.item));
    members.text_or_null("bidder", order.bidder);
    if (!order.paddle.empty()) members.text("paddle", order.paddle);
    members.number("quantity", order.standing_quantity());
    members.units("amount", order.standing_amount());
    if (order.returned != 0) members.number("returned", order.returned);
    if (order.reduced != 0) members.units("reduced", order.reduced);
    members.time("time", order.time_us);
    if (order.is_prepaid) members.flag("pay_now", true);
    if (order.is_held) members.flag("held", true);
    if (!order.by.empty()) members.text("by", order.by);
}

}  // namespace gavel::auction
