#include "services/auction/cards/card_courier.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "services/auction/book/sums/positions.h"
#include "services/contract/limits.h"

// The part of CardCourier that decides when a job runs.
namespace gavel::auction {
namespace {

constexpr std::int64_t one_second_us = 1'000'000;
constexpr std::int64_t courier_tick_ms = 250;
// The polling interval is the time since a job's last activity, divided by this number.
constexpr std::int64_t quiet_time_parts = 20;
constexpr std::int64_t least_poll_us = 2 * one_second_us;
constexpr std::int64_t most_poll_us = 3'600 * one_second_us;
// While card pages are open, the list of changes is polled at least every `one_page_poll_us`
// divided by the number of pages, but that bound never falls below `many_pages_poll_us`.
constexpr std::int64_t one_page_poll_us = 120 * one_second_us;
constexpr std::int64_t many_pages_poll_us = 4 * one_second_us;
// Objects whose changes Stripe lists are still read at this interval, in case a change is missed.
constexpr std::int64_t check_again_us = 86'400 * one_second_us;
// After this many consecutive failures to list the changes, each object is polled individually.
constexpr int most_missed_lists = 3;
// The shortest pause between two runs of a job, however often clients ask. Each failure doubles it,
// up to the polling interval.
constexpr std::int64_t min_run_interval_us = 100'000;
constexpr int most_doublings = 16;
constexpr std::int64_t awaited_charge_us = 400'000;
constexpr std::int64_t unseen_page_us = 30 * one_second_us;
constexpr std::size_t card_checks_at_once = 6;

bool is_own_pending_refund(const CardCase& one) {
    return one.is_pending_refund() && !one.key.empty();
}

// Returns a card that the key cannot find, although its guest has agreed to charges in a sale that
// is not closed, or in which she still owes money. Null if there is none.
const SavedCard* needed_unknown_card(const AuctionBook& book) {
    for (const auto& [id, sale] : book.sales().all()) {
        if (sale.has_archived_ledger()) continue;
        for (const auto& [account, consent] : sale.card_consents) {
            const SavedCard* const card = book.accounts().cards().find(account);
            if (card == nullptr || card->state != CardState::unknown) continue;
            if (sale.state != SaleState::closed ||
                balance_of(sale, sale.ledger.party({account})) > 0) {
                return card;
            }
        }
    }
    return nullptr;
}

}  // namespace

CardCourier::CardCourier(AuctionHouse& house, People& people, StripeSettings settings)
    : house_(house), people_(people), settings_(std::move(settings)) {
    if (is_on()) tasks_.add(keep_ticking());
}

CardCourier::~CardCourier() {
    stop_.request_stop();
    house_.scheduler().cancel(budget_timer_);
}

// Another key can belong to another account, so the schedule begins anew, as for a new owner.
void CardCourier::set_settings(StripeSettings settings) {
    if (settings.secret_key != settings_.secret_key) {
        settings_.secret_key.clear();
        plan();
    }
    settings_ = std::move(settings);
    if (is_on() && !is_ticking_) tasks_.add(keep_ticking());
}

// Another account's key makes no call fail until a card is charged, so this problem is derived
// from the book. It ends by itself in a house that has moved to the other account for good.
CardStatus CardCourier::status() const {
    CardStatus all = status_;
    if (const SavedCard* const card = was_owner_ ? needed_unknown_card(book()) : nullptr) {
        // The checks that a test has started may still find the card.
        if (all.test() == CardStatus::Test::passed && all.problems().empty() &&
            !unchecked_.empty()) {
            all.set_test(CardStatus::Test::running);
        }
        all.note_unknown_cards(card->state_since_us);
    }
    return all;
}

void CardCourier::Waiter::end() {
    if (then) std::exchange(then, {})(result);
}

std::int64_t CardCourier::unix_us() const {
    return book().public_clock().at(house_.clock().now_us());
}

bool CardCourier::is_waiting() const {
    return book().last_restore().is_waiting;
}

std::int64_t CardCourier::deadline() const {
    const std::int64_t wait_ms =
        house_.has_replicas() ? limits::stripe_wait_in_cluster_ms : limits::stripe_wait_ms;
    return house_.scheduler().now_us() + wait_ms * 1000;
}

Task<std::string> CardCourier::attend(SaleId sale, const std::string& party, bool with_list,
                                      std::int64_t deadline_us) {
    plan();
    std::vector<Job*> awaited;
    for (auto& [key, job] : jobs_) {
        const bool is_own = job.sale == sale && job.party == party;
        if (!is_own && key != search_job && !(with_list && key == cases_job)) continue;
        if (std::exchange(job.unseen_until_us, 0) > house_.scheduler().now_us()) continue;
        awaited.push_back(&job);
    }
    return wait_for(awaited, deadline_us);
}

Task<> CardCourier::test() {
    checked_month_.clear();
    plan();
    status_.set_test(CardStatus::Test::running);
    Task<std::string> tested = wait_for({&jobs_[test_job]}, deadline());
    co_await tested;
}

Task<std::string> CardCourier::read_payer(const FoundMoney& payment) {
    return wait_for({&jobs_[std::string(payer_prefix) + payment.session]}, deadline());
}

Task<std::string> CardCourier::wait_for(const std::vector<Job*>& jobs, std::int64_t deadline_us) {
    if (jobs.empty()) return ready(std::string());
    return task_from<std::string>([&](const auto& done) {
        const auto waiter = std::make_shared<Waiter>(Waiter{done, jobs.size()});
        for (Job* const job : jobs) {
            urge(*job);
            std::erase_if(job->waiters, [](const auto& earlier) { return !earlier->then; });
            job->waiters.push_back(waiter);
        }
        house_.scheduler().call_at(deadline_us, [waiter] { waiter->end(); });
        start_due_jobs();
    });
}

// An urgent job keeps its place in the queue when its guest asks again.
void CardCourier::urge(Job& job) {
    const std::int64_t now_us = house_.scheduler().now_us();
    job.due_us = std::exchange(job.is_urgent, true) ? std::min(job.due_us, now_us) : now_us;
    job.quiet_since_us = now_us;
    job.not_before_us = std::min(job.not_before_us, now_us + one_second_us);
}

void CardCourier::poll_now(const std::string& id, const std::string& payment) {
    urge_about({id}, {payment});
    start_due_jobs();
}

void CardCourier::urge_about(const std::set<std::string>& ids,
                             const std::set<std::string>& payments) {
    plan();
    const auto urge_key = [this](const std::string& key) {
        const auto job = jobs_.find(key);
        if (job != jobs_.end()) urge(job->second);
    };
    for (const auto& [key, checkout] : cards().checkouts) {
        if (!checkout.session.empty() && ids.contains(checkout.session)) urge_key(key);
    }
    for (const std::string& payment : payments) {
        if (cards().card_payment(payment) != nullptr || cards().found_with(payment) != nullptr) {
            urge_key(cases_job);
        }
    }
}

Task<> CardCourier::keep_ticking() {
    is_ticking_ = true;
    while (true) {
        co_await pause_ms(house_.scheduler(), courier_tick_ms);
        plan();
        start_due_jobs();
    }
}

// Creates or keeps the job with this key. A job becomes due if it is new, or if `version` shows
// that its part of the book has changed. A changed job without a sale becomes due after
// `least_poll_us`, and all others at once.
CardCourier::Job& CardCourier::want(const std::string& key, std::uint64_t version) {
    const auto [entry, is_new] = jobs_.try_emplace(key);
    Job& job = entry->second;
    job.is_wanted = true;
    // If an intention appears while this node owns the log, no other node can have sent it to
    // Stripe.
    if (is_new && was_owner_) job.earlier = Stripe::Earlier::none;
    if (std::exchange(job.version, version) == version && !is_new) return job;
    job.quiet_since_us = house_.scheduler().now_us();
    job.due_us = std::min(job.due_us, job.quiet_since_us + (job.sale == 0 ? least_poll_us : 0));
    return job;
}

void CardCourier::want_of_buyer(const std::string& key, SaleId id, const std::string& party,
                                unsigned flags) {
    const Sale* const sale = book().sales().find(id);
    const std::uint64_t changed =
        sale != nullptr ? sale->ledger.last_change_of(PartyId::of(party)) : 0;
    Job& job = want(key, 4 * changed + flags);
    job.sale = id;
    job.party = sale != nullptr ? payer_of(*sale, party, book().accounts()) : party;
}

// The job leaves its sale, so that no request about the buyer's bill waits for her card.
void CardCourier::want_kept_card(const std::string& key, const Checkout& paid) {
    constexpr std::uint64_t after_all_invoices = UINT64_MAX;
    Job& job = want(key, after_all_invoices);
    job.sale = 0;
    job.party = book().accounts().holder_named(paid.start.party);
}

void CardCourier::want_card_checks() {
    if (const std::string month = card_month(unix_us()); month != checked_month_) {
        checked_month_ = month;
        ++check_round_;
        for (const auto& [account, card] : book().accounts().cards().by_account) {
            if (card.state < CardState::deleted) unchecked_.insert(account);
        }
    }
    std::size_t count = 0;
    for (const AccountNumber account : unchecked_) {
        if (++count > card_checks_at_once) break;
        want(std::string(saved_prefix) + name_of_account(account), check_round_);
    }
}

void CardCourier::plan() {
    const bool is_owner = is_on() && house_.is_caught_up_owner() && !house_.holds_results();
    for (auto& [key, job] : jobs_) {
        job.is_wanted = false;
        if (!is_owner) job.earlier = Stripe::Earlier::unknown;
    }
    if (is_owner) {
        auto last_us = static_cast<std::uint64_t>(cards().last_change_us);
        // The search lists the cases too, and logs them in their order among the payments.
        const bool is_searching = cards().unsearched.has_value();
        if (cards().first_checkout_us != 0 && !is_searching) want(cases_job, last_us);
        open_pages_ = 0;
        note_served_buyers();
        for (const auto& [key, checkout] : cards().checkouts) {
            if (checkout.saves_card_of_payment()) {
                want_kept_card(key, checkout);
                continue;
            }
            want_of_buyer(key, checkout.start.sale_id, checkout.start.party,
                          (is_withdrawn(checkout) ? 1U : 0U) + (is_left_alone(checkout) ? 2U : 0U));
            if (checkout.purpose == Checkout::Purpose::charge) continue;
            last_us = std::max(last_us, static_cast<std::uint64_t>(checkout.time_us));
            if (!checkout.is_unknown) ++open_pages_;
        }
        for (const auto& [id, cases] : cards().cases) {
            for (const CardCase& one : cases) {
                if (is_own_pending_refund(one)) want_of_buyer(one.key, id, one.party);
            }
        }
        const SavedCards& saved = book().accounts().cards();
        for (const auto& [key, card] : saved.retired) {
            if (!is_waiting()) want(std::string(retired_prefix) + key, 0);
        }
        has_test_cards_ = (has_test_cards_ || !was_owner_) && must_retire_test_cards();
        if (has_test_cards_) want(live_job, 0);
        want_card_checks();
        want(changes_job, last_us);
        if (is_searching) want(search_job, 0);
    } else {
        status_ = {};
        checked_month_.clear();
        changes_since_seconds_ = -1;
    }
    was_owner_ = is_owner;
    // A job with waiters runs once more, to release them.
    std::erase_if(jobs_, [](const auto& entry) {
        const Job& job = entry.second;
        return !job.is_wanted && !job.is_running && job.waiters.empty();
    });
}

// The list of changes serves all guests with one call, so it comes first. Urgent jobs follow, and
// the checks of saved cards come last.
void CardCourier::start_due_jobs() {
    const std::int64_t now_us = house_.scheduler().now_us();
    const auto rank = [](const auto& entry) {
        return std::tuple(entry.first != changes_job, !entry.second.is_urgent,
                          entry.first.starts_with(saved_prefix), entry.second.due_us);
    };
    while (!awaits_budget_ && (!idle_.empty() || threads_.size() < limits::stripe_calls_at_once)) {
        auto next = jobs_.end();
        for (auto entry = jobs_.begin(); entry != jobs_.end(); ++entry) {
            const Job& job = entry->second;
            if (job.is_running || std::max(job.due_us, job.not_before_us) > now_us) continue;
            if (next == jobs_.end() || rank(*entry) < rank(*next)) next = entry;
        }
        if (next == jobs_.end()) return;
        if (budget_.free_us() > now_us) {
            awaits_budget_ = true;
            budget_timer_ = house_.scheduler().call_at(budget_.free_us(), [this] {
                awaits_budget_ = false;
                start_due_jobs();
            });
            return;
        }
        tasks_.add(run(next->first, work_for(next->first, next->second)));
    }
}

bool CardCourier::gets_changes() const {
    const auto job = jobs_.find(changes_job);
    return job != jobs_.end() && job->second.failures < most_missed_lists;
}

std::int64_t CardCourier::pause_after(const std::string& key, const Job& job) const {
    const std::int64_t quiet_us = house_.scheduler().now_us() - job.quiet_since_us;
    const std::int64_t poll_us =
        std::clamp(quiet_us / quiet_time_parts, least_poll_us, most_poll_us);
    if (job.failures > 0 && key != changes_job) return poll_us;
    if (key == changes_job) {
        if (open_pages_ > 0) {
            return std::min(poll_us, std::max(one_page_poll_us / open_pages_, many_pages_poll_us));
        }
        return cards().first_checkout_us == 0 && job.failures == 0 ? most_poll_us : poll_us;
    }
    const auto found = cards().checkouts.find(key);
    if (key.starts_with(retired_prefix) || key.starts_with(saved_prefix)) return poll_us;
    if (found == cards().checkouts.end()) return gets_changes() ? check_again_us : poll_us;
    if (found->second.is_unknown) return check_again_us;
    if (found->second.purpose == Checkout::Purpose::charge) return poll_us;
    const std::int64_t left_us =
        found->second.time_us + seconds_open(found->second) * one_second_us - unix_us();
    return gets_changes() ? std::max(left_us, poll_us) : poll_us;
}

// Schedules the next step of a charge. A PaymentIntent that was just created is confirmed before
// further ones are created. The waiters keep waiting, since they want the final result.
void CardCourier::continue_charge(Job& job, const Stripe::Report& report, const Waiters& waiters) {
    for (const auto& waiter : waiters) {
        if (waiter->then) job.waiters.push_back(waiter);
    }
    const bool is_created = !report.has_failed && !report.calls.empty() &&
                            report.calls.back().name == "paymentIntents.create";
    if (is_created) {
        urge(job);
    } else if (!job.waiters.empty() && !report.has_failed) {
        job.due_us = std::min(job.due_us, house_.scheduler().now_us() + awaited_charge_us);
    }
}

void CardCourier::finish(const std::string& key, const Stripe::Report& report, Waiters waiters) {
    Job& job = jobs_.at(key);
    const std::int64_t now_us = house_.scheduler().now_us();
    job.is_running = false;
    job.failures = report.has_failed ? std::min(job.failures + 1, most_doublings) : 0;
    const std::int64_t pause_us = pause_after(key, job);
    job.not_before_us = now_us + std::min(min_run_interval_us << job.failures, pause_us);
    job.due_us = std::min(job.due_us, report.has_failed ? now_us : now_us + pause_us);
    if (key == changes_job && job.failures == most_missed_lists) {
        for (auto& [other_key, other] : jobs_) other.due_us = std::min(other.due_us, now_us);
    }
    if (key.starts_with(saved_prefix) && !report.has_failed && job.run_version == check_round_) {
        const AccountNumber account = account_named(key.substr(saved_prefix.size()));
        unchecked_.erase(account);
        // A merge may have moved the card during the check.
        if (book().accounts().is_merged(account))
            unchecked_.insert(book().accounts().holder_of(account));
    }
    const auto page = cards().checkouts.find(key);
    if (page != cards().checkouts.end() && page->second.purpose == Checkout::Purpose::charge) {
        return continue_charge(job, report, waiters);
    }
    // Those who have waited for a payment also wait for one attempt to save its card.
    const bool keeps_card = page != cards().checkouts.end() && page->second.saves_card_of_payment();
    if (keeps_card && !report.has_failed && !report.calls.empty()) {
        job.waiters.insert(job.waiters.end(), waiters.begin(), waiters.end());
        return urge(job);
    }
    if (report.has_failed && !keeps_card &&
        (report.calls.empty() || !report.calls.back().is_refusal())) {
        std::erase_if(waiters, [](const auto& waiter) { return !waiter->then; });
        job.waiters.insert(job.waiters.end(), waiters.begin(), waiters.end());
        job.is_urgent = job.is_urgent || !job.waiters.empty();
        return;
    }
    // A page that was just created cannot have been used yet, so those who began to wait meanwhile
    // are answered without reading it again.
    if (page != cards().checkouts.end() && !page->second.session.empty() && !report.calls.empty() &&
        report.calls.back().name == "sessions.create") {
        if (std::exchange(job.is_urgent, false)) job.due_us = now_us + pause_us;
        for (auto& later : std::exchange(job.waiters, {})) waiters.push_back(std::move(later));
        const auto waits = [](const auto& waiter) { return static_cast<bool>(waiter->then); };
        if (std::none_of(waiters.begin(), waiters.end(), waits)) {
            job.unseen_until_us = now_us + unseen_page_us;
        }
    }
    for (const auto& waiter : waiters) {
        if (!report.payer.empty()) waiter->result = report.payer;
        if (--waiter->jobs == 0) waiter->end();
    }
}

}  // namespace gavel::auction
