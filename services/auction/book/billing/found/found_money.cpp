#include "services/auction/book/billing/found/found_money.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/found/marked_lines.h"
#include "services/auction/book/billing/marking.h"
#include "services/auction/book/billing/orders/held_orders.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"

namespace gavel::auction {
namespace {

// If the marked line is one that has not returned yet, notes its reductions there and returns it.
const FoundLine* update_missing_line(CardTable& cards, const LineMark& mark) {
    for (FoundMoney& found : cards.found) {
        for (FoundLine& line : found.lines) {
            if (line.state == FoundLine::State::restored || !line.mark.is_same_line(mark)) continue;
            line.mark.reduced = std::max(line.mark.reduced, mark.reduced);
            line.mark.returned = std::max(line.mark.returned, mark.returned);
            line.mark.is_void = line.mark.is_void || mark.is_void;
            return &line;
        }
    }
    return nullptr;
}

// True if the ledger lacks the marked line. The backup may have an order from before its page was
// opened. That order ends here, and then returns like a lost one.
bool make_way_for(Sale* sale, const LineMark& mark, const BillingContext& context) {
    // A later payment of the bill mentions an order that was paid at once only for its discounts.
    if (mark.is_void || (mark.is_prepaid && (mark.reduced != 0 || mark.returned != 0))) {
        return false;
    }
    if (sale == nullptr) return mark.is_order() || mark.kind == LineKind::donation;
    const OrderId id = mark.is_prepaid ? order_marked(*sale, mark) : 0;
    if (id == 0) return is_lost_line(*sale, mark);
    if (sale->ledger.order(id).is_held) release_order(*sale, id, false, context);
    return sale->ledger.order(id).is_void;
}

// "" unless the payment has been recorded as a card payment in this sale.
std::string buyer_of_found(const Sale& sale, const FoundMoney& found,
                           const BillingContext& context) {
    const ProviderPayment* const payment = context.cards().card_payment(found.id);
    if (payment == nullptr || payment->sale_id != sale.id) return "";
    return payer_of(sale, payment->party, context.accounts);
}

void give_up_line(Sale* sale, FoundLine& line) {
    if (sale != nullptr) release_units(*sale, line);
    line.state = FoundLine::State::given_up;
}

void reserve_lines(Sale& sale, FoundMoney& found) {
    for (FoundLine& line : found.lines) {
        if (!line.is_missing()) continue;
        if (line.mark.is_void) {
            give_up_line(&sale, line);
        } else {
            reserve_units(sale, line);
        }
    }
}

// Returns false if the refunded line is lost.
bool aim_refund(const Sale& sale, const Party& buyer, CardCase& refund, const CardFact& fact,
                const LineMark& mark, const BillingContext& context) {
    refund.reduces_price = false;
    if (fact.status == CardCase::Status::failed) return true;
    if (const FoundLine* const missing = update_missing_line(context.cards(), mark)) {
        // An order that the desk has entered in its place needs the discount from the desk.
        const bool may_be_replaced = missing->state == FoundLine::State::duplicate ||
                                     missing->state == FoundLine::State::given_up;
        return !may_be_replaced || balance_of(sale, buyer) <= -fact.units;
    }
    const std::optional<InvoiceLine> line = line_marked(sale, buyer, mark);
    if (!line) return false;
    // The line has the discount already if it has returned with it, or the desk has added it again.
    const LineMark now = mark_of_line(sale, buyer, *line);
    refund.reduces_price = now.reduced < mark.reduced;
    if (refund.reduces_price || fact.status == CardCase::Status::done) {
        refund.reduces = reference_to(*line, fact.marks->quantity);
        refund.reduces.reaches_premium =
            context.has_rules_of_0_8() && line->kind == LineKind::hammer;
    }
    return true;
}

// Returns false if the bill cannot be made to agree with the refund. REQUIRES: the fact has marks
bool repeat_reductions(Sale& sale, const std::string& name, CardCase& refund, const CardFact& fact,
                       const BillingContext& context) {
    const BillMarks& marks = *fact.marks;
    for (const LineMark& mark : marks.lines) {
        if (mark.is_refunded || update_missing_line(context.cards(), mark) != nullptr) continue;
        reduce_as_marked(sale, name, mark, context);
    }
    const Party& buyer = sale.ledger.party(PartyId::of(name));
    const auto own = std::ranges::find(marks.lines, true, &LineMark::is_refunded);
    if (own != marks.lines.end()) {
        return aim_refund(sale, buyer, refund, fact, *own, context);
    }
    refund.reduces_price = marks.reduces_price;
    const bool is_of_credit = balance_of(sale, buyer) <= -fact.units;
    return marks.reduces_price ? marks.is_of_credit || !is_of_credit
                               : is_of_credit || !marks.is_of_credit;
}

// The standing orders of a purchase that the backup had.
std::vector<FoundLine> lines_in_ledger(const Sale& sale, OrderId first) {
    std::vector<FoundLine> lines;
    for (const OrderId id : orders_of_purchase(sale.ledger, first)) {
        const LineMark mark = mark_of_order(sale, id);
        if (!mark.is_void && mark.is_valid()) lines.push_back({mark, FoundLine::State::restored});
    }
    return lines;
}

// The orders that return with one payment form a purchase again, whose first order is the one that
// has returned first.
void link_to_payment(Ledger& ledger, OrderId id, Payment& payment, const BillingContext& context) {
    if (payment.order == 0 || context.rules_version < Command::rules_with_seats) {
        payment.order = id;
    }
    if (payment.order != id) ledger.orders[id - 1].placed_with = payment.order;
}

}  // namespace

void note_found_payment(Sale* sale, const Checkout& checkout, const CardFact& paid,
                        std::int64_t paid_us, const BillingContext& context) {
    CardTable& cards = context.cards();
    FoundMoney found{.id = paid.payment,
                     .sale_id = sale == nullptr ? 0 : sale->id,
                     .units = paid.units,
                     .currency = checkout.currency,
                     .time_us = paid_us,
                     .session = checkout.session,
                     .title = sale == nullptr ? checkout.title : "",
                     .is_live = checkout.start.is_live};
    cards.note_payment(checkout.time_us, context.unix_us);
    if (sale != nullptr && checkout.order != 0)
        found.lines = lines_in_ledger(*sale, checkout.order);
    // The marks of a checkout that the backup has are older than the backup.
    const BillMarks marks = checkout.is_found ? checkout.marks.value_or(BillMarks()) : BillMarks();
    const std::string buyer = sale == nullptr ? "" : buyer_of_found(*sale, found, context);
    FoundMoney& listed = cards.found.emplace_back(std::move(found));
    for (const LineMark& mark : marks.lines) {
        if (update_missing_line(cards, mark) != nullptr) continue;
        if (make_way_for(sale, mark, context)) {
            listed.lines.push_back({mark});
        } else if (sale != nullptr) {
            reduce_as_marked(*sale, buyer, mark, context);
        }
    }
    if (sale != nullptr) restore_lines(*sale, listed, false, context);
}

void note_found_refund(Sale& sale, CardCase& refund, const CardFact& fact,
                       const BillingContext& context) {
    const std::string buyer = payer_of(sale, refund.party, context.accounts);
    // Before format 29, Gavel's refunds did not say what they were for.
    bool is_complete = fact.key.empty() || !refund.key.empty();
    if (fact.marks) is_complete = repeat_reductions(sale, buyer, refund, fact, context);
    if (fact.status == CardCase::Status::failed || context.cards().found_with(fact.id) != nullptr) {
        return;
    }
    context.cards().found.push_back({.id = fact.id,
                                     .sale_id = sale.id,
                                     .units = fact.units,
                                     .currency = fact.currency.value_or(sale.details.currency),
                                     .time_us = refund.time_us,
                                     .source = fact.payment,
                                     .lacks_reduction = !is_complete});
}

void keep_for_assignment(const CardFact& fact, const BillingContext& context) {
    CardTable& cards = context.cards();
    std::vector<CardFact>& kept =
        std::ranges::find(cards.found, fact.payment, &FoundMoney::id)->cases;
    const auto known = std::ranges::find(kept, fact.id, &CardFact::id);
    (known == kept.end() ? kept.emplace_back() : *known) = fact;
    if (!fact.marks) return;
    for (const LineMark& mark : fact.marks->lines) {
        if (mark.is_refunded && fact.status != CardCase::Status::done) continue;
        update_missing_line(cards, mark);
    }
}

void restore_lines(Sale& sale, FoundMoney& found, bool is_by_desk, const BillingContext& context) {
    reserve_lines(sale, found);
    const std::string name = buyer_of_found(sale, found, context);
    if (name.empty()) return;
    for (FoundLine& line : found.lines) {
        // The order that was entered again may be the one that has taken the last units.
        if (line.is_missing() && line.state != FoundLine::State::no_item && !is_by_desk &&
            is_entered_again(sale, sale.ledger.party(PartyId::of(name)), line.mark,
                             found.time_us)) {
            line.state = FoundLine::State::duplicate;
        }
        if (line.state != FoundLine::State::reserved) continue;
        Party& buyer = sale.ledger.change(name, context.index);
        const OrderId known = order_marked(sale, line.mark);
        if (known != 0 && !sale.ledger.order(known).is_void) {
            give_up_line(&sale, line);
        } else {
            restore_line(sale, name, line, context);
        }
        if (line.state != FoundLine::State::restored) continue;
        buyer.was_open = true;  // as it was before the payment
        const auto payment = std::ranges::find(buyer.payments, found.id, &Payment::provider_id);
        if (line.mark.is_prepaid && payment != buyer.payments.end()) {
            link_to_payment(sale.ledger, order_marked(sale, line.mark), *payment, context);
        }
    }
}

void give_up_lines(Sale* sale, FoundMoney& found) {
    for (FoundLine& line : found.lines) {
        if (line.is_missing()) give_up_line(sale, line);
    }
}

// A line returns by itself only while its buyer still has a credit, because the desk may have
// handed the money back in cash.
void follow_missing_lines(Sale& sale, const BillingContext& context) {
    CardTable& cards = context.cards();
    for (FoundMoney& found : cards.found) {
        if (found.sale_id != sale.id || !found.lacks_lines()) continue;
        if (cards.refunded_units(found) >= found.units) give_up_lines(&sale, found);
    }
    if (!context.records_found_money()) return;
    for (FoundMoney& found : cards.found) {
        if (found.sale_id != sale.id || !found.lacks_lines()) continue;
        const std::string buyer = buyer_of_found(sale, found, context);
        if (buyer.empty() || balance_of(sale, sale.ledger.party(PartyId::of(buyer))) < 0) {
            restore_lines(sale, found, false, context);
        }
    }
}

}  // namespace gavel::auction
