#pragma once

#include <cstdint>

#include "services/auction/book/sums/allocation.h"

namespace gavel::auction {

// The Unix time of the payment from which on the buyer's payments have covered the present total; 0
// if they do not. Refunding an overpayment does not change it, so a gift stays in its tax year.
std::int64_t paid_in_full_us(const Sale& sale, const Party& buyer);

// The Unix times for which the gifts on a settled invoice are certified. Borrows the buyer.
class GiftDates {
  public:
    // `donated_us` is as in due_receipts(). Without `allocates_payments`, as before format 28, all
    // gifts count as paid with the whole bill.
    GiftDates(const Sale& sale, const Party& buyer, std::int64_t donated_us,
              bool allocates_payments);

    // The arrival of the payment that completed the gift's line. A gift that a deposit has paid
    // counts from when it was made, and a lot never from before its end.
    std::int64_t time_of(const GiftLine& gift) const;
    // The arrival of the payment that completed the whole bill.
    std::int64_t settled_us() const { return allocation_.settled_us; }
    // False if the gift's line lacks money, for example because its cheque has bounced.
    bool is_paid(const GiftLine& gift) const;

  private:
    const Party& buyer_;
    std::int64_t donated_us_;
    Allocation allocation_;
};

}  // namespace gavel::auction
