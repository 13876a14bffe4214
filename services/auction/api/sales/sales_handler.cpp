#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "common/zones/time_zone.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/guests/sale_bidders.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/sales/presentation_json.h"
#include "services/auction/api/sales/sale_fields.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/decisions/restores.h"
#include "services/auction/book/decisions/schedules.h"
#include "services/auction/book/format/sale_fields.h"
#include "services/contract/fields.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

void check_time_zone(const std::string& zone) {
    if (zone.empty() || is_time_zone(zone)) return;
    throw invalid_field("time_zone", "time_zone must be null, or a time zone, like Europe/Berlin");
}

SaleId sale_id_of(const JSONRequest& request) {
    if (const auto id = parse_id(request.path_parameter("sale_id"))) return *id;
    throw HTTPError(404, no_sale_message);
}

// Sales, and the acceptance of their terms.
class SalesHandler : public SubjectHandler {
  public:
    explicit SalesHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/sales", internal(AnsweredBy::leader), &SalesHandler::create_sale);
        route("GET", "/sales", internal(AnsweredBy::any_node), &SalesHandler::list_sales);
        route("GET", "/sales/<sale_id>", internal(AnsweredBy::any_node), &SalesHandler::get_sale);
        route("PATCH", "/sales/<sale_id>", internal(AnsweredBy::leader), &SalesHandler::edit_sale);
        route("DELETE", "/sales/<sale_id>", internal(AnsweredBy::leader),
              &SalesHandler::discard_sale);
        route("PUT", "/sales/<sale_id>/screen", internal(AnsweredBy::leader),
              &SalesHandler::choose_screen);
        route("POST", "/sales/<sale_id>/open", internal(AnsweredBy::leader),
              &SalesHandler::steer_sale<SaleStep::open>);
        route("POST", "/sales/<sale_id>/pause", internal(AnsweredBy::leader),
              &SalesHandler::steer_sale<SaleStep::pause>);
        route("POST", "/sales/<sale_id>/resume", internal(AnsweredBy::leader),
              &SalesHandler::steer_sale<SaleStep::resume>);
        route("POST", "/sales/<sale_id>/close", internal(AnsweredBy::leader),
              &SalesHandler::steer_sale<SaleStep::close>);
        route("POST", "/sales/<sale_id>/end_timed_lots", internal(AnsweredBy::leader),
              &SalesHandler::end_timed_lots);
        route("DELETE", "/sales/<sale_id>/lots/<auction_id>", internal(AnsweredBy::leader),
              &SalesHandler::remove_lot);
        route("POST", "/sales/<sale_id>/terms/accept", internal(AnsweredBy::leader),
              &SalesHandler::accept_terms);
    }

  private:
    const SaleTable& sales() const { return book().sales(); }
    SaleView view_of(SaleExtent extent, bool is_for_staff) const {
        return {book(), extent, is_for_staff, courier_.modes(),
                book().public_clock().at(house_.clock().now_us())};
    }

    void create_sale(const JSONRequest& request, const Responder& respond) {
        CreateSale create = read_new_sale(request.object());
        check_time_zone(create.details.time_zone);
        submitter_.submit(request, std::move(create), render_sale(request, 201), respond);
    }

    CallingAccount reader_of(const JSONRequest& request) const {
        return find_reader(request.caller(), book().accounts(), house_.clock().now_us());
    }
    bool is_by_staff(const JSONRequest& request) const {
        return is_active_staff(reader_of(request));
    }

    // The holder is on the guest list, or has bid, ordered or consigned in the sale.
    bool takes_part(const Sale& sale, AccountNumber holder) {
        const AccountTable& accounts = book().accounts();
        for (const AccountNumber number : accounts.numbers_of(holder)) {
            const Party& party = sale.ledger.party({number});
            if (sale.guests.find(number) != nullptr || party.has_invoice() ||
                party.has_statement() || accounts.commitments(number).in(sale.id) > 0 ||
                std::ranges::count(sale.archived_ledger.accounts, number) > 0) {
                return true;
            }
        }
        const Person person = accounts.person(holder);
        const auto is_own = [&](const Sale::Lot& place) {
            const Auction* const lot = book().find(place.id);
            return lot != nullptr && person.is(lot->rules_or_plain().seller);
        };
        return bidders_.is_public(book(), sale, holder) || std::ranges::any_of(sale.lots, is_own);
    }

    Response list_sales(const JSONRequest& request) {
        const CallingAccount reader = reader_of(request);
        const SaleView view = view_of(SaleExtent::in_list, is_active_staff(reader));
        ListPage page(request);
        std::vector<const Sale*> all;
        for (const auto& [id, sale] : sales().all()) {
            if (sale.details.is_listed || view.is_for_staff ||
                (reader.role && takes_part(sale, reader.number))) {
                all.push_back(&sale);
            }
        }
        const auto key_of = [](const Sale* sale) { return list_key(sale->id); };
        const std::vector<const Sale*> selected = page.select(std::move(all), key_of);
        return page.answer(written_object([&](JSONObject& out) {
            {
                JSONList list = out.list("sales");
                for (const Sale* const sale : selected) append_sale(list.next(), *sale, view);
            }
            if (waits_for_operator(book())) out.flag("restore_waiting", true);
            out.flag("has_lots_without_sale", book().has_lots_without_sale());
        }));
    }

    // A ledger that was archived before format 35 must be read for `raised`. If that fails, the
    // response only lacks this member.
    Task<Response> get_sale(JSONRequest request) {
        const bool wants_ids = request.query_number("lot_ids", 1).value_or(0) == 1;
        const SaleId id = sale_id_of(request);
        const Sale* const sale = sales().find(id);
        if (sale != nullptr && sale->has_archived_ledger() && !sale->archived_ledger.raised) {
            co_await read_sale(house_, id);
        }
        co_return sale_answer(id, 200, is_by_staff(request),
                              wants_ids ? SaleExtent::with_lot_ids : SaleExtent::whole);
    }

    void choose_screen(const JSONRequest& request, const Responder& respond) {
        submitter_.submit(
            request,
            EditSale{.sale_id = sale_id_of(request), .screen = read_screen(request.object())},
            render_sale(request, 200), respond);
    }

    void edit_sale(const JSONRequest& request, const Responder& respond) {
        const SaleId id = sale_id_of(request);
        if (const SubmitError missing = house_.not_caught_up(); missing != SubmitError::none) {
            return respond(answer_for(missing));
        }
        EditSale edit = read_sale_edit(request.object(), book().sales().find(id));
        edit.sale_id = id;
        check_time_zone(edit.time_zone.value_or(""));
        const auto wanted = [edit](const Sale& sale) { return sale_after(edit, sale.details); };
        submitter_.submit(request, std::move(edit),
                          naming_early_lots(render_sale(request, 200), wanted), respond);
    }

    template <SaleStep Step>
    void steer_sale(const JSONRequest& request, const Responder& respond) {
        const SteerSale steer{sale_id_of(request), Step};
        submitter_.submit(request, steer, naming_early_lots(render_sale(request, 200), opened_now),
                          respond);
    }

    // The addresses of a rehearsal are erased first, so that a repeated request finishes the work.
    Task<Response> discard_sale(JSONRequest request) {
        const SteerSale discard{sale_id_of(request), SaleStep::discard};
        const Sale* const sale = sales().find(discard.sale_id);
        if (sale != nullptr && sale->details.is_rehearsal) {
            const CallingAccount caller = reader_of(request);
            if (is_active_staff(caller) && caller.role == Role::manager) {
                co_await erase_addresses(discard.sale_id, bidders_and_consignors(*sale));
            }
        }
        co_return co_await submitter_.submit(request, discard, render_sale(request, 204));
    }

    std::set<AccountNumber> bidders_and_consignors(const Sale& sale) {
        std::set<AccountNumber> holders = bidders_.all(book(), sale);
        for (const auto& [id, party] : sale.ledger.parties) {
            if (id.account != house_account)
                holders.insert(book().accounts().holder_of(id.account));
        }
        return holders;
    }

    Task<> erase_addresses(SaleId rehearsal, std::set<AccountNumber> holders) {
        for (const AccountNumber holder : holders) {
            const nlohmann::json person = people_.of(holder);
            if (without_rehearsal(person, rehearsal) == person) continue;
            People::Change change;
            change.edits[holder] = [rehearsal](nlohmann::json before) {
                return without_rehearsal(std::move(before), rehearsal);
            };
            co_await people_.change(std::move(change));
            // No command can be appended while the log is applied.
            co_await next_turn(house_.scheduler());
        }
    }

    void end_timed_lots(const JSONRequest& request, const Responder& respond) {
        const SteerSale steer{
            .sale_id = sale_id_of(request), .step = SaleStep::close, .is_of_timed_lots = true};
        submitter_.submit(request, steer, render_sale(request, 200), respond);
    }

    void remove_lot(const JSONRequest& request, const Responder& respond) {
        const AuctionId lot = auction_id_of(request);
        if (lot == 0) throw HTTPError(404, "auction not found");  // 0 would discard the sale
        const SteerSale steer{
            .sale_id = sale_id_of(request), .step = SaleStep::discard, .removed_lot = lot};
        submitter_.submit(request, steer, render_sale(request, 200), respond);
    }

    // If the request omits `terms`, the bidder accepts the sale's current terms.
    void accept_terms(const JSONRequest& request, const Responder& respond) {
        const SaleId id = sale_id_of(request);
        const Fields fields(request.object());
        const SubmitError missing = house_.not_caught_up();
        if (missing != SubmitError::none) return respond(answer_for(missing));
        const Sale* const sale = sales().find(id);
        std::string terms = sale == nullptr ? "" : sale->details.terms;
        if (const auto shown = fields.find("terms")) terms = shown->text();
        submitter_.submit(
            request,
            AcceptTerms{id, read_bidder(request.object(), request.caller()), sha256_of({terms})},
            render_sale(request, 200), respond);
    }

    // The response to a repeated request shows the current state of the sale.
    Render render_sale(const JSONRequest& request, int status) const {
        return [this, status, is_for_staff = is_by_staff(request)](const Outcome& outcome) {
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            Response response =
                status == 204 ? no_content() : sale_answer(outcome.sale_id, status, is_for_staff);
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            if (response.status == 201) {
                response.headers.set("Location", "/sales/" + std::to_string(outcome.sale_id));
            }
            return response;
        };
    }

    // Puts the numbers of the lots into the refusal `lots_end_too_early`. `wanted` returns the
    // details that the request would have given the sale.
    Render naming_early_lots(Render render, std::function<SaleDetails(const Sale&)> wanted) const {
        return
            [this, render = std::move(render), wanted = std::move(wanted)](const Outcome& outcome) {
                constexpr std::size_t most_named = 20;
                Response response = render(outcome);
                const Sale* const sale = sales().find(outcome.sale_id);
                if (outcome.code != OutcomeCode::lots_end_too_early || sale == nullptr)
                    return response;
                const auto lots = lots_ending_too_early(book(), *sale, wanted(*sale));
                std::string text;
                for (std::size_t i = 0; i < std::min(lots.size(), most_named); ++i) {
                    text += (i == 0 ? ": lot " : ", ") + lots[i]->place->lot_number;
                }
                if (lots.size() > most_named) {
                    text += " and " + std::to_string(lots.size() - most_named) + " more";
                }
                nlohmann::json body = parse_json(response.body);
                body["error"] = std::string(refusal_text(outcome)) + text;
                response.body = json_text(body);
                return response;
            };
    }

    Response sale_answer(SaleId id, int status, bool is_for_staff,
                         SaleExtent extent = SaleExtent::whole) const {
        const Sale* const sale = sales().find(id);
        if (sale == nullptr) return JSONResponse::error(404, no_sale_message);
        SaleView view = view_of(extent, is_for_staff);
        view.with_ledger = house_.ledgers().in_memory().find(id);
        return object_response(
            status, [&](JSONObject& out) { append_sale(out.begin("sale"), *sale, view); });
    }

    SaleBidders bidders_;
};

}  // namespace

std::unique_ptr<SubjectHandler> sales_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<SalesHandler>(parts);
}

}  // namespace gavel::auction
