#pragma once

#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/format/ledger_fields.h"
#include "services/auction/book/tables/card_table.h"

// The payments of providers as bytes (codec.h).
namespace gavel::auction {

void fields(Is<StartCheckout> auto& start, auto& codec) {
    codec(start.sale_id, start.party, start.balance_units, start.return_url);
    codec.numbered(field<1, 21>(start.is_live));
    require_units(start.balance_units, start.sale_id == 0 ? 0 : 1, codec);
}

void fields(Is<RefundCard> auto& refund, auto& codec) {
    codec(refund.sale_id, refund.party, refund.units, refund.payment);
    codec.numbered(field<1, 21>(refund.reduces_price),  //
                   field<2, 22>(refund.reduces));
    require_units(refund.units, 1, codec);
}

void fields(Is<GiveUpRefund> auto& wish, auto& codec) {
    codec(wish.sale_id, wish.party, wish.refund);
}

void fields(Is<CardFact> auto& fact, auto& codec) {
    codec(fact.sale_id, fact.kind, fact.key, fact.id, fact.payment, fact.units, fact.status);
    codec.numbered(field<1, 21>(fact.text),        //
                   field<2, 22>(fact.time_us),     //
                   field<3, 22>(fact.currency),    //
                   field<4, 22>(fact.party),       //
                   field<5, 22>(fact.is_live),     //
                   field<6, 22>(fact.is_inquiry),  //
                   field<7, 25>(fact.is_charge));
    if constexpr (!std::remove_reference_t<decltype(codec)>::reads) {
        if (fact.kind > CardFact::Kind::dispute) codec.need(22);
        if (fact.kind > CardFact::Kind::searched) codec.need(25);
    }
    require_units(fact.units, fact.kind == CardFact::Kind::found ? 1 : 0, codec);
    const auto last = codec.version < 25 ? CardFact::Kind::searched : CardFact::Kind::live_mode;
    codec.require(fact.kind <= last && fact.status <= CardCase::Status::failed,
                  "a provider's report has an unknown kind or status");
}

void fields(Is<CardCase> auto& one, auto& codec) {
    codec(one.kind, one.status, one.party, one.payment, one.units, one.key, one.id, one.reason,
          one.by, one.time_us, one.changed_us);
    codec.numbered(field<1, 21>(one.reduces_price),  //
                   field<2, 22>(one.currency),       //
                   field<3, 22>(one.is_inquiry),     //
                   field<4, 22>(one.is_given_up),    //
                   field<5, 22>(one.reduces));
    require_units(one.units, 0, codec);
    codec.require(one.kind <= CardCase::Kind::mismatch && one.status <= CardCase::Status::failed,
                  "a refund or dispute has an unknown kind or status");
}

void fields(Is<Checkout> auto& checkout, auto& codec) {
    codec(checkout.start, checkout.currency.code, checkout.currency.minor_digits, checkout.title,
          checkout.time_us);
    codec.numbered(field<1, 21>(checkout.session),     //
                   field<2, 21>(checkout.url),         //
                   field<3, 22>(checkout.index),       //
                   field<4, 22>(checkout.is_found),    //
                   field<5, 22>(checkout.is_unknown),  //
                   field<6, 25>(checkout.purpose),     //
                   field<7, 25>(checkout.order),       //
                   field<8, 25>(checkout.credential),  //
                   field<9, 25>(checkout.card),        //
                   field<10, 25>(checkout.is_stopped));
    codec.require(checkout.purpose <= Checkout::Purpose::charge &&
                      (checkout.purpose == Checkout::Purpose::order) == (checkout.order != 0),
                  "a card page has an unknown purpose, or lacks its order");
    codec.require(checkout.currency.smallest_units() > 0, "a currency has too many decimals");
}

void fields(Is<ProviderPayment> auto& payment, auto& codec) {
    codec(payment.sale_id, payment.party, payment.units);
    codec.numbered(field<1, 21>(payment.is_from_checkout),  //
                   field<2, 22>(payment.is_test));
    require_units(payment.units, -limits::max_money_units, codec);
}

void fields(Is<RestorePoint> auto& point, auto& codec) {
    codec(point.index, point.time_us, point.last_account);
}

void fields(Is<CardAttempt> auto& attempt, auto& codec) {
    codec(attempt.kind, attempt.account, attempt.time_us);
    codec.require(attempt.kind <= CardAttempt::Kind::lapse && attempt.time_us >= 0,
                  "an attempt with a card has an unknown kind, or no time");
}

void fields(Is<CardTable> auto& table, auto& codec) {
    codec(table.payments, table.checkouts, table.cases);
    codec.numbered(field<1, 21>(table.first_checkout_us),     //
                   field<2, 21>(table.last_change_us),        //
                   field<3, 22>(table.unsearched),            //
                   field<4, 25>(table.awaits_desk_payments),  //
                   field<5, 25>(table.attempts));
}

// ---- Saved cards -------------------------------------------------------------------------------

void fields(Is<SaveCard> auto& save, auto& codec) {
    codec(save.account, save.return_url, save.credential);
    codec.numbered(field<1, 25>(save.is_live));
}

void fields(Is<RemoveCard> auto& removal, auto& codec) {
    codec(removal.account);
}

void fields(Is<ConsentToCharges> auto& consent, auto& codec) {
    codec(consent.sale_id, consent.account, consent.units, consent.credential);
    codec.numbered(field<1, 25>(consent.is_proved));
    require_units(consent.units, 0, codec);
}

void fields(Is<ChargeCards::Wanted> auto& wanted, auto& codec) {
    codec(wanted.account, wanted.units);
    require_units(wanted.units, 1, codec);
}

void fields(Is<ChargeCards> auto& wanted, auto& codec) {
    codec(wanted.sale_id, wanted.charges);
    codec.numbered(field<1, 25>(wanted.is_live));
    codec.require(wanted.charges.size() <= limits::max_charges_of_request,
                  "too many cards are charged at once");
}

void fields(Is<GiveUpCharges> auto& wish, auto& codec) {
    codec(wish.sale_id, wish.account);
}

void fields(Is<ConfirmRestore> auto&, auto&) {}

void fields(Is<SavedCard> auto& card, auto& codec) {
    codec(card.key, card.session, card.credential);
    codec.numbered(field<1, 25>(card.is_live),  //
                   field<2, 25>(card.has_new_sign_in));
}

void fields(Is<RetiredCard> auto& card, auto& codec) {
    codec(card.account, card.session);
    codec.numbered(field<1, 25>(card.is_live));
}

void fields(Is<CardConsent> auto& consent, auto& codec) {
    codec(consent.units);
    codec.numbered(field<1, 25>(consent.credential));
    require_units(consent.units, 1, codec);
}

void fields(Is<SavedCards> auto& cards, auto& codec) {
    codec(cards.by_account, cards.retired);
}

}  // namespace gavel::auction
