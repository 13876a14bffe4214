#include "services/auction/lot_json/lot_fields.h"

#include <array>
#include <functional>
#include <optional>
#include <vector>

#include "services/auction/lot_json/fees_json.h"
#include "services/auction/lot_json/lot_values.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using Group = LotField::Group;

// ---- Reading and writing one member ------------------------------------------------------------

const std::string& read_text(const Field& field) {
    return field.text();
}

template <auto Member, auto Read>
void set_rule(const Field& field, CreateAuction& create) {
    (*create.rules).*Member = std::invoke(Read, field);
}

template <auto Member, auto Read>
void set_detail(const Field& field, CreateAuction& create) {
    create.details.*Member = std::invoke(Read, field);
}

// These checks apply to a create. For an edit the book makes them, since it knows the lot's other
// values.
template <auto Member>
void set_estimate(const Field& field, CreateAuction& create) {
    const Money amount = field.money();
    const std::string refusal =
        create.rules ? amount_refusal(*create.rules, amount, field.name) : "";
    if (!refusal.empty()) throw field.refusal(refusal);
    create.details.*Member = amount;
    if (!create.details.has_reversed_estimates()) return;
    create.details.*Member = std::nullopt;
    throw field.refusal(reversed_estimates_message);
}

void set_lot_number(const Field& field, CreateAuction& create) {
    create.lot_number = read_lot_number(field);
}

// Every lot of a sale has rules, but a lot that is read from a forged proof may lack them.
void set_live(const Field& field, CreateAuction& create) {
    if (create.rules) create.rules->is_live = field.flag();
}

// A forged proof has passed no schema, and its units would overflow a sum.
void set_units(const Field& field, CreateAuction& create) {
    const std::int64_t units = field.whole_number();
    if (units < 1 || units > limits::max_lot_units) {
        throw field.refusal("units must be from 1 to " + std::to_string(limits::max_lot_units));
    }
    if (create.rules && units > 1) create.rules->units = units;
}

template <auto Edited, auto ReadFromObject>
void edit_basic(const nlohmann::json& object, const char*, EditAuction& edit) {
    edit.*Edited = ReadFromObject(object);
}

// A JSON null resets the field to its default.
template <auto Edited, auto Read>
void edit_or_reset(const nlohmann::json& object, const char* name, EditAuction& edit) {
    auto& value = (edit.*Edited).emplace();
    if (const auto field = Fields(object).find(name)) value = std::invoke(Read, *field);
}

void edit_lot_number(const nlohmann::json& object, const char* name, EditAuction& edit) {
    edit.lot_number = read_lot_number(Fields(object).at(name));
}

// The caller adds the rules of the kind.
void edit_kind(const nlohmann::json& object, const char* name, EditAuction& edit) {
    edit.kind = LotKind{.is_live = Fields(object).at(name).flag()};
}

void write_if_set(JSONMembers& members, const char* name, const std::string& text) {
    if (!text.empty()) members.text(name, text);
}

void write_if_set(JSONMembers& members, const char* name, const std::vector<LotImage>& images) {
    if (!images.empty()) append_images(members.begin(name), images);
}

void write_if_set(JSONMembers& members, const char* name, const std::optional<Money>& amount) {
    if (amount) members.money(name, *amount);
}

void write_if_set(JSONMembers& members, const char* name, const std::optional<Percent>& percent) {
    if (percent) append_percent(members.begin(name), *percent);
}

void write_if_set(JSONMembers& members, const char* name,
                  const std::optional<std::int64_t>& units) {
    if (units) members.money(name, {*units});
}

template <auto Member>
void write_detail(JSONMembers& members, const char* name, const LotDetails& details) {
    write_if_set(members, name, details.*Member);
}

// ---- Kinds of rows -----------------------------------------------------------------------------

template <auto Edited, auto ReadFromObject>
constexpr LotField basic(const char* name) {
    return {name, Group::basic, nullptr, edit_basic<Edited, ReadFromObject>};
}

template <auto Member, auto Read>
constexpr LotField fixed_rule(const char* name) {
    return {name, Group::rule, set_rule<Member, Read>};
}

template <auto Member, auto Edited, auto Read>
constexpr LotField rule(const char* name) {
    return {name, Group::rule, set_rule<Member, Read>, edit_or_reset<Edited, Read>};
}

template <auto Member, auto Edited, auto Read>
constexpr LotField detail(const char* name) {
    return {.name = name,
            .group = Group::detail,
            .read = set_detail<Member, Read>,
            .read_edit = edit_or_reset<Edited, Read>,
            .write = write_detail<Member>};
}

template <auto Member, auto Edited>
constexpr LotField searched_text(const char* name) {
    LotField row = detail<Member, Edited, read_text>(name);
    row.searched = Member;
    return row;
}

template <auto Member, auto Edited>
constexpr LotField estimate(const char* name) {
    LotField row = detail<Member, Edited, &Field::money>(name);
    row.read = set_estimate<Member>;
    return row;
}

constexpr LotField only_in_sale(LotField row) {
    row.group = Group::of_sale;
    return row;
}

constexpr LotField not_in_sale(LotField row) {
    row.is_allowed_in_sale = false;
    return row;
}

// ---- The list ----------------------------------------------------------------------------------

using Details = LotDetails;
using Edit = EditAuction;
using Rules = AuctionRules;

constexpr std::array all_lot_fields{
    LotField{"sale_id"},
    LotField{"lot_number", Group::of_sale, set_lot_number, edit_lot_number},
    basic<&Edit::name, read_name>("name"),
    basic<&Edit::description, read_description>("description"),
    basic<&Edit::starting_bid, read_starting_bid>("starting_bid"),
    LotField{"closes_at", Group::end, nullptr, edit_or_reset<&Edit::closes_at_us, &Field::time_us>},
    LotField{"duration_seconds"},

    detail<&Details::category, &Edit::category, read_text>("category"),
    detail<&Details::images, &Edit::images, read_images>("images"),
    estimate<&Details::estimate_low, &Edit::estimate_low>("estimate_low"),
    estimate<&Details::estimate_high, &Edit::estimate_high>("estimate_high"),
    searched_text<&Details::donor, &Edit::donor>("donor"),
    only_in_sale(
        detail<&Details::hammer_tax, &Edit::hammer_tax, read_percent>("hammer_tax_percent")),
    only_in_sale(detail<&Details::value, &Edit::value, read_units_or_zero>("value")),
    LotField{"reference", Group::detail, set_detail<&Details::reference, read_text>},

    fixed_rule<&Rules::format, read_format>("format"),
    rule<&Rules::currency, &Edit::currency, read_currency>("currency"),
    rule<&Rules::seller, &Edit::seller, read_seller>("seller"),
    rule<&Rules::increments, &Edit::increments, read_increments>("increments"),
    fixed_rule<&Rules::proxy, &Field::flag>("proxy"),
    rule<&Rules::reserve, &Edit::reserve, &Field::money>("reserve"),
    rule<&Rules::buy_now_price, &Edit::buy_now_price, &Field::money>("buy_now_price"),
    rule<&Rules::buy_now_policy, &Edit::buy_now_policy, read_policy>("buy_now_policy"),
    fixed_rule<&Rules::soft_close, read_soft_close>("soft_close"),
    not_in_sale(fixed_rule<&Rules::opens_at_us, &Field::time_us>("opens_at")),
    fixed_rule<&Rules::dutch, read_dutch>("dutch"),
    fixed_rule<&Rules::retractions, &Field::flag>("retractions"),
    rule<&Rules::bids_on_steps, &Edit::bids_on_steps, &Field::flag>("bids_on_steps"),
    LotField{"live", Group::of_sale, set_live, edit_kind},
    LotField{"units", Group::of_sale, set_units},
};

// Fails to compile when a member is added to LotDetails. Add a row for it above, then add it here.
[[maybe_unused]] void each_detail_has_a_row(const LotDetails& details) {
    [[maybe_unused]] const auto& [category, images, low, high, donor, hammer_tax, value,
                                  reference] = details;
}

}  // namespace

std::span<const LotField> lot_fields() {
    return all_lot_fields;
}

void append_details(JSONMembers& members, const LotDetails& details) {
    for (const LotField& row : all_lot_fields) {
        if (row.write != nullptr) row.write(members, row.name, details);
    }
}

std::string searched_details(const LotDetails& details) {
    std::string text;
    for (const LotField& row : all_lot_fields) {
        if (row.searched != nullptr) (text += ' ') += details.*row.searched;
    }
    return text;
}

}  // namespace gavel::auction
