#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/json_request.h"
#include "services/auction/book/actions/item_actions.h"
#include "services/auction/book/sale/sale.h"
#include "services/auction/book/tables/account_table.h"

// Items and orders in requests and responses. The functions `read_…` throw HTTPError
// 400, and leave the sale and the item to the caller.
namespace gavel::auction {

// `notify` of a request that can change a buyer's seats; true if it is absent, as in a DELETE
// without a body. Throws HTTPError 400.
bool asks_to_notify(const JSONRequest& request);

// Null clears a field.
SetItem read_item_fields(const nlohmann::json& object);
PlaceOrder read_order(const nlohmann::json& object);
PlaceOrder read_purchase(const nlohmann::json& object);
ReleaseTickets read_ticket_release(const nlohmann::json& object);

// "null" for an item that was removed.
// A giver who has paid at once is shown by name only if the house has approved her account, which
// is looked up in `accounts`. If that is null, no such giver is shown. Others than the staff get
// the item's `total` only if it has a goal, or if the sale has a public total.
void append_item(std::string& out, const Sale& sale, ItemId id, const AccountTable* accounts,
                 bool is_for_staff);
void append_items(std::string& out, const Sale& sale, const AccountTable* accounts,
                  bool is_for_staff);
void append_order(std::string& out, const Sale& sale, OrderId id);

}  // namespace gavel::auction
