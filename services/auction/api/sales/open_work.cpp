#include "services/auction/api/sales/open_work.h"

#include <cstddef>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "services/auction/api/invoices/parcel_addresses.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/persons/next_bidder.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

constexpr std::size_t parties_in_step = 250;

void add_count(SaleObject& entry, const char* kind, std::int64_t count) {
    entry.text("kind", kind);
    entry.number("count", count);
}

template <class T>
std::span<const T> examples_of(const std::vector<T>& all) {
    return std::span(all).first(std::min(all.size(), limits::open_work_examples));
}

using OfferOfLot = std::pair<const Auction*, LotOffer>;

// The first offer that the house can make for a lot that has ended below its reserve. Nothing
// records a decision against it, so it is open work only for as long as an offer usually lasts.
std::optional<LotOffer> offer_below_reserve(const Auction& lot, const AccountTable& accounts,
                                            std::int64_t now_us) {
    const bool is_undecided = lot.rules_or_plain().reserve && lot.corrected_result() == nullptr &&
                              (!lot.settlement || lot.settlement->offers.empty()) &&
                              current_result(lot).kind == AuctionResult::Kind::unsold &&
                              now_us < won_us(lot) + limits::lot_offer_seconds * 1'000'000;
    return is_undecided ? next_lot_offer(lot, bidders_to_pass_over(lot, accounts)) : std::nullopt;
}

void add_offer_entry(std::string& out, const AuctionBook& book, const Sale& sale, const char* kind,
                     const std::vector<OfferOfLot>& offers) {
    if (offers.empty()) return;
    Units units = 0;
    for (const auto& [lot, offer] : offers) units += lot->amount_due(offer.price).units;
    SaleObject entry(out, sale);
    add_count(entry, kind, std::ssize(offers));
    entry.units("amount", units);
    entry.list("offers", examples_of(offers), [&book](SaleObject& row, const OfferOfLot& one) {
        const auto& [lot, offer] = one;
        row.lot(lot->id, {lot->place->lot_number, lot->name});
        row.units("amount", lot->amount_due(offer.price).units);
        row.text("bidder", book.accounts().holder_named(offer.bidder));
    });
}

}  // namespace

bool OpenWork::read_more_parties(const Sale& sale, const CardTable& cards) {
    const auto& parties = sale.ledger.parties;
    if (only_ != 0) {
        read_party(sale, sale.ledger.party({only_}), cards);
        return false;
    }
    auto next = parties.upper_bound(last_read_);
    for (std::size_t count = 0; next != parties.end() && count < parties_in_step; ++next, ++count) {
        read_party(sale, next->second, cards);
        last_read_ = next->first;
    }
    return next != parties.end();
}

void OpenWork::read_test_payments(const Party& party, const CardTable& cards) {
    Units paid = 0;
    for (const Payment& entry : party.payments) {
        if (entry.stands() && cards.is_test(entry.provider_id)) paid += entry.units;
    }
    if (paid == 0) return;
    if (test_payments_.count == 0) first_tester_ = party.bidder;
    test_payments_.add(paid);
}

void OpenWork::read_party(const Sale& sale, const Party& party, const CardTable& cards) {
    const Units balance = party.has_invoice() ? balance_of(sale, party) : 0;
    const Units undecided = undecided_refunds(sale, party, cards);
    if (undecided > 0) {
        if (undecided_refunds_.count == 0) first_undecided_ = party.bidder;
        undecided_refunds_.add(undecided);
    }
    if (balance > undecided) unpaid_.add(balance - undecided);
    if (has_live_key_ && !sale.details.is_rehearsal) read_test_payments(party, cards);
    const CardCharge* const charge = last_charge(party);
    if (charge != nullptr && charge->is_undecided()) pending_charges_.add(charge->units);
    if (charge != nullptr && charge->status == CardCharge::Status::failed && balance > 0) {
        failed_charges_.add(balance);
    }
    if (balance < 0) credit_.add(-balance);
    const DeliveryState delivery = delivery_state(sale, party);
    if (delivery == DeliveryState::unchosen) unchosen_deliveries_.add(0);
    if (delivery == DeliveryState::needs_postage) missing_postage_.add(0);
    if (delivery == DeliveryState::to_send && !party.delivery.address_key.empty() &&
        has_moved_since_postage(sale, party, people_.of(account_named(party.bidder)))) {
        changed_addresses_.add(0);
    }
    if (delivery == DeliveryState::to_send && balance <= 0) unsent_parcels_.add(0);
    if (delivery == DeliveryState::none || delivery == DeliveryState::collect) {
        uncollected_.count += std::ssize(lots_to_hand_over(sale, party));
    }
    if (!party.waiting_receipts.empty()) {
        unnamed_givers_.push_back(account_named(party.bidder));
        waiting_gifts_ += waiting_gift(party);
    }
    if (!party.has_statement()) return;
    const Units due = proceeds_of(sale, party).total() - sum_of(party.payouts);
    if (due > 0) unpaid_consignors_.add(due);
    if (due < 0) owing_consignors_.add(-due);
}

bool OpenWork::concerns(const AccountTable& accounts, const std::string& bidder) const {
    return only_ == 0 || accounts.person(bidder).is(only_);
}

void OpenWork::add_knocked_down(std::string& out, const AuctionBook& book, const Sale& sale) const {
    if (book.sales().live_lots(sale.id) == 0) return;
    std::vector<const Auction*> lots;
    Units units = 0;
    for (const Sale::Lot& lot : sale.lots) {
        const Auction* const auction = lot.is_skipped ? book.find(lot.id) : nullptr;
        if (auction == nullptr || auction->live() == nullptr || is_over(auction->status)) continue;
        const LiveState& state = auction->live()->now;
        if (state.stage != LiveStage::knocked_down || !concerns(book.accounts(), state.leader)) {
            continue;
        }
        lots.push_back(auction);
        units += auction->amount_due({state.price}).units;
    }
    if (lots.empty()) return;
    SaleObject entry(out, sale);
    add_count(entry, "knocked_down", std::ssize(lots));
    entry.units("amount", units);
    entry.list("lots", examples_of(lots), [&](SaleObject& row, const Auction* lot) {
        const LiveState& state = lot->live()->now;
        row.lot(lot->id, {lot->place->lot_number, lot->name});
        row.units("amount", lot->amount_due({state.price}).units);
        row.text_or_null("bidder", state.leader == room_bidder ? "" : state.leader);
        row.text_or_null("paddle", paddle_in(&sale, book.accounts(), account_named(state.leader)));
        row.number("sequence", static_cast<std::int64_t>(lot->live()->sequence));
    });
}

// Adds the pledges that were entered under an unknown paddle. If the work of only one guest is
// wanted, a pledge is included if its paddle has since been assigned to that guest.
void OpenWork::add_unknown_paddles(std::string& out, const AuctionBook& book,
                                   const Sale& sale) const {
    const Sale& with_list = *book.sales().find(sale.id);
    std::vector<OrderId> kept;
    Units units = 0;
    for (OrderId id = 1; id <= sale.ledger.orders.size(); ++id) {
        const Order& order = sale.ledger.order(id);
        if (order.is_void || !order.bidder.empty()) continue;
        if (only_ != 0 && holder_of_paddle(with_list, book.accounts(), order.paddle) != only_)
            continue;
        kept.push_back(id);
        units += order.amount;
    }
    if (kept.empty()) return;
    SaleObject entry(out, sale);
    add_count(entry, "unknown_paddle", std::ssize(kept));
    entry.units("amount", units);
    entry.list("orders", examples_of(kept), [&sale](SaleObject& row, OrderId id) {
        const Order& order = sale.ledger.order(id);
        row.number("item_id", order.item);
        row.number("order_id", id);
        row.text("paddle", order.paddle);
        row.units("amount", order.amount);
    });
}

void OpenWork::add_waiting_guests(std::string& out, const AuctionBook& book,
                                  const Sale& sale) const {
    if (sale.state == SaleState::closed) return;
    const AccountNumber last = only_ == 0 ? book.accounts().last() : only_;
    std::int64_t count = 0;
    for (AccountNumber number = std::max<AccountNumber>(only_, 1); number <= last; ++number) {
        count += asks_for_approval(sale, book.accounts(), number) ? 1 : 0;
    }
    if (count == 0) return;
    SaleObject entry(out, sale);
    add_count(entry, "waiting_guest", count);
}

// An open offer also concerns the lot's present winner, who can end it by paying.
void OpenWork::add_offers(std::string& out, const AuctionBook& book, const Sale& sale,
                          std::int64_t now_us) const {
    const AccountTable& accounts = book.accounts();
    std::vector<OfferOfLot> open;
    std::vector<OfferOfLot> possible;
    for (const Sale::Lot& place : sale.lots) {
        const Auction* const lot = book.find(place.id);
        if (lot == nullptr || !is_over(lot->status)) continue;
        const LotOffer* const offer =
            lot->settlement ? lot->settlement->open_offer(now_us) : nullptr;
        if (offer == nullptr) {
            const auto next = offer_below_reserve(*lot, accounts, now_us);
            if (next && concerns(accounts, next->bidder)) possible.emplace_back(lot, *next);
        } else if (!is_taken(sale, lot->id) && (concerns(accounts, offer->bidder) ||
                                                concerns(accounts, current_result(*lot).winner))) {
            open.emplace_back(lot, *offer);
        }
    }
    add_offer_entry(out, book, sale, "open_offer", open);
    add_offer_entry(out, book, sale, "below_reserve", possible);
}

void OpenWork::add_card_cases(std::string& out, const AuctionBook& book, const Sale& sale) const {
    const CardTable& cards = book.billing().cards();
    std::int64_t count = 0;
    for (const CardCase& one : cards.cases_of(sale.id)) {
        const std::string payer = payer_of(sale, one.party, book.accounts());
        const bool is_owed = one.kind == CardCase::Kind::refund &&
                             one.status == CardCase::Status::failed && !one.is_given_up &&
                             balance_of(sale, sale.ledger.party(PartyId::of(payer))) < 0;
        if ((is_owed || cards.needs_attention(one)) && concerns(book.accounts(), payer)) ++count;
    }
    if (count == 0) return;
    SaleObject entry(out, sale);
    add_count(entry, "card_case", count);
}

// A payment whose sale is lost may belong to any sale that can take it.
OpenWork::Sum OpenWork::found_payments(const AuctionBook& book, const Sale& sale) const {
    const CardTable& cards = book.billing().cards();
    Sum sum;
    for (const FoundMoney& found : cards.found) {
        if (sale.details.is_rehearsal && found.is_live) continue;
        if (found.currency != sale.details.currency || !cards.awaits_assignment(found)) continue;
        if (found.sale_id != sale.id && book.sales().find(found.sale_id) != nullptr) continue;
        const auto entered = cards.payments.find(found.id);
        const std::string buyer = entered == cards.payments.end() ? "" : entered->second.party;
        if (concerns(book.accounts(), buyer)) sum.add(found.units);
    }
    return sum;
}

void OpenWork::add_unnamed_givers(std::string& out, const AuctionBook& book,
                                  const Sale& sale) const {
    if (unnamed_givers_.empty()) return;
    SaleObject entry(out, sale);
    add_count(entry, "unnamed_giver", std::ssize(unnamed_givers_));
    entry.units("amount", waiting_gifts_);
    entry.list("givers", examples_of(unnamed_givers_), [&](SaleObject& row, AccountNumber number) {
        row.number("account", static_cast<std::int64_t>(number));
        row.text_or_null("paddle", paddle_in(&sale, book.accounts(), number));
    });
}

std::string OpenWork::finish(const AuctionBook& book, const Sale& sale, std::int64_t now_us) const {
    std::string entries;
    const auto add_sum = [&](const char* kind, const Sum& sum, const std::string& first = "") {
        if (sum.count == 0) return;
        SaleObject entry(entries, sale);
        add_count(entry, kind, sum.count);
        if (sum.units != 0) entry.units("amount", sum.units);
        if (!first.empty()) entry.text("first_buyer", first);
    };
    add_knocked_down(entries, book, sale);
    add_unknown_paddles(entries, book, sale);
    add_waiting_guests(entries, book, sale);
    add_offers(entries, book, sale, now_us);
    add_sum("delivery_unchosen", unchosen_deliveries_);
    add_sum("postage", missing_postage_);
    add_sum("address_changed", changed_addresses_);
    add_sum("pending_charge", pending_charges_);
    add_sum("failed_charge", failed_charges_);
    add_sum("test_payment", test_payments_, first_tester_);
    add_sum("undecided_refund", undecided_refunds_, first_undecided_);
    add_sum("unpaid", unpaid_);
    add_sum("unsent_parcel", unsent_parcels_);
    add_sum("uncollected", uncollected_);
    add_sum("unpaid_consignor", unpaid_consignors_);
    add_sum("owing_consignor", owing_consignors_);
    add_sum("credit", credit_);
    add_card_cases(entries, book, sale);
    add_sum("found_payment", found_payments(book, sale));
    add_unnamed_givers(entries, book, sale);
    std::string body;
    JSONObject(body).list("open_work").next() += entries;
    return body;
}

}  // namespace gavel::auction
