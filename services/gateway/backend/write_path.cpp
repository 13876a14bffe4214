#include "services/gateway/backend/write_path.h"

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>
#include <limits>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/headers.h"
#include "common/limits.h"
#include "services/contract/limits.h"
#include "services/gateway/backend/stream_position.h"

namespace gavel::gateway {
namespace {

std::string auction_path(std::uint64_t auction_id, std::string_view action) {
    std::string path = "/auctions/";
    append_number(path, auction_id);
    (path += '/') += action;
    return path;
}

// Without a bidder, the auction service takes the caller's account.
void add_bidder(JSONMembers& body, const std::string& bidder) {
    if (!bidder.empty()) body.text("bidder", bidder);
}

constexpr std::string_view lean_mark = "-lean";

// Nothing for a weak tag (W/), since If-Match compares strongly, and for a tag of another server.
std::optional<StreamEventId> parse_tag(std::string_view tag) {
    if (tag.size() < 2 || tag.front() != '"' || tag.back() != '"') return std::nullopt;
    tag = tag.substr(1, tag.size() - 2);
    if (tag.ends_with(lean_mark)) tag.remove_suffix(lean_mark.size());
    // A tag is the id of an event without the event's number within its entry.
    return StreamEventId::parse(std::string(tag) + ".0");
}

}  // namespace

WritePath::WritePath(Scheduler& loop, ServiceClient& auctions, ServiceClient& bidding,
                     const AuctionsView& view, Options options)
    : loop_(loop),
      transactions_(make_transaction_client(options.coordinator)),
      auctions_{&auctions, "auction service"},
      bidding_{&bidding, "bidding service", limits::behind_cluster_timeout_ms},
      coordinator_{transactions_.get(), "coordinator", limits::behind_cluster_timeout_ms, true},
      view_(view),
      options_(std::move(options)) {}

std::unique_ptr<TransactionClient> WritePath::make_transaction_client(ServiceClient* coordinators) {
    if (coordinators == nullptr) return nullptr;
    return std::make_unique<TransactionClient>(
        loop_, *coordinators, [this] { return std::max(view_.index(), acknowledged_index_); });
}

void WritePath::create(const JSONRequest& request, const nlohmann::json& auction,
                       Callback callback) {
    read_duration_seconds(auction);
    read_name(auction);
    read_starting_bid(auction);
    read_description(auction);
    const bool is_in_sale = !auction.value("sale_id", nlohmann::json()).is_null();
    if (coordinator_.client == nullptr || is_in_sale) {
        return send_or_put_to_vote(request, 0, "/auctions", json_text(auction),
                                   std::move(callback));
    }
    const nlohmann::json transaction{{"kind", "create"}, {"request", auction}};
    send(coordinator_, request, 0, "/transactions", json_text(transaction), std::move(callback));
}

void WritePath::close(const JSONRequest& request, std::uint64_t auction_id, Callback callback) {
    if (coordinator_.client == nullptr) {
        return send(auctions_, request, auction_id, auction_path(auction_id, "close"), {},
                    std::move(callback));
    }
    std::string body;
    {
        JSONObject transaction(body);
        transaction.text("kind", "close");
        transaction.text("auction_id", std::to_string(auction_id));
    }
    send(coordinator_, request, auction_id, "/transactions", std::move(body), std::move(callback));
}

void WritePath::bid(const JSONRequest& request, std::uint64_t auction_id, BidInput bid,
                    Callback callback) {
    // The original gateway converted every amount to a float, which its clients see in answers.
    bid.amount.notation = Money::Notation::decimal;
    std::string body;
    {
        JSONObject object(body);
        add_bidder(object, bid.bidder);
        object.money(bid.is_maximum ? "max_amount" : "amount", bid.amount);
    }
    Target target = target_of_bid(request, auction_id);
    target.is_for_bids = true;
    send(target, request, auction_id, auction_path(auction_id, "bid"), std::move(body),
         std::move(callback));
}

WritePath::Target WritePath::target_of_bid(const JSONRequest& request,
                                           std::uint64_t auction_id) const {
    if (corrected_.contains(auction_id)) return auctions_;
    if (options_.behind_bidding == nullptr || request.trace() != nullptr) return bidding_;
    return {options_.behind_bidding, auctions_.name};
}

void WritePath::bulk(const JSONRequest& request, std::uint64_t auction_id, Callback callback) {
    read_bulk_bids(request.object());
    send(bidding_, request, auction_id, auction_path(auction_id, "bids/bulk"),
         std::string(request.body()), std::move(callback));
}

void WritePath::send_action(const JSONRequest& request, std::uint64_t auction_id,
                            const std::string& action, const std::string& bidder, Callback callback,
                            std::optional<Money> ceiling) {
    std::string body;
    {
        JSONObject object(body);
        add_bidder(object, bidder);
        if (ceiling) object.money("amount", *ceiling);
    }
    send(auctions_, request, auction_id, auction_path(auction_id, action), std::move(body),
         std::move(callback));
}

void WritePath::correct(const JSONRequest& request, std::uint64_t auction_id, Callback callback) {
    corrected_.insert(auction_id);
    if (corrected_.size() > limits::max_unscreened_lots) corrected_.erase(corrected_.begin());
    send_body(request, auction_path(auction_id, "corrections"), auction_id, std::move(callback));
}

void WritePath::send_body(const JSONRequest& request, std::string path, std::uint64_t auction_id,
                          Callback callback) {
    send_or_put_to_vote(request, auction_id, std::move(path), std::string(request.body()),
                        std::move(callback));
}

// Only the auction service knows whether there is an added participant, and on what it votes.
void WritePath::send_or_put_to_vote(const JSONRequest& request, std::uint64_t auction_id,
                                    std::string&& path, std::string&& body, Callback callback) {
    if (coordinator_.client == nullptr) {
        return send(auctions_, request, auction_id, std::move(path), std::move(body),
                    std::move(callback));
    }
    const auto pending = std::make_shared<Callback>(std::move(callback));
    const auto respond = [pending](Response answer) {
        if (*pending) std::exchange(*pending, nullptr)(std::move(answer));
    };
    // Both steps share one time limit, although each client waits for a whole election.
    const std::int64_t end_us = loop_.now_us() + coordinator_.cluster_timeout_ms * 1'000;
    auto put_to_vote = lifetime_.guard([=, this](bool& has_begun) {
        has_begun = true;
        loop_.call_at(end_us, [respond, name = coordinator_.name] {
            respond(response_for(ServiceFailure::timed_out, name));
        });
        const nlohmann::json write{
            {"kind", "write"}, {"method", request.method()}, {"path", path}, {"body", body}};
        send(coordinator_, request, auction_id, "/transactions", json_text(write), respond);
    });
    send(auctions_, request, auction_id, std::move(path), std::move(body),
         [put_to_vote = std::move(put_to_vote), respond](Response answer) mutable {
             bool is_put_to_vote = false;
             if (answer.headers.find(error_header) == "needs_transaction")
                 put_to_vote(is_put_to_vote);
             if (!is_put_to_vote) respond(std::move(answer));
         });
}

Task<Response> WritePath::call(ServiceRequest request) {
    return task_from<Response>([&](const auto& done) { send(std::move(request), done); });
}

void WritePath::send(const Target& target, const JSONRequest& request, std::uint64_t auction_id,
                     std::string&& path, std::string&& body, Callback callback) {
    ServiceRequest outgoing = forwarded(request, std::move(path), std::move(body));
    if (!add_condition(outgoing, request, auction_id)) {
        return callback(JSONResponse::unavailable("the auctions are being read, try again"));
    }
    transmit(target, std::move(outgoing), request.prefers_minimal(), std::move(callback));
}

void WritePath::transmit(const Target& target, ServiceRequest&& outgoing,
                         std::optional<bool> without_bids, Callback callback) {
    const bool must_be_repeatable = target.is_transaction || options_.has_replicas();
    if (must_be_repeatable && target.cluster_timeout_ms != 0) {
        outgoing.timeout_ms = target.cluster_timeout_ms;
    }
    if (target.is_transaction) outgoing.method = "POST";
    const std::uint64_t number = must_be_repeatable ? add_write_number(outgoing) : 0;
    auto finish = lifetime_.guard([this, number, without_bids,
                                   is_bid = target.is_for_bids](Response& answer) {
        if (is_bid && answer.status < 500) {
            bid_failures_.note_decision();
        } else if (is_bid) {
            bid_failures_.note_failure(loop_.now_us());
        }
        const auto index = parse_number<std::uint64_t>(
            answer.headers.find("Gavel-Index").value_or(std::string_view()));
        acknowledged_index_ = std::max(acknowledged_index_, index.value_or(0));
        in_flight_.erase(number);
        if (without_bids && index && answer.status < 300 && view_.caught_up()) {
            answer.headers.set("ETag", state_tag(view_.log_part_at(*index), *index, *without_bids));
        }
    });
    target.client->send(std::move(outgoing),
                        [service = target.name, finish = std::move(finish),
                         callback = std::move(callback)](ServiceResult&& result) mutable {
                            Response answer = passed_back(std::move(result), service);
                            finish(answer);
                            callback(std::move(answer));
                        });
}

bool WritePath::add_condition(ServiceRequest& outgoing, const JSONRequest& request,
                              std::uint64_t auction_id) const {
    const auto if_match = request.header("If-Match");
    if (!if_match || auction_id == 0) return true;
    if (!view_.caught_up()) return false;
    outgoing.headers.set(unchanged_since_header,
                         std::to_string(unchanged_since(*if_match, view_, auction_id)));
    return true;
}

std::uint64_t WritePath::add_write_number(ServiceRequest& outgoing) {
    if (outgoing.headers.find("Idempotency-Key")) return 0;
    const std::uint64_t number = ++last_number_;
    in_flight_.insert(in_flight_.end(), number);
    std::array<char, 17> gateway{};
    std::snprintf(gateway.data(), gateway.size(), "%016" PRIx64, options_.gateway_id);
    outgoing.headers.set(write_number_header, std::string(gateway.data()) + "-" +
                                                  std::to_string(number) + "-" +
                                                  std::to_string(*in_flight_.begin()));
    outgoing.idempotent = true;
    return number;
}

std::string state_tag(const std::string& log_id, std::uint64_t index, bool without_bids) {
    constexpr std::size_t most_other_bytes = 30;
    std::string tag;
    tag.reserve(log_id.size() + most_other_bytes);
    append_number(((tag += '"') += log_id) += '-', index);
    if (without_bids) tag += lean_mark;
    tag += '"';
    return tag;
}

std::uint64_t unchanged_since(std::string_view if_match, const AuctionsView& view,
                              std::uint64_t auction_id) {
    std::uint64_t newest = 0;
    while (!if_match.empty()) {
        const auto element = if_match.substr(0, if_match.find(','));
        if_match.remove_prefix(std::min(if_match.size(), element.size() + 1));
        const auto tag = without_outer_blanks(element);
        if (tag == "*") return std::numeric_limits<std::uint64_t>::max();
        const auto seen = parse_tag(tag);
        if (!seen || seen->log_id != view.log_part_at(seen->position.index)) continue;
        newest = std::max(newest, seen->position.index);
    }
    const auto entry = view.find_entry(auction_id);
    const bool is_current = entry != nullptr && entry->changed_index == newest;
    return is_current ? std::max(newest, view.index()) : newest;
}

}  // namespace gavel::gateway
