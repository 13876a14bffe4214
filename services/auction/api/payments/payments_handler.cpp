#include <string>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/invoices/invoice_routes.h"
#include "services/auction/api/invoices/party_key.h"
#include "services/auction/api/invoices/reduced_line.h"
#include "services/auction/api/payments/payment_codes.h"
#include "services/auction/api/payments/payment_input.h"
#include "services/auction/api/payments/payment_list.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/book/billing/invoices/payments.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// The payments, refunds and payouts that the desk records, and the codes with which a buyer pays.
class PaymentsHandler : public InvoiceRoutes {
  public:
    explicit PaymentsHandler(const Parts& parts) : InvoiceRoutes(parts) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        route("POST", invoice + "/payments", internal(AnsweredBy::leader),
              &PaymentsHandler::pay<false>);
        route("GET", invoice + "/payment_codes", internal(AnsweredBy::any_node),
              &PaymentsHandler::read_codes);
        route("POST", invoice + "/refunds/decide", internal(AnsweredBy::leader),
              &PaymentsHandler::decide_refunds);
        route("POST", "/sales/<sale_id>/statements/<party>/payouts", internal(AnsweredBy::leader),
              &PaymentsHandler::pay<true>);
        route("GET", "/sales/<sale_id>/payments", internal(AnsweredBy::any_node),
              &PaymentsHandler::list_payments);
        route("POST", "/sales/<sale_id>/payments/<payment_id>/undo", internal(AnsweredBy::leader),
              &PaymentsHandler::undo_act);
        read_ledger_before_routes();
    }

  private:
    Response read_codes(const JSONRequest& request) {
        const PartyId id = PartyId::of(party_in(request));
        const Sale& sale = sale_in(request);
        const Party& buyer = sale.ledger.party(id);
        const std::string reference = payment_reference(sale, buyer, invoice_context());
        if (undecided_refunds(sale, buyer, book().billing().cards()) > 0) {
            return JSONResponse(200, {{"codes", nlohmann::json::array()}});
        }
        return JSONResponse(200,
                            {{"codes", payment_codes(sale, buyer, reference,
                                                     parse_json(profile_in(book().settings())))}});
    }

    Response list_payments(const JSONRequest& request) {
        require_staff_or_own(request);
        return list_of_payments(request, sale_in(request), invoice_context());
    }

    template <bool IsPayout>
    void pay(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        const char* const option = IsPayout ? "advance" : "reduce_price";
        RecordPayment payment{sale_in(request).id, party, read_signed_units(fields.at("amount")),
                              read_code<PaymentMethod>(fields.at("method"), payment_methods),
                              IsPayout};
        if (const auto given = fields.find(option); given && given->flag()) {
            if ((payment.units > 0) != IsPayout) {
                throw given->refusal(given->name + " needs an amount " +
                                     (IsPayout ? "above 0" : "below 0"));
            }
            (IsPayout ? payment.is_advance : payment.reduces_price) = true;
        }
        payment.reduces = read_refunded_line(fields);
        if (payment.reduces.names_line()) {
            if (payment.units > 0)
                throw invalid_field(fields.find("line") ? "line" : "auction_id",
                                    "line and auction_id are allowed only for a refund");
            payment.reduces_price = read_reduce_price(fields, payment.reduces);
        }
        read_provider_fields(fields, sale_in(request).details.currency, payment);
        payment.is_undecided =
            IsPayout ? payment.units > 0 && !payment.is_advance
                     : payment.units < 0 && is_refund_undecided(fields, payment.reduces);
        payment.is_live = IsPayout && payment.is_undecided &&
                          courier_.modes().in(sale_in(request)) == CardMode::live;
        read_received_day(fields, time_zone_of(sale_in(request)), house_.host().wall_clock_us(),
                          payment);
        // find_buyer() checks the caller's rights before it looks up the name. Otherwise a guest
        // could learn from the status code whether that person exists.
        const auto find_buyer = [&](const std::string& text) {
            require(AccessMode::accounts, Right::desk, account_of(request), Relation::nobody);
            // In JSON, the text "42" is a free name, as in the `bidder` of an invoice.
            const auto exact = find_party(sale_in(request), normalize_name(text));
            const bool is_name = exact && account_named(*exact) == 0;
            return is_name ? *exact : redirected(request, party_named(request, text));
        };
        read_joint_parts(fields, find_buyer, payment);
        read_hand_over(fields, payment);
        submit_payment(request, IsPayout ? statement_paper : invoice_paper, payment, respond);
    }

    std::string time_zone_of(const Sale& sale) const {
        if (!sale.details.time_zone.empty()) return sale.details.time_zone;
        return text_member(parse_json(profile_in(book().settings())), "time_zone");
    }

    // An error says which of the payment's other invoices it is about. The outcome does not
    // record that, so the check is repeated on the present state of the sale.
    void submit_payment(const JSONRequest& request, const Paper& paper,
                        const RecordPayment& payment, const Responder& respond) {
        const auto render = [this, &paper, payment](const Outcome& outcome) {
            Response response = answer_to_write(paper, payment.sale_id, payment.party, outcome);
            const Sale* const sale = find_sale(payment.sale_id);
            if (sale == nullptr || outcome.code == OutcomeCode::accepted) return response;
            const auto refused = refused_invoice(*sale, payment, book().billing().cards());
            if (!refused || refused->code != outcome.code) return response;
            const std::string entry = entry_path("other_invoices", refused->position);
            const bool is_of_amount = response.headers.find(param_header) == "amount";
            response.headers.set(param_header, is_of_amount ? member_path(entry, "amount") : entry);
            nlohmann::json body = parse_json(response.body);
            body["error"] = entry + ": " + text_member(body, "error");
            response.body = json_text(body);
            return response;
        };
        submitter_.submit(request, with_owner_of_line(request, payment), render, respond);
    }

    // The response has the invoice or statement on which the entry stands.
    void undo_act(const JSONRequest& request, const Responder& respond) {
        require(AccessMode::accounts, Right::desk, account_of(request), Relation::nobody);
        const Sale& sale = sale_in(request);
        const PaymentId id = parse_id(request.path_parameter("payment_id")).value_or(0);
        const auto place = sale.ledger.find_entry(id);
        if (!place) throw HTTPError(404, no_payment_message);
        const auto render = [this, sale_id = sale.id, side = place->side,
                             bidder = place->party->bidder](const Outcome& outcome) {
            return answer_to_write(side == Side::buyer ? invoice_paper : statement_paper, sale_id,
                                   bidder, outcome);
        };
        submitter_.submit(request, UndoPayment{sale.id, id, place->side}, render, respond);
    }

    void decide_refunds(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const bool reduces_price = Fields(request.object()).at("reduce_price").flag();
        submit(request, invoice_paper, DecideRefunds{sale_in(request).id, party, reduces_price},
               respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> payments_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<PaymentsHandler>(parts);
}

}  // namespace gavel::auction
