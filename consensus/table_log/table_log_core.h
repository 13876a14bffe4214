#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "consensus/table_log/transaction.h"

namespace gavel::table_log {

// The process cannot continue with this database. The text says what to do.
class LogUnusable : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// Decides for one process which transaction comes next: what to insert, what to insert again, when
// to take the log over and when to give it up. docs/contributors/consensus.md explains the
// protocol.
//
// The core does no I/O and has no clock. A driver runs one transaction at a time:
//
//     if (auto transaction = core.next(now_us)) core.finished(run(*transaction), now_us);
//     apply core.take_entries(); answer core.take_confirmed()
//
// and calls next() again after each append(), confirm() and finished(), and at core.wake_us().
class TableLogCore {
  public:
    struct Options {
        Process self;
        std::int64_t poll_us = 100'000;   // between two reads of a standby
        std::int64_t beat_us = 500'000;   // between two writes that the process is there
        std::int64_t retry_us = 100'000;  // after a failed transaction
        // A standby takes over when it has written this often that it is there, and the owner has
        // written nothing meanwhile. So a slow database delays it, too.
        std::uint32_t patience = 6;
        // An owner whose transactions fail for this time accepts no entries. Shorter than the time
        // after which a standby takes over.
        std::int64_t silence_us = 2'000'000;
        std::size_t max_batch_entries = 1'000;  // at most as many as a Page can have
        std::size_t max_batch_bytes = 4 * 1024 * 1024;
        std::size_t max_queued_entries = 20'000;
        std::size_t max_queued_bytes = 64 * 1024 * 1024;
    };

    // `start`: the last entry that the process has applied, or that its snapshot has.
    TableLogCore(Options options, Position start) : options_(std::move(options)), last_(start) {}

    // ---- For the users of the log --------------------------------------------------------------
    // This process may append: it began the last epoch, and the database answers.
    bool is_owner(std::int64_t now_us) const {
        return own_epoch_ != 0 && now_us < answered_us_ + options_.silence_us;
    }
    // Too many entries wait for the database.
    bool is_overloaded() const {
        return queue_.size() >= options_.max_queued_entries ||
               queued_bytes_ >= options_.max_queued_bytes;
    }
    // The position of the record, if it is ever added. REQUIRES: is_owner(), and neither
    // is_overloaded() nor is_leaving()
    Position append(std::string record);
    // `context` is returned by take_confirmed() when this process has every entry that was
    // committed before this call.
    void confirm(std::uint64_t context) { confirming_.push_back(context); }
    // Adds the accepted entries, then gives the log up for good.
    void leave() { is_leaving_ = true; }
    bool is_leaving() const { return is_leaving_; }
    // Removes one of the lost_members() with the next read that writes.
    void forget(std::uint64_t member_id) { forgets_ = member_id; }

    // ---- For the driver ------------------------------------------------------------------------
    // The next transaction; nothing while one is under way, or when there is nothing to do.
    std::optional<Transaction> next(std::int64_t now_us);
    // When next() must be called again at the latest.
    std::int64_t wake_us() const;
    // Throws LogUnusable.
    void finished(Result result, std::int64_t now_us);

    // Entries that are safe in the database, in order, each once.
    std::vector<Entry> take_entries() { return std::exchange(safe_, {}); }
    std::vector<std::uint64_t> take_confirmed() { return std::exchange(confirmed_, {}); }

    // ---- State ---------------------------------------------------------------------------------
    const Process& self() const { return options_.self; }
    Position last() const { return last_; }
    Epoch epoch() const { return own_epoch_ != 0 ? own_epoch_ : last_.epoch; }
    const Owner& owner() const { return owner_; }
    const std::vector<Member>& members() const { return members_; }
    const std::vector<Member>& lost_members() const { return lost_members_; }
    bool has_left() const { return has_left_; }

  private:
    enum class Running : std::uint8_t { nothing, insert, read, leave };

    std::optional<Transaction> choose(std::int64_t now_us);
    Transaction read(bool writes, std::int64_t now_us);
    Insert next_batch();
    bool should_take_over() const;
    void inserted();
    void take(Page page);
    bool is_own(const Page& page) const;
    void note_progress();
    void add_safe(Entry entry);
    void step_down();
    const Member* member(const std::string& url) const;

    const Options options_;
    Position last_;  // of the entries that are safe
    std::vector<Entry> safe_;
    Owner owner_;
    std::vector<Member> members_;
    std::vector<Member> lost_members_;
    std::uint64_t forgets_ = 0;

    // As the owner.
    Epoch own_epoch_ = 0;  // 0: this process does not own the log
    std::deque<Payload> queue_;
    std::size_t queued_bytes_ = 0;
    std::optional<Insert> unsettled_;  // may be in the database or not; behind last_
    bool is_leaving_ = false;
    bool has_left_ = false;

    // The transaction under way.
    Running running_ = Running::nothing;
    bool running_writes_ = false;
    std::int64_t begun_us_ = 0;
    std::vector<std::uint64_t> confirming_;  // not part of a transaction yet
    std::vector<std::uint64_t> confirming_by_this_;
    std::vector<std::uint64_t> confirmed_;

    // When to do what.
    std::int64_t answered_us_ = 0;  // the beginning of the last transaction that did not fail
    std::int64_t retry_at_us_ = 0;
    std::int64_t next_poll_us_ = 0;
    std::int64_t next_beat_us_ = 0;
    bool must_read_ = true;
    bool is_member_ = false;                  // has written that it is there
    bool is_current_ = false;                 // the last read found no further entries
    std::pair<Index, std::string> progress_;  // of the owner: the last entry, and Member::seen
    std::uint32_t quiet_beats_ = 0;           // without progress
};

}  // namespace gavel::table_log
