#pragma once

#include <algorithm>
#include <cstdint>
#include <type_traits>

#include "services/auction/book/command.h"
#include "services/auction/book/tables/account_table.h"

// Each party numbers its free lines from 1, so a line that a merge moves gets a new id. A request
// under the merged account's number still means the line that had this id there.
namespace gavel::auction {

// The id of the free line that the action removes or reduces; null if it names none.
template <OnLedger T>
std::uint64_t* named_line(T& action) {
    if constexpr (std::is_same_v<T, RemoveInvoiceLine>) {
        return &action.line;
    } else if constexpr (requires { action.reduces; }) {
        return action.reduces.of == ReducedLine::Of::free_line ? &action.reduces.id : nullptr;
    } else {
        return nullptr;
    }
}

// Returns the action with the party and the id that its line has now. If the line was removed, or
// was moved before format 28, the id becomes 0, which no line has.
template <OnLedger T>
T with_moved_line(T action, const Ledger& ledger, const AccountTable& accounts,
                  std::uint8_t rules_version) {
    std::uint64_t* const id = named_line(action);
    if (id == nullptr || rules_version < Command::rules_with_persons) return action;
    const auto is_line = [id](const InvoiceLine& line) { return line.id == *id; };
    // The account that took the line may have been merged later, too.
    for (std::size_t moves = 0; moves < limits::max_merged_accounts; ++moves) {
        const AccountNumber number = account_named(action.party);
        if (!accounts.is_merged(number)) break;
        const Party& party = ledger.party({number});
        if (std::any_of(party.free_lines.begin(), party.free_lines.end(), is_line) ||
            std::any_of(party.fee_lines.begin(), party.fee_lines.end(), is_line)) {
            break;
        }
        const MovedLine moved = party.moved_lines.contains(*id)
                                    ? party.moved_lines.at(*id)
                                    : MovedLine{accounts.holder_of(number), 0};
        action.party = name_of_account(moved.account);
        *id = moved.id;
    }
    return action;
}

}  // namespace gavel::auction
