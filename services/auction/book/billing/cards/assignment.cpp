#include "services/auction/book/billing/cards/assignment.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "services/auction/book/billing/cards/card_payments.h"
#include "services/auction/book/billing/found/found_money.h"
#include "services/auction/book/billing/found/marked_lines.h"
#include "services/auction/book/billing/invoices/payments.h"

namespace gavel::auction {
namespace {

std::optional<OutcomeCode> refusal_to_assign(const Sale& sale, const FoundMoney& found,
                                             const std::string& party,
                                             const BillingContext& context) {
    if (refuses_card(sale, found.is_live, context.rules_version)) return OutcomeCode::rehearsal;
    if (sale.details.currency != found.currency) return OutcomeCode::payment_currency;
    if (!party.starts_with('#') || context.cards().payments.contains(found.id)) return std::nullopt;
    const AccountNumber number = account_named(party);
    const Account* const account = context.accounts.find(number);
    if (number == house_account || account == nullptr || account->state == AccountState::deleted) {
        return OutcomeCode::no_such_guest;
    }
    return std::nullopt;
}

void move_to_sale(FoundMoney& found, Sale* former, SaleId id) {
    if (std::exchange(found.sale_id, id) == id) return;
    for (FoundLine& line : found.lines) {
        if (former != nullptr) release_units(*former, line);
        line.held = 0;
        line.mark.item = 0;
    }
}

// An operator creates a lost item again under its former name.
void find_items_by_name(Sale& sale, FoundMoney& found) {
    for (FoundLine& line : found.lines) {
        if (line.is_missing()) reserve_units(sale, line);
        for (const auto& [id, item] : sale.items) {
            if (line.state != FoundLine::State::no_item) break;
            if (item.details.name != line.mark.name) continue;
            line.mark.item = id;
            line.mark.item_created_us = item.created_us;
            reserve_units(sale, line);
        }
    }
}

}  // namespace

Outcome assign_payment(SaleTable& sales, const AssignPayment& assignment,
                       const BillingContext& context) {
    const auto outcome = [&assignment](OutcomeCode code) {
        return Outcome{.code = code, .sale_id = assignment.sale_id};
    };
    CardTable& cards = context.cards();
    Sale* const sale = sales.find_mutable(assignment.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    const auto found = std::ranges::find(cards.found, assignment.payment, &FoundMoney::id);
    if (found == cards.found.end() || found->is_refund()) {
        return outcome(OutcomeCode::no_found_payment);
    }
    const std::string buyer =
        sale->ledger.spelling_of(context.accounts.holder_named(assignment.party));
    if (const auto code = refusal_to_assign(*sale, *found, buyer, context)) return outcome(*code);
    const RecordPayment payment{.sale_id = sale->id,
                                .party = buyer,
                                .units = found->units,
                                .method = PaymentMethod::card,
                                .provider_id = found->id};
    // This accepts a payment that is on this invoice already, and refuses one that is on another.
    const OutcomeCode code = decide(*sale, payment, context).code;
    if (code != OutcomeCode::accepted) return outcome(code);

    cards.found_index = context.index;
    cards.payments.at(found->id).is_from_checkout = true;
    cards.payments.at(found->id).is_test = !found->is_live;
    cards.note_payment(found->time_us, context.unix_us);
    move_to_sale(*found, sales.find_mutable(found->sale_id), sale->id);
    if (assignment.is_without_lines) give_up_lines(sale, *found);
    find_items_by_name(*sale, *found);
    restore_lines(*sale, *found, true, context);
    for (CardFact& fact : std::exchange(found->cases, {})) {
        fact.sale_id = sale->id;
        decide(sale, fact, context);
    }
    return outcome(OutcomeCode::accepted);
}

}  // namespace gavel::auction
