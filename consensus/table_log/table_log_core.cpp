#include "consensus/table_log/table_log_core.h"

#include <algorithm>
#include <limits>

namespace gavel::table_log {

// ---- For the users of the log ------------------------------------------------------------------

Position TableLogCore::append(std::string record) {
    queued_bytes_ += record.size();
    queue_.emplace_back(std::move(record));
    const std::size_t unsettled = unsettled_ ? unsettled_->records.size() : 0;
    return {last_.index + unsettled + queue_.size(), own_epoch_};
}

// ---- The next transaction ----------------------------------------------------------------------

std::optional<Transaction> TableLogCore::next(std::int64_t now_us) {
    if (running_ != Running::nothing || now_us < retry_at_us_ || has_left_) return std::nullopt;
    auto transaction = choose(now_us);
    if (!transaction) return std::nullopt;
    begun_us_ = now_us;
    const auto* const reading = std::get_if<Read>(&*transaction);
    running_ = reading != nullptr                             ? Running::read
               : std::holds_alternative<Insert>(*transaction) ? Running::insert
                                                              : Running::leave;
    running_writes_ = reading == nullptr || reading->writes;
    if (running_writes_) confirming_by_this_ = std::exchange(confirming_, {});
    return transaction;
}

std::optional<Transaction> TableLogCore::choose(std::int64_t now_us) {
    if (must_read_) return read(true, now_us);
    // Also after a lost answer. A read would not find entries whose commit is still under way; the
    // database makes a second insert wait for the first one.
    if (unsettled_) return *unsettled_;
    const bool is_beat_due = now_us >= next_beat_us_;
    if (own_epoch_ != 0 && !queue_.empty() && !is_beat_due) {
        unsettled_ = next_batch();
        return *unsettled_;
    }
    if (is_leaving_ && queue_.empty()) return Leave{};
    if (is_beat_due || !confirming_.empty()) return read(true, now_us);
    if (own_epoch_ != 0) return std::nullopt;
    if (should_take_over()) {
        unsettled_ = Insert{last_, last_.epoch + 1, {Payload()}, true};
        return *unsettled_;
    }
    if (now_us >= next_poll_us_) return read(false, now_us);
    return std::nullopt;
}

Transaction TableLogCore::read(bool writes, std::int64_t now_us) {
    next_poll_us_ = now_us + options_.poll_us;
    if (writes) next_beat_us_ = now_us + options_.beat_us;
    return Read{last_, writes, !is_member_, writes ? std::exchange(forgets_, 0) : 0};
}

Insert TableLogCore::next_batch() {
    Insert batch{last_, own_epoch_, {}, false};
    std::size_t bytes = 0;
    while (!queue_.empty() && batch.records.size() < options_.max_batch_entries) {
        const std::size_t size = queue_.front().size();
        if (bytes > 0 && bytes + size > options_.max_batch_bytes) break;
        bytes += size;
        batch.records.push_back(std::move(queue_.front()));
        queue_.pop_front();
    }
    queued_bytes_ -= bytes;
    return batch;
}

bool TableLogCore::should_take_over() const {
    const bool knows_all = is_current_ && owner_.epoch == last_.epoch;
    if (!knows_all || is_leaving_) return false;
    if (owner_.epoch == 0) return true;
    // An owner that ended is no member any more, and one that was killed and started again is a
    // member under another name.
    const Member* const its_member = member(owner_.process.url);
    if (its_member == nullptr || its_member->process != owner_.process) return true;
    return quiet_beats_ >= options_.patience;
}

std::int64_t TableLogCore::wake_us() const {
    if (has_left_) return std::numeric_limits<std::int64_t>::max();
    const std::int64_t due_us =
        own_epoch_ != 0 ? next_beat_us_ : std::min(next_beat_us_, next_poll_us_);
    return std::max(due_us, retry_at_us_);
}

// ---- Its result --------------------------------------------------------------------------------

void TableLogCore::finished(Result result, std::int64_t now_us) {
    const Running finished = std::exchange(running_, Running::nothing);
    const auto confirming = std::exchange(confirming_by_this_, {});
    bool confirms = false;
    switch (result.outcome) {
        case Result::Outcome::unknown:
            retry_at_us_ = now_us + options_.retry_us;
            quiet_beats_ = 0;  // the database may have been down for the owner, too
            break;
        case Result::Outcome::gone:
            throw LogUnusable(
                "the database has lost entry " + std::to_string(last_.index) +
                " of the log, which it had confirmed; check that its standbys are synchronous, "
                "and restore it, or move the data folder away to continue without the entries");
        case Result::Outcome::conflict:
            answered_us_ = begun_us_;
            must_read_ = true;
            break;
        case Result::Outcome::committed:
            answered_us_ = begun_us_;
            if (finished == Running::insert) inserted();
            if (finished == Running::read) take(std::move(result.page));
            if (finished == Running::leave) {
                has_left_ = true;
                step_down();
            }
            confirms = finished == Running::insert || is_current_;
    }
    auto& answered = confirms ? confirmed_ : confirming_;
    answered.insert(answered.end(), confirming.begin(), confirming.end());
}

void TableLogCore::inserted() {
    const Insert batch = std::move(*unsettled_);
    unsettled_.reset();
    if (batch.begins_epoch) {
        own_epoch_ = batch.epoch;
        owner_ = {batch.epoch, options_.self};
    }
    for (const auto& record : batch.records) {
        add_safe({last_.index + 1, batch.epoch, record});
    }
}

void TableLogCore::take(Page page) {
    must_read_ = !page.is_last;
    is_current_ = page.is_last;
    owner_ = page.owner;
    members_ = std::move(page.members);
    lost_members_ = std::move(page.lost_members);
    const Member* const own_member = member(options_.self.url);
    if (is_member_ && own_member != nullptr && own_member->process != options_.self) {
        throw LogUnusable("another process uses the log as " + options_.self.url +
                          "; set ADVERTISE_URL to the address at which the others reach this one");
    }
    is_member_ = is_member_ || running_writes_;
    if (unsettled_ && !page.entries.empty()) {
        // One transaction adds a batch, so all of its entries are there or none.
        if (is_own(page) && unsettled_->begins_epoch) own_epoch_ = unsettled_->epoch;
        unsettled_.reset();
    }
    for (auto& entry : page.entries) add_safe(std::move(entry));
    if (own_epoch_ != 0 && last_.epoch != own_epoch_) step_down();
    note_progress();
}

// The entries behind last_ are those of the unsettled insert. Only the owner of an epoch adds its
// entries, and at each index only these.
bool TableLogCore::is_own(const Page& page) const {
    if (page.entries.front().epoch != unsettled_->epoch) return false;
    if (!unsettled_->begins_epoch) return true;
    return page.owner.epoch == unsettled_->epoch && page.owner.process == options_.self;
}

void TableLogCore::note_progress() {
    const Member* const its_member = member(owner_.process.url);
    std::pair<Index, std::string> progress{last_.index, its_member ? its_member->seen : ""};
    if (progress != progress_) {
        progress_ = std::move(progress);
        quiet_beats_ = 0;
    } else if (running_writes_) {
        ++quiet_beats_;
    }
}

void TableLogCore::add_safe(Entry entry) {
    if (entry.index != last_.index + 1 || entry.epoch < last_.epoch) {
        throw LogUnusable("the database has a damaged log: entry " +
                          std::to_string(last_.index + 1) + " is missing; restore the database");
    }
    last_ = {entry.index, entry.epoch};
    safe_.push_back(std::move(entry));
}

void TableLogCore::step_down() {
    own_epoch_ = 0;
    quiet_beats_ = 0;
    queue_.clear();
    queued_bytes_ = 0;
}

const Member* TableLogCore::member(const std::string& url) const {
    const auto found = std::find_if(members_.begin(), members_.end(),
                                    [&url](const Member& one) { return one.process.url == url; });
    return found == members_.end() ? nullptr : &*found;
}

}  // namespace gavel::table_log
