#include "services/auction/api/lots/consignor_fields.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>

#include "common/base/json.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// The fields of a lot that a consignor may set. Only the house may set any other field, so a new
// field is closed to consignors until it is added here.
constexpr std::array<std::string_view, 23> consignors_fields = {
    "sale_id",      "name",          "description", "starting_bid",  "category",       "images",
    "estimate_low", "estimate_high", "donor",       "format",        "currency",       "seller",
    "increments",   "proxy",         "reserve",     "buy_now_price", "buy_now_policy", "soft_close",
    "dutch",        "retractions",   "sell_twice",  "bids_on_steps", "reference"};

bool is_live_by_default(const Sale& sale) {
    const nlohmann::json defaults = try_parse_json(sale.details.defaults);
    return defaults.contains("live") && defaults["live"] == true;
}

// True if the lot would get this value even without the field. A consignor may include such a field
// in a create.
bool is_default_value(const std::string& name, const nlohmann::json& value, const Sale& sale) {
    if (name == "live") return (value == true) == is_live_by_default(sale);
    return value.is_null() || (name == "duration_seconds" && value == 0) ||
           (name == "units" && value == 1);
}

}  // namespace

void require_consignor_fields(const nlohmann::json& object, bool is_create, const Sale& sale,
                              const CallingAccount& caller) {
    const std::string format = text_member(object, "format");
    if (!format.empty() && format != "english" && is_live_by_default(sale)) {
        throw HTTPError(403,
                        "only the house can give a lot in a live sale a format other than english: "
                        "leave out format",
                        account_headers(caller));
    }
    for (const auto& [name, value] : object.items()) {
        if (std::count(consignors_fields.begin(), consignors_fields.end(), name) != 0) continue;
        if (is_create && is_default_value(name, value, sale)) continue;
        throw HTTPError(403,
                        "for a lot in a sale, only the house can set " + name + ": leave it out",
                        account_headers(caller));
    }
}

}  // namespace gavel::auction
