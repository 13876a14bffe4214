#pragma once

#include <cstdint>

#include "services/auction/book/command.h"
#include "services/auction/book/sale/sale.h"
#include "services/auction/book/tables/card_table.h"

// Keeps Sale::ticket_holders up to date. Finding out whether a ticket is paid takes a pass over the
// whole bill, which is too slow for a bid, and impossible once the ledger is archived.
namespace gavel::auction {

// What the bills of a person's accounts show now. A chargeback on any of them outweighs all
// tickets, unless the house has won it. REQUIRES: the ledger is in the book
TicketStanding ticket_standing_of(const Sale& sale, const AccountTable& accounts,
                                  const CardTable& cards, AccountNumber holder);

// Called after the action of the log entry `index`. REQUIRES: the ledger is in the book
void follow_ticket_holders(Sale& sale, const Action& action, std::uint64_t index,
                           const AccountTable& accounts, const CardTable& cards);

// Gives `both.into` the better standing of the two. It works for an archived ledger too.
void join_ticket_holders(Sale& sale, const MergeAccounts& both);

}  // namespace gavel::auction
