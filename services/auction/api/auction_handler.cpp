#include "services/auction/api/auction_handler.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "services/auction/api/answers.h"
#include "services/auction/api/handlers.h"
#include "services/auction/api/log/outage_handler.h"
#include "services/auction/api/mails/handlers.h"
#include "services/auction/api/settings/house_setup_handler.h"
#include "services/auction/api/settings/repository_handler.h"
#include "services/contract/api/unknown_names.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

bool checks_own_body(const api::Operation& operation) {
    // A usual bid is read without a JSON document. For accounts, the gateway composes other bodies.
    return &operation == &api::operation_at("POST", "/api/auctions/<auction_id>/bid") ||
           &operation == &api::operation_at("POST", "/api/accounts") ||
           &operation == &api::operation_at("PATCH", "/api/accounts/<account>");
}

// Services add query parameters of their own. Those that lack the cluster's secret are anonymous.
void check_query_of_client(api::Operation operation, const JSONRequest& request) {
    if (request.is_from_service() || !request.caller().has_credential()) return;
    std::vector<std::string_view> known(operation.query.begin(), operation.query.end());
    for (const std::string_view of_nodes : {"level", "min_index"}) {
        if (std::ranges::count(known, of_nodes) == 0) known.push_back(of_nodes);
    }
    operation.query = known;
    api::check_names(operation, request, api::Checked::query);
}

// Clients can also call this service directly, and a gateway of another release may know other
// fields. So a route checks the same names as its public counterpart under /api.
void check_names(Router& router) {
    for (const Router::Route* const route : router.routes()) {
        const auto* const operation = api::find_operation(route->method, "/api" + route->pattern);
        if (operation == nullptr) continue;
        const auto check = [operation, checks_body = !checks_own_body(*operation)](
                               const auto& request, const auto& respond, const auto& next) {
            check_query_of_client(*operation, request);
            if (!checks_body) return next.answer(request, respond);
            auto ignored = api::check_names(*operation, request, api::Checked::body);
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
    add(auctions_handler(submitter_));
    add(bids_handler(submitter_));
    add(receipts_handler(submitter_));
    add(live_handler(submitter_));
    add(sales_handler(submitter_, people_, courier_));
    add(items_handler(submitter_, courier_));
    add(guests_handler(submitter_, people_));
    add(seats_handler(submitter_, people_));
    add(door_handler(submitter_, people_));
    add(open_work_handler(submitter_.house(), people_, courier_));
    add(reserves_handler(submitter_.house()));
    add(settlement_handler(submitter_));
    add(transactions_handler(submitter_, router()));
    add(settings_handler(submitter_));
    add(announcements_handler(submitter_, people_));
    add(mail_facts_handler(house_));
    add(requests_handler(submitter_));
    add(house_setup_handler(attachments, people_));
    add(outage_handler(submitter_));
    add(repository_handler(attachments.house()));
    add(accounts_handler(submitter_, people_));
    add(codes_handler(house_));
    add(images_handler(submitter_, image_library_));
    add(people_handler(submitter_, attachments, people_));
    add(invoices_handler(submitter_, attachments, people_, courier_));
    add(cards_handler(submitter_, courier_));
    add(restore_handler(submitter_, courier_));
    add(saved_card_handler(submitter_, people_, courier_));
    add(charges_handler(submitter_, people_, courier_));
    add(attachments_handler(attachments));
    add(log_handler(house_));
    check_names(router());
    add_health_routes();
}

void AuctionHandler::add(std::unique_ptr<JSONRequestHandler> resource) {
    router().include(resource->router(), std::bind_front(&AuctionHandler::read_archived, this));
    resources_.push_back(std::move(resource));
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
