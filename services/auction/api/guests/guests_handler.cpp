#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/guests/guest_json.h"
#include "services/auction/api/guests/people_search.h"
#include "services/auction/api/guests/sale_bidders.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/api/tickets/seat_view.h"
#include "services/auction/book/guests/arrivals.h"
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

// The guest list of a sale, and the paddles of its bidders.
class GuestsHandler : public SubjectHandler {
  public:
    explicit GuestsHandler(const Parts& parts) : SubjectHandler(parts), texts_(people_) {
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
        bool has_more = false;
        bool is_by_paddle = false;
        // The account whose own paddle was searched for, if that paddle is not valid in this sale.
        AccountNumber off_list = 0;
    };

    const AccountTable& accounts() const { return book().accounts(); }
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

    // Like read_sale(), and `bidders_` then also knows the bidders of the sale's archived lots.
    // Throws HTTPError.
    Task<LedgerRead> read_with_bidders(SaleId id) {
        while (true) {
            LedgerRead read = co_await read_sale(house_, id);
            if (!bidders_.needs_archive(book(), read.sale().id)) co_return read;
            co_await bidders_.read_archive(&house_, id);
        }
    }

    Task<Response> list_guests(JSONRequest request) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        Page page = read_page(request);
        co_await people_.require_complete();
        LedgerRead read = co_await read_with_bidders(page.sale_id);
        page.bidders = bidders_.all(book(), read.sale());
        if (page.paddle) {
            note_paddle(page, *page.paddle);
            if (page.is_by_paddle || !page.query) co_return answer(page, read.sale());
        }
        texts_.forget_deleted(accounts());
        while (!search_some(page)) co_await next_turn(house_.scheduler());
        read = co_await read_sale(house_, page.sale_id);
        co_return answer(page, read.sale());
    }

    static Page read_page(const JSONRequest& request) {
        const auto size =
            request.query_number("limit", limits::max_account_page).value_or(limits::account_page);
        Page page{.sale_id = sale_named(request),
                  .bidders = {},
                  .size = size,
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
        if (page.has_only_waiting && !asks_for_approval(sale, accounts(), number)) return false;
        return !page.query || texts_.matches(*page.query, sale, accounts(), number, reads);
    }

    // Returns false if it needs another turn.
    bool search_some(Page& page) {
        const Sale* const sale = book().sales().find(page.sale_id);
        if (sale == nullptr) throw HTTPError(404, no_sale_message);
        std::size_t reads = 0;
        for (std::size_t count = 0; count < compared_in_turn && reads < read_in_turn; ++count) {
            const AccountNumber number = next_candidate(*sale, page);
            if (number == 0) return true;
            if (belongs_on(page, *sale, number, reads)) {
                page.has_more = page.found.size() == page.size;
                if (page.has_more) return true;
                page.found.push_back(number);
            }
            page.last = number;
        }
        return false;
    }

    void append_entry(std::string& out, const Sale& with_parties, const Seating& seating,
                      AccountNumber number, const std::set<AccountNumber>& bidders) const {
        const bool is_deleted = accounts().find(number)->state == AccountState::deleted;
        append_guest(out, *book().sales().find(with_parties.id), accounts(), number,
                     is_deleted ? nlohmann::json::object() : people_.of(number),
                     bidders.contains(number), tickets_of(with_parties, accounts(), number),
                     seating);
    }

    Response answer(const Page& page, const Sale& with_parties) const {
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
        counts.update(head_count_json(seating.head_count()));
        if (seating.all().empty()) counts.erase("arrived");
        const std::string next = page.has_more ? std::to_string(page.found.back()) : "null";
        Response response = object_response(200, [&](JSONObject& out) {
            {
                JSONList list = out.list("guests");
                for (const AccountNumber number : page.found) {
                    append_entry(list.next(), with_parties, seating, number, page.bidders);
                }
            }
            out.begin("next") += next;
            out.begin("counts") += json_text(counts);
            if (page.is_by_paddle) out.flag("by_paddle", true);
            if (page.off_list != house_account) {
                append_entry(out.begin("off_list"), with_parties, seating, page.off_list,
                             page.bidders);
            }
        });
        if (page.has_more) response.headers.set(next_header, next);
        return response;
    }

    // The staff can read all paddles. A guest can read only her own, and those of bidders who
    // appear in public.
    Task<Response> list_paddles(JSONRequest request) {
        const CallingAccount caller = caller_or_nobody(request);
        const std::vector<AccountNumber> wanted =
            read_accounts_query(request, "accounts", "accounts must be numbers, as in 42,57");
        const SaleId id = sale_named(request);
        LedgerRead read = co_await read_sale(house_, id);
        const auto may_see = [&](AccountNumber number) {
            const AccountNumber holder = accounts().holder_of(number);
            return is_active_staff(caller) || holder == caller.number ||
                   bidders_.is_public(book(), read.sale(), holder);
        };
        // Most requests are about known bidders, and need no scan of the lots.
        if (!std::ranges::all_of(wanted, may_see)) read = co_await read_with_bidders(id);
        const Sale* const sale = book().sales().find(read.sale().id);
        nlohmann::json paddles = nlohmann::json::object();
        for (const AccountNumber number : wanted) {
            if (!may_see(number)) continue;
            const std::string paddle = paddle_in(sale, accounts(), number);
            if (!paddle.empty()) paddles[std::to_string(number)] = paddle;
        }
        const nlohmann::json body{{"paddles", std::move(paddles)}};
        co_return JSONResponse(200, body);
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

    Task<Response> change_guests(JSONRequest request) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        const ChangeGuests wanted{sale_named(request), read_guest_changes(request.object())};
        const Render render = [this, wanted](const Outcome& outcome) {
            if (outcome.code != OutcomeCode::accepted) return refusal(outcome, wanted);
            return render_accepted(200)(outcome);
        };
        Response response = co_await submitter_.submit(request, wanted, render);
        if (response.status != 200) co_return response;
        try {
            const LedgerRead read = co_await read_with_bidders(wanted.sale_id);
            response.body = changed_entries(wanted, read.sale());
        } catch (const HTTPError&) {
            // The change has been made, so if the archive cannot be read, the entries are sent with
            // what the book knows.
            const Sale* const sale = book().sales().find(wanted.sale_id);
            if (sale == nullptr) throw;
            response.body = changed_entries(wanted, *sale);
        }
        co_return response;
    }

    std::string changed_entries(const ChangeGuests& made, const Sale& sale) {
        const Seating seating(sale, book().sales().find(sale.id)->guests, accounts(),
                              scope_of(made.changes));
        const std::set<AccountNumber> bidders = bidders_.all(book(), sale);
        return written_object([&](JSONObject& out) {
            JSONList list = out.list("guests");
            for (const auto& change : made.changes) {
                append_entry(list.next(), sale, seating, change.account, bidders);
            }
        });
    }

    void remove_guest(const JSONRequest& request, const Responder& respond) {
        const AccountNumber number = parse_account(request.path_parameter("account")).value_or(0);
        const Render render = render_accepted([](const Outcome&) { return no_content(); });
        submitter_.submit(request,
                          ChangeGuests{sale_named(request), {{.account = number, .removes = true}}},
                          render, respond);
    }

    PeopleSearch texts_;
    SaleBidders bidders_;
};

}  // namespace

std::unique_ptr<SubjectHandler> guests_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<GuestsHandler>(parts);
}

}  // namespace gavel::auction
