#include "services/auction/json/presentation_json.h"

#include <array>
#include <vector>

#include "common/base/text.h"
#include "common/texts/html.h"
#include "services/auction/json/fees_json.h"
#include "services/auction/json/input_fields.h"
#include "services/auction/json/lot_values.h"

namespace gavel::auction {
namespace {

constexpr std::array screen_names = {"auto", "welcome", "lots", "item", "sponsors", "thanks"};
static_assert(screen_names.size() == static_cast<std::size_t>(ScreenChoice::Show::thanks) + 1);

Sponsor read_sponsor(const Field& field) {
    const Fields fields(field);
    fields.allow_only({"name", "logo", "url"});
    const Field name = fields.at("name");
    Sponsor sponsor{read_line(name, limits::max_sponsor_name_bytes)};
    if (sponsor.name.empty()) throw bad_request(name.name + " is required");
    if (const auto logo = fields.find("logo")) sponsor.logo = read_image_hash(*logo);
    if (const auto url = fields.find("url")) {
        sponsor.url = url->text(limits::max_sponsor_url_bytes);
        if (!sponsor.url.empty() && !is_link(sponsor.url)) {
            throw bad_request(url->name +
                              " must begin with https://, http:// or mailto:, and have no blanks");
        }
    }
    return sponsor;
}

std::vector<Sponsor> read_sponsors(const Field& field) {
    if (!field.value.is_array() || field.value.size() > limits::max_sponsors) {
        throw bad_request("sponsors must be a list of at most " +
                          std::to_string(limits::max_sponsors));
    }
    std::vector<Sponsor> sponsors;
    for (const auto& one : field.value) {
        sponsors.push_back(read_sponsor({one, "sponsor " + std::to_string(sponsors.size() + 1)}));
    }
    return sponsors;
}

void append_text_or_null(JSONMembers& members, const char* name, const std::string& text) {
    if (!text.empty()) return members.text(name, text);
    members.begin(name) += "null";
}

}  // namespace

void read_announcement(const nlohmann::json& object, EditSale& edit) {
    const Fields fields(object);
    fields.take("description", edit.description,
                [](const Field& field) { return field.text(limits::max_description_bytes); });
    fields.take("cover", edit.cover, &read_image_hash);
    fields.take("place", edit.place,
                [](const Field& field) { return read_line(field, limits::max_place_bytes); });
    fields.take("starts_at", edit.starts_at_us, [](const Field& field) { return field.time_us(); });
    fields.take("goal", edit.goal_units, [](const Field& field) { return field.money().units; });
    fields.take("sponsors", edit.sponsors, &read_sponsors);
}

ScreenChoice read_screen(const nlohmann::json& object) {
    const Fields fields(object);
    ScreenChoice screen{read_code<ScreenChoice::Show>(fields.at("show"), screen_names)};
    if (screen.show != ScreenChoice::Show::item) {
        fields.allow_only({"show"});
        return screen;
    }
    fields.allow_only({"show", "item", "level"});
    screen.item = parse_number<ItemId>(fields.at("item").text()).value_or(0);
    if (screen.item == 0) throw bad_request("item must be the id of an item");
    if (const auto level = fields.find("level")) screen.level_units = level->money().units;
    return screen;
}

void append_image(JSONMembers& members, const char* name, const std::optional<Digest>& image) {
    if (image) return members.hex(name, bytes_of(*image));
    members.begin(name) += "null";
}

void append_announcement(JSONMembers& members, const SaleDetails& details, bool is_whole) {
    const Announcement& announcement = details.announcement;
    append_image(members, "cover", announcement.cover);
    append_text_or_null(members, "place", announcement.place);
    if (announcement.starts_at_us == 0) {
        members.begin("starts_at") += "null";
    } else {
        members.time("starts_at", announcement.starts_at_us);
    }
    if (announcement.goal_units == 0) {
        members.begin("goal") += "null";
    } else {
        append_units(members.begin("goal"), announcement.goal_units, details.currency);
    }
    members.flag("has_description", !announcement.description.empty());
    if (!is_whole) return;
    members.text("description", announcement.description);
    std::string& out = members.begin("sponsors") += '[';
    for (const Sponsor& sponsor : announcement.sponsors) {
        JSONObject one(out);
        one.text("name", sponsor.name);
        append_image(one, "logo", sponsor.logo);
        append_text_or_null(one, "url", sponsor.url);
    }
    out += ']';
}

void append_screen(std::string& out, const SaleDetails& details) {
    const ScreenChoice& screen = details.screen;
    JSONObject members(out);
    members.text("show", screen_names.at(static_cast<std::size_t>(screen.show)));
    if (screen.item != 0) members.text("item", std::to_string(screen.item));
    if (screen.level_units != 0) {
        append_units(members.begin("level"), screen.level_units, details.currency);
    }
}

}  // namespace gavel::auction
