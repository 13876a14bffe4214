#include "services/auction/api/tickets/seat_view.h"

#include <algorithm>

#include "services/auction/api/sales/sale_object.h"
#include "services/auction/api/tickets/seat_texts.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

std::string account_number_json(AccountNumber number) {
    return number == 0 ? "null" : std::to_string(number);
}

}  // namespace

SeatView::SeatView(const AuctionBook& book, const Sale& with_ledger, const People& people,
                   const Seating::Scope& scope)
    : book_(book),
      with_ledger_(with_ledger),
      sale_(*book.sales().find(with_ledger.id)),
      ledger_(with_ledger.ledger),
      accounts_(book.accounts()),
      people_(people),
      seating_(with_ledger, sale_.guests, accounts_, scope) {}

PartyId SeatView::party_of(const PartyId& guest) const {
    const Seat* const given = seating_.seat_of_companion(guest.account);
    if (given == nullptr) return guest;
    return std::ranges::all_of(seating_.bought_by(guest), &Seat::is_returned) ? given->buyer
                                                                              : guest;
}

const nlohmann::json& SeatView::person(AccountNumber holder) const {
    const auto [known, is_new] = persons_.try_emplace(holder, nlohmann::json::object());
    if (is_new && holder != 0 && accounts_.find(holder)->state != AccountState::deleted) {
        known->second = people_.joined(holder);
    }
    return known->second;
}

std::string SeatView::name_of(const PartyId& party) const {
    if (party.account == 0) return ledger_.party(party).bidder;
    return text_member(person(party.account), "name");
}

std::string SeatView::name_on(const Seat& seat) const {
    const std::map<AccountNumber, std::string> merged = other_names_of(person(seat.guest()));
    if (merged.contains(seat.taken_as)) return merged.at(seat.taken_as);
    // After a merge, the seat that counts as the buyer's own may be the other person's.
    const bool is_own = seat.is_own || (!merged.empty() && seat.taken_as == seat.buyer.account);
    return name_of(is_own ? seat.buyer : PartyId{seat.account});
}

void SeatView::append_seat(std::string& out, const Seat& seat) const {
    const SeatTexts texts = texts_of_seat(person(seat.buyer.account), sale_.id, seat.id);
    std::string name = *texts.name;
    if (name.empty()) name = name_on(seat);
    const ItemId item = ledger_.order(seat.id.order).item;
    SaleObject row(out, sale_);
    row.text("id", seat.id.text());
    row.text("order_id", std::to_string(seat.id.order));
    row.text("item_id", std::to_string(item));
    row.text("item_name", sale_.items.at(item).details.name);
    row.begin("buyer") += account_number_json(seat.buyer.account);
    row.text_or_null("name", name);
    row.flag("own", seat.is_own);
    row.text_or_null("answer", *texts.answer);
    row.text("state", to_string(seating_.state_of(seat)));
    row.flag("arrived", seat.has_arrived);
    row.begin("account") += account_number_json(seat.account);
    row.text_or_null("paddle", paddle_in(&sale_, accounts_, seat.account));
}

std::string SeatView::seats_json(const SeatList& seats) const {
    std::string text;
    {
        JSONList list(text);
        for (const Seat* const seat : seats) append_seat(list.next(), *seat);
    }
    return text;
}

void SeatView::append_party(std::string& out, const PartyId& party) const {
    const AccountNumber number = party.account;
    const Guest* const guest = sale_.guests.find(number);
    const SeatList& seats = seating_.bought_by(party);
    const auto has_come = [](const Seat* seat) { return seat->has_arrived && seat->account == 0; };
    SaleObject row(out, sale_);
    row.begin("account") += account_number_json(number);
    row.text_or_null("name", name_of(party));
    row.text_or_null("email", text_member(person(number), "email"));
    row.text_or_null("paddle", paddle_in(&sale_, accounts_, number));
    row.text_or_null("table", guest == nullptr ? "" : guest->table);
    row.flag("checked_in",
             guest != nullptr ? guest->is_checked_in : std::ranges::any_of(seats, has_come));
    row.flag("awaits_approval", number != 0 && awaits_approval(sale_, accounts_, number));
    row.flag("has_card", agreed_units(sale_, accounts_, number) > 0);
    if (guest != nullptr && guest->is_coming) row.flag("coming", true);
    if (guest != nullptr && guest->companions != 0) row.number("party_size", guest->party_size());
    row.number("coming_without_seat", seating_.coming_without_seat(number));
    if (const auto merged = other_names_of(person(number)); !merged.empty()) {
        JSONList names = row.list("other_names");
        for (const auto& entry : merged) names.text(entry.second);
    }
    row.begin("seats") += seats_json(seats);
}

std::string seat_counts_json(const Seating& seating, const SeatList& seats) {
    nlohmann::json counts{{"arrived", std::ranges::count_if(seats, &Seat::has_arrived)}};
    const auto state_of = [&seating](const Seat* seat) { return seating.state_of(*seat); };
    for (const SeatState state : {SeatState::paid, SeatState::unpaid, SeatState::returned}) {
        counts[to_string(state)] = std::ranges::count(seats, state, state_of);
    }
    return json_text(counts);
}

nlohmann::json head_count_json(const HeadCount& count) {
    return {{"arrived", count.arrived}, {"coming", count.coming}, {"here", count.here}};
}

}  // namespace gavel::auction
