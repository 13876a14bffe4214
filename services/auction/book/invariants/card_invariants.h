#pragma once

#include "services/auction/book/tables/card_table.h"

namespace gavel::auction {

// Asserts that the table agrees with itself and with the ledger of this sale. It reads all
// payments, so it is for tests, simulators and sanitizers.
void check_cards(const CardTable& cards, const Sale& sale);

}  // namespace gavel::auction
