#pragma once

#include <cstdint>

#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/ledger.h"
#include "services/auction/book/sale/sale.h"
#include "services/contract/limits.h"

// The fees and the ledger of a sale as bytes (codec.h). Each type that may grow ends with numbered
// fields.
namespace gavel::auction {

void require_percent(Percent percent, const auto& codec) {
    codec.require(percent <= hundred_percent, "a percentage is out of range");
}

void require_units(std::int64_t units, std::int64_t least, const auto& codec) {
    codec.require(units >= least && units <= limits::max_money_units, "an amount is out of range");
}

void fields(Is<Tier> auto& tier, auto& codec) {
    codec(tier.below_units, tier.percent);
    require_units(tier.below_units, 0, codec);
    require_percent(tier.percent, codec);
}

void fields(Is<Fees> auto& fees, auto& codec) {
    codec.numbered(field<1, 19>(fees.premium),        //
                   field<2, 19>(fees.premium_tax),    //
                   field<3, 19>(fees.hammer_tax),     //
                   field<4, 19>(fees.commission),     //
                   field<5, 19>(fees.lot_fee_units),  //
                   field<6, 19>(fees.commission_tax));
    require_units(fees.lot_fee_units, 0, codec);
    for (const Percent tax : {fees.premium_tax, fees.hammer_tax, fees.commission_tax}) {
        require_percent(tax, codec);
    }
}

// The high half first.
template <class Codec>
void wide_field(Is<Units> auto& units, Codec& codec) {
    auto high = static_cast<std::int64_t>(units >> 64);
    auto low = static_cast<std::uint64_t>(units);
    codec(high, low);
    constexpr std::int64_t most_high = 1 << 16;
    codec.require(high > -most_high && high < most_high, "a sum is out of range");
    if constexpr (Codec::reads) units = Units{high} * (Units{1} << 64) + low;
}

void fields(Is<TaxSum> auto& sum, auto& codec) {
    wide_field(sum.net, codec);
    wide_field(sum.tax, codec);
}

void fields(Is<Raised> auto& raised, auto& codec) {
    wide_field(raised.lots, codec);
    wide_field(raised.gifts, codec);
    wide_field(raised.tickets, codec);
}

void fields(Is<SeatId> auto& id, auto& codec) {
    codec(id.order, id.number);
}

void fields(Is<SeatMarks> auto& marks, auto& codec) {
    codec.numbered(field<1, 33>(marks.is_named),     //
                   field<2, 33>(marks.has_arrived),  //
                   field<3, 33>(marks.account));
}

void fields(Is<ReducedLine> auto& reduced, auto& codec) {
    codec(reduced.of, reduced.id, reduced.quantity);
    codec.numbered(field<1, 33>(reduced.seats), field<2, 36>(reduced.reaches_premium));
    codec.require(reduced.of <= ReducedLine::Of::premium && reduced.quantity >= 0 &&
                      reduced.quantity <= limits::max_item_units,
                  "a discount names an unknown kind of line, or too many units");
}

void fields(Is<InvoiceLine> auto& line, auto& codec) {
    codec(line.kind, line.id, line.units);
    codec.numbered(field<1, 19>(line.tax),           //
                   field<2, 21>(line.text),          //
                   field<3, 21>(line.order),         //
                   field<4, 22>(line.reduces),       //
                   field<5, 28>(line.added_us),      //
                   field<6, 35>(line.included_tax),  //
                   field<7, 35>(line.joined_us),     //
                   field<8, 35>(line.act));
    require_units(line.included_tax.value_or(0), -limits::max_money_units, codec);
    codec.require(line.kind <= LineKind::gift, "a line of an invoice has an unknown kind");
    // A commission is at most the price, plus the fee for the lot.
    require_units(line.kind == LineKind::commission ? line.units / 2 : line.units,
                  -limits::max_money_units, codec);
    require_percent(line.tax, codec);
}

void fields(Is<PartyId> auto& id, auto& codec) {
    codec(id.account, id.name);
}

void fields(Is<Payment> auto& payment, auto& codec) {
    codec(payment.units, payment.method, payment.time_us);
    codec.numbered(field<1, 19>(payment.by),           //
                   field<2, 21>(payment.is_advance),   //
                   field<3, 21>(payment.provider_id),  //
                   field<4, 28>(payment.order),        //
                   field<5, 28>(payment.source),       //
                   field<6, 28>(payment.received_on),  //
                   field<7, 28>(payment.received_us),  //
                   field<8, 32>(payment.standing),     //
                   field<9, 35>(payment.act),          //
                   field<10, 35>(payment.moved_id),    //
                   field<11, 35>(payment.undoes),      //
                   field<12, 35>(payment.is_mailed),   //
                   field<13, 35>(payment.displaced_discounts), field<14, 36>(payment.is_decided));
    codec.require(payment.standing <= Payment::Standing::undo, "a payment has an unknown standing");
    codec.require(payment.method <= PaymentMethod::other && payment.units != INT64_MIN,
                  "a payment has an unknown method, or is out of range");
}

void fields(Is<CardCharge> auto& charge, auto& codec) {
    codec(charge.status, charge.units, charge.index, charge.time_us);
    codec.numbered(field<1, 25>(charge.by),             //
                   field<2, 25>(charge.card),           //
                   field<3, 25>(charge.reason),         //
                   field<4, 25>(charge.payment),        //
                   field<5, 28>(charge.decline_code),   //
                   field<6, 28>(charge.consent_units),  //
                   field<7, 28>(charge.consent_us));
    codec.require(charge.status <= CardCharge::Status::given_up, "a charge has an unknown status");
    require_units(charge.units, 1, codec);
    require_units(charge.consent_units, 0, codec);
}

void fields(Is<LotLabel> auto& label, auto& codec) {
    codec(label.lot_number, label.title);
}

void fields(Is<LedgerLot> auto& lot, auto& codec) {
    codec(lot.label, lot.buyer, lot.consignor, lot.price_units, lot.ended_us);
    codec.numbered(field<1, 19>(lot.hammer_tax),    //
                   field<2, 19>(lot.marked_units),  //
                   field<3, 19>(lot.marked_us),     //
                   field<4, 19>(lot.collected_us),  //
                   field<5, 21>(lot.value_units),   //
                   field<6, 35>(lot.awarded_us),    //
                   field<7, 35>(lot.joined_us),     //
                   field<8, 35>(lot.collected_act));
    require_units(lot.price_units, 0, codec);
}

void fields(Is<Document> auto& document, auto& codec) {
    codec(document.number, document.time_us, document.charges.lines, document.charges.taxes,
          document.labels, document.profile);
    codec.numbered(field<1, 19>(document.people_version),   //
                   field<2, 21>(document.sale_name),        //
                   field<3, 21>(document.time_zone),        //
                   field<4, 21>(document.purpose),          //
                   field<5, 21>(document.amends),           //
                   field<6, 21>(document.first_supply_us),  //
                   field<7, 21>(document.last_supply_us),   //
                   field<8, 21>(document.is_exempt),        //
                   field<9, 21>(document.exemption),        //
                   field<10, 21>(document.paddle));
    codec.require(document.purpose <= Document::Purpose::replacement,
                  "a document has an unknown purpose");
}

void fields(Is<GiftLine> auto& line, auto& codec) {
    codec(line.kind, line.id, line.text, line.units, line.gift, line.time_us);
    codec.numbered(field<1, 22>(line.lot_number),  //
                   field<2, 22>(line.value));
    codec.require(line.kind <= LineKind::gift, "a line of a receipt has an unknown kind");
    require_units(line.units, 0, codec);
    require_units(line.gift, 0, codec);
}

void fields(Is<Gifts> auto& gifts, auto& codec) {
    codec(gifts.lines);
    wide_field(gifts.discount, codec);
    codec.numbered(field<1, 28>(gifts.discount_lines));
}

void fields(Is<GiftReceipt> auto& receipt, auto& codec) {
    codec(receipt.number, receipt.time_us, receipt.gifts.lines, receipt.bidder,
          receipt.people_version, receipt.profile, receipt.sale_name, receipt.time_zone);
    wide_field(receipt.gifts.discount, codec);
    codec.numbered(field<1, 22>(receipt.replaced_by),           //
                   field<2, 28>(receipt.gifts.discount_lines),  //
                   field<3, 35>(receipt.act));
}

void fields(Is<MovedLine> auto& line, auto& codec) {
    codec(line.account, line.id);
}

void fields(Is<Parcel> auto& parcel, auto& codec) {
    codec(parcel.id, parcel.time_us, parcel.lots);
    codec.numbered(field<1, 31>(parcel.tracking),  //
                   field<2, 35>(parcel.address_key));
}

void fields(Is<Delivery> auto& delivery, auto& codec) {
    codec.numbered(field<1, 31>(delivery.method),         //
                   field<2, 31>(delivery.postage_lines),  //
                   field<3, 31>(delivery.priced_lots),    //
                   field<4, 31>(delivery.parcels),        //
                   field<5, 35>(delivery.address_key));
    codec.require(delivery.method <= Delivery::Method::deliver, "a delivery has an unknown method");
}

void fields(Is<Party> auto& party, auto& codec) {
    codec(party.bidder, party.changed_index);
    codec.numbered(field<1, 19>(party.bought),                  //
                   field<2, 19>(party.free_lines),              //
                   field<3, 19>(party.last_free_line),          //
                   field<4, 19>(party.is_exempt),               //
                   field<5, 19>(party.documents),               //
                   field<6, 19>(party.payments),                //
                   field<7, 19>(party.consigned),               //
                   field<8, 19>(party.commission),              //
                   field<9, 19>(party.payouts),                 //
                   field<10, 21>(party.exemption),              //
                   field<11, 21>(party.fee_lines),              //
                   field<12, 21>(party.statements),             //
                   field<13, 22>(party.receipts),               //
                   field<14, 22>(party.was_open),               //
                   field<15, 25>(party.charges),                //
                   field<16, 25>(party.own_donations),          //
                   field<17, 28>(party.has_separate_receipts),  //
                   field<18, 28>(party.waiting_receipts),       //
                   field<19, 28>(party.moved_lines),            //
                   field<20, 29>(party.has_held_receipts),      //
                   field<21, 31>(party.delivery));
}

template <class Codec>
void fields(Is<Ledger> auto& ledger, Codec& codec) {
    codec(ledger.lots, ledger.parties, ledger.profiles, ledger.changed_index);
    codec.numbered(field<1, 19>(ledger.fees_index),                //
                   field<2, 19>(ledger.last_rehearsal_number),     //
                   field<3, 21>(ledger.last_rehearsal_statement),  //
                   field<4, 21>(ledger.orders),                    //
                   field<5, 22>(ledger.last_rehearsal_receipt),    //
                   field<6, 22>(ledger.issues_receipts),           //
                   field<7, 33>(ledger.seats),                     //
                   field<8, 35>(ledger.has_one_allocation));
    if constexpr (Codec::reads) {
        for (OrderId id = 1; id <= ledger.orders.size(); ++id) {
            ledger.seat_index.add(id, ledger.order(id));
        }
        for (const auto& [seat, marks] : ledger.seats) {
            if (marks.account != 0) ledger.seat_index.companions.emplace(marks.account, seat.order);
        }
        for (const auto& [id, party] : ledger.parties) {
            for (const auto* const lots : {&party.bought, &party.consigned}) {
                for (const AuctionId lot : *lots) {
                    codec.require(ledger.lots.contains(lot), "a party has a lot that is unknown");
                }
            }
            for (const Parcel& parcel : party.delivery.parcels) {
                for (const AuctionId lot : parcel.lots) {
                    codec.require(ledger.lots.contains(lot), "a parcel has a lot that is unknown");
                }
            }
            ledger.note_spelling(id);
            for (const GiftReceipt& receipt : party.receipts) {
                codec.require(receipt.profile < ledger.profiles.size(), "a receipt has no issuer");
            }
            for (const Side side : {Side::buyer, Side::consignor}) {
                for (const Document& document : party.issued(side)) {
                    codec.require(document.profile < ledger.profiles.size(),
                                  "a document has no issuer");
                    for (const std::uint32_t amended : document.amends) {
                        codec.require(amended < party.issued(side).size(),
                                      "a document amends one that is unknown");
                    }
                }
            }
        }
    }
}

}  // namespace gavel::auction
