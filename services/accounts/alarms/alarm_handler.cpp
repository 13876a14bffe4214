#include "services/accounts/alarms/alarm_handler.h"

#include <exception>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/logging/logging.h"
#include "services/accounts/mails/letterhead.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

constexpr const char* alarms_setting = "alarms";
constexpr std::int64_t alarm_read_again_s = 60;
constexpr std::int64_t alarm_mail_again_s = 60;  // after the mail server has failed
constexpr std::size_t max_alarm_text_bytes = 60;

std::string alarm_lines(const Letterhead& head, const char* heading,
                        const std::vector<Alarms::Problem>& problems) {
    if (problems.empty()) return "";
    std::string lines = head.say(heading) + '\n';
    for (const auto& [code, subject] : problems) {
        lines += "- " + head.say("alarm.problem", {{"code", code}});
        lines += subject.empty() ? "\n" : " (" + subject + ")\n";
    }
    return lines + '\n';
}

Mail alarm_mail(const Letterhead& head, const Alarms::Message& message) {
    const bool is_over = message.lasting.empty();
    const std::string text = alarm_lines(head, "alarm.lasting", message.lasting) +
                             alarm_lines(head, "alarm.over", message.over) +
                             head.say(is_over ? "alarm.noMore" : "alarm.daily");
    return head.button_mail(
        head.say(is_over ? "alarm.subjectOver" : "alarm.subject", {{"house", head.house}}),
        {text, head.say("button.status"), "operators/status"});
}

}  // namespace

AlarmHandler::AlarmHandler(Parts parts)
    : JSONRequestHandler("accounts_service"), parts_(std::move(parts)) {
    route("POST", "/alarms", internal(AnsweredBy::receiver), &AlarmHandler::take_verdict);
    read_copy();
}

Alarms::Now AlarmHandler::now() const {
    return {parts_.host.loop().now_us() / 1'000'000, parts_.host.wall_clock_us() / 1'000'000};
}

Response AlarmHandler::take_verdict(const JSONRequest& request) {
    const nlohmann::json& verdict = request.object();
    if (!verdict.contains("problems") || !verdict["problems"].is_array()) {
        throw bad_request("problems must be a list");
    }
    std::vector<Alarms::Problem> problems;
    for (const nlohmann::json& one : verdict["problems"]) {
        problems.push_back({text_member(one, "code").substr(0, max_alarm_text_bytes),
                            text_member(one, "subject").substr(0, max_alarm_text_bytes)});
    }
    alarms_.observe(problems, now());
    const bool sends = verdict.contains("sends") && verdict["sends"] == true;
    // The copy follows the log also after the mail server was removed, since it has addresses.
    if (!is_working_ && (parts_.mailer.has_server() || !parts_.copy.value().is_null())) {
        tasks_.add(work(sends && parts_.mailer.has_server()));
    }
    return no_content();
}

Task<> AlarmHandler::work(bool sends) {
    is_working_ = true;
    const bool may_send = sends && now().steady_s >= next_mail_s_;
    if (now().steady_s >= next_read_s_ || (may_send && alarms_.due(now()))) co_await read_log();
    const auto message = may_send ? alarms_.due(now()) : std::nullopt;
    if (message) {
        bool is_sent = false;
        if (!is_trial_) is_sent = co_await send(*message);
        if (is_sent) alarms_.note_sent(*message, now());
        is_recorded_ = is_recorded_ && !is_sent;
        next_mail_s_ = is_sent ? 0 : now().steady_s + alarm_mail_again_s;
    }
    store_copy();
    if (!is_recorded_) co_await record_in_log();
    is_working_ = false;
}

Task<> AlarmHandler::read_log() {
    next_read_s_ = now().steady_s + alarm_read_again_s;
    try {
        const nlohmann::json found = co_await parts_.directory.get("/house_setup/operators");
        operators_ = found.at("addressed");
        is_trial_ = found.at("restore_waiting");
        const nlohmann::json settings = co_await parts_.directory.read_settings();
        for (const nlohmann::json& setting : settings) {
            if (setting.at("name") == alarms_setting) alarms_.adopt(setting.at("value"), now());
        }
        house_ = co_await parts_.directory.read_house();
    } catch (const std::exception& error) {
        service_logger("accounts_service")
            ->log(LogLevel::debug, "cannot read the operators: {}", error.what());
    }
}

void AlarmHandler::read_copy() {
    nlohmann::json copy = parts_.copy.value();
    if (!copy.is_object() || !copy["operators"].is_array() || !copy["house"].is_object()) return;
    operators_ = copy["operators"];
    house_.profile = copy["house"];
    is_trial_ = copy["is_trial"] == true;
    alarms_.adopt(text_member(copy, "sent"), now());
}

void AlarmHandler::store_copy() {
    if (operators_.empty()) return parts_.copy.store(nullptr);
    parts_.copy.store({{"operators", operators_},
                       {"house", house_.profile},
                       {"is_trial", is_trial_},
                       {"sent", alarms_.sent_text()}});
}

// Operators get these mails even if they have turned off the mails about lots.
Task<bool> AlarmHandler::send(Alarms::Message message) {
    std::vector<Task<MailOutcome>> under_way;
    for (const nlohmann::json& one : operators_) {
        if (!parts_.mailer.has_server()) break;
        Mail mail = alarm_mail(
            {parts_.public_url, house_.profile, text_member(one, "language"), "", house_.logo},
            message);
        mail.to = text_member(one, "email");
        mail.id = base64url(parts_.host.random_bytes(limits::salt_bytes));
        under_way.push_back(parts_.mailer.send(std::move(mail)));
    }
    bool is_sent = false;
    for (const Task<MailOutcome>& sending : under_way) {
        const MailOutcome outcome = co_await sending;
        is_sent = is_sent || outcome.result == MailResult::sent || outcome.is_under_way;
    }
    co_return is_sent;
}

Task<> AlarmHandler::record_in_log() {
    const nlohmann::json change{{"value", alarms_.sent_text()}};
    try {
        co_await parts_.directory.ask("PUT", std::string("/settings/") + alarms_setting, change);
        is_recorded_ = true;
    } catch (const std::exception& error) {
        service_logger("accounts_service")
            ->log(LogLevel::debug, "cannot record an alarm: {}", error.what());
    }
}

}  // namespace gavel::accounts
