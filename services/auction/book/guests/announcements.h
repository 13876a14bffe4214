#pragma once

#include <set>

#include "services/auction/book/actions/announcement_action.h"
#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

class AccountTable;

// The people to whom an announcement goes. Each is in one of the sets, with the account that has
// remained after her merges.
struct Addressees {
    std::set<AccountNumber> ticket_holders;
    std::set<AccountNumber> other_guests;  // on the guest list, or with a bill
};

// `guests` is passed separately, because the copy of a sale with its archived ledger has none.
Addressees addressees_of(const Sale& sale, const GuestList& guests, const AccountTable& accounts,
                         SendAnnouncement::To to);

}  // namespace gavel::auction
