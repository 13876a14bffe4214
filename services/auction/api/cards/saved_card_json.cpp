#include "services/auction/api/cards/saved_card_json.h"

#include <algorithm>

#include "services/auction/api/accounts/account_fields.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/cards/stripe_amounts.h"
#include "services/auction/cards/stripe_calls.h"
#include "services/auction/cards/stripe_errors.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

void add_own_consents(JSONMembers& members, const AuctionBook& book, AccountNumber number) {
    std::string entries;
    for (const auto& [id, sale] : book.sales().all()) {
        const std::int64_t agreed = agreed_units(sale, book.accounts(), number);
        if (agreed == 0) continue;
        SaleObject entry(entries, sale);
        entry.text("sale_id", std::to_string(id));
        entry.units("up_to", agreed);
        if (!sale.has_archived_ledger()) {
            entry.units("charged", charged_units(sale.ledger.party({number})));
        }
        append_limit(entry, limit_in(&sale, book.accounts(), number));
    }
    if (!entries.empty()) members.list("card_consents").next() += entries;
}

void add_held_order(JSONMembers& members, const AuctionBook& book, const CallingAccount& caller) {
    const Checkout* const page =
        book.billing().cards().held_order_of(caller.number, book.accounts());
    const Sale* const sale = page == nullptr ? nullptr : book.sales().find(page->start.sale_id);
    if (sale == nullptr) return;
    const Order& order = sale->ledger.order(page->order);
    SaleObject held(members.begin("held_order"), *sale);
    held.text("sale_id", std::to_string(sale->id));
    held.text("item_id", std::to_string(order.item));
    held.text("id", std::to_string(page->order));
    held.number("quantity", order.quantity);
    held.units("amount", page->start.balance_units);
    held.time("lapses_at", page->time_us + limits::held_order_seconds * 1'000'000);
    // The desk can sign in as the guest. If she paid on a page that it had opened, her card would
    // be saved with the desk's consent.
    const std::optional<KeepCard>& keep = page->keep_card;
    const bool may_pay = !keep || keep->credential == caller.credential;
    held.text_or_null("url", may_pay ? page->url : "");
    if (keep) SaleObject(held.begin("keep_card"), *sale).units("up_to", keep->units);
    held.list("lines", orders_of_purchase(sale->ledger, page->order),
              [sale](SaleObject& line, OrderId id) {
                  const Order& one = sale->ledger.order(id);
                  line.text("item_id", std::to_string(one.item));
                  line.text("name", sale->items.at(one.item).details.name);
                  line.number("quantity", one.quantity);
                  line.units("amount", one.amount);
              });
}

// Why this much of the buyer's balance would not be charged now; "" if it would.
std::string obstacle_to_amount(const Sale& sale, const Party& buyer, const AuctionBook& book,
                               CardMode mode, Units units) {
    const Units balance = balance_of(sale, buyer);
    if (!StripeAmounts(sale.details.currency).can_charge(units) ||
        balance > limits::max_money_units) {
        return charge_reason::card_amount;
    }
    const ChargeCards::Wanted wanted{account_named(buyer.bidder), static_cast<std::int64_t>(units),
                                     static_cast<std::int64_t>(balance)};
    return obstacle_to_charge(sale, book.accounts(), book.billing().cards(), wanted,
                              mode == CardMode::live);
}

// Adds to `obstacle` the cases that the desk can still charge one by one at the checkout: a card
// that Stripe cannot find or that has failed before, and a debt that a refund has reopened.
std::string with_earlier_trouble(const Sale& sale, const Party& buyer, const SavedCard& card,
                                 std::string obstacle) {
    if (card.state >= CardState::deleted) return obstacle;
    const CardCharge* const last = last_charge(buyer);
    if (last != nullptr && last->status == CardCharge::Status::failed) {
        if (last->reason == charge_reason::above_consent) {
            if (obstacle == last->reason) return "link_sent";
        } else if (last->card == card.key && !is_code_of_house(last->reason)) {
            return "failed_before";
        }
    }
    if (card.state == CardState::unknown && obstacle.empty()) return charge_reason::card_unknown;
    if (obstacle == charge_reason::refund_undecided) return "refunded";
    if (obstacle.empty() && reopened_by_refunds(sale, buyer) > 0) return "refunded";
    return obstacle;
}

// Returns `units` if the desk can charge that part of the buyer's balance now, and otherwise 0.
Units chargeable_part(const Sale& sale, const Party& buyer, const AuctionBook& book, CardMode mode,
                      Units units) {
    const bool is_possible = units > 0 && units < balance_of(sale, buyer) &&
                             !is_bill_incomplete(delivery_state(sale, buyer)) &&
                             obstacle_to_amount(sale, buyer, book, mode, units).empty();
    return is_possible ? units : 0;
}

// The same for the rest of the buyer's consent, if her balance exceeds that.
Units agreed_part(const Sale& sale, const Party& buyer, const AuctionBook& book, CardMode mode) {
    const Units agreed = agreed_units(sale, book.accounts(), account_named(buyer.bidder));
    return chargeable_part(sale, buyer, book, mode, agreed - charged_units(buyer));
}

}  // namespace

std::optional<KeepCard> read_keep_card(const Fields& purchase, const CallingAccount& caller,
                                       bool pays_now) {
    const auto keep = purchase.find("keep_card");
    if (!keep) return std::nullopt;
    const Money up_to = Fields(*keep).at("up_to").money();
    if (!pays_now) throw keep->refusal("keep_card is allowed only with pay_now: true");
    return KeepCard{up_to.units, caller.credential, caller.is_proved && caller.origin == 0};
}

void add_saved_card(JSONMembers& members, const char* name, const AccountTable& accounts,
                    AccountNumber account, const nlohmann::json& person) {
    const SavedCard* const saved = accounts.cards().find(account);
    if (saved == nullptr) return;
    const nlohmann::json& known = member_of(member_of(person, "cards"), saved->key.c_str());
    JSONObject card(members.begin(name));
    for (const char* const field : {"brand", "last4", "expires"}) {
        card.text(field, word_in(known, field));
    }
    if (!saved->is_live) card.flag("test", true);
    constexpr std::array states = {"usable", "expired", "unknown", "deleted", "blocked"};
    if (saved->state != CardState::usable) {
        card.text("problem", states.at(static_cast<std::size_t>(saved->state)));
    }
}

bool shows_saved_card(const Sale& sale, const SavedCard* card) {
    return card != nullptr && !(sale.details.is_rehearsal && card->is_live);
}

void add_own_card(JSONMembers& members, const AuctionBook& book, const CallingAccount& caller,
                  const People& people) {
    if (const SavedCard* const card = card_of(caller, book.accounts())) {
        add_saved_card(members, "card", book.accounts(), caller.number,
                       people.joined(caller.number));
        members.flag("may_consent", card->trusts(caller.credential, caller.is_proved));
        add_own_consents(members, book, caller.number);
    } else if (book.accounts().cards().find(caller.number) != nullptr) {
        members.flag("may_consent", false);
    }
    add_held_order(members, book, caller);
}

void add_charge(SaleObject& row, const CardCharge& charge) {
    row.text("status", charge_statuses.at(static_cast<std::size_t>(charge.status)));
    row.units("amount", charge.units);
    row.text_or_null("reason", charge.reason);
    row.text_or_null("provider_id", charge.payment);
    row.text("batch", std::to_string(charge.index));
    row.time("time", charge.time_us);
    row.text_or_null("by", charge.by);
    if (charge.consent_units != 0) row.units("consent_up_to", charge.consent_units);
    if (charge.consent_us != 0) row.time("consent_time", charge.consent_us);
}

std::string obstacle_in_batch(const Sale& sale, const Party& buyer, const AuctionBook& book,
                              CardMode mode) {
    const SavedCard& card = *book.accounts().cards().find(account_named(buyer.bidder));
    std::string obstacle = with_earlier_trouble(
        sale, buyer, card, obstacle_to_amount(sale, buyer, book, mode, balance_of(sale, buyer)));
    // A bill above the consent would be sent too, as a request to pay.
    const bool would_be_sent = obstacle.empty() || obstacle == charge_reason::above_consent;
    const bool is_unchosen = delivery_state(sale, buyer) == DeliveryState::unchosen;
    return would_be_sent && is_unchosen ? "delivery_unchosen" : obstacle;
}

Units part_in_batch(const Sale& sale, const Party& buyer, const AuctionBook& book, CardMode mode,
                    const std::string& obstacle) {
    const Units unrefunded = balance_of(sale, buyer) - reopened_by_refunds(sale, buyer);
    const Units most = obstacle == "refunded" ? unrefunded : agreed_part(sale, buyer, book, mode);
    return chargeable_part(sale, buyer, book, mode, std::min(most, unrefunded));
}

void add_coming_charge(JSONMembers& members, const Sale& sale, const Party& buyer,
                       const InvoiceContext& context) {
    const AccountTable& accounts = context.book().accounts();
    const AccountNumber number = account_named(buyer.bidder);
    if (accounts.cards().find(number) == nullptr || context.card_mode(sale) == CardMode::off ||
        balance_of(sale, buyer) <= 0 ||
        !obstacle_in_batch(sale, buyer, context.book(), context.card_mode(sale)).empty()) {
        return;
    }
    add_saved_card(members, "will_be_charged", accounts, number, context.person_behind(buyer));
}

void add_charge_notes(SaleObject& invoice, const Sale& sale, const Party& buyer,
                      const nlohmann::json& person, const InvoiceContext& context) {
    if (!buyer.charges.empty()) invoice.list("charges", buyer.charges, add_charge);
    const AccountTable& accounts = context.book().accounts();
    const AccountNumber number = account_named(buyer.bidder);
    if (!shows_saved_card(sale, accounts.cards().find(number))) return;
    add_saved_card(invoice, "saved_card", accounts, number, person);
    // The copy of a sale that holds an archived ledger has no consents.
    const Sale& in_book = *context.book().sales().find(sale.id);
    if (const std::int64_t agreed = agreed_units(in_book, accounts, number)) {
        invoice.units("card_consent", agreed);
    }
    if (context.card_mode(sale) == CardMode::off || balance_of(sale, buyer) <= 0) return;
    add_coming_charge(invoice, sale, buyer, context);
    const char* const charger = has_lines_of_desk(buyer) ? "operator" : "desk";
    const std::string obstacle = obstacle_to_amount(
        sale, buyer, context.book(), context.card_mode(sale), balance_of(sale, buyer));
    if (obstacle.empty()) return invoice.text("charge_by", charger);
    invoice.text("charge_obstacle", obstacle);
    if (const Units part = agreed_part(sale, buyer, context.book(), context.card_mode(sale))) {
        SaleObject agreed(invoice.begin("agreed_part"), sale);
        agreed.units("amount", part);
        agreed.text("charge_by", charger);
    }
}

void add_restore_state(JSONMembers& members, const CardTable& cards) {
    if (!cards.awaits_desk_payments && !cards.awaits_provider_payments()) return;
    JSONObject restore(members.begin("restore"));
    restore.flag("searching", cards.awaits_provider_payments());
    restore.flag("confirmed", !cards.awaits_desk_payments);
}

}  // namespace gavel::auction
