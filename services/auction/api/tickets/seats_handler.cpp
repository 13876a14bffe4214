#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/tickets/seat_routes.h"
#include "services/auction/api/tickets/seat_texts.h"
#include "services/auction/book/guests/arrivals.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// Checks the name and the answer of the request's entry at `path`. Throws HTTPError.
void check_seat_texts(const SeatView& view, const SeatTexts& texts, const std::string& path) {
    const Seat& seat = *view.seating().find(texts.id);
    const AccountNumber buyer = seat.buyer.account;
    if (buyer == 0 || view.accounts().find(buyer)->state == AccountState::deleted) {
        throw invalid_field(path,
                            "names and answers are stored in the buyer's account, and the buyer of "
                            "this seat has none",
                            {409, "buyer_without_account"});
    }
    if (texts.answer.value_or("").empty()) return;
    const std::vector<std::string>& choices = view.sale().details.seat_question.choices;
    if (!choices.empty() && std::ranges::count(choices, *texts.answer) == 0) {
        throw invalid_field(member_path(path, "answer"),
                            "answer of " + path + " must be one of the choices of seat_question");
    }
}

// The seats of tickets, with their names and answers.
//
// A change takes two entries of the log: the buyers' records with the texts, and then ChangeSeats.
// Everything is checked before the first. The idempotency key is stored with the second, so a
// repetition either completes an interrupted change or has no effect.
class SeatsHandler : public SeatRoutes {
  public:
    explicit SeatsHandler(const Parts& parts) : SeatRoutes(parts) {
        const std::string all = "/sales/<sale_id>/seats";
        route("GET", all, internal(AnsweredBy::any_node), &SeatsHandler::list);
        route("PATCH", all, internal(AnsweredBy::leader), &SeatsHandler::change);
    }

  private:
    Task<Response> list(JSONRequest request) {
        const CallingAccount caller = caller_of(request);
        if (!caller.role) throw unauthorized(account_needed_message);
        std::optional<AccountNumber> buyer = account_in(request, "buyer");
        if (!is_active_staff(caller)) {
            buyer = book().accounts().holder_of(buyer.value_or(caller.number));
            if (buyer != caller.number) {
                require(AccessMode::accounts, Right::desk, caller, Relation::other);
            }
        }
        const ListPage page(request);
        const LedgerRead read = co_await read_seats(sale_in(request));
        Seating::Scope scope;
        if (buyer) scope = SeatScope{{*buyer}};
        co_return page_of_seats(view_of(read, scope), buyer, page);
    }

    static Response page_of_seats(const SeatView& view, std::optional<AccountNumber> buyer,
                                  ListPage page) {
        SeatList seats;
        if (buyer) {
            seats = view.seating().bought_by({view.accounts().holder_of(*buyer)});
        } else {
            for (const Seat& seat : view.seating().all()) seats.push_back(&seat);
        }
        const std::string counts = seat_counts_json(view.seating(), seats);
        const auto key_of = [](const Seat* one) { return list_key(one->id.order, one->id.number); };
        const std::string selected = view.seats_json(page.select(std::move(seats), key_of));
        return page.answer(written_object([&](JSONObject& out) {
            out.begin("seats") += selected;
            out.begin("counts") += counts;
        }));
    }

    Task<Response> change(JSONRequest request) {
        require_caught_up(house_);
        const CallingAccount caller = caller_of(request);
        require(AccessMode::accounts, Right::bid, caller, Relation::self);
        const SeatEdits wanted = read_seat_edits(sale_in(request), request.object());
        const SaleId id = wanted.action.sale_id;
        const SeatScope scope = scope_of(wanted.action);
        Action action = wanted.action;
        authorize(action, request.caller(), caller, AccessMode::accounts, book(), nullptr);
        // The request without its body, because the log of a cluster keeps a hash of the body,
        // with which a guessed name could be confirmed.
        JSONRequest keys(request.method(), request.target(), "", request.headers());
        keys.set_client(request.client());
        const LogResult first = co_await submitter_.find_outcome(keys, caller, std::move(action));
        if (first.error != SubmitError::none) co_return answer_for(first.error);
        if (!first.outcome) {
            const LedgerRead read = co_await read_seats(id);
            People::Change records = checked_records(view_of(read, scope), wanted, caller);
            if (!records.edits.empty()) {
                co_await people_.change(std::move(records));
                // Nothing may be appended while the log is being applied.
                co_await next_turn(house_.scheduler());
            }
        }
        const SeatsBody body = [changed = wanted.texts](JSONMembers& out, const SeatView& view) {
            SeatList seats;
            for (const SeatTexts& texts : changed) {
                if (const Seat* const seat = view.seating().find(texts.id)) seats.push_back(seat);
            }
            out.begin("seats") += view.seats_json(seats);
        };
        co_return co_await submit(request.caller(), keys, id, wanted.action, scope, body);
    }

    // A guest must not learn which seats others have, so those count as unknown.
    static std::optional<RefusedSeat> refusal_of(const SeatView& view, const SeatEdits& wanted,
                                                 const CallingAccount& caller) {
        const PartyId own{view.accounts().holder_of(caller.number)};
        for (const SeatTexts& texts : wanted.texts) {
            const Seat* const seat = view.seating().find(texts.id);
            if (seat == nullptr || (seat->buyer != own && !works_at_desk(*caller.role))) {
                return RefusedSeat{OutcomeCode::no_such_seat, texts.id};
            }
        }
        return refused_seat(view.seating(), view.sale().guests, view.accounts(), wanted.action);
    }

    // Checks the whole request, and returns its edits of the buyers' records. Throws HTTPError.
    People::Change checked_records(const SeatView& view, const SeatEdits& wanted,
                                   const CallingAccount& caller) const {
        const std::vector<SeatTexts>& all = wanted.texts;
        if (const auto refused = refusal_of(view, wanted, caller)) {
            const auto position =
                std::ranges::find(all, refused->seat, &SeatTexts::id) - all.begin();
            const std::uint64_t index = book().last_index();
            Response response = answer_for(Outcome{index, refused->code}, nullptr, 200, true);
            response.headers.set(param_header,
                                 entry_path("seats", static_cast<std::size_t>(position)));
            throw HTTPError(std::move(response));
        }
        std::map<AccountNumber, std::vector<SeatTexts>> by_buyer;
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (!all[i].name && !all[i].answer) continue;
            check_seat_texts(view, all[i], entry_path("seats", i));
            by_buyer[view.seating().find(all[i].id)->buyer.account].push_back(all[i]);
        }
        People::Change records;
        for (const auto& entry : by_buyer) {
            records.edits[entry.first] = [&house = house_, sale = view.sale().id,
                                          texts = entry.second](nlohmann::json person) {
                return with_seat_texts(std::move(person), sale, texts, house.live().book().sales());
            };
        }
        return records;
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> seats_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<SeatsHandler>(parts);
}

}  // namespace gavel::auction
