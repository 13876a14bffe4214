#include "services/auction/api/sales/sale_fields.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/accounts/account_fields.h"
#include "services/auction/api/sales/presentation_json.h"
#include "services/auction/api/sales/raised.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/format/sale_fields.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/auction/lot_json/lot_values.h"
#include "services/contract/fields.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// ---- Reading a value ---------------------------------------------------------------------------

const std::string& read_sale_text(const Field& field) {
    return field.text();
}

std::int64_t read_positive_units(const Field& field) {
    return field.money().units;
}

SeatQuestion read_seat_question(const Field& field) {
    const Fields fields(field);
    SeatQuestion question{fields.at("text").line()};
    if (question.text.empty()) throw fields.refusal("text", "text of seat_question is required");
    const auto choices = fields.find("choices");
    if (!choices) return question;
    for (const Field& entry : choices->entries("a choice of seat_question")) {
        std::string choice = entry.line();
        if (choice.empty()) throw entry.refusal(entry.name + " is empty");
        if (std::ranges::count(question.choices, choice) != 0) {
            throw entry.refusal(entry.name + " occurs twice");
        }
        question.choices.push_back(std::move(choice));
    }
    return question;
}

// The dashboard shows this URL as a link, so only http and https are allowed.
std::string read_video_url(const Field& field) {
    const std::string& url = field.text();
    const auto is_blank = [](unsigned char c) { return c <= ' '; };
    const bool is_link = (url.starts_with("https://") || url.starts_with("http://")) &&
                         !url.ends_with("://") && std::none_of(url.begin(), url.end(), is_blank);
    if (is_link || url.empty()) return url;
    throw field.refusal("video_url must be a link, like https://example.org/live");
}

// Validates the defaults by reading them as the rules of a lot. If no currency is given, CLF is
// used, whose four decimals can express any step.
std::string read_defaults(const Field& field, const std::optional<Currency>& currency) {
    json lot = field.value;
    lot["currency"] = currency ? currency->code : "CLF";
    if (lot.contains("buy_now_policy")) lot["buy_now_price"] = 2;
    try {
        read_rules(lot, {Money::units_per_whole}, true);
    } catch (const HTTPError& error) {
        const auto rule = error.headers().find(param_header);
        throw invalid_field(rule ? member_path(field.path, *rule) : field.path, error.what(),
                            error.status_and_code());
    }
    std::string text = field.value.empty() ? "" : json_text(field.value);
    if (text.size() <= limits::max_defaults_bytes) return text;
    throw field.refusal("defaults are longer than " + std::to_string(limits::max_defaults_bytes) +
                        " bytes");
}

// ---- Reading a field into an edit --------------------------------------------------------------

// A JSON null resets the field to the default of its type.
template <auto Edited, auto Read>
void take_or_reset(const Fields& fields, const char* name, EditSale& edit) {
    fields.take(name, edit.*Edited, [](const Field& field) { return std::invoke(Read, field); });
}

void take_sale_name(const Fields& fields, const char* name, EditSale& edit) {
    const Field field = fields.at(name);
    const std::string text = field.line();
    if (text.empty()) throw field.refusal("name is required");
    edit.name = text;
}

void take_sale_currency(const Fields& fields, const char* name, EditSale& edit) {
    edit.currency = read_currency(fields.at(name));
}

void take_listed(const Fields& fields, const char* name, EditSale& edit) {
    const auto field = fields.find(name);
    edit.is_listed = !field || field->flag();
}

// REQUIRES: the currency has been read
void take_defaults(const Fields& fields, const char* name, EditSale& edit) {
    const auto field = fields.find(name);
    edit.defaults = field ? read_defaults(*field, edit.currency) : "";
}

void take_guest_limit(const Fields& fields, const char* name, EditSale& edit) {
    const auto field = fields.find(name);
    edit.guest_limit_units = field ? read_limit_units(field->value, name) : any_amount;
}

// ---- Writing -----------------------------------------------------------------------------------

// The JSON object of a sale. Each function writes one member, or leaves it out.
class SaleWriter : public JSONObject {
  public:
    SaleWriter(std::string& out, const Sale& of_sale, const SaleView& in_view)
        : JSONObject(out), sale(of_sale), view(in_view) {}

    void time_or_null(const char* name, std::int64_t unix_us) {
        if (unix_us != 0) return time(name, unix_us);
        null(name);
    }
    void units_or_null(const char* name, std::int64_t units) {
        if (units != 0) return append_units(begin(name), units, sale.details.currency);
        null(name);
    }
    void money_if_set(const char* name, std::int64_t units) {
        if (units != 0) money(name, {units});
    }
    void number_if_set(const char* name, std::int64_t value) {
        if (value != 0) number(name, value);
    }
    void question_if_set(const char* name, const SeatQuestion& question) {
        if (question.text.empty()) return;
        json object{{"text", question.text}};
        if (!question.choices.empty()) object["choices"] = question.choices;
        begin(name) += json_text(object);
    }
    void flag_if_set(const char* name, bool value) {
        if (value) flag(name, true);
    }
    void image_or_null(const char* name, const std::optional<Digest>& image) {
        append_image(*this, name, image);
    }
    void currency_code(const char* name, const Currency& currency) { text(name, currency.code); }
    void rendered_object(const char* name, const std::string& object) {
        begin(name) += object.empty() ? "{}" : object;
    }
    void fees(const char* name, const Fees& value) {
        append_fees(begin(name), value, sale.details.currency, view.is_for_staff);
    }
    void guest_limit(const char* name, const std::optional<std::int64_t>& units) {
        // Guests need to know the limit that a ticket gives.
        const bool is_shown = view.is_for_staff || sale.details.tickets_approve;
        if (is_shown && units) append_limit(*this, *units, name);
    }
    void sponsors(const char* name, const std::vector<Sponsor>& all) {
        append_sponsors(begin(name), all);
    }

    const Sale& sale;
    const SaleView& view;
};

template <auto Member, auto Write>
void write_sale_member(SaleWriter& out, const char* name) {
    std::invoke(Write, out, name, sale_member(out.sale.details, Member));
}

void write_progress(SaleWriter& out, const char*) {
    const Sale& sale = out.sale;
    const SaleTable& sales = out.view.book.sales();
    out.text("state", to_string(sale.state));
    out.number("lot_count", static_cast<std::int64_t>(sale.lots.size()));
    out.number("open_lots", sales.open_lots(sale.id));
    out.money("total", {sales.total_units(sale)});
    out.number("live_lots", sales.live_lots(sale.id));
    out.text_or_null("on_block", sale.on_block == 0 ? "" : std::to_string(sale.on_block));
}

void write_admission(SaleWriter& out, const char*) {
    if (out.view.cards.in(out.sale) != CardMode::off) out.flag("takes_cards", true);
    out.flag("has_paddles", out.sale.guests.has_paddles());
}

void write_item_counts(SaleWriter& out, const char*) {
    std::int64_t appeals = 0;
    std::int64_t tickets = 0;
    bool has_late_appeal = false;
    for (const auto& [id, item] : out.sale.items) {
        appeals += item.details.is_appeal() ? 1 : 0;
        tickets += item.details.admits ? 1 : 0;
        has_late_appeal |= item.details.is_appeal() && item.details.is_available_after_close;
    }
    out.number("item_count", static_cast<std::int64_t>(out.sale.items.size()));
    out.number("appeal_count", appeals);
    out.number("ticket_count", tickets);
    if (tickets != 0) out.number("seats_taken", out.sale.seats_taken());
    if (has_late_appeal) out.flag("takes_gifts_after_close", true);
}

// The parts are only for the staff, since `lots` and the sale's `total` would give the discounts.
void write_raised(SaleWriter& out, const char* name) {
    if (!out.view.is_for_staff && !out.sale.details.has_public_total()) return;
    const Sale& sale = out.view.with_ledger != nullptr ? *out.view.with_ledger : out.sale;
    if (const auto raised = raised_in(out.view.book, sale)) {
        JSONObject sums = out.object(name);
        if (out.view.is_for_staff) return add_raised(sums, *raised, sale.details.currency);
        append_units(sums.begin("total"), raised->total(), sale.details.currency);
    }
}

void write_ticket_offer(SaleWriter& out, const char*) {
    const Sale& sale = out.sale;
    bool is_selling = false;
    std::int64_t until_us = 0;
    for (const auto& [id, item] : sale.items) {
        const ItemDetails& ticket = item.details;
        if (!ticket.admits || !sale.offers(ticket) ||
            sale.is_offer_over(ticket, out.view.unix_us) ||
            (ticket.stock && item.units_left() <= 0) ||
            !sale.has_room_for(ticket.seats_per_unit())) {
            continue;
        }
        is_selling = true;
        until_us = std::max(until_us, sale.end_of_offer_us(ticket));
    }
    out.flag_if_set("sells_tickets", is_selling);
    if (until_us != 0) out.time("tickets_until", until_us);
}

void write_seats_left(SaleWriter& out, const char* name) {
    if (out.sale.details.capacity == 0) return;
    out.number(name, std::max<std::int64_t>(out.sale.seats_left(), 0));
}

void write_has_description(SaleWriter& out, const char* name) {
    out.flag(name, !out.sale.details.announcement.description.empty());
}

void write_screen(SaleWriter& out, const char* name) {
    append_screen(out.begin(name), out.sale.details);
}

void write_lot_ids(SaleWriter& out, const char* name) {
    JSONList ids = out.list(name);
    for (const Sale::Lot& lot : out.sale.lots) ids.text(std::to_string(lot.id));
}

// ---- Kinds of rows -----------------------------------------------------------------------------

// A member of a sale's JSON object. A row without a name writes several computed members.
struct SaleField {
    using Take = void (*)(const Fields& fields, const char* name, EditSale& edit);

    const char* name = "";
    void (*write)(SaleWriter& out, const char* name) = nullptr;
    // Null if an edit cannot change the member. REQUIRES: the request has the member `name`
    Take take = nullptr;
    // The smallest response that has the member.
    SaleExtent shown_from = SaleExtent::in_list;
};

template <auto Member, auto Write>
constexpr SaleField sale_field(const char* name, SaleField::Take take) {
    return {name, write_sale_member<Member, Write>, take};
}

template <auto Member, auto Edited, auto Read, auto Write>
constexpr SaleField resettable(const char* name) {
    return sale_field<Member, Write>(name, take_or_reset<Edited, Read>);
}

constexpr SaleField not_in_lists(SaleField row) {
    row.shown_from = SaleExtent::whole;
    return row;
}

// ---- The list, in the order of responses -------------------------------------------------------

constexpr std::array all_sale_fields{
    sale_field<&SaleDetails::name, &SaleWriter::text>("name", take_sale_name),
    sale_field<&SaleDetails::currency, &SaleWriter::currency_code>("currency", take_sale_currency),
    resettable<&SaleDetails::time_zone, &EditSale::time_zone, read_sale_text,
               &SaleWriter::text_or_null>("time_zone"),
    resettable<&SaleDetails::opens_at_us, &EditSale::opens_at_us, &Field::time_us,
               &SaleWriter::time_or_null>("opens_at"),
    resettable<&SaleDetails::closes_at_us, &EditSale::closes_at_us, &Field::time_us,
               &SaleWriter::time_or_null>("closes_at"),
    resettable<&SaleDetails::interval_seconds, &EditSale::interval_seconds, &Field::whole_number,
               &SaleWriter::number>("interval_seconds"),
    sale_field<&SaleDetails::is_listed, &SaleWriter::flag>("listed", take_listed),
    // Only read_new_sale() reads this field.
    sale_field<&SaleDetails::is_rehearsal, &SaleWriter::flag>("rehearsal", nullptr),
    sale_field<&SaleDetails::defaults, &SaleWriter::rendered_object>("defaults", take_defaults),
    resettable<&SaleDetails::fees, &EditSale::fees, read_fees, &SaleWriter::fees>("fees"),
    not_in_lists(
        resettable<&SaleDetails::terms, &EditSale::terms, read_sale_text, &SaleWriter::text>(
            "terms")),
    SaleField{"", write_progress},
    resettable<&SaleDetails::video_url, &EditSale::video_url, read_video_url,
               &SaleWriter::text_or_null>("video_url"),
    sale_field<&SaleDetails::guest_limit_units, &SaleWriter::guest_limit>("guest_limit",
                                                                          take_guest_limit),
    resettable<&SaleDetails::card_limit_units, &EditSale::card_limit_units, read_units_or_zero,
               &SaleWriter::money_if_set>("card_limit"),
    resettable<&SaleDetails::offers_delivery, &EditSale::offers_delivery, &Field::flag,
               &SaleWriter::flag_if_set>("delivery"),
    resettable<&SaleDetails::capacity, &EditSale::capacity, &Field::whole_number,
               &SaleWriter::number_if_set>("capacity"),
    SaleField{"seats_left", write_seats_left},
    SaleField{"", write_ticket_offer},
    resettable<&SaleDetails::seat_question, &EditSale::seat_question, read_seat_question,
               &SaleWriter::question_if_set>("seat_question"),
    resettable<&SaleDetails::tickets_approve, &EditSale::tickets_approve, &Field::flag,
               &SaleWriter::flag_if_set>("tickets_approve"),
    resettable<&SaleDetails::pay_at_door, &EditSale::pay_at_door, &Field::flag,
               &SaleWriter::flag_if_set>("pay_at_door"),
    SaleField{"", write_admission},
    SaleField{"", write_item_counts},
    SaleField{"raised", write_raised},
    resettable<&Announcement::cover, &EditSale::cover, read_image_hash, &SaleWriter::image_or_null>(
        "cover"),
    resettable<&Announcement::place, &EditSale::place, &Field::line, &SaleWriter::text_or_null>(
        "place"),
    resettable<&Announcement::starts_at_us, &EditSale::starts_at_us, &Field::time_us,
               &SaleWriter::time_or_null>("starts_at"),
    resettable<&SaleDetails::ends_at_us, &EditSale::ends_at_us, &Field::time_us,
               &SaleWriter::time_or_null>("ends_at"),
    resettable<&Announcement::goal_units, &EditSale::goal_units, read_positive_units,
               &SaleWriter::units_or_null>("goal"),
    resettable<&SaleDetails::shows_total, &EditSale::shows_total, &Field::flag,
               &SaleWriter::flag_if_set>("show_total"),
    SaleField{"has_description", write_has_description},
    not_in_lists(resettable<&Announcement::description, &EditSale::description, read_sale_text,
                            &SaleWriter::text>("description")),
    not_in_lists(resettable<&Announcement::sponsors, &EditSale::sponsors, read_sponsors,
                            &SaleWriter::sponsors>("sponsors")),
    not_in_lists({"screen", write_screen}),
    SaleField{.name = "lot_ids", .write = write_lot_ids, .shown_from = SaleExtent::with_lot_ids},
};

EditSale read_sale_fields(const json& object) {
    const Fields fields(object);
    EditSale edit;
    for (const SaleField& row : all_sale_fields) {
        if (row.take != nullptr && object.contains(row.name)) row.take(fields, row.name, edit);
    }
    return edit;
}

// Completes the member `name` of an edit, if it is an object, from the object that is in force.
void keep_omitted(json& edit, const char* name, const std::string& in_force) {
    if (!edit.contains(name) || !edit[name].is_object()) return;
    json merged = in_force.empty() ? json::object() : parse_json(in_force);
    merged.update(edit[name]);
    for (const auto& [member, value] : edit[name].items()) {
        if (value.is_null()) merged.erase(member);
    }
    edit[name] = std::move(merged);
}

}  // namespace

CreateSale read_new_sale(const json& object) {
    SaleDetails details = sale_after(read_sale_fields(object), {});
    details.is_rehearsal = Fields(object).is_set("rehearsal");
    return {std::move(details)};
}

EditSale read_sale_edit(json object, const Sale* sale) {
    if (sale != nullptr) {
        std::string fees;
        append_fees(fees, sale->details.fees, sale->details.currency, true);
        keep_omitted(object, "fees", fees);
        keep_omitted(object, "defaults", sale->details.defaults);
    }
    return read_sale_fields(object);
}

void append_sale(std::string& out, const Sale& sale, const SaleView& view) {
    SaleWriter members(out, sale, view);
    members.text("id", std::to_string(sale.id));
    for (const SaleField& row : all_sale_fields) {
        if (view.extent >= row.shown_from) row.write(members, row.name);
    }
}

}  // namespace gavel::auction
