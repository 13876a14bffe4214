#pragma once

#include <set>

#include "services/auction/book/actions/seat_actions.h"
#include "services/auction/book/format/encoding.h"
#include "services/auction/book/format/ledger_fields.h"
#include "services/auction/book/sale/guest_list.h"

// The guest list, its changes and those of seats as bytes (codec.h).
namespace gavel::auction {

void require_companions(std::int64_t count, const auto& codec) {
    codec.require(count >= 0 && count < limits::max_party_size, "a party is too large");
}

void fields(Is<Guest> auto& guest, auto& codec) {
    codec.numbered(field<1, 23>(guest.paddles),        //
                   field<2, 23>(guest.limit_units),    //
                   field<3, 23>(guest.table),          //
                   field<4, 23>(guest.is_checked_in),  //
                   field<5, 23>(guest.is_invited),     //
                   field<6, 35>(guest.is_coming),      //
                   field<7, 35>(guest.companions));
    require_companions(guest.companions, codec);
    require_limit(guest.limit_units.value_or(0), codec);
}

template <class Codec>
void fields(Is<GuestList> auto& list, Codec& codec) {
    if constexpr (Codec::reads) {
        codec.require(list.restore(codec.template next<std::map<AccountNumber, Guest>>()),
                      "two guests have one paddle");
    } else {
        codec(list.entries());
    }
}

void fields(Is<GuestChange> auto& change, auto& codec) {
    codec(change.account);
    codec.numbered(field<1, 23>(change.paddle),         //
                   field<2, 23>(change.limit_units),    //
                   field<3, 23>(change.table),          //
                   field<4, 23>(change.is_checked_in),  //
                   field<5, 23>(change.removes),        //
                   field<6, 23>(change.invites),        //
                   field<7, 35>(change.is_coming),      //
                   field<8, 35>(change.companions),     //
                   field<9, 35>(change.sends_ticket),   //
                   field<10, 36>(change.omits_ticket));
    require_companions(change.companions.value_or(0), codec);
    if (change.limit_units) require_limit(change.limit_units->value_or(0), codec);
    codec.require(change.paddle.value_or("").size() <= limits::max_paddle_bytes &&
                      change.table.value_or("").size() <= limits::max_table_bytes,
                  "a guest's paddle or table is too long");
}

template <class Codec>
void fields(Is<ChangeGuests> auto& guests, Codec& codec) {
    codec(guests.sale_id, guests.changes);
    if constexpr (Codec::reads) {
        std::set<AccountNumber> accounts;
        for (const auto& change : guests.changes) accounts.insert(change.account);
        codec.require(accounts.size() == guests.changes.size() &&
                          accounts.size() <= limits::max_changed_guests,
                      "too many guests are changed at once, or one of them twice");
    }
}

void fields(Is<SeatChange> auto& change, auto& codec) {
    codec.numbered(field<1, 33>(change.is_named),     //
                   field<2, 33>(change.has_arrived),  //
                   field<3, 33>(change.account));
}

void fields(Is<ChangeSeats> auto& seats, auto& codec) {
    codec(seats.sale_id, seats.changes);
    codec.require(seats.changes.size() <= limits::max_changed_seats, "too many seats are changed");
}

void fields(Is<RecordArrival> auto& arrival, auto& codec) {
    codec(arrival.sale_id, arrival.account, arrival.seats);
    codec.numbered(field<1, 33>(arrival.limit_units),  //
                   field<2, 33>(arrival.may_repeat),   //
                   field<3, 33>(arrival.is_undo));
    require_limit(arrival.limit_units.value_or(0), codec);
    codec.require(arrival.seats.size() <= limits::max_changed_seats, "too many people arrive");
}

}  // namespace gavel::auction
