#pragma once

#include "services/auction/book/actions/item_actions.h"
#include "services/auction/book/format/card_fields.h"
#include "services/auction/book/format/ledger_fields.h"
#include "services/auction/book/sale/item.h"

// Items, orders and their actions as bytes (codec.h).
namespace gavel::auction {

void require_quantity(std::int64_t quantity, const auto& codec) {
    codec.require(quantity > 0 && quantity <= limits::max_item_units, "a quantity is out of range");
}

void require_seats(std::int64_t seats, const auto& codec) {
    codec.require(seats >= 0 && seats <= limits::max_seats_of_unit, "the seats are out of range");
}

void fields(Is<ItemDetails> auto& details, auto& codec) {
    codec(details.name);
    codec.numbered(field<1, 21>(details.price),                      //
                   field<2, 21>(details.levels),                     //
                   field<3, 21>(details.stock),                      //
                   field<4, 21>(details.max_per_buyer),              //
                   field<5, 21>(details.goal),                       //
                   field<6, 21>(details.value),                      //
                   field<7, 21>(details.tax),                        //
                   field<8, 24>(details.description),                //
                   field<9, 24>(details.image),                      //
                   field<10, 24>(details.level_texts),               //
                   field<11, 24>(details.is_available_in_preview),   //
                   field<12, 24>(details.admits),                    //
                   field<13, 32>(details.is_available_after_close),  //
                   field<14, 33>(details.seats),                     //
                   field<15, 33>(details.is_free),                   //
                   field<16, 35>(details.price_includes_tax),        //
                   field<17, 35>(details.on_sale_until_us));
    require_time(details.on_sale_until_us, codec);
    require_seats(details.seats, codec);
    codec.require(
        details.level_texts.empty() || details.level_texts.size() == details.levels.size(),
        "an item does not have one text for each level");
    require_units(details.price, 0, codec);
    require_percent(details.tax, codec);
}

void fields(Is<Item> auto& item, auto& codec) {
    codec(item.details, item.count, item.total);
    codec.numbered(field<1, 21>(item.givers),         //
                   field<2, 21>(item.kept_orders),    //
                   field<3, 25>(item.held),           //
                   field<4, 29>(item.created_us),     //
                   field<5, 33>(item.further_seats),  //
                   field<6, 36>(item.cost_before_raise));
}

void fields(Is<Order> auto& order, auto& codec) {
    codec(order.item, order.bidder, order.quantity, order.amount, order.time_us);
    codec.numbered(field<1, 21>(order.paddle),           //
                   field<2, 21>(order.by),               //
                   field<3, 21>(order.is_void),          //
                   field<4, 22>(order.shows_name),       //
                   field<5, 22>(order.returned),         //
                   field<6, 22>(order.reduced),          //
                   field<7, 25>(order.is_prepaid),       //
                   field<8, 25>(order.is_held),          //
                   field<9, 29>(order.first_id),         //
                   field<10, 33>(order.seats),           //
                   field<11, 33>(order.placed_with),     //
                   field<12, 33>(order.is_due_at_door),  //
                   field<13, 35>(order.included_rate),   //
                   field<14, 35>(order.offsets_gifts));
    require_percent(order.included_rate, codec);
    require_seats(order.seats, codec);
    require_quantity(order.quantity, codec);
    require_units(order.amount, 0, codec);
}

void fields(Is<SetItem> auto& change, auto& codec) {
    codec(change.sale_id, change.item);
    codec.numbered(field<1, 21>(change.name),                       //
                   field<2, 21>(change.price),                      //
                   field<3, 21>(change.levels),                     //
                   field<4, 21>(change.stock),                      //
                   field<5, 21>(change.max_per_buyer),              //
                   field<6, 21>(change.goal),                       //
                   field<7, 21>(change.value),                      //
                   field<8, 21>(change.tax),                        //
                   field<9, 21>(change.removes),                    //
                   field<10, 24>(change.description),               //
                   field<11, 24>(change.image),                     //
                   field<12, 24>(change.level_texts),               //
                   field<13, 24>(change.is_available_in_preview),   //
                   field<14, 24>(change.admits),                    //
                   field<15, 32>(change.is_available_after_close),  //
                   field<16, 33>(change.seats),                     //
                   field<17, 33>(change.is_free),                   //
                   field<18, 35>(change.price_includes_tax),        //
                   field<19, 35>(change.on_sale_until_us));
    require_time(change.on_sale_until_us.value_or(0), codec);
    require_seats(change.seats.value_or(0), codec);
    require_units(change.price.value_or(0), 0, codec);
    require_percent(change.tax.value_or(0), codec);
}

void fields(Is<OrderLine> auto& line, auto& codec) {
    codec(line.item, line.quantity, line.amount);
    require_quantity(line.quantity, codec);
    require_units(line.amount, 0, codec);
}

void fields(Is<PlaceOrder> auto& order, auto& codec) {
    codec(order.sale_id, order.party, order.item, order.quantity, order.amount);
    codec.numbered(field<1, 21>(order.shows_name),        //
                   field<2, 21>(order.paddle),            //
                   field<3, 21>(order.is_once),           //
                   field<4, 21>(order.replaces),          //
                   field<5, 25>(order.return_url),        //
                   field<6, 25>(order.is_live),           //
                   field<7, 33>(order.further_lines),     //
                   field<8, 33>(order.exceeds_capacity),  //
                   field<9, 33>(order.keep_card),         //
                   field<10, 33>(order.free_items),       //
                   field<11, 35>(order.is_quiet));
    require_quantity(order.quantity, codec);
    require_units(order.amount, 0, codec);
}

void fields(Is<VoidOrder> auto& voided, auto& codec) {
    codec(voided.sale_id, voided.item, voided.order);
    codec.numbered(field<1, 25>(voided.only_if_held), field<2, 35>(voided.notifies));
}

void fields(Is<ReleaseTickets> auto& release, auto& codec) {
    codec(release.sale_id);
    codec.numbered(field<1, 33>(release.held),    //
                   field<2, 33>(release.unpaid),  //
                   field<3, 33>(release.free),    //
                   field<4, 33>(release.buyers),  //
                   field<5, 35>(release.notifies));
}

}  // namespace gavel::auction
