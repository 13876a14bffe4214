// The table of all public routes: who may call each one, what the audit log records, and which rate
// limit applies. Any gateway accepts any request. The routes of the services behind it determine
// which node answers.
//
// A new route needs a row here and an operation in services/contract/api. The tests in
// tests/gateway/routes compare the two, and call each row as each kind of caller.
//
// One public route is not in this table: GET /metrics is answered by the port's own handler. If the
// house requires accounts, only operators and auditors may read it
// (services/runner/ports/metrics_handler.h).

#include "services/gateway/route_table.h"

#include <memory>
#include <nlohmann/json.hpp>

#include "services/gateway/accounts/accounts_api.h"
#include "services/gateway/accounts/credentials_api.h"
#include "services/gateway/accounts/sign_in_api.h"
#include "services/gateway/house/house_api.h"
#include "services/gateway/house/invoices_api.h"
#include "services/gateway/house/relay_api.h"
#include "services/gateway/house/settlement_api.h"
#include "services/gateway/house/setup_api.h"
#include "services/gateway/house/webhooks_api.h"
#include "services/gateway/lots/auctions_api.h"
#include "services/gateway/lots/go_dialect_handler.h"
#include "services/gateway/lots/images_api.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/routes/writes_api.h"
#include "services/gateway/stream/stream_api.h"

namespace gavel::gateway {
namespace {

// Forwards the request to its path without /api, at a service of settings/service_table.h.
RouteAction relayed_to(const char* service) {
    return RouteAction([service](const APIs& apis, const JSONRequest& request, CallerCheck check) {
        return std::get<RelayAPI*>(apis)->ask_listed(service, request, std::move(check));
    });
}

// For a relayed write that can succeed without a command, so that the log would not learn its key.
RouteAction guarded(RouteAction action) {
    action.passes_key = false;
    return action;
}

// For a change that calls several services in sequence (routes/deadline.h).
RouteAction with_deadline(RouteAction action) {
    action.has_deadline = true;
    return action;
}

// The responses to repeated writes that do not pass their keys to the log.
Repetition showing(RouteAction answer) {
    return {.answer = std::move(answer)};
}
Repetition run_again(std::string_view remembered = "") {
    return {.remembered = remembered, .runs_action = true};
}
Repetition with_secret(std::string_view remembered = "") {
    return {.remembered = remembered, .runs_action = true, .returns_secret = true};
}
Repetition queued() {
    return {.remembered = "queued"};
}
// For a test message, whose detailed result the log does not keep.
Repetition delivered() {
    const auto describe = [](const APIs&, const JSONRequest& request, const Responder& respond) {
        respond(JSONResponse(200, {{"delivered", attempt_of(request)->remembered != 0},
                                   {"result", "an earlier request has made this test"}}));
    };
    return {.remembered = "delivered", .answer = RouteAction(describe)};
}
// For a deletion that first responds with what it has deleted.
Repetition without_content() {
    return showing(RouteAction(
        [](const APIs&, const JSONRequest&, const Responder& respond) { respond(no_content()); }));
}

constexpr Callers anybody{.roles = Roles::all(), .guests = Guests::always, .suspended_too = true};
constexpr Callers any_account{.roles = Roles::all(), .suspended_too = true};
constexpr Callers active_accounts{.roles = Roles::all()};
constexpr Callers operators{.roles = {Role::manager}};
// Clerks can access only the accounts of guests.
constexpr Callers desk{.roles = {Role::clerk, Role::manager}};
constexpr Callers staff{.roles = {Role::clerk, Role::auditor, Role::manager}};
constexpr Callers donors{.roles = {Role::bidder, Role::seller, Role::clerk, Role::manager}};
constexpr Callers auditors{.roles = {Role::auditor, Role::manager}};
// Bidders act for themselves, and the desk for other accounts. In open mode anybody may act under a
// free name.
constexpr Callers bidders{.roles = {Role::bidder, Role::seller, Role::clerk, Role::manager},
                          .guests = Guests::in_open_mode};
// Sellers act on their own lots, and operators on all. In open mode anybody may act on a lot
// without an owner.
constexpr Callers sellers{.roles = {Role::seller, Role::manager}, .guests = Guests::in_open_mode};
// Sellers access their own lots, and operators all.
constexpr Callers consignors{.roles = {Role::seller, Role::manager}};
// Accounts access their own wins. In open mode anybody may access those of a free name.
constexpr Callers winners{
    .roles = Roles::all(), .guests = Guests::in_open_mode, .suspended_too = true};
// Everybody can withdraw her own writes.
constexpr Callers senders{
    .roles = Roles::all(), .guests = Guests::in_open_mode, .suspended_too = true};

// The auction service checks these callers itself, in log order (auction/rules/access.h), so the
// gateway does not look them up. The row only documents whom that service admits, and a test
// verifies it.
constexpr Callers by_log(Callers callers) {
    callers.is_checked_by_auction_service = true;
    return callers;
}

constexpr Callers first(Callers callers) {
    callers.needs_credential_first = true;
    return callers;
}

constexpr RoutePolicy policy(Audit::When when, std::string_view values, ClientLimit limit) {
    return {Audit(when, values), AnsweredBy::receiver, limit};
}

// For sign-ins and for actions of the staff.
constexpr RoutePolicy audited(std::string_view values = "") {
    return policy(Audit::When::always, values, ClientLimit::rate);
}
// For actions that anybody may take in open mode. They are audited if the caller sends a
// credential.
constexpr RoutePolicy audited_with_credential(std::string_view values = "") {
    return policy(Audit::When::with_credential, values, ClientLimit::rate);
}
// For actions of bidders, which are audited when the desk takes them on a bidder's behalf. The
// amount is not recorded, because the amount of a bid can be secret.
constexpr RoutePolicy audited_for_others =
    policy(Audit::When::for_others, "bidder", ClientLimit::rate);
// Reads, and new lots with their pictures: only refusals are audited. The replicated log already
// records each new lot with its caller.
constexpr RoutePolicy unaudited = policy(Audit::When::refused, "", ClientLimit::rate);
constexpr RoutePolicy picture = policy(Audit::When::refused, "", ClientLimit::pictures);
constexpr RoutePolicy unlimited = policy(Audit::When::refused, "", ClientLimit::none);

constexpr RoutePolicy with_secret_in_path(RoutePolicy changed) {
    changed.audit.has_secret_in_path = true;
    return changed;
}

// The members whose values the audit log records: those that determine who pays how much, when, and
// to whom.
constexpr std::string_view of_lot =
    "starting_bid closes_at seller currency increments buy_now_price buy_now_policy "
    "hammer_tax_percent value live bids_on_steps";
constexpr std::string_view of_relisted_lot =
    "sale_id sell_twice starting_bid closes_at duration_seconds opens_at seller currency format "
    "increments proxy soft_close dutch retractions buy_now_price buy_now_policy hammer_tax_percent "
    "value live units bids_on_steps";
constexpr std::string_view of_item =
    "price levels stock max_per_buyer goal value tax_percent available_in_preview admits "
    "available_after_close price_includes_tax seats on_sale_until";
constexpr std::string_view of_sale =
    "currency time_zone opens_at closes_at interval_seconds listed defaults rehearsal fees "
    "guest_limit card_limit delivery starts_at ends_at goal capacity tickets_approve pay_at_door "
    "show_total";
constexpr std::string_view of_house =
    "currency time_zone bidder_names staff_sign_in iban bic account_holder payment_link tax_number";

// The first matching row answers. `Allow` lists the methods of a path in the order of their rows.
std::vector<Route> rest_routes() {
    return {
        {"POST", "/api/writes/withdraw", senders, audited_with_credential("account"),
         &WritesAPI::withdraw},

        // Writes to auctions
        {"POST", "/api/auctions", first(by_log(sellers)), unaudited, &AuctionsAPI::create},
        {"POST", "/api/auctions/bulk", first(by_log(sellers)), unaudited, &AuctionsAPI::create_many,
         Repetition(), Route::BodyCheck::by_action},
        {"PATCH", "/api/auctions/<auction_id>", first(by_log(sellers)),
         audited_with_credential(of_lot), &AuctionsAPI::edit},
        {"POST", "/api/auctions/<auction_id>/bid", first(by_log(bidders)), audited_for_others,
         &AuctionsAPI::place_bid, Repetition(), Route::BodyCheck::by_action},
        {"POST", "/api/auctions/<auction_id>/bids/bulk", first(by_log(bidders)), audited_for_others,
         &AuctionsAPI::place_bids},
        {"POST", "/api/auctions/<auction_id>/buy_now", first(by_log(bidders)), audited_for_others,
         &AuctionsAPI::send_purchase},
        {"POST", "/api/auctions/<auction_id>/retract", first(by_log(operators)), audited("bidder"),
         &AuctionsAPI::send_action},
        {"POST", "/api/auctions/<auction_id>/close", first(by_log(sellers)),
         audited_with_credential(), &AuctionsAPI::close},
        {"POST", "/api/auctions/<auction_id>/cancel", first(operators), audited(),
         &AuctionsAPI::cancel},
        {"POST", "/api/auctions/extend", first(operators), audited("seconds"), &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/corrections", first(desk),
         audited("kind reason bidder all price force compete closes_at sell_twice"),
         &AuctionsAPI::correct},
        {"POST", "/api/auctions/<auction_id>/live", by_log(desk),
         audited("act ask amount step bidder level force sequence"), &RelayAPI::write},
        {"GET", "/api/auctions/<auction_id>/live", by_log(desk), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/auctions/<auction_id>/reserve", by_log(consignors), unaudited,
         &RelayAPI::read_secret},
        {"GET", "/api/auctions/<auction_id>/reserve_warning", by_log(desk), unaudited,
         &RelayAPI::read_secret},
        {"GET", "/api/reserves", by_log(consignors), unaudited, &RelayAPI::read_secret},

        // Sales. For the staff, the responses also include the commission.
        {"POST", "/api/sales", operators, audited(of_sale), &RelayAPI::write},
        {"GET", "/api/sales", anybody, unaudited, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>", anybody, unaudited, &RelayAPI::read_public},
        {"PATCH", "/api/sales/<sale_id>", operators, audited(of_sale), &RelayAPI::write},
        {"DELETE", "/api/sales/<sale_id>", operators, audited(), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/calendar.ics", anybody, unaudited, &RelayAPI::read_calendar},
        {"POST", "/api/sales/<sale_id>/announcements", operators, audited("to preview"),
         &RelayAPI::write},
        {"PUT", "/api/sales/<sale_id>/screen", by_log(desk), audited("show item level"),
         &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/open", operators, audited(), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/pause", operators, audited(), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/resume", operators, audited(), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/close", operators, audited(), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/end_timed_lots", operators, audited(), &RelayAPI::write},
        {"DELETE", "/api/sales/<sale_id>/lots/<auction_id>", operators, audited(),
         &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/items", anybody, unaudited, &RelayAPI::read_public},
        {"POST", "/api/sales/<sale_id>/items", operators, audited(of_item), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/items/<item_id>", anybody, unaudited, &RelayAPI::read_secret},
        {"PATCH", "/api/sales/<sale_id>/items/<item_id>", operators, audited(of_item),
         &RelayAPI::write},
        {"DELETE", "/api/sales/<sale_id>/items/<item_id>", operators, audited(), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/items/<item_id>/orders", by_log(staff), unaudited,
         &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/items/<item_id>/orders", by_log(bidders),
         audited_with_credential(
             "bidder paddle quantity amount replaces once show_name pay_now over_capacity"),
         &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/purchases", by_log(bidders),
         audited_with_credential("bidder lines show_name pay_now keep_card over_capacity"),
         &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/tickets/release", by_log(desk),
         audited("kinds buyers preview"), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/items/<item_id>/orders/<order_id>/release",
         by_log(any_account), audited(), &RelayAPI::write},
        {"DELETE", "/api/sales/<sale_id>/items/<item_id>/orders/<order_id>", by_log(desk),
         audited(), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/guests", by_log(desk), unaudited, &RelayAPI::read_secret},
        {"PATCH", "/api/sales/<sale_id>/guests", by_log(desk), audited("guests"),
         &RelayAPI::change_guests},
        {"DELETE", "/api/sales/<sale_id>/guests/<account>", by_log(desk), audited(),
         &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/seats", by_log(any_account), unaudited,
         &RelayAPI::read_secret},
        // The list has names, which must stay erasable.
        {"PATCH", "/api/sales/<sale_id>/seats", by_log(donors), audited(), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/door", by_log(desk), unaudited, &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/arrivals", by_log(desk),
         audited("account seats limit again undo"), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/paddles", anybody, unaudited, &RelayAPI::read_public},
        {"GET", "/api/sales/<sale_id>/open_work", by_log(staff), unaudited,
         &RelayAPI::read_open_work},
        {"POST", "/api/sales/<sale_id>/terms/accept", by_log(bidders), audited("bidder"),
         &RelayAPI::write},

        // Invoices and statements. Guests can access only their own, and can add only donations.
        {"GET", "/api/sales/<sale_id>/invoices", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/invoices/issue", by_log(desk), audited(), &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/invoices/<account>", by_log(any_account), unaudited,
         &InvoicesAPI::read},
        {"PATCH", "/api/sales/<sale_id>/invoices/<account>", by_log(desk), audited("tax_exempt"),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/issue", by_log(desk), audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/replace", by_log(desk), audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/lines", by_log(donors),
         audited("kind amount tax_percent line quantity seats auction_id premium"),
         &InvoicesAPI::write},
        {"DELETE", "/api/sales/<sale_id>/invoices/<account>/lines/<line_id>", by_log(desk),
         audited(), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/payments", by_log(desk),
         audited("amount method reduce_price credit provider_id currency line quantity seats "
                 "auction_id "
                 "premium received_on donation other_invoices collected"),
         &InvoicesAPI::write_money},
        {"POST", "/api/sales/<sale_id>/payments/<payment_id>/undo", by_log(desk), audited(),
         &InvoicesAPI::write},
        {"PUT", "/api/sales/<sale_id>/invoices/<account>/delivery", by_log(any_account),
         audited("method"), &InvoicesAPI::write},
        {"PUT", "/api/sales/<sale_id>/invoices/<account>/delivery/postage", by_log(desk),
         audited("amount tax_percent"), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/delivery/parcels", by_log(desk),
         audited(), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/checkout", any_account, audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/checkout/check", any_account, audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/refunds", desk,
         audited("amount payment reduce_price line quantity seats auction_id premium"),
         &InvoicesAPI::write_money},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/refunds/give_up", operators,
         audited("refund force"), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/refunds/decide", by_log(desk),
         audited("reduce_price"), &InvoicesAPI::write},
        {"GET", "/api/sales/<sale_id>/card_payments", by_log(staff), unaudited,
         &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/charges", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/charges/preview", by_log(staff), unaudited,
         &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/charges", desk, audited("charges"), &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/charges/give_up", operators, audited("account force"),
         &RelayAPI::write},
        {"PUT", "/api/sales/<sale_id>/card_consent", any_account, audited("up_to"),
         &RelayAPI::write},
        {"POST", "/api/me/card", active_accounts, audited(), &RelayAPI::write},
        {"DELETE", "/api/me/card", any_account, audited(), guarded(&RelayAPI::write)},
        {"POST", "/api/me/card/check", any_account, audited(), &RelayAPI::write},
        {"GET", "/api/cards", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"POST", "/api/cards/test", operators, audited(), &RelayAPI::write},
        {"GET", "/api/cards/found", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/cards/found/<payment>/payer", by_log(desk), unaudited,
         &RelayAPI::read_secret},
        {"POST", "/api/cards/found/<payment>/assign", by_log(desk),
         audited("sale_id bidder without_lines"), &RelayAPI::write},
        {"POST", "/api/stripe/webhook", anybody, audited(), &InvoicesAPI::take_stripe_message},
        {"GET", "/api/credits", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/invoices/<account>/payment_codes", by_log(any_account),
         unaudited, &InvoicesAPI::read_payment_codes},
        {"GET", "/api/sales/<sale_id>/invoices/<account>/gift_receipt", by_log(any_account),
         unaudited, &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/gift_receipt/replace", by_log(desk),
         audited(), &InvoicesAPI::write},
        {"GET", "/api/sales/<sale_id>/givers", by_log(desk), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/statements", by_log(staff), unaudited,
         &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/statements/issue", by_log(desk), audited(),
         &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/statements/<account>", by_log(any_account), unaudited,
         &InvoicesAPI::read},
        {"PATCH", "/api/sales/<sale_id>/statements/<account>", by_log(operators),
         audited("commission"), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/statements/<account>/issue", by_log(desk), audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/statements/<account>/replace", by_log(desk), audited(),
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/statements/<account>/lines", by_log(operators),
         audited("kind amount tax_percent"), &InvoicesAPI::write},
        {"DELETE", "/api/sales/<sale_id>/statements/<account>/lines/<line_id>", by_log(operators),
         audited(), &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/statements/<account>/payouts", by_log(operators),
         audited("amount method advance"), &InvoicesAPI::write_money},
        {"GET", "/api/sales/<sale_id>/report", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/payments", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"GET", "/api/restore", by_log(staff), unaudited, &RelayAPI::read_restore},
        {"POST", "/api/restore/confirm", operators,
         audited("next_number extend_seconds send_mails desk_payments_entered without_newer_copy"),
         &RelayAPI::write},
        {"POST", "/api/restore/list", operators, audited(), &RelayAPI::write},
        {"GET", "/api/invoice_numbers", by_log(staff), unaudited, &RelayAPI::read_secret},
        {"PUT", "/api/invoice_numbers", operators, audited("last"), &RelayAPI::write},
        {"GET", "/api/me/invoices", by_log(any_account), unaudited, &RelayAPI::read_secret},

        // After the end of an auction
        {"POST", "/api/auctions/<auction_id>/offer", first(operators),
         audited("bidder seconds price force sell_twice"), &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/relist", first(by_log(sellers)),
         audited_with_credential(of_relisted_lot), &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/copies", by_log(desk),
         audited("bidder price offer seconds force"), &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/offer/accept", first(by_log(bidders)),
         audited_for_others, &AuctionsAPI::send_purchase},
        {"POST", "/api/auctions/<auction_id>/offer/decline", first(by_log(bidders)),
         audited_for_others, &AuctionsAPI::send_action},
        {"POST", "/api/settlement", desk, audited("auctions paid collected bidder"),
         &RelayAPI::write},
        {"GET", "/api/settlement", desk, unaudited, &SettlementAPI::list},
        {"GET", "/api/settlement/me", winners, unaudited, &SettlementAPI::list_own},
        {"POST", "/api/settlement/reminders", desk, audited(), &SettlementAPI::remind,
         run_again("reminded")},

        // Auctions and their past
        {"GET", "/api/auctions", anybody, unaudited, &AuctionsAPI::list},
        {"GET", "/api/auctions/<auction_id>", anybody, unaudited, &AuctionsAPI::read},
        {"GET", "/api/updates/stream", anybody, unaudited, &StreamAPI::subscribe},
        // With a rate limit, the polls of a hall would use up that of its address, and its guests'
        // other requests would be refused.
        {"GET", "/api/updates", anybody, unlimited, &StreamAPI::poll},
        {"GET", "/api/history", anybody, unaudited, &RelayAPI::read_history},
        {"GET", "/api/notifications", anybody, unaudited, &RelayAPI::read_notifications},
        {"GET", "/api/transactions", anybody, unaudited, &RelayAPI::read_transactions},
        {"GET", "/api/auctions/<auction_id>/proof", anybody, unaudited,
         &RelayAPI::read_linearizable},
        {"GET", "/api/auctions/<auction_id>/receipt", by_log(any_account), unaudited,
         &RelayAPI::read_secret},
        {"GET", "/api/log/keys", anybody, unaudited, &RelayAPI::read_linearizable},
        {"POST", "/api/log/keys", operators, audited(), &RelayAPI::write},
        {"GET", "/api/log/head", anybody, unaudited, &RelayAPI::read_linearizable},
        {"GET", "/api/log/heads", anybody, unaudited, &RelayAPI::read_linearizable},
        {"GET", "/api/log/heads/<day>", anybody, unaudited, &RelayAPI::read_linearizable},

        // Webhooks
        {"POST", "/api/webhooks", operators, audited("kinds"), &WebhooksAPI::add, with_secret()},
        {"GET", "/api/webhooks", operators, unaudited, relayed_to("notifier service")},
        {"DELETE", "/api/webhooks/<webhook_id>", operators, audited(),
         relayed_to("notifier service"), without_content()},
        {"PATCH", "/api/webhooks/<webhook_id>", operators, audited("kinds status"),
         relayed_to("notifier service"), showing(&WebhooksAPI::show)},
        {"POST", "/api/webhooks/<webhook_id>/secret", operators, audited("overlap_seconds"),
         &WebhooksAPI::replace_secret, with_secret()},
        {"POST", "/api/webhooks/<webhook_id>/test", operators, audited(),
         relayed_to("notifier service"), delivered()},
        {"GET", "/api/webhooks/<webhook_id>/deliveries", operators, unaudited,
         &RelayAPI::read_deliveries},
        {"POST", "/api/webhooks/<webhook_id>/deliveries/<delivery_id>/retry", operators, audited(),
         relayed_to("notifier service"), queued()},
        {"POST", "/api/webhooks/<webhook_id>/retry", operators, audited("since all"),
         relayed_to("notifier service"), queued()},

        // Mails
        {"GET", "/api/outbox", operators, unaudited, relayed_to("notifier service")},
        {"PATCH", "/api/outbox", operators, audited("status"), relayed_to("notifier service"),
         showing(&RelayAPI::read_outbox)},
        {"GET", "/api/sales/<sale_id>/unsent_mails", staff, unaudited,
         &RelayAPI::read_unsent_mails},
        {"POST", "/api/outbox/retry", operators, audited(), relayed_to("notifier service"),
         queued()},
        {"GET", "/api/mails/server", operators, unaudited, &AccountsAPI::ask_about_mails},
        {"POST", "/api/mails/test", operators, audited(), &AccountsAPI::ask_about_mails,
         delivered()},

        // Web Push
        {"GET", "/api/push", anybody, unaudited, &AccountsAPI::ask_about_mails},
        {"PUT", "/api/me/push", active_accounts, audited(), &AccountsAPI::change_push},
        {"DELETE", "/api/me/push", any_account, audited(), &AccountsAPI::change_push},

        // The house and its servers. Only operators see the log positions of the cluster.
        {"GET", "/api/house", anybody, unaudited, &HouseAPI::read_profile},
        {"PUT", "/api/house", operators, audited(of_house), &RelayAPI::write},
        {"GET", "/api/cluster", anybody, unaudited, &HouseAPI::read_cluster},
        {"GET", "/api/health", anybody, unaudited, &HouseAPI::read_health},
        {"GET", "/api/status", anybody, unaudited, &HouseAPI::read_status},
        {"GET", "/api/activity", anybody, unaudited, &HouseAPI::read_activity},
        {"GET", "/api/codes", anybody, unaudited, &HouseAPI::read_codes},

        // The settings of this machine, and its backups
        {"GET", "/api/setup", operators, unaudited, &SetupAPI::read},
        {"PATCH", "/api/setup", operators,
         audited("ACCESS FRONTEND_BIND_ADDRESS BACKUP_DIR BACKUP_REPOSITORY"),
         &SetupAPI::relay_privileged},
        {"POST", "/api/setup/test", operators, audited("part"), &SetupAPI::relay_privileged},
        {"POST", "/api/setup/backup", operators, audited(), &SetupAPI::relay},
        {"GET", "/api/setup/backup", operators, audited(), &SetupAPI::relay_privileged},
        {"POST", "/api/setup/dismiss", operators, audited("notice"), &SetupAPI::relay},
        {"POST", "/api/setup/phone", anybody, audited(), &SetupAPI::note_phone},

        // Signing in and out. The link, passkey or key in the request authenticates the caller.
        {"GET", "/api/me", anybody, unaudited, &SignInAPI::describe_caller},
        {"POST", "/api/sign_in", anybody, audited("keep_name with_code"), &SignInAPI::sign_in},
        {"POST", "/api/sign_in/check", anybody, audited("with_name"), &CredentialsAPI::check_link},
        {"GET", "/api/sign_in/provider", anybody, unaudited, &SignInAPI::begin_with_provider},
        {"GET", "/api/sign_in/provider/callback", anybody, audited(),
         &SignInAPI::return_from_provider},
        {"POST", "/api/sign_in/provider/callback", anybody, audited(),
         &SignInAPI::take_form_of_provider},
        {"GET", "/api/unsubscribe/<key>", anybody, with_secret_in_path(unaudited),
         &SignInAPI::offer_to_unsubscribe},
        {"POST", "/api/unsubscribe/<key>", anybody, with_secret_in_path(audited()),
         &SignInAPI::unsubscribe},
        {"POST", "/api/sign_out", anybody, audited("everywhere"), &CredentialsAPI::sign_out},

        // Accounts and credentials. Only the desk can access other people's; other callers can read
        // at most their names. A token cannot create tokens, or grant any role but bidder.
        {"GET", "/api/accounts", any_account, unaudited, &AccountsAPI::list_accounts},
        {"POST", "/api/accounts", by_log(desk),
         audited("count role limit sale_id expires_at paddle paddles"),
         &AccountsAPI::create_accounts, with_secret()},
        {"PATCH", "/api/accounts", desk, audited(), with_deadline(&AccountsAPI::change_contacts),
         run_again()},
        {"GET", "/api/accounts/<account>", any_account, unaudited, &AccountsAPI::read_one_account},
        {"PATCH", "/api/accounts/<account>", active_accounts,
         audited("role state limit messages paddle"), with_deadline(&AccountsAPI::change_account),
         showing(&AccountsAPI::read_one_account)},
        {"DELETE", "/api/accounts/<account>", active_accounts, audited("force"),
         with_deadline(&AccountsAPI::delete_account)},
        {"GET", "/api/accounts/<account>/unsettled", by_log(active_accounts), unaudited,
         &RelayAPI::read_secret},
        {"PUT", "/api/accounts/<account>/address", active_accounts, audited("sale_id"),
         with_deadline(&AccountsAPI::set_address)},
        {"PUT", "/api/accounts/<account>/email", desk, audited(),
         with_deadline(&AccountsAPI::give_email)},
        {"POST", "/api/accounts/<account>/merge", by_log(desk), audited("into"),
         &AccountsAPI::merge_account, run_again()},
        {"GET", "/api/links", by_log(desk), unaudited, &CredentialsAPI::list_links},
        {"POST", "/api/links", by_log(desk),
         audited("account uses role limit sale_id expires_at keep_others"),
         &CredentialsAPI::create_link, with_secret("expires_at")},
        {"DELETE", "/api/links/<link_id>", by_log(any_account), audited(),
         &CredentialsAPI::delete_link},
        {"POST", "/api/me/device_link", active_accounts, audited(),
         &CredentialsAPI::create_device_link, with_secret("expires_at")},
        {"POST", "/api/me/recovery_link", operators, audited(),
         &CredentialsAPI::create_recovery_link, with_secret("expires_at")},
        {"GET", "/api/tokens", by_log(active_accounts), unaudited, &CredentialsAPI::list_tokens},
        {"POST", "/api/tokens", active_accounts, audited("expires_at"),
         &CredentialsAPI::create_token, with_secret("expires_at")},
        {"DELETE", "/api/tokens/<token_id>", by_log(any_account), audited(),
         &CredentialsAPI::delete_token},
        {"GET", "/api/sessions", by_log(active_accounts), unaudited,
         &CredentialsAPI::list_sessions},
        {"DELETE", "/api/sessions/<session_id>", by_log(any_account), audited(),
         &CredentialsAPI::end_session},
        {"POST", "/api/accounts/<account>/sign_out", by_log(any_account), audited(),
         &CredentialsAPI::sign_account_out},
        {"GET", "/api/audit", auditors, unaudited, &AccountsAPI::read_audit_log},

        // Images
        {"POST", "/api/images", by_log(sellers), unaudited, &ImagesAPI::upload},
        {"GET", "/api/images/<sha256>", anybody, picture, &ImagesAPI::read},
        {"DELETE", "/api/images/<sha256>", by_log(operators), audited(), &ImagesAPI::remove},

        // Documentation and health
        {"GET", "/openapi.json", anybody, unlimited, &HouseAPI::read_documentation},
        {"GET", "/docs", anybody, unlimited, &HouseAPI::read_documentation},
        {"GET", "/docs/<file>", anybody, unlimited, &HouseAPI::read_documentation},
        {"GET", "/livez", anybody, unlimited, &HouseAPI::read_liveness},
        {"GET", "/readyz", anybody, unlimited, &HouseAPI::read_readiness},
    };
}

}  // namespace

std::vector<Route> go_routes() {
    return {
        // The body names a command. "list" is for anybody, "place_bid" for by_log(bidders),
        // "create" and "close" for by_log(sellers). Refusals have status 200 in this dialect,
        // so the handler writes the audit rows.
        {"POST", "/auction.AuctionGateway/Execute", anybody, unaudited, &GoDialectHandler::execute},
        {"POST", "/auction.AuctionGateway/GetHistory", anybody, unaudited,
         &GoDialectHandler::get_history},
    };
}

std::vector<Route> public_routes() {
    std::vector<Route> all = rest_routes();
    for (Route& row : go_routes()) all.push_back(std::move(row));
    return all;
}

std::function<ClientLimit(const JSONRequest&)> limits_of_routes() {
    const auto rows = std::make_shared<Router>("gateway");
    for (const Route& row : public_routes())
        rows->add(row.method, row.pattern, row.policy, nullptr);
    return [rows](const JSONRequest& request) {
        const std::string_view path = request.path();
        if (const auto* const row = rows->find(request.method(), path)) return row->policy.limit;
        // Requests to unknown API paths are rate-limited too, as are the pages that list lots. The
        // remaining paths are not: metrics, the page of one lot, and the dashboard's files.
        const bool is_of_api = path.starts_with(api_path) || path.starts_with("/auction.");
        const bool lists_lots = path.starts_with("/sales/") || path == "/sitemap.xml";
        return is_of_api || lists_lots ? ClientLimit::rate : ClientLimit::none;
    };
}

std::vector<std::string> cross_site_paths() {
    return {"/api/sign_in/provider/callback"};
}

bool is_unknown_write_to_lots(const JSONRequest& request) {
    const bool writes = request.method() == "POST" || request.method() == "PATCH";
    return writes && request.path().starts_with("/api/auctions");
}

}  // namespace gavel::gateway
