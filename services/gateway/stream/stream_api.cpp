#include "services/gateway/stream/stream_api.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/compression.h"
#include "common/http/invalid_field.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::gateway {
namespace {

// The last event that a reconnecting subscriber has received. The header takes precedence over the
// query, because a browser that reconnects repeats its old URL with a new header.
std::optional<StreamEventId> last_event_of(const JSONRequest& request) {
    if (const auto header = request.header("Last-Event-ID")) return StreamEventId::parse(*header);
    if (const auto query = request.query("last_event_id")) return StreamEventId::parse(*query);
    return std::nullopt;
}

// Returns the ids in the given order, without duplicates.
std::vector<std::uint64_t> read_named_lots(std::string_view text) {
    std::vector<std::uint64_t> lots;
    for (const auto part : std::views::split(text, ',')) {
        const auto id = parse_id(std::string_view(part));
        if (!id)
            throw invalid_field("lots", "lots must be ids of auctions, with commas between them");
        if (std::find(lots.begin(), lots.end(), *id) == lots.end()) lots.push_back(*id);
    }
    return lots;
}

// Returns nothing if the request has no `lots` parameter.
std::optional<ViewerRequest> read_viewer(const JSONRequest& request, const StreamShape& shape) {
    const auto lots = request.query("lots");
    if (!lots) return std::nullopt;
    if (shape.auction_id) throw invalid_field("auction_id", "give lots or auction_id, not both");
    for (const std::string name : {"lean", "notices"}) {
        if (request.query(name) == "0")
            throw invalid_field(name, "with lots, " + name + " is always 1");
    }
    ViewerRequest viewer{.lots = read_named_lots(*lots),
                         .sale_id = shape.sale_id,
                         .has_quick_pings = shape.has_quick_pings,
                         .is_gzip = accepts_gzip(request.headers()),
                         .last_event = last_event_of(request)};
    if (const auto text = request.query("bidder")) {
        std::string name = normalize_name(*text);
        if (name.empty()) throw invalid_field("bidder", "bidder must be a name");
        viewer.bidders.push_back(std::move(name));
    } else if (!request.caller().name.empty()) {
        viewer.bidders.push_back(request.caller().name);
    }
    return viewer;
}

// Subscribes the stream to the notices for the caller's account and for the accounts that were
// merged into it, unless the request asks for a different bidder.
void add_account(ViewerRequest& viewer, const CallerAccount& caller) {
    if (caller.number == house_account) return;
    std::vector<std::string> names = {name_of_account(caller.number)};
    for (const auto& number : caller.details.value("merged", nlohmann::json::array())) {
        names.push_back(name_of_account(number.get<AccountNumber>()));
    }
    if (!viewer.bidders.empty() && std::count(names.begin(), names.end(), viewer.bidders[0]) == 0) {
        return;
    }
    viewer.bidders = std::move(names);
    viewer.account = caller.number;
}

}  // namespace

StreamAPI::StreamAPI(RouteGate& gate, const AuctionsView& view, EventHub& hub,
                     const AccountLookup& lookup, AccessMode access)
    : PublicHandler(gate), view_(view), hub_(hub), lookup_(lookup), access_(access) {
    route("GET", "/api/updates/stream", &StreamAPI::subscribe);
    route("GET", "/api/updates", &StreamAPI::poll);
}

void StreamAPI::poll(const JSONRequest& request, const Responder& respond) {
    StreamShape shape;
    shape.without_bids = true;
    shape.sale_id = read_sale_query(request);
    shape.notices = request.query("notices") == "1";
    if (!view_.caught_up())
        return respond(JSONResponse::unavailable("the gateway is catching up, try again"));
    PollText text = hub_.poll(shape, last_event_of(request), accepts_gzip(request.headers()));
    Response response;
    response.body = std::move(text.bytes);
    // Not text/event-stream, by which a proxy may recognise what it holds back.
    response.headers.set("Content-Type", "text/plain; charset=utf-8");
    response.headers.set("Cache-Control", "no-store");
    if (text.is_gzip) {
        response.headers.set("Content-Encoding", "gzip");
        response.headers.set("Vary", "Accept-Encoding");
    }
    respond(std::move(response));
}

void StreamAPI::subscribe(const JSONRequest& request, const Responder& respond) {
    StreamShape shape;
    if (const auto text = request.query("auction_id")) {
        shape.auction_id = parse_id(*text);
        if (!shape.auction_id)
            throw invalid_field("auction_id", "auction_id must be an auction's id");
    }
    shape.sale_id = read_sale_query(request);
    shape.without_bids = request.query("lean") == "1";
    shape.notices = request.query("notices") == "1";
    shape.has_quick_pings = request.query("ping") == "1";
    const auto viewer = read_viewer(request, shape);
    if (access_ == AccessMode::tokens && viewer && !request.caller().is_house) {
        for (const std::string& name : viewer->bidders) {
            if (name != request.caller().name && !parse_account_name(name))
                throw token_refusal(request.caller());
        }
    }
    if (!view_.caught_up()) {
        return respond(JSONResponse::unavailable("the gateway is catching up, try again"));
    }
    auto place = hub_.take_place(request.client());
    if (place == nullptr) {
        return respond(JSONResponse::unavailable("too many subscribers, try again later", 5));
    }
    const auto start = [&hub = hub_, shape, viewer, last_event = last_event_of(request),
                        is_gzip = accepts_gzip(request.headers())](
                           const FairShare::Place& taken,
                           const std::optional<CallerAccount>& caller) {
        auto own = viewer;
        if (own && caller) add_account(*own, *caller);
        StreamingResponse response(
            [&hub, shape, own, last_event, is_gzip, taken](std::shared_ptr<StreamSink> sink) {
                if (own) return hub.subscribe_viewer(std::move(sink), *own, taken);
                hub.subscribe(std::move(sink), shape, last_event, taken, is_gzip);
            });
        response.headers.set("Vary", "Accept-Encoding");
        if (is_gzip) response.headers.set("Content-Encoding", "gzip");
        return response;
    };
    // Even in open mode a guest can have an account, and it must be looked up to deliver the
    // guest's own notices.
    const bool follows_account = viewer && request.caller().has_credential();
    if (access_ == AccessMode::open && !follows_account) return respond(start(place, std::nullopt));
    lookup_.guess(request, lifetime_.guard([this, respond, start, place = std::move(place),
                                            address = request.client(),
                                            name = request.caller().name](const auto& caller) {
        if (access_ == AccessMode::open) return respond(start(place, caller));
        const bool has_account = caller && caller->number != house_account;
        const auto counted = stream_quota_.take(
            place, address, has_account ? name_of_account(caller->number) : name);
        if (counted != nullptr) return respond(start(counted, caller));
        respond(JSONResponse::unavailable("too many streams of this account or address", 30));
    }));
}

}  // namespace gavel::gateway
