#include "services/auction/api/sales/presentation_json.h"

#include <array>
#include <vector>

#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "common/texts/html.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/auction/lot_json/lot_values.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

constexpr std::array screen_names = {"auto", "welcome", "lots", "item", "sponsors", "thanks"};
static_assert(screen_names.size() == static_cast<std::size_t>(ScreenChoice::Show::thanks) + 1);

Sponsor read_sponsor(const Field& field) {
    const Fields fields(field);
    const Field name = fields.at("name");
    Sponsor sponsor{name.line()};
    if (sponsor.name.empty()) throw name.refusal(name.name + " is required");
    if (const auto logo = fields.find("logo")) sponsor.logo = read_image_hash(*logo);
    if (const auto url = fields.find("url")) {
        sponsor.url = url->text();
        if (!sponsor.url.empty() && !is_link(sponsor.url)) {
            throw url->refusal(url->name +
                               " must begin with https://, http:// or mailto:, and have no blanks");
        }
    }
    return sponsor;
}

}  // namespace

std::vector<Sponsor> read_sponsors(const Field& field) {
    std::vector<Sponsor> sponsors;
    for (const Field& entry : field.entries()) sponsors.push_back(read_sponsor(entry));
    return sponsors;
}

ScreenChoice read_screen(const nlohmann::json& object) {
    const Fields fields(object);
    ScreenChoice screen{read_code<ScreenChoice::Show>(fields.at("show"), screen_names)};
    if (screen.show != ScreenChoice::Show::item) {
        fields.allow_only({"show"});
        return screen;
    }
    screen.item = parse_number<ItemId>(fields.at("item").text()).value_or(0);
    if (screen.item == 0) throw invalid_field("item", "item must be the id of an item");
    if (const auto level = fields.find("level")) screen.level_units = level->money().units;
    return screen;
}

void append_image(JSONMembers& members, const char* name, const std::optional<Digest>& image) {
    if (image) return members.hex(name, bytes_of(*image));
    members.null(name);
}

void append_sponsors(std::string& out, const std::vector<Sponsor>& sponsors) {
    JSONList list(out);
    for (const Sponsor& sponsor : sponsors) {
        JSONObject members = list.object();
        members.text("name", sponsor.name);
        append_image(members, "logo", sponsor.logo);
        members.text_or_null("url", sponsor.url);
    }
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
