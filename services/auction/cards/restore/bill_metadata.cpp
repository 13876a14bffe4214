#include "services/auction/cards/restore/bill_metadata.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/ledger.h"
#include "services/auction/cards/stripe_calls.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// A line takes two keys. SessionMarks take eight, and the bill itself one.
static_assert(2 * limits::max_marked_lines + 9 <= 50);
static_assert(limits::max_purchase_lines <= limits::max_marked_lines);

void each_marked_value(Is<LineMark> auto& line, const auto& visit) {
    visit("id", line.id);
    visit("time", line.time_us);
    visit("units", line.units);
    visit("tax", line.tax);
    visit("reduced", line.reduced);
    visit("refunded", line.is_refunded);
    visit("item", line.item);
    visit("item_time", line.item_created_us);
    visit("quantity", line.quantity);
    visit("returned", line.returned);
    visit("void", line.is_void);
    visit("prepaid", line.is_prepaid);
    visit("shows_name", line.shows_name);
    visit("by_desk", line.is_by_desk);
    visit("seats", line.seats);
    visit("includes_tax", line.includes_tax);
}

void each_marked_value(Is<BillMarks> auto& bill, const auto& visit) {
    visit("reduces_price", bill.reduces_price);
    visit("quantity", bill.quantity);
    visit("of_credit", bill.is_of_credit);
}

json marked_values(const auto& marks) {
    json object = json::object();
    each_marked_value(marks, [&object](const char* name, auto value) {
        if (value != decltype(value){}) object[name] = value;
    });
    return object;
}

void read_marked_values(const json& object, auto& marks) {
    each_marked_value(marks, [&object]<class T>(const char* name, T& value) {
        const json& given = member_of(object, name);
        const bool fits = std::is_same_v<T, bool> ? given.is_boolean() : given.is_number_unsigned();
        value = fits ? given.get<T>() : T{};
    });
}

}  // namespace

std::string metadata_form(const std::string& name, const std::string& value) {
    const std::string parameter = "metadata[" + name + ']';
    return value.empty() ? "" : '&' + form_text({{parameter.c_str(), value}});
}

std::string bill_form(const std::optional<BillMarks>& marks) {
    if (!marks) return "";
    std::string form = metadata_form("gavel_bill", json_text(marked_values(*marks)));
    std::size_t count = 0;
    for (const LineMark& line : marks->lines) {
        json values = marked_values(line);
        values["kind"] = line_kinds.at(static_cast<std::size_t>(line.kind));
        const std::string number = std::to_string(++count);
        form += metadata_form("gavel_line_" + number, json_text(values)) +
                metadata_form("gavel_name_" + number, line.name);
    }
    return form;
}

std::optional<BillMarks> bill_in(const json& object) {
    const auto value_of = [&object](const std::string& name) {
        return short_text_in(member_of(object, "metadata"), name.c_str());
    };
    const json bill = try_parse_json(value_of("gavel_bill"));
    if (!bill.is_object()) return std::nullopt;
    BillMarks marks;
    read_marked_values(bill, marks);
    marks.quantity = std::clamp<std::int64_t>(marks.quantity, 0, limits::max_item_units);
    for (std::size_t number = 1; number <= limits::max_marked_lines; ++number) {
        const json values = try_parse_json(value_of("gavel_line_" + std::to_string(number)));
        const auto* const kind =
            std::find(line_kinds.begin(), line_kinds.end(), word_in(values, "kind"));
        if (kind == line_kinds.end()) continue;
        LineMark line{.kind = static_cast<LineKind>(kind - line_kinds.begin()),
                      .name = value_of("gavel_name_" + std::to_string(number))};
        read_marked_values(values, line);
        if (line.is_valid()) marks.lines.push_back(std::move(line));
    }
    return marks;
}

}  // namespace gavel::auction
