#include <cstdint>
#include <cstdlib>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/client/forwarding.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/subject_handler.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/fields.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// The notes with which a gateway makes a request of several steps take effect once
// (services/gateway/routes/repetition_guard.h). Each needs an Idempotency-Key.
//
//     POST /requests/begin     {time_ms, returns_secret}; the answer has the `index` and `time_ms`
//                              of the first such note, `is_first`, the `end_key`, and any `result`
//     POST /requests/end       {result}, under that `end_key`
//     POST /requests/withdraw  {path, bidder, account}, under the key of a write to that path; see
//                              services/gateway/routes/writes_api.h
class RequestsHandler : public SubjectHandler {
  public:
    explicit RequestsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/requests/begin", internal(AnsweredBy::leader), &RequestsHandler::begin);
        route("POST", "/requests/end", internal(AnsweredBy::leader), &RequestsHandler::end);
        route("POST", "/requests/withdraw", internal(AnsweredBy::leader),
              &RequestsHandler::withdraw);
    }

  private:
    CallingAccount checked_caller(const JSONRequest& request) const {
        require_from_service(request);
        if (!read_write_key(request)) throw bad_request("Idempotency-Key is required");
        if (house_.not_caught_up() != SubmitError::none) {
            throw HTTPError(503, "this node's keys may be out of date, try again",
                            {{"Retry-After", "1"}});
        }
        return caller_of(request);
    }

    static std::int64_t number_in(const JSONRequest& request, const char* name) {
        const nlohmann::json& value = Fields(request.object()).at(name).value;
        if (!value.is_number_integer()) throw bad_request(std::string(name) + " must be a number");
        return value.get<std::int64_t>();
    }

    static Response render_note(const Outcome& outcome) {
        if (outcome.code == OutcomeCode::noted) return no_content();
        if (outcome.code != OutcomeCode::key_reused) return answer_for(outcome, nullptr, 200, true);
        return JSONResponse::error({422, "key_reused"},
                                   "this request was already made with another credential, and "
                                   "only that credential can receive its secret again");
    }

    Task<Response> begin(JSONRequest request) {
        const CallingAccount caller = checked_caller(request);
        const bool returns_secret = Fields(request.object()).at("returns_secret").flag();
        const std::int64_t now_ms = number_in(request, "time_ms");
        const NoteRequest note{now_ms, returns_secret ? caller.credential : 0};
        const Submitter::Submitted noted =
            co_await submitter_.submit_for_outcome(request, note, render_note);
        if (noted.response.status != 204) co_return noted.response;
        const Outcome& first = noted.outcome;
        // The keys of the later steps could expire between this note and their own lookup.
        constexpr int last_seconds = 60;
        const std::int64_t left_ms = limits::idempotency_keep_us / 1'000 - (now_ms - first.note);
        if (std::abs(left_ms) < std::int64_t{last_seconds} * 1'000) {
            co_return JSONResponse::unavailable("this key is expiring", last_seconds);
        }
        const bool is_first = !noted.response.headers.find(replayed_header);
        const std::string end_key = std::string(request.header("Idempotency-Key").value_or("")) +
                                    '-' + std::to_string(first.index);
        nlohmann::json notes{{"index", first.index},
                             {"time_ms", first.note},
                             {"is_first", is_first},
                             {"end_key", end_key}};
        if (is_first) co_return JSONResponse(200, notes);
        JSONRequest ending("POST", "/requests/end", "", request.headers());
        ending.headers().set("Idempotency-Key", end_key);
        ending.set_client(request.client());
        ending.set_caller(request.caller());
        const NoteRequest any_result{};
        const LogResult last = co_await submitter_.find_outcome(ending, caller, any_result);
        if (last.error != SubmitError::none) co_return answer_for(last.error);
        if (last.outcome && last.outcome->code == OutcomeCode::noted) {
            notes["result"] = last.outcome->note;
        }
        co_return JSONResponse(200, notes);
    }

    void end(const JSONRequest& request, const Responder& respond) {
        checked_caller(request);
        submitter_.submit(request, NoteRequest{number_in(request, "result")}, render_note, respond);
    }

    static Response withdrawal(const char* result) {
        return JSONResponse(200, {{"result", result}});
    }

    static Response render_withdrawal(const Outcome& outcome) {
        if (outcome.code == OutcomeCode::noted) return withdrawal("withdrawn");
        if (outcome.code == OutcomeCode::key_reused) return withdrawal("received");
        return answer_for(outcome, nullptr, 200, true);
    }

    Task<Response> withdraw(JSONRequest request) {
        const CallingAccount caller = checked_caller(request);
        const Fields fields(request.object());
        if (const auto account = fields.find("account")) {
            const auto sender = static_cast<AccountNumber>(account->whole_number());
            if (book().accounts().holder_of(sender) != caller.number) {
                co_return withdrawal("unknown");  // the key is in the scope of another caller
            }
        }
        JSONRequest write("POST", fields.at("path").text(), "", request.headers());
        write.set_client(request.client());
        write.set_caller(request.caller());
        const auto bidder = fields.find("bidder");
        const std::string& proved = request.caller().name;
        if (bidder && !proved.empty() && normalize_input(bidder->text()) != proved) {
            throw token_refusal(request.caller());
        }
        if (bidder) write.set_context(std::make_shared<KeyOfBidder>(bidder->text()));
        // No credential has this id, so the note's fingerprint differs from that of any write.
        const NoteRequest note{.credential = std::numeric_limits<std::uint64_t>::max()};
        if (caller.number != house_account || bidder || !proved.empty()) {
            co_return co_await submitter_.submit(request.caller(), &write, note, render_withdrawal);
        }
        // The key belongs to the client's address, which may have changed since the write.
        const LogResult first = co_await submitter_.find_outcome(write, caller, note);
        if (first.error != SubmitError::none) co_return answer_for(first.error);
        co_return withdrawal(first.outcome ? "received" : "unknown");
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> requests_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<RequestsHandler>(parts);
}

}  // namespace gavel::auction
