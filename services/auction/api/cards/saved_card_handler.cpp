#include <memory>
#include <optional>
#include <utility>

#include "services/auction/api/accounts/bound_accounts.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/billing/cards/saving.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

// A guest's own saved card, and her consents.
class SavedCardHandler : public SubjectHandler {
  public:
    explicit SavedCardHandler(const Parts& parts)
        : SubjectHandler(parts), cards_(submitter_, courier_) {
        route("POST", "/me/card", internal(AnsweredBy::leader), &SavedCardHandler::save);
        route("DELETE", "/me/card", internal(AnsweredBy::leader), &SavedCardHandler::remove);
        route("POST", "/me/card/check", internal(AnsweredBy::confirmed_leader),
              &SavedCardHandler::check);
        route("PUT", "/sales/<sale_id>/card_consent", internal(AnsweredBy::leader),
              &SavedCardHandler::consent);
        router().decorate_all([this](const JSONRequest& request, const Responder& respond,
                                     const Router::Route& next) {
            const SubmitError missing = house_.not_caught_up();
            if (missing != SubmitError::none) return respond(answer_for(missing));
            next.answer(request, respond);
        });
    }

  private:
    CallingAccount account_in(const JSONRequest& request) const {
        CallingAccount caller = caller_of(request);
        if (!caller.role) throw unauthorized(account_needed_message);
        if (caller.number != house_account) return caller;
        throw HTTPError(403,
                        "only a guest can manage a saved card: sign in with the guest's account");
    }

    Response own_card(const CallingAccount& caller, bool is_result_unknown = false) const {
        return object_response(200, [&](JSONObject& out) {
            add_own_card(out, book(), caller, people_);
            if (is_result_unknown) out.flag("result_unknown", true);
        });
    }

    Task<Response> save(const JSONRequest& request) {
        const CallingAccount caller = account_in(request);
        const SaveCard wish{caller.number, cards_.return_url(request),
                            cards_.mode() == CardMode::live, caller.credential};
        require_place_for_card(courier_, book(), caller.number);
        // Anybody can create an account and send this request, so it is refused before it reaches
        // the log. Otherwise refused requests could fill the log.
        const std::int64_t now_us = book().public_clock().at(house_.clock().now_us());
        if (const auto refusal =
                refusal_to_save(wish, book().accounts(), book().billing().cards(), now_us)) {
            return ready(answer_for({.code = *refusal}, nullptr, 200, true));
        }
        const auto find = [this, wish](const Outcome&) {
            return book().billing().cards().page_for(wish);
        };
        return cards_.open_page(request, wish, {0, caller.name(), 200, find});
    }

    // Called when the guest returns from a Stripe page, where she has saved a card or paid for her
    // held order. Responds after both have been checked with Stripe, or at the deadline.
    Task<Response> check(JSONRequest request) {
        const CallingAccount caller = account_in(request);
        const Checkout* const held =
            book().billing().cards().held_order_of(caller.number, book().accounts());
        const std::int64_t deadline_us = courier_.deadline();
        std::optional<Task<std::string>> order;
        if (held != nullptr) {
            order = courier_.attend(held->start.sale_id, caller.name(), false, deadline_us);
        }
        co_await courier_.attend(0, caller.name(), false, deadline_us);
        if (order) co_await *order;
        const bool is_result_unknown = house_.scheduler().now_us() >= deadline_us;
        co_return own_card(caller, is_result_unknown);
    }

    Task<Response> remove(JSONRequest request) {
        const AccountNumber number = account_in(request).number;
        if (book().accounts().cards().find(number) == nullptr) co_return no_content();
        bool is_bound = has_recent_stake(book(), number);
        if (!is_bound) is_bound = co_await has_open_business(house_, number);
        if (is_bound) {
            throw HTTPError({409, "account_bound"},
                            "you cannot remove your card while you are selling a lot, may still "
                            "win one, owe money or have a credit, or for 30 days after a win. You "
                            "can replace it, or end your consent");
        }
        const Render render = [](const Outcome& outcome) {
            const bool is_accepted = outcome.code == OutcomeCode::accepted;
            return is_accepted ? no_content() : answer_for(outcome, nullptr, 200, true);
        };
        const RemoveCard removal{number};
        co_return co_await submitter_.submit(request, removal, render);
    }

    void consent(const JSONRequest& request, const Responder& respond) {
        const CallingAccount caller = account_in(request);
        const Fields fields(request.object());
        const ConsentToCharges wish{parse_id(request.path_parameter("sale_id")).value_or(0),
                                    caller.number, read_units_or_zero(fields.at("up_to")),
                                    caller.credential, caller.is_proved};
        if (wish.units != 0) require_cards_in(courier_, book().sales().find(wish.sale_id));
        const auto render = [this, caller](const Outcome& outcome) {
            const bool is_accepted = outcome.code == OutcomeCode::accepted;
            return is_accepted ? own_card(caller) : answer_for(outcome, nullptr, 200, true);
        };
        submitter_.submit(request, wish, render, respond);
    }

    CardRequests cards_;
};

}  // namespace

std::unique_ptr<SubjectHandler> saved_card_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<SavedCardHandler>(parts);
}

}  // namespace gavel::auction
