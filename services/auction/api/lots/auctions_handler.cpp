#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/lots/auction_list.h"
#include "services/auction/api/lots/filtered_list.h"
#include "services/auction/api/lots/settlements.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/sale_input.h"
#include "services/auction/rules/broken_rule.h"
#include "services/contract/api/request_check.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// Creates, reads, edits and ends auctions.
class AuctionsHandler : public SubjectHandler {
  public:
    explicit AuctionsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/auctions", internal(AnsweredBy::leader), &AuctionsHandler::create_auction);
        route("GET", "/auctions", internal(AnsweredBy::any_node), &AuctionsHandler::list_auctions);
        route("GET", "/auctions/<auction_id>", internal(AnsweredBy::any_node),
              &AuctionsHandler::get_auction);
        route("PATCH", "/auctions/<auction_id>", internal(AnsweredBy::leader),
              &AuctionsHandler::edit_auction);
        route("POST", "/auctions/<auction_id>/close", internal(AnsweredBy::leader),
              &AuctionsHandler::end_auction<CloseAuction>);
        route("POST", "/auctions/<auction_id>/cancel", internal(AnsweredBy::leader),
              &AuctionsHandler::end_auction<CancelAuction>);
        route("POST", "/auctions/extend", internal(AnsweredBy::leader),
              &AuctionsHandler::extend_auctions);
    }

  private:
    void create_auction(const JSONRequest& request, const Responder& respond) {
        const SaleId sale_id = sale_of_create(request.object());
        if (sale_id != 0 && house_.not_caught_up() != SubmitError::none) {
            return respond(answer_for(house_.not_caught_up()));
        }
        const Sale* const sale = house_.live().book().sales().find(sale_id);
        if (sale_id != 0 && sale == nullptr) throw HTTPError(404, no_sale_message);
        NewAuction lot = sale == nullptr ? read_new_auction(request, request.object())
                                         : NewAuction{read_new_lot(request.object(), *sale), {}};
        api::with_warnings(std::move(lot.ignored), respond, [&](const Responder& warning) {
            submitter_.submit(request, std::move(lot.create),
                              submitter_.render_own_auction(request, 201), warning);
        });
    }

    CallingAccount reader_of(const JSONRequest& request) const {
        return find_reader(request.caller(), book().accounts(), house_.clock().now_us());
    }

    Task<Response> list_auctions(const JSONRequest& request) {
        AuctionListQuery query = AuctionListQuery::read(request);
        ListReader reader{request.caller(), reader_of(request), submitter_.mode()};
        if (query.has_filters())
            return filtered_list_response(&house_, std::move(query), std::move(reader));
        return auction_list_response(&house_, std::move(query), std::move(reader));
    }

    Response get_auction(const JSONRequest& request) {
        const bool lean = read_without_bids(request);
        const auto document = house_.live().document(auction_id_of(request));
        if (document == nullptr) throw HTTPError(404, "auction not found");
        const Auction& lot = *house_.live().find(document->id());
        Response response = auction_answer(
            house_.scheduler(), document, document->current(), lean,
            reference_for(request.caller(), reader_of(request), lot, book().accounts()));
        response.headers.set("Gavel-Index", std::to_string(house_.live().book().last_index()));
        response.headers.set(changed_header, std::to_string(lot.changed_index));
        return response;
    }

    void edit_auction(const JSONRequest& request, const Responder& respond) {
        const AuctionId id = auction_id_of(request);
        EditAuction edit = read_edit(request.object());
        edit.auction_id = id;
        if (edit.kind) {
            const SubmitError missing = house_.not_caught_up();
            if (missing != SubmitError::none) return respond(answer_for(missing));
            const AuctionBook& book = house_.live().book();
            const Auction* const lot = book.find(id);
            const Sale* const sale = lot == nullptr ? nullptr : book.sales().find(lot->sale_id());
            if (sale != nullptr) edit.kind = kind_in_sale(edit.kind->is_live, *sale);
        }
        Render render = naming_broken_rule(submitter_.render_own_auction(request, 200), edit);
        submitter_.submit(request, std::move(edit), std::move(render), respond);
    }

    // Makes the refusal `breaks_rules` say which rule the edit breaks, as that of a create does.
    Render naming_broken_rule(Render render, EditAuction edit) const {
        return [this, render = std::move(render), edit = std::move(edit)](const Outcome& outcome) {
            const Auction* const lot = house_.live().book().find(edit.auction_id);
            if (outcome.code != OutcomeCode::breaks_rules || lot == nullptr) return render(outcome);
            const bool has_end =
                lot->place || edit.closes_at_us.value_or(lot->closing_time_us) != 0;
            const BrokenRule broken =
                broken_rule(rules_after(edit, lot->rules_or_plain()),
                            edit.starting_bid.value_or(lot->starting_bid), has_end);
            if (broken.text.empty()) return render(outcome);
            Response response = JSONResponse::error(
                invalid_field(broken.field, broken.text, {400, "breaks_rules"}));
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
    }

    template <class T>
    void end_auction(const JSONRequest& request, const Responder& respond) {
        submitter_.submit(request, T{auction_id_of(request)},
                          submitter_.render_own_auction(request, 200), respond);
    }

    void extend_auctions(const JSONRequest& request, const Responder& respond) {
        const std::int64_t seconds = Fields(request.object()).at("seconds").whole_number();
        submitter_.submit(request, ExtendAuctions{seconds}, render_count("extended"), respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> auctions_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<AuctionsHandler>(parts);
}

}  // namespace gavel::auction
