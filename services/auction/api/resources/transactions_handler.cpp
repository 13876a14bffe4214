#include <utility>

#include "common/base/json.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/resources/handlers.h"
#include "services/auction/json/create_input.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

constexpr auto vote_to_commit = R"({"vote":"commit"})";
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

// Two-phase commit: the entry of a prepare is this service's vote, and the entry of a commit or
// abort is the decision.
class TransactionsHandler : public JSONRequestHandler {
  public:
    explicit TransactionsHandler(Submitter& submitter)
        : JSONRequestHandler("auction_service"), house_(submitter.house()), submitter_(submitter) {
        // Each message carries the id of its transaction, so it can safely be repeated.
        constexpr RoutePolicy message = idempotent(internal(AnsweredBy::leader));
        route("POST", "/two_phase/vote_request", message,
              &TransactionsHandler::prepare_transaction);
        route("POST", "/two_phase/global_commit", message,
              &TransactionsHandler::commit_transaction);
        route("POST", "/two_phase/global_abort", message, &TransactionsHandler::abort_transaction);
        route("POST", "/two_phase/finished", message, &TransactionsHandler::finish_transaction);
        route("GET", "/transactions", internal(AnsweredBy::any_node),
              &TransactionsHandler::list_transactions);
        route("GET", "/transactions/<id>", internal(AnsweredBy::any_node),
              &TransactionsHandler::get_transaction);
    }

  private:
    // The coordinator forwards the client's headers and caller, so the idempotency key, the
    // condition and the rights work as they do without a coordinator. The coordinator passes every
    // response on to the client, except a vote to commit.
    void prepare_transaction(const JSONRequest& request, const Responder& respond) {
        const auto& transaction = member(request.object(), "transaction");
        PrepareTransaction prepare;
        prepare.transaction = read_transaction_id(member(transaction, "id"));
        prepare.participants = read_names(transaction, "participants");
        const auto vote_time_ms = transaction.value("vote_time_ms", std::int64_t{0});
        if (vote_time_ms < 1 || vote_time_ms > limits::max_vote_time_ms) {
            throw bad_request("vote_time_ms must be 1 to " +
                              std::to_string(limits::max_vote_time_ms));
        }
        prepare.vote_time_us = vote_time_ms * 1'000;
        const std::string kind = text_member(transaction, "kind");
        int success_status = 200;
        std::vector<api::Ignored> ignored;
        if (kind == "create") {
            NewAuction lot = read_new_auction(request, member(transaction, "request"));
            prepare.action = std::move(lot.create);
            ignored = std::move(lot.ignored);
            success_status = 201;
        } else if (kind == "close") {
            const auto id = parse_id(text_member(transaction, "auction_id"));
            if (!id) throw HTTPError(404, "auction not found");
            prepare.action = CloseAuction{*id};
        } else {
            throw bad_request("kind must be \"create\" or \"close\"");
        }
        const auto vote = [render = submitter_.render_auction(request, success_status)](
                              const Outcome& outcome) -> Response {
            if (outcome.code == OutcomeCode::prepared)
                return JSONResponse::rendered(200, vote_to_commit);
            return render(outcome);
        };
        api::with_warnings(std::move(ignored), respond, [&](const Responder& warning) {
            submitter_.submit(request, std::move(prepare), vote, warning);
        });
    }

    // The coordinator passes the answer on to the client.
    void commit_transaction(const JSONRequest& request, const Responder& respond) {
        std::string id = read_transaction_id(member(request.object(), "transaction_id"));
        // A new leader may not have applied the prepare yet, so its kind is read after the commit.
        const auto render = [this, id, lean = request.prefers_minimal()](const Outcome& outcome) {
            const auto* entry = house_.live().book().transactions().find(id);
            const bool creates = entry != nullptr && entry->details.creates;
            return submitter_.render_auction(lean, creates ? 201 : 200)(outcome);
        };
        submitter_.submit(request, CommitTransaction{std::move(id)}, render, respond);
    }

    void abort_transaction(const JSONRequest& request, const Responder& respond) {
        const auto& object = request.object();
        AbortTransaction abort;
        abort.transaction = read_transaction_id(member(object, "transaction_id"));
        abort.reason =
            text_member(object, "reason").substr(0, limits::max_transaction_reason_bytes);
        abort.refused_by =
            text_member(object, "refused_by").substr(0, limits::max_transaction_id_bytes);
        abort.agreed = read_names(object, "agreed");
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

    Response list_transactions(const JSONRequest& request) {
        const auto limit =
            static_cast<std::size_t>(request.query_number("limit", limits::max_transaction_page)
                                         .value_or(limits::max_transaction_page));
        const auto before = request.query_number("before", any_index).value_or(any_index);
        const AuctionBook& book = house_.live().book();
        const auto& table = book.transactions();
        const bool only_unfinished = request.query_number("unfinished", 1) == 1U;
        auto list = nlohmann::json::array();
        for (const auto& [id, entry] :
             only_unfinished ? table.unfinished(limit) : table.newest(before, limit)) {
            list.push_back(transaction_json(id, *entry, book.public_clock()));
        }
        const std::int64_t now_us = book.public_clock().at(house_.clock().now_us());
        return JSONResponse(
            200, {{"time", static_cast<double>(now_us) / 1e6}, {"transactions", std::move(list)}});
    }

    Response get_transaction(const JSONRequest& request) {
        const AuctionBook& book = house_.live().book();
        const std::string id(request.path_parameter("id"));
        const auto* entry = book.transactions().find(id);
        if (entry == nullptr) throw HTTPError(404, "no such transaction");
        return JSONResponse(200, transaction_json(id, *entry, book.public_clock()));
    }

    AuctionHouse& house_;
    Submitter& submitter_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> transactions_handler(Submitter& submitter) {
    return std::make_unique<TransactionsHandler>(submitter);
}

}  // namespace gavel::auction
