#include "services/auction/api/transactions/ballot_box.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/transactions/voted_action.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/transactions.h"
#include "services/auction/book/live_engine.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// The coordinator does not read the ballot, so it travels in the form that the log has.
nlohmann::json ballot_json(const Ballot& ballot, std::uint64_t fingerprint) {
    return {{"record", to_hex(encode(BeginTransaction{ballot}, Command::rules_of_0_8))},
            {"fingerprint", fingerprint}};
}

// Throws HTTPError 400.
TransactionStep read_ballot(const nlohmann::json& ballot) {
    TransactionStep step;
    try {
        const Command command = decode(from_hex(text_member(ballot, "record")).value_or(""));
        step.ballot = std::get<BeginTransaction>(command.action).ballot;
        step.fingerprint = ballot.at("fingerprint").get<std::uint64_t>();
    } catch (const std::exception&) {
        throw bad_request("ballot must be as the vote had it");
    }
    return step;
}

JSONRequest write_in(const nlohmann::json& transaction, const Headers& headers) {
    const std::string kind = text_member(transaction, "kind");
    if (kind == "create") {
        const std::string body = json_text(transaction.value("request", nlohmann::json()));
        return {"POST", "/auctions", body, headers};
    }
    if (kind == "close") {
        const auto id = parse_id(text_member(transaction, "auction_id"));
        if (!id) throw HTTPError(404, "auction not found");
        return {"POST", "/auctions/" + std::to_string(*id) + "/close", "", headers};
    }
    if (kind != "write") throw bad_request(R"(kind must be "create", "close" or "write")");
    return {text_member(transaction, "method"), text_member(transaction, "path"),
            text_member(transaction, "body"), headers};
}

// The outcome of a command that cannot change its lot, so that nobody needs to vote on it. If the
// lot exists, a command with an idempotency key needs the log to store its outcome.
std::optional<Outcome> outcome_without_votes(const AuctionBook& book, const Command& command) {
    if (std::holds_alternative<CreateAuction>(command.action)) return std::nullopt;
    const AuctionId id = auction_of(command.action);
    const Auction* const lot = book.find(id);
    if (lot == nullptr) return not_found(id);
    if (command.idempotency || !std::holds_alternative<CloseAuction>(command.action))
        return std::nullopt;
    if (const auto refusal = refusal_to_close(*lot)) return outcome_for(*lot, *refusal);
    if (is_over(lot->status)) return outcome_for(*lot, OutcomeCode::accepted);
    return std::nullopt;
}

Response not_begun() {
    return JSONResponse::unavailable("the transaction cannot begin yet, try again");
}

constexpr const char* outdated_reason = "another try of the request may have been vetoed";

// A gateway that still waits for this response sends its request again, with the newer index.
Response outdated_try(const AuctionBook& book) {
    Response response = JSONResponse::error({409, "aborted"}, outdated_reason);
    response.headers.set("Gavel-Index", std::to_string(book.last_index()));
    return response;
}

// Every node would give this response.
Response lacks_participant(const std::string& name, const std::string& coordinator) {
    Response response = JSONResponse::unavailable(
        name + " must vote, but is not in the PARTICIPANTS of " + coordinator);
    response.headers.set(final_header, "1");
    return response;
}

// The response to a commit whose transaction is aborted. `refusal` is that of the write's route.
Response as_abort(Response refusal) {
    const auto code = refusal.headers.find(error_header);
    const bool is_for_client = code != "aborted" && code != "contradicts";
    if (is_for_client) refusal.headers.set(refusal_header, std::to_string(refusal.status));
    refusal.status = 409;
    return refusal;
}

}  // namespace

struct BallotBox::Vote {
    Ballot ballot;
    bool has_added_participants = false;
    std::optional<Command> agreed = {};  // without its ballot; nothing: the vote is to abort
    std::string refusal = {};            // for the record; "": there is none
    std::uint64_t sent_after = 0;        // the log had this entry before the request was sent

    // The client may have received a veto since, while this try was stuck in a stopped process.
    bool is_outdated(const AuctionBook& book) const {
        return book.transactions().has_abort_since(sent_after, ballot);
    }
};

Task<Response> BallotBox::run_write(const JSONRequest& message,
                                    std::shared_ptr<TransactionStep> step) const {
    const auto transaction = message.object().find("transaction");
    if (transaction == message.object().end() || !transaction->is_object()) {
        throw bad_request("transaction is missing");
    }
    JSONRequest write = write_in(*transaction, message.headers());
    write.set_request_id(message.request_id());
    write.set_client(message.client());
    write.set_caller(message.caller());
    write.set_from_service(true);
    write.set_trace(message.trace());
    write.set_context(std::move(step));
    const Router::Route* const route = writes_.select(write);
    if (route == nullptr || !route->pattern.starts_with("/auctions")) {
        throw bad_request("a transaction must create, edit or close a lot");
    }
    return response_of([&](const Responder& respond) { route->answer(write, respond); });
}

Task<Response> BallotBox::vote(JSONRequest message, Ballot ballot, std::int64_t vote_time_us) {
    SubmitError error = house_.not_caught_up();
    if (error == SubmitError::none) error = house_.append_refusal();
    if (pending_.size() >= limits::max_prepared_transactions) error = SubmitError::overloaded;
    if (error != SubmitError::none) co_return answer_for(error);
    for (const std::string& name : added_participants(house_.live().book())) {
        if (std::ranges::count(ballot.participants, name) > 0) continue;
        co_return lacks_participant(name, text_member(message.object(), "coordinator"));
    }
    const auto vote = std::make_shared<Vote>();
    const nlohmann::json& transaction = message.object().at("transaction");
    vote->has_added_participants = transaction.value("needs_action", false);
    vote->sent_after = transaction.value("sent_after", std::numeric_limits<std::uint64_t>::max());
    ballot.began_us = house_.clock().now_us();
    // Added participants are asked after this vote, and get the whole time again.
    ballot.deadline_us = ballot.began_us + vote_time_us * (vote->has_added_participants ? 2 : 1);
    const auto step = std::make_shared<TransactionStep>();
    step->ballot = std::move(ballot);
    step->vote = [this, vote](const Command& command, const Render& render) {
        return check(*vote, command, render);
    };
    Response response = co_await run_write(message, step);
    if (!vote->refusal.empty()) record_abort(vote->ballot, vote->refusal, own_participant_name);
    if (!vote->agreed) co_return response;
    if (!vote->has_added_participants) {
        remember(vote->ballot);
        co_return response;
    }
    BeginTransaction begin{vote->ballot};
    const LogResult begun = co_await submit_command(house_, std::move(begin));
    if (!begun.outcome) co_return answer_for(begun.error);
    if (begun.outcome->code != OutcomeCode::prepared) co_return not_begun();
    // Another try of the request may have been decided while this entry was on its way.
    const AuctionBook& book = house_.live().book();
    if (book.first_outcome(*vote->agreed)) {
        record_abort(vote->ballot, repeated_key_reason, "");
        co_return not_begun();
    }
    if (!vote->is_outdated(book)) co_return response;
    record_abort(vote->ballot, outdated_reason, "");
    co_return outdated_try(book);
}

Response BallotBox::check(Vote& vote, const Command& command, const Render& render) const {
    const AuctionBook& book = house_.live().book();
    vote.ballot = *command.ballot;
    const Auction* const lot = book.find(auction_of(command.action));
    if (lot != nullptr) {
        vote.ballot.lot = lot->id;
        vote.ballot.name = lot->name;
        vote.ballot.edits = edit_count(*lot);
    } else if (const auto* const create = std::get_if<CreateAuction>(&command.action)) {
        vote.ballot.name = create->name;
    }
    if (auto outcome = outcome_without_votes(book, command)) {
        outcome->index = book.last_index();
        const bool is_refused = outcome->code != OutcomeCode::accepted;
        if (lot != nullptr) vote.refusal = is_refused ? refusal_text(*outcome) : no_change_reason;
        return render(*outcome);
    }
    vote.ballot.key_hash = TransactionTable::key_hash(command);
    if (book.transactions().has_begun_with_key_of(vote.ballot)) return not_begun();
    if (vote.is_outdated(book)) return outdated_try(book);
    vote.agreed = command;
    vote.agreed->ballot = {};
    // The vote comes first, because the coordinator recognises it by the start of the body.
    nlohmann::ordered_json body{{"vote", "commit"}};
    body["ballot"] = ballot_json(vote.ballot, fingerprint_of(command.action));
    if (vote.has_added_participants) body["action"] = voted_action_json(command, house_.live());
    return JSONResponse::rendered(200, json_text(body));
}

// The route can refuse without an entry, although an earlier copy of the message has committed the
// transaction, or still will. So only the log decides.
Task<Response> BallotBox::commit(JSONRequest message) {
    const auto step = std::make_shared<TransactionStep>(
        read_ballot(message.object().value("ballot", nlohmann::json::object())));
    const Ballot ballot = step->ballot;
    Response response = co_await run_write(message, step);
    if (decided(ballot.transaction) == nullptr) {
        if (response.status >= 500) co_return response;
        std::string reason = text_member(try_parse_json(response.body), "error");
        reason = utf8_prefix(reason, limits::max_transaction_reason_bytes);
        if (response.status < 300) reason = no_change_reason;
        AbortTransaction abort{ballot.transaction, std::move(reason), own_participant_name,
                               ballot.participants, ballot};
        const LogResult logged = co_await submit_command(house_, std::move(abort));
        if (decided(ballot.transaction) == nullptr) co_return answer_for(logged.error);
    }
    pending_.erase(ballot.transaction);
    const TransactionTable::Entry& entry = *decided(ballot.transaction);
    if (entry.state == TransactionTable::State::aborted) co_return as_abort(std::move(response));
    if (response.status < 300) co_return response;
    co_return submitter_.render_auction(message, entry.details.creates ? 201 : 200)(entry.decided);
}

const TransactionTable::Entry* BallotBox::decided(const std::string& transaction) const {
    const auto* const entry = house_.live().book().transactions().find(transaction);
    return entry != nullptr && entry->state != TransactionTable::State::prepared ? entry : nullptr;
}

void BallotBox::complete(AbortTransaction& abort, const JSONRequest& message) {
    const auto known = pending_.extract(abort.transaction);
    if (!known.empty()) {
        abort.ballot = known.mapped();
    } else if (message.object().contains("ballot")) {
        abort.ballot = read_ballot(message.object().at("ballot")).ballot;
    }
}

void BallotBox::remember(const Ballot& ballot) {
    if (!pending_.try_emplace(ballot.transaction, ballot).second) return;
    house_.scheduler().call_after_ms(
        (ballot.deadline_us - ballot.began_us) / 1'000,
        lifetime_.guard([this, transaction = ballot.transaction] { expire(transaction); }));
}

// The book refuses a late commit without this entry, which only shows the abort to operators.
void BallotBox::expire(const std::string& transaction) {
    const auto known = pending_.extract(transaction);
    if (!known.empty()) record_abort(known.mapped(), undecided_reason, "");
}

void BallotBox::record_abort(const Ballot& ballot, std::string reason, std::string refused_by) {
    if (decided(ballot.transaction) != nullptr) return;
    AbortTransaction abort{
        ballot.transaction, std::move(reason), std::move(refused_by), {}, ballot};
    house_.submit({.action = std::move(abort)}, [](SubmitError, const Outcome*) {});
}

nlohmann::json BallotBox::pending_json() const {
    const AuctionBook& book = house_.live().book();
    auto list = nlohmann::json::array();
    for (const auto& [id, ballot] : pending_) {
        if (list.size() == limits::max_transaction_page) break;
        if (book.transactions().find(id) != nullptr) continue;
        const auto entry = TransactionTable::entry_of(ballot, book.last_index() + 1);
        list.push_back(transaction_json(id, entry, book.public_clock()));
    }
    return list;
}

}  // namespace gavel::auction
