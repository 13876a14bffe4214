#pragma once

#include <string>

#include "services/auction/book/tables/card_table.h"

namespace gavel::auction {

class AuctionBook;

// The metadata by which a restored house recognises a session that its log has lost.
struct SessionMarks {
    std::string key;         // of the intention
    std::string house;       // the id of the log
    std::string generation;  // "<first index>-<id>"; "0" before the first restore
    std::string sale;
    std::string buyer;  // the number of an account, or "name-" and a hash
};

SessionMarks marks_of(const std::string& key, const Checkout& checkout, const AuctionBook& book,
                      const std::string& log_id);

// Sets the sale and the buyer of a session that was found after a restore. They stay unset if the
// book lacks them, or if the buyer's number may have meant somebody else. Returns false unless the
// session belongs to this house and was lost by the restore.
bool claim_session(CardFact& found, const SessionMarks& marks, const AuctionBook& book,
                   const std::string& log_id);

}  // namespace gavel::auction
