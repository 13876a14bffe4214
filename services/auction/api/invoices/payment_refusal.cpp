#include "services/auction/api/invoices/payment_refusal.h"

#include <set>

#include "services/auction/book/sums/positions.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

bool explains_refusal(const Sale& sale, const RecordPayment::OtherInvoice& other,
                      OutcomeCode code) {
    const Party& buyer = sale.ledger.party(PartyId::of(other.party));
    const Units balance = balance_of(sale, buyer);
    if (code == OutcomeCode::changed)
        return other.balance_units != 0 && other.balance_units != balance;
    if (code == OutcomeCode::above_balance) return other.units > balance;
    if (code == OutcomeCode::too_fine) return !sale.details.currency.can_express({other.units});
    if (code == OutcomeCode::charge_pending) return buyer.has_pending_charge();
    return code == OutcomeCode::invoice_full && buyer.payments.size() >= limits::max_payments;
}

}  // namespace

std::string refused_entry(const Sale& sale, const RecordPayment& payment, OutcomeCode code) {
    std::set<PartyId> seen{PartyId::of(payment.party)};
    for (std::size_t i = 0; i < payment.others.size(); ++i) {
        const RecordPayment::OtherInvoice& other = payment.others[i];
        const bool is_repeated = !seen.insert(PartyId::of(other.party)).second;
        if (code == OutcomeCode::same_invoice ? is_repeated : explains_refusal(sale, other, code)) {
            return "other_invoices[" + std::to_string(i) + ']';
        }
    }
    return "";
}

}  // namespace gavel::auction
