#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "common/runtime/scheduler.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// Commands whose auction or key is locked by a transaction. When the transaction commits or
// aborts, its commands are submitted again in their order. At most limits::max_waiting_for_locks of
// them wait, each for at most limits::lock_wait_ms at a time; further and late ones get
// SubmitError::locked.
//
// Loop thread only. Borrows scheduler and book.
class LockQueue {
  public:
    using Submit = std::function<void(Command, Done)>;

    LockQueue(Scheduler& scheduler, const AuctionBook& book, Submit submit)
        : scheduler_(scheduler), book_(book), submit_(std::move(submit)) {}
    ~LockQueue() {
        for (const auto& [transaction, group] : groups_) scheduler_.cancel(group.timer);
    }
    LockQueue(const LockQueue&) = delete;
    LockQueue& operator=(const LockQueue&) = delete;

    // Takes the command if it is locked now; else leaves both arguments as they are.
    bool keep_if_locked(Command& command, Done& done) {
        if (book_.lock_on(command) == nullptr) return false;
        keep(std::move(command), std::move(done));
        return true;
    }

    // Takes a command that the book found locked. Its transaction may be decided by now.
    void keep(Command command, Done done) {
        if (count_ >= limits::max_waiting_for_locks) return done(SubmitError::locked, nullptr);
        ++count_;
        const std::string* const lock = book_.lock_on(command);
        // The group "" has the commands that nothing locks any more, until resubmit_unlocked().
        const std::string transaction = lock != nullptr ? *lock : "";
        Group& group = groups_[transaction];
        const std::int64_t give_up_us = scheduler_.now_us() + limits::lock_wait_ms * 1'000;
        group.commands.push_back({std::move(command), std::move(done), give_up_us});
        if (group.commands.size() == 1) set_timer(transaction, group);
    }

    // Submits the commands whose transactions are decided. To be called after each applied batch.
    void resubmit_unlocked() {
        std::deque<Waiting> unlocked;
        for (auto group = groups_.begin(); group != groups_.end();) {
            const auto next = std::next(group);
            if (book_.transactions().prepared().count(group->first) == 0) take_out(group, unlocked);
            group = next;
        }
        for (auto& waiting : unlocked) submit_(std::move(waiting.command), std::move(waiting.done));
    }

    void refuse_all(SubmitError refusal) {
        std::deque<Waiting> all;
        while (!groups_.empty()) take_out(groups_.begin(), all);
        for (const auto& waiting : all) waiting.done(refusal, nullptr);
    }

  private:
    struct Waiting {
        Command command;
        Done done;
        std::int64_t give_up_us = 0;
    };
    struct Group {
        std::deque<Waiting> commands;  // oldest first
        TimerId timer;
    };

    void set_timer(const std::string& transaction, Group& group) {
        group.timer = scheduler_.call_at(group.commands.front().give_up_us,
                                         [this, transaction] { give_up(transaction); });
    }

    void give_up(const std::string& transaction) {
        const auto found = groups_.find(transaction);
        if (found == groups_.end()) return;
        std::deque<Waiting> late;
        auto& commands = found->second.commands;
        while (!commands.empty() && commands.front().give_up_us <= scheduler_.now_us()) {
            late.push_back(std::move(commands.front()));
            commands.pop_front();
        }
        count_ -= late.size();
        if (commands.empty()) {
            groups_.erase(found);
        } else {
            set_timer(transaction, found->second);
        }
        for (const auto& waiting : late) waiting.done(SubmitError::locked, nullptr);
    }

    void take_out(std::map<std::string, Group>::iterator group, std::deque<Waiting>& commands) {
        scheduler_.cancel(group->second.timer);
        count_ -= group->second.commands.size();
        for (auto& waiting : group->second.commands) commands.push_back(std::move(waiting));
        groups_.erase(group);
    }

    Scheduler& scheduler_;
    const AuctionBook& book_;
    Submit submit_;
    std::map<std::string, Group> groups_;  // by transaction; none is empty
    std::size_t count_ = 0;
};

}  // namespace gavel::auction
