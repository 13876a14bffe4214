#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/runtime/task.h"
#include "services/auction/book/sale/sale.h"

// The addresses for which the desk has set a postage, or to which it has sent a parcel. They stay
// in the buyer's erasable record, and the ledger has only their keys.
namespace gavel::auction {

class AuctionHouse;
class People;

// Keeps the account's present address in its record, and returns its key. Returns "" if there is no
// address, or if a node of the cluster cannot store the key yet. Throws HTTPError.
Task<std::string> keep_parcel_address(AuctionHouse* house, People* people, SaleId sale_id,
                                      AccountNumber account);

// "" if the address is not known, or was erased.
std::string parcel_address(const nlohmann::json& person, const std::string& key);

// True if the buyer's parcel is ready to be sent, but its postage was set for another address.
bool has_moved_since_postage(const Sale& sale, const Party& buyer, const nlohmann::json& person);

}  // namespace gavel::auction
