#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/piece_stream.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/invoices/invoice_json.h"
#include "services/auction/api/invoices/payment_codes.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/attachments/people.h"
#include "services/auction/json/fees_json.h"
#include "services/auction/json/house_profile.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// An invoice or a statement.
struct Paper {
    const char* name;
    bool (Party::*exists)() const;
    decltype(&append_invoice) append;
};
constexpr Paper invoice_paper{"invoice", &Party::has_invoice, &append_invoice};
constexpr Paper statement_paper{"statement", &Party::has_statement, &append_statement};

class InvoicesHandler : public JSONRequestHandler {
  public:
    InvoicesHandler(Submitter& submitter, Attachments& attachments, People& people)
        : JSONRequestHandler("auction_service"),
          house_(submitter.house()),
          submitter_(submitter),
          attachments_(attachments),
          people_(people) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        const std::string statement = "/sales/<sale_id>/statements/<party>";
        route("GET", "/sales/<sale_id>/invoices", internal(AnsweredBy::any_node),
              &InvoicesHandler::list<invoice_paper>);
        route("POST", "/sales/<sale_id>/invoices/issue", internal(AnsweredBy::leader),
              &InvoicesHandler::issue_all);
        route("GET", invoice, internal(AnsweredBy::any_node),
              &InvoicesHandler::read<invoice_paper>);
        route("PATCH", invoice, internal(AnsweredBy::leader), &InvoicesHandler::set_exemption);
        route("POST", invoice + "/issue", internal(AnsweredBy::leader), &InvoicesHandler::issue);
        route("POST", invoice + "/lines", internal(AnsweredBy::leader), &InvoicesHandler::add_line);
        route("DELETE", invoice + "/lines/<line_id>", internal(AnsweredBy::leader),
              &InvoicesHandler::remove_line);
        route("POST", invoice + "/payments", internal(AnsweredBy::leader),
              &InvoicesHandler::pay<false>);
        route("GET", invoice + "/payment_codes", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_codes);
        route("GET", "/sales/<sale_id>/statements", internal(AnsweredBy::any_node),
              &InvoicesHandler::list<statement_paper>);
        route("GET", statement, internal(AnsweredBy::any_node),
              &InvoicesHandler::read<statement_paper>);
        route("PATCH", statement, internal(AnsweredBy::leader), &InvoicesHandler::set_commission);
        route("POST", statement + "/payouts", internal(AnsweredBy::leader),
              &InvoicesHandler::pay<true>);
        route("GET", "/sales/<sale_id>/report", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_report);
        route("GET", "/me/invoices", internal(AnsweredBy::any_node), &InvoicesHandler::list_own);
        route("GET", "/invoice_numbers", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_numbers);
        route("PUT", "/invoice_numbers", internal(AnsweredBy::leader),
              &InvoicesHandler::skip_numbers);
        router().decorate_all(std::bind_front(&InvoicesHandler::admit, this));
    }

  private:
    // A document must not be shown without a name that is only on its way to this node.
    void admit(const JSONRequest& request, const Responder& respond,
               const Router::Route& next) const {
        if (!is_read(request.method())) {
            const SubmitError missing = house_.not_caught_up();
            if (missing != SubmitError::none) return respond(answer_for(missing));
        }
        if (!is_read(request.method()) || attachments_.has_all_records()) {
            return next.answer(request, respond);
        }
        people_.when_complete([&next, request, respond](bool is_complete) {
            if (!is_complete) return respond(JSONResponse::error(people_are_missing()));
            next.answer(request, respond);
        });
    }

    const AuctionBook& book() const { return house_.live().book(); }
    PersonOf person_of() const {
        return [&people = people_](AccountNumber account) { return people.of(account); };
    }

    const Sale& sale_in(const JSONRequest& request) const {
        const Sale* const sale =
            book().sales().find(parse_id(request.path_parameter("sale_id")).value_or(0));
        if (sale == nullptr) throw HTTPError(404, no_sale_message);
        return *sale;
    }

    CallingAccount caller_of(const JSONRequest& request) const {
        CallingAccount caller =
            find_account(request.caller(), book().accounts(), house_.clock().now_us());
        if (!caller.role) throw unauthorized(account_needed_message);
        return caller;
    }

    // Handlers call this before they look up the buyer, so an error does not reveal who has bought.
    void require_staff_or_own(const JSONRequest& request) const {
        const CallingAccount caller = caller_of(request);
        if (is_active_staff(caller)) return;
        std::string_view named = request.path_parameter("party");
        if (named.starts_with('#')) named.remove_prefix(1);
        if (parse_id(named) == caller.number) return;
        throw HTTPError(403, "invoices are private to their account and the staff",
                        account_headers(caller));
    }

    // The party as lots name it. A number is an account, unless only a free name has it.
    std::string party_in(const JSONRequest& request) const {
        require_staff_or_own(request);
        const Ledger& ledger = sale_in(request).ledger;
        const std::string named = normalize_name(std::string(request.path_parameter("party")));
        const AccountNumber number = parse_id(named).value_or(account_named(named));
        const bool is_account =
            number != house_account && book().accounts().find(number) != nullptr;
        const bool is_known = ledger.parties.contains(PartyId::of(named));
        const bool means_name =
            is_known && !ledger.parties.contains({number}) && is_active_staff(caller_of(request));
        if (is_account && !means_name) return name_of_account(number);
        if (!is_known) throw HTTPError(404, "the sale has no such buyer or consignor");
        return ledger.party(PartyId::of(named)).bidder;
    }

    // ---- Reading --------------------------------------------------------------------------------

    Response answer(const Paper& paper, SaleId id, const std::string& bidder, int status) const {
        const Sale* const sale = book().sales().find(id);
        if (sale == nullptr) return JSONResponse::error(404, no_sale_message);
        const PartyId party_id = PartyId::of(bidder);
        const Party blank{bidder};
        const bool is_known = sale->ledger.parties.contains(party_id);
        std::string body = std::string("{\"") + paper.name + "\":";
        paper.append(body, *sale, is_known ? sale->ledger.party(party_id) : blank, person_of(),
                     Detail::all);
        return JSONResponse::rendered(status, body + '}');
    }

    template <const Paper& Which>
    Response read(const JSONRequest& request) {
        const std::string bidder = party_in(request);
        const Sale& sale = sale_in(request);
        Response response = answer(Which, sale.id, bidder, 200);
        response.headers.set(changed_header,
                             std::to_string(sale.ledger.last_change_of(PartyId::of(bidder))));
        return response;
    }

    // In pieces, between which the book goes on.
    template <const Paper& Which>
    Response list(const JSONRequest& request) {
        require_staff_or_own(request);
        const Detail detail = request.query_number("lines", 1) == 0U ? Detail::sums : Detail::all;
        const auto next = [this, detail, id = sale_in(request).id, last = PartyId(),
                           is_first = true, has_any = false](std::string& out) mutable {
            const Sale* const sale = book().sales().find(id);
            if (sale == nullptr) return Piece::lost;
            if (std::exchange(is_first, false)) out += std::string("{\"") + Which.name + "s\":[";
            const auto& parties = sale->ledger.parties;
            for (auto party = parties.upper_bound(last); party != parties.end(); ++party) {
                if (out.size() >= limits::response_piece_bytes) return Piece::more;
                last = party->first;
                if (!(party->second.*Which.exists)()) continue;
                if (std::exchange(has_any, true)) out += ',';
                Which.append(out, *sale, party->second, person_of(), detail);
            }
            out += "]}";
            return Piece::last;
        };
        return response_in_pieces(house_.scheduler(), "application/json", next);
    }

    // The newest sale first.
    Response list_own(const JSONRequest& request) {
        const PartyId own{caller_of(request).number};
        std::string body = "{";
        for (const Paper* const paper : {&invoice_paper, &statement_paper}) {
            body += std::string(body.size() > 1 ? ",\"" : "\"") + paper->name + "s\":[";
            const auto& sales = book().sales().all();
            for (auto entry = sales.rbegin(); entry != sales.rend(); ++entry) {
                const Party& party = entry->second.ledger.party(own);
                if ((party.*paper->exists)())
                    paper->append(body, entry->second, party, person_of(), Detail::all);
            }
            body += ']';
        }
        return JSONResponse::rendered(200, body + '}');
    }

    Response read_codes(const JSONRequest& request) {
        const PartyId id = PartyId::of(party_in(request));
        const Sale& sale = sale_in(request);
        return JSONResponse(200,
                            {{"codes", payment_codes(sale, sale.ledger.party(id),
                                                     parse_json(profile_in(book().settings())))}});
    }

    Response read_report(const JSONRequest& request) {
        require_staff_or_own(request);
        std::string body = R"({"report":)";
        append_report(body, sale_in(request), person_of());
        return JSONResponse::rendered(200, body + '}');
    }

    Response numbers() const {
        const Billing& billing = book().billing();
        return JSONResponse(
            200, {{"last_issued", billing.last_issued_number()}, {"next", billing.next_number()}});
    }

    Response read_numbers(const JSONRequest& request) {
        require_staff_or_own(request);
        return numbers();
    }

    // ---- Writing --------------------------------------------------------------------------------

    // A repeated request gets the paper as it is now.
    void submit(const JSONRequest& request, const Paper& paper, const OnLedger auto& action,
                const Responder& respond) {
        const auto render = [this, &paper, id = action.sale_id,
                             bidder = action.party](const Outcome& outcome) {
            if (outcome.code == OutcomeCode::changed) {
                return Response(
                    JSONResponse::error(412, std::string("the ") + paper.name +
                                                 " has changed since it was read: read it again"));
            }
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            Response response = answer(paper, id, bidder, 200);
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        submitter_.submit(request, action, render, respond);
    }

    void add_line(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        fields.allow_only({"kind", "amount", "tax_percent"});
        const auto tax = fields.find("tax_percent");
        constexpr auto first_free = static_cast<std::size_t>(LineKind::donation);
        submit(request, invoice_paper,
               AddInvoiceLine{sale_in(request).id, party,
                              read_code<LineKind>(fields.at("kind"), line_kinds, first_free),
                              fields.at("amount").money(), tax ? read_percent(*tax) : 0},
               respond);
    }

    void remove_line(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const std::uint64_t line = parse_id(request.path_parameter("line_id")).value_or(0);
        submit(request, invoice_paper, RemoveInvoiceLine{sale_in(request).id, party, line},
               respond);
    }

    void issue(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        Fields(request.object()).allow_only({});
        submit(request, invoice_paper, IssueInvoices{sale_in(request).id, party}, respond);
    }

    void issue_all(const JSONRequest& request, const Responder& respond) {
        require_staff_or_own(request);
        Fields(request.object()).allow_only({});
        submitter_.submit(request, IssueInvoices{sale_in(request).id, ""}, render_count("issued"),
                          respond);
    }

    void skip_numbers(const JSONRequest& request, const Responder& respond) {
        const Fields fields(request.object());
        fields.allow_only({"last"});
        const auto last = static_cast<std::uint64_t>(fields.at("last").whole_number());
        if (last > limits::max_skipped_invoice_number) {
            throw bad_request("last must be a whole number from 0 to " +
                              std::to_string(limits::max_skipped_invoice_number));
        }
        const auto render = [this](const Outcome& outcome) {
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            Response response = numbers();
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        submitter_.submit(request, SkipInvoiceNumbers{last}, render, respond);
    }

    template <bool IsPayout>
    void pay(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        fields.allow_only({"amount", "method"});
        submit(
            request, IsPayout ? statement_paper : invoice_paper,
            RecordPayment{sale_in(request).id, party, read_signed_units(fields.at("amount")),
                          read_code<PaymentMethod>(fields.at("method"), payment_methods), IsPayout},
            respond);
    }

    void set_exemption(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        fields.allow_only({"tax_exempt"});
        submit(request, invoice_paper,
               SetPartyTerms{sale_in(request).id, party, fields.at("tax_exempt").flag()}, respond);
    }

    // Null gives the consignor the commission of the sale.
    void set_commission(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        fields.allow_only({"commission"});
        if (!request.object().contains("commission")) throw bad_request("commission is required");
        SetPartyTerms terms{sale_in(request).id, party};
        const auto tiers = fields.find("commission");
        terms.commission = tiers ? std::optional(read_tiers(*tiers)) : std::nullopt;
        submit(request, statement_paper, terms, respond);
    }

    AuctionHouse& house_;
    Submitter& submitter_;
    Attachments& attachments_;
    People& people_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> invoices_handler(Submitter& submitter, Attachments& attachments,
                                                     People& people) {
    return std::make_unique<InvoicesHandler>(submitter, attachments, people);
}

}  // namespace gavel::auction
