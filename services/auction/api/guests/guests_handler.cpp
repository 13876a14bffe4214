#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/runtime/lifetime.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/guests/guest_json.h"
#include "services/auction/api/guests/people_search.h"
#include "services/auction/api/guests/sale_bidders.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/api/seats/seat_view.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/tickets.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// The most accounts that a search compares, and the most records that it reads, in one turn of the
// event loop. This delays bids by about a millisecond.
constexpr std::size_t compared_in_turn = 5'000;
constexpr std::size_t read_in_turn = 200;

class GuestsHandler : public JSONRequestHandler {
  public:
    GuestsHandler(Submitter& submitter, People& people)
        : JSONRequestHandler("auction_service"),
          house_(submitter.house()),
          submitter_(submitter),
          people_(people),
          texts_(people) {
        const std::string all = "/sales/<sale_id>/guests";
        route("GET", all, internal(AnsweredBy::any_node), &GuestsHandler::list_guests);
        route("PATCH", all, internal(AnsweredBy::leader), &GuestsHandler::change_guests);
        route("DELETE", all + "/<account>", internal(AnsweredBy::leader),
              &GuestsHandler::remove_guest);
        route("GET", "/sales/<sale_id>/paddles", internal(AnsweredBy::any_node),
              &GuestsHandler::list_paddles);
    }

  private:
    // The state of the search for one page of the guest list.
    struct Page {
        SaleId sale_id = 0;
        std::set<AccountNumber> bidders;
        std::size_t size = 0;
        AccountNumber last = 0;  // the last account that was examined
        std::optional<std::string> paddle = {};
        std::optional<GuestQuery> query = {};
        bool has_all_accounts = false;
        bool has_only_waiting = false;
        std::vector<AccountNumber> found = {};
        bool is_by_paddle = false;
        // The account whose own paddle was searched for, if that paddle is not valid in this sale.
        AccountNumber off_list = 0;
    };
    using OnFailure = std::function<void(Response)>;
    using WithLedger = std::function<void(const Sale&)>;

    const AuctionBook& book() const { return house_.live().book(); }
    const AccountTable& accounts() const { return book().accounts(); }
    CallingAccount caller_of(const JSONRequest& request) const {
        return find_account(request.caller(), accounts(), house_.clock().now_us());
    }
    // Treats invalid credentials as an anonymous caller, so that a browser whose session has ended
    // still receives the public data.
    CallingAccount caller_or_nobody(const JSONRequest& request) const {
        try {
            return caller_of(request);
        } catch (const HTTPError&) {
            return {};
        }
    }
    static SaleId sale_named(const JSONRequest& request) {
        return parse_id(request.path_parameter("sale_id")).value_or(0);
    }

    // ---- Reading --------------------------------------------------------------------------------

    // NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
    // If the ledger is archived, `then` receives a copy of the sale without its lots and guests.
    void with_ledger(SaleId id, const OnFailure& fail, const WithLedger& then) {
        house_.ledgers().read(id, [id, fail, then](const SalesWithLedgers* sales) {
            if (sales == nullptr) return fail(archive_unavailable());
            const Sale* const sale = sales->find(id);
            if (sale == nullptr) return fail(JSONResponse::error(404, no_sale_message));
            then(*sale);
        });
    }

    // Like with_ledger(), and `bidders_` then also knows the bidders of the sale's archived lots.
    void with_bidders(SaleId id, const OnFailure& fail, const WithLedger& then) {
        with_ledger(id, fail, [=, this](const Sale& with_parties) {
            if (!bidders_.needs_archive(book(), id)) return then(with_parties);
            bidders_.read_archive(house_, id, [=, this](bool is_complete) {
                if (!is_complete) return fail(archive_unavailable());
                with_bidders(id, fail, then);
            });
        });
    }
    // NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

    void list_guests(const JSONRequest& request, const Responder& respond) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        const auto page = std::make_shared<Page>(read_page(request));
        people_.when_complete(lifetime_.guard([this, page, respond](bool is_complete) {
            if (!is_complete) return respond(JSONResponse::error(people_are_missing()));
            with_bidders(page->sale_id, respond,
                         [=, this](const Sale& sale) { begin_search(page, sale, respond); });
        }));
    }

    void begin_search(const std::shared_ptr<Page>& page, const Sale& with_parties,
                      const Responder& respond) {
        page->bidders = bidders_.all(book(), with_parties);
        if (page->paddle) {
            note_paddle(*page, *page->paddle);
            if (page->is_by_paddle || !page->query) {
                return respond(answer(*page, with_parties, false));
            }
        }
        texts_.forget_deleted(accounts());
        search(page, respond);
    }

    static Page read_page(const JSONRequest& request) {
        const auto size =
            request.query_number("limit", limits::max_account_page).value_or(limits::account_page);
        Page page{.sale_id = sale_named(request),
                  .bidders = {},
                  .size = std::max<std::size_t>(size, 1),
                  .last = request.query_number("after", limits::max_accounts).value_or(0),
                  .has_only_waiting = request.query_number("waiting", 1) == 1U};
        page.has_all_accounts = page.has_only_waiting || request.query_number("all", 1) == 1U;
        page.query = read_guest_query(request);
        if (const auto paddle = request.query("paddle")) {
            page.paddle = normalize_name(std::string(*paddle));
        }
        return page;
    }

    void note_paddle(Page& page, const std::string& paddle) const {
        const AccountNumber holder =
            holder_of_paddle(*book().sales().find(page.sale_id), accounts(), paddle);
        page.is_by_paddle = holder != house_account;
        if (page.is_by_paddle) return page.found.push_back(holder);
        const AccountNumber owner = accounts().holder_of(accounts().with_paddle(paddle));
        const Sale* const sale = book().sales().find(page.sale_id);
        if (paddle_in(sale, accounts(), owner).empty()) page.off_list = owner;
    }

    // Returns the first account after `page.last` that may belong on the page, or 0 if there is
    // none.
    AccountNumber next_candidate(const Sale& sale, const Page& page) const {
        if (page.has_all_accounts) return page.last < accounts().last() ? page.last + 1 : 0;
        AccountNumber next = 0;
        const auto consider = [&next](AccountNumber number) {
            if (next == 0 || number < next) next = number;
        };
        const auto listed = sale.guests.entries().upper_bound(page.last);
        const auto bidder = page.bidders.upper_bound(page.last);
        if (listed != sale.guests.entries().end()) consider(listed->first);
        if (bidder != page.bidders.end()) consider(*bidder);
        for (auto consent = sale.card_consents.upper_bound(page.last);
             consent != sale.card_consents.end() && (next == 0 || consent->first < next);
             ++consent) {
            if (agreed_units(sale, accounts(), consent->first) > 0) consider(consent->first);
        }
        return next;
    }

    bool belongs_on(const Page& page, const Sale& sale, AccountNumber number, std::size_t& reads) {
        const Account& account = *accounts().find(number);
        const bool is_gone =
            account.state == AccountState::deleted && !page.bidders.contains(number);
        if (is_gone || accounts().is_merged(number)) return false;
        if (page.has_only_waiting && !awaits_approval(sale, accounts(), number)) return false;
        return !page.query || texts_.matches(*page.query, sale, accounts(), number, reads);
    }

    void search(const std::shared_ptr<Page>& page, const Responder& respond) {
        const Sale* const sale = book().sales().find(page->sale_id);
        if (sale == nullptr) return respond(JSONResponse::error(404, no_sale_message));
        std::size_t reads = 0;
        for (std::size_t count = 0; count < compared_in_turn && reads < read_in_turn; ++count) {
            const AccountNumber number = next_candidate(*sale, *page);
            const bool fits = number != 0 && belongs_on(*page, *sale, number, reads);
            if (number == 0 || (fits && page->found.size() == page->size)) {
                return with_ledger(sale->id, respond, [=, this](const Sale& with_parties) {
                    respond(answer(*page, with_parties, fits));
                });
            }
            if (fits) page->found.push_back(number);
            page->last = number;
        }
        house_.scheduler().post(lifetime_.guard([this, page, respond] { search(page, respond); }));
    }

    std::string guests_json(const Sale& with_parties, const Seating& seating,
                            const std::vector<AccountNumber>& numbers,
                            const std::set<AccountNumber>& bidders) const {
        const Sale& sale = *book().sales().find(with_parties.id);
        std::string list;
        for (const AccountNumber number : numbers) {
            const bool is_deleted = accounts().find(number)->state == AccountState::deleted;
            append_guest(list, sale, accounts(), number,
                         is_deleted ? nlohmann::json::object() : people_.of(number),
                         bidders.contains(number), tickets_of(with_parties, accounts(), number),
                         seating);
        }
        return list;
    }

    Response answer(const Page& page, const Sale& with_parties, bool has_more) const {
        const Sale& sale = *book().sales().find(page.sale_id);
        std::size_t guests = page.bidders.size();
        std::size_t checked_in = 0;
        for (const auto& [number, guest] : sale.guests.entries()) {
            guests += page.bidders.contains(number) ? 0 : 1;
            checked_in += guest.is_checked_in ? 1 : 0;
        }
        nlohmann::json counts{
            {"guests", guests}, {"checked_in", checked_in}, {"with_bids", page.bidders.size()}};
        const Seating seating(with_parties, sale.guests, accounts());
        if (!seating.all().empty()) counts.update(head_count_json(seating));
        std::string body = "{";
        JSONMembers members(body);
        members.begin("guests") +=
            '[' + guests_json(with_parties, seating, page.found, page.bidders) + ']';
        const std::string next = has_more ? std::to_string(page.found.back()) : "null";
        members.begin("next") += next;
        members.begin("counts") += json_text(counts);
        if (page.is_by_paddle) members.flag("by_paddle", true);
        if (page.off_list != house_account) {
            members.begin("off_list") +=
                guests_json(with_parties, seating, {page.off_list}, page.bidders);
        }
        Response response = JSONResponse::rendered(200, body + '}');
        if (has_more) response.headers.set(next_header, next);
        return response;
    }

    // The staff can read all paddles. A guest can read only her own, and those of bidders who
    // appear in public.
    void list_paddles(const JSONRequest& request, const Responder& respond) {
        const CallingAccount caller = caller_or_nobody(request);
        const std::vector<AccountNumber> wanted =
            read_accounts_query(request, "accounts", "accounts must be numbers, as in 42,57");
        const auto may_see = [this, caller](const Sale& with_parties, AccountNumber number) {
            const AccountNumber holder = accounts().holder_of(number);
            return is_active_staff(caller) || holder == caller.number ||
                   bidders_.is_public(book(), with_parties, holder);
        };
        const auto send = [=, this](const Sale& with_parties) {
            const Sale* const sale = book().sales().find(with_parties.id);
            nlohmann::json paddles = nlohmann::json::object();
            for (const AccountNumber number : wanted) {
                if (!may_see(with_parties, number)) continue;
                const std::string paddle = paddle_in(sale, accounts(), number);
                if (!paddle.empty()) paddles[std::to_string(number)] = paddle;
            }
            respond(JSONResponse(200, {{"paddles", std::move(paddles)}}));
        };
        // Most requests are about known bidders, and need no scan of the lots.
        with_ledger(sale_named(request), respond, [=, this](const Sale& with_parties) {
            const auto is_known = [&](AccountNumber one) { return may_see(with_parties, one); };
            if (std::all_of(wanted.begin(), wanted.end(), is_known)) return send(with_parties);
            with_bidders(with_parties.id, respond, send);
        });
    }

    // ---- Writing --------------------------------------------------------------------------------

    // If a paddle is taken, the error says which one, so that the desk can find it in a long list.
    Response refusal(const Outcome& outcome, const ChangeGuests& wanted) const {
        const Sale* const sale = book().sales().find(wanted.sale_id);
        const auto* const clash = sale != nullptr && outcome.code == OutcomeCode::paddle_taken
                                      ? sale->guests.first_clash(wanted.changes)
                                      : nullptr;
        if (clash == nullptr || !clash->paddle) return answer_for(outcome, nullptr, 200, true);
        const auto position = static_cast<std::size_t>(clash - wanted.changes.data());
        return JSONResponse::error(invalid_field(
            member_path(entry_path("guests", position), "paddle"),
            "paddle " + *clash->paddle + " belongs to another guest", {409, "paddle_taken"}));
    }

    void change_guests(const JSONRequest& request, const Responder& respond) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        const ChangeGuests wanted{sale_named(request), read_guest_changes(request.object())};
        const auto render = [this, wanted](const Outcome& outcome) -> Response {
            if (outcome.code != OutcomeCode::accepted) return refusal(outcome, wanted);
            Response response = JSONResponse::rendered(200, "");
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        const Responder finish(lifetime_.guard([this, wanted, respond](Response response) {
            if (response.status != 200) return respond(std::move(response));
            send_entries(wanted, std::make_shared<Response>(std::move(response)), respond);
        }));
        try {
            submitter_.submit(request, wanted, render, finish);
        } catch (const HTTPError& error) {
            finish(JSONResponse::error(error));
        }
    }

    // Sends the changed entries as the body of `accepted`. The change has been made, so if the
    // archive cannot be read, they are sent with what the book knows.
    void send_entries(const ChangeGuests& made, const std::shared_ptr<Response>& accepted,
                      const Responder& respond) {
        std::vector<AccountNumber> numbers;
        for (const auto& change : made.changes) numbers.push_back(change.account);
        const auto send = [=, this](const Sale& sale) {
            const Seating seating(sale, book().sales().find(sale.id)->guests, accounts());
            accepted->body = R"({"guests":[)" +
                             guests_json(sale, seating, numbers, bidders_.all(book(), sale)) + "]}";
            respond(std::move(*accepted));
        };
        const auto send_from_book = [this, id = made.sale_id, send, respond](Response failure) {
            const Sale* const sale = book().sales().find(id);
            if (sale == nullptr) return respond(std::move(failure));
            send(*sale);
        };
        with_bidders(made.sale_id, send_from_book, send);
    }

    void remove_guest(const JSONRequest& request, const Responder& respond) {
        const AccountNumber number = parse_account(request.path_parameter("account")).value_or(0);
        const auto render = [](const Outcome& outcome) {
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            Response response = no_content();
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        submitter_.submit(request,
                          ChangeGuests{sale_named(request), {{.account = number, .removes = true}}},
                          render, respond);
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    People& people_;
    PeopleSearch texts_;
    SaleBidders bidders_;
    Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> guests_handler(Submitter& submitter, People& people) {
    return std::make_unique<GuestsHandler>(submitter, people);
}

}  // namespace gavel::auction
