#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/card_json.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/gifts/gift_json.h"
#include "services/auction/api/handlers.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/invoices/invoice_json.h"
#include "services/auction/api/invoices/parcel_addresses.h"
#include "services/auction/api/invoices/party_key.h"
#include "services/auction/api/invoices/reduced_line.h"
#include "services/auction/api/items/item_json.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/payments/payment_codes.h"
#include "services/auction/api/payments/payment_input.h"
#include "services/auction/api/payments/payment_list.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/billing/invoices/payments.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/persons/moved_lines.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/input.h"
#include "services/contract/list_page.h"
#include "services/contract/names.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// An invoice, a statement, or a row of the list of givers.
struct Paper {
    const char* name;
    Side side;
    bool (*exists)(const Sale&, const Party&);
    decltype(&append_invoice) append;

    std::string plural() const { return std::string(name) + 's'; }
};
constexpr Paper invoice_paper{"invoice", Side::buyer,
                              [](const Sale&, const Party& party) { return party.has_invoice(); },
                              &append_invoice};
constexpr Paper statement_paper{
    "statement", Side::consignor,
    [](const Sale&, const Party& party) { return party.has_statement(); }, &append_statement};
constexpr Paper giver_paper{
    "giver", Side::buyer, &is_giver,
    [](std::string& out, const Sale& sale, const Party& buyer, const InvoiceContext& context,
       Detail) { append_giver(out, sale, buyer, context); }};

// Returns the field's text as a single line, or "" if the field is absent.
std::string read_invoice_text(const Fields& fields, const char* name) {
    const auto field = fields.find(name);
    if (!field) return "";
    const nlohmann::json line = normalize_input(field->text());
    return Field{line, name}.text(limits::max_invoice_text_bytes);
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

class InvoicesHandler : public JSONRequestHandler {
  public:
    InvoicesHandler(Submitter& submitter, Attachments& attachments, People& people,
                    CardCourier& courier)
        : JSONRequestHandler("auction_service"),
          house_(submitter.house()),
          submitter_(submitter),
          attachments_(attachments),
          people_(people),
          cards_(submitter, courier) {
        const std::string invoice = "/sales/<sale_id>/invoices/<party>";
        const std::string statement = "/sales/<sale_id>/statements/<party>";
        route_papers<invoice_paper>();
        route_papers<statement_paper>();
        route("PATCH", invoice, internal(AnsweredBy::leader), &InvoicesHandler::set_exemption);
        route("POST", invoice + "/payments", internal(AnsweredBy::leader),
              &InvoicesHandler::pay<false>);
        route("PUT", invoice + "/delivery", internal(AnsweredBy::leader),
              &InvoicesHandler::choose_delivery);
        route("PUT", invoice + "/delivery/postage", internal(AnsweredBy::leader),
              &InvoicesHandler::set_postage);
        route("POST", invoice + "/delivery/parcels", internal(AnsweredBy::leader),
              &InvoicesHandler::send_parcel);
        route("GET", invoice + "/payment_codes", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_codes);
        route("GET", invoice + "/gift_receipt", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_gift_receipt);
        route("POST", invoice + "/gift_receipt/replace", internal(AnsweredBy::leader),
              &InvoicesHandler::issue<invoice_paper, true, true>);
        route("GET", "/sales/<sale_id>/givers", internal(AnsweredBy::any_node),
              &InvoicesHandler::list_givers);
        route("POST", invoice + "/checkout", internal(AnsweredBy::leader),
              &InvoicesHandler::checkout);
        route("POST", invoice + "/checkout/check", internal(AnsweredBy::confirmed_leader),
              &InvoicesHandler::check_cards);
        route("POST", invoice + "/refunds", internal(AnsweredBy::leader),
              &InvoicesHandler::refund_card);
        route("POST", invoice + "/refunds/give_up", internal(AnsweredBy::leader),
              &InvoicesHandler::give_up_refund);
        route("POST", invoice + "/refunds/decide", internal(AnsweredBy::leader),
              &InvoicesHandler::decide_refunds);
        route("GET", "/sales/<sale_id>/card_payments", internal(AnsweredBy::any_node),
              &InvoicesHandler::list_card_payments);
        route("POST", "/stripe/webhook", internal(AnsweredBy::leader),
              &InvoicesHandler::take_message);
        route("GET", "/credits", internal(AnsweredBy::any_node), &InvoicesHandler::list_credits);
        route("PATCH", statement, internal(AnsweredBy::leader), &InvoicesHandler::set_commission);
        route("POST", statement + "/payouts", internal(AnsweredBy::leader),
              &InvoicesHandler::pay<true>);
        route("GET", "/sales/<sale_id>/report", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_report);
        route("GET", "/sales/<sale_id>/payments", internal(AnsweredBy::any_node),
              &InvoicesHandler::list_payments);
        route("POST", "/sales/<sale_id>/payments/<payment_id>/undo", internal(AnsweredBy::leader),
              &InvoicesHandler::undo_act);
        route("GET", "/me/invoices", internal(AnsweredBy::any_node), &InvoicesHandler::list_own);
        route("GET", "/invoice_numbers", internal(AnsweredBy::any_node),
              &InvoicesHandler::read_numbers);
        route("PUT", "/invoice_numbers", internal(AnsweredBy::leader),
              &InvoicesHandler::skip_numbers);
        router().decorate_all(std::bind_front(&InvoicesHandler::admit, this));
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

    // Runs before every route.
    void admit(const JSONRequest& request, const Responder& respond,
               const Router::Route& next) const {
        request_tasks().answer(request, respond, [this, &next](const JSONRequest& admitted) {
            return answer_with_ledger(admitted, &next);
        });
    }

    // A read waits until this node has the records of all people, so that no document is shown
    // without a name that is still being copied here.
    Task<Response> answer_with_ledger(JSONRequest request, const Router::Route* next) const {
        if (!is_read(request.method())) {
            require_caught_up(house_);
        } else if (!attachments_.has_all_records()) {
            co_await people_.require_complete();
        }
        const SaleId id = parse_id(request.path_parameter("sale_id")).value_or(0);
        const LedgerRead read = co_await read_sale(house_, id);
        read.sales();  // throws if the archive cannot be read; the route uses find_sale()
        Task<Response> answered =
            response_of([&](const Responder& respond) { next->answer(request, respond); });
        co_return co_await answered;
    }

    const AuctionBook& book() const { return house_.live().book(); }
    // `reader` is the result of origin_of_reader().
    InvoiceContext invoice_context(std::string only = "", std::uint64_t reader = 0) const {
        const auto person_of = [this, reader](AccountNumber account) {
            nlohmann::json person = people_.of(account);
            if (reader == 0) return person;
            const AccountNumber holder = book().accounts().holder_of(account);
            const SavedCard* const card = book().accounts().cards().find(holder);
            if (card != nullptr && card->is_hidden_from(reader)) person.erase("cards");
            return with_addresses_of_origin(std::move(person), people_.of(holder), reader);
        };
        return {book(), person_of, std::move(only), cards_.courier().modes()};
    }

    // The origin (contract/person.h) of the caller, or of the address to which the house mails.
    std::uint64_t origin_of_reader(const JSONRequest& request) const {
        if (!request.caller().is_house) return caller_of(request).origin;
        return request.query_number("origin", UINT64_MAX).value_or(0);
    }

    const Sale* find_sale(SaleId id) const { return house_.ledgers().in_memory().find(id); }
    const Sale& sale_in(const JSONRequest& request) const {
        const Sale* const sale = find_sale(parse_id(request.path_parameter("sale_id")).value_or(0));
        if (sale == nullptr) throw HTTPError(404, no_sale_message);
        return *sale;
    }

    std::string time_zone_of(const Sale& sale) const {
        if (!sale.details.time_zone.empty()) return sale.details.time_zone;
        return text_member(parse_json(profile_in(book().settings())), "time_zone");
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
        const auto number = parse_account(request.path_parameter("party"));
        if (number && book().accounts().person(caller.number).is(*number)) return;
        throw HTTPError(403, "invoices are private to their account and the staff",
                        account_headers(caller));
    }

    std::string party_in_path(const JSONRequest& request) const {
        require_staff_or_own(request);
        return party_named(request, std::string(request.path_parameter("party")));
    }

    // The buyer or consignor with this name, spelled as in the lots, also if these are still open.
    std::optional<std::string> find_party(const Sale& sale, const std::string& name) const {
        std::string named = sale.ledger.spelling_of(name);
        if (sale.ledger.parties.contains(PartyId::of(named))) return named;
        const InvoiceContext::OpenLots open = invoice_context().open_lots(sale, named);
        if (!open.consigned.empty()) return open.consigned.front()->rule_state->rules.seller;
        if (!open.led.empty()) return open.led.front()->bids.back().bidder;
        return std::nullopt;
    }

    // Returns the party with this key (party_key.h). A number means an account, unless the caller
    // is staff and the ledger knows that number only as a free name.
    std::string party_named(const JSONRequest& request, const std::string& text) const {
        const Sale& sale = sale_in(request);
        const auto& parties = sale.ledger.parties;
        const std::string key = normalize_name(text);
        if (const auto name = name_behind_prefix(key)) {
            if (const auto found = find_party(sale, *name)) return *found;
        }
        const AccountNumber number = parse_id(key).value_or(account_named(key));
        const bool is_account =
            number != house_account && book().accounts().find(number) != nullptr;
        const bool means_name = parties.contains(PartyId::of(key)) && !parties.contains({number}) &&
                                is_active_staff(caller_of(request));
        if (is_account && !means_name) return name_of_account(number);
        if (const auto found = find_party(sale, key)) return *found;
        throw HTTPError(404, "the sale has no such buyer or consignor");
    }

    // The party itself, or its holder if a merge has moved its positions.
    std::string owner_of_positions(const Sale& sale, const std::string& named, Side side) const {
        const bool stays = sale.ledger.party(PartyId::of(named)).has_position(side);
        return stays ? named : book().accounts().holder_named(named);
    }

    // A bank transfer may carry the reference of a merged account, so a write is redirected to the
    // holder once the positions of the invoice or statement have moved there.
    std::string redirected(const JSONRequest& request, const std::string& named) const {
        if (is_read(request.method())) return named;
        const bool is_statement = request.path().find("/statements/") != std::string::npos;
        return owner_of_positions(sale_in(request), named,
                                  is_statement ? Side::consignor : Side::buyer);
    }

    std::string party_in(const JSONRequest& request) const {
        return redirected(request, party_in_path(request));
    }

    // An action on a line of a merged account keeps that account's number, so that the book can
    // follow the line (persons/moved_lines.h). A reduction with an id that this account never had
    // means the holder's line.
    template <OnLedger T>
    T with_owner_of_line(const JSONRequest& request, T action) const {
        const std::uint64_t* const line = named_line(action);
        if (line == nullptr) return action;
        const std::string named = party_in_path(request);
        const Party& party = sale_in(request).ledger.party(PartyId::of(named));
        if (request.method() == "DELETE" || *line <= party.last_free_line) action.party = named;
        return action;
    }

    // ---- Reading --------------------------------------------------------------------------------

    Response answer(const Paper& paper, SaleId id, const std::string& bidder,
                    std::uint64_t reader) const {
        const Sale* const sale = find_sale(id);
        if (sale == nullptr) return JSONResponse::error(404, no_sale_message);
        const PartyId party_id = PartyId::of(bidder);
        const Party blank{bidder};
        const bool is_known = sale->ledger.parties.contains(party_id);
        return object_response(200, [&](JSONObject& out) {
            paper.append(out.begin(paper.name), *sale,
                         is_known ? sale->ledger.party(party_id) : blank,
                         invoice_context(bidder, reader), Detail::all);
        });
    }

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

    // Sends the list in pieces. The book may change between two pieces.
    template <const Paper& Which>
    Response list(const JSONRequest& request) {
        require_staff_or_own(request);
        const Detail detail = request.query_number("lines", 1) == 0U ? Detail::sums : Detail::all;
        const Sale& listed = sale_in(request);
        ListPage page(request);
        for (const auto& [party_id, party] : listed.ledger.parties) {
            if (!page.needs_keys()) break;
            std::string key = list_key(party_id.account, party_id.name);
            if (page.contains(key) && Which.exists(listed, party)) page.offer(std::move(key));
        }
        const auto next = [this, detail, page, id = listed.id, sales = house_.ledgers().in_memory(),
                           last = PartyId(), is_first = true,
                           has_any = false](std::string& out) mutable {
            const Sale* const sale = sales.find(id);
            if (sale == nullptr) return Piece::lost;
            if (std::exchange(is_first, false)) {
                JSONMembers(out += '{').begin(Which.plural()) += '[';
            }
            const InvoiceContext context = invoice_context();
            const auto& parties = sale->ledger.parties;
            for (auto party = parties.upper_bound(last); party != parties.end(); ++party) {
                if (out.size() >= limits::response_piece_bytes) return Piece::more;
                last = party->first;
                if (!page.contains(list_key(last.account, last.name))) continue;
                if (!Which.exists(*sale, party->second)) continue;
                if (std::exchange(has_any, true)) out += ',';
                Which.append(out, *sale, party->second, context, detail);
            }
            out += "]}";
            return Piece::last;
        };
        return page.answer_in_pieces(house_.scheduler(), next);
    }

    Task<Response> list_own(JSONRequest request) {
        const CallingAccount caller = caller_of(request);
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

    Response read_gift_receipt(const JSONRequest& request) {
        const std::string named = party_in_path(request);
        const Sale& sale = sale_in(request);
        const PartyId id = PartyId::of(owner_of_positions(sale, named, Side::buyer));
        const Party& buyer = sale.ledger.party(id);
        // When a receipt is mailed, `mailed` is its number. In a notice from before format 22, it
        // is the number of an invoice instead.
        const std::uint64_t mailed = request.query_number("mailed", UINT64_MAX).value_or(0);
        return object_response(200, [&](JSONObject& out) {
            std::string& receipt = out.begin("gift_receipt");
            const InvoiceContext context = invoice_context("", origin_of_reader(request));
            if (append_gift_receipt(receipt, sale, id.account, mailed, context)) return;
            if (!buyer.has_invoice() || balance_of(sale, buyer) > 0) {
                throw HTTPError({409, "not_settled"}, "a gift receipt needs a paid invoice");
            }
            append_gift_summary(receipt, sale, buyer, context);
        });
    }

    // The list contains e-mail addresses, so auditors may not read it.
    Response list_givers(const JSONRequest& request) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
        return list<giver_paper>(request);
    }

    Response read_report(const JSONRequest& request) {
        require_staff_or_own(request);
        ListPage page(request);
        return page.answer(written_object([&](JSONObject& out) {
            append_report(out.begin("report"), sale_in(request), invoice_context(), page,
                          request.query_number("lots", 1) == 1U ? Detail::all : Detail::sums);
        }));
    }

    Response list_payments(const JSONRequest& request) {
        require_staff_or_own(request);
        return list_of_payments(request, sale_in(request), invoice_context());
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

    // The response to a repeated request shows the current state of the invoice or statement.
    Response answer_to_write(const Paper& paper, SaleId id, const std::string& bidder,
                             const Outcome& outcome, std::uint64_t reader = 0) const {
        if (outcome.code == OutcomeCode::changed) {
            return JSONResponse::error(412, std::string("the ") + paper.name +
                                                " has changed since it was read: read it again");
        }
        if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
        Response response = answer(paper, id, bidder, reader);
        response.headers.set("Gavel-Index", std::to_string(outcome.index));
        return response;
    }

    void submit(const JSONRequest& request, const Paper& paper, const OnLedger auto& action,
                const Responder& respond) {
        const auto render = [this, &paper, id = action.sale_id, bidder = action.party,
                             reader = origin_of_reader(request)](const Outcome& outcome) {
            return answer_to_write(paper, id, bidder, outcome, reader);
        };
        submitter_.submit(request, with_owner_of_line(request, action), render, respond);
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

    // Submits an action that prices or sends a parcel, together with the key of its address.
    template <class Step>
    Task<Response> submit_with_address(JSONRequest request, Step step) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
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
        } else if (const auto named = fields.find("kind"); named && named->text() != "charge") {
            throw invalid_field("kind", "kind must be charge on a statement");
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
        if (kind == LineKind::shipping && is_active_staff(caller_of(request)) &&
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

    template <const Paper& Which, bool Replaces, bool OfReceipts = false>
    void issue(const JSONRequest& request, const Responder& respond) {
        const std::string party = party_in(request);
        if (book().accounts().is_merged(account_named(party))) {
            throw HTTPError({409, "account_merged"}, merged_account_message);
        }
        submit(request, Which,
               IssueInvoices{sale_in(request).id, party, Which.side, Replaces, OfReceipts},
               respond);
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
        if (last > limits::max_skipped_invoice_number) {
            throw invalid_field("last", "last must be a whole number from 0 to " +
                                            std::to_string(limits::max_skipped_invoice_number));
        }
        const Render render = render_accepted([this](const Outcome&) { return numbers(); });
        submitter_.submit(request, SkipInvoiceNumbers{last}, render, respond);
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
        payment.reduces =
            read_refunded_line(fields, house_.rules_version() >= Command::rules_of_0_8);
        if (payment.reduces.names_line()) {
            if (payment.units > 0)
                throw invalid_field(fields.find("line") ? "line" : "auction_id",
                                    "line and auction_id are allowed only for a refund");
            payment.reduces_price = read_reduce_price(fields, payment.reduces);
        }
        read_provider_fields(fields, sale_in(request).details.currency, payment);
        const bool lacks_decision =
            IsPayout ? payment.units > 0 && !payment.is_advance
                     : payment.units < 0 && is_refund_undecided(fields, payment.reduces);
        payment.is_undecided = lacks_decision && house_.rules_version() >= Command::rules_of_0_8;
        payment.is_live = IsPayout && payment.is_undecided &&
                          cards_.courier().modes().in(sale_in(request)) == CardMode::live;
        read_received_day(fields, time_zone_of(sale_in(request)), house_.host().wall_clock_us(),
                          payment);
        // find_buyer() checks the caller's rights before it looks up the name. Otherwise a guest
        // could learn from the status code whether that person exists.
        const auto find_buyer = [&](const std::string& text) {
            require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
            // In JSON, the text "42" is a free name, as in the `bidder` of an invoice.
            const auto exact = find_party(sale_in(request), normalize_name(text));
            const bool is_name = exact && account_named(*exact) == 0;
            return is_name ? *exact : redirected(request, party_named(request, text));
        };
        read_joint_parts(fields, find_buyer, payment);
        read_hand_over(fields, payment);
        submit_payment(request, IsPayout ? statement_paper : invoice_paper, payment, respond);
    }

    // The response has the invoice or statement on which the entry stands.
    void undo_act(const JSONRequest& request, const Responder& respond) {
        require(AccessMode::accounts, Right::desk, caller_of(request), Relation::nobody);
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
        if (!request.object().contains("commission"))
            throw invalid_field("commission", "commission is required");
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

    // ---- Cards ----------------------------------------------------------------------------------

    Task<Response> checkout(const JSONRequest& request) {
        const std::string party = party_in(request);
        return cards_.checkout(request, sale_in(request).id, party);
    }

    Task<Response> check_cards(JSONRequest request) {
        const std::string party = party_in(request);
        const SaleId id = sale_in(request).id;
        const bool with_list = is_active_staff(caller_of(request));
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

    AuctionHouse& house_;
    Submitter& submitter_;
    Attachments& attachments_;
    People& people_;
    CardRequests cards_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> invoices_handler(Submitter& submitter, Attachments& attachments,
                                                     People& people, CardCourier& courier) {
    return std::make_unique<InvoicesHandler>(submitter, attachments, people, courier);
}

}  // namespace gavel::auction
