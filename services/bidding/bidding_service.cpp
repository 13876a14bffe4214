#include "services/bidding/bidding_service.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "common/base/money.h"
#include "common/http/client/forwarding.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::bidding {
namespace {

// With accounts, no bid waits for the prices, so they are read in few pages with many events.
constexpr std::int64_t unscreened_pause_ms = 50;

// Compares valid amounts as money, so that 60.1 + 0.2 does not exceed 60.3. Negative numbers and
// others that are no amounts are compared as numbers, as the original platform does.
bool exceeds(double amount, double current_bid) {
    const auto offered = money_from_double(amount);
    const auto current = money_from_double(current_bid);
    if (offered.error || current.error) return amount > current_bid;
    return offered.money > current.money;
}

// A number or numeric text; 0 when it is missing.
double read_number(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    if (found == object.end()) return 0;
    if (found->is_number()) return found->get<double>();
    if (found->is_string()) {
        if (const auto number = parse_python_float(found->get_ref<const std::string&>())) {
            return *number;
        }
    }
    throw bad_request(std::string(name) + " must be numeric");
}

bool has_bidder(const nlohmann::json& object) {
    const auto found = object.find("bidder");
    if (found == object.end() || found->is_null()) return false;
    if (found->is_number()) return *found != 0;
    if (!found->is_string()) throw bad_request("bidder must be text");
    return !found->get_ref<const std::string&>().empty();
}

// Only the auction service knows the first answer to a repeated request: the retry of a successful
// bid is too low by now. Only the auction service checks conditions.
bool only_auction_service_can_refuse(const JSONRequest& request) {
    return request.header("Idempotency-Key") || request.header(unchanged_since_header) ||
           (request.header(write_number_header) && request.header(repeat_header));
}

// Nothing for a maximum bid, and for an invalid one, which the auction service refuses.
std::optional<Money> read_amount_of_bid(const JSONRequest& request) {
    try {
        const auto bid = read_bid(request);
        return bid.is_maximum ? std::nullopt : std::optional(bid.amount);
    } catch (const HTTPError&) {
        return std::nullopt;
    }
}

}  // namespace

bool only_passes_on(AccessMode access) {
    return access != AccessMode::open &&
           !service_logger("bidding_service")->should_log(LogLevel::debug);
}

void PriceBoard::apply(FeedPage page, std::function<void(bool)> done) {
    for (const auto& event : page.events) {
        if (event.index > index_) apply(event);
    }
    if (page.index > index_) index_ = page.index;
    done(true);
}

void PriceBoard::apply(const Event& event) {
    auto& auction = auctions_[event.auction_id];
    switch (event.type) {
        case Event::Type::created:
        case Event::Type::edited:
            auction.has_rules = event.has_rules();
            auction.price_units = auction.has_rules ? 0 : event.starting_bid.units;
            break;
        case Event::Type::corrected: auction = {0, auction.status, true}; break;
        case Event::Type::bid:
            if (!auction.has_rules) auction.price_units = event.amount.units;
            break;
        case Event::Type::closed:
        case Event::Type::ended: auction.status = event.status; break;
        case Event::Type::opened:
        case Event::Type::live:
        case Event::Type::paused:
        case Event::Type::extended:
        case Event::Type::retracted:
        case Event::Type::settled: break;
    }
    if (auctions_.size() > limits::max_screened_auctions) auctions_.erase(auctions_.begin());
}

void PriceBoard::add_book(const BookPage& page) {
    for (const auto& auction : page.auctions) {
        for (const auto& event : auction.events) apply(event);
    }
    if (page.next == 0) index_ = page.index;
}

void PriceBoard::restart(const std::string& log_id) {
    log_id_ = log_id;
    index_ = 0;
    auctions_.clear();
}

const KnownAuction* PriceBoard::find(std::uint64_t auction_id) const {
    const auto found = auctions_.find(auction_id);
    return found == auctions_.end() ? nullptr : &found->second;
}

BiddingService::BiddingService(Scheduler& scheduler, ServiceClient& auctions, AccessMode access)
    : JSONRequestHandler("bidding_service"),
      auctions_(auctions),
      access_(access),
      follower_(service(), scheduler, auctions, board_,
                access != AccessMode::open ? unscreened_pause_ms : 0) {
    route("POST", "/validate", internal(AnsweredBy::receiver), &BiddingService::validate_bid);
    route("POST", "/auctions/<auction_id>/bid", internal(AnsweredBy::receiver),
          &BiddingService::place_bid);
    route("POST", "/auctions/<auction_id>/bids/bulk", internal(AnsweredBy::receiver),
          &BiddingService::place_bids);
    add_health_routes([this] { return connected_health(follower_.connected()); });
}

Response BiddingService::validate_bid(const JSONRequest& request) {
    const auto& object = request.object();
    if (request.caller().has_credential()) {
        Fields(object).allow_only({"amount", "current_bid", "bidder"});
    }
    const double amount = read_number(object, "amount");
    const double current_bid = read_number(object, "current_bid");
    const bool named = has_bidder(object);
    if (!exceeds(amount, current_bid)) return JSONResponse::rendered(200, too_low_body);
    return JSONResponse::rendered(200, named ? R"({"ok":true,"message":"Bid accepted"})"
                                             : R"({"ok":false,"message":"Bidder is required"})");
}

void BiddingService::place_bid(const JSONRequest& request, const Responder& respond) {
    auto refusal = refuse(request);
    if (!refusal) return pass_on(auctions_, "auction service", relayed(request), respond);
    refusal->headers.set("Gavel-Index", std::to_string(board_.index()));
    respond(std::move(*refusal));
}

void BiddingService::place_bids(const JSONRequest& request, const Responder& respond) {
    pass_on(auctions_, "auction service", relayed(request), respond);
}

std::optional<Response> BiddingService::refuse(const JSONRequest& request) {
    // Without the feed, the auction service may have another log by now.
    if (access_ != AccessMode::open || only_auction_service_can_refuse(request) ||
        !follower_.connected()) {
        return std::nullopt;
    }
    const auto auction_id = parse_id(request.path_parameter("auction_id"));
    const auto* known = auction_id ? board_.find(*auction_id) : nullptr;
    if (known == nullptr) return std::nullopt;
    const auto amount = read_amount_of_bid(request);
    if (!amount) return std::nullopt;
    if (is_over(known->status)) {
        ++(known->status == AuctionStatus::ended ? refused_ended_ : refused_closed_);
        return JSONResponse::error(ErrorStatus::in_header_only(409, "not_open"),
                                   reason_of(known->status));
    }
    if (amount->units <= known->price_units) {
        ++refused_too_low_;
        auto refusal = JSONResponse::rendered(409, too_low_body);
        refusal.headers.set(error_header, "too_low");
        return refusal;
    }
    return std::nullopt;
}

void BiddingService::append_to(MetricsPage& page) const {
    follower_.append_to(page);
    for (const auto& [reason, count] :
         {std::pair("too_low", refused_too_low_), std::pair("closed", refused_closed_),
          std::pair("ended", refused_ended_)}) {
        page.counter("gavel_bids_screened_total",
                     "Bids that were refused before they reached the auction service.",
                     {{"reason", reason}}, count);
    }
}

}  // namespace gavel::bidding
