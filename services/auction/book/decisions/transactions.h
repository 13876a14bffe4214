#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "services/auction/book/auction_book.h"

// The rules of transactions that the log's owner needs for its vote.
namespace gavel::auction {

// A JSON object with a member for each coordinator that has added participants: the list of their
// names. Coordinators keep it current, and a restore deletes it.
inline constexpr const char* added_participants_setting = "added_participants";

// The added participants of all coordinators.
std::set<std::string> added_participants(const AuctionBook& book);

// An added participant must vote on the command, and is not in its ballot.
bool lacks_votes(const AuctionBook& book, const Command& command);

// The number of the lot's edits and amendments.
std::uint32_t edit_count(const Auction& lot);

}  // namespace gavel::auction
