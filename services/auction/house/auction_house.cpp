#include "services/auction/house/auction_house.h"

#include <algorithm>
#include <cassert>
#include <exception>
#include <utility>

#include "common/logging/logging.h"
#include "services/auction/book/decisions/outages.h"
#include "services/auction/book/decisions/restores.h"
#include "services/auction/book/heads.h"
#include "services/auction/book/persons/key_forms.h"
#include "services/contract/limits.h"

namespace gavel::auction {

namespace {

constexpr std::int64_t tick_ms = 1'000;
constexpr std::int64_t least_gateway_pause_ms = 20;
constexpr std::int64_t confirm_again_ms = 100;
constexpr std::int64_t events_check_ms = 100;
constexpr int events_checks = 100;
constexpr std::size_t max_pending_with_cover = 256;
constexpr std::size_t snapshot_step_bytes = 128 * 1024;  // less than a millisecond

}  // namespace

AuctionHouse::AuctionHouse(Host& host, Options options,
                           const std::optional<CommandLog::Snapshot>& snapshot)
    : host_(host),
      options_(std::move(options)),
      clock_(host.loop(), [&host] { return host.wall_clock_us(); }) {
    if (snapshot) take_state(snapshot->state);
    const std::uint64_t snapshot_index = live_.book().last_index();
    if (!options_.events_path.empty()) {
        store_ = std::make_unique<EventStore>(options_.events_path, options_.log_id);
    }
    const auto append = std::bind_front(&AuctionHouse::submit, this);
    outages_.emplace(OutageWatch::Parts{live_.book(), clock_, append,
                                        std::bind_front(&AuctionHouse::keep_served, this),
                                        options_.has_own_gateway},
                     store_ ? store_->served_at_start() : ServedTimes(),
                     options_.earlier_served_us);
    clock_watch_.emplace(ClockWatch::Parts{live_.book(), clock_, *outages_, append});
    if (!store_) {
        feed_ = std::make_unique<EventFeed>(host.loop(), nullptr, nullptr, snapshot_index);
        return;
    }
    events_thread_ = host.make_thread("events", {.background = true});
    repair_thread_ = host.make_thread("repair", {.background = true});
    archive_thread_ = host.make_thread("archive");
    watch_for_damage();
    // Stored events are of durable entries, so they need not be made again from those.
    const std::uint64_t stored_index = store_->reached_index();
    feed_ = std::make_unique<EventFeed>(host.loop(), store_.get(), events_thread_.get(),
                                        std::max(snapshot_index, stored_index), options_.on_fatal);
    if (stored_index < snapshot_index) {
        feed_->restart(snapshot_index);
        fetch_missing_events(snapshot_index);
    }
}

AuctionHouse::~AuctionHouse() {
    stopping_ = true;
    scheduler().cancel(deadline_timer_);
    scheduler().cancel(clock_timer_);
}

void AuctionHouse::take_state(const std::string& state) {
    live_ = LiveBook(read_snapshot(state));
    clock_.saw_stamp(live_.book().time_us(), live_.book().public_clock().offset_us());
    logged_days_ = live_.book().daily_heads().days().size();
}

bool AuctionHouse::is_caught_up_owner() const {
    return log_ != nullptr && log_->is_owner() && applied_epoch_ == log_->epoch();
}

bool AuctionHouse::is_current() const {
    return is_current_ && (!has_older_format() || !log_->is_owner());
}

// An empty book has no format yet.
bool AuctionHouse::has_older_format() const {
    const std::uint8_t format = live_.book().rules_version();
    return format != 0 && format < Command::oldest_rules_in_cluster;
}

SubmitError AuctionHouse::not_caught_up() const {
    return is_caught_up_owner() ? SubmitError::none : refusal_of(log_->append_error());
}

SubmitError AuctionHouse::append_refusal() const {
    const AppendError error = log_->append_error();
    return error == AppendError::none ? SubmitError::none : refusal_of(error);
}

std::string AuctionHouse::not_ready_because() const {
    if (!is_current()) return "the log is being read";
    if (feed_->suspended()) return "the events before the snapshot are being fetched";
    return {};
}

// ---- Appending ---------------------------------------------------------------------------------

// Sets is_current_ once the log confirms that all entries acknowledged before this call are
// applied.
void AuctionHouse::confirm_current() {
    if (is_current_ || std::exchange(is_confirming_, true)) return;
    log_->confirm(lifetime_.guard([this](bool confirmed) {
        is_confirming_ = false;
        is_current_ = confirmed;
        if (confirmed && on_change_) on_change_();
        if (confirmed) return;
        scheduler().call_after_ms(confirm_again_ms, lifetime_.guard([this] { confirm_current(); }));
    }));
}

void AuctionHouse::owner_changed() {
    confirm_current();
    if (!log_->is_owner() || options_.waits_for_time()) {
        owns_log_ = false;
        appended_index_ = 0;
        expiry_.reset();
        cover_.reset();
        return;
    }
    if (owns_log_ && owned_epoch_ == log_->epoch()) return;
    owns_log_ = true;
    appended_index_ = 0;
    if (owned_epoch_ != log_->epoch()) wanted_listing_.cancel();
    owned_epoch_ = log_->epoch();
    // After an election, log time is running already.
    if (!clock_.is_running()) wanted_listing_.start(scheduler().now_us());
    clock_.own();
    expiry_.reset();
    cover_.reset();
    watch_time();  // the same epoch continues after the log was out of reach
}

std::uint8_t AuctionHouse::rules_version() const {
    return std::max(
        {live_.book().rules_version(), common_rules_, Command::oldest_rules_in_cluster});
}

void AuctionHouse::submit(Command command, Done done) {
    if (owns_log_ && !note_service()) return done(refusal_of(log_->append_error()), nullptr);
    command.rules_version = rules_version();
    if (command.rules_version < format_version &&
        first_rules_version(command.action) > command.rules_version) {
        done(SubmitError::old_node, nullptr);
        return;
    }
    const bool needs_key = live_.book().receipt_keys().empty() ||
                           std::holds_alternative<AddReceiptKey>(command.action);
    command.key_secret.clear();
    if (needs_key) command.key_secret = host_.random_bytes(limits::seed_bytes);
    const std::int64_t now_us = scheduler().now_us();
    command.time_us = clock_.to_log_us(now_us);
    if (!owns_log_) {
        done(refusal_of(log_->append_error()), nullptr);
        return;
    }
    if (!feed_->has_room()) {
        done(SubmitError::overloaded, nullptr);
        return;
    }
    std::string record = encode(command);
    if (options_.check_record) options_.check_record(command, record);
    const auto appended = log_->append(std::move(record));
    if (appended.error != AppendError::none) {
        done(refusal_of(appended.error), nullptr);
        return;
    }
    if (appended_index_ <= live_.book().last_index()) progress_us_ = now_us;
    appended_index_ = appended.index;
    const std::int64_t deadline_us = now_us + limits::command_timeout_ms * 1000;
    const bool needs_cover = cover_ && cover_->is_sealed_bid(command.action);
    pending_.push_back(
        {appended.index, appended.epoch, deadline_us,
         std::make_unique<Submission>(Submission{std::move(command), std::move(done)})});
    watch_deadlines();
    if (needs_cover && cover_) cover_->pad_bid();
}

// Many waiting commands hide a sealed bid well enough, and cover entries must not delay them. After
// a restore nobody can bid until it is confirmed.
bool AuctionHouse::append_cover(Command command) {
    const std::size_t waiting = pending_.size();
    if (waiting >= max_pending_with_cover || waits_for_operator(live_.book())) return false;
    submit(std::move(command), [](SubmitError, const Outcome*) {});
    return pending_.size() > waiting;
}

SubmitError AuctionHouse::refusal_of(AppendError refusal) {
    switch (refusal) {
        case AppendError::overloaded: return SubmitError::overloaded;
        case AppendError::full: return SubmitError::log_full;
        case AppendError::not_owner:
        case AppendError::none: break;
    }
    return SubmitError::no_leader;
}

// ---- Auctions that have left the book ----------------------------------------------------------

void AuctionHouse::read_archive(std::function<std::vector<LeftAuction>(Archive&)> read,
                                std::function<void(std::optional<std::vector<LeftAuction>>)> then) {
    using Auctions = std::optional<std::vector<LeftAuction>>;
    if (feed_->suspended()) return then(std::nullopt);
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): the guard owns the copy of `then`
    auto finish = lifetime_.guard([this, then,
                                   unstored = feed_->unstored_archive()](Auctions found) {
        if (found) {
            found->insert(found->end(), unstored.begin(), unstored.end());
            std::erase_if(*found, [this](const LeftAuction& left) {
                return live_.book().find(left.id) != nullptr;  // recalled in the meantime
            });
        }
        try {
            then(std::move(found));
        } catch (const std::exception& error) {  // the client gets status 500
            service_logger("auction_service")->error("cannot use the archive: {}", error.what());
        }
    });
    if (!store_) return finish(Auctions(std::in_place));
    const bool queued = archive_thread_->submit([this, &loop = scheduler(), read = std::move(read),
                                                 finish = std::move(finish)]() mutable {
        Auctions found;
        try {
            found = store_->read_archive(read);
        } catch (const std::exception& error) {
            service_logger("auction_service")->error("cannot read the archive: {}", error.what());
        }
        loop.post([finish = std::move(finish), found = std::move(found)]() mutable {
            finish(std::move(found));
        });
    });
    if (!queued) then(std::nullopt);
}

void AuctionHouse::read_archived(AuctionId id, std::function<void(ArchiveRead)> then) {
    if (live_.archived(id) != nullptr) return then(ArchiveRead::kept);
    read_archive([id](Archive& archive) { return archive.read(id); },
                 [this, id, then = std::move(then)](const auto& found) {
                     if (!found) return then(ArchiveRead::unavailable);
                     const auto left = std::find_if(
                         found->rbegin(), found->rend(),
                         [id](const LeftAuction& auction) { return auction.id == id; });
                     if (left == found->rend()) return then(ArchiveRead::absent);
                     live_.keep_archived(left->state);
                     then(ArchiveRead::kept);
                 });
}

void AuctionHouse::recall_and_submit(SaleId sale, Command command, const Done& done) {
    ledgers_.recall(sale, [this, command = std::move(command), done](SubmitError error) {
        if (error != SubmitError::none) return done(error, nullptr);
        submit(command, done);
    });
}

// ---- Keys that have left the book --------------------------------------------------------------

void AuctionHouse::search_key(Command command, Done done, std::function<void(Command)> is_new) {
    const auto batches = live_.book().batches_to_search(command);
    command.searched_batches = live_.book().keys().end_batch();
    const auto read = [batches](Archive& archive) {
        std::vector<LeftAuction> found;
        for (const std::uint64_t batch : batches) {
            for (auto& left : archive.read(LeftAuction::id_of_keys(batch)))
                found.push_back(std::move(left));
        }
        return found;
    };
    read_archive(read, [this, batches, command = std::move(command), done = std::move(done),
                        is_new = std::move(is_new)](const auto& found) {
        if (!found) return done(SubmitError::keys_unreadable, nullptr);
        const AuctionBook& book = live_.book();
        std::vector<std::string_view> states;
        for (const std::uint64_t batch : batches) {
            if (batch < book.keys().first_batch()) continue;  // forgotten in the meantime
            const auto left =
                std::find_if(found->begin(), found->end(), [batch](const LeftAuction& one) {
                    return one.id == LeftAuction::id_of_keys(batch);
                });
            if (left == found->end()) return done(SubmitError::keys_unreadable, nullptr);
            states.emplace_back(left->state);
        }
        const auto find = [&](const IdempotencyKey& key) -> std::optional<Outcome> {
            for (const std::string_view state : states) {
                if (auto stored = KeyTable::find_in(state, key, book.time_us())) return stored;
            }
            return std::nullopt;
        };
        auto first = KeyForms(command, book.accounts()).first_outcome(find);
        if (!first) return is_new(command);
        first->is_replayed = true;
        done(SubmitError::none, &*first);
    });
}

// The key's first command has left the book while this one was on its way.
void AuctionHouse::search_and_submit(Command command, const Done& done) {
    search_key(std::move(command), done,
               [this, done](Command searched) { submit(std::move(searched), done); });
}

// ---- Appended commands whose entries do not come ----------------------------------------------

void AuctionHouse::watch_deadlines() {
    if (pending_.empty() || deadline_timer_ != TimerId()) return;
    deadline_timer_ = scheduler().call_at(pending_.front().deadline_us, [this] {
        deadline_timer_ = {};
        refuse_pending_while(SubmitError::lost,
                             [now_us = scheduler().now_us()](const Pending& pending) {
                                 return pending.deadline_us <= now_us;
                             });
        watch_deadlines();
    });
}

template <class Condition>
void AuctionHouse::refuse_pending_while(SubmitError refusal, Condition condition) {
    std::vector<std::unique_ptr<Submission>> refused;
    while (!pending_.empty() && condition(pending_.front())) {
        refused.push_back(std::move(pending_.front().submission));
        pending_.pop_front();
    }
    for (const auto& submission : refused) submission->done(refusal, nullptr);
}

void AuctionHouse::withdrawn(std::uint64_t first) {
    appended_index_ = std::min(appended_index_, first - 1);
    std::deque<Pending> never;
    while (!pending_.empty() && pending_.back().index >= first) {
        never.push_front(std::move(pending_.back()));
        pending_.pop_back();
    }
    for (const auto& pending : never) pending.submission->done(SubmitError::log_full, nullptr);
}

// ---- Applying ----------------------------------------------------------------------------------

void AuctionHouse::apply(const std::vector<LogEntry>& entries) {
    applied_.reserve(entries.size());
    for (const auto& entry : entries) apply_entry(entry);
    const std::uint64_t index = live_.book().last_index();
    if (index < appended_index_) progress_us_ = scheduler().now_us();
    // A vote to commit changes no view, and the decision usually follows it at once.
    const bool is_vote = entries.size() == 1 && applied_.size() == 1 &&
                         applied_.front()->outcome.code == OutcomeCode::prepared;
    if (index > feed_->index()) {
        feed_->publish(index, is_vote ? EventFeed::Wake::with_next_entry : EventFeed::Wake::now);
    }
    clock_.saw_stamp(live_.book().time_us(), live_.book().public_clock().offset_us());
    log_new_heads();
    if (on_change_) on_change_();
    for (const auto& submission : std::exchange(applied_, {})) {
        if (submission->outcome.code == OutcomeCode::key_on_disk) {
            search_and_submit(std::move(submission->command), submission->done);
        } else if (submission->outcome.code == OutcomeCode::ledger_on_disk) {
            recall_and_submit(submission->outcome.sale_id, std::move(submission->command),
                              submission->done);
        } else {
            submission->done(SubmitError::none, &submission->outcome);
        }
    }
    watch_time();
}

// Writes the heads of each past day to the process's log. An operator who stores log files on
// another machine can prove later that no journal was rewritten.
void AuctionHouse::log_new_heads() {
    const auto& days = live_.book().daily_heads().days();
    if (days.size() == logged_days_) return;
    logged_days_ = days.size();
    const HeadsOfDay& day = days.back();
    service_logger("auction_service")
        ->info("heads of {}: {} auctions, up to index {}, sha256 {}", utc_day_text(day.day),
               day.count, day.index, to_hex(bytes_of(day.sha256)));
}

void AuctionHouse::apply_entry(const LogEntry& entry) {
    if (entry.epoch != applied_epoch_) epoch_start_ = {entry.index, scheduler().now_us()};
    applied_epoch_ = entry.epoch;
    // Epochs never decrease along the log, so a command that was appended in an earlier epoch and
    // is not applied yet never will be.
    refuse_pending_while(SubmitError::no_leader,
                         [&entry](const Pending& pending) { return pending.epoch < entry.epoch; });
    std::unique_ptr<Submission> own;
    if (!pending_.empty() && pending_.front().index == entry.index &&
        pending_.front().epoch == entry.epoch) {
        own = std::move(pending_.front().submission);
        pending_.pop_front();
    }
    if (!is_command(entry.record)) {
        live_.skip();
    } else {
        apply_command(entry, std::move(own));
    }
}

void AuctionHouse::apply_command(const LogEntry& entry, std::unique_ptr<Submission> own) {
    const bool has_new_events = entry.index > feed_->index();
    EventBatch* const events = has_new_events ? &feed_->next_batch() : nullptr;
    // The command of a caller here needs no second decoding.
    Outcome outcome =
        own ? live_.apply(own->command, events) : live_.apply(decode(entry.record.view()), events);
    if (cover_) cover_->note(outcome);
    if (!own) return;
    outcome.is_replayed = outcome.index != entry.index;
    if (std::holds_alternative<ExtendAuctions>(own->command.action) && !outcome.is_replayed &&
        outcome.code == OutcomeCode::accepted && !outages_->is_giving_back()) {
        clock_watch_->settle_dispute("the operator has extended the auctions");
    }
    own->outcome = std::move(outcome);
    applied_.push_back(std::move(own));
}

// An owner that has not caught up does not know yet which auctions have ended.
void AuctionHouse::watch_time() {
    if (!owns_log_ || !is_caught_up_owner()) return;
    if (!expiry_) {
        expiry_ = std::make_unique<ExpiryWatch>(scheduler(), *log_, live_.book(), clock_,
                                                std::bind_front(&AuctionHouse::is_held, this),
                                                std::bind_front(&AuctionHouse::submit, this));
        cover_.emplace(host_, live_.book(), clock_,
                       std::bind_front(&AuctionHouse::append_cover, this));
        scheduler().cancel(clock_timer_);
        clock_watch_->begin();
        return tick();
    }
    expiry_->pause_until(results_held_until_us());
    expiry_->schedule_next();
}

std::int64_t AuctionHouse::results_held_until_us() const {
    constexpr std::int64_t unlimited_us = 100LL * 365 * 86'400 * 1'000'000;
    const std::int64_t now_us = host_.loop().now_us();
    if (is_superseded(live_.book())) return now_us + unlimited_us;
    const std::int64_t until_us = wanted_listing_.hold_until_us();
    return now_us < until_us && RepositoryState::of(live_.book()).is_in_use ? until_us : 0;
}

void AuctionHouse::tick() {
    if (!expiry_) return;
    clock_timer_ = scheduler().call_after_ms(tick_ms, [this] { tick(); });
    note_service();
    // Any command gives the book its format. This one has no other effect than every command has.
    if (has_older_format()) submit({.action = AddReceiptKey()}, [](SubmitError, const Outcome*) {});
    clock_watch_->check();
    if (cover_) cover_->tick();
    watch_time();
}

// ---- Outages -----------------------------------------------------------------------------------

// Only a book with all earlier entries shows which lots an outage concerns.
bool AuctionHouse::note_service(OutageWatch::Gateway gateway) {
    if (!is_caught_up_owner()) return !outages_->may_be_outage();
    if (log_->append_error() == AppendError::full) return false;
    if (!is_stalled()) return outages_->note_service(gateway);
    // A stall may be short, so bids keep their time and their place until it is an outage.
    outages_->note_stall();
    return !outages_->may_be_outage();
}

bool AuctionHouse::is_stalled() const {
    constexpr std::int64_t stalled_after_us = 1'000'000;
    return live_.book().last_index() < appended_index_ &&
           host_.loop().now_us() - progress_us_ > stalled_after_us;
}

// The next report comes just after the next end, which therefore waits only a moment for it.
std::int64_t AuctionHouse::note_gateway_ms() {
    if (outages_->is_giving_back()) return least_gateway_pause_ms;
    if (owns_log_ && note_service(OutageWatch::Gateway::present)) watch_time();
    const std::int64_t now_us = clock_.now_us();
    const auto next_us = live_.book().next_due_us(
        [now_us](AuctionId, std::int64_t due_us) { return due_us <= now_us; });
    if (!next_us) return tick_ms;
    return std::clamp((*next_us - now_us) / 1'000 + 1, least_gateway_pause_ms, tick_ms);
}

// A failed write only makes the next outage look longer. While no gateway reports, the times are
// synced, because a process that has lost them assumes that a gateway served until the last entry.
void AuctionHouse::keep_served(const ServedTimes& times) {
    if (!store_) return;
    static_cast<void>(events_thread_->submit([this, times] {
        constexpr std::int64_t silent_after_us = 3'000'000;  // a gateway reports every second
        try {
            store_->keep_served(times);
            if (times.gateway_us != 0 && times.direct_us - times.gateway_us >= silent_after_us) {
                store_->sync();
            }
        } catch (const StorageError& error) {
            service_logger("auction_service")->log(LogLevel::debug, "{}", error.what());
        }
    }));
}

// No lot ends while an outage may be under way.
bool AuctionHouse::is_held(AuctionId id, std::int64_t due_us) const {
    const Auction* const lot = live_.book().find(id);
    if (lot != nullptr && clock_watch_->disputes_end_of(*lot)) return true;
    const std::int64_t now_us = clock_.now_us();
    if (due_us > now_us) return false;
    if (outages_->is_giving_back() || is_stalled()) return true;
    if (lot == nullptr) return outages_->lacks_gateway_since(due_us);  // a sale
    if (!lot->time_is_over(now_us)) return false;
    return clock_watch_->may_have_skipped() ||
           (needs_gateway(*lot) &&
            outages_->lacks_gateway_since(lot->in_log_time(lot->closing_time_us)));
}

SubmitError AuctionHouse::hold_on(const Command& command) const {
    const bool may_get_time = clock_watch_->may_have_skipped() || is_stalled();
    const bool is_quiet =
        clock_.disputed_unix_us() == 0 && !may_get_time && !outages_->is_gateway_outage();
    const Action& action = command.action;
    if (is_quiet || !expiry_) return SubmitError::none;
    const Auction* const lot = live_.book().find(auction_of(action));
    const bool bids = std::holds_alternative<PlaceBid>(action) ||
                      std::holds_alternative<PlaceBids>(action) ||
                      std::holds_alternative<BuyNow>(action);
    if (lot == nullptr || is_over(lot->status)) return SubmitError::none;
    if (bids && clock_watch_->disputes_end_of(*lot)) return SubmitError::clocks_disagree;
    if (waits_for_operator(live_.book()) || !lot->time_is_over(clock_.now_us())) {
        return SubmitError::none;
    }
    // A gateway that has just returned can be faster with any request than with its report.
    const bool may_move =
        (bids && may_get_time) || (needs_gateway(*lot) && outages_->is_gateway_outage());
    return may_move ? SubmitError::end_undecided : SubmitError::none;
}

void AuctionHouse::restore(std::uint64_t index, const std::string& state) {
    take_state(state);
    feed_->restart(index);
    fetch_missing_events(index);
    if (on_change_) on_change_();
    // The snapshot has outcomes only of commands with keys.
    const AuctionBook& book = live_.book();
    std::vector<std::unique_ptr<Submission>> skipped;
    while (!pending_.empty() && pending_.front().index <= index) {
        skipped.push_back(std::move(pending_.front().submission));
        pending_.pop_front();
    }
    for (const auto& submission : skipped) {
        if (const auto outcome = book.first_outcome(submission->command)) {
            submission->done(SubmitError::none, &*outcome);
        } else {
            submission->done(SubmitError::lost, nullptr);
        }
    }
}

// ---- Events before the snapshot ---------------------------------------------------------------

void AuctionHouse::fetch_missing_events(std::uint64_t target) {
    if (!store_) {  // events in memory begin with the snapshot
        feed_->resume();
        return;
    }
    restored_index_ = target;
    backfill_.clear();
    backfill_.add(complete_events(target));
}

Task<> AuctionHouse::complete_events(std::uint64_t target) {
    // The log is not set during construction. The work below also has to follow the tasks that
    // store older events.
    co_await next_turn(scheduler());
    if (log_ == nullptr) co_return;  // the start has failed, and the process is ending
    const auto remake = [this, target] { return remake_events(*log_, *store_, target, stopping_); };
    std::uint64_t reached = 0;
    try {
        reached = co_await run_on(*events_thread_, scheduler(), remake);
    } catch (const ThreadBusy&) {
        service_logger("auction_service")->error("the queue of events is full");
        co_return;
    }
    if (feed_->index() < target) co_return;
    if (reached < target && log_->is_only_copy()) {
        service_logger("auction_service")
            ->error(
                "{} lacks old events and auctions, and the log no longer has their entries; "
                "run gavel backup, which adds the newest bids to your backup, and restore it",
                options_.events_path);
    }
    FeedBackfill backfill(scheduler(), *store_, *events_thread_, {options_.log_id, reached, target},
                          options_.next_node);
    co_await backfill.run();
    feed_->resume();
}

void AuctionHouse::watch_for_damage() {
    repair_ = std::make_unique<EventRepair>(EventRepair::Parts{
        .loop = scheduler(),
        .store = *store_,
        .store_thread = *events_thread_,
        .background = *repair_thread_,
        .stopping = stopping_,
        .next_node = options_.next_node,
        .log = [this]() -> const CommandLog& { return *log_; },
        .applied_index =
            [this] {
                return is_current_ ? std::optional(live_.book().last_index()) : std::nullopt;
            },
        .on_repaired =
            [this] {
                if (feed_->suspended()) fetch_missing_events(restored_index_);
            }});
}

// ---- Snapshots ---------------------------------------------------------------------------------

void AuctionHouse::make_snapshot(std::uint64_t index, SnapshotMade made) {
    assert(live_.book().last_index() == index);
    live_.begin_snapshot();
    snapshots_.add(finish_snapshot(index, std::move(made)));
}

Task<> AuctionHouse::finish_snapshot(std::uint64_t index, SnapshotMade made) {
    std::optional<Pieces> state;
    // A restored snapshot ends the one that has begun.
    while (!state && live_.book().has_begun_snapshot()) {
        state = live_.continue_snapshot(snapshot_step_bytes);
        if (!state) co_await pause_ms(scheduler(), 0);
    }
    // A start from a snapshot needs the events before it, so they must be on disk first.
    if (state) {
        const bool are_stored = co_await wait_for_stored_events(index);
        if (!are_stored) state.reset();
    }
    made(std::move(state));
}

Task<bool> AuctionHouse::wait_for_stored_events(std::uint64_t index) {
    const auto sync = [this, index] {
        if (store_->reached_index() < index) return false;
        store_->sync();
        return true;
    };
    for (int checks = 0; checks < events_checks && store_ && !feed_->suspended(); ++checks) {
        try {
            const bool is_stored = co_await run_on(*events_thread_, scheduler(), sync);
            if (is_stored) co_return true;
        } catch (const ThreadBusy&) {
            break;
        } catch (const std::exception& error) {
            service_logger("auction_service")->warn("cannot sync events: {}", error.what());
        }
        co_await pause_ms(scheduler(), events_check_ms);
    }
    co_return false;
}

}  // namespace gavel::auction
