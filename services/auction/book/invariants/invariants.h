#pragma once

// What must hold for a sale after each command. A failed assertion in the server would stop every
// replica at the same entry, so only tests make these checks (checks_book_invariants()).
namespace gavel::auction {

class AuctionBook;
struct Applied;
struct Sale;

// Checks the sales that the last command may have changed. A large one is checked less often, so
// that the time stays in proportion to the number of commands.
void check_invariants(const AuctionBook& book, const Applied& applied);

// In ledger_invariants.cpp.
void check_ledger(const AuctionBook& book, const Sale& sale);

// In seat_invariants.cpp.
void check_seats(const AuctionBook& book, const Sale& sale);

}  // namespace gavel::auction
