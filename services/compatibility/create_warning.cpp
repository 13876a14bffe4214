#include "services/compatibility/create_warning.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "common/http/headers.h"
#include "common/http/response.h"
#include "services/auction/json/create_input.h"
#include "services/auction/json/lot_fields.h"

namespace gavel::compatibility {
namespace {

// The warning needs a limit, because proxies refuse long headers, and a request can contain any
// number of spellings of a field name.
constexpr std::size_t max_warning_bytes = 1'000;

// For each field, the names that a client may have used for it by mistake, in lower case and
// without separators.
constexpr std::pair<std::string_view, std::string_view> meant_fields[] = {
    {"duration_seconds",
     " duration durationseconds durationsecs durationminutes durationhours durationms "},
    {"closes_at",
     " closingtime closesat closeat closetime end endat enddate ends endsat endtime expiresat "},
    {"reserve", " reserve reserveprice reservebid minprice minimumprice "},
    {"opens_at", " opensat openat openingtime startsat startat startdate starttime "},
    {"buy_now_price", " buynow buynowprice buyitnow buyitnowprice buyout buyoutprice "},
    {"buy_now_policy", " buynowpolicy "},
    {"increments", " increment increments bidincrement minincrement minimumincrement "},
    {"soft_close", " softclose antisniping "},
    {"format", " auctionformat auctiontype "},
};

std::string_view meant_field(std::string_view name) {
    constexpr std::size_t max_bytes = 32;
    if (name.size() > max_bytes) return "";
    std::string plain = " ";
    for (const char c : name) {
        if (c != '_' && c != '-' && c != ' ') plain += to_lower(c);
    }
    plain += ' ';
    for (const auto& [meant, names] : meant_fields) {
        if (names.find(plain) != std::string_view::npos) return meant;
    }
    return "";
}

bool needs_sale(std::string_view name) {
    const auto fields = auction::lot_fields();
    return std::any_of(fields.begin(), fields.end(), [name](const auction::LotField& field) {
        return field.group == auction::LotField::Group::of_sale && name == field.name;
    });
}

bool is_empty(const nlohmann::json& value) {
    return value.is_null() || value == "" || value == 0 || value == false;
}

}  // namespace

std::string warning_for_create(const nlohmann::json& create) {
    std::string warning;
    const auto add = [&warning](std::string name, const std::string& advice) {
        std::replace_if(name.begin(), name.end(), std::not_fn(is_token_character), '?');
        const std::string text = (warning.empty() ? "" : "; ") + name + " is ignored: " + advice;
        if (warning.size() + text.size() <= max_warning_bytes) warning += text;
    };
    try {
        for (const auto& [name, reason] : auction::unusable_fields(create)) add(name, reason);
    } catch (const HTTPError&) {
        return "";  // the create is refused with this error
    }
    const bool is_whole_auction = create.contains("status");
    for (const auto& [name, value] : create.items()) {
        if (needs_sale(name) && !is_empty(value) && !create.contains("sale_id")) {
            add(name, "only a lot of a sale has it");
        }
        const std::string_view meant = meant_field(name);
        const bool is_harmless = meant.empty() || name == meant || is_empty(value) ||
                                 (is_whole_auction && name == "closing_time");
        if (!is_harmless) add(name, "use " + std::string(meant));
    }
    return warning;
}

}  // namespace gavel::compatibility
