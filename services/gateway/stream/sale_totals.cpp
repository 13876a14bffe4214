#include "services/gateway/stream/sale_totals.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/contract/input.h"

namespace gavel::gateway {
namespace {

std::optional<SaleTotals> totals_in(const ServiceResult& result) {
    if (!result.ok() || result.response.status != 200) return std::nullopt;
    const nlohmann::json answer = try_parse_json(result.response.body);
    const auto sale = answer.find("sale");
    if (sale == answer.end()) return std::nullopt;
    SaleTotals totals;
    JSONMembers members(totals.members);
    // During an upgrade, the auction service may not send all of these members.
    for (const char* name : {"id", "state", "lot_count", "open_lots", "live_lots", "on_block",
                             "total", "item_count", "raised"}) {
        const auto value = sale->find(name);
        if (value != sale->end()) members.begin(name) += json_text(*value);
    }
    if (totals.members.empty()) return std::nullopt;
    totals.on_block = parse_id(text_member(*sale, "on_block")).value_or(0);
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
