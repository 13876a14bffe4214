#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "common/log/command_log.h"
#include "common/log/log_clock.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// On the owner of the log: submits a command for each auction whose opening or closing time has
// come, and for each transaction that has no decision at its deadline. Loop thread only.
class ExpiryWatch {
  public:
    using Submit = std::function<void(Command, Done)>;

    // Borrows all of them. `submit` appends a command. Call schedule_next() when a hold may have
    // ended.
    ExpiryWatch(Scheduler& scheduler, CommandLog& log, const AuctionBook& book,
                const LogClock& clock, AuctionBook::IsHeld is_held, Submit submit)
        : scheduler_(scheduler),
          log_(log),
          book_(book),
          clock_(clock),
          is_held_(std::move(is_held)),
          submit_(std::move(submit)) {}
    ~ExpiryWatch() { scheduler_.cancel(timer_); }

    // Until this time of the scheduler, no auction or sale opens or ends. 0 ends the pause.
    void pause_until(std::int64_t scheduler_us) { paused_until_us_ = scheduler_us; }

    // Sets the timer for the next time that the book has. To be called after each applied batch.
    void schedule_next() {
        scheduler_.cancel(timer_);
        timer_ = {};
        const auto due_us = next_expiry_us();
        if (!due_us || expiring_ > 0) return;
        timer_ = scheduler_.call_at(std::max(*due_us, not_before_us_), [this] { confirm_log(); });
    }

  private:
    static constexpr std::int64_t retry_after_refusal_ms = 100;

    // In the scheduler's time.
    std::optional<std::int64_t> next_expiry_us() const {
        std::optional<std::int64_t> next_us;
        const auto include = [&](std::optional<std::int64_t> log_us, std::int64_t earliest_us) {
            if (!log_us) return;
            const std::int64_t due_us = std::max(clock_.to_scheduler_us(*log_us), earliest_us);
            next_us = std::min(next_us.value_or(due_us), due_us);
        };
        include(book_.next_due_us(is_held_), paused_until_us_);
        include(book_.transactions().next_deadline_us(), 0);
        return next_us;
    }

    // An owner notices only after a while that it has lost its majority or its database. A command
    // from that time could still be committed after the outage, and end a lot in it.
    void confirm_log() {
        expiring_ = 1;
        log_.confirm(lifetime_.guard([this, now_us = clock_.now_us()](bool is_confirmed) {
            expiring_ = 0;
            if (is_confirmed) return expire_due(now_us);
            not_before_us_ = scheduler_.now_us() + retry_after_refusal_ms * 1000;
            schedule_next();
        }));
    }

    void expire_due(std::int64_t now_us) {
        std::vector<Action> actions;
        if (scheduler_.now_us() >= paused_until_us_) {
            for (const AuctionId id :
                 book_.due_auctions(now_us, limits::max_ended_at_once, is_held_)) {
                actions.emplace_back(ExpireAuction{id});
            }
        }
        for (auto& id : book_.transactions().overdue(now_us, limits::max_ended_at_once)) {
            actions.emplace_back(AbortTransaction{std::move(id), undecided_reason});
        }
        expiring_ = actions.size();
        for (auto& action : actions) {
            submit_({.action = std::move(action)},
                    lifetime_.guard([this](SubmitError refusal, const Outcome*) {
                        --expiring_;
                        if (refusal == SubmitError::none) return;
                        not_before_us_ = scheduler_.now_us() + retry_after_refusal_ms * 1000;
                        if (expiring_ == 0) schedule_next();
                    }));
        }
        if (actions.empty()) schedule_next();
    }

    Scheduler& scheduler_;
    CommandLog& log_;
    const AuctionBook& book_;
    const LogClock& clock_;
    const AuctionBook::IsHeld is_held_;
    Submit submit_;
    std::size_t expiring_ = 0;        // requests to the log that are not answered yet
    std::int64_t not_before_us_ = 0;  // after a refusal
    std::int64_t paused_until_us_ = 0;
    TimerId timer_;
    Lifetime lifetime_;
};

}  // namespace gavel::auction
