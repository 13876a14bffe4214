#include "services/gateway/stream/sale_totals.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "services/contract/input.h"

namespace gavel::gateway {
namespace {

std::optional<SaleTotals> totals_in(const ServiceResult& result) {
    if (!result.ok() || result.response.status != 200) return std::nullopt;
    const nlohmann::json answer = try_parse_json(result.response.body);
    const auto sale = answer.find("sale");
    if (sale == answer.end()) return std::nullopt;
    SaleTotals totals;
    // During an upgrade, the auction service may not send all of these members.
    for (const std::string name : {"id", "state", "lot_count", "open_lots", "live_lots", "on_block",
                                   "total", "item_count", "items_total"}) {
        const auto value = sale->find(name);
        if (value == sale->end()) continue;
        if (!totals.members.empty()) totals.members += ',';
        totals.members += '"' + name + "\":" + json_text(*value);
        if (name == "on_block" && value->is_string()) {
            totals.on_block = parse_id(value->get<std::string>()).value_or(0);
        }
    }
    if (totals.members.empty()) return std::nullopt;
    return totals;
}

}  // namespace

void read_sale_totals(ServiceClient& auctions, std::uint64_t sale_id,
                      std::function<void(const std::optional<SaleTotals>&)> then) {
    auctions.send(
        {"GET", "/sales/" + std::to_string(sale_id)},
        [then = std::move(then)](const ServiceResult& result) { then(totals_in(result)); });
}

}  // namespace gavel::gateway
