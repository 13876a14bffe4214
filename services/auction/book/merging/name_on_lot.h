#pragma once

#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

// After a merge, one person has several account numbers. This replaces each bidder in the action
// with the number that the person already uses on the lot, or else with the holder's number. `lot`
// is the action's lot, or null. The log's owner calls it before appending, so a proof can be
// checked without knowing the accounts.
void use_names_on_lot(Action& action, const Auction* lot, const AccountTable& accounts);

}  // namespace gavel::auction
