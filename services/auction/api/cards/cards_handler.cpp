#include <array>
#include <memory>
#include <utility>

#include "common/base/json_writer.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/cards/found_json.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/decisions/restores.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

void append_problem(std::string& out, const CardStatus::Problem& problem) {
    JSONObject object(out);
    object.text("call", problem.call.name);
    object.text("code", problem.call.code);
    object.text("message", problem.call.message);
    if (!problem.call.request_id.empty()) object.text("request_id", problem.call.request_id);
    object.time("since", problem.since_us);
}

void append_unassigned(std::string& out, const CardCase& one, const Currency& currency,
                       const CardTable& cards) {
    JSONObject object(out);
    object.text("payment", one.payment);
    append_units(object.begin("amount"), one.units, currency);
    object.text("currency", currency.code);
    object.time("time", one.time_us);
    if (cards.found_with(one.payment) != nullptr) object.flag("found", true);
}

// The status of card payments, and its test.
class CardsHandler : public SubjectHandler {
  public:
    explicit CardsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/cards", internal(AnsweredBy::confirmed_leader), &CardsHandler::read_status);
        route("POST", "/cards/test", internal(AnsweredBy::confirmed_leader), &CardsHandler::test);
        route("GET", "/cards/found", internal(AnsweredBy::confirmed_leader),
              &CardsHandler::read_found);
        route("GET", "/cards/found/<payment>/payer", internal(AnsweredBy::confirmed_leader),
              &CardsHandler::read_payer);
        route("POST", "/cards/found/<payment>/assign", internal(AnsweredBy::leader),
              &CardsHandler::assign);
    }

  private:
    CallingAccount active_staff_in(const JSONRequest& request) const {
        const CallingAccount caller = caller_of(request);
        if (!caller.role) throw unauthorized(account_needed_message);
        if (is_active_staff(caller)) return caller;
        throw HTTPError(403, "the status of cards is for the staff", account_headers(caller));
    }

    Response status() const {
        constexpr std::array tests = {"none", "running", "passed", "failed"};
        const CardStatus state = courier_.status();
        const CardTable& cards = book().billing().cards();
        return object_response(200, [&](JSONObject& out) {
            out.flag("enabled", courier_.is_on());
            out.flag("test_mode", courier_.is_on() && !courier_.settings().is_live());
            out.flag("failing", !state.problems().empty());
            out.text("test", tests.at(static_cast<std::size_t>(state.test())));
            add_restore_state(out, cards);
            const AuctionBook& book = house_.live().book();
            if (book.last_restore().is_waiting || count_held_receipts(book) > 0) {
                out.flag("restore_waiting", true);
            }
            if (is_superseded(book)) out.flag("superseded", true);
            if (newer_copy(book)) out.flag("newer_copy", true);
            {
                JSONList problems = out.list("problems");
                for (const auto& [topic, problem] : state.problems()) {
                    append_problem(problems.next(), problem);
                }
            }
            JSONList unassigned = out.list("unassigned");
            for (const CardCase& one : cards.cases_of(0)) {
                if (one.currency) append_unassigned(unassigned.next(), one, *one.currency, cards);
            }
        });
    }

    Response read_status(const JSONRequest& request) {
        active_staff_in(request);
        return status();
    }

    Task<Response> test(JSONRequest request) {
        require(AccessMode::accounts, Right::operate, active_staff_in(request), Relation::nobody);
        require_cards(courier_);
        co_await courier_.test();
        co_return status();
    }

    Response found(ListPage page = {}) const {
        return page.answer(found_at_stripe_json(book(), courier_, page));
    }

    Response read_found(const JSONRequest& request) {
        active_staff_in(request);
        return found(ListPage(request));
    }

    // Once the payment is on an invoice, the buyer's erasable record is the only source of her
    // name.
    Task<Response> read_payer(JSONRequest request) {
        require(AccessMode::accounts, Right::desk, active_staff_in(request), Relation::nobody);
        const CardTable& cards = book().billing().cards();
        const std::string id(request.path_parameter("payment"));
        const FoundMoney* const payment = cards.found_with(id);
        if (payment == nullptr || cards.unassigned(id) == nullptr) {
            throw HTTPError(404, "no payment with this id waits for its buyer");
        }
        require_cards(courier_);
        std::string payer = co_await courier_.read_payer(*payment);
        if (payer.empty()) co_return stripe_timeout_response();
        co_return JSONResponse::rendered(200, std::move(payer));
    }

    void assign(const JSONRequest& request, const Responder& respond) {
        const Fields fields(request.object());
        const auto sale = parse_id(fields.at("sale_id").text());
        if (!sale) throw HTTPError(404, no_sale_message);
        const AssignPayment assignment{*sale, read_bidder(request.object()),
                                       std::string(request.path_parameter("payment")),
                                       fields.is_set("without_lines")};
        if (assignment.payment.size() > limits::max_provider_id_bytes) {
            throw bad_request("the id of the payment is too long");
        }
        const AuctionBook& book = house_.live().book();
        const FoundMoney* const payment = book.billing().cards().found_with(assignment.payment);
        const Sale* const target = book.sales().find(*sale);
        if (payment != nullptr && !payment->is_live && target != nullptr &&
            !target->details.is_rehearsal && !courier_.settings().has_test_sales) {
            active_staff_in(request);
            throw test_cards_refused();
        }
        const auto render = [this](const Outcome& outcome) {
            const bool is_accepted = outcome.code == OutcomeCode::accepted;
            return is_accepted ? found() : answer_for(outcome, nullptr, 200, true);
        };
        submitter_.submit(request, assignment, render, respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> cards_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<CardsHandler>(parts);
}

}  // namespace gavel::auction
