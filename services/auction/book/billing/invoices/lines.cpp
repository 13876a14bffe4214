#include "services/auction/book/billing/invoices/lines.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/billing/orders/orders.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/returned_seats.h"
#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// True if a donation that the guest adds herself would take her donations above her limit. The sum
// includes those that the desk has entered, but the desk's own entries are never refused.
bool is_over_own_limit(const Sale& sale, const AddInvoiceLine& add, const BillingContext& context) {
    const Person person = context.person(add.party);
    if (!context.has_complete_documents() || !person.is(context.caller)) return false;
    const Account* const account = context.accounts.find(person.holder());
    if (account == nullptr || account->rights.role == Role::manager) return false;
    Units sum = add.amount.units;
    for (const std::string& name : person.names()) {
        const Party& donor = sale.ledger.party(PartyId::of(name));
        for (const InvoiceLine& line : donor.free_lines) {
            if (line.kind == LineKind::donation) sum += line.units - reduction_of(donor, line);
        }
    }
    return sum > limit_in(&sale, context.accounts, account_named(add.party));
}

// The newest line is one for shipping. It counts as postage if a parcel may still be sent.
void note_as_postage(const Sale& sale, Party& buyer, const std::string& address_key) {
    const DeliveryState state = delivery_state(sale, buyer);
    if (state != DeliveryState::unchosen && !is_parcel_due(state)) return;
    buyer.delivery.postage_lines.insert(buyer.last_free_line);
    if (!is_parcel_due(state)) return;
    buyer.delivery.priced_lots = lots_to_hand_over(sale, buyer);
    buyer.delivery.address_key = address_key;
}

// Call before a discount is removed, which raises the cost of the line that it names.
void keep_others_paid(Sale& sale, Party& buyer, const ReducedLine& reduced) {
    if (!sale.ledger.has_one_allocation || !reduced.names_line()) return;
    const bool is_lot = reduced.of != ReducedLine::Of::free_line;
    const std::int64_t behind_us = time_behind_paid_lines(sale, buyer, is_lot, reduced.id);
    if (behind_us == 0) return;
    (is_lot ? sale.ledger.lots.at(reduced.id).joined_us
            : std::ranges::find(buyer.free_lines, reduced.id, &InvoiceLine::id)->joined_us) =
        behind_us;
}

// True if the discounts lower the bill by exactly the buyer's undecided refunds.
bool answers_refunds(const Sale& sale, const Party& buyer,
                     const std::vector<InvoiceLine>& discounts, const CardTable& cards) {
    const Units undecided = undecided_refunds(sale, buyer, cards);
    if (undecided == 0) return false;
    Party reduced = buyer;
    reduced.free_lines.insert(reduced.free_lines.end(), discounts.begin(), discounts.end());
    return balance_of(sale, buyer) - balance_of(sale, reduced) == undecided;
}

}  // namespace

Outcome decide(Sale& sale, const AddInvoiceLine& add, const BillingContext& context) {
    if (!add.is_in_full && !sale.details.currency.can_express(add.amount))
        return {.code = OutcomeCode::too_fine};
    const Party& known = sale.ledger.party(PartyId::of(add.party));
    const std::uint64_t count =
        context.has_complete_documents() ? known.lines(add.side).size() : known.last_free_line;
    if (count >= limits::max_free_lines) return {.code = OutcomeCode::invoice_full};
    if (is_over_own_limit(sale, add, context)) return {.code = OutcomeCode::donation_over_limit};
    std::vector<InvoiceLine> lines{{add.kind, 0, add.amount.units, add.tax, add.text}};
    if (add.kind == LineKind::discount) {
        Discounts discounts = discounts_for_line(sale, known, add, context.has_rules_of_0_8());
        if (discounts.code != OutcomeCode::accepted) return {.code = discounts.code};
        lines = std::move(discounts.lines);
    }
    if (count + lines.size() > limits::max_free_lines) return {.code = OutcomeCode::invoice_full};
    Party& party = sale.ledger.change(add.party, context.index);
    if (add.kind == LineKind::discount && context.has_rules_of_0_8() &&
        answers_refunds(sale, party, lines, context.cards())) {
        mark_refunds_decided(party);
    }
    if (add.side == Side::buyer) {
        if (context.has_saved_cards() && add.kind == LineKind::donation &&
            context.person(add.party).is(context.caller)) {
            party.own_donations += add.amount.units;
        }
        add_lines(sale, party, std::move(lines), context);
        if (add.kind == LineKind::shipping) note_as_postage(sale, party, add.address_key);
    } else {
        party.fee_lines.emplace_back(std::move(lines.front())).id = ++party.last_free_line;
    }
    return {.code = OutcomeCode::accepted};
}

void add_lines(Sale& sale, Party& buyer, std::vector<InvoiceLine> lines,
               const BillingContext& context) {
    bool has_discount = false;
    for (InvoiceLine& line : lines) {
        line.id = ++buyer.last_free_line;
        if (context.allocates_payments() && line.kind != LineKind::discount) {
            line.added_us = context.unix_us;
        }
        has_discount = has_discount || line.kind == LineKind::discount;
        if (context.rules_version >= Command::rules_with_seats) {
            line.reduces.seats = seats_to_return(sale, context.accounts, buyer, line.reduces);
        }
        count_reduction(sale, buyer, line, 1, context);
        buyer.free_lines.push_back(std::move(line));
    }
    if (has_discount && sale.ledger.issues_receipts) shrink_discounts(sale, buyer);
}

Outcome decide(Sale& sale, const RemoveInvoiceLine& removal, const BillingContext& context) {
    const auto is_line = [&removal](const InvoiceLine& line) { return line.id == removal.line; };
    const auto& lines = sale.ledger.party(PartyId::of(removal.party)).lines(removal.side);
    const auto found = std::find_if(lines.begin(), lines.end(), is_line);
    if (found == lines.end()) return {.code = OutcomeCode::no_such_line};
    if (const OrderId order = found->order) {
        return decide(sale, VoidOrder{sale.id, removal.party, sale.ledger.order(order).item, order},
                      context);
    }
    const Party& known = sale.ledger.party(PartyId::of(removal.party));
    if (const auto refusal = refusal_to_restore(sale, known, *found)) return {.code = *refusal};
    Party& party = sale.ledger.change(removal.party, context.index);
    keep_others_paid(sale, party, found->reduces);
    count_reduction(sale, party, *found, -1, context);
    // The buyer may have added this donation herself, so reduce her own sum. Otherwise the desk
    // could add a donation in its place that would pass as hers.
    if (found->kind == LineKind::donation) {
        party.own_donations -= std::min(party.own_donations, found->units);
    }
    if (party.delivery.postage_lines.erase(removal.line) != 0) party.delivery.priced_lots.clear();
    std::erase_if(removal.side == Side::buyer ? party.free_lines : party.fee_lines, is_line);
    if (context.has_complete_documents()) shrink_discounts(sale, party);
    return {.code = OutcomeCode::accepted};
}

Outcome decide(Sale& sale, const SetPartyTerms& terms, const BillingContext& context) {
    Party& party = sale.ledger.change(terms.party, context.index);
    party.is_exempt = terms.is_exempt.value_or(party.is_exempt);
    if (terms.commission) {
        party.commission = *terms.commission;
        sale.ledger.change_buyers_of(party, context.index);
    }
    party.exemption = party.is_exempt ? terms.exemption.value_or(party.exemption) : "";
    if (context.has_complete_documents()) shrink_discounts(sale, party);
    return {.code = OutcomeCode::accepted};
}

}  // namespace gavel::auction
