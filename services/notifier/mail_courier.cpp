#include "services/notifier/mail_courier.h"

#include <algorithm>
#include <memory>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "services/contract/account.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/store_tasks.h"
#include "services/notifier/write_until_stored.h"

namespace gavel::notifier {
namespace {

constexpr std::int64_t courier_pause_us = 1'000'000;

MailAttempt attempt_of(const ServiceResult& result, const nlohmann::json& answer) {
    using Result = MailAttempt::Result;
    if (!result.ok()) return {Result::failed, "the accounts service does not answer"};
    if (result.response.status == 404) {
        return {Result::failed, "the machine that leads has no MAIL_URL"};
    }
    // Whatever is wrong with one mail must not hold up the others.
    const bool is_busy = result.response.status == 503 || result.response.status == 504;
    if (result.response.status != 200) {
        return {is_busy ? Result::failed : Result::deferred, text_member(answer, "error")};
    }
    const std::string name = text_member(answer, "result");
    return {name == "sent"        ? Result::sent
            : name == "skipped"   ? Result::skipped
            : name == "refused"   ? Result::refused
            : name == "deferred"  ? Result::deferred
            : name == "postponed" ? Result::postponed
                                  : Result::failed,
            text_member(answer, "reason"), text_member(answer, "served"),
            read_json_member(result, "retry_after_us", std::int64_t{0}).value_or(0)};
}

nlohmann::json json_of(const PendingMail::Item& item) {
    return {{"auction_id", item.subject.id},
            {"amount_units", item.amount.units},
            {"reason", item.subject.detail}};
}

}  // namespace

MailCourier::~MailCourier() {
    parts_.host.loop().cancel(timer_);
    if (!attempted_.empty()) tasks_.add(record_attempts());
}

void MailCourier::wake_at(std::int64_t due_us) {
    parts_.host.loop().cancel(timer_);
    timer_ = parts_.host.loop().call_at(due_us, [this] { wake(); });
}

void MailCourier::resume() {
    paused_until_us_ = 0;
    wake();
}

void MailCourier::wake() {
    const std::int64_t now_us = parts_.host.loop().now_us();
    if (parts_.accounts == nullptr) return;
    if (!parts_.may_send()) return wake_at(now_us + courier_pause_us);
    if (now_us < paused_until_us_) return wake_at(paused_until_us_);
    looks_again_ = is_looking_;
    // After the server has failed, send only one mail at a time until it works again.
    const std::size_t most = trouble_.empty() ? allowed_calls_ : 1;
    if (is_looking_ || busy_.size() >= most) return;
    tasks_.add(send_due(most - busy_.size()));
}

Task<> MailCourier::send_due(std::size_t count) {
    const auto lookup =
        run_on(parts_.disk, [unix_us = parts_.host.wall_clock_us(), busy = busy_, count](
                                MailOutbox& outbox) { return outbox.due(unix_us, busy, count); });
    is_looking_ = true;
    const auto found = co_await lookup;
    is_looking_ = false;
    const MailOutbox::Due& due = found.value;
    if (!due.mails.empty() && due.mails.size() < count) {
        const std::int64_t next_us = parts_.host.loop().now_us() + limits::mail_round_us;
        paused_until_us_ = std::max(paused_until_us_, next_us);
    }
    open_calls_ += due.mails.size();
    for (const PendingMail& mail : due.mails) tasks_.add(send(as_begun(mail)));
    if (looks_again_) co_return wake();
    if (found.ok() && !due.next_us) co_return;
    // The wait is capped, because the wall clock may be set back in the meantime.
    const std::int64_t wait_us =
        due.next_us ? *due.next_us - parts_.host.wall_clock_us() : courier_pause_us;
    wake_at(parts_.host.loop().now_us() +
            std::clamp<std::int64_t>(wait_us, 1'000, courier_pause_us));
}

// If a slow server may still accept an earlier attempt, returns the mail exactly as it was sent
// then. Adding newer notices would make it a different mail, and the recipient could receive the
// older notices twice.
const PendingMail& MailCourier::as_begun(const PendingMail& mail) const {
    const auto begun = under_way_.find(mail.items.front().notice_id);
    return begun == under_way_.end() ? mail : begun->second;
}

Task<> MailCourier::send(PendingMail mail) {
    busy_.insert(mail.recipient);
    nlohmann::json body{{"id", mail.id},
                        {"account", parse_account_name(mail.recipient).value_or(house_account)},
                        {"kind", mail.kind},
                        {"served", mail.served},
                        {"notices", nlohmann::json::array()}};
    for (const auto& item : mail.items) body["notices"].push_back(json_of(item));
    for (const auto& item : mail.enclosed) {
        body["enclosed"].push_back(
            {{"kind", item.kind}, {"notices", nlohmann::json::array({json_of(item)})}});
    }
    ServiceRequest request = by_house("POST", parts_.path, json_text(body));
    request.timeout_ms = limits::mail_call_timeout_ms;
    note(mail, co_await parts_.accounts->call(std::move(request)));
}

void MailCourier::note(const PendingMail& mail, const ServiceResult& result) {
    auto answer = try_parse_json(result.response.body);
    if (!answer.is_object()) answer = nlohmann::json::object();
    const MailAttempt attempt = attempt_of(result, answer);
    const bool has_failed = attempt.result == MailAttempt::Result::failed;
    trouble_ = has_failed ? attempt.reason : "";
    // Only unexpected statuses are logged here. The accounts service itself logs the refusals of
    // mail servers and push services.
    if (!has_failed && result.response.status != 200) {
        service_logger("notifier_service")
            ->warn("delivery of notice {} through {} failed, attempt {}: status {}, {}",
                   mail.items.front().notice_id, parts_.path, mail.attempts + 1,
                   result.response.status, attempt.reason);
    }
    const std::int64_t first_notice = mail.items.front().notice_id;
    if (!has_failed) under_way_.erase(first_notice);
    if (answer["under_way"] == true) {
        if (under_way_.size() >= limits::max_remembered_deliveries) under_way_.clear();
        under_way_[first_notice] = mail;
    }
    if (has_failed) {
        const auto pause_us = read_json_member(result, "pause_us", courier_pause_us);
        paused_until_us_ = parts_.host.loop().now_us() + pause_us.value_or(courier_pause_us);
    }
    attempted_.push_back({mail, attempt, parts_.host.wall_clock_us()});
    if (--open_calls_ == 0) return tasks_.add(record_attempts());
    if (attempted_.size() > 1) return;
    record_timer_ = parts_.host.loop().call_after_ms(limits::mail_record_delay_ms,
                                                     [this] { tasks_.add(record_attempts()); });
}

Task<> MailCourier::record_attempts() {
    parts_.host.loop().cancel(record_timer_);
    const auto attempted =
        std::make_shared<const std::vector<AttemptedMail>>(std::exchange(attempted_, {}));
    allowed_calls_ = std::clamp(2 * attempted->size(), parts_.usual_calls, parts_.max_calls);
    const auto stored = write_until_stored<bool>(&parts_.host.loop(), &parts_.disk,
                                                 [attempted](MailOutbox& outbox) {
                                                     outbox.record(*attempted);
                                                     return true;
                                                 });
    co_await stored;
    for (const AttemptedMail& one : *attempted) busy_.erase(one.mail.recipient);
    parts_.on_progress();
    wake();
}

void MailCourier::append_to(MetricsPage& page) {
    const std::int64_t age_us =
        counts_.oldest_us == 0 ? 0 : parts_.host.wall_clock_us() - counts_.oldest_us;
    page.gauge("gavel_outbox_mails_waiting", "Notices that are not mailed yet.", {},
               static_cast<double>(counts_.waiting));
    page.gauge("gavel_outbox_mails_failed", "Notices whose mail was refused or given up.", {},
               static_cast<double>(counts_.failed));
    page.gauge("gavel_outbox_oldest_mail_seconds", "The age of the oldest one that waits.", {},
               static_cast<double>(age_us) / 1e6);
    static_cast<void>(parts_.disk.run([](MailOutbox& outbox) { return outbox.counts(); },
                                      [this](const auto& error, const MailOutbox::Counts& counts) {
                                          if (!error) counts_ = counts;
                                      }));
}

}  // namespace gavel::notifier
