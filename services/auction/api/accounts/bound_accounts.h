#pragma once

#include "common/runtime/task.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/account.h"

// Decides whether the house must still be able to reach an account's owner. Both functions take
// time in proportion to the auctions in the book.

namespace gavel::auction {

// True if the account sells an open lot, may still win one, has a held order, or owes or is owed
// money. Its owner must then keep the name, an address and the account. Throws HTTPError if the
// archive cannot be read.
Task<bool> has_open_business(AuctionHouse& house, AccountNumber number);

// The account has won in the last 30 days, or would lead an open lot if higher bids were voided.
// Its owner cannot delete it.
bool has_recent_stake(const AuctionBook& book, AccountNumber number);

}  // namespace gavel::auction
