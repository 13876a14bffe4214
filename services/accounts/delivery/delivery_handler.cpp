#include "services/accounts/delivery/delivery_handler.h"

#include <exception>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/accounts/delivery/draft.h"
#include "services/accounts/mails/mails.h"
#include "services/accounts/mails/recipient.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr std::int64_t start_again_ms = 200;
constexpr std::int64_t push_lifetime_seconds = 6 * 3'600;

Response delivery_answer(const char* result, const std::string& reason,
                         nlohmann::json further = nlohmann::json::object()) {
    further.update({{"result", result}, {"reason", reason}});
    return JSONResponse(200, further);
}

Response delivery_answer(const MailOutcome& outcome, const Mailer& mailer) {
    constexpr const char* results[] = {"sent", "refused", "deferred", "failed"};
    return delivery_answer(
        results[static_cast<int>(outcome.result)], outcome.reason,
        {{"under_way", outcome.is_under_way}, {"pause_us", mailer.pause_left_us()}});
}

std::vector<AccountNumber> debtors_in(const JSONRequest& request) {
    return read_account_numbers(text_member(request.object(), "accounts"),
                                "accounts must be like 42,57");
}

Response reminded(const std::vector<AccountNumber>& accounts) {
    return JSONResponse(200, {{"reminded", accounts}});
}

}  // namespace

DeliveryHandler::DeliveryHandler(Parts parts)
    : JSONRequestHandler("accounts_service"), parts_(std::move(parts)) {
    request_tasks().answer_unreadable_json_with(unreadable_answer);
    route("POST", "/mails", internal(AnsweredBy::receiver), &DeliveryHandler::deliver_mail);
    route("POST", "/pushes", internal(AnsweredBy::receiver), &DeliveryHandler::deliver_push);
    route("GET", "/mails/server", internal(AnsweredBy::receiver),
          &DeliveryHandler::describe_server);
    route("POST", "/mails/test", internal(AnsweredBy::receiver), &DeliveryHandler::send_test);
    route("POST", "/mails/reminders", internal(AnsweredBy::receiver), &DeliveryHandler::remind);
    route("POST", "/mails/reachable", internal(AnsweredBy::receiver),
          &DeliveryHandler::list_reachable);
}

void DeliveryHandler::start() {
    if (!is_ready()) tasks_.add(open_outbox());
}

Task<> DeliveryHandler::open_outbox() {
    // Notices are mailed from this time on.
    const json outbox{{"created_us", parts_.host.wall_clock_us() - limits::start_spread_us}};
    for (;;) {
        try {
            co_await parts_.directory.create_setting(mail_outbox_setting, json_text(outbox));
            has_outbox_ = true;
            co_return;
        } catch (const std::exception&) {
            has_outbox_ = false;
        }
        co_await pause_ms(parts_.host.loop(), start_again_ms);
    }
}

Mailer& DeliveryHandler::mailer() const {
    if (!parts_.mailer.has_server()) throw HTTPError(404, no_mail_server);
    return parts_.mailer;
}

Task<Response> DeliveryHandler::send(Mail mail) {
    const MailOutcome outcome = co_await parts_.mailer.send(std::move(mail));
    co_return delivery_answer(outcome, parts_.mailer);
}

// ---- The outbox's messages ---------------------------------------------------------------------

Task<Response> DeliveryHandler::deliver_mail(const JSONRequest& request) {
    if (mailer().pause_left_us() > 0) {
        return ready(delivery_answer({MailResult::failed, mailer().trouble()}, mailer()));
    }
    return deliver(request, false);
}

Task<Response> DeliveryHandler::deliver_push(const JSONRequest& request) {
    return deliver(request, true);
}

Task<Response> DeliveryHandler::deliver(JSONRequest request, bool is_push) {
    Draft draft(parts_.directory, request.object(), is_push);
    try {
        const Holder holder = co_await parts_.directory.read_recipient(draft.addressed());
        if (holder.is_lost) {
            co_return delivery_answer("postponed",
                                      "the e-mail address of this account is missing on all nodes; "
                                      "restore the file people.db");
        }
        const bool is_reachable = is_push ? PushHandler::has_browsers(holder)
                                          : !address_for(draft.kind(), holder).empty();
        if (!is_reachable) co_return delivery_answer("skipped", "the account gets no mails");
        co_await draft.collect(holder);
        if (draft.is_empty()) co_return delivery_answer("skipped", "it is no longer true");
        const House house = co_await parts_.directory.read_house();
        if (is_push) co_return co_await push(draft, house, text_member(request.object(), "served"));
        co_return co_await send(compose(draft, house));
    } catch (const HTTPError& error) {
        if (error.status() != 404) throw;
        co_return delivery_answer("skipped", "there is no such account");
    }
}

Task<Response> DeliveryHandler::push(const Draft& draft, const House& house,
                                     const std::string& served) {
    const Holder& holder = draft.holder();
    const std::vector<MailedLot> lots = draft.lots();
    // A newer message about the lot replaces one that the phone has not fetched.
    const std::string topic =
        lots.size() == 1 ? std::to_string(lots.front().auction_id) : draft.id();
    return parts_.pushes.send(holder, served, [&](const std::string& language) {
        const Letterhead head(parts_.public_url, house.profile, language, holder.text("region"));
        return PushMessage{push_text(head, draft.kind(), lots), sha256_text(topic).substr(0, 32),
                           push_lifetime_seconds};
    });
}

Mail DeliveryHandler::compose(const Draft& draft, const House& house) const {
    const Holder& holder = draft.holder();
    const std::int64_t now_us = parts_.host.wall_clock_us();
    const MailedLink link{MailedLink::Use::message, now_us + limits::message_link_us,
                          holder.account, holder.revocations, holder.generation};
    const Letterhead head(parts_.public_url, house.profile, holder.text("language"),
                          holder.text("region"), house.logo);
    Mail mail = draft.mail(head, link.secret(parts_.links), now_us);
    mail.to = address_for(draft.kind(), holder);
    mail.id = draft.id();
    return mail;
}

// ---- Reminders ---------------------------------------------------------------------------------

Task<Response> DeliveryHandler::remind(const JSONRequest& request) {
    mailer();
    return queue_reminders(debtors_in(request), text_member(request.object(), "key"));
}

Task<Response> DeliveryHandler::list_reachable(JSONRequest request) {
    co_return reminded(co_await find_reachable(debtors_in(request)));
}

Task<std::vector<AccountNumber>> DeliveryHandler::find_reachable(
    std::vector<AccountNumber> accounts) {
    const json people = co_await parts_.directory.summarize(accounts, false);
    std::erase_if(accounts, [&people](AccountNumber account) {
        const Holder holder{account, people.value(std::to_string(account), json::object())};
        return address_for(Notice::Kind::unpaid, holder).empty();
    });
    co_return accounts;
}

Task<Response> DeliveryHandler::queue_reminders(std::vector<AccountNumber> accounts,
                                                std::string key) {
    const std::vector<AccountNumber> reached = co_await find_reachable(std::move(accounts));
    if (!reached.empty()) {
        const json reminders{{"accounts", account_numbers_text(reached)}};
        co_await parts_.directory.ask("POST", "/messages", reminders, key);
    }
    co_return reminded(reached);
}

// ---- The server --------------------------------------------------------------------------------

Response DeliveryHandler::describe_server(const JSONRequest&) {
    const std::string& trouble = mailer().trouble();
    return JSONResponse(200, {{"trouble", trouble.empty() ? json() : json(trouble)},
                              {"sign_in_mails", mailer().awaited()}});
}

Task<Response> DeliveryHandler::send_test(JSONRequest request) {
    mailer();
    const std::string email = read_email(request.object());
    const std::string language = read_language(request.object());
    const House house = co_await parts_.directory.read_house();
    Mail mail = test_mail({parts_.public_url, house.profile, language, "", house.logo});
    mail.to = email;
    mail.id = base64url(parts_.host.random_bytes(limits::salt_bytes));
    parts_.mailer.resume();
    const MailOutcome outcome = co_await parts_.mailer.send(std::move(mail));
    const bool is_sent = outcome.result == MailResult::sent;
    const std::string result = is_sent ? "the server has accepted the mail" : outcome.reason;
    co_return JSONResponse(200, {{"delivered", is_sent}, {"result", result}});
}

}  // namespace gavel::accounts
