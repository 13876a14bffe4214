#include "services/auction/api/invoices/invoice_routes.h"

#include <utility>

#include "common/base/json.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/invoices/party_key.h"
#include "services/auction/api/object_response.h"
#include "services/contract/input.h"
#include "services/contract/list_page.h"
#include "services/contract/names.h"
#include "services/contract/person.h"

namespace gavel::auction {

void InvoiceRoutes::read_ledger_before_routes() {
    router().decorate_all(
        [this](const JSONRequest& request, const Responder& respond, const Router::Route& next) {
            request_tasks().answer(request, respond, [this, &next](const JSONRequest& admitted) {
                return answer_with_ledger(admitted, &next);
            });
        });
}

Task<Response> InvoiceRoutes::answer_with_ledger(JSONRequest request,
                                                 const Router::Route* next) const {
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

InvoiceContext InvoiceRoutes::invoice_context(std::string only, std::uint64_t reader) const {
    const auto person_of = [this, reader](AccountNumber account) {
        nlohmann::json person = people_.of(account);
        if (reader == 0) return person;
        const AccountNumber holder = book().accounts().holder_of(account);
        const SavedCard* const card = book().accounts().cards().find(holder);
        if (card != nullptr && card->is_hidden_from(reader)) person.erase("cards");
        return with_addresses_of_origin(std::move(person), people_.of(holder), reader);
    };
    return {book(), person_of, std::move(only), courier_.modes()};
}

std::uint64_t InvoiceRoutes::origin_of_reader(const JSONRequest& request) const {
    if (!request.caller().is_house) return account_of(request).origin;
    return request.query_number("origin", UINT64_MAX).value_or(0);
}

const Sale* InvoiceRoutes::find_sale(SaleId id) const {
    return house_.ledgers().in_memory().find(id);
}

const Sale& InvoiceRoutes::sale_in(const JSONRequest& request) const {
    const Sale* const sale = find_sale(parse_id(request.path_parameter("sale_id")).value_or(0));
    if (sale == nullptr) throw HTTPError(404, no_sale_message);
    return *sale;
}

CallingAccount InvoiceRoutes::account_of(const JSONRequest& request) const {
    CallingAccount caller = caller_of(request);
    if (!caller.role) throw unauthorized(account_needed_message);
    return caller;
}

void InvoiceRoutes::require_staff_or_own(const JSONRequest& request) const {
    const CallingAccount caller = account_of(request);
    if (is_active_staff(caller)) return;
    const auto number = parse_account(request.path_parameter("party"));
    if (number && book().accounts().person(caller.number).is(*number)) return;
    throw HTTPError(403, "invoices are private to their account and the staff",
                    account_headers(caller));
}

std::string InvoiceRoutes::party_in_path(const JSONRequest& request) const {
    require_staff_or_own(request);
    return party_named(request, std::string(request.path_parameter("party")));
}

std::optional<std::string> InvoiceRoutes::find_party(const Sale& sale,
                                                     const std::string& name) const {
    std::string named = sale.ledger.spelling_of(name);
    if (sale.ledger.parties.contains(PartyId::of(named))) return named;
    const InvoiceContext::OpenLots open = invoice_context().open_lots(sale, named);
    if (!open.consigned.empty()) return open.consigned.front()->rule_state->rules.seller;
    if (!open.led.empty()) return open.led.front()->bids.back().bidder;
    return std::nullopt;
}

std::string InvoiceRoutes::party_named(const JSONRequest& request, const std::string& text) const {
    const Sale& sale = sale_in(request);
    const auto& parties = sale.ledger.parties;
    const std::string key = normalize_name(text);
    if (const auto name = name_behind_prefix(key)) {
        if (const auto found = find_party(sale, *name)) return *found;
    }
    const AccountNumber number = parse_id(key).value_or(account_named(key));
    const bool is_account = number != house_account && book().accounts().find(number) != nullptr;
    const bool means_name = parties.contains(PartyId::of(key)) && !parties.contains({number}) &&
                            is_active_staff(account_of(request));
    if (is_account && !means_name) return name_of_account(number);
    if (const auto found = find_party(sale, key)) return *found;
    throw HTTPError(404, "the sale has no such buyer or consignor");
}

std::string InvoiceRoutes::owner_of_positions(const Sale& sale, const std::string& named,
                                              Side side) const {
    const bool stays = sale.ledger.party(PartyId::of(named)).has_position(side);
    return stays ? named : book().accounts().holder_named(named);
}

std::string InvoiceRoutes::redirected(const JSONRequest& request, const std::string& named) const {
    if (is_read(request.method())) return named;
    const bool is_statement = request.path().find("/statements/") != std::string::npos;
    return owner_of_positions(sale_in(request), named,
                              is_statement ? Side::consignor : Side::buyer);
}

std::string InvoiceRoutes::party_in(const JSONRequest& request) const {
    return redirected(request, party_in_path(request));
}

Response InvoiceRoutes::answer(const Paper& paper, SaleId id, const std::string& bidder,
                               std::uint64_t reader) const {
    const Sale* const sale = find_sale(id);
    if (sale == nullptr) return JSONResponse::error(404, no_sale_message);
    const PartyId party_id = PartyId::of(bidder);
    const Party blank{bidder};
    const bool is_known = sale->ledger.parties.contains(party_id);
    return object_response(200, [&](JSONObject& out) {
        paper.append(out.begin(paper.name), *sale, is_known ? sale->ledger.party(party_id) : blank,
                     invoice_context(bidder, reader), Detail::all);
    });
}

Response InvoiceRoutes::answer_to_write(const Paper& paper, SaleId id, const std::string& bidder,
                                        const Outcome& outcome, std::uint64_t reader) const {
    if (outcome.code == OutcomeCode::changed) {
        return JSONResponse::error(412, std::string("the ") + paper.name +
                                            " has changed since it was read: read it again");
    }
    if (outcome.code != OutcomeCode::accepted) return answer_for(outcome, nullptr, 200, true);
    Response response = answer(paper, id, bidder, reader);
    response.headers.set("Gavel-Index", std::to_string(outcome.index));
    return response;
}

Response InvoiceRoutes::list_papers(const JSONRequest& request, const Paper& paper) const {
    require_staff_or_own(request);
    const Detail detail = request.query_number("lines", 1) == 0U ? Detail::sums : Detail::all;
    const Sale& listed = sale_in(request);
    ListPage page(request);
    for (const auto& [party_id, party] : listed.ledger.parties) {
        if (!page.needs_keys()) break;
        std::string key = list_key(party_id.account, party_id.name);
        if (page.contains(key) && paper.exists(listed, party)) page.offer(std::move(key));
    }
    const auto next = [this, &paper, detail, page, id = listed.id,
                       sales = house_.ledgers().in_memory(), last = PartyId(), is_first = true,
                       has_any = false](std::string& out) mutable {
        const Sale* const sale = sales.find(id);
        if (sale == nullptr) return Piece::lost;
        if (std::exchange(is_first, false)) {
            JSONMembers(out += '{').begin(paper.plural()) += '[';
        }
        const InvoiceContext context = invoice_context();
        const auto& parties = sale->ledger.parties;
        for (auto party = parties.upper_bound(last); party != parties.end(); ++party) {
            if (out.size() >= limits::response_piece_bytes) return Piece::more;
            last = party->first;
            if (!page.contains(list_key(last.account, last.name))) continue;
            if (!paper.exists(*sale, party->second)) continue;
            if (std::exchange(has_any, true)) out += ',';
            paper.append(out, *sale, party->second, context, detail);
        }
        out += "]}";
        return Piece::last;
    };
    return page.answer_in_pieces(house_.scheduler(), next);
}

void InvoiceRoutes::issue_for_party(const JSONRequest& request, const Paper& paper, bool replaces,
                                    bool of_receipts, const Responder& respond) {
    const std::string party = party_in(request);
    if (book().accounts().is_merged(account_named(party))) {
        throw HTTPError({409, "account_merged"}, merged_account_message);
    }
    submit(request, paper,
           IssueInvoices{sale_in(request).id, party, paper.side, replaces, of_receipts}, respond);
}

}  // namespace gavel::auction
