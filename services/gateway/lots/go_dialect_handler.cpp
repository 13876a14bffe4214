#include "services/gateway/lots/go_dialect_handler.h"

#include <string_view>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/json_request.h"
#include "common/http/piece_stream.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/gateway/lots/go_history.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

constexpr std::int64_t default_duration_seconds = 60;

json object_field(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_object() ? *found : json();
}

bool is_positive(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number() && *found > 0;
}

// Throws HTTPError, whose status does not matter: refusals have 200 in this dialect.
std::uint64_t read_auction_id(const JSONRequest& request) {
    const std::string text = text_member(object_field(request.object(), "auction"), "id");
    if (text.empty()) throw bad_request("auction id required");
    const auto id = parse_id(text);
    if (!id) throw HTTPError(404, "auction not found");
    return *id;
}

json go_auction(const json& auction) {
    json result = json::object();
    for (const char* name : {"id", "name", "description", "starting_bid", "current_bid",
                             "highest_bidder", "duration_seconds"}) {
        const auto& value = auction.at(name);
        const bool empty = value.is_null() || value == "" || value == 0;
        if (!empty) result[name] = value;
    }
    result["status"] = auction.at("status") == "OPEN" ? "OPEN" : "CLOSED";
    const auto closing_time = static_cast<std::int64_t>(auction.at("closing_time").get<double>());
    if (closing_time != 0) result["closing_time"] = closing_time;
    return result;
}

Response refused(const std::string& message) {
    return JSONResponse(200, json{{"message", message}});
}

// Translates the REST API's answer to a write. Throws json::exception for an invalid one.
Response translate_write(const Response& answer) {
    const json body = try_parse_json(answer.body);
    if (answer.status < 300) {
        return JSONResponse(200, json{{"ok", true}, {"auction", go_auction(body.at("auction"))}});
    }
    if (answer.status == 404) return refused("auction not found");
    if (answer.status == 409) {
        const std::string_view code = answer.headers.find(error_header).value_or("");
        if (code == "over_limit") return refused(text_member(body, "message"));
        if (!body.contains("error")) return refused("bid must exceed current");
        return refused(code == "not_open" ? "auction is not open" : text_member(body, "error"));
    }
    const bool is_refused = answer.status == 400 || answer.status == 401 || answer.status == 403;
    if (is_refused && body.contains("error")) return refused(body.at("error").get<std::string>());
    return answer;  // 422, 503 and others mean the same in both dialects
}

// The answer to "list", with the auctions as they are now, piece by piece.
class GoAuctionList {
  public:
    explicit GoAuctionList(const AuctionsView& view) : view_(view), life_(view.life()) {
        items_.reserve(view.auctions().size());
        for (const auto* auction : view.auctions())
            items_.emplace_back(auction->id(), auction->current());
    }

    // Appends the next piece.
    Piece operator()(std::string& out) {
        if (life_.expired()) return Piece::lost;
        for (std::size_t count = 0; next_ < items_.size(); ++next_, ++count) {
            if (count == limits::go_piece_auctions || out.size() >= limits::response_piece_bytes)
                return Piece::more;
            const auto& [id, version] = items_[next_];
            const AuctionDocument* const auction = view_.find(id);
            if (auction == nullptr) continue;  // forgotten in the meantime
            std::string text;
            auction->append_json(text, version, true);
            out += std::exchange(has_begun_, true) ? "," : R"({"auctions":[)";
            out += json_text(go_auction(parse_json(text)));
        }
        out += has_begun_ ? R"(],"ok":true})" : R"({"ok":true})";
        return Piece::last;
    }

  private:
    const AuctionsView& view_;
    std::weak_ptr<const bool> life_;
    std::vector<std::pair<std::uint64_t, AuctionDocument::Version>> items_;  // by id
    std::size_t next_ = 0;
    bool has_begun_ = false;
};

WritePath::Callback with_translation(const Responder& respond) {
    return [respond](const Response& answer) {
        try {
            Response translated = translate_write(answer);
            name_account(answer.headers, translated.headers);
            for (const char* name : {replayed_header, warning_header}) {
                if (const auto value = answer.headers.find(name))
                    translated.headers.set(name, *value);
            }
            respond(std::move(translated));
        } catch (const json::exception&) {
            respond(unreadable_answer());
        }
    };
}

// This dialect has no list of bids, so the services need not send it.
JSONRequest request_without_bids(JSONRequest request) {
    request.headers().add("Prefer", "return=minimal");
    return request;
}

}  // namespace

GoDialectHandler::GoDialectHandler(RouteGate& gate, Scheduler& scheduler, AuctionsView& view,
                                   WritePath& writes, ServiceClient& history, AuditQueue& audit)
    : PublicHandler(gate),
      scheduler_(scheduler),
      view_(view),
      writes_(writes),
      history_(history),
      audit_(audit) {
    route("POST", "/auction.AuctionGateway/Execute", &GoDialectHandler::execute);
    route("POST", "/auction.AuctionGateway/GetHistory", &GoDialectHandler::get_history);
}

WritePath::Callback GoDialectHandler::translated(const JSONRequest& request, Audit::When when,
                                                 const Responder& respond) {
    return [record = audit_.recorder(request, Audit(when, "command bidder")),
            translate = with_translation(respond)](Response answer) {
        record(answer);
        translate(std::move(answer));
    };
}

void GoDialectHandler::execute(const JSONRequest& request, const Responder& respond) {
    const std::string command = text_member(request.object(), "command");
    try {
        if (command == "create") return create(request, respond);
        if (command == "place_bid") return place_bid(request, respond);
        if (command == "close") return close(request, respond);
        if (command == "list") return list(respond);
        respond(refused("unknown command"));
    } catch (const HTTPError& refusal) {
        respond(refused(refusal.what()));
    }
}

void GoDialectHandler::create(const JSONRequest& request, const Responder& respond) {
    json auction = object_field(request.object(), "auction");
    if (auction.is_null()) throw bad_request("missing auction payload");
    if (text_member(auction, "name").empty()) throw bad_request("name is required");
    if (!is_positive(auction, "starting_bid")) throw bad_request("starting bid must be positive");
    const auto duration = auction.find("duration_seconds");
    if (duration == auction.end() || !duration->is_number() || *duration <= 0) {
        auction.erase("duration_seconds");
        if (!Fields(auction).find("closes_at"))
            auction["duration_seconds"] = default_duration_seconds;
    }
    // A client of this dialect has one type for the auction that it sends and the one it receives.
    for (const char* result : {"id", "current_bid", "highest_bidder", "status", "closing_time"}) {
        auction.erase(result);
    }
    writes_.create(request_without_bids(request), auction,
                   translated(request, Audit::When::refused, respond));
}

void GoDialectHandler::place_bid(const JSONRequest& request, const Responder& respond) {
    const auto& object = request.object();
    if (text_member(object_field(object, "auction"), "id").empty()) {
        throw bad_request("auction id required");
    }
    if (!is_positive(object, "bid_amount")) throw bad_request("bid must be positive");
    // Unlike the Python platform, the Go platform takes no number as a name.
    const auto named = object.find("bidder");
    if (named != object.end() && named->is_number() && !request.caller().has_credential()) {
        throw bad_request("bidder must be text");
    }
    const std::string bidder = read_bidder(object, request.caller());
    const Money amount = read_money(object.at("bid_amount"), "amount");
    writes_.bid(request_without_bids(request), read_auction_id(request), {bidder, amount},
                translated(request, Audit::When::for_others, respond));
}

void GoDialectHandler::close(const JSONRequest& request, const Responder& respond) {
    writes_.close(request_without_bids(request), read_auction_id(request),
                  translated(request, Audit::When::with_credential, respond));
}

void GoDialectHandler::list(const Responder& respond) {
    view_.when_reached(writes_.acknowledged_index(), respond, [this, respond] {
        respond(response_in_pieces(scheduler_, "application/json", GoAuctionList(view_)));
    });
}

Task<Response> GoDialectHandler::get_history(const JSONRequest& request) {
    return answer_go_history(scheduler_, history_, request, writes_.acknowledged_index());
}

}  // namespace gavel::gateway
