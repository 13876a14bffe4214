#include "services/auction/book/billing/invoices/undoing.h"

#include <algorithm>
#include <vector>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/billing/orders/confirmations.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// What still stands of an act on one bill or statement.
struct PartOfAct {
    const Party* party = nullptr;
    std::vector<std::size_t> entries = {};  // positions
    std::vector<InvoiceLine> lines = {};
    std::vector<AuctionId> collected = {};
};

std::vector<PartOfAct> parts_of_act(const Ledger& ledger, const Ledger::EntryPlace& place) {
    const std::uint64_t act = place.entry().act;
    if (act == 0 || place.side == Side::consignor) return {{place.party, {place.position}}};
    std::vector<PartOfAct> parts;
    for (const auto& [id, buyer] : ledger.parties) {
        PartOfAct part{&buyer};
        for (std::size_t i = 0; i < buyer.payments.size(); ++i) {
            const Payment& entry = buyer.payments[i];
            if (entry.act == act && entry.stands()) part.entries.push_back(i);
        }
        for (const InvoiceLine& line : buyer.free_lines) {
            if (line.act == act) part.lines.push_back(line);
        }
        for (const AuctionId lot : buyer.bought) {
            if (ledger.lots.at(lot).collected_act == act) part.collected.push_back(lot);
        }
        if (part.entries.empty() && part.lines.empty() && part.collected.empty()) continue;
        parts.push_back(std::move(part));
    }
    return parts;
}

// True if the money of these entries has gone back since, or is on its way back.
bool is_money_returned(const Sale& sale, const PartOfAct& part, Side side, const CardTable& cards) {
    const Party& party = *part.party;
    Units units = 0;
    for (const std::size_t position : part.entries) units += party.entries(side)[position].units;
    const Units paid = sum_of(party.entries(side));
    // A consignor whose fees exceed the prices pays the house.
    const Units returnable = side == Side::buyer
                                 ? paid - cards.pending_refunds(sale.id, party)
                                 : std::max(paid, paid - proceeds_of(sale, party).total());
    return units > 0 && units > returnable;
}

// True if a refund of this test payment is pending, or stands and belongs to another act.
bool has_test_refund(const Sale& sale, const Party& buyer, const Payment& payment,
                     const CardTable& cards) {
    if (payment.provider_id.empty()) return false;
    const auto is_entered = [&payment](const Payment& one) {
        return one.source == payment.provider_id && one.stands() &&
               (one.act == 0 || one.act != payment.act);
    };
    const auto is_pending = [&payment](const CardCase& one) {
        return one.payment == payment.provider_id && one.is_pending_refund();
    };
    return std::ranges::any_of(buyer.payments, is_entered) ||
           std::ranges::any_of(cards.cases_of(sale.id), is_pending);
}

std::optional<OutcomeCode> refusal_to_undo(const Sale& sale, const PartOfAct& part, Side side,
                                           const BillingContext& context) {
    const Party& party = *part.party;
    if (is_clerk(context.accounts, context.caller) &&
        context.accounts.is_one_person(party.bidder, context.caller)) {
        return OutcomeCode::own_invoice;
    }
    if (side == Side::buyer && party.has_pending_charge()) return OutcomeCode::charge_pending;
    if (party.entries(side).size() + part.entries.size() > limits::max_payments) {
        return OutcomeCode::invoice_full;
    }
    if (is_money_returned(sale, part, side, context.cards())) return OutcomeCode::refunded_since;
    for (const std::size_t position : part.entries) {
        if (has_test_refund(sale, party, party.entries(side)[position], context.cards())) {
            return OutcomeCode::refunded_since;
        }
    }
    for (const InvoiceLine& line : part.lines) {
        if (const auto refusal = refusal_to_restore(sale, party, line)) return refusal;
        if (reduction_of(with_pending_refunds(sale, party, context.cards()), line) != 0) {
            return OutcomeCode::refunded_since;
        }
    }
    return std::nullopt;
}

// A later mark may have added to the sum of this one, and `paid: false` would take back both.
void remove_marks_since(Sale& sale, const Party& buyer, const Payment& marked) {
    for (const AuctionId id : buyer.bought) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        if (lot.marked_us >= marked.time_us) lot.marked_units = lot.marked_us = 0;
    }
}

void undo_part(Sale& sale, const PartOfAct& part, Side side, const BillingContext& context) {
    Party& party = sale.ledger.change(part.party->bidder, context.index);
    for (const InvoiceLine& line : part.lines) {
        count_reduction(sale, party, line, -1, context);
        std::erase_if(party.free_lines,
                      [&line](const InvoiceLine& one) { return one.id == line.id; });
    }
    for (const AuctionId id : part.collected) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        lot.collected_us = 0;
        lot.collected_act = 0;
    }
    for (const std::size_t position : part.entries) {
        const Payment entry = party.entries(side)[position];
        party.entries(side).push_back({.units = -entry.units,
                                       .method = entry.method,
                                       .time_us = context.unix_us,
                                       .by = context.caller,
                                       .act = context.act()});
        pair_undo(sale, party, side, position, context);
        if (side == Side::consignor) continue;
        if (!entry.provider_id.empty()) context.cards().stop_following(entry.provider_id);
        restore_discounts(party, entry.displaced_discounts);
        if (entry.method == PaymentMethod::other) remove_marks_since(sale, party, entry);
    }
    if (part.lines.empty()) return;
    // An operator who has rounded up her own bill has raised this sum.
    Units donated = 0;
    for (const InvoiceLine& line : party.free_lines) {
        if (line.kind == LineKind::donation) donated += line.units;
    }
    party.own_donations = static_cast<std::int64_t>(std::min<Units>(party.own_donations, donated));
    shrink_discounts(sale, party);
}

OutcomeCode undo_act(Sale& sale, const UndoPayment& undo, const BillingContext& context) {
    const auto place = sale.ledger.find_entry(undo.payment);
    if (!place || place->side != undo.side) return OutcomeCode::no_such_payment;
    if (!place->entry().stands()) return OutcomeCode::payment_undone;
    const std::string& provider_id = place->entry().provider_id;
    const bool is_test = context.has_rules_of_0_8() && context.cards().is_test(provider_id);
    if (!provider_id.empty() && !is_test) return OutcomeCode::money_moved;
    const std::vector<PartOfAct> parts = parts_of_act(sale.ledger, *place);
    for (const PartOfAct& part : parts) {
        if (const auto refusal = refusal_to_undo(sale, part, undo.side, context)) return *refusal;
    }
    for (const PartOfAct& part : parts) undo_part(sale, part, undo.side, context);
    return OutcomeCode::accepted;
}

}  // namespace

Outcome decide(Sale* sale, const UndoPayment& undo, const BillingContext& context) {
    return {.code = sale == nullptr ? OutcomeCode::no_such_sale : undo_act(*sale, undo, context),
            .sale_id = undo.sale_id};
}

std::optional<UndoneEntry> pair_undo(const Sale& sale, Party& party, Side side,
                                     std::size_t position, const BillingContext& context) {
    Payment& entry = party.entries(side)[position];
    Payment& undo = party.entries(side).back();
    entry.standing = Payment::Standing::undone;
    undo.standing = Payment::Standing::undo;
    if (!context.has_acts()) return std::nullopt;
    undo.undoes = party.id_of_entry(side, position);
    UndoneEntry undone{undo.undoes, entry.kind(side),
                       payment_methods.at(static_cast<std::size_t>(entry.method)), entry.time_us,
                       entry.by};
    announce_undo(sale, party, side == Side::buyer ? entry.units : -entry.units, undone, context);
    if (side == Side::buyer) correct_if_confirmed(sale, party, position, context);
    return undone;
}

}  // namespace gavel::auction
