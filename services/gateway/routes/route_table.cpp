// Every public route, and who may call it. RouteHandler enforces the rows.
//
// A new route needs a row here and an operation in openapi.json. tests/gateway/route_table_test.cpp
// compares the two, and calls each row as each kind of caller.
//
// One public route is not the gateway's: the port itself answers GET /metrics, with accounts only
// to operators and auditors (services/runner/metrics_handler.h).

#include "services/gateway/routes/route_table.h"

#include "services/gateway/accounts/accounts_api.h"
#include "services/gateway/accounts/credentials_api.h"
#include "services/gateway/auctions_api.h"
#include "services/gateway/go_dialect_handler.h"
#include "services/gateway/house_api.h"
#include "services/gateway/images_api.h"
#include "services/gateway/invoices_api.h"
#include "services/gateway/relay_api.h"
#include "services/gateway/settlement_api.h"
#include "services/gateway/stream/stream_api.h"

namespace gavel::gateway {
namespace {

constexpr Callers anybody{.roles = Roles::all(), .guests = Guests::always, .suspended_too = true};
constexpr Callers any_account{.roles = Roles::all(), .suspended_too = true};
constexpr Callers active_accounts{.roles = Roles::all()};
constexpr Callers operators{.roles = {Role::manager}};
// Clerks reach only the accounts of guests.
constexpr Callers desk{.roles = {Role::clerk, Role::manager}};
constexpr Callers staff{.roles = {Role::clerk, Role::auditor, Role::manager}};
constexpr Callers donors{.roles = {Role::bidder, Role::seller, Role::clerk, Role::manager}};
constexpr Callers auditors{.roles = {Role::auditor, Role::manager}};
// For themselves; the desk for other accounts; in open mode anybody under a free name.
constexpr Callers bidders{.roles = {Role::bidder, Role::seller, Role::clerk, Role::manager},
                          .guests = Guests::in_open_mode};
// For their own lots; operators for all; in open mode anybody for lots without an owner.
constexpr Callers sellers{.roles = {Role::seller, Role::manager}, .guests = Guests::in_open_mode};
// For their own lots; operators for all.
constexpr Callers consignors{.roles = {Role::seller, Role::manager}};
// For themselves; in open mode anybody for a free name.
constexpr Callers winners{
    .roles = Roles::all(), .guests = Guests::in_open_mode, .suspended_too = true};

// The auction service checks these callers, in the order of its log (auction/rules/access.h), so
// the request needs no lookup before it. The row only states the result, and the test proves it.
constexpr Callers by_log(Callers callers) {
    callers.is_checked_by_auction_service = true;
    return callers;
}

}  // namespace

// The first matching row answers. `Allow` lists the methods of a path in the order of their rows.
std::vector<Route> rest_routes(const APIs& api) {
    return {
        // Writes to auctions
        {"POST", "/api/auctions", by_log(sellers), api.auctions, &AuctionsAPI::create},
        {"POST", "/api/auctions/bulk", by_log(sellers), api.auctions, &AuctionsAPI::create_many},
        {"PATCH", "/api/auctions/<auction_id>", by_log(sellers), api.auctions, &AuctionsAPI::edit},
        {"POST", "/api/auctions/<auction_id>/bid", by_log(bidders), api.auctions,
         &AuctionsAPI::place_bid},
        {"POST", "/api/auctions/<auction_id>/bids/bulk", by_log(bidders), api.auctions,
         &AuctionsAPI::place_bids},
        {"POST", "/api/auctions/<auction_id>/buy_now", by_log(bidders), api.auctions,
         &AuctionsAPI::send_action},
        {"POST", "/api/auctions/<auction_id>/retract", by_log(operators), api.auctions,
         &AuctionsAPI::send_action},
        {"POST", "/api/auctions/<auction_id>/close", by_log(sellers), api.auctions,
         &AuctionsAPI::close},
        {"POST", "/api/auctions/<auction_id>/cancel", operators, api.auctions,
         &AuctionsAPI::cancel},
        {"POST", "/api/auctions/extend", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/corrections", desk, api.auctions,
         &AuctionsAPI::correct},
        {"GET", "/api/auctions/<auction_id>/reserve", by_log(consignors), api.relay,
         &RelayAPI::read_secret},
        {"GET", "/api/reserves", by_log(consignors), api.relay, &RelayAPI::read_secret},

        // Sales. The staff also reads their commission.
        {"POST", "/api/sales", operators, api.relay, &RelayAPI::write},
        {"GET", "/api/sales", anybody, api.relay, &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>", anybody, api.relay, &RelayAPI::read_secret},
        {"PATCH", "/api/sales/<sale_id>", operators, api.relay, &RelayAPI::write},
        {"DELETE", "/api/sales/<sale_id>", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/open", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/pause", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/resume", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/close", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/sales/<sale_id>/terms/accept", by_log(bidders), api.relay, &RelayAPI::write},

        // Invoices and statements. Guests reach only their own, and add only donations.
        {"GET", "/api/sales/<sale_id>/invoices", by_log(staff), api.relay, &RelayAPI::read_secret},
        {"POST", "/api/sales/<sale_id>/invoices/issue", by_log(desk), api.relay, &RelayAPI::write},
        {"GET", "/api/sales/<sale_id>/invoices/<account>", by_log(any_account), api.invoices,
         &InvoicesAPI::read},
        {"PATCH", "/api/sales/<sale_id>/invoices/<account>", by_log(desk), api.invoices,
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/issue", by_log(desk), api.invoices,
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/lines", by_log(donors), api.invoices,
         &InvoicesAPI::write},
        {"DELETE", "/api/sales/<sale_id>/invoices/<account>/lines/<line_id>", by_log(desk),
         api.invoices, &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/invoices/<account>/payments", by_log(desk), api.invoices,
         &InvoicesAPI::write},
        {"GET", "/api/sales/<sale_id>/invoices/<account>/payment_codes", by_log(any_account),
         api.invoices, &InvoicesAPI::read_payment_codes},
        {"GET", "/api/sales/<sale_id>/statements", by_log(staff), api.relay,
         &RelayAPI::read_secret},
        {"GET", "/api/sales/<sale_id>/statements/<account>", by_log(any_account), api.invoices,
         &InvoicesAPI::read},
        {"PATCH", "/api/sales/<sale_id>/statements/<account>", by_log(operators), api.invoices,
         &InvoicesAPI::write},
        {"POST", "/api/sales/<sale_id>/statements/<account>/payouts", by_log(operators),
         api.invoices, &InvoicesAPI::write},
        {"GET", "/api/sales/<sale_id>/report", by_log(staff), api.relay, &RelayAPI::read_secret},
        {"GET", "/api/me/invoices", by_log(any_account), api.relay, &RelayAPI::read_secret},

        // After the end of an auction
        {"POST", "/api/auctions/<auction_id>/offer", operators, api.relay, &RelayAPI::write},
        {"POST", "/api/auctions/<auction_id>/offer/accept", by_log(bidders), api.auctions,
         &AuctionsAPI::send_action},
        {"POST", "/api/auctions/<auction_id>/offer/decline", by_log(bidders), api.auctions,
         &AuctionsAPI::send_action},
        {"POST", "/api/settlement", desk, api.relay, &RelayAPI::write},
        {"GET", "/api/settlement", desk, api.settlement, &SettlementAPI::list},
        {"GET", "/api/settlement/me", winners, api.settlement, &SettlementAPI::list_own},
        {"POST", "/api/settlement/reminders", desk, api.settlement, &SettlementAPI::remind},

        // Auctions and their past
        {"GET", "/api/auctions", anybody, api.auctions, &AuctionsAPI::list},
        {"GET", "/api/auctions/<auction_id>", anybody, api.auctions, &AuctionsAPI::read},
        {"GET", "/api/updates/stream", anybody, api.stream, &StreamAPI::subscribe},
        {"GET", "/api/history", anybody, api.relay, &RelayAPI::read_history},
        {"GET", "/api/notifications", anybody, api.relay, &RelayAPI::read_notifications},
        {"GET", "/api/transactions", anybody, api.relay, &RelayAPI::read_transactions},
        {"GET", "/api/auctions/<auction_id>/proof", anybody, api.relay,
         &RelayAPI::read_linearizable},
        {"GET", "/api/log/head", anybody, api.relay, &RelayAPI::read_linearizable},
        {"GET", "/api/log/heads", anybody, api.relay, &RelayAPI::read_linearizable},
        {"GET", "/api/log/heads/<day>", anybody, api.relay, &RelayAPI::read_linearizable},

        // Webhooks
        {"POST", "/api/webhooks", operators, api.relay, &RelayAPI::ask_notifier},
        {"GET", "/api/webhooks", operators, api.relay, &RelayAPI::ask_notifier},
        {"DELETE", "/api/webhooks/<webhook_id>", operators, api.relay, &RelayAPI::ask_notifier},
        {"PATCH", "/api/webhooks/<webhook_id>", operators, api.relay, &RelayAPI::ask_notifier},
        {"POST", "/api/webhooks/<webhook_id>/secret", operators, api.relay,
         &RelayAPI::ask_notifier},
        {"POST", "/api/webhooks/<webhook_id>/test", operators, api.relay, &RelayAPI::ask_notifier},
        {"GET", "/api/webhooks/<webhook_id>/deliveries", operators, api.relay,
         &RelayAPI::ask_notifier},
        {"POST", "/api/webhooks/<webhook_id>/deliveries/<delivery_id>/retry", operators, api.relay,
         &RelayAPI::ask_notifier},
        {"POST", "/api/webhooks/<webhook_id>/retry", operators, api.relay, &RelayAPI::ask_notifier},

        // Mails
        {"GET", "/api/outbox", operators, api.relay, &RelayAPI::ask_notifier},
        {"PATCH", "/api/outbox", operators, api.relay, &RelayAPI::ask_notifier},
        {"POST", "/api/outbox/retry", operators, api.relay, &RelayAPI::ask_notifier},
        {"GET", "/api/mails/server", operators, api.accounts, &AccountsAPI::ask_about_mails},
        {"POST", "/api/mails/test", operators, api.accounts, &AccountsAPI::ask_about_mails},

        // Web Push
        {"GET", "/api/push", anybody, api.accounts, &AccountsAPI::ask_about_mails},
        {"PUT", "/api/me/push", active_accounts, api.accounts, &AccountsAPI::change_push},
        {"DELETE", "/api/me/push", any_account, api.accounts, &AccountsAPI::change_push},

        // The house and its servers. Only operators see the log positions of the cluster.
        {"GET", "/api/house", anybody, api.house, &HouseAPI::read_profile},
        {"PUT", "/api/house", operators, api.relay, &RelayAPI::write},
        {"GET", "/api/cluster", anybody, api.house, &HouseAPI::read_cluster},
        {"GET", "/api/status", anybody, api.house, &HouseAPI::read_status},
        {"GET", "/api/activity", anybody, api.house, &HouseAPI::read_activity},
        {"GET", "/api/codes", anybody, api.house, &HouseAPI::read_codes},

        // Signing in and out. The link, passkey or key in the request is the proof.
        {"GET", "/api/me", anybody, api.accounts, &AccountsAPI::describe_caller},
        {"POST", "/api/sign_in", anybody, api.accounts, &AccountsAPI::sign_in},
        {"POST", "/api/sign_in/check", anybody, api.credentials, &CredentialsAPI::check_link},
        {"GET", "/api/sign_in/provider", anybody, api.accounts, &AccountsAPI::begin_with_provider},
        {"GET", "/api/sign_in/provider/callback", anybody, api.accounts,
         &AccountsAPI::return_from_provider},
        {"POST", "/api/unsubscribe/<key>", anybody, api.accounts, &AccountsAPI::unsubscribe},
        {"POST", "/api/sign_out", anybody, api.credentials, &CredentialsAPI::sign_out},

        // Accounts and credentials. Only the desk reaches those of others; the rest read at most
        // their names. A token creates no tokens, and gives no other role than bidder.
        {"GET", "/api/accounts", any_account, api.accounts, &AccountsAPI::list_accounts},
        {"POST", "/api/accounts", by_log(desk), api.accounts, &AccountsAPI::create_accounts},
        {"PATCH", "/api/accounts/<account>", active_accounts, api.accounts,
         &AccountsAPI::change_account},
        {"DELETE", "/api/accounts/<account>", active_accounts, api.accounts,
         &AccountsAPI::delete_account},
        {"PUT", "/api/accounts/<account>/address", active_accounts, api.accounts,
         &AccountsAPI::set_address},
        {"PUT", "/api/accounts/<account>/email", desk, api.accounts, &AccountsAPI::give_email},
        {"GET", "/api/links", by_log(desk), api.credentials, &CredentialsAPI::list_links},
        {"POST", "/api/links", by_log(desk), api.credentials, &CredentialsAPI::create_link},
        {"DELETE", "/api/links/<link_id>", by_log(any_account), api.credentials,
         &CredentialsAPI::delete_link},
        {"POST", "/api/me/device_link", active_accounts, api.credentials,
         &CredentialsAPI::create_device_link},
        {"POST", "/api/me/recovery_link", operators, api.credentials,
         &CredentialsAPI::create_recovery_link},
        {"GET", "/api/tokens", by_log(active_accounts), api.credentials,
         &CredentialsAPI::list_tokens},
        {"POST", "/api/tokens", active_accounts, api.credentials, &CredentialsAPI::create_token},
        {"DELETE", "/api/tokens/<token_id>", by_log(any_account), api.credentials,
         &CredentialsAPI::delete_token},
        {"GET", "/api/sessions", by_log(active_accounts), api.credentials,
         &CredentialsAPI::list_sessions},
        {"DELETE", "/api/sessions/<session_id>", by_log(any_account), api.credentials,
         &CredentialsAPI::end_session},
        {"POST", "/api/accounts/<account>/sign_out", by_log(any_account), api.credentials,
         &CredentialsAPI::sign_account_out},
        {"GET", "/api/audit", auditors, api.accounts, &AccountsAPI::read_audit_log},

        // Images
        {"POST", "/api/images", by_log(sellers), api.images, &ImagesAPI::upload},
        {"GET", "/api/images/<sha256>", anybody, api.images, &ImagesAPI::read},
        {"DELETE", "/api/images/<sha256>", by_log(operators), api.images, &ImagesAPI::remove},

        // Documentation and health
        {"GET", "/openapi.json", anybody, api.house, &HouseAPI::read_documentation},
        {"GET", "/docs", anybody, api.house, &HouseAPI::read_documentation},
        {"GET", "/docs/<file>", anybody, api.house, &HouseAPI::read_documentation},
        {"GET", "/livez", anybody, api.house, &HouseAPI::read_liveness},
        {"GET", "/readyz", anybody, api.house, &HouseAPI::read_readiness},
    };
}

// These have a port of their own, too.
std::vector<Route> go_routes(GoDialectHandler& go) {
    return {
        // The body names a command. "list" is for anybody, "place_bid" for by_log(bidders),
        // "create" and "close" for by_log(sellers). Refusals have status 200 in this dialect.
        {"POST", "/auction.AuctionGateway/Execute", anybody, go, &GoDialectHandler::execute},
        {"POST", "/auction.AuctionGateway/GetHistory", anybody, go, &GoDialectHandler::get_history},
    };
}

bool needs_credential_first(const JSONRequest& request) {
    const bool writes = request.method() == "POST" || request.method() == "PATCH";
    return writes && request.path().starts_with("/api/auctions");
}

}  // namespace gavel::gateway
