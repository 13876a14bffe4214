#pragma once

#include "services/auction/book/billing/context.h"

// Moves a merged account's invoice and statement to its holder (merging/README.md).
namespace gavel::auction {

bool has_room_to_merge(const Sale& sale, const MergeAccounts& both);
// REQUIRES: the account is merged
void move_debts(Sale& sale, AccountNumber account, const BillingContext& context);

}  // namespace gavel::auction
