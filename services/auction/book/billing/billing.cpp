#include "services/auction/book/billing/billing.h"

namespace gavel::auction {
namespace {

std::uint64_t advance_series(std::uint64_t& last, std::uint64_t skipped_through) {
    last = std::max(last, skipped_through) + 1;
    return last;
}

}  // namespace

std::uint64_t Billing::take_number(Sale& sale, Side side) {
    const bool is_invoice = side == Side::buyer;
    if (sale.details.is_rehearsal) {
        return ++(is_invoice ? sale.ledger.last_rehearsal_number
                             : sale.ledger.last_rehearsal_statement);
    }
    return advance_series(is_invoice ? last_invoice_number_ : last_statement_number_,
                          skipped_through_);
}

std::uint64_t Billing::take_receipt_number(Sale& sale) {
    if (sale.details.is_rehearsal) return ++sale.ledger.last_rehearsal_receipt;
    return advance_series(last_receipt_number_, skipped_through_);
}

}  // namespace gavel::auction
