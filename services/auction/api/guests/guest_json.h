#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "services/auction/book/auction_book.h"

// The guest list as JSON.
namespace gavel::auction {

class Seating;

// The body of a PATCH. Throws HTTPError 400, with the position of the wrong entry.
std::vector<GuestChange> read_guest_changes(const nlohmann::json& object);

// Appends an object, after a comma if another one comes before it. The account need not have an
// entry. `has_bid`: see SaleBidders.
void append_guest(std::string& out, const Sale& sale, const AccountTable& accounts,
                  AccountNumber number, const nlohmann::json& person, bool has_bid,
                  std::int64_t tickets, const Seating& seating);

// Appends a comma and the member `guest_of` with the account's entries in all sales, if it has any.
void append_own_entries(std::string& out, const AuctionBook& book, AccountNumber number);

}  // namespace gavel::auction
