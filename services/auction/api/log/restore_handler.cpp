#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/base/json_writer.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/cards/found_json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/decisions/restores.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

FinishRestore read_restore_confirmation(const Fields& fields) {
    FinishRestore finish;
    if (const auto next = fields.find("next_number")) {
        finish.last_number = static_cast<std::uint64_t>(next->whole_number() - 1);
    }
    if (const auto seconds = fields.find("extend_seconds")) {
        finish.extend_seconds = seconds->whole_number();
    }
    if (const auto sends = fields.find("send_mails")) finish.sends_mails = sends->flag();
    finish.has_desk_payments = fields.is_set("desk_payments_entered");
    return finish;
}

void append_restored_numbers(std::string& out, const Billing& billing, const LastRestore& restore) {
    const std::uint64_t lost = restore.awaits_numbers ? restore.last_lost_number : 0;
    JSONObject numbers(out);
    numbers.flag("confirmed", !restore.awaits_numbers);
    numbers.begin("last_invoice") += std::to_string(billing.last_issued_number());
    numbers.begin("last_statement") += std::to_string(billing.last_statement_number());
    numbers.begin("last_gift_receipt") += std::to_string(billing.last_receipt_number());
    numbers.begin("proposed_next") += std::to_string(std::max(lost + 1, billing.next_number()));
}

void append_running_lots(std::string& out, const RunningLots& running) {
    JSONObject lots(out);
    lots.number("running", static_cast<std::int64_t>(running.count));
    lots.number("overdue", static_cast<std::int64_t>(running.overdue));
    lots.number("proposed_seconds", running.proposed_seconds);
}

// The state of the last restore, and its confirmation.
class RestoreHandler : public SubjectHandler {
  public:
    explicit RestoreHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/restore", internal(AnsweredBy::confirmed_leader), &RestoreHandler::read);
        route("POST", "/restore/confirm", internal(AnsweredBy::leader), &RestoreHandler::confirm);
        route("POST", "/restore/list", idempotent(internal(AnsweredBy::confirmed_leader)),
              &RestoreHandler::list);
    }

  private:
    void append_state(std::string& body) const {
        const AuctionBook& book = house_.live().book();
        const LastRestore& restore = book.last_restore();
        JSONObject out(body);
        out.flag("waiting", waits_for_operator(book));
        out.flag("confirmed", !restore.is_unconfirmed && !is_superseded(book));
        append_repository(out);
        if (restore.backup_us == 0) {
            out.null("backup_time");
        } else {
            out.time("backup_time", restore.backup_us);
        }
        out.flag("desk_payments_entered", !book.billing().cards().awaits_desk_payments);
        out.number("held_receipts", static_cast<std::int64_t>(count_held_receipts(book)));
        append_restored_numbers(out.begin("numbers"), book.billing(), restore);
        append_running_lots(out.begin("lots"), running_lots(book, house_.clock().now_us()));
        ListPage unpaged;
        out.begin("stripe") += found_at_stripe_json(book, courier_, unpaged);
    }

    void append_repository(JSONObject& out) const {
        constexpr std::array listings = {"none", "running", "done", "failed"};
        const AuctionBook& book = house_.live().book();
        if (is_superseded(book)) out.flag("superseded", true);
        if (RepositoryState::of(book).is_in_use) {
            const auto listing = house_.wanted_listing().state(house_.scheduler().now_us());
            out.text("listing", listings.at(static_cast<std::size_t>(listing)));
        }
        if (const auto newer = newer_copy(book)) {
            JSONObject copy(out.begin("newer_copy"));
            copy.time("time", newer->time_s * 1'000'000);
            copy.number("entries", static_cast<std::int64_t>(newer->index));
            copy.text("snapshot", newer->snapshot);
        }
    }

    Response state() const {
        std::string body;
        append_state(body);
        return JSONResponse::rendered(200, std::move(body));
    }

    Response read(const JSONRequest& request) {
        const CallingAccount caller = caller_of(request);
        if (!caller.role) throw unauthorized(account_needed_message);
        if (is_active_staff(caller)) return state();
        throw HTTPError(403, "the state of a restore is for the staff", account_headers(caller));
    }

    Response list(const JSONRequest& request) {
        require(AccessMode::accounts, Right::operate, caller_of(request), Relation::nobody);
        house_.wanted_listing().request(house_.scheduler().now_us());
        return state();
    }

    Task<Response> confirm(JSONRequest request) {
        const Fields fields(request.object());
        const FinishRestore finish = read_restore_confirmation(fields);
        const bool passes_over = fields.is_set("without_newer_copy");
        if (passes_over) {
            require_caught_up(house_);
            const CallingAccount caller = caller_of(request);
            require(AccessMode::accounts, Right::operate, caller, Relation::nobody);
            // A repeated request must not pass over a copy that has appeared since the first one.
            const LogResult first = co_await submitter_.find_outcome(request, caller, finish);
            if (first.error != SubmitError::none) co_return answer_for(first.error);
            if (!first.outcome) co_await pass_over_newer_copy();
        }
        const Render render = render_accepted([this](const Outcome&) { return state(); });
        co_return co_await submitter_.submit(request, finish, render);
    }

    Task<> pass_over_newer_copy() {
        const AuctionBook& book = house_.live().book();
        const auto newer = newer_copy(book);
        if (!newer) co_return;
        RepositoryState repository = RepositoryState::of(book);
        repository.passed_over_s = newer->time_s;
        SetSetting change{RepositoryState::setting, repository.text_for(book)};
        co_await submit_and_pause(&house_, std::move(change));
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> restore_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<RestoreHandler>(parts);
}

}  // namespace gavel::auction
