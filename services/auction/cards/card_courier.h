#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/runtime/task.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/sale/card_mode.h"
#include "services/auction/cards/call_budget.h"
#include "services/auction/cards/card_status.h"
#include "services/auction/cards/stripe.h"
#include "services/auction/house/auction_house.h"

namespace gavel::auction {

// While this node owns the log, sends the book's intentions to Stripe, and appends Stripe's results
// to the log as facts. Its only state is a schedule, which a new owner rebuilds from the book. Loop
// thread only. Borrows the house and its people.
class CardCourier {
  public:
    CardCourier(AuctionHouse& house, People& people, StripeSettings settings);
    ~CardCourier();
    CardCourier(const CardCourier&) = delete;
    CardCourier& operator=(const CardCourier&) = delete;

    const StripeSettings& settings() const { return settings_; }
    // Calls that are under way finish with the previous settings.
    void set_settings(StripeSettings settings);
    bool is_on() const { return !settings().secret_key.empty(); }
    CardModes modes() const;
    // Empty unless this node owns the log.
    CardStatus status() const;
    // The steady time until which a request that begins now may wait for Stripe.
    std::int64_t deadline() const;

    // Ends once the log reflects Stripe's present state of the buyer's checkouts and refunds, or at
    // `deadline_us` (steady clock) at the latest. With `with_list`, it also waits for the list of
    // all refunds and disputes. The result is Stripe's error code if Stripe has refused to open a
    // card page, else "".
    Task<std::string> attend(SaleId sale, const std::string& party, bool with_list,
                             std::int64_t deadline_us);
    // Ends once status() has the result of a new test, or at the deadline.
    Task<> test();
    // Stripe::Report::payer of a found payment, or "" if Stripe refuses or has not answered by the
    // deadline. The answer is stored nowhere.
    Task<std::string> read_payer(const FoundMoney& payment);
    // Schedules an early read of the Stripe object with this id or payment, if the book knows it.
    void poll_now(const std::string& id, const std::string& payment);

  private:
    struct Waiter {
        std::function<void(const std::string&)> then;  // ends its task; empty after that
        std::size_t jobs = 0;
        std::string result = {};  // the argument of `then`
        void end();
    };
    using Waiters = std::vector<std::shared_ptr<Waiter>>;
    struct Work {
        std::function<void(Stripe&)> run = {};  // empty: the book has no such job
        std::int64_t calls = 1;                 // how many calls it usually makes
    };

    // The schedule for a checkout, a pending refund, a saved or retired card, or a task for the
    // whole Stripe account. Times are from the steady clock.
    struct Job {
        SaleId sale = 0;
        std::string party;
        std::uint64_t version = 0;      // of its part of the book
        std::uint64_t run_version = 0;  // `version` at the start of its last run
        std::int64_t quiet_since_us = 0;
        std::int64_t not_before_us = 0;
        std::int64_t due_us = 0;
        // Set if the page was opened after its guest's request had ended. Nobody can have used the
        // page, so the first attend() before this time does not wait for it to be read.
        std::int64_t unseen_until_us = 0;
        int failures = 0;
        Stripe::Earlier earlier = Stripe::Earlier::unknown;
        bool is_urgent = false;  // somebody waits, or Stripe has reported a change
        bool is_wanted = false;
        bool is_running = false;
        Waiters waiters;  // for its next run
    };

    const AuctionBook& book() const { return house_.live().book(); }
    const CardTable& cards() const { return book().billing().cards(); }
    std::int64_t unix_us() const;
    // The house waits after a restore. It may be a trial, beside the house that guests still use.
    bool is_waiting() const;

    // These decide when jobs run.
    Task<> keep_ticking();
    void plan();
    Job& want(const std::string& key, std::uint64_t version);
    // The job becomes due when the buyer's invoice changes, or one of the two bits of `flags`.
    void want_of_buyer(const std::string& key, SaleId id, const std::string& party,
                       unsigned flags = 0);
    void want_kept_card(const std::string& key, const Checkout& paid);
    void want_card_checks();
    void urge(Job& job);
    void urge_about(const std::set<std::string>& ids, const std::set<std::string>& payments);
    // Makes the jobs urgent, and ends when all have run, or at the deadline.
    Task<std::string> wait_for(const std::vector<Job*>& jobs, std::int64_t deadline_us);
    void start_due_jobs();
    bool gets_changes() const;
    std::int64_t pause_after(const std::string& key, const Job& job) const;
    void continue_charge(Job& job, const Stripe::Report& report, const Waiters& waiters);
    void finish(const std::string& key, const Stripe::Report& report, Waiters waiters);

    // These do the work of the jobs, in card_work.cpp.
    Work work_for(const std::string& key, const Job& job) const;
    Work work_on_checkout(const std::string& key, const Checkout& checkout) const;
    Work work_on_charge(const std::string& key, const Checkout& charge, const Job& job) const;
    Work work_on_retired(const std::string& key, const RetiredCard& card) const;
    Work work_on_saved(AccountNumber account) const;
    // True if the checkout is stopped, or is for an order whose buyer is suspended or deleted.
    bool must_retire_test_cards() const;
    // A test card would pay in a sale that accepts none. Null is a sale that is gone.
    bool is_misplaced_test(const Sale* sale) const;
    bool is_withdrawn(const Checkout& checkout) const;
    void note_served_buyers();
    // True if the checkout must stay as it is at Stripe, because the house waits.
    bool is_left_alone(const Checkout& checkout) const;
    bool has_open_page(const Sale& sale, const std::string& buyer) const;
    bool uses_saved_cards() const;
    Work work_on_refund(const CardCase& refund, const Sale& sale, const Job& job) const;
    Task<> run(std::string key, Work work);
    void take_report(const std::string& key, Stripe::Report& report);
    void take_changes(const Stripe::Report& report);
    // True if the fact of a charge contradicts what the book knows about the key and the card.
    bool shows_other_key(const CardFact& fact) const;
    // Completes the fact with data from the book. Returns false if it must not enter the log.
    bool prepare(CardFact& fact) const;
    Task<> log_facts(std::string key, Stripe::Report report, Waiters waiters);
    // Tells the waiters and the operators what the fact means for them.
    void announce(const CardFact& fact, const Waiters& waiters) const;
    // Adds a saved card to its account's record, or removes a deleted one. `card` is as in Report.
    enum class RecordChange : std::uint8_t { made, impossible, postponed };
    Task<RecordChange> change_record(CardFact fact, std::string card);

    // The keys of the jobs for the whole Stripe account. They contain a blank, so they cannot
    // collide with the key of an intention or a session.
    static constexpr const char* changes_job = " changes";
    static constexpr const char* cases_job = " cases";
    static constexpr const char* search_job = " search";
    static constexpr const char* test_job = " test";
    static constexpr const char* live_job = " live";
    static constexpr std::string_view retired_prefix = "retired ";  // followed by the card's key
    static constexpr std::string_view payer_prefix = "payer ";      // followed by a session
    static constexpr std::string_view saved_prefix = "saved ";  // followed by the account's name

    AuctionHouse& house_;
    People& people_;
    StripeSettings settings_;
    bool is_ticking_ = false;
    std::stop_source stop_;
    CardStatus status_;
    CallBudget budget_;
    bool awaits_budget_ = false;
    TimerId budget_timer_;
    bool was_owner_ = false;       // at the last plan()
    bool has_test_cards_ = false;  // that must go; checked when this node becomes the owner
    std::int64_t open_pages_ = 0;
    // The buyers for whom the staff have begun a checkout during the wait, at the last plan().
    std::set<std::pair<SaleId, std::string>> served_buyers_;
    // All saved cards are checked in a round: with a new owner or key, in a test, and each month.
    std::uint64_t check_round_ = 0;
    std::string checked_month_;  // card_month() at the round's start; "": a new round is due
    std::set<AccountNumber> unchecked_;
    // Where the next list of changes starts, on Stripe's clock. Negative until the first list.
    std::int64_t changes_since_seconds_ = -1;
    std::set<std::string> seen_events_;  // ids of the events since that time
    std::map<std::string, Job> jobs_;    // by the key of the checkout, refund or job
    std::vector<Executor*> idle_;
    std::vector<std::unique_ptr<Executor>> threads_;
    Tasks tasks_;
};

}  // namespace gavel::auction
