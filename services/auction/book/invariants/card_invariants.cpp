#include "services/auction/book/invariants/card_invariants.h"

#include <cassert>
#include <set>
#include <string>

#include "services/auction/book/sale/sale.h"
#include "services/auction/book/sums/purchases.h"

namespace gavel::auction {
namespace {

// The card table and the ledger contain the same payments with a provider's id, each exactly once.
void check_provider_ids(const CardTable& cards, const Sale& sale) {
    std::set<std::string> in_ledger;
    for (const auto& [id, party] : sale.ledger.parties) {
        for (const Payment& payment : party.payments) {
            if (payment.provider_id.empty()) continue;
            [[maybe_unused]] const bool is_first = in_ledger.insert(payment.provider_id).second;
            [[maybe_unused]] const auto known = cards.payments.find(payment.provider_id);
            assert(is_first);
            assert(known != cards.payments.end());
            assert(known->second.sale_id == sale.id && known->second.units == payment.units);
        }
    }
    if (sale.has_archived_ledger()) return;
    for ([[maybe_unused]] const auto& [id, payment] : cards.payments) {
        assert(payment.sale_id != sale.id || in_ledger.contains(id));
    }
}

void check_checkouts(const CardTable& cards, const Sale& sale) {
    for (const auto& [key, checkout] : cards.checkouts) {
        if (checkout.start.sale_id != sale.id) continue;
        assert(!(sale.details.is_rehearsal && checkout.start.is_live));
        assert(checkout.start.balance_units > 0);
        if (checkout.purpose == Checkout::Purpose::charge) continue;
        if (checkout.saves_card_of_payment()) continue;
        assert(checkout.is_found || checkout.session.empty() == checkout.url.empty());
        if (checkout.purpose == Checkout::Purpose::order) {
            assert(sale.ledger.order(checkout.order).is_held != checkout.is_stopped);
            continue;
        }
        // A buyer is offered at most one page for the same balance.
        assert(!checkout.is_offered() || cards.checkout_for(checkout.start) == &checkout);
    }
}

// Each held order and each undecided charge has exactly one checkout, and a buyer has at most one
// such charge.
void check_undecided(const CardTable& cards, const Sale& sale) {
    std::multiset<OrderId> orders;
    std::multiset<std::string> charged;
    for (const auto& [key, checkout] : cards.checkouts) {
        if (checkout.start.sale_id != sale.id || checkout.is_found) continue;
        if (checkout.purpose == Checkout::Purpose::charge) charged.insert(checkout.start.party);
        orders.insert(checkout.order);
    }
    for (OrderId id = 1; id <= sale.ledger.orders.size(); ++id) {
        assert(!sale.ledger.order(id).is_held || orders.count(purchase_of(sale.ledger, id)) == 1);
    }
    for (const auto& [id, buyer] : sale.ledger.parties) {
        [[maybe_unused]] std::size_t undecided = 0;
        for (const CardCharge& charge : buyer.charges) undecided += charge.is_undecided() ? 1U : 0U;
        assert(undecided <= 1 && undecided == charged.count(buyer.bidder));
    }
}

// A charge that has kept its consent stays within it, and only a failed one has a decline code.
void check_charges(const Sale& sale) {
    for (const auto& [id, buyer] : sale.ledger.parties) {
        for (const CardCharge& charge : buyer.charges) {
            if (charge.status == CardCharge::Status::failed) continue;
            assert(charge.consent_units == 0 || charge.units <= charge.consent_units);
            assert(charge.decline_code.empty());
        }
    }
}

void check_cases(const CardTable& cards, const Sale& sale) {
    std::set<std::string> ids;
    for (const CardCase& one : cards.cases_of(sale.id)) {
        if (one.kind == CardCase::Kind::mismatch) {
            assert(one.status == CardCase::Status::open);
            continue;
        }
        [[maybe_unused]] const bool is_first = one.id.empty() || ids.insert(one.id).second;
        [[maybe_unused]] const bool is_done = one.status == CardCase::Status::done;
        assert(is_first && !one.name().empty() && one.units > 0);
        assert(cards.card_payment(one.payment) != nullptr);
        assert(!is_done || one.currency || cards.payments.contains(one.id));
        assert(!one.is_inquiry || (one.kind == CardCase::Kind::dispute && !is_done));
        assert(!one.is_given_up ||
               (one.kind == CardCase::Kind::refund && one.status == CardCase::Status::failed));
    }
}

}  // namespace

void check_cards(const CardTable& cards, const Sale& sale) {
    check_provider_ids(cards, sale);
    check_checkouts(cards, sale);
    check_undecided(cards, sale);
    check_charges(sale);
    check_cases(cards, sale);
}

}  // namespace gavel::auction
