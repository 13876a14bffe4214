#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/auction/api/guests/people_search.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/tickets/seat_input.h"
#include "services/auction/api/tickets/seat_routes.h"
#include "services/auction/book/guests/arrivals.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// The most records that the door's search reads in one turn of the event loop. It then begins
// again, and finds them in the cache.
constexpr std::size_t door_reads_in_turn = 500;

// The buyers of tickets, their companions with accounts, and the listed guests.
std::set<PartyId> people_at_door(const SeatView& view) {
    std::set<PartyId> all;
    for (const auto& [number, guest] : view.sale().guests.entries())
        all.insert(all.end(), {number});
    for (const Seat& seat : view.seating().all()) {
        if (seat.id.number == 1) all.insert(seat.buyer);
        if (seat.account != 0) all.insert({seat.account});
    }
    return all;
}

// A companion who has also bought tickets is in two parties.
void add_parties_of(const SeatView& view, const PartyId& guest, std::set<PartyId>& parties) {
    parties.insert(parties.end(), view.party_of(guest));
    const Seat* const given = view.seating().seat_of_companion(guest.account);
    if (given != nullptr) parties.insert(given->buyer);
}

// The search at the door, and arrivals.
class DoorHandler : public SeatRoutes {
  public:
    explicit DoorHandler(const Parts& parts) : SeatRoutes(parts), texts_(people_) {
        route("GET", "/sales/<sale_id>/door", internal(AnsweredBy::any_node), &DoorHandler::list);
        route("POST", "/sales/<sale_id>/arrivals", internal(AnsweredBy::leader),
              &DoorHandler::arrive);
    }

  private:
    struct Search {
        SaleId sale_id = 0;
        std::optional<AccountNumber> party;
        std::optional<GuestQuery> query;
        ListPage page;
    };

    Task<Response> list(JSONRequest request) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        const Search wanted{sale_in(request), account_in(request, "party"),
                            read_guest_query(request), ListPage(request)};
        Seating::Scope scope;
        if (wanted.party) scope = SeatScope{{*wanted.party}};
        while (true) {
            const LedgerRead read = co_await read_seats(wanted.sale_id);
            if (auto page = try_search(view_of(read, scope), wanted)) co_return std::move(*page);
            co_await next_turn(house_.scheduler());
        }
    }

    // Nothing if it needs another turn.
    std::optional<Response> try_search(const SeatView& view, const Search& wanted) {
        const auto found = find_parties(view, wanted);
        if (!found) return std::nullopt;
        return page_of_parties(view, *found, wanted.page);
    }

    // 0 unless the search is for an account or a whole paddle.
    static AccountNumber exact_account(const SeatView& view, const Search& wanted) {
        if (wanted.party || !wanted.query) return wanted.party.value_or(0);
        if (wanted.query->account() != 0) return wanted.query->account();
        return holder_of_paddle(view.sale(), view.accounts(), wanted.query->paddle());
    }

    // Nothing if it needs another turn.
    std::optional<std::set<PartyId>> find_parties(const SeatView& view, const Search& wanted) {
        std::set<PartyId> found;
        if (const AccountNumber exact = view.accounts().holder_of(exact_account(view, wanted))) {
            const Account* const account = view.accounts().find(exact);
            const bool exists = account != nullptr && account->state != AccountState::deleted;
            if (exists || !view.seating().bought_by({exact}).empty())
                found.insert(view.party_of({exact}));
            return found;
        }
        texts_.forget_deleted(view.accounts());
        std::size_t reads = 0;
        for (const PartyId& guest : people_at_door(view)) {
            if (reads >= door_reads_in_turn) return std::nullopt;
            if (!wanted.query || is_found(view, *wanted.query, guest, reads))
                add_parties_of(view, guest, found);
        }
        return found;
    }

    bool is_found(const SeatView& view, const GuestQuery& query, const PartyId& guest,
                  std::size_t& reads) {
        if (guest.account == 0) return query.is_in_name(guest.name);
        return texts_.matches(query, view.sale(), view.accounts(), guest.account, reads) ||
               texts_.matches_companion(query, view.sale().id, view.accounts(), guest.account,
                                        reads);
    }

    static Response page_of_parties(const SeatView& view, const std::set<PartyId>& all,
                                    ListPage page) {
        const auto key_of = [](const PartyId& party) {
            return list_key(party.account, party.name);
        };
        const auto selected = page.select(std::vector(all.begin(), all.end()), key_of);
        return page.answer(written_object([&](JSONObject& out) {
            {
                JSONList parties = out.list("parties");
                for (const PartyId& party : selected) view.append_party(parties.next(), party);
            }
            out.begin("counts") += json_text(head_count_json(view.head_count()));
        }));
    }

    Task<Response> arrive(const JSONRequest& request) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        const RecordArrival arrival = read_arrival(sale_in(request), request.object());
        const auto body = [arrival](JSONMembers& out, const SeatView& view) {
            const PartyId guest = arriving_party(view.seating(), view.accounts(), arrival);
            view.append_party(out.begin("party"), view.party_of(guest));
            out.begin("counts") += json_text(head_count_json(view.head_count()));
        };
        return submit(request.caller(), request, arrival.sale_id, arrival, scope_of(arrival), body);
    }

    PeopleSearch texts_;
};

}  // namespace

std::unique_ptr<SubjectHandler> door_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<DoorHandler>(parts);
}

}  // namespace gavel::auction
