#pragma once

#include "services/auction/book/actions/card_actions.h"
#include "services/auction/book/format/ledger_fields.h"

// The actions on cards as bytes (codec.h).
namespace gavel::auction {

void fields(Is<StartCheckout> auto& start, auto& codec) {
    codec(start.sale_id, start.party, start.balance_units, start.return_url);
    codec.numbered(field<1, 21>(start.is_live));
    require_units(start.balance_units, start.sale_id == 0 ? 0 : 1, codec);
}

void fields(Is<RefundCard> auto& refund, auto& codec) {
    codec(refund.sale_id, refund.party, refund.units, refund.payment);
    codec.numbered(field<1, 21>(refund.reduces_price),  //
                   field<2, 22>(refund.reduces),        //
                   field<3, 36>(refund.is_undecided));
    require_units(refund.units, 1, codec);
}

void fields(Is<GiveUpRefund> auto& wish, auto& codec) {
    codec(wish.sale_id, wish.party, wish.refund);
}

void fields(Is<LineMark> auto& mark, auto& codec) {
    codec(mark.kind, mark.id, mark.time_us, mark.units, mark.quantity);
    codec.numbered(field<1, 29>(mark.tax),              //
                   field<2, 29>(mark.reduced),          //
                   field<3, 29>(mark.is_refunded),      //
                   field<4, 29>(mark.item),             //
                   field<5, 29>(mark.item_created_us),  //
                   field<6, 29>(mark.name),             //
                   field<7, 29>(mark.returned),         //
                   field<8, 29>(mark.is_void),          //
                   field<9, 29>(mark.is_prepaid),       //
                   field<10, 29>(mark.shows_name),      //
                   field<11, 29>(mark.is_by_desk),      //
                   field<12, 33>(mark.seats),           //
                   field<13, 35>(mark.includes_tax));
    codec.require(mark.is_valid(), "the mark of a line is out of range");
}

void fields(Is<BillMarks> auto& marks, auto& codec) {
    codec(marks.lines);
    codec.numbered(field<1, 29>(marks.reduces_price),  //
                   field<2, 29>(marks.quantity),       //
                   field<3, 29>(marks.is_of_credit));
    codec.require(marks.lines.size() <= limits::max_marked_lines && marks.quantity >= 0 &&
                      marks.quantity <= limits::max_item_units,
                  "the marks of a bill have too many lines or units");
}

void fields(Is<AssignPayment> auto& assignment, auto& codec) {
    codec(assignment.sale_id, assignment.party, assignment.payment);
    codec.numbered(field<1, 29>(assignment.is_without_lines));
}

void fields(Is<CardFact> auto& fact, auto& codec) {
    codec(fact.sale_id, fact.kind, fact.key, fact.id, fact.payment, fact.units, fact.status);
    codec.numbered(field<1, 21>(fact.text),          //
                   field<2, 22>(fact.time_us),       //
                   field<3, 22>(fact.currency),      //
                   field<4, 22>(fact.party),         //
                   field<5, 22>(fact.is_live),       //
                   field<6, 22>(fact.is_inquiry),    //
                   field<7, 25>(fact.is_charge),     //
                   field<8, 28>(fact.decline_code),  //
                   field<9, 28>(fact.card_state),    //
                   field<10, 29>(fact.marks));
    if constexpr (!std::remove_reference_t<decltype(codec)>::reads) {
        if (fact.kind > CardFact::Kind::dispute) codec.need(22);
        if (fact.kind > CardFact::Kind::searched) codec.need(25);
        if (fact.kind > CardFact::Kind::live_mode) codec.need(28);
    }
    require_units(fact.units, fact.kind == CardFact::Kind::found ? 1 : 0, codec);
    const auto last = codec.version < 25   ? CardFact::Kind::searched
                      : codec.version < 28 ? CardFact::Kind::live_mode
                                           : CardFact::Kind::checked;
    codec.require(fact.kind <= last && fact.status <= CardCase::Status::failed,
                  "a provider's report has an unknown kind or status");
    codec.require(fact.card_state <= CardState::blocked, "a card has an unknown state");
}

// ---- Saved cards -------------------------------------------------------------------------------

void fields(Is<SaveCard> auto& save, auto& codec) {
    codec(save.account, save.return_url, save.credential);
    codec.numbered(field<1, 25>(save.is_live));
}

void fields(Is<KeepCard> auto& keep, auto& codec) {
    codec(keep.units, keep.credential);
    codec.numbered(field<1, 33>(keep.is_proved));
    require_units(keep.units, 0, codec);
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
    codec.numbered(field<1, 35>(wanted.balance_units));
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

}  // namespace gavel::auction
