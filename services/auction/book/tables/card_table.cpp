#include "services/auction/book/tables/card_table.h"

#include <algorithm>

#include "services/auction/book/sale/sale.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t attempt_hour_us = 3'600LL * 1'000'000;
constexpr std::int64_t attempt_day_us = 24 * attempt_hour_us;

std::size_t most_attempts_a_day(CardAttempt::Kind kind) {
    switch (kind) {
        case CardAttempt::Kind::bill: return limits::max_bill_pages_a_day;
        case CardAttempt::Kind::order: return limits::max_order_pages_a_day;
        case CardAttempt::Kind::saving: return limits::max_saving_pages_a_day;
        case CardAttempt::Kind::lapse: break;
    }
    return limits::max_lapsed_orders_a_day;
}

// True for the pages that any new account can open; only these count against the house's hourly
// limit. A page for a bill requires a debt, so strangers cannot lock out those who owe money.
bool is_open_to_strangers(CardAttempt::Kind kind) {
    return kind == CardAttempt::Kind::order || kind == CardAttempt::Kind::saving;
}

bool changes_case(const CardCase& known, const CardFact& fact, bool is_dated) {
    // A refund that was given up for lack of an answer may still appear.
    if (fact.id != known.id || fact.status > known.status) return true;
    if (!is_dated) return false;
    if (known.is_given_up) return !fact.id.empty() && fact.status != CardCase::Status::open;
    // An inquiry can become a chargeback, also after it was closed.
    if (known.is_inquiry && !fact.is_inquiry) return true;
    return known.is_pending_refund() && fact.text != known.reason;
}

bool changes_kept_cases(const FoundMoney* payment, const CardFact& fact) {
    if (payment == nullptr || payment->is_refund() || fact.id.empty()) return false;
    const auto known = std::ranges::find(payment->cases, fact.id, &CardFact::id);
    if (known != payment->cases.end()) return fact.status > known->status;
    return payment->cases.size() < limits::max_payments;
}

}  // namespace

bool FoundMoney::lacks_lines() const {
    return std::ranges::any_of(lines, &FoundLine::is_missing);
}

const std::vector<CardCase>& CardTable::cases_of(SaleId sale) const {
    static const std::vector<CardCase> none;
    const auto entry = cases.find(sale);
    return entry == cases.end() ? none : entry->second;
}

std::size_t CardTable::case_named_by(const CardFact& fact) const {
    const std::vector<CardCase>& all = cases_of(fact.sale_id);
    const auto entry = std::find_if(all.begin(), all.end(), [&fact](const CardCase& known) {
        if (known.payment != fact.payment) return false;
        return known.id.empty() ? known.key == fact.key : known.id == fact.id;
    });
    return static_cast<std::size_t>(entry - all.begin());
}

const ProviderPayment* CardTable::card_payment(const std::string& id) const {
    const auto entry = payments.find(id);
    return entry != payments.end() && entry->second.is_from_checkout ? &entry->second : nullptr;
}

const CardCase* CardTable::unassigned(const std::string& payment) const {
    for (const CardCase& known : cases_of(0)) {
        if (!payment.empty() && known.payment == payment) return &known;
    }
    return nullptr;
}

bool CardTable::has_mismatch(SaleId sale, const Person& buyer) const {
    const std::vector<CardCase>& all = cases_of(sale);
    return std::any_of(all.begin(), all.end(), [&buyer](const CardCase& known) {
        return known.kind == CardCase::Kind::mismatch && buyer.is(known.party);
    });
}

bool CardTable::has_chargeback(SaleId sale, const Party& buyer) const {
    const std::vector<CardCase>& all = cases_of(sale);
    return std::any_of(all.begin(), all.end(), [&buyer](const CardCase& one) {
        return one.kind == CardCase::Kind::dispute && !one.is_inquiry &&
               one.status != CardCase::Status::failed &&
               buyer.payment_of_provider(one.payment) != nullptr;
    });
}

bool CardTable::is_dispute(SaleId sale, const std::string& id) const {
    return std::ranges::any_of(cases_of(sale), [&id](const CardCase& known) {
        return known.kind == CardCase::Kind::dispute && known.id == id;
    });
}

// The desk records a dispute that was lost in a currency other than the sale's.
bool CardTable::needs_attention(const CardCase& one) const {
    return one.status == CardCase::Status::open ||
           (one.currency && one.status == CardCase::Status::done && !payments.contains(one.id));
}

Units CardTable::disputed_units(SaleId sale, const Party& buyer) const {
    Units sum = 0;
    for (const CardCase& known : cases_of(sale)) {
        if (known.kind != CardCase::Kind::dispute || known.is_inquiry) continue;
        const Payment* const disputed = buyer.payment_of_provider(known.payment);
        if (disputed == nullptr || !needs_attention(known)) continue;
        sum += known.currency ? disputed->units : known.units;
    }
    return sum;
}

void CardTable::stop_following(const std::string& payment) {
    ProviderPayment& taken = payments.at(payment);
    taken.is_from_checkout = false;
    const auto of_sale = cases.find(taken.sale_id);
    if (of_sale == cases.end()) return;
    std::erase_if(of_sale->second, [&](const CardCase& known) { return known.payment == payment; });
}

// A card that a purchase keeps belongs to the account, so it is still saved.
void CardTable::forget_sale(SaleId sale) {
    std::erase_if(payments, [sale](const auto& entry) { return entry.second.sale_id == sale; });
    std::erase_if(checkouts, [sale](const auto& entry) {
        return entry.second.start.sale_id == sale && !entry.second.saves_card_of_payment();
    });
    std::erase_if(found, [sale](const FoundMoney& one) { return one.sale_id == sale; });
    cases.erase(sale);
}

bool CardTable::is_test(const std::string& id) const {
    const auto entry = payments.find(id);
    return entry != payments.end() && entry->second.is_test;
}

std::int64_t CardTable::refundable_units(const std::string& payment) const {
    const ProviderPayment* const taken = card_payment(payment);
    if (taken == nullptr) return 0;
    std::int64_t rest = taken->units;
    for (const CardCase& known : cases_of(taken->sale_id)) {
        if (known.payment != payment || known.status == CardCase::Status::failed) continue;
        if (known.is_inquiry) continue;
        rest -= known.currency ? rest : std::min(rest, known.units);
    }
    return rest;
}

Units CardTable::pending_refunds(SaleId sale, const Party& buyer) const {
    Units sum = 0;
    for (const CardCase& known : cases_of(sale)) {
        if (known.is_pending_refund() && buyer.payment_of_provider(known.payment) != nullptr) {
            sum += known.units;
        }
    }
    return sum;
}

const Checkout* CardTable::checkout_for(const StartCheckout& start) const {
    for (const auto& [key, checkout] : checkouts) {
        const StartCheckout& first = checkout.start;
        if (checkout.is_page_of_bill(start.sale_id, start.party) && checkout.is_offered() &&
            first.balance_units == start.balance_units && first.is_live == start.is_live) {
            return &checkout;
        }
    }
    return nullptr;
}

const Checkout* CardTable::page_for(const SaveCard& save) const {
    const StartCheckout start{0, name_of_account(save.account), 0, save.return_url, save.is_live};
    for (const auto& [key, checkout] : checkouts) {
        if (checkout.credential == save.credential && checkout.start == start &&
            checkout.is_offered()) {
            return &checkout;
        }
    }
    return nullptr;
}

const Checkout* CardTable::held_order_of(AccountNumber holder, const AccountTable& accounts) const {
    for (const auto& [key, checkout] : checkouts) {
        if (checkout.purpose == Checkout::Purpose::order && !checkout.is_stopped &&
            accounts.person(checkout.start.party).is(holder)) {
            return &checkout;
        }
    }
    return nullptr;
}

bool CardTable::has_order_or_charge_in(SaleId sale) const {
    return std::any_of(checkouts.begin(), checkouts.end(), [sale](const auto& entry) {
        return entry.second.start.sale_id == sale &&
               entry.second.purpose != Checkout::Purpose::bill;
    });
}

std::optional<OutcomeCode> CardTable::refusal_of_page(CardAttempt::Kind kind, AccountNumber account,
                                                      std::int64_t now_us) const {
    std::size_t own = 0;
    std::size_t lapses = 0;
    std::size_t of_house = 0;
    for (const CardAttempt& one : attempts) {
        const std::int64_t age_us = now_us - one.time_us;
        if (age_us < attempt_hour_us && is_open_to_strangers(one.kind)) ++of_house;
        if (age_us >= attempt_day_us || one.account != account) continue;
        if (one.kind == kind) ++own;
        if (one.kind == CardAttempt::Kind::lapse) ++lapses;
    }
    if (kind == CardAttempt::Kind::order &&
        lapses >= most_attempts_a_day(CardAttempt::Kind::lapse)) {
        return OutcomeCode::too_many_lapses;
    }
    if (own >= most_attempts_a_day(kind)) return OutcomeCode::too_many_attempts;
    if (!is_open_to_strangers(kind)) return std::nullopt;
    if (of_house >= limits::max_house_pages_an_hour) return OutcomeCode::too_many_attempts;
    return std::nullopt;
}

void CardTable::note_attempt(CardAttempt::Kind kind, AccountNumber account, std::int64_t now_us) {
    std::erase_if(attempts, [now_us](const CardAttempt& one) {
        return now_us - one.time_us >= attempt_day_us;
    });
    attempts.push_back({kind, account, now_us});
}

bool CardTable::awaits_provider_payments() const {
    return unsearched || std::any_of(checkouts.begin(), checkouts.end(), [](const auto& entry) {
               return entry.second.is_found && !entry.second.is_unknown;
           });
}

bool CardTable::may_have_lost_page(SaleId sale, const Person& buyer) const {
    return unsearched || std::any_of(checkouts.begin(), checkouts.end(), [&](const auto& entry) {
               const Checkout& one = entry.second;
               return one.is_found && !one.is_unknown && one.start.sale_id == sale &&
                      buyer.is(one.start.party);
           });
}

void CardTable::note_payment(std::int64_t begun_us, std::int64_t now_us) {
    if (first_checkout_us == 0 || begun_us < first_checkout_us) first_checkout_us = begun_us;
    last_change_us = now_us;
}

bool CardTable::precedes_restore(const Checkout& checkout) const {
    return !restores.empty() && checkout.index < restores.back().index;
}

bool CardTable::may_have_lost(const CardFact& fact) const {
    if (restores.empty()) return false;
    if (!fact.is_of_case()) {
        const auto checkout = checkouts.find(fact.key);
        return checkout != checkouts.end() && precedes_restore(checkout->second);
    }
    const std::vector<CardCase>& all = cases_of(fact.sale_id);
    const std::size_t position = case_named_by(fact);
    if (position < all.size()) {
        return unsearched && all[position].time_us <= restores.back().time_us;
    }
    return unsearched || !fact.key.empty() || card_payment(fact.payment) == nullptr;
}

const FoundMoney* CardTable::found_with(const std::string& id) const {
    const auto entry = std::ranges::find(found, id, &FoundMoney::id);
    return entry == found.end() ? nullptr : &*entry;
}

Units CardTable::refunded_units(const FoundMoney& payment) const {
    Units sum = 0;
    for (const CardFact& kept : payment.cases) {
        if (kept.status != CardCase::Status::done) continue;
        if (kept.currency == payment.currency) sum += kept.units;
    }
    for (const CardCase& known : cases_of(payment.sale_id)) {
        if (known.status != CardCase::Status::done || known.currency) continue;
        if (known.payment == payment.id) sum += known.units;
    }
    return sum;
}

bool CardTable::awaits_assignment(const FoundMoney& payment) const {
    if (payment.is_refund()) return false;
    return (payment.lacks_lines() || !payments.contains(payment.id)) &&
           refunded_units(payment) < payment.units;
}

bool CardTable::has_seen(const std::string& payment) const {
    if (payments.contains(payment)) return true;
    for (const auto& [sale, of_sale] : cases) {
        for (const CardCase& known : of_sale) {
            if (known.payment == payment) return true;
        }
    }
    return false;
}

bool CardTable::is_changed_by(const CardFact& fact, bool is_dated, const SavedCards& saved) const {
    if (fact.kind == CardFact::Kind::searched) return unsearched.has_value();
    if (fact.kind == CardFact::Kind::deleted) return saved.retired.contains(fact.key);
    if (fact.kind == CardFact::Kind::live_mode) return saved.has_test_cards();
    if (fact.kind == CardFact::Kind::checked) {
        return fact.card_state &&
               saved.can_change_state(account_named(fact.party), fact.key, *fact.card_state);
    }
    if (fact.is_of_case()) {
        if (card_payment(fact.payment) == nullptr) {
            return changes_kept_cases(found_with(fact.payment), fact);
        }
        const std::vector<CardCase>& all = cases_of(fact.sale_id);
        const std::size_t position = case_named_by(fact);
        if (position == all.size()) return !fact.id.empty();
        return changes_case(all[position], fact, is_dated);
    }
    const auto entry = checkouts.find(fact.key);
    if (fact.kind == CardFact::Kind::found) {
        return unsearched && entry == checkouts.end() && !has_seen(fact.payment);
    }
    if (entry == checkouts.end()) return false;
    const Checkout& checkout = entry->second;
    const bool is_saving = checkout.purpose == Checkout::Purpose::saving;
    const bool has_money =
        fact.kind == CardFact::Kind::paid || fact.kind == CardFact::Kind::mismatch;
    if (is_saving ? has_money : fact.kind == CardFact::Kind::saved) return false;
    if (fact.sale_id != checkout.start.sale_id && checkout.purpose != Checkout::Purpose::bill) {
        return false;
    }
    if (fact.kind == CardFact::Kind::opened) return checkout.session.empty();
    if (fact.kind == CardFact::Kind::unknown && checkout.is_unknown) return false;
    return checkout.session == fact.id;
}

std::string payer_of(const Sale& sale, const std::string& party, const AccountTable& accounts) {
    if (sale.ledger.party(PartyId::of(party)).has_position(Side::buyer)) return party;
    return accounts.holder_named(party);
}

}  // namespace gavel::auction
