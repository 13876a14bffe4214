#include <algorithm>
#include <functional>
#include <utility>

#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/card_requests.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/items/item_json.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/billing/orders/unpaid_tickets.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/lot_json/fees_json.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// The items of a sale, and their orders.
class ItemsHandler : public SubjectHandler {
  public:
    explicit ItemsHandler(const Parts& parts)
        : SubjectHandler(parts), cards_(submitter_, courier_) {
        const std::string all = "/sales/<sale_id>/items";
        const std::string one = all + "/<item_id>";
        route("GET", all, internal(AnsweredBy::any_node), &ItemsHandler::list_items);
        route("POST", all, internal(AnsweredBy::leader), &ItemsHandler::set_item<201>);
        route("GET", one, internal(AnsweredBy::any_node), &ItemsHandler::get_item);
        route("PATCH", one, internal(AnsweredBy::leader), &ItemsHandler::set_item<200>);
        route("DELETE", one, internal(AnsweredBy::leader), &ItemsHandler::remove_item);
        route("GET", one + "/orders", internal(AnsweredBy::any_node), &ItemsHandler::list_orders);
        route("POST", one + "/orders", internal(AnsweredBy::leader), &ItemsHandler::place_order);
        route("DELETE", one + "/orders/<order_id>", internal(AnsweredBy::leader),
              &ItemsHandler::void_order<false>);
        route("POST", one + "/orders/<order_id>/release", internal(AnsweredBy::leader),
              &ItemsHandler::void_order<true>);
        route("POST", "/sales/<sale_id>/purchases", internal(AnsweredBy::leader),
              &ItemsHandler::place_purchase);
        route("POST", "/sales/<sale_id>/tickets/release", internal(AnsweredBy::leader),
              &ItemsHandler::release_tickets);
    }

  private:
    // Adds the members of an accepted write's response.
    using Show = std::function<void(JSONMembers&, const Sale&, const Outcome&)>;
    // The same for a purchase, given its first order and its total with tax.
    using ShowPurchase = std::function<void(JSONMembers&, const Sale&, OrderId, Units)>;

    bool is_by_staff(const JSONRequest& request) const {
        return is_active_staff(
            find_reader(request.caller(), book().accounts(), house_.clock().now_us()));
    }
    static SaleId sale_named(const JSONRequest& request) {
        if (const auto id = parse_id(request.path_parameter("sale_id"))) return *id;
        throw HTTPError(404, no_sale_message);
    }
    // If the parameter is not a valid id, returns an id that no item or order has.
    static std::uint32_t id_named(const JSONRequest& request, const char* parameter) {
        const auto id = parse_number<std::uint32_t>(request.path_parameter(parameter)).value_or(0);
        return id == 0 ? UINT32_MAX : id;
    }
    const Sale& sale_in(const JSONRequest& request) const {
        const Sale* const sale = book().sales().find(sale_named(request));
        if (sale == nullptr) throw HTTPError(404, no_sale_message);
        return *sale;
    }
    ItemId item_in(const JSONRequest& request) const {
        const ItemId id = id_named(request, "item_id");
        if (sale_in(request).items.contains(id)) return id;
        throw HTTPError(404, std::string(refusal_text({.code = OutcomeCode::no_such_item})));
    }

    // ---- Reading --------------------------------------------------------------------------------

    Response list_items(const JSONRequest& request) {
        return object_response(200, [&](JSONObject& out) {
            append_items(out.begin("items"), sale_in(request), &book().accounts(),
                         is_by_staff(request));
        });
    }

    Response get_item(const JSONRequest& request) {
        return object_response(200, [&](JSONObject& out) {
            append_item(out.begin("item"), sale_in(request), item_in(request), &book().accounts(),
                        is_by_staff(request));
        });
    }

    Task<Response> list_orders(JSONRequest request) {
        const CallingAccount caller = caller_of(request);
        if (!is_active_staff(caller))
            require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        const SaleId id = sale_named(request);
        const ItemId item = item_in(request);
        const ListPage page(request);
        const LedgerRead read = co_await read_sale(house_, id);
        co_return orders_of(read.sales(), id, item, page);
    }

    Response orders_of(const SalesWithLedgers& sales, SaleId id, ItemId item, ListPage page) const {
        const auto is_listed = [item](const Order& order) {
            return order.item == item && !order.is_void;
        };
        if (const Sale* const sale = sales.find(id)) {
            const Ledger& ledger = sale->ledger;
            for (OrderId one = 1; one <= ledger.orders.size() && page.needs_keys(); ++one) {
                if (is_listed(ledger.order(one))) page.offer(list_key(one));
            }
        }
        const auto next = [=, last = OrderId{0}, has_any = false](std::string& out) mutable {
            const Sale* const sale = sales.find(id);
            if (sale == nullptr) return Piece::lost;
            if (last == 0) JSONMembers(out += '{').begin("orders") += '[';
            while (last < sale->ledger.orders.size()) {
                const Order& order = sale->ledger.order(++last);
                if (!is_listed(order) || !page.contains(list_key(last))) continue;
                if (std::exchange(has_any, true)) out += ',';
                append_order(out, *sale, last);
                if (out.size() >= limits::response_piece_bytes) return Piece::more;
            }
            out += "]}";
            return Piece::last;
        };
        return page.answer_in_pieces(house_.scheduler(), next);
    }

    // ---- Writing --------------------------------------------------------------------------------

    Task<Response> submit(const JSONRequest& request, Action action, int status, const Show& show) {
        const auto render = [=, this,
                             id = sale_named(request)](const Outcome& outcome) -> Response {
            if (outcome.code != OutcomeCode::accepted)
                return answer_for(outcome, nullptr, 200, true);
            const Sale* const sale = book().sales().find(id);
            if (sale == nullptr) return JSONResponse::error(404, no_sale_message);
            Response response = no_content();
            if (show) {
                response =
                    object_response(status, [&](JSONObject& out) { show(out, *sale, outcome); });
            }
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        };
        return submitter_.submit(request, std::move(action), render);
    }

    template <int Status>
    Task<Response> set_item(const JSONRequest& request) {
        constexpr bool is_new = Status == 201;
        SetItem change = read_item_fields(request.object());
        if (is_new && !change.name) throw invalid_field("name", "name is required");
        if (change == SetItem()) throw bad_request("give at least one field of the item");
        change.sale_id = sale_named(request);
        change.item = is_new ? 0 : id_named(request, "item_id");
        const auto show = [this](JSONMembers& members, const Sale& sale, const Outcome& outcome) {
            append_item(members.begin("item"), sale, outcome.affected, &book().accounts(), true);
        };
        return submit(request, std::move(change), Status, show);
    }

    Task<Response> remove_item(const JSONRequest& request) {
        return submit(request,
                      SetItem{.sale_id = sale_named(request),
                              .item = id_named(request, "item_id"),
                              .removes = true},
                      204, {});
    }

    Task<Response> place_order(const JSONRequest& request) {
        PlaceOrder wanted = read_order(request.object());
        wanted.item = id_named(request, "item_id");
        const auto show = [this, is_for_staff = is_by_staff(request)](
                              JSONMembers& members, const Sale& sale, OrderId id, Units) {
            append_order(members.begin("order"), sale, id);
            append_item(members.begin("item"), sale, sale.ledger.order(id).item, &book().accounts(),
                        is_for_staff);
        };
        return place(request, std::move(wanted), show);
    }

    Task<Response> place_purchase(const JSONRequest& request) {
        const auto show = [this, is_for_staff = is_by_staff(request)](
                              JSONMembers& members, const Sale& sale, OrderId first, Units total) {
            const auto ids = orders_of_purchase(sale.ledger, first);
            {
                JSONList orders = members.list("orders");
                for (const OrderId id : ids) append_order(orders.next(), sale, id);
            }
            {
                JSONList items = members.list("items");
                for (const OrderId id : ids) {
                    const ItemId item = sale.ledger.order(id).item;
                    if (!sale.items.contains(item)) continue;
                    append_item(items.next(), sale, item, &book().accounts(), is_for_staff);
                }
            }
            append_units(members.begin("total"), total, sale.details.currency);
        };
        return place(request, read_purchase(request.object()), show);
    }

    Task<Response> place(const JSONRequest& request, PlaceOrder wanted, const ShowPurchase& show) {
        wanted.sale_id = sale_named(request);
        const Fields fields(request.object());
        const bool pays_now = fields.is_set("pay_now");
        if (!pays_now && fields.find("return_to")) {
            throw invalid_field("return_to", "return_to needs pay_now: true");
        }
        if (pays_now && wanted.is_quiet) {
            throw invalid_field("notify",
                                "a payment by card is always confirmed: leave out notify");
        }
        wanted.keep_card = read_keep_card(fields, caller_of(request), pays_now);
        if (pays_now && !is_free(wanted)) return hold(request, std::move(wanted), show);
        wanted.keep_card.reset();  // without a payment there is no card
        const auto add_members = [this, show](JSONMembers& members, const Sale& sale,
                                              const Outcome& outcome) {
            if (sale.has_archived_ledger()) return;  // a retry, days after the first request
            show(members, sale, outcome.affected, total_of_purchase(sale, outcome.affected));
            const Order& order = sale.ledger.order(outcome.affected);
            if (!order.by.empty() && is_over_limit(account_named(order.bidder), sale.id)) {
                members.text("warning", "over_limit");
            }
        };
        return submit(request, std::move(wanted), 201, add_members);
    }

    bool is_free(const PlaceOrder& wanted) const {
        const Sale* const sale = book().sales().find(wanted.sale_id);
        return sale != nullptr &&
               std::ranges::all_of(wanted.lines(), [sale](const OrderLine& line) {
                   return sale->items.contains(line.item) &&
                          sale->items.at(line.item).details.is_free;
               });
    }

    // The response waits until Stripe has created the card page. A repeated request returns the
    // same orders and page.
    Task<Response> hold(const JSONRequest& request, PlaceOrder wanted, const ShowPurchase& show) {
        for (const OrderLine& line : wanted.lines()) {
            if (line.quantity <= limits::max_held_units) continue;
            throw invalid_field(
                request.object().contains("lines") ? "lines" : "quantity",
                "with pay_now, quantity must be at most " + std::to_string(limits::max_held_units));
        }
        if (!wanted.paddle.empty() || wanted.replaces != 0) {
            throw invalid_field(
                "pay_now", "pay_now is only for your own order: leave out paddle and replaces");
        }
        wanted.return_url = cards_.return_url(request);
        wanted.is_live = cards_.mode() == CardMode::live;
        const CallingAccount caller = caller_of(request);
        require_cards_in(cards_.courier(), book().sales().find(wanted.sale_id));
        if (wanted.keep_card) require_place_for_card(cards_.courier(), book(), caller.number);
        const auto find = [this, id = wanted.sale_id](const Outcome& outcome) -> const Checkout* {
            for (const auto& [key, page] : book().billing().cards().checkouts) {
                if (page.start.sale_id == id && page.order == outcome.affected) return &page;
            }
            return nullptr;
        };
        const auto add_members = [this, show](JSONMembers& members, const Checkout& page) {
            show(members, *book().sales().find(page.start.sale_id), page.order,
                 page.start.balance_units);
        };
        return cards_.open_page(request, wanted,
                                {wanted.sale_id, caller.name(), 201, find, add_members});
    }

    // The limit is compared at public prices, so that the desk learns nothing about secret
    // maximums. Public prices are never above the secret ones, so the cheaper secret sum is checked
    // first.
    bool is_over_limit(AccountNumber number, SaleId sale) const {
        if (number == 0) return false;
        const std::int64_t limit = limit_in(book().sales().find(sale), book().accounts(), number);
        return book().accounts().commitments(number).in(sale) > limit &&
               book().public_commitments({number}).front().in(sale) > limit;
    }

    template <bool OnlyIfHeld>
    Task<Response> void_order(const JSONRequest& request) {
        const ItemId item = id_named(request, "item_id");
        const auto show = [this, item, is_for_staff = is_by_staff(request)](
                              JSONMembers& members, const Sale& sale, const Outcome&) {
            append_item(members.begin("item"), sale, item, &book().accounts(), is_for_staff);
        };
        return submit(request,
                      VoidOrder{sale_named(request), "", item, id_named(request, "order_id"),
                                OnlyIfHeld, !OnlyIfHeld && asks_to_notify(request)},
                      200, show);
    }

    Task<Response> release_tickets(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        ReleaseTickets release = read_ticket_release(request.object());
        release.sale_id = sale_named(request);
        release.notifies = asks_to_notify(request);
        if (Fields(request.object()).is_set("preview"))
            return preview_release(release, caller.name());
        const auto show = [](JSONMembers& members, const Sale&, const Outcome& outcome) {
            members.number("seats", outcome.affected);
        };
        return submit(request, std::move(release), 200, show);
    }

    Task<Response> preview_release(ReleaseTickets release, std::string caller) {
        const LedgerRead read = co_await read_sale(house_, release.sale_id);
        const auto released = tickets_to_release(read.sale(), release, book().accounts(),
                                                 book().billing().cards(), caller);
        const nlohmann::json body{{"seats", released.seats}};
        co_return JSONResponse(200, body);
    }

    CardRequests cards_;
};

}  // namespace

std::unique_ptr<SubjectHandler> items_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<ItemsHandler>(parts);
}

}  // namespace gavel::auction
