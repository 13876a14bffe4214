#pragma once

#include "common/runtime/task.h"
#include "services/contract/account.h"

namespace gavel::auction {

class AuctionHouse;
class People;

// Removes the name and the answer of each seat that this deleted account has had as a companion.
// They are stored in the records of the seats' buyers. Throws HTTPError.
Task<> erase_seats_of_companion(AuctionHouse* house, People* people, AccountNumber deleted);

}  // namespace gavel::auction
