#include <algorithm>
#include <array>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/invoices/invoice_routes.h"
#include "services/auction/api/invoices/parcel_addresses.h"
#include "services/auction/api/invoices/reduced_line.h"
#include "services/auction/api/items/item_json.h"
#include "services/auction/api/object_response.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/input.h"
#include "services/contract/list_page.h"
#include "services/contract/names.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// Returns the field's text as a single line, or "" if the field is absent.
std::string read_invoice_text(const Fields& fields, const char* name) {
    const auto field = fields.find(name);
    return field ? field->line() : "";
}

// Returns the total cost of the lots in `ids`, a list like "17,18", with premium and tax. Lots that
// the buyer has not won are ignored.
Units cost_of_lots(const Sale& sale, const Party& buyer, const std::string& ids) {
    Party part{.bidder = buyer.bidder, .is_exempt = buyer.is_exempt};
    std::istringstream list(ids);
    for (std::string item; std::getline(list, item, ',');) {
        const AuctionId id = parse_id(item).value_or(0);
        if (buyer.bought.contains(id)) part.bought.insert(id);
    }
    return position_of(sale, part).total();
}

// The invoices, statements, deliveries and the report of a sale, for their accounts and the staff.
class InvoicesHandler : public InvoiceRoutes {
  public:
    explicit InvoicesHandler(const Parts& parts) : InvoiceRoutes(parts) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        const std::string statement = "/sales/<sale_id>/statements/<party>";
        route_papers<invoice_paper>();
        route_papers<statement_paper>();
        route("PATCH", invoice, internal(AnsweredBy::leader), &InvoicesHandler::set_exemption);
        route("PUT", invoice + "/delivery", internal(AnsweredBy::leader),
              &InvoicesHandler::choose_delivery);
        route("PUT", invoice + "/delivery/postage", internal(AnsweredBy::leader),
              &InvoicesHandler::set_postage);
        route("POST", invoice + "/delivery/parcels", internal(AnsweredBy::leader),
              &InvoicesHandler::send_parcel);
        route("PATCH", statement, internal(AnsweredBy::leader), &InvoicesHandler::set_commission);
        route("GET", "/sales/<sale_id>/report", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_report);
        route("GET", "/me/invoices", internal(AnsweredBy::any_node), &InvoicesHandler::list_own);
        route("GET", "/invoice_numbers", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_numbers);
        route("PUT", "/invoice_numbers", internal(AnsweredBy::leader),
              &InvoicesHandler::skip_numbers);
        read_ledger_before_routes();
    }

  private:
    // The routes that invoices and statements have in common.
    template <const Paper& Which>
    void route_papers() {
        const std::string all = "/sales/<sale_id>/" + Which.plural();
        const std::string one = all + "/<party>";
        route("GET", all, internal(AnsweredBy::any_node), &InvoicesHandler::list<Which>);
        route("POST", all + "/issue", internal(AnsweredBy::leader),
              &InvoicesHandler::issue_all<Which>);
        route("GET", one, internal(AnsweredBy::any_node), &InvoicesHandler::read<Which>);
        route("POST", one + "/issue", internal(AnsweredBy::leader),
              &InvoicesHandler::issue<Which, false>);
        route("POST", one + "/replace", internal(AnsweredBy::leader),
              &InvoicesHandler::issue<Which, true>);
        route("POST", one + "/lines", internal(AnsweredBy::leader),
              &InvoicesHandler::add_line<Which>);
        route("DELETE", one + "/lines/<line_id>", internal(AnsweredBy::leader),
              &InvoicesHandler::remove_line<Which>);
    }

    // ---- Reading --------------------------------------------------------------------------------

    template <const Paper& Which>
    Response read(const JSONRequest& request) {
        const std::string bidder = party_in(request);
        const Sale& sale = sale_in(request);
        if (const auto lots = request.query("cost_of")) {  // for the mail about won lots
            const Party& buyer = sale.ledger.party(PartyId::of(bidder));
            return object_response(200, [&](JSONObject& out) {
                append_units(out.begin("cost"), cost_of_lots(sale, buyer, *lots),
                             sale.details.currency);
                const DeliveryState state = delivery_state(sale, buyer);
                if (state != DeliveryState::none) out.text("delivery", to_string(state));
                const InvoiceContext context = invoice_context(bidder, origin_of_reader(request));
                add_coming_charge(out, sale, buyer, context);
            });
        }
        Response response = answer(Which, sale.id, bidder, origin_of_reader(request));
        response.headers.set(changed_header,
                             std::to_string(sale.ledger.last_change_of(PartyId::of(bidder))));
        return response;
    }

    template <const Paper& Which>
    Response list(const JSONRequest& request) {
        return list_papers(request, Which);
    }

    Task<Response> list_own(JSONRequest request) {
        const CallingAccount caller = account_of(request);
        const PartyId own{caller.number};
        ListPage page(request);
        const std::vector<AccountNumber> numbers = book().accounts().numbers_of(own.account);
        std::set<SaleId> ids;
        for (const auto& [id, sale] : book().sales().all()) {
            for (const AccountNumber number : numbers) {
                if (sale.has_party(number)) ids.insert(id);
            }
        }
        const auto is_own = [numbers](const PartyId& id, const Party&) {
            return id.name.empty() &&
                   std::binary_search(numbers.begin(), numbers.end(), id.account);
        };
        const LedgerRead read = co_await read_sales(house_, ids, is_own);
        std::string body = written_object(
            [&](JSONObject& out) { add_own_papers(out, caller, ids, read.sales(), page); });
        co_return page.answer(std::move(body));
    }

    // Lists the account's invoices and statements, starting with the newest sale.
    void add_own_papers(JSONObject& out, const CallingAccount& own, const std::set<SaleId>& ids,
                        const SalesWithLedgers& sales, ListPage& page) const {
        using Entry = std::pair<const Sale*, AccountNumber>;
        const InvoiceContext context = invoice_context(own.name(), own.origin);
        std::vector<AccountNumber> numbers = book().accounts().merged_of(own.number);
        numbers.insert(numbers.begin(), own.number);
        for (const Paper* const paper : {&invoice_paper, &statement_paper}) {
            JSONList list = out.list(paper->plural());
            std::vector<Entry> all;
            for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
                const Sale* const sale = sales.find(*id);
                if (sale == nullptr) continue;
                for (const AccountNumber number : numbers) {
                    if (paper->exists(*sale, sale->ledger.party({number})))
                        all.emplace_back(sale, number);
                }
            }
            const auto key_of = [&](const Entry& entry) {
                return list_key(paper->side == Side::buyer ? 0 : 1, ~entry.first->id,
                                entry.second == own.number ? 0 : entry.second);
            };
            for (const auto& [sale, number] : page.select(std::move(all), key_of)) {
                paper->append(list.next(), *sale, sale->ledger.party({number}), context,
                              Detail::all);
            }
        }
    }

    Response read_report(const JSONRequest& request) {
        require_staff_or_own(request);
        ListPage page(request);
        return page.answer(written_object([&](JSONObject& out) {
            append_report(out.begin("report"), sale_in(request), invoice_context(), page,
                          request.query_number("lots", 1) == 1U ? Detail::all : Detail::sums);
        }));
    }

    Response numbers() const {
        const Billing& billing = book().billing();
        return JSONResponse(200, {{"last_issued", billing.last_issued_number()},
                                  {"next", billing.next_number()},
                                  {"last_statement", billing.last_statement_number()},
                                  {"last_gift_receipt", billing.last_receipt_number()}});
    }

    Response read_numbers(const JSONRequest& request) {
        require_staff_or_own(request);
        return numbers();
    }

    // ---- Writing --------------------------------------------------------------------------------

    // Submits an action that prices or sends a parcel, together with the key of its address.
    template <class Step>
    Task<Response> submit_with_address(JSONRequest request, Step step) {
        require(AccessMode::accounts, Right::desk, account_of(request), Relation::nobody);
        step.address_key = co_await keep_parcel_address(&house_, &people_, step.sale_id,
                                                        account_named(step.party));
        Task<Response> submitted = response_of(
            [&](const Responder& respond) { submit(request, invoice_paper, step, respond); });
        co_return co_await submitted;
    }

    template <const Paper& Which>
    Task<Response> add_line(const JSONRequest& request) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        const auto tax = fields.find("tax_percent");
        LineKind kind = LineKind::charge;
        if (Which.side == Side::buyer) {
            constexpr auto first_free = static_cast<std::size_t>(LineKind::donation);
            constexpr auto end_free = static_cast<std::size_t>(LineKind::commission);
            kind = read_code<LineKind>(fields.at("kind"), std::span(line_kinds).first(end_free),
                                       first_free);
        }
        AddInvoiceLine add{.sale_id = sale_in(request).id,
                           .party = party,
                           .kind = kind,
                           .amount = {1},
                           .side = Which.side,
                           .reduces = read_reduced_line(fields)};
        const bool names_line = add.reduces.names_line();
        if (names_line && kind != LineKind::discount) {
            throw invalid_field(fields.find("line") ? "line" : "auction_id",
                                "line and auction_id are allowed only for a discount");
        }
        if (names_line && tax) {
            throw invalid_field(
                "tax_percent",
                "a discount on a line uses the tax rate of that line: leave out tax_percent");
        }
        add.is_in_full = add.reduces.quantity != 0 && !fields.find("amount");
        if (!add.is_in_full) add.amount = fields.at("amount").money();
        if (tax) add.tax = read_percent(*tax);
        add.text = read_invoice_text(fields, "text");
        add.notifies = asks_to_notify(request) && fields.find("quantity").has_value();
        add.has_no_rate = kind == LineKind::discount && !tax && !names_line;
        const Sale& sale = sale_in(request);
        if (kind == LineKind::shipping && is_active_staff(account_of(request)) &&
            is_parcel_due(delivery_state(sale, sale.ledger.party(PartyId::of(party))))) {
            return submit_with_address(request, add);
        }
        return response_of([&](const Responder& respond) { submit(request, Which, add, respond); });
    }

    template <const Paper& Which>
    void remove_line(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const std::uint64_t line = parse_id(request.path_parameter("line_id")).value_or(0);
        submit(request, Which,
               RemoveInvoiceLine{sale_in(request).id, party, line, Which.side,
                                 asks_to_notify(request) && Which.side == Side::buyer},
               respond);
    }

    template <const Paper& Which, bool Replaces>
    void issue(const JSONRequest& request, const Responder& respond) {
        issue_for_party(request, Which, Replaces, /*of_receipts=*/false, respond);
    }

    template <const Paper& Which>
    void issue_all(const JSONRequest& request, const Responder& respond) {
        require_staff_or_own(request);
        const auto render = [this](const Outcome& outcome) {
            Response response = render_count("issued")(outcome);
            std::string missing;
            for (const std::string& code : invoice_context().house_warnings()) {
                missing.append(missing.empty() ? "" : "; ").append(code).append(" is missing");
            }
            if (outcome.affected != 0 && !missing.empty()) {
                response.headers.set("Gavel-Warning", missing);
            }
            return response;
        };
        submitter_.submit(request, IssueInvoices{sale_in(request).id, "", Which.side}, render,
                          respond);
    }

    void skip_numbers(const JSONRequest& request, const Responder& respond) {
        const Fields fields(request.object());
        const auto last = static_cast<std::uint64_t>(fields.at("last").whole_number());
        const Render render = render_accepted([this](const Outcome&) { return numbers(); });
        submitter_.submit(request, SkipInvoiceNumbers{last}, render, respond);
    }

    void set_exemption(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        const bool is_exempt = fields.at("tax_exempt").flag();
        SetPartyTerms terms{sale_in(request).id, party, is_exempt};
        const std::string ground = read_invoice_text(fields, "exemption");
        if (!is_exempt && !ground.empty())
            throw invalid_field("exemption", "exemption needs tax_exempt: true");
        if (is_exempt && fields.find("exemption")) terms.exemption = ground;
        submit(request, invoice_paper, terms, respond);
    }

    // A `commission` of null resets the consignor to the commission of the sale.
    void set_commission(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        SetPartyTerms terms{sale_in(request).id, party};
        const auto tiers = fields.find("commission");
        terms.commission = tiers ? std::optional(read_tiers(*tiers)) : std::nullopt;
        submit(request, statement_paper, terms, respond);
    }

    // ---- Delivery -------------------------------------------------------------------------------

    // A buyer without an account cannot store an address, so the desk has to keep hers elsewhere.
    void choose_delivery(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        constexpr std::array methods = {"collect", "deliver"};
        const auto step =
            read_code<ChangeDelivery::Step>(Fields(request.object()).at("method"), methods);
        const AccountNumber account = account_named(party);
        const nlohmann::json person =
            person_in_sale(people_.of(book().accounts().holder_of(account)), sale_in(request).id);
        if (step == ChangeDelivery::Step::deliver && account != 0 &&
            attachments_.has_all_records() && text_member(person, "address").empty()) {
            throw HTTPError({409, "address_needed"},
                            "the account has no postal address: set one first");
        }
        submit(request, invoice_paper, ChangeDelivery{sale_in(request).id, party, step}, respond);
    }

    Task<Response> set_postage(const JSONRequest& request) {
        const std::string party = party_in(request);
        const Fields fields(request.object());
        ChangeDelivery change{sale_in(request).id, party, ChangeDelivery::Step::set_postage,
                              read_units_or_zero(fields.at("amount"))};
        const Party& buyer = sale_in(request).ledger.party(PartyId::of(party));
        for (const InvoiceLine& line : buyer.free_lines) {
            const bool is_postage = buyer.delivery.postage_lines.contains(line.id);
            if (is_postage && change.postage_units != 0) change.tax = line.tax;
        }
        if (const auto tax = fields.find("tax_percent")) change.tax = read_percent(*tax);
        return submit_with_address(request, change);
    }

    Task<Response> send_parcel(const JSONRequest& request) {
        const std::string party = party_in(request);
        ChangeDelivery change{sale_in(request).id, party, ChangeDelivery::Step::send};
        change.tracking = read_invoice_text(Fields(request.object()), "tracking");
        return submit_with_address(request, change);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> invoices_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<InvoicesHandler>(parts);
}

}  // namespace gavel::auction
