#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/lots/auction_list.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/decisions/reserve_warning.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// The secret reserves of lots, and whether a price is below one.
class ReservesHandler : public SubjectHandler {
  public:
    explicit ReservesHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/auctions/<auction_id>/reserve", internal(AnsweredBy::any_node),
              &ReservesHandler::get_reserve);
        route("GET", "/auctions/<auction_id>/reserve_warning", internal(AnsweredBy::any_node),
              &ReservesHandler::get_warning);
        route("GET", "/reserves", internal(AnsweredBy::any_node), &ReservesHandler::list_reserves);
    }

  private:
    struct Reserve {
        std::string seller;
        Money amount;
    };
    using Reserves = std::map<AuctionId, Reserve>;

    const Auction& lot_of(const JSONRequest& request) const {
        const Auction* const lot = house_.live().find(auction_id_of(request));
        if (lot == nullptr) throw HTTPError(404, "auction not found");
        return *lot;
    }

    // Only operators and the lot's consignor may read the reserve.
    Response get_reserve(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        const bool has_token = !request.caller().name.empty();
        if (!has_token) require(AccessMode::accounts, Right::close, caller, Relation::self);
        const Auction& lot = lot_of(request);
        if (!is_seller_or_operator(request.caller(), caller, lot, book().accounts())) {
            if (has_token) throw token_refusal(request.caller());
            require(AccessMode::accounts, Right::close, caller, Relation::other);
        }
        const AuctionRules& rules = lot.rules_or_plain();
        return object_response(200, [&rules](JSONObject& out) {
            rules.reserve ? out.money("reserve", *rules.reserve) : out.null("reserve");
        });
    }

    Response get_warning(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        const Auction& lot = lot_of(request);
        const nlohmann::json price = try_parse_json(request.query("price").value_or(""));
        const ReserveWarning warning =
            reserve_warning(lot, Field{price, "price"}.money(), caller.role != Role::manager);
        if (warning == ReserveWarning::none) return JSONResponse(200, {{"warning", nullptr}});
        if (warning == ReserveWarning::may_be_below) {
            return JSONResponse(200, {{"warning", "may_be_below_reserve"}});
        }
        return object_response(200, [&lot](JSONObject& out) {
            out.text("warning", "below_reserve");
            out.money("reserve", agreed_reserve(lot).value());
        });
    }

    // Lists the reserves that the caller may read: those of the lots of the requested sale or,
    // without a sale, those of the unfinished lots that belong to no sale.
    Task<Response> list_reserves(JSONRequest request) {
        const CallingAccount caller = caller_of(request);
        require(AccessMode::accounts, Right::close, caller, Relation::self);
        const SaleId sale_id = read_sale_query(request).value_or(0);
        const Sale* const sale = book().sales().find(sale_id);
        if (sale_id != 0 && sale == nullptr) throw HTTPError(404, no_sale_message);
        const ListPage page(request);
        const auto found = std::make_shared<Reserves>();
        const auto note = [found](const Auction& lot) {
            const AuctionRules& rules = lot.rules_or_plain();
            if (rules.reserve) (*found)[lot.id] = {rules.seller, *rules.reserve};
        };
        for (const auto& lot : book().auctions()) {
            if (lot->sale_id() == sale_id && (sale_id != 0 || !is_over(lot->status))) note(*lot);
        }
        if (sale == nullptr) co_return readable(*found, caller, page);
        std::vector<AuctionId> archived = archived_lots(book(), *sale);
        std::erase_if(archived, [&page](AuctionId id) { return !page.contains(list_key(id)); });
        const bool is_complete = co_await visit_archived_lots(house_, std::move(archived), note);
        if (!is_complete) co_return archive_unavailable();
        co_return readable(*found, caller, page);
    }

    Response readable(const Reserves& all, const CallingAccount& caller, ListPage page) const {
        const std::string own = caller.name();
        std::vector<AuctionId> ids;
        for (const auto& [id, reserve] : all) {
            if (caller.role == Role::manager ||
                book().accounts().is_one_person(reserve.seller, own)) {
                ids.push_back(id);
            }
        }
        ids = page.select(std::move(ids), [](AuctionId one) { return list_key(one); });
        return page.answer(written_object([&](JSONObject& out) {
            JSONObject reserves = out.object("reserves");
            for (const AuctionId id : ids) reserves.money(std::to_string(id), all.at(id).amount);
        }));
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> reserves_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<ReservesHandler>(parts);
}

}  // namespace gavel::auction
