#pragma once

namespace gavel::auction {

class AuctionBook;
struct Command;

// True if a clerk sent the command and it would change what that clerk owes or is owed. The book
// decides this, because the winner of a lot can change while the command is on its way.
bool changes_own_papers(const AuctionBook& book, const Command& command);

}  // namespace gavel::auction
