#pragma once

#include <cstdint>
#include <functional>

// What must hold for a sale after each command. A failed assertion in the server would stop every
// replica at the same entry, so only tests make these checks (checks_book_invariants()).
namespace gavel::auction {

class AuctionBook;
struct Applied;
struct Command;
struct Party;
struct Sale;

// True if the book checks its invariants after each command: in the builds with sanitizers, and in
// the simulators and unit tests, which have their own definition of this function.
bool checks_book_invariants();

// Runs `take_effect`, and checks the sales that the command may have changed. A large one is
// checked less often, so that the time stays in proportion to the number of commands.
Applied take_checked_effect(const AuctionBook& book, const Command& command,
                            const std::function<Applied()>& take_effect);

// In ledger_invariants.cpp.
void check_ledger(const AuctionBook& book, const Sale& sale);

// These three are in money_invariants.cpp. Each line that is paid without the newest line of the
// bill is also paid with it.
void check_newest_line(const Sale& sale, const Party& buyer);
// These two compare the sale with its state `before` the last command. The lots and orders that
// were paid before a merge are paid after it.
void check_merged_bills(const Sale& before, const Sale& sale, std::int64_t unix_us);
// If the command was an act of the desk, its undo would restore the balances, seats, hand-overs and
// certified gifts.
void check_undo_of_act(const AuctionBook& book, const Sale& before, const Sale& sale);

// In seat_invariants.cpp.
void check_seats(const AuctionBook& book, const Sale& sale);

}  // namespace gavel::auction
