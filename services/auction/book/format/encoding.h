#pragma once

#include <cstdint>

#include "services/auction/book/command.h"
#include "services/auction/book/format/card_fields.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/format/item_fields.h"
#include "services/auction/book/format/ledger_fields.h"
#include "services/auction/book/format/live_fields.h"
#include "services/auction/book/format/sale_fields.h"
#include "services/auction/rules/auction_rules.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// The values that log records and snapshots have in common (codec.h).

void fields(Is<BidOutcome> auto& outcome, auto& codec) {
    codec(outcome.code, outcome.status, outcome.bid_count);
    if (outcome.code == OutcomeCode::over_limit) codec(outcome.left_units);
    if (outcome.code == OutcomeCode::off_step) codec(outcome.nearest.below, outcome.nearest.above);
    codec.require(outcome.code <= last_outcome_code && outcome.status <= AuctionStatus::cancelled,
                  "an outcome has an unknown code or status");
}

// The bytes have one id and one count. They are read as those of an auction, since only the action
// shows whose they are: see restored_outcome() in command.h.
template <class Codec>
void fields(Is<Outcome> auto& outcome, Codec& codec) {
    auto& id = Codec::reads || outcome.sale_id == 0 ? outcome.auction_id : outcome.sale_id;
    auto& count = Codec::reads || outcome.affected == 0 ? outcome.bid_count : outcome.affected;
    codec(outcome.index, id, outcome.code, outcome.status, count, outcome.bids);
    if (outcome.code == OutcomeCode::over_limit) codec(outcome.left_units);
    if (outcome.code == OutcomeCode::off_step) codec(outcome.nearest.below, outcome.nearest.above);
    if (outcome.code == OutcomeCode::accounts_changed) codec(outcome.account);
    if (outcome.code == OutcomeCode::noted) codec(outcome.note);
    codec.require(outcome.code <= last_outcome_code && outcome.status <= AuctionStatus::cancelled,
                  "an outcome has an unknown code or status");
}

void require_limit(std::int64_t units, const auto& codec) {
    codec.require((units >= 0 && units <= limits::max_money_units) || units == any_amount,
                  "the limit of an account is out of range");
}

template <class Codec>
void require_role(Role role, Codec& codec) {
    if constexpr (!Codec::reads) {
        if (role == Role::clerk) codec.need(Command::rules_with_people);
    }
    const bool has_clerks = codec.version >= Command::rules_with_people;
    codec.require(role <= (has_clerks ? Role::clerk : Role::manager),
                  "an account has an unknown role");
}

void fields(Is<AccountRights> auto& rights, auto& codec) {
    codec(rights.role, rights.limit_units);
    codec.numbered(field<1, 36>(rights.follows_sale), field<2, 36>(rights.sale_id));
    require_role(rights.role, codec);
    require_limit(rights.limit_units, codec);
}

// Checks that calculations with the time cannot overflow.
void require_time(std::int64_t time_us, const auto& codec) {
    codec.require(time_us >= 0 && time_us <= INT64_MAX / 2, "a time is out of range");
}

// Checks that the duration is positive and can be expressed in microseconds.
void require_duration(std::int64_t seconds, const auto& codec) {
    codec.require(seconds > 0 && seconds <= limits::max_duration_seconds,
                  "a rule of an auction has a duration that is out of range");
}

// The time for which a bidder can answer an offer of a lot.
void require_lot_offer_time(std::int64_t seconds, const auto& codec) {
    codec.require(seconds > 0 && seconds <= limits::max_lot_offer_seconds,
                  "an offer of a lot is too short or too long");
}

void fields(Is<LotImage> auto& image, auto& codec) {
    codec(image.large, image.small);
}

void fields(Is<LotDetails> auto& details, auto& codec) {
    codec(details.category, details.images);
    codec.numbered(field<1, 17>(details.estimate_low),   //
                   field<2, 17>(details.estimate_high),  //
                   field<3, 17>(details.donor),          //
                   field<4, 19>(details.hammer_tax),     //
                   field<5, 21>(details.value),          //
                   field<6, 36>(details.reference));
    require_units(details.value.value_or(0), 0, codec);
    require_percent(details.hammer_tax.value_or(0), codec);
}

// Only records have edits. They are here because each detail needs a number in both lists.
void fields(Is<EditAuction> auto& edit, auto& codec) {
    codec(edit.auction_id, edit.name, edit.description, edit.category, edit.images,
          edit.starting_bid, edit.closes_at_us);
    codec.numbered(field<1, 17>(edit.estimate_low),     //
                   field<2, 17>(edit.estimate_high),    //
                   field<3, 17>(edit.donor),            //
                   field<4, 19>(edit.reserve),          //
                   field<5, 19>(edit.seller),           //
                   field<6, 19>(edit.currency),         //
                   field<7, 19>(edit.lot_number),       //
                   field<8, 19>(edit.seed),             //
                   field<9, 19>(edit.increments),       //
                   field<10, 19>(edit.buy_now_price),   //
                   field<11, 19>(edit.buy_now_policy),  //
                   field<12, 19>(edit.hammer_tax),      //
                   field<13, 21>(edit.value),           //
                   field<14, 35>(edit.kind),            //
                   field<15, 36>(edit.bids_on_steps));
    require_units(edit.value.value_or(0).value_or(0), 0, codec);
    codec.require(edit.buy_now_policy.value_or(BuyNowPolicy::always) <= BuyNowPolicy::always,
                  "a rule of an auction has an unknown value");
    require_percent(edit.hammer_tax.value_or(0).value_or(0), codec);
    require_time(edit.closes_at_us.value_or(0), codec);
}

void fields(Is<Currency> auto& currency, auto& codec) {
    // The number of decimals is stored, since ISO 4217 may change it.
    codec(currency.code, currency.minor_digits);
    codec.require(currency.minor_digits <= Money::decimals, "a currency has too many decimals");
}

void fields(Is<Increments::Row> auto& row, auto& codec) {
    codec(row.below_units, row.step_units);
    codec.require(row.below_units > 0 && row.step_units > 0, "increments must be positive");
}

void fields(Is<Increments> auto& increments, auto& codec) {
    codec(increments.kind, increments.rows);
    codec.require(increments.kind <= Increments::Kind::table &&
                      increments.rows.empty() == (increments.kind == Increments::Kind::none),
                  "increments do not have the rows of their kind");
}

void fields(Is<SoftClose> auto& soft_close, auto& codec) {
    codec(soft_close.window_seconds, soft_close.extension_seconds, soft_close.max_times,
          soft_close.hard_end_us);
    require_duration(soft_close.window_seconds, codec);
    require_duration(soft_close.extension_seconds, codec);
    codec.require(soft_close.hard_end_us >= 0, "a time is out of range");
}

void fields(Is<LotKind> auto& kind, auto& codec) {
    codec(kind.is_live, kind.format, kind.increments, kind.proxy, kind.soft_close,
          kind.retractions);
    codec.numbered(field<1, 36>(kind.bids_on_steps));
    codec.require(kind.format < Format::dutch, "a kind of lot has an unknown format");
}

void fields(Is<DutchFall> auto& dutch, auto& codec) {
    codec(dutch.floor, dutch.step, dutch.interval_seconds);
    require_duration(dutch.interval_seconds, codec);
}

// The checks exclude only values that the rules cannot work with. A create request was checked when
// it was made, by the standards of that time.
void fields(Is<AuctionRules> auto& rules, auto& codec) {
    codec(rules.format, rules.currency, rules.seller, rules.increments, rules.proxy, rules.reserve,
          rules.buy_now_price, rules.buy_now_policy, rules.soft_close, rules.opens_at_us,
          rules.dutch, rules.retractions);
    codec.numbered(field<1, 19>(rules.new_leaders_extend),  //
                   field<2, 21>(rules.is_live),             //
                   field<3, 21>(rules.units),               //
                   field<4, 36>(rules.bids_on_steps));
    codec.require(rules.units >= 0 && rules.units <= limits::max_lot_units,
                  "the units of a lot are out of range");
    codec.require(rules.format <= Format::dutch && rules.buy_now_policy <= BuyNowPolicy::always,
                  "a rule of an auction has an unknown value");
    codec.require(rules.dutch.has_value() == (rules.format == Format::dutch),
                  "a falling price needs the format dutch, and this format needs one");
}

void require_interval(std::int64_t seconds, const auto& codec) {
    codec.require(seconds >= 0 && seconds <= limits::max_interval_seconds,
                  "the interval of a sale is out of range");
}

void fields(Is<Sponsor> auto& sponsor, auto& codec) {
    codec(sponsor.name, sponsor.logo, sponsor.url);
}

void fields(Is<Announcement> auto& announcement, auto& codec) {
    codec.numbered(field<1, 24>(announcement.description),   //
                   field<2, 24>(announcement.cover),         //
                   field<3, 24>(announcement.place),         //
                   field<4, 24>(announcement.starts_at_us),  //
                   field<5, 24>(announcement.goal_units),    //
                   field<6, 24>(announcement.sponsors));
    require_time(announcement.starts_at_us, codec);
    require_units(announcement.goal_units, 0, codec);
}

void fields(Is<ScreenChoice> auto& screen, auto& codec) {
    codec(screen.show, screen.item, screen.level_units);
    codec.require(screen.show <= ScreenChoice::Show::thanks, "a screen has an unknown content");
    require_units(screen.level_units, 0, codec);
}

void fields(Is<SaleDetails> auto& details, auto& codec) {
    codec(details.name, details.currency, details.time_zone, details.opens_at_us,
          details.closes_at_us, details.interval_seconds, details.is_listed, details.is_rehearsal);
    StoredSaleFields::code(details, codec);
    require_units(details.card_limit_units, 0, codec);
    require_limit(details.guest_limit_units.value_or(0), codec);
    require_time(details.opens_at_us, codec);
    require_time(details.closes_at_us, codec);
    require_time(details.ends_at_us, codec);
    require_interval(details.interval_seconds, codec);
}

void require_correction(CorrectionKind kind, CorrectionReason reason, bool has_price,
                        const auto& codec) {
    codec.require(kind <= CorrectionKind::amend && reason <= CorrectionReason::other &&
                      has_price == (kind == CorrectionKind::award),
                  "a correction has an unknown kind or reason, or lacks its price");
}

}  // namespace gavel::auction
