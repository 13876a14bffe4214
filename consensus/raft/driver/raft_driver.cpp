#include "consensus/raft/driver/raft_driver.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/limits.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/node_status.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t full_disk_retry_ms = 200;
constexpr std::int64_t hung_disk_us = 5'000'000;
constexpr std::int64_t candidate_turn_ms = 30;  // see RaftCore::pass_turn()
constexpr std::int64_t snapshot_retry_ms = 10'000;
constexpr std::int64_t room_check_ms = 5;
constexpr Index replay_page_entries = 10'000;
constexpr Index replayed_snapshot_intervals = 10;  // between two snapshots of a long replay
// Deferred entries are sent after this time, several together, which saves messages and fsyncs of
// the followers. If a follower that the majority needs fails, a write takes this much longer.
constexpr std::int64_t deferred_ms = 5;
// Least time between two such sends of a dedicated node, unless a commit is late or a follower
// lacks more than so many entries.
constexpr std::int64_t dedicated_deferred_us = 80'000;
constexpr Index max_deferred_entries = 512;
// How long after a batch a follower expects that the leader defers the next one.
constexpr std::int64_t lag_after_batch_us = 2 * dedicated_deferred_us;
constexpr std::int64_t catch_up_timeout_ms = 100;
constexpr std::size_t max_entries_on_loop = 8;
// Limits for writes on the loop: the moving average, and a single write.
constexpr std::int64_t quick_save_us = 300;
constexpr std::int64_t quick_dedicated_save_us = 2'000;
constexpr std::int64_t stalled_save_us = 20'000;
constexpr std::int64_t recent_saves = 8;
constexpr std::int64_t slow_disk_pause_us = 1'000'000;
constexpr int saves_between_merges = 50;
// After it has compressed entries, the driver pauses for so many times as long.
constexpr std::int64_t pack_pauses = 4;
constexpr std::int64_t min_pack_pause_ms = 10;
constexpr std::int64_t read_timeout_ms = 2'000;
constexpr std::size_t max_pending_reads = 10'000;
#ifdef GAVEL_RAFT_CHECKS
constexpr bool checks_invariants = true;
#else
constexpr bool checks_invariants = false;
#endif

auto log() {
    return service_logger("raft");
}

// The reader gets entries of Raft itself without a record.
LogEntry to_log_entry(Entry entry) {
    return {entry.index, entry.term,
            entry.kind == EntryKind::command ? std::move(entry.payload) : Payload()};
}

// `awaited` is an entry that the majority has had enough time to store.
bool may_defer_longer(const RaftCore& core, Index awaited) {
    if (core.commit_index() < awaited) return false;
    return std::ranges::none_of(core.peers(), [&core](const auto& peer) {
        return peer.recently_heard && peer.match + max_deferred_entries < core.log().last_index();
    });
}

}  // namespace

RaftDriver::RaftDriver(const Options& options, const Parts& parts, Restored restored)
    : options_(options),
      scheduler_(parts.scheduler),
      disk_(parts.disk),
      background_(parts.background),
      storage_(parts.storage),
      reader_(parts.reader),
      transport_(parts.transport),
      core_(options.core, std::move(restored), options.seed),
      reported_{core_.role(), core_.term(), core_.leader()},
      last_snapshot_(core_.snapshot().last.index) {
    if (checks_invariants) invariants_.restarted(core_);
}

template <class Work, class Then>
void RaftDriver::on_disk(const char* what, Work work, Then then, Pace pace) {
    auto done = lifetime_.guard(
        [this, what, pace, then = std::move(then)](auto result, std::int64_t duration_us) mutable {
            disk_task_ended(what, duration_us, pace);
            then(std::move(*result));
        });
    auto failed = lifetime_.guard([this](const std::string& why) { fail(why); });
    Runnable task = [&scheduler = scheduler_, work = std::move(work), done = std::move(done),
                     failed = std::move(failed)]() mutable {
        try {
            const std::int64_t begin_us = scheduler.now_us();
            auto result = std::make_shared<decltype(work())>(work());
            scheduler.post([done = std::move(done), result,
                            duration_us = scheduler.now_us() - begin_us]() mutable {
                done(result, duration_us);
            });
        } catch (const std::exception& error) {
            scheduler.post([failed, why = std::string(error.what())]() mutable { failed(why); });
        }
    };
    if (++disk_tasks_ == 1) disk_task_us_ = scheduler_.now_us();
    const bool is_queued =
        pace == Pace::quick ? disk_.submit_quick(std::move(task)) : disk_.submit(std::move(task));
    if (!is_queued) fail("the disk's queue is full");
}

void RaftDriver::disk_task_ended(const char* what, std::int64_t duration_us, Pace pace) {
    --disk_tasks_;
    disk_task_us_ = scheduler_.now_us();
    has_reported_hang_ = false;
    if (pace == Pace::quick) note_save_on_loop(duration_us);
    if (const auto line = slow_tasks_.line_for(what, duration_us, disk_task_us_)) {
        log()->warn("{}", *line);
    }
}

template <class Work, class Then>
void RaftDriver::in_background(Work work, Then then) {
    const bool is_queued = background_.submit([&scheduler = scheduler_, work = std::move(work),
                                               then = lifetime_.guard(std::move(then))]() mutable {
        work();
        scheduler.post(std::move(then));
    });
    if (!is_queued) fail("the queue of background work is full");
}

// ---- in ----------------------------------------------------------------------------------------

void RaftDriver::start() {
    replayed_ = core_.snapshot().last;
    const auto last = core_.log().base().index;
    if (last > replayed_.index + gavel::limits::raft_replayed_at_once) return replay_in_turns();
    while (replayed_.index < last) replay_page();
    begin();
}

void RaftDriver::replay_page() {
    const auto first = replayed_.index + 1;
    const auto last = std::min(core_.log().base().index, replayed_.index + replay_page_entries);
    std::vector<LogEntry> page;
    page.reserve(last - replayed_.index);
    storage_.read_entries(first, last,
                          [&page](const Entry& entry) { page.push_back(to_log_entry(entry)); });
    reader_.apply(page);
    replayed_ = {last, page.back().epoch};
}

// Replays a log that may be far larger than the memory: the loop continues between two pages, and
// the reader can store what follows from them. After an interruption the next start continues at
// the last snapshot.
void RaftDriver::replay_in_turns() {
    if (failed_) return;
    const bool has_room = reader_.has_room();
    try {
        if (has_room) replay_page();
    } catch (const std::exception& error) {
        return fail(error.what());
    }
    if (replayed_ == core_.log().base()) return begin();
    const auto next =
        last_snapshot_ + replayed_snapshot_intervals * options_.snapshot_interval_entries;
    if (!making_snapshot_ && replayed_.index >= next) make_snapshot(replayed_);
    scheduler_.call_after_ms(has_room ? 0 : room_check_ms,
                             lifetime_.guard([this] { replay_in_turns(); }));
}

void RaftDriver::begin() {
    started_ = true;
    passed_ = core_.applied_index();
    scheduler_.call_after_ms(options_.tick_ms, lifetime_.guard([this] { tick(); }));
    starting_ = core_.membership().voters() == std::vector<NodeId>{core_.id()};
    if (starting_) core_.campaign();
    do {
        pump();
    } while (starting_ && core_.has_ready() && !failed_);
    starting_ = false;
}

void RaftDriver::tick() {
    if (failed_) return;
    scheduler_.call_after_ms(options_.tick_ms, lifetime_.guard([this] { tick(); }));
    core_.tick();
    if (disk_hangs() && !std::exchange(has_reported_hang_, true)) {
        log()->warn("the disk of the log has not responded for {} s", hung_disk_us / 1'000'000);
    }
    if (is_owner() && disk_hangs()) hand_over_leadership();
    pump();
}

bool RaftDriver::disk_hangs() const {
    return disk_tasks_ > 0 && scheduler_.now_us() - disk_task_us_ > hung_disk_us;
}

void RaftDriver::suspect_leader(NodeId leader) {
    if (!started_ || failed_ || core_.leader() != leader) return;
    log()->warn("node {} cannot be reached any more; an election begins early", leader);
    core_.suspect_leader(leader);
    pass_turn_later();
    pump_soon();
}

void RaftDriver::pass_turn_later() {
    scheduler_.cancel(next_turn_);
    if (failed_ || !core_.waits_for_turn()) return;
    next_turn_ = scheduler_.call_after_ms(candidate_turn_ms, lifetime_.guard([this] {
        core_.pass_turn();
        pump();
        pass_turn_later();
    }));
}

void RaftDriver::check_invariants() {
    if (checks_invariants) invariants_.check(core_);
}

void RaftDriver::step(Message message) {
    if (!started_ || failed_) return;
    try {
        core_.step(std::move(message));
        check_invariants();
    } catch (const InvariantBroken& error) {
        fail(error.what());
        return;
    }
    pump_soon();
}

AppendError RaftDriver::append_error() const {
    if (disk_full_) return AppendError::full;
    return is_owner() && !failed_ ? AppendError::none : AppendError::not_owner;
}

CommandLog::Appended RaftDriver::append(std::string record) {
    if (const auto why = append_error(); why != AppendError::none) return {why, 0, 0};
    const auto proposed = core_.propose(std::move(record));
    switch (proposed.refusal) {
        case ProposeError::none: break;
        case ProposeError::overloaded: return {AppendError::overloaded, 0, 0};
        // A bug of the caller: a request is far smaller than limits::max_entry_bytes.
        case ProposeError::too_large: throw std::length_error(proposed.why);
        default: return {AppendError::not_owner, 0, 0};
    }
    pump_soon();
    return {AppendError::none, proposed.index, proposed.term};
}

Proposed RaftDriver::change_membership(const MembershipChange& change, RollCall& roll_call) {
    auto proposed = core_.change_membership(change, roll_call);
    pump_soon();
    return proposed;
}

RollCall RaftDriver::call_roll() {
    const RollCall roll_call = core_.call_roll();
    pump_soon();
    return roll_call;
}

Proposed RaftDriver::transfer_leadership(NodeId target) {
    auto proposed = core_.transfer_leadership(target);
    pump_soon();
    return proposed;
}

bool RaftDriver::hand_over_leadership() {
    NodeId target = no_node;
    Index match = 0;
    for (const auto& peer : core_.peers()) {
        if (!peer.recently_heard || !core_.membership().is_voter(peer.id)) continue;
        if (target != no_node && peer.match <= match) continue;
        target = peer.id;
        match = peer.match;
    }
    return target != no_node && transfer_leadership(target).refusal == ProposeError::none;
}

void RaftDriver::read(std::uint64_t first, std::uint64_t last, const Visit& visit) const {
    storage_.read_entries(first, last,
                          [&visit](const Entry& entry) { visit(to_log_entry(entry)); });
}

std::optional<CommandLog::Snapshot> RaftDriver::read_snapshot() const {
    auto newest = storage_.read_newest_snapshot();
    if (!newest) return std::nullopt;
    return Snapshot{newest->first.last.index, std::move(newest->second)};
}

void RaftDriver::drop_entries(std::uint64_t through,
                              std::function<void(std::uint64_t first)> done) {
    on_disk(
        "deleting old entries",
        [&storage = storage_, through] { return storage.drop_entries(through); }, std::move(done));
}

void RaftDriver::confirm(std::function<void(bool confirmed)> done) {
    confirm_within(read_timeout_ms, std::move(done));
}

bool RaftDriver::may_lack_deferred() const {
    return !is_owner() && scheduler_.now_us() < may_lag_until_us_;
}

// The leader sends all deferred entries with its response to a read.
void RaftDriver::fetch_deferred(const Runnable& done) {
    confirm_within(catch_up_timeout_ms, [done](bool) { done(); });
}

void RaftDriver::confirm_within(std::int64_t timeout_ms, std::function<void(bool confirmed)> done) {
    if (failed_ || reads_.size() >= max_pending_reads) {
        done(false);
        return;
    }
    // A single node with a full disk cannot begin a term. No other node can have acknowledged an
    // entry, so its state is current once it has applied its own.
    if (disk_full_ && core_.membership().voters() == std::vector{core_.id()} &&
        passed_ >= core_.commit_index() && core_.commit_index() == core_.log().durable_index()) {
        done(true);
        return;
    }
    const auto context = ++last_context_;
    const auto deadline = scheduler_.call_after_ms(
        timeout_ms, lifetime_.guard([this, context] { finish_read(context, false); }));
    reads_[context] = {std::move(done), deadline, std::nullopt};
    if (core_.read(context).refusal != ProposeError::none) {
        finish_read(context, false);
        return;
    }
    pump_soon();
}

// ---- the loop ----------------------------------------------------------------------------------

// Everything that arrives in one turn of the event loop is handled together.
void RaftDriver::pump_soon() {
    if (std::exchange(pump_posted_, true)) return;
    scheduler_.post(lifetime_.guard([this] { pump(); }));
}

void RaftDriver::pump() {
    pump_posted_ = false;
    if (pumping_ || failed_) return;
    pumping_ = true;
    try {
        check_invariants();
        if (core_.has_ready()) handle(core_.take_ready());
        check_invariants();
        if (core_.has_ready()) pump_soon();
    } catch (const InvariantBroken& error) {
        fail(error.what());
    }
    pumping_ = false;
    transport_.flush();
    send_deferred_later();
    report_change();
}

void RaftDriver::send_deferred_later() {
    if (deferred_is_scheduled_ || !core_.has_deferred()) return;
    deferred_is_scheduled_ = true;
    scheduler_.call_after_ms(deferred_ms, lifetime_.guard([this, last = core_.log().last_index()] {
        deferred_is_scheduled_ = false;
        const std::int64_t now_us = scheduler_.now_us();
        if (now_us < next_deferred_us_ && may_defer_longer(core_, last)) {
            return send_deferred_later();
        }
        // Only a batch with new entries starts a pause, because all followers notice that batch.
        const Index before = std::exchange(last_sent_to_all_, core_.log().last_index());
        if (options_.is_dedicated && before != last_sent_to_all_) {
            next_deferred_us_ = now_us + dedicated_deferred_us;
        }
        core_.send_deferred();
        pump();
    }));
}

void RaftDriver::handle(Ready ready) {
    if (options_.is_dedicated && (ready.persist || !ready.committed.empty())) {
        may_lag_until_us_ = scheduler_.now_us() + lag_after_batch_us;
    }
    for (auto& message : ready.messages) send(std::move(message));
    transport_.flush();  // the followers write at the same time as this node (thesis 10.2.1)
    if (ready.persist) save(std::make_shared<PersistBatch>(std::move(*ready.persist)));
    if (ready.restore) restore(ready.restore);
    if (!ready.committed.empty()) apply(std::move(ready.committed));
    answer_reads(ready.reads);
}

void RaftDriver::send(Message message) {
    if (message.type == MessageType::snapshot_request) {
        send_chunk(std::move(message));
    } else {
        transport_.send(std::move(message));
    }
}

void RaftDriver::send_chunk(Message message) {
    const auto index = message.snapshot->last.index;
    const auto offset = message.offset;
    const auto bytes = message.chunk_bytes;
    on_disk(
        "reading a snapshot",
        [&storage = storage_, index, offset, bytes] {
            return storage.read_snapshot(index, offset, bytes);
        },
        [this, message = std::move(message)](std::string data) mutable {
            if (data.size() != message.chunk_bytes) {
                core_.snapshot_unavailable(message.to);
                pump_soon();
                return;
            }
            message.data = std::move(data);
            transport_.send(std::move(message));
            transport_.flush();
        });
}

void RaftDriver::save(const std::shared_ptr<PersistBatch>& batch) {
    const auto begin_us = scheduler_.now_us();
    const bool is_quick = may_save_on_loop(*batch);
    // A sole voter must be the leader when start() returns, so the loop saves its vote itself. That
    // blocks no request, because the node serves none yet.
    if (is_quick && starting_) return save_finished(batch, storage_.save(*batch), begin_us);
    on_disk(
        "syncing a write", [&storage = storage_, batch] { return storage.save(*batch); },
        [this, batch, begin_us](RaftStorage::Result result) {
            save_finished(batch, result, begin_us);
        },
        is_quick ? Pace::quick : Pace::ordinary);
}

bool RaftDriver::may_save_on_loop(const PersistBatch& batch) const {
    // Several entries come from several clients, whose next requests a leader can read meanwhile.
    const bool delays_clients = is_owner() && recent_save_us_ > quick_save_us;
    const std::size_t max_entries = delays_clients ? 1 : max_entries_on_loop;
    return options_.saves_on_loop && disk_tasks_ == 0 && batch.chunks.empty() &&
           batch.install == nullptr && batch.entries.size() <= max_entries &&
           (starting_ || scheduler_.now_us() >= save_on_loop_again_us_);
}

void RaftDriver::note_save_on_loop(std::int64_t duration_us) {
    recent_save_us_ += (duration_us - recent_save_us_) / recent_saves;
    const std::int64_t quick_us = options_.is_dedicated ? quick_dedicated_save_us : quick_save_us;
    if (recent_save_us_ <= quick_us && duration_us <= stalled_save_us) return;
    save_on_loop_again_us_ = scheduler_.now_us() + slow_disk_pause_us;
    recent_save_us_ = 0;
}

void RaftDriver::save_finished(const std::shared_ptr<PersistBatch>& batch,
                               RaftStorage::Result result, std::int64_t begin_us) {
    if (!batch->entries.empty()) {
        batches_.add(static_cast<double>(batch->entries.size()));
        const std::int64_t duration_us = scheduler_.now_us() - begin_us;
        flushes_.add_us(duration_us);
        recent_writes_.note(batch->entries.front().index, batch->entries.size(), duration_us);
    }
    if (result == RaftStorage::Result::failed) {
        fail("a write to the log has failed; the next start reads what is on the disk");
        return;
    }
    const bool is_full = result == RaftStorage::Result::full;
    if (is_full != std::exchange(disk_full_, is_full)) {
        log()->warn("{}", is_full ? "there is no room on the disk; trying again until there is"
                                  : "there is room on the disk again");
    }
    if (is_full) {
        withdraw_or_retry(batch);
        return;
    }
    core_.made_durable();
    for (auto& message : batch->then_send) send(std::move(message));
    transport_.flush();  // before entries are applied: the leader waits for the acknowledgement
    pump();
    if (++saves_since_merge_ < saves_between_merges) return;
    saves_since_merge_ = 0;
    // The next save() returns the error of a merge that fails.
    on_disk(
        "a checkpoint", [&storage = storage_] { return storage.merge_when_due(); },
        [](RaftStorage::Result) {});
}

void RaftDriver::withdraw_or_retry(const std::shared_ptr<PersistBatch>& batch) {
    // Without other nodes, clients get their error at once.
    if (const auto first = core_.withdraw_batch()) {
        reader_.withdrawn(*first);
        pump();  // the next term starts when there is room
        return;
    }
    hand_over_leadership();  // another node may have room
    scheduler_.call_after_ms(full_disk_retry_ms, lifetime_.guard([this, batch] { save(batch); }));
}

void RaftDriver::apply(std::vector<Entry> entries) {
    std::vector<LogEntry> applied;
    applied.reserve(entries.size());
    for (auto& entry : entries) applied.push_back(to_log_entry(std::move(entry)));
    passed_ = applied.back().index;
    reader_.apply(applied);
    this->applied(applied.back().index);
}

// The core hands out further entries after it knows that these are applied.
void RaftDriver::applied(Index index) {
    if (index <= core_.applied_index()) return;  // a snapshot has replaced it meanwhile
    if (!reader_.has_room()) {
        scheduler_.call_after_ms(room_check_ms, lifetime_.guard([this, index] { applied(index); }));
        return;
    }
    core_.applied(index);
    answer_reads({});
    pack_entries();
    maybe_snapshot();
    if (core_.has_ready()) pump_soon();
}

// Compresses applied entries in the background, some thousand at a time. Bids wait only while the
// disk's thread replaces them, which takes about a millisecond; the pauses keep such bids few.
void RaftDriver::pack_entries() {
    // Until the leader's snapshot is installed, the disk may have entries that were replaced.
    if (core_.applied_index() < core_.log().base().index) return;
    const auto through = std::min(core_.applied_index(), core_.log().durable_index());
    if (is_packing_ || failed_ || through < next_pack_) return;
    is_packing_ = true;
    next_pack_ = through + gavel::limits::raft_block_entries;
    auto store = lifetime_.guard(
        [this, begin_us = scheduler_.now_us()](const std::optional<PackedEntries>& packed) {
            store_packed(packed, begin_us);
        });
    const bool is_queued =
        background_.submit([&scheduler = scheduler_, &storage = storage_, through, store] {
            std::optional<PackedEntries> packed;
            try {
                packed = storage.pack_entries(through);
            } catch (const std::exception& error) {
                log()->error("cannot compress old entries: {}", error.what());
            }
            scheduler.post([store, packed = std::move(packed)]() mutable { store(packed); });
        });
    if (!is_queued) is_packing_ = false;
}

void RaftDriver::store_packed(const std::optional<PackedEntries>& packed, std::int64_t begin_us) {
    if (!packed) {
        is_packing_ = false;
        return pack_entries();  // further entries may have been applied
    }
    next_pack_ = packed->last.index + gavel::limits::raft_block_entries;
    on_disk(
        "storing compressed entries",
        [&storage = storage_, packed = *packed] { return storage.replace_entries(packed); },
        [this, begin_us](RaftStorage::Result) {  // the next save() returns a failure
            const auto took_ms = (scheduler_.now_us() - begin_us) / 1000;
            scheduler_.call_after_ms(std::max(min_pack_pause_ms, pack_pauses * took_ms),
                                     lifetime_.guard([this] {
                                         is_packing_ = false;
                                         pack_entries();
                                     }));
        });
}

// ---- snapshots ---------------------------------------------------------------------------------

void RaftDriver::restore(const SharedSnapshotMeta& meta) {
    on_disk(
        "reading a snapshot",
        [&storage = storage_, meta] {
            return storage.read_snapshot(meta->last.index, 0, meta->size_bytes);
        },
        [this, meta](const std::string& data) {
            if (crc32(data) != meta->crc) {
                fail("the installed snapshot cannot be read back");
                return;
            }
            passed_ = meta->last.index;
            reader_.restore(meta->last.index, data);
            last_snapshot_ = std::max(last_snapshot_, meta->last.index);
            core_.applied(meta->last.index);
            log()->info("restored the state at entry {} from a snapshot of {} bytes",
                        meta->last.index, meta->size_bytes);
            pump();
        });
}

void RaftDriver::maybe_snapshot() {
    if (making_snapshot_ || failed_ || !started_) return;
    const auto index = core_.applied_index();
    // Otherwise applied() follows, or a snapshot of the leader.
    if (index != passed_ || index < core_.log().base().index) return;
    // A node that joins needs a snapshot that reaches the entries in memory.
    const bool is_needed =
        core_.has_peers() && core_.snapshot().last.index < core_.log().base().index;
    if (!is_needed && index < last_snapshot_ + options_.snapshot_interval_entries) return;
    make_snapshot({index, *core_.log().term_at(index)});
}

void RaftDriver::make_snapshot(const LogPosition& last) {
    SnapshotMeta meta;
    meta.last = last;
    // During a replay it is the newest one: an entry that changes it comes again after the
    // snapshot.
    meta.membership = core_.membership_at(std::max(last.index, core_.log().base().index));
    making_snapshot_ = true;
    last_snapshot_ = last.index;
    reader_.make_snapshot(last.index, lifetime_.guard([this, meta](std::optional<Pieces> data) {
        if (data) {
            store_snapshot(meta, std::move(*data));
        } else {
            making_snapshot_ = false;
            scheduler_.call_after_ms(snapshot_retry_ms, lifetime_.guard([this] {
                last_snapshot_ = core_.snapshot().last.index;
                maybe_snapshot();
            }));
        }
    }));
}

void RaftDriver::store_snapshot(SnapshotMeta meta, Pieces data) {
    // The leader has sent a newer one. The disk may have neither that nor the entries of this one.
    if (meta.last.index <= core_.snapshot().last.index) {
        making_snapshot_ = false;
        return;
    }
    // A leader applies entries that a majority of the others has, before its own disk has them.
    if (meta.last.index > core_.log().durable_index()) {
        scheduler_.call_after_ms(room_check_ms,
                                 lifetime_.guard([this, meta, data = std::move(data)]() mutable {
                                     store_snapshot(meta, std::move(data));
                                 }));
        return;
    }
    if (size_of(data) > gavel::limits::raft_small_snapshot_bytes) {
        writer_->begin(meta, std::move(data));
        return store_next_rows();
    }
    std::string bytes = joined(data);
    meta.size_bytes = bytes.size();
    meta.crc = crc32(bytes);
    on_disk(
        "storing a snapshot",
        [&storage = storage_, meta, bytes = std::move(bytes)]() mutable {
            return storage.save_snapshot(meta, std::move(bytes));
        },
        [this, meta](RaftStorage::Result result) { snapshot_stored(meta, result); });
}

void RaftDriver::store_next_rows() {
    in_background(
        [writer = writer_] { writer->pack(); },
        [this] {
            on_disk(
                "storing a snapshot",
                [&storage = storage_, writer = writer_] { return writer->store(storage); },
                [this](RaftStorage::Result result) {
                    const bool has_more =
                        result == RaftStorage::Result::durable && !writer_->is_stored();
                    has_more ? store_next_rows() : snapshot_stored(writer_->meta(), result);
                });
        });
}

void RaftDriver::snapshot_stored(const SnapshotMeta& meta, RaftStorage::Result result) {
    if (result == RaftStorage::Result::failed) {
        fail("the disk failed while it stored a snapshot");
        return;
    }
    // The leader may have sent a newer one meanwhile.
    const bool is_kept =
        result == RaftStorage::Result::durable && meta.last.index > core_.snapshot().last.index;
    if (result == RaftStorage::Result::full) {
        log()->warn("no snapshot was stored: there is no room on the disk");
    } else if (is_kept) {
        core_.compact(meta, options_.keep_entries);
        log()->info("snapshot at entry {} stored, {} bytes", meta.last.index, meta.size_bytes);
    }
    on_disk(
        "deleting an old snapshot",
        [&storage = storage_, oldest = core_.oldest_snapshot_in_use()] {
            storage.drop_snapshots_before(oldest);
            return true;
        },
        [this, is_kept](bool) { find_unused_rows(is_kept); });
}

void RaftDriver::find_unused_rows(bool is_kept) {
    const auto unused = std::make_shared<std::vector<std::uint64_t>>();
    in_background(
        [&storage = storage_, writer = writer_, is_kept, unused] {
            writer->end(is_kept);
            try {
                *unused = storage.unused_snapshot_rows();
            } catch (const std::exception& error) {
                log()->error("cannot find the rows of old snapshots: {}", error.what());
            }
        },
        [this, unused] { drop_rows(unused); });
}

// The next snapshot waits for this, since its rows are unused until it is complete. After a failure
// it finds the rest again.
void RaftDriver::drop_rows(const std::shared_ptr<std::vector<std::uint64_t>>& unused) {
    if (unused->empty()) {
        making_snapshot_ = false;
        // Many entries may have been applied meanwhile, as after a start. On a full disk the next
        // entry tries again.
        if (core_.snapshot().last.index >= last_snapshot_) maybe_snapshot();
        return;
    }
    on_disk(
        "deleting an old snapshot",
        [&storage = storage_, unused] { return storage.drop_snapshot_rows(*unused); },
        [this, unused](RaftStorage::Result result) {  // the next save() returns a failure
            if (result != RaftStorage::Result::durable) unused->clear();
            drop_rows(unused);
        });
}

// ---- reads -------------------------------------------------------------------------------------

void RaftDriver::answer_reads(const std::vector<ReadState>& states) {
    for (const auto& state : states) {
        const auto found = reads_.find(state.context);
        if (found == reads_.end()) continue;
        if (state.confirmed) {
            found->second.index = state.index;
        } else {
            finish_read(state.context, false);
        }
    }
    std::vector<std::uint64_t> applied;
    for (const auto& [context, read] : reads_) {
        if (read.index && *read.index <= core_.applied_index()) applied.push_back(context);
    }
    for (const auto context : applied) finish_read(context, true);
}

void RaftDriver::finish_read(std::uint64_t context, bool confirmed) {
    auto read = reads_.extract(context);
    if (read.empty()) return;
    scheduler_.cancel(read.mapped().deadline);
    read.mapped().done(confirmed);
}

// A leader that has failed never answers the reads that wait for it, so its successor is asked.
void RaftDriver::repeat_reads() {
    for (const auto& [context, read] : reads_) {
        if (!read.index) core_.read(context);
    }
    if (!reads_.empty()) pump_soon();
}

// ---- out ---------------------------------------------------------------------------------------

void RaftDriver::report_change() {
    const Leadership now{core_.role(), core_.term(), core_.leader()};
    if (now == reported_) return;
    reported_ = now;
    if (now.leader != no_node && std::exchange(last_elected_, now.term) != now.term) ++elections_;
    if (now.leader != no_node) repeat_reads();
    reader_.owner_changed();
    const auto leader = now.leader == no_node ? "no leader is known"
                                              : "node " + std::to_string(now.leader) + " leads";
    log()->info("node {} is {} in term {}, {}", core_.id(), name_of(now.role), now.term, leader);
    if (on_change_) on_change_();
}

void RaftDriver::fail(const std::string& why) {
    if (std::exchange(failed_, true)) return;
    log()->critical("{}", why);
    if (on_fatal_) on_fatal_(why);
}

void RaftDriver::append_to(MetricsPage& page) const {
    const auto gauge = [&page](const char* name, const char* help, std::uint64_t value) {
        page.gauge(name, help, {}, static_cast<double>(value));
    };
    gauge("gavel_raft_term", "The term of Raft.", core_.term());
    gauge("gavel_raft_leader", "The id of the node that leads; 0: none is known.", core_.leader());
    gauge("gavel_raft_is_leader", "1 on the node that leads.", is_owner() ? 1 : 0);
    gauge("gavel_log_writable", "1 on the node that accepts new entries: it leads, with free disk.",
          append_error() == AppendError::none ? 1 : 0);
    gauge("gavel_raft_commit_index", "The last entry that a majority has.", core_.commit_index());
    gauge("gavel_raft_applied_index", "The last entry that this node has applied.",
          core_.applied_index());
    page.counter("gavel_raft_elections_total",
                 "Elections whose winner this node has seen since its start.", {}, elections_);
    for (const auto& follower : core_.peers()) {
        const MetricsPage::Labels labels{{"node", std::to_string(follower.id)}};
        page.gauge("gavel_raft_follower_connected",
                   "Reported by the leader: 1 if the node answers.", labels,
                   follower.recently_heard ? 1 : 0);
        const auto lag = lag_of(follower, core_.log());
        if (!lag) continue;
        page.gauge("gavel_raft_follower_lag_entries",
                   "Reported by the leader: entries that the node does not have yet.", labels,
                   static_cast<double>(*lag));
    }
    page.histogram("gavel_log_batch_entries", "Entries that were appended to the log together.", {},
                   batches_);
    page.histogram("gavel_log_flush_duration_seconds",
                   "How long an append to the log took on the disk, its fsync included.", {},
                   flushes_);
}

}  // namespace gavel::raft
