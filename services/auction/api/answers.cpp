#include "services/auction/api/answers.h"

#include <algorithm>
#include <cassert>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>
#include <utility>

#include "common/http/client/cluster_service_client.h"
#include "common/http/invalid_field.h"
#include "common/http/piece_stream.h"
#include "services/auction/api/bids/secret_bids.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

// The columns of book/outcome.def that describe the response.
struct OutcomeRow {
    // Does not compile unless the status and the text fit each other.
    consteval OutcomeRow(OutcomeCode outcome, int of_status, const char* of_code,
                         const char* of_field, std::string_view of_text)
        : status(of_status), code(of_code), field(of_field), text(of_text) {
        const bool has_text = !text.empty() || outcome == OutcomeCode::not_open;
        if (has_text ? status < 400 || status > 599 : status != 0) {
            throw std::logic_error("a refusal has an error status and a text; others have neither");
        }
    }

    int status;
    const char* code;
    const char* field;
    std::string_view text;
};

constexpr OutcomeRow outcome_rows[] = {
#define GAVEL_OUTCOME(name, permanence, status, code, field, text) \
    {OutcomeCode::name, status, code, field, text},
#include "services/auction/book/outcome.def"
#undef GAVEL_OUTCOME
};

const OutcomeRow& row_of(OutcomeCode code) {
    return outcome_rows[static_cast<std::size_t>(code)];
}

struct Refusal {
    ErrorStatus status;
    std::string_view message;
    const char* field = "";
};

// Nothing for accepted commands.
std::optional<Refusal> refusal_of(OutcomeCode code, AuctionStatus status) {
    const OutcomeRow& row = row_of(code);
    if (row.status == 0) return std::nullopt;
    if (code == OutcomeCode::not_open) {
        return {{ErrorStatus::in_header_only(row.status, row.code), reason_of(status)}};
    }
    if (*row.code == '\0') return {{row.status, row.text, row.field}};
    return {{{row.status, row.code}, row.text, row.field}};
}

// The texts of these codes name an auction, which a command on a sale or its ledger does not have.
std::optional<Refusal> refusal_in_sale(OutcomeCode code) {
    if (code == OutcomeCode::too_fine) {
        return {{{400, "too_fine"}, "the amount has more decimals than the sale's currency"}};
    }
    if (code == OutcomeCode::changed) return {{412, "the sale has changed since: read it again"}};
    return std::nullopt;
}

Response refused(std::string body, const char* code) {
    Response response = JSONResponse::rendered(409, std::move(body));
    response.headers.set(error_header, code);
    return response;
}

Response over_limit(std::int64_t left_units) {
    constexpr std::int64_t cent = Money::units_per_whole / 100;
    if (left_units == undisclosed_units) {
        return refused(R"({"ok":false,"message":"This bid exceeds your limit"})", "over_limit");
    }
    return refused(R"({"ok":false,"message":"This bid exceeds your limit: )" +
                       format_two_decimals({left_units - left_units % cent}) +
                       R"( is left","left":)" +
                       format_decimal({left_units, Money::Notation::decimal}) + '}',
                   "over_limit");
}

Response off_step(const NearestSteps& nearest) {
    std::string message(row_of(OutcomeCode::off_step).text);
    std::string amounts;
    const char* before = ": bid ";
    for (const auto& [name, units] :
         {std::pair("step_below", nearest.below), std::pair("step_above", nearest.above)}) {
        if (units == 0) continue;
        const std::string amount = format_decimal({units, Money::Notation::decimal});
        (message += std::exchange(before, " or ")) += amount;
        amounts.append(",\"").append(name).append("\":").append(amount);
    }
    return refused(R"({"ok":false,"message":")" + message + '"' + amounts + '}', "off_step");
}

// An auction with rules adds its public rule state, such as the least next bid.
Response too_low(const BidOutcome& outcome, const AuctionDocument* document) {
    if (document == nullptr || !document->has_rules()) return refused(too_low_body, "too_low");
    std::string body = R"({"ok":false,"message":"Bid is too low")";
    const std::string rule_state = document->rule_state(outcome.bid_count);
    if (!rule_state.empty()) body += ',';
    body += rule_state;
    return refused(body + '}', "too_low");
}

// One decided bid, alone or within a bulk answer.
Response render(const BidOutcome& outcome, const AuctionDocument* document, int success_status,
                bool lean) {
    if (outcome.code == OutcomeCode::too_low) return too_low(outcome, document);
    if (outcome.code == OutcomeCode::over_limit) return over_limit(outcome.left_units);
    if (outcome.code == OutcomeCode::off_step) return off_step(outcome.nearest);
    if (const auto refusal = refusal_of(outcome.code, outcome.status)) {
        return JSONResponse::error(
            invalid_field(refusal->field, std::string(refusal->message), refusal->status));
    }
    assert(document != nullptr);
    std::string body = R"({"auction":)";
    document->append_json(body, {outcome.bid_count, outcome.status}, lean);
    body += '}';
    return JSONResponse::rendered(success_status, std::move(body));
}

// The approximate length of the auctions in the answer. Each has all bids so far, so the length
// grows with the square of the number of bids.
std::size_t auctions_bytes(const Outcome& outcome, const AuctionDocument& document) {
    std::size_t bytes = 0;
    for (const auto& bid : outcome.bids) {
        if (bid.code != OutcomeCode::accepted) continue;
        bytes += document.size_bytes({bid.bid_count, bid.status});
    }
    return bytes;
}

// The body of a bulk answer, piece by piece.
class BulkResults {
  public:
    BulkResults(std::shared_ptr<const AuctionDocument> auction, const Outcome& outcome,
                std::vector<BulkItem> items, bool lean)
        : is_found_(outcome.code != OutcomeCode::not_found),
          auction_(std::move(auction)),
          bids_(outcome.bids),
          items_(std::move(items)),
          lean_(lean) {}

    std::size_t accepted() const {
        return static_cast<std::size_t>(std::count_if(
            bids_.begin(), bids_.end(), [](const auto& bid) { return is_accepted(bid); }));
    }

    Piece append_piece(std::string& out) {
        if (is_found_ && auction_ == nullptr) return Piece::lost;
        if (next_ == 0 && !text_) {
            out += R"({"submitted":)" + std::to_string(items_.size());
            out += R"(,"accepted":)" + std::to_string(accepted());
            out += R"(,"results":[)";
        }
        for (; next_ < items_.size(); ++next_) {
            if (out.size() >= limits::response_piece_bytes) return Piece::more;
            if (!text_) begin_result(out);
            if (text_) {
                if (!text_->append_piece(*auction_, out)) return Piece::more;
                text_.reset();
                out += '}';
            }
            out += '}';
        }
        out += "]}";
        return Piece::last;
    }

  private:
    static bool is_accepted(const BidOutcome& bid) { return bid.code == OutcomeCode::accepted; }

    // Appends the next result, except the auction of an accepted bid.
    void begin_result(std::string& out) {
        const BulkItem& item = items_[next_];
        if (next_ > 0) out += ',';
        out += R"({"bidder":)" + item.bidder_json;
        out += R"(,"amount":)" + item.amount_json;
        Response refusal;
        if (!item.refusal.empty()) {
            refusal = JSONResponse::error(400, item.refusal);
        } else if (!is_found_) {
            refusal = JSONResponse::error(404, row_of(OutcomeCode::not_found).text);
        } else {
            const BidOutcome& bid = bids_.at(next_bid_++);
            if (is_accepted(bid)) {
                out += R"(,"status":200,"response":{"auction":)";
                text_.emplace(AuctionDocument::Version{bid.bid_count, bid.status}, lean_);
                return;
            }
            refusal = render(bid, auction_.get(), 200, lean_);
        }
        out += R"(,"status":)" + std::to_string(refusal.status);
        out += R"(,"response":)" + refusal.body;
    }

    bool is_found_;
    std::shared_ptr<const AuctionDocument> auction_;
    std::vector<BidOutcome> bids_;  // of the items without a refusal
    std::vector<BulkItem> items_;
    bool lean_;
    std::size_t next_ = 0;
    std::size_t next_bid_ = 0;         // in bids_
    std::optional<AuctionText> text_;  // of the next result, if it is partly written
};

}  // namespace

Response answer_for(const Outcome& outcome, const AuctionDocument* document, int success_status,
                    bool lean) {
    const auto of_sale = outcome.sale_id == 0 ? std::nullopt : refusal_in_sale(outcome.code);
    Response response = of_sale ? JSONResponse::error(of_sale->status, of_sale->message)
                                : render({outcome.code, outcome.status, outcome.bid_count,
                                          outcome.left_units, outcome.nearest},
                                         document, success_status, lean);
    response.headers.add("Gavel-Index", std::to_string(outcome.index));
    if (response.status == 503) response.headers.set("Retry-After", "60");
    if (response.status == 401) response.headers.set("WWW-Authenticate", "Bearer");
    return response;
}

std::string_view refusal_text(const Outcome& outcome) {
    const auto refusal = refusal_of(outcome.code, outcome.status);
    return refusal ? refusal->message : "";
}

Response bulk_answer_for(Scheduler& scheduler, std::shared_ptr<const AuctionDocument> document,
                         const Outcome& outcome, std::vector<BulkItem> items, bool lean) {
    if (outcome.code != OutcomeCode::bulk && outcome.code != OutcomeCode::not_found) {
        return answer_for(outcome, document.get(), 200, lean);
    }
    const bool truncated = !lean && document != nullptr &&
                           auctions_bytes(outcome, *document) > limits::max_bulk_response_bytes;
    BulkResults results(std::move(document), outcome, std::move(items), lean || truncated);
    const bool any_accepted = results.accepted() > 0;
    Response response = response_in_pieces(
        scheduler, "application/json", [results = std::move(results)](std::string& out) mutable {
            return results.append_piece(out);
        });
    response.status = any_accepted ? 200 : 409;
    response.headers.set("Gavel-Index", std::to_string(outcome.index));
    if (truncated) response.headers.set("Gavel-Truncated", "true");
    return response;
}

AuctionId auction_id_of(const JSONRequest& request) {
    const auto id = parse_id(request.path_parameter("auction_id"));
    if (!id) throw HTTPError(404, "auction not found");
    return *id;
}

Response archive_unavailable() {
    return JSONResponse::unavailable(row_of(OutcomeCode::ledger_on_disk).text);
}

Response answer_for(SubmitError refusal) {
    switch (refusal) {
        case SubmitError::archive_unreadable: return archive_unavailable();
        case SubmitError::keys_unreadable:
            return JSONResponse::unavailable(row_of(OutcomeCode::key_on_disk).text);
        case SubmitError::key_quota: {
            auto response = JSONResponse::error(
                429,
                "this client has used too many idempotency keys, try again later or without one");
            response.headers.set("Retry-After", "1");
            return response;
        }
        case SubmitError::overloaded:
            return JSONResponse::unavailable("too many requests are waiting, try again");
        case SubmitError::log_full:
            return JSONResponse::unavailable("there is no room to store this, try again later", 5);
        case SubmitError::no_leader:
            return JSONResponse::unavailable("no leader is known at the moment, try again");
        case SubmitError::lost:
            return JSONResponse::error(
                504, "the leader changed before this was answered, it may have taken effect");
        case SubmitError::clocks_disagree:
            return JSONResponse::error(409,
                                       "this auction is on hold until an operator intervenes, "
                                       "because the servers' clocks disagree");
        case SubmitError::end_undecided:
            return JSONResponse::unavailable(
                "this auction may get more time because of an outage, try again");
        case SubmitError::old_node: {
            auto response = JSONResponse::error(
                {503, "not_upgraded"},
                "this is not possible until all nodes of the cluster are upgraded");
            response.headers.set("Retry-After", "60");
            return response;
        }
        case SubmitError::none: break;
    }
    // Not 503, which would say that nothing was done.
    return JSONResponse::error(504, "the log failed, the request may have taken effect");
}

namespace {

using nlohmann::json;
using State = TransactionTable::State;

const char* name_of(State state) {
    switch (state) {
        case State::prepared: return "PENDING";
        case State::committed: return "COMMIT";
        case State::aborted: break;
    }
    return "ABORT";
}

json text_or_null(const std::string& text) {
    return text.empty() ? json() : json(text);
}

bool has_voted_against(const TransactionTable::Entry& entry) {
    return entry.vote.code != OutcomeCode::prepared;
}

json votes_of(const TransactionTable::Entry& entry) {
    const auto& details = entry.details;
    json votes = json::object();
    for (const auto& name : details.participants) {
        const bool agreed = entry.state == State::committed ||
                            std::count(details.agreed.begin(), details.agreed.end(), name) > 0 ||
                            (name == own_participant_name && !has_voted_against(entry));
        const bool refused = name == details.refused_by ||
                             (name == own_participant_name && has_voted_against(entry));
        votes[name] = refused ? json("abort") : agreed ? json("commit") : json();
    }
    return votes;
}

}  // namespace

json transaction_json(const std::string& id, const TransactionTable::Entry& entry,
                      const PublicClock& clock) {
    const auto& details = entry.details;
    const auto seconds = [&clock](std::int64_t time_us) {
        return time_us == 0 ? json() : json(static_cast<double>(clock.at(time_us)) / 1e6);
    };
    std::string reason = details.reason;
    std::string refused_by = details.refused_by;
    if (has_voted_against(entry)) {
        refused_by = own_participant_name;
        const auto refusal = refusal_of(entry.vote.code, entry.vote.status);
        reason = refusal ? refusal->message : no_change_reason;
    }
    return {{"id", id},
            {"kind", details.creates ? "create"
                     : details.edits ? "edit"
                                     : "close"},
            {"auction_id",
             entry.vote.auction_id == 0 ? json() : json(std::to_string(entry.vote.auction_id))},
            {"name", details.name},
            {"state", name_of(entry.state)},
            {"votes", votes_of(entry)},
            {"acknowledged", details.acknowledged},
            {"reason", text_or_null(reason)},
            {"refused_by", text_or_null(refused_by)},
            {"started", seconds(entry.began_us)},
            {"deadline", seconds(entry.deadline_us)},
            {"decided", seconds(entry.decided_us)},
            {"finished", seconds(entry.needs_finish() ? details.finished_us : entry.decided_us)},
            {"position", entry.vote.index}};
}

}  // namespace gavel::auction
