#include "services/auction/api/auction_handler.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>
#include <vector>

#include "services/auction/api/answers.h"
#include "services/auction/api/repeated_writes.h"
#include "services/contract/api/request_check.h"
#include "services/contract/input.h"

namespace gavel::auction {

// The handlers of each subject. Each of these functions is defined in the source file of its name.

// lots/
MakeHandler auctions_handler, reserves_handler, settlement_handler, images_handler;
// bids/
MakeHandler bids_handler, live_handler, receipts_handler;
// sales/
MakeHandler sales_handler, open_work_handler;
// items/
MakeHandler items_handler;
// tickets/
MakeHandler seats_handler, door_handler;
// guests/
MakeHandler guests_handler;
// accounts/
MakeHandler accounts_handler, people_handler, codes_handler;
// invoices/
MakeHandler invoices_handler;
// payments/
MakeHandler payments_handler;
// cards/
MakeHandler cards_handler, card_payments_handler, saved_card_handler, charges_handler;
// gifts/
MakeHandler gifts_handler;
// mails/
MakeHandler announcements_handler, mail_facts_handler;
// settings/
MakeHandler settings_handler, house_setup_handler, repository_handler;
// transactions/
MakeHandler transactions_handler;
// log/
MakeHandler log_handler, attachments_handler, requests_handler, outage_handler, restore_handler;

namespace {

// If two routes match a request, the earlier one answers it.
constexpr std::array handler_makers{
    auctions_handler,     reserves_handler, settlement_handler,  images_handler,
    bids_handler,         live_handler,     receipts_handler,    sales_handler,
    open_work_handler,    items_handler,    seats_handler,       door_handler,
    guests_handler,       accounts_handler, people_handler,      codes_handler,
    invoices_handler,     payments_handler, cards_handler,       card_payments_handler,
    saved_card_handler,   charges_handler,  gifts_handler,       announcements_handler,
    mail_facts_handler,   settings_handler, house_setup_handler, repository_handler,
    transactions_handler, log_handler,      attachments_handler, requests_handler,
    outage_handler,       restore_handler};

bool checks_own_body(const api::Operation& operation) {
    // A usual bid is read without a JSON document. For accounts, the gateway composes other bodies.
    return &operation == &api::operation_at("POST", "/api/auctions/<auction_id>/bid") ||
           &operation == &api::operation_at("POST", "/api/accounts") ||
           &operation == &api::operation_at("PATCH", "/api/accounts/<account>");
}

// Services add query parameters of their own. Those that lack the cluster's secret are anonymous.
void check_query_of_client(const api::Operation& described, const JSONRequest& request) {
    if (request.is_from_service()) return;
    if (request.caller().is_anonymous()) return api::check_query_values(described, request);
    api::Operation operation = described;
    std::vector<std::string_view> known(operation.query.begin(), operation.query.end());
    for (const std::string_view of_nodes : {"level", "min_index"}) {
        if (std::ranges::count(known, of_nodes) == 0) known.push_back(of_nodes);
    }
    operation.query = known;
    api::check_request(operation, request, api::Checked::query);
}

// Clients can also call this service directly, and a gateway of another release may know other
// fields. So a route checks the same names and values as its public counterpart under /api.
void check_requests(Router& router) {
    for (const Router::Route* const route : router.routes()) {
        const auto* const operation = api::find_operation(route->method, "/api" + route->pattern);
        if (operation == nullptr) continue;
        const auto check = [operation, checks_body = !checks_own_body(*operation)](
                               const auto& request, const auto& respond, const auto& next) {
            check_query_of_client(*operation, request);
            if (!checks_body) return next.answer(request, respond);
            auto ignored = api::check_request(*operation, request, api::Checked::body);
            if (request.is_from_service()) ignored.clear();  // the gateway has listed them
            api::with_warnings(std::move(ignored), respond,
                               [&](const Responder& warning) { next.answer(request, warning); });
        };
        router.decorate(operation->method, std::string(route->pattern), check);
    }
}

}  // namespace

AuctionHandler::AuctionHandler(Attachments& attachments, AccessMode mode,
                               std::uint64_t max_image_bytes, const StripeSettings& stripe)
    : JSONRequestHandler("auction_service"),
      house_(attachments.house()),
      image_library_(attachments, max_image_bytes),
      submitter_(house_, image_library_, mode),
      courier_(house_, people_, stripe) {
    const SubjectHandler::Parts parts{submitter_, image_library_, people_, courier_, router()};
    for (MakeHandler* const make : handler_makers) {
        handlers_.push_back(make(parts));
        router().include(handlers_.back()->router(),
                         std::bind_front(&AuctionHandler::read_archived, this));
    }
    check_requests(router());
    doubt_refusals_of_repeated_writes(router());
    add_health_routes();
}

void AuctionHandler::read_archived(const JSONRequest& request, const Responder& respond,
                                   const Router::Route& next) const {
    const auto id = parse_id(request.path_parameter("auction_id"));
    if (!id || !house_.live().book().may_have_left(*id)) return next.answer(request, respond);
    house_.read_archived(*id, [&next, request, respond](AuctionHouse::ArchiveRead read) {
        if (read == AuctionHouse::ArchiveRead::unavailable) return respond(archive_unavailable());
        next.answer(request, respond);
    });
}

void AuctionHandler::append_to(MetricsPage& page) const {
    submitter_.bid_metrics().append_to(page);
    image_library_.append_to(page);
    page.gauge("gavel_log_index", "The last log entry that the book has applied.", {},
               static_cast<double>(house_.live().book().last_index()));
    double archived = 0;
    for (const auto& [id, sale] : house_.live().book().sales().all()) {
        if (sale.has_archived_ledger()) ++archived;
    }
    page.gauge("gavel_archived_ledgers", "Settled sales whose invoices have left memory.", {},
               archived);
    page.gauge("gavel_cards_failing",
               "1 while Stripe is unreachable, or refuses the house's calls.", {},
               courier_.status().problems().empty() ? 0 : 1);
}

}  // namespace gavel::auction
