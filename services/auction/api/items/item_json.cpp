#include "services/auction/api/items/item_json.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/lot_json/lot_values.h"

namespace gavel::auction {
namespace {

// ---- Reading a value ---------------------------------------------------------------------------

std::string read_one_line(const Field& field) {
    std::string line = field.line();
    if (line.empty()) throw field.refusal(field.name + " is required");
    return line;
}

std::int64_t read_item_amount(const Field& field) {
    return field.money().units;
}

std::string read_item_description(const Field& field) {
    return field.text();
}

std::vector<std::int64_t> read_levels(const Field& field) {
    std::vector<std::int64_t> levels;
    for (const Field& entry : field.entries("levels")) levels.push_back(entry.money().units);
    return levels;
}

std::vector<std::string> read_level_texts(const Field& field) {
    std::vector<std::string> texts;
    for (const Field& entry : field.entries()) texts.push_back(entry.line());
    return texts;
}

OrderLine read_order_line(const Field& entry) {
    const Fields fields(entry);
    const Field id = fields.at("item_id");
    OrderLine line{parse_number<ItemId>(id.text()).value_or(0)};
    if (line.item == 0) throw id.refusal("item_id must be the id of an item");
    if (const auto field = fields.find("quantity")) line.quantity = field->whole_number();
    if (const auto field = fields.find("amount")) line.amount = read_units_or_zero(*field);
    return line;
}

// ---- Writing a value ---------------------------------------------------------------------------

// The JSON object of an item.
class ItemWriter : public SaleObject {
  public:
    ItemWriter(std::string& out, const Sale& sale)
        : SaleObject(out, sale), currency_(sale.details.currency) {}

    void amounts(std::string_view name, const std::vector<std::int64_t>& all) {
        JSONList entries = list(name);
        for (const std::int64_t amount : all) append_units(entries.next(), amount, currency_);
    }
    void units_with_tax(std::string_view name, std::int64_t net, Percent tax) {
        units(name, net + tax_on(net, tax, currency_.smallest_units()));
    }
    void texts(std::string_view name, const std::vector<std::string>& all) {
        begin(name) += json_text(nlohmann::json(all));
    }
    void image(std::string_view name, const Digest& hash) { hex(name, bytes_of(hash)); }

  private:
    const Currency& currency_;
};

// Leaves out a member that has the default value of its type.
template <auto Member, auto Write>
void write_item_member(ItemWriter& out, const char* name, const Item& item) {
    const auto& value = item.details.*Member;
    if constexpr (requires { value.has_value(); }) {
        if (value) std::invoke(Write, out, name, *value);
    } else if (value != std::remove_cvref_t<decltype(value)>()) {
        std::invoke(Write, out, name, value);
    }
}

void write_item_price(ItemWriter& out, const char* name, const Item& item) {
    const ItemDetails& details = item.details;
    if (details.is_appeal()) return;
    out.units(name, details.price);
    if (details.tax == 0) return;
    out.units_with_tax("price_with_tax", details.price,
                       details.price_includes_tax ? 0 : details.tax);
}

void write_item_seats(ItemWriter& out, const char* name, const Item& item) {
    if (item.details.admits) out.number(name, item.details.seats_per_unit());
}

void write_units_left(ItemWriter& out, const char* name, const Item& item) {
    if (item.details.stock) out.number(name, item.units_left());
}

void write_units_held(ItemWriter& out, const char* name, const Item& item) {
    if (item.held != 0) out.number(name, item.held);
}

// ---- The list of an item's fields --------------------------------------------------------------

// A member of an item's JSON object.
struct ItemField {
    const char* name = "";
    void (*write)(ItemWriter& out, const char* name, const Item& item) = nullptr;
    // Null for a computed member. REQUIRES: the request has the member `name`
    void (*take)(const Fields& fields, const char* name, SetItem& change) = nullptr;
};

void take_item_name(const Fields& fields, const char* name, SetItem& change) {
    change.name = read_one_line(fields.at(name));
}

// Null makes the item an appeal, and 0 a free ticket.
void take_item_price(const Fields& fields, const char* name, SetItem& change) {
    const auto field = fields.find(name);
    change.is_free = field && field->value == 0;
    change.price = field && !change.is_free ? read_item_amount(*field) : 0;
}

template <auto Changed, auto Read>
void take_or_clear(const Fields& fields, const char* name, SetItem& change) {
    fields.take(name, change.*Changed, [](const Field& field) { return std::invoke(Read, field); });
}

// A field that a JSON null clears.
template <auto Member, auto Changed, auto Read, auto Write>
constexpr ItemField clearable(const char* name) {
    return {name, write_item_member<Member, Write>, take_or_clear<Changed, Read>};
}

// In the order of responses, and of the checks of a request.
constexpr std::array all_item_fields{
    ItemField{"name", write_item_member<&ItemDetails::name, &ItemWriter::text>, take_item_name},
    ItemField{"price", write_item_price, take_item_price},
    clearable<&ItemDetails::levels, &SetItem::levels, read_levels, &ItemWriter::amounts>("levels"),
    clearable<&ItemDetails::stock, &SetItem::stock, &Field::whole_number, &ItemWriter::number>(
        "stock"),
    ItemField{"left", write_units_left},
    ItemField{"held", write_units_held},
    clearable<&ItemDetails::max_per_buyer, &SetItem::max_per_buyer, &Field::whole_number,
              &ItemWriter::number>("max_per_buyer"),
    clearable<&ItemDetails::goal, &SetItem::goal, read_item_amount, &ItemWriter::units>("goal"),
    clearable<&ItemDetails::value, &SetItem::value, read_units_or_zero, &ItemWriter::units>(
        "value"),
    clearable<&ItemDetails::tax, &SetItem::tax, read_percent, &ItemWriter::percent>("tax_percent"),
    clearable<&ItemDetails::price_includes_tax, &SetItem::price_includes_tax, &Field::flag,
              &ItemWriter::flag>("price_includes_tax"),
    clearable<&ItemDetails::description, &SetItem::description, read_item_description,
              &ItemWriter::text>("description"),
    clearable<&ItemDetails::image, &SetItem::image, read_image_hash, &ItemWriter::image>("image"),
    clearable<&ItemDetails::level_texts, &SetItem::level_texts, read_level_texts,
              &ItemWriter::texts>("level_texts"),
    clearable<&ItemDetails::is_available_in_preview, &SetItem::is_available_in_preview,
              &Field::flag, &ItemWriter::flag>("available_in_preview"),
    clearable<&ItemDetails::admits, &SetItem::admits, &Field::flag, &ItemWriter::flag>("admits"),
    clearable<&ItemDetails::is_available_after_close, &SetItem::is_available_after_close,
              &Field::flag, &ItemWriter::flag>("available_after_close"),
    ItemField{"seats", write_item_seats, take_or_clear<&SetItem::seats, &Field::whole_number>},
    clearable<&ItemDetails::on_sale_until_us, &SetItem::on_sale_until_us, &Field::time_us,
              &ItemWriter::time>("on_sale_until"),
};

// Anybody with an account can make a prepaid gift, under a name of her choice. The name of such a
// giver is therefore shown only if it is public anyway, or if the house has approved the account.
bool may_name_giver(const Sale& sale, OrderId id, const std::string& giver,
                    const AccountTable* accounts) {
    if (!sale.has_archived_ledger() && !sale.ledger.order(id).needs_no_limit()) return true;
    if (accounts == nullptr) return false;
    const AccountNumber number = account_named(giver);
    const Account* const account = accounts->find(number);
    return account == nullptr || !account->is_public_if_approved ||
           is_approved(sale, *accounts, number);
}

}  // namespace

bool asks_to_notify(const JSONRequest& request) {
    const nlohmann::json body = try_parse_json(request.body());
    const auto field = body.is_object() ? Fields(body).find("notify") : std::nullopt;
    return !field || field->flag();
}

SetItem read_item_fields(const nlohmann::json& object) {
    const Fields fields(object);
    SetItem change;
    for (const ItemField& row : all_item_fields) {
        if (row.take != nullptr && object.contains(row.name)) row.take(fields, row.name, change);
    }
    return change;
}

PlaceOrder read_order(const nlohmann::json& object) {
    const Fields fields(object);
    PlaceOrder order;
    if (fields.find("bidder")) order.party = read_bidder(object);
    if (const auto field = fields.find("quantity")) order.quantity = field->whole_number();
    if (const auto field = fields.find("amount")) order.amount = field->money().units;
    if (const auto field = fields.find("show_name")) order.shows_name = field->flag();
    if (const auto field = fields.find("over_capacity")) order.exceeds_capacity = field->flag();
    if (const auto field = fields.find("once")) order.is_once = field->flag();
    if (const auto field = fields.find("notify")) order.is_quiet = !field->flag();
    if (const auto field = fields.find("paddle")) {
        if (!order.party.empty()) throw field->refusal("give bidder or paddle, not both");
        order.paddle = read_one_line(*field);
    }
    if (const auto field = fields.find("replaces")) {
        order.replaces = parse_number<OrderId>(field->text()).value_or(0);
        if (order.replaces == 0) throw field->refusal("replaces must be the id of an order");
    }
    return order;
}

PlaceOrder read_purchase(const nlohmann::json& object) {
    const Fields fields(object);
    PlaceOrder purchase = read_order(object);
    std::vector<OrderLine> lines;
    for (const Field& entry : fields.at("lines").entries()) {
        const OrderLine line = read_order_line(entry);
        if (std::ranges::count(lines, line.item, &OrderLine::item) != 0) {
            throw entry.refusal("two lines have the same item_id: add their quantities");
        }
        lines.push_back(line);
        if (line.amount == 0 && Fields(entry).find("amount")) {
            purchase.free_items.push_back(line.item);
        }
    }
    purchase.item = lines.front().item;
    purchase.quantity = lines.front().quantity;
    purchase.amount = lines.front().amount;
    purchase.further_lines.assign(lines.begin() + 1, lines.end());
    return purchase;
}

ReleaseTickets read_ticket_release(const nlohmann::json& object) {
    const Fields fields(object);
    ReleaseTickets release;
    constexpr std::array kinds{"held", "unpaid", "free"};
    const std::array flags{&release.held, &release.unpaid, &release.free};
    for (const Field& entry : fields.at("kinds").entries()) {
        *flags.at(read_code<std::size_t>(entry, kinds)) = true;
    }
    if (const auto field = fields.find("buyers")) {
        for (const Field& entry : field->entries()) release.buyers.push_back(entry.person());
    }
    return release;
}

void append_item(std::string& out, const Sale& sale, ItemId id, const AccountTable* accounts,
                 bool is_for_staff) {
    if (!sale.items.contains(id)) {
        out += "null";
        return;
    }
    const Item& item = sale.items.at(id);
    ItemWriter members(out, sale);
    members.text("id", std::to_string(id));
    for (const ItemField& row : all_item_fields) row.write(members, row.name, item);
    members.number("count", item.count);
    if (is_for_staff || item.details.goal || sale.details.has_public_total()) {
        members.units("total", item.total);
    }
    JSONList givers = members.list("givers");
    for (auto giver = item.givers.rbegin(); giver != item.givers.rend(); ++giver) {
        if (may_name_giver(sale, giver->first, giver->second, accounts)) givers.text(giver->second);
    }
}

void append_items(std::string& out, const Sale& sale, const AccountTable* accounts,
                  bool is_for_staff) {
    JSONList items(out);
    for (const auto& [id, item] : sale.items) {
        append_item(items.next(), sale, id, accounts, is_for_staff);
    }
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
    if (order.included_rate != 0) members.flag("price_includes_tax", true);
    const auto item = sale.items.find(order.item);
    if (item != sale.items.end() && item->second.details.admits) {
        members.number("seats", order.standing_seats());
    }
    if (order.returned != 0) members.number("returned", order.returned);
    if (order.reduced != 0) members.units("reduced", order.reduced);
    members.time("time", order.time_us);
    if (order.is_prepaid) members.flag("pay_now", true);
    if (order.is_held) members.flag("held", true);
    if (!order.by.empty()) members.text("by", order.by);
}

}  // namespace gavel::auction
