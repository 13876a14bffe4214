#include "common/mail/mailer.h"

#include <algorithm>
#include <utility>

#include "common/limits.h"
#include "common/logging/logging.h"

namespace gavel {
namespace {

constexpr std::int64_t us_in_second = 1'000'000;
constexpr std::int64_t first_pause_ms = 1'000;
constexpr const char* slow_server = "the mail server is slow to answer; Gavel keeps waiting";

}  // namespace

Mailer::Mailer(Host& host, Send send) : host_(host) {
    set_server(std::move(send));
}

Mailer::~Mailer() {
    stop_.request_stop();
    host_.loop().cancel(slow_timer_);
    host_.loop().cancel(release_timer_);
}

void Mailer::set_server(Send send) {
    // The thread releases the old connection, because closing it can block.
    if (thread_) static_cast<void>(thread_->submit([old = std::exchange(send_, nullptr)] {}));
    send_ = std::move(send);
    if (send_ && !thread_) thread_ = host_.make_thread("mail");
    // A server that has accepted the connection and then hangs must not hold up the new one.
    if (sending_ && !trouble_.empty()) std::exchange(stop_, {}).request_stop();
    trouble_.clear();
    pause_ms_ = 0;
    resume();
    send_next();
}

std::int64_t Mailer::pause_left_us() const {
    return std::max<std::int64_t>(0, paused_until_us_ - host_.loop().now_us());
}

Task<MailOutcome> Mailer::send(Mail mail) {
    return task_from<MailOutcome>([&](const auto& done) { add(std::move(mail), done); });
}

void Mailer::add(Mail mail, Done done) {
    if (const auto late = late_.extract(mail.id)) return done(late.mapped());
    auto& queue = mail.awaited_until_us != 0 ? awaited_ : others_;
    if (queue.size() >= limits::max_waiting_mails) {
        return done({MailResult::deferred, "too many mails are waiting"});
    }
    const std::int64_t deadline_us = host_.loop().now_us() + limits::slow_mail_ms * 1000;
    release_callers_at(deadline_us);
    Waiting waiting{std::move(mail), std::move(done), deadline_us};
    if (sending_ && !sending_->done && sending_->mail.id == waiting.mail.id) {
        sending_ = std::move(waiting);
        return;
    }
    queue.push_back(std::move(waiting));
    send_next();
}

void Mailer::withdraw(const std::string& id) {
    const auto has_id = [&id](const Waiting& one) { return one.mail.id == id; };
    const auto found = std::find_if(awaited_.begin(), awaited_.end(), has_id);
    if (found == awaited_.end()) return;
    const Done done = std::move(found->done);
    awaited_.erase(found);
    done({MailResult::refused, "it was withdrawn"});
}

// One timer serves all callers: a later mail has a later deadline.
void Mailer::release_callers_at(std::int64_t deadline_us) {
    if (std::exchange(will_release_, true)) return;
    release_timer_ = host_.loop().call_at(deadline_us, [this] { release_callers(); });
}

void Mailer::release_callers() {
    const auto is_overdue = [now_us = host_.loop().now_us()](const Waiting& one) {
        return one.can_time_out() && one.deadline_us <= now_us;
    };
    if (sending_ && is_overdue(*sending_)) {
        std::exchange(sending_->done, nullptr)({MailResult::failed, slow_server, true});
    }
    while (!others_.empty() && is_overdue(others_.front())) {
        const Done done = std::move(others_.front().done);
        others_.pop_front();
        done({MailResult::failed, slow_server});
    }
    will_release_ = false;
    std::int64_t next_us = others_.empty() ? INT64_MAX : others_.front().deadline_us;
    if (sending_ && sending_->can_time_out()) next_us = std::min(next_us, sending_->deadline_us);
    if (next_us != INT64_MAX) release_callers_at(next_us);
}

void Mailer::report(const std::string& reason) {
    if (std::exchange(trouble_, reason) == reason) return;
    service_logger("mail")->warn("the mail server takes no mails: {}; they wait", reason);
}

void Mailer::resume() {
    paused_until_us_ = 0;
}

void Mailer::send_next() {
    // A caller that gets its outcome may send another mail, so each one leaves its queue first.
    const auto take = [](std::deque<Waiting>& queue) {
        Waiting first = std::move(queue.front());
        queue.pop_front();
        return first;
    };
    const auto must_wait = [this] { return pause_left_us() > 0 || !has_server(); };
    while (must_wait() && !others_.empty()) take(others_).done({MailResult::failed, trouble_});
    while (!awaited_.empty() && awaited_.front().mail.awaited_until_us <= host_.wall_clock_us()) {
        take(awaited_).done({MailResult::refused, "it has waited too long: " + trouble_});
    }
    if (sending_ || must_wait() || (awaited_.empty() && others_.empty())) return;
    const Waiting& next = sending_.emplace(take(awaited_.empty() ? others_ : awaited_));
    tasks_.add(attempt(next.mail));
}

Task<> Mailer::attempt(Mail mail) {
    slow_timer_ = host_.loop().call_after_ms(limits::slow_mail_ms, [this] { report(slow_server); });
    const Task<MailOutcome> sent =
        run_on(*thread_, host_.loop(),
               [&host = host_, send = send_, mail = std::move(mail), stopped = stop_.get_token()] {
                   return send(mail, host.wall_clock_us() / us_in_second, stopped);
               });
    MailOutcome outcome;
    try {
        outcome = co_await sent;
    } catch (const ThreadBusy&) {
        outcome = {MailResult::failed, "the thread for mails is busy"};
    }
    host_.loop().cancel(slow_timer_);
    finish(outcome);
}

Task<> Mailer::send_next_after_pause() {
    co_await pause_ms(host_.loop(), pause_ms_);
    send_next();
}

void Mailer::finish(const MailOutcome& outcome) {
    ++attempts_[std::min(static_cast<std::size_t>(outcome.result), attempts_.size() - 1)];
    if (outcome.result == MailResult::failed) {
        report(outcome.reason);
        pause_ms_ = std::clamp(2 * pause_ms_, first_pause_ms, limits::longest_mail_pause_ms);
        paused_until_us_ = host_.loop().now_us() + pause_ms_ * 1000;
        tasks_.add(send_next_after_pause());
    } else {
        if (!trouble_.empty()) service_logger("mail")->info("the mail server takes mails again");
        if (outcome.result != MailResult::sent) {
            service_logger("mail")->warn("the mail server refuses a mail{}: {}",
                                         outcome.result == MailResult::deferred ? " for now" : "",
                                         outcome.reason);
        }
        trouble_.clear();
        pause_ms_ = 0;
    }
    const Waiting finished = std::exchange(sending_, std::nullopt).value_or(Waiting{});
    if (finished.done) {
        finished.done(outcome);
    } else if (outcome.result != MailResult::failed) {
        if (late_.size() >= limits::max_remembered_deliveries) late_.clear();
        late_[finished.mail.id] = outcome;
    }
    send_next();
}

void Mailer::append_to(MetricsPage& page) const {
    constexpr const char* results[] = {"sent", "refused", "failed"};
    for (std::size_t i = 0; i < attempts_.size(); ++i) {
        page.counter("gavel_mail_attempts_total", "Attempts to send a mail, by their result.",
                     {{"result", results[i]}}, attempts_[i]);
    }
    page.gauge("gavel_mails_waiting", "Mails that the mail server has not accepted yet.", {},
               static_cast<double>(awaited_.size() + others_.size() + (sending_ ? 1 : 0)));
}

}  // namespace gavel
