#pragma once

#include "services/auction/book/format/card_fields.h"
#include "services/auction/book/format/encoding.h"
#include "services/auction/book/tables/card_table.h"

// The payments of providers and the saved cards as bytes (format/codec.h).
namespace gavel::auction {

void fields(Is<CardCase> auto& one, auto& codec) {
    codec(one.kind, one.status, one.party, one.payment, one.units, one.key, one.id, one.reason,
          one.by, one.time_us, one.changed_us);
    codec.numbered(field<1, 21>(one.reduces_price),  //
                   field<2, 22>(one.currency),       //
                   field<3, 22>(one.is_inquiry),     //
                   field<4, 22>(one.is_given_up),    //
                   field<5, 22>(one.reduces),        //
                   field<6, 29>(one.marks),          //
                   field<7, 36>(one.is_decided));
    require_units(one.units, 0, codec);
    codec.require(one.kind <= CardCase::Kind::mismatch && one.status <= CardCase::Status::failed,
                  "a refund or dispute has an unknown kind or status");
}

void fields(Is<Checkout> auto& checkout, auto& codec) {
    codec(checkout.start, checkout.currency.code, checkout.currency.minor_digits, checkout.title,
          checkout.time_us);
    codec.numbered(field<1, 21>(checkout.session),      //
                   field<2, 21>(checkout.url),          //
                   field<3, 22>(checkout.index),        //
                   field<4, 22>(checkout.is_found),     //
                   field<5, 22>(checkout.is_unknown),   //
                   field<6, 25>(checkout.purpose),      //
                   field<7, 25>(checkout.order),        //
                   field<8, 25>(checkout.credential),   //
                   field<9, 25>(checkout.card),         //
                   field<10, 25>(checkout.is_stopped),  //
                   field<11, 29>(checkout.marks),       //
                   field<12, 33>(checkout.keep_card));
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

void fields(Is<FoundLine> auto& line, auto& codec) {
    codec(line.mark, line.state);
    codec.numbered(field<1, 29>(line.held));
    codec.require(line.state <= FoundLine::State::restored && line.held >= 0 &&
                      line.held <= line.mark.quantity,
                  "a found line has an unknown state, or holds too many units");
}

void fields(Is<FoundMoney> auto& found, auto& codec) {
    codec(found.id, found.sale_id, found.units, found.currency.code, found.currency.minor_digits,
          found.time_us);
    codec.numbered(field<1, 29>(found.session),  //
                   field<2, 29>(found.title),    //
                   field<3, 29>(found.is_live),  //
                   field<4, 29>(found.lines),    //
                   field<5, 29>(found.cases),    //
                   field<6, 29>(found.source),   //
                   field<7, 29>(found.lacks_reduction));
    require_units(found.units, 0, codec);
    codec.require(found.currency.smallest_units() > 0, "a currency has too many decimals");
}

void fields(Is<CardTable> auto& table, auto& codec) {
    codec(table.payments, table.checkouts, table.cases);
    codec.numbered(field<1, 21>(table.first_checkout_us),     //
                   field<2, 21>(table.last_change_us),        //
                   field<3, 22>(table.unsearched),            //
                   field<4, 25>(table.awaits_desk_payments),  //
                   field<5, 25>(table.attempts),              //
                   field<6, 29>(table.found_index),           //
                   field<7, 29>(table.restores),              //
                   field<8, 29>(table.found));
}

void fields(Is<SavedCard> auto& card, auto& codec) {
    codec(card.key, card.session, card.credential);
    codec.numbered(field<1, 25>(card.is_live),          //
                   field<2, 25>(card.has_new_sign_in),  //
                   field<3, 28>(card.state),            //
                   field<4, 28>(card.state_since_us),   //
                   field<5, 33>(card.is_from_payment),  //
                   field<6, 36>(card.origin));
    codec.require(card.state <= CardState::blocked, "a card has an unknown state");
}

void fields(Is<RetiredCard> auto& card, auto& codec) {
    codec(card.account, card.session);
    codec.numbered(field<1, 25>(card.is_live));
}

void fields(Is<CardConsent> auto& consent, auto& codec) {
    codec(consent.units);
    codec.numbered(field<1, 25>(consent.credential),  //
                   field<2, 28>(consent.time_us));
    require_units(consent.units, 1, codec);
}

void fields(Is<SavedCards> auto& cards, auto& codec) {
    codec(cards.by_account, cards.retired);
}

}  // namespace gavel::auction
