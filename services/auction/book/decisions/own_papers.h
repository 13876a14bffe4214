#pragma once

#include <string_view>

namespace gavel::auction {

class AccountTable;
class AuctionBook;
struct Command;

// `name` is like "#7".
bool is_clerk(const AccountTable& accounts, std::string_view name);

// True if a clerk sent the command and it would change what that clerk owes or is owed. The book
// decides this, because the winner of a lot can change while the command is on its way.
bool changes_own_papers(const AuctionBook& book, const Command& command);

}  // namespace gavel::auction
