#include <utility>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/api/transactions/ballot_box.h"
#include "services/auction/book/decisions/transactions.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

constexpr auto acknowledgement = R"({"acknowledged":true})";

const nlohmann::json& member(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    if (found == object.end()) throw bad_request(std::string(name) + " is missing");
    return *found;
}

std::string read_transaction_id(const nlohmann::json& value) {
    std::string id = value.is_string() ? value.get<std::string>() : "";
    if (id.empty() || id.size() > limits::max_transaction_id_bytes) {
        throw bad_request("a transaction's id has 1 to " +
                          std::to_string(limits::max_transaction_id_bytes) + " bytes");
    }
    return id;
}

std::vector<std::string> read_names(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    std::vector<std::string> names;
    if (found == object.end() || !found->is_array()) return names;
    if (found->size() > limits::max_participants) throw bad_request("too many participants");
    for (const auto& entry : *found) {
        if (entry.is_string()) names.push_back(entry.get<std::string>());
    }
    return names;
}

// The messages of two-phase commit. The BallotBox votes and commits.
class TransactionsHandler : public SubjectHandler {
  public:
    explicit TransactionsHandler(const Parts& parts)
        : SubjectHandler(parts), ballots_(submitter_, parts.router) {
        // Each message carries the id of its transaction, so it can safely be repeated.
        constexpr RoutePolicy message = idempotent(internal(AnsweredBy::leader));
        route("POST", "/two_phase/vote_request", message, &TransactionsHandler::vote);
        route("POST", "/two_phase/global_commit", message, &TransactionsHandler::commit);
        route("POST", "/two_phase/global_abort", message, &TransactionsHandler::abort_transaction);
        route("POST", "/two_phase/finished", message, &TransactionsHandler::finish_transaction);
        route("GET", "/transactions", internal(AnsweredBy::any_node),
              &TransactionsHandler::list_transactions);
        route("PUT", "/two_phase/added_participants", message, &TransactionsHandler::set_added);
        route("GET", "/two_phase/pending", internal(AnsweredBy::leader),
              &TransactionsHandler::list_pending);
        route("GET", "/transactions/<id>", internal(AnsweredBy::any_node),
              &TransactionsHandler::get_transaction);
    }
    ~TransactionsHandler() override { request_tasks().clear(); }

  private:
    // The coordinator forwards the client's headers and caller, so the idempotency key, the
    // condition and the rights work as they do without a coordinator. The coordinator passes every
    // response on to the client, except a vote to commit.
    Task<Response> vote(const JSONRequest& request) {
        const auto& transaction = member(request.object(), "transaction");
        std::string id = read_transaction_id(member(transaction, "id"));
        auto participants = read_names(transaction, "participants");
        const auto vote_time_ms = transaction.value("vote_time_ms", std::int64_t{0});
        if (vote_time_ms < 1 || vote_time_ms > limits::max_vote_time_ms) {
            throw bad_request("vote_time_ms must be 1 to " +
                              std::to_string(limits::max_vote_time_ms));
        }
        return ballots_.vote(
            request, {.transaction = std::move(id), .participants = std::move(participants)},
            vote_time_ms * 1'000);
    }

    // The coordinator passes the answer on to the client.
    Task<Response> commit(const JSONRequest& request) { return ballots_.commit(request); }

    void abort_transaction(const JSONRequest& request, const Responder& respond) {
        const auto& object = request.object();
        AbortTransaction abort;
        abort.transaction = read_transaction_id(member(object, "transaction_id"));
        abort.reason =
            utf8_prefix(text_member(object, "reason"), limits::max_transaction_reason_bytes);
        abort.refused_by =
            text_member(object, "refused_by").substr(0, limits::max_transaction_id_bytes);
        abort.agreed = read_names(object, "agreed");
        ballots_.complete(abort, request);
        const auto acknowledge = [](const Outcome& outcome) -> Response {
            if (outcome.code == OutcomeCode::aborted)
                return JSONResponse::rendered(200, acknowledgement);
            return JSONResponse::error(409, "the transaction was committed");
        };
        submitter_.submit(request, std::move(abort), acknowledge, respond);
    }

    void finish_transaction(const JSONRequest& request, const Responder& respond) {
        const auto& object = request.object();
        submitter_.submit(
            request,
            FinishTransaction{read_transaction_id(member(object, "transaction_id")),
                              read_names(object, "acknowledged")},
            [](const Outcome&) { return JSONResponse::rendered(200, acknowledgement); }, respond);
    }

    // The body has the name of a `coordinator`, and the names of its added `participants`.
    void set_added(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        const auto names = read_names(request.object(), "participants");
        nlohmann::json patch = nlohmann::json::object();
        patch[text_member(request.object(), "coordinator")] =
            names.empty() ? nlohmann::json() : nlohmann::json(names);
        submitter_.submit(
            request,
            SetSetting{added_participants_setting, json_text(patch), SetSetting::When::merged},
            [](const Outcome& outcome) -> Response {
                if (outcome.code == OutcomeCode::accepted)
                    return JSONResponse::rendered(200, acknowledgement);
                return JSONResponse::error(409, "there is no room for more settings");
            },
            respond);
    }

    Response list_pending(const JSONRequest&) {
        return JSONResponse(200, {{"transactions", ballots_.pending_json()}});
    }

    // Coordinators ask with ?unfinished=1.
    Response list_transactions(const JSONRequest& request) {
        const auto limit =
            static_cast<std::size_t>(request.query_number("limit", limits::max_transaction_page)
                                         .value_or(limits::max_transaction_page));
        const auto before = request.query_number("before", any_index).value_or(any_index);
        const AuctionBook& book = house_.live().book();
        const auto& table = book.transactions();
        const auto unfinished = request.query_number("unfinished", 1).value_or(0) != 0;
        auto list = nlohmann::json::array();
        for (const auto& [id, entry] :
             unfinished ? table.unfinished(limit, before) : table.newest(before, limit)) {
            list.push_back(transaction_json(id, *entry, book.public_clock()));
        }
        const std::int64_t now_us = book.public_clock().at(house_.clock().now_us());
        nlohmann::json page{{"time", static_cast<double>(now_us) / 1e6},
                            {"transactions", std::move(list)}};
        const auto setting = book.settings().all().find(added_participants_setting);
        if (unfinished && setting != book.settings().all().end()) {
            page["added_participants"] = try_parse_json(setting->second.value);
        }
        return JSONResponse(200, page);
    }

    Response get_transaction(const JSONRequest& request) {
        const AuctionBook& book = house_.live().book();
        const std::string id(request.path_parameter("id"));
        const auto* entry = book.transactions().find(id);
        if (entry == nullptr) throw HTTPError(404, "no such transaction");
        return JSONResponse(200, transaction_json(id, *entry, book.public_clock()));
    }

    BallotBox ballots_;
};

}  // namespace

std::unique_ptr<SubjectHandler> transactions_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<TransactionsHandler>(parts);
}

}  // namespace gavel::auction
