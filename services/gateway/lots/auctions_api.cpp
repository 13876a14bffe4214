#include "services/gateway/lots/auctions_api.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/headers.h"
#include "common/http/static_files.h"
#include "services/contract/api/request_check.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/json_reader.h"
#include "services/gateway/lots/bulk_create.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

// Derives the ETag from the response body. This is for lists that do not come from the view, and so
// have no log index to derive it from.
Responder tagging_content(Headers known, bool is_page, const Responder& respond) {
    return Responder([known = std::move(known), is_page, respond](Response answer) {
        if (is_page) answer = with_next_page(std::move(answer));
        respond(answer.status == 200 ? with_content_tag(known, std::move(answer))
                                     : std::move(answer));
    });
}

// Adds the auction's price and closing time to a body that is a JSON object.
void add_current_price(Response& refusal, const AuctionDocument& auction) {
    JSONReader in(refusal.body);
    std::string body;
    {
        JSONObject out(body);
        in.object([&](std::string_view name) { out.begin(name) += in.raw(); });
        in.end();
        out.money("current_bid", auction.price(auction.current().bid_count));
        out.time("closing_time", auction.closing_time_us());
    }
    if (in.ok()) refusal.body = std::move(body);
}

// A read goes to the auction service if the view turns out to have a reference, because only that
// service knows who may read it.
std::optional<JSONRequest> copy_unless_anonymous(const JSONRequest& request) {
    return request.caller().is_anonymous() ? std::nullopt : std::optional(request);
}

}  // namespace

AuctionsAPI::AuctionsAPI(RouteGate& gate, Scheduler& loop, AuctionsView& view, WritePath& writes,
                         Relay& relay, const Activity& activity)
    : PublicHandler(gate),
      loop_(loop),
      view_(view),
      writes_(writes),
      relay_(relay),
      activity_(activity) {
    const std::string auction = "/api/auctions/<auction_id>";
    route("POST", "/api/auctions", &AuctionsAPI::create);
    route("POST", "/api/auctions/bulk", &AuctionsAPI::create_many, {.checks_own_body = true});
    route("PATCH", auction, &AuctionsAPI::edit);
    route("POST", auction + "/bid", &AuctionsAPI::place_bid, {.checks_own_body = true});
    route("POST", auction + "/bids/bulk", &AuctionsAPI::place_bids);
    route("POST", auction + "/buy_now", &AuctionsAPI::send_purchase);
    route("POST", auction + "/retract", &AuctionsAPI::send_action);
    route("POST", auction + "/close", &AuctionsAPI::close);
    route("POST", auction + "/cancel", &AuctionsAPI::cancel);
    route("POST", auction + "/corrections", &AuctionsAPI::correct);
    route("POST", auction + "/offer/accept", &AuctionsAPI::send_purchase);
    route("POST", auction + "/offer/decline", &AuctionsAPI::send_action);
    route("GET", "/api/auctions", &AuctionsAPI::list);
    route("GET", auction, &AuctionsAPI::read);
}

void AuctionsAPI::create(const JSONRequest& request, const Responder& respond) {
    writes_.create(request, request.object(), respond);
}

Task<Response> AuctionsAPI::create_many(const JSONRequest& request) {
    return create_auctions(loop_, writes_, request);
}

void AuctionsAPI::edit(const JSONRequest& request, const Responder& respond) {
    const std::uint64_t id = auction_id_of(request);
    writes_.send_body(request, "/auctions/" + std::to_string(id), id, respond);
}

void AuctionsAPI::place_bid(const JSONRequest& request, const Responder& respond) {
    // A bid in its usual form has no unknown name, and is read without a JSON document.
    if (auto usual = read_usual_bid(request.body(), request.caller())) {
        return send_bid(request, std::move(*usual), respond);
    }
    static const auto& operation = api::operation_at("POST", "/api/auctions/<auction_id>/bid");
    limit_json_values(request);
    api::with_warnings(api::check_request(operation, request, api::Checked::body), respond,
                       [&](const Responder& warning) {
                           send_bid(request, read_bid(request.object(), request.caller()), warning);
                       });
}

void AuctionsAPI::send_bid(const JSONRequest& request, BidInput&& bid, const Responder& respond) {
    const auto id = auction_id_of(request);
    // Bids on a sealed auction are not measured. The activity figures are public, and nobody may
    // learn when a sealed auction receives a bid.
    const AuctionDocument* const auction = view_.find(id);
    const bool is_sealed = auction != nullptr && auction->hides_bids();
    auto finish = [durations = is_sealed ? nullptr : activity_.bid_durations(), &loop = loop_,
                   began_us = loop_.now_us(), wants_price = wants_problem(request.headers()),
                   &view = view_, life = view_.life(), id,
                   respond = Responder(respond)](Response&& response) {
        if (durations != nullptr) durations->add_us(loop.now_us() - began_us);
        if (response.status == 409 && wants_price && !life.expired()) {
            if (const auto* const current = view.find(id)) add_current_price(response, *current);
        }
        respond(std::move(response));
    };
    writes_.bid(request, id, std::move(bid), std::move(finish));
}

void AuctionsAPI::place_bids(const JSONRequest& request, const Responder& respond) {
    // If the id is not a number, 0 is sent, and the response reports for each bid that the auction
    // does not exist.
    const auto id = parse_id(request.path_parameter("auction_id"));
    writes_.bulk(request, id.value_or(0), respond);
}

void AuctionsAPI::send_action(const JSONRequest& request, const Responder& respond) {
    send_for_bidder(request, std::nullopt, respond);
}

void AuctionsAPI::send_purchase(const JSONRequest& request, const Responder& respond) {
    const auto amount = Fields(request.object()).find("amount");
    send_for_bidder(request, amount ? std::optional(amount->money()) : std::nullopt, respond);
}

void AuctionsAPI::send_for_bidder(const JSONRequest& request, std::optional<Money> ceiling,
                                  const Responder& respond) {
    const std::string bidder = read_bidder(request.object(), request.caller());
    const std::string path = path_after_api(request);
    const auto end_of_id = path.find('/', std::string_view("/auctions/").size());
    writes_.send_action(request, auction_id_of(request), path.substr(end_of_id + 1), bidder,
                        respond, ceiling);
}

void AuctionsAPI::close(const JSONRequest& request, const Responder& respond) {
    writes_.close(request, auction_id_of(request), respond);
}

void AuctionsAPI::cancel(const JSONRequest& request, const Responder& respond) {
    writes_.send_action(request, auction_id_of(request), "cancel", "", respond);
}

void AuctionsAPI::correct(const JSONRequest& request, const Responder& respond) {
    writes_.correct(request, auction_id_of(request), respond);
}

void AuctionsAPI::list(const JSONRequest& request, const Responder& respond) {
    const auto query = AuctionListQuery::read(request);
    if (!has_list(view_, query)) return list_at_service(request, query.paged, respond);
    when_current(
        request, respond,
        [this, query, respond, known = known_tags(request), own = copy_unless_anonymous(request)] {
            if (own && view_.has_references()) return list_at_service(*own, query.paged, respond);
            respond(from_view(with_etag(known, query.without_bids, view_.last_event_index(),
                                        [&] { return list_answer(loop_, view_, query); })));
        });
}

void AuctionsAPI::list_at_service(const JSONRequest& request, bool is_page,
                                  const Responder& respond) {
    relay_.read(request, tagging_content(known_tags(request), is_page, respond));
}

void AuctionsAPI::read(const JSONRequest& request, const Responder& respond) {
    const bool may_be_forgotten =
        view_.complete_after() != 0 && view_.find(auction_id_of(request)) == nullptr;
    if (may_be_forgotten) return tasks_.add(read_at_service(request, respond));
    when_current(request, respond,
                 [this, id = auction_id_of(request), without_bids = read_without_bids(request),
                  respond, known = known_tags(request), own = copy_unless_anonymous(request)] {
                     const auto entry = view_.find_entry(id);
                     if (entry == nullptr)
                         return respond(from_view(JSONResponse::error(404, "auction not found")));
                     if (own && entry->has_reference)
                         return tasks_.add(read_at_service(*own, respond));
                     respond(from_view(with_etag(known, without_bids, entry->changed_index, [&] {
                         return auction_answer(loop_, {entry, &entry->document},
                                               entry->document.current(), without_bids);
                     })));
                 });
}

Task<> AuctionsAPI::read_at_service(JSONRequest request, Responder respond) {
    const bool without_bids = read_without_bids(request);
    Response answer = co_await relay_.fetch(request);
    const auto changed = answer.headers.find(changed_header);
    const auto index = changed ? parse_number<std::uint64_t>(*changed) : std::nullopt;
    answer.headers.remove(changed_header);
    if (!index || answer.status != 200) co_return respond(std::move(answer));
    Response tagged = with_etag(known_tags(request), without_bids, *index,
                                [&answer] { return std::move(answer); });
    // The tag is the same with and without a reference.
    if (!request.caller().is_anonymous()) tagged.headers.set("Cache-Control", "private, no-cache");
    respond(std::move(tagged));
}

void AuctionsAPI::when_current(const JSONRequest& request, const Responder& respond,
                               std::function<void()> then) {
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    view_.when_reached(std::max(min_index, writes_.acknowledged_index()), respond, std::move(then));
}

// Reports the index of the last public event, because the view's own index would reveal the number
// of hidden bids.
Response AuctionsAPI::from_view(Response answer) const {
    answer.headers.set("Gavel-Index", std::to_string(view_.last_event_index()));
    return answer;
}

Response AuctionsAPI::with_etag(const Headers& known, bool without_bids, std::uint64_t index,
                                const std::function<Response()>& render) const {
    const std::string etag = state_tag(view_.log_part_at(index), index, without_bids);
    Response answer = has_current(known, etag) ? not_modified() : render();
    answer.headers.set("ETag", etag);
    answer.headers.set("Cache-Control", "no-cache");  // caches must revalidate it
    answer.headers.set("Vary", "Prefer");
    return answer;
}

}  // namespace gavel::gateway
