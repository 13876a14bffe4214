#include <string>

#include "services/auction/api/cards/card_json.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/invoices/invoice_routes.h"
#include "services/auction/api/payments/payment_list.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// The card payments of invoices, their refunds, and Stripe's messages about them.
class CardPaymentsHandler : public InvoiceRoutes {
  public:
    explicit CardPaymentsHandler(const Parts& parts)
        : InvoiceRoutes(parts), cards_(submitter_, courier_) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        route("POST", invoice + "/checkout", internal(AnsweredBy::leader),
              &CardPaymentsHandler::checkout);
        route("POST", invoice + "/checkout/check", internal(AnsweredBy::confirmed_leader),
              &CardPaymentsHandler::check_cards);
        route("POST", invoice + "/refunds", internal(AnsweredBy::leader),
              &CardPaymentsHandler::refund_card);
        route("POST", invoice + "/refunds/give_up", internal(AnsweredBy::leader),
              &CardPaymentsHandler::give_up_refund);
        route("GET", "/sales/<sale_id>/card_payments", internal(AnsweredBy::any_node),
              &CardPaymentsHandler::list_card_payments);
        route("POST", "/stripe/webhook", internal(AnsweredBy::leader),
              &CardPaymentsHandler::take_message);
        route("GET", "/credits", internal(AnsweredBy::any_node),
              &CardPaymentsHandler::list_credits);
        read_ledger_before_routes();
    }

  private:
    Task<Response> checkout(const JSONRequest& request) {
        const std::string party = party_in(request);
        return cards_.checkout(request, sale_in(request).id, party);
    }

    Task<Response> check_cards(JSONRequest request) {
        const std::string party = party_in(request);
        const SaleId id = sale_in(request).id;
        const bool with_list = is_active_staff(account_of(request));
        co_await cards_.check(id, party, with_list);
        co_return answer(invoice_paper, id, party, origin_of_reader(request));
    }

    // Holds the response to an accepted refund back until Stripe has answered, too.
    Task<Response> refund_card(JSONRequest request) {
        const std::string party = party_in(request);
        const RefundCard refund = cards_.read_refund(request, sale_in(request), party);
        Task<Response> submitted = response_of(
            [&](const Responder& respond) { submit(request, invoice_paper, refund, respond); });
        Response logged = co_await submitted;
        if (logged.status != 200) co_return logged;
        co_await cards_.check(refund.sale_id, party, false);
        co_return with_headers(answer(invoice_paper, refund.sale_id, party, 0), logged.headers);
    }

    void give_up_refund(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        submit(request, invoice_paper, cards_.read_give_up(request, sale_in(request).id, party),
               respond);
    }

    Response list_card_payments(const JSONRequest& request) {
        require_staff_or_own(request);
        return list_of_card_payments(request, sale_in(request), invoice_context());
    }

    Response take_message(const JSONRequest& request) { return cards_.take_message(request); }

    Response list_credits(const JSONRequest& request) {
        require_staff_or_own(request);
        const std::int64_t since_us =
            house_.host().wall_clock_us() - limits::card_case_seconds * 1'000'000;
        ListPage page(request);
        return page.answer(credits_json(invoice_context(), since_us, page));
    }

    CardRequests cards_;
};

}  // namespace

std::unique_ptr<SubjectHandler> card_payments_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<CardPaymentsHandler>(parts);
}

}  // namespace gavel::auction
