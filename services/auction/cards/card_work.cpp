#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/logging/logging.h"
#include "services/auction/attachments/submit_task.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/cards/card_courier.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

// The part of CardCourier that runs a job, and logs its facts.
namespace gavel::auction {
namespace {

constexpr std::int64_t clock_margin_seconds = 86'400;
// Stripe may list an event a moment after a later one.
constexpr std::int64_t late_event_seconds = 10;

constexpr std::int64_t whole_seconds(std::int64_t time_us) {
    return time_us / 1'000'000;
}

// Returns the time from which Stripe is searched for sessions that a restore lost. Such a session
// was created after the backup, unless the backup already contains its intention.
std::int64_t search_start_seconds(const CardTable& cards, const RestorePoint& point) {
    std::int64_t since_us = point.time_us;
    for (const auto& [key, checkout] : cards.checkouts) {
        if (checkout.session.empty()) since_us = std::min(since_us, checkout.time_us);
    }
    return whole_seconds(since_us) - clock_margin_seconds;
}

std::int64_t cases_start_seconds(const CardTable& cards, std::int64_t unix_us) {
    return std::max(whole_seconds(cards.first_checkout_us) - clock_margin_seconds,
                    whole_seconds(unix_us) - limits::listed_cases_seconds);
}

// "" for a buyer without an account or an address, and while this node lacks her record. The record
// of a deleted account may still be waiting for its erasure.
std::string email_of_buyer(const std::string& party, const AccountTable& accounts,
                           const People& people) {
    const AccountNumber holder = accounts.holder_of(account_named(party));
    const auto* const account = holder == house_account ? nullptr : accounts.find(holder);
    if (account == nullptr || account->state == AccountState::deleted) return "";
    return text_member(people.joined(holder), "email");
}

void log_call(const StripeCall& call) {
    service_logger("cards")->warn("Stripe fails at {} with {}: {} (request {})", call.name,
                                  call.code, call.message,
                                  call.request_id.empty() ? "without id" : call.request_id);
}

}  // namespace

CardModes CardCourier::modes() const {
    if (!is_on()) return {};
    if (settings().is_live()) return {.of_sales = CardMode::live};
    return {settings().has_test_sales ? CardMode::test : CardMode::off, CardMode::test};
}

bool CardCourier::is_misplaced_test(const Sale* sale) const {
    return sale != nullptr && !sale->details.is_rehearsal && modes().of_sales == CardMode::off;
}

// A test card can have a consent in a real sale, and so give a limit there, if it was saved before
// format 36 or with STRIPE_TEST_SALES.
bool CardCourier::must_retire_test_cards() const {
    const AccountTable& accounts = book().accounts();
    if (settings().is_live()) return accounts.cards().has_test_cards();
    for (const auto& [id, sale] : book().sales().all()) {
        if (!is_misplaced_test(&sale)) continue;
        for (const auto& [holder, consent] : sale.card_consents) {
            if (agreed_units(sale, accounts, holder) == 0) continue;
            if (!accounts.cards().by_account.at(holder).is_live) return true;
        }
    }
    return false;
}

CardCourier::Work CardCourier::work_on_checkout(const std::string& key,
                                                const Checkout& checkout) const {
    const StartCheckout& start = checkout.start;
    const Sale* const sale = book().sales().find(start.sale_id);
    bool is_outdated = !checkout.is_offered() || is_withdrawn(checkout) ||
                       start.is_live != settings().is_live() || is_misplaced_test(sale) ||
                       (sale == nullptr && checkout.purpose != Checkout::Purpose::saving);
    if (!is_outdated && checkout.purpose == Checkout::Purpose::bill) {
        const Party& buyer = sale->ledger.party(PartyId::of(start.party));
        is_outdated = balance_of(*sale, buyer) != start.balance_units || buyer.has_pending_charge();
    }
    const std::string email =
        checkout.session.empty() ? email_of_buyer(start.party, book().accounts(), people_) : "";
    return {[checkout, email, is_outdated, only_reads = is_left_alone(checkout),
             marks = marks_of(key, checkout, book(), house_.log_id()),
             age = whole_seconds(unix_us() - checkout.time_us)](Stripe& stripe) {
                if (only_reads) stripe.only_read();
                stripe.follow(checkout, marks, is_outdated, age, email);
            },
            is_outdated && !checkout.session.empty() ? 2 : 1};
}

bool CardCourier::is_withdrawn(const Checkout& checkout) const {
    if (checkout.is_stopped || checkout.purpose != Checkout::Purpose::order)
        return checkout.is_stopped;
    const AccountTable& accounts = book().accounts();
    const auto* const buyer =
        accounts.find(accounts.holder_of(account_named(checkout.start.party)));
    return buyer == nullptr || buyer->state != AccountState::active;
}

// Only the staff can begin a checkout during the wait. If they do, the buyer's earlier ones in that
// sale must end, so that she cannot pay twice.
void CardCourier::note_served_buyers() {
    served_buyers_.clear();
    if (!is_waiting()) return;
    for (const auto& [key, asked] : cards().checkouts) {
        if (cards().precedes_restore(asked)) continue;
        served_buyers_.emplace(asked.start.sale_id,
                               book().accounts().holder_named(asked.start.party));
    }
}

bool CardCourier::is_left_alone(const Checkout& checkout) const {
    const StartCheckout& start = checkout.start;
    return is_waiting() && cards().precedes_restore(checkout) &&
           !served_buyers_.contains({start.sale_id, book().accounts().holder_named(start.party)});
}

bool CardCourier::has_open_page(const Sale& sale, const std::string& buyer) const {
    return std::any_of(cards().checkouts.begin(), cards().checkouts.end(), [&](const auto& entry) {
        const Checkout& page = entry.second;
        return page.purpose == Checkout::Purpose::bill && page.start.sale_id == sale.id &&
               !page.is_unknown && book().accounts().is_one_person(page.start.party, buyer);
    });
}

// The card is charged only after the buyer's card pages have ended, so that the same bill cannot be
// paid twice.
CardCourier::Work CardCourier::work_on_charge(const std::string& key, const Checkout& charge,
                                              const Job& job) const {
    const StartCheckout& start = charge.start;
    const Sale* const sale = book().sales().find(start.sale_id);
    const AccountNumber account = account_named(start.party);
    const SavedCard* const saved = book().accounts().cards().find(account);
    Stripe::ChargeState state{"", "", "", job.earlier, whole_seconds(unix_us() - charge.time_us)};
    if (!charge.is_offered() || sale == nullptr) {
        state.obstacle = charge_reason::restored;
    } else if (balance_of(*sale, sale->ledger.party({account})) < start.balance_units) {
        state.obstacle = charge_reason::amount_changed;
    } else if (saved == nullptr ||
               (saved->key == charge.card && saved->state >= CardState::deleted) ||
               start.is_live != settings().is_live() || is_misplaced_test(sale)) {
        state.obstacle = charge_reason::no_card;
    } else if (has_open_page(*sale, start.party)) {
        return {};
    } else if (charge.session.empty()) {
        const nlohmann::json person = people_.joined(account);
        const nlohmann::json& card = member_of(member_of(person, "cards"), charge.card.c_str());
        if (card.is_null() && !people_.is_complete()) return {};
        state.customer = word_in(card, "customer");
        state.method = word_in(card, "method");
        if (card.is_null()) state.obstacle = charge_reason::no_card;
        if (saved->key == charge.card) state.card = *saved;
    }
    if (charge.is_found) state.earlier = Stripe::Earlier::unknown;
    return {[charge, state, only_reads = is_left_alone(charge),
             marks = marks_of(key, charge, book(), house_.log_id())](Stripe& stripe) {
        if (only_reads) stripe.only_read();
        stripe.charge(charge, marks, state);
    }};
}

// Deletes the card at Stripe. This is postponed while a charge still needs the card, or while the
// card is real and the API key is a test key, which cannot delete a real customer.
CardCourier::Work CardCourier::work_on_retired(const std::string& key,
                                               const RetiredCard& card) const {
    const auto needs_card = [&key](const auto& entry) {
        return entry.second.card == key && entry.second.is_offered();
    };
    if ((card.is_live && !settings().is_live()) ||
        std::any_of(cards().checkouts.begin(), cards().checkouts.end(), needs_card)) {
        return {};
    }
    return {[key, card](Stripe& stripe) { stripe.delete_card(key, card); }, 2};
}

CardCourier::Work CardCourier::work_on_saved(AccountNumber account) const {
    const SavedCard* const saved = book().accounts().cards().find(account);
    if (saved == nullptr) return {};
    return {[account, card = *saved, month = card_month(unix_us())](Stripe& stripe) {
        stripe.check_card(account, card, month);
    }};
}

bool CardCourier::uses_saved_cards() const {
    const auto& sales = book().sales().all();
    return !book().accounts().cards().by_account.empty() ||
           std::any_of(sales.begin(), sales.end(), [](const auto& entry) {
               return entry.second.details.card_limit_units != 0;
           });
}

CardCourier::Work CardCourier::work_on_refund(const CardCase& refund, const Sale& sale,
                                              const Job& job) const {
    return {[refund, currency = sale.details.currency, earlier = job.earlier,
             age = whole_seconds(unix_us() - refund.time_us)](Stripe& stripe) {
        stripe.follow(refund, currency, earlier, age);
    }};
}

CardCourier::Work CardCourier::work_for(const std::string& key, const Job& job) const {
    if (!house_.is_caught_up_owner() || !is_on()) return {};
    if (key == test_job) {
        return {[now_us = unix_us(), with_saved_cards = uses_saved_cards()](Stripe& stripe) {
            stripe.test(now_us, with_saved_cards);
        }};
    }
    if (key.starts_with(saved_prefix)) {
        return work_on_saved(account_named(key.substr(saved_prefix.size())));
    }
    if (key.starts_with(retired_prefix)) {
        const auto& retired = book().accounts().cards().retired;
        const auto card = retired.find(key.substr(retired_prefix.size()));
        return card == retired.end() ? Work() : work_on_retired(card->first, card->second);
    }
    if (key.starts_with(payer_prefix)) {
        return {[id = key.substr(payer_prefix.size())](Stripe& stripe) { stripe.read_payer(id); }};
    }
    if (key == changes_job) {
        return {[since = changes_since_seconds_](Stripe& stripe) { stripe.list_changes(since); }};
    }
    if (key == cases_job) {
        const std::int64_t since = cases_start_seconds(cards(), unix_us());
        return {[since](Stripe& stripe) { stripe.list_cases(since); }, 2};
    }
    if (const auto& point = cards().unsearched; point && key == search_job) {
        const std::int64_t since = search_start_seconds(cards(), *point);
        const std::int64_t cases_since =
            cards().first_checkout_us == 0
                ? since
                : std::min(since, cases_start_seconds(cards(), unix_us()));
        return {[since, cases_since](Stripe& stripe) { stripe.search(since, cases_since); }, 4};
    }
    if (const auto found = cards().checkouts.find(key); found != cards().checkouts.end()) {
        const bool is_charge = found->second.purpose == Checkout::Purpose::charge;
        return is_charge ? work_on_charge(key, found->second, job)
                         : work_on_checkout(key, found->second);
    }
    const Sale* const sale = book().sales().find(job.sale);
    for (const CardCase& refund : cards().cases_of(job.sale)) {
        if (refund.key != key || !refund.is_pending_refund() || sale == nullptr) continue;
        return work_on_refund(refund, *sale, job);
    }
    return {};
}

Task<> CardCourier::run(std::string key, Work work) {
    Job& job = jobs_.at(key);
    job.is_running = true;
    job.run_version = job.version;
    job.is_urgent = false;
    job.due_us = INT64_MAX;
    if (idle_.empty())
        idle_.push_back(threads_.emplace_back(house_.host().make_thread("stripe")).get());
    Executor* const thread = idle_.back();
    idle_.pop_back();
    if (work.run) budget_.spend(house_.scheduler().now_us(), work.calls);
    Waiters waiters = std::exchange(job.waiters, {});
    auto call_stripe = [settings = settings_, stopped = stop_.get_token(),
                        call = std::move(work.run)] {
        Stripe stripe(settings, stopped);
        if (call) call(stripe);
        return stripe.take_report();
    };
    // This cannot throw ThreadBusy, because the queue of an idle thread has room.
    Stripe::Report report = co_await run_on(*thread, house_.scheduler(), std::move(call_stripe));
    idle_.push_back(thread);
    const std::int64_t further = std::ssize(report.calls) - work.calls;
    if (further > 0) budget_.spend(house_.scheduler().now_us(), further);
    take_report(key, report);
    tasks_.add(log_facts(std::move(key), std::move(report), std::move(waiters)));
    start_due_jobs();  // the thread does not wait for the log
}

void CardCourier::take_report(const std::string& key, Stripe::Report& report) {
    Job& job = jobs_.at(key);
    const bool is_test = key == test_job && !report.calls.empty();
    if (is_test) status_.forget_problems();
    if (job.earlier == Stripe::Earlier::none) job.earlier = Stripe::Earlier::without_effect;
    for (const StripeCall& call : report.calls) {
        const bool is_single = CardStatus::is_single_refusal(call) && job.failures == 0 && !is_test;
        if (status_.note(call, unix_us()) || is_single) log_call(call);
        if (call.cause == StripeCause::rate_limit) budget_.back_off(house_.scheduler().now_us());
        const bool moves_money =
            call.name == "refunds.create" || call.name == "paymentIntents.confirm";
        if (moves_money && call.may_have_arrived && !call.is_refusal()) {
            job.earlier = Stripe::Earlier::unknown;
        }
    }
    if (is_test) {
        const auto is_limited = [](const StripeCall& call) {
            return call.cause == StripeCause::rate_limit;
        };
        const bool has_passed = status_.problems().empty() &&
                                std::none_of(report.calls.begin(), report.calls.end(), is_limited);
        status_.set_test(has_passed ? CardStatus::Test::passed : CardStatus::Test::failed);
    }
    for (const auto& [listed, marks, paid_us] : std::exchange(report.listed, {})) {
        for (CardFact& fact : claim_listed(listed, marks, paid_us, book(), house_.log_id())) {
            report.facts.push_back(std::move(fact));
        }
    }
    if (key == live_job && house_.is_caught_up_owner()) {
        report.facts.push_back({.kind = CardFact::Kind::live_mode});
    }
    if (key == changes_job && !report.calls.empty() && !report.has_failed) take_changes(report);
}

void CardCourier::take_changes(const Stripe::Report& report) {
    std::set<std::string> events;
    std::set<std::string> ids;
    std::set<std::string> payments;
    changes_since_seconds_ = std::max<std::int64_t>(changes_since_seconds_, 0);
    for (const Stripe::Change& change : report.changes) {
        changes_since_seconds_ =
            std::max(changes_since_seconds_, change.created_seconds - late_event_seconds);
        events.insert(change.event);
        if (seen_events_.contains(change.event)) continue;
        ids.insert(change.id);
        if (!change.id.starts_with("cs_")) payments.insert(change.payment);
    }
    seen_events_ = std::move(events);
    if (!ids.empty()) urge_about(ids, payments);
}

bool CardCourier::shows_other_key(const CardFact& fact) const {
    const auto charge = cards().checkouts.find(fact.key);
    if (charge == cards().checkouts.end()) return false;
    const SavedCard* const card =
        book().accounts().cards().find(account_named(charge->second.start.party));
    if (card == nullptr || card->key != charge->second.card) return false;
    // During a round, a card that is still to be checked is expected to have an outdated state.
    if (unchecked_.contains(account_named(charge->second.start.party))) return false;
    return card->state == CardState::unknown ? fact.kind == CardFact::Kind::opened
                                             : fact.card_state == CardState::unknown;
}

bool CardCourier::prepare(CardFact& fact) const {
    const ProviderPayment* const payment = cards().card_payment(fact.payment);
    if (fact.is_of_case() && payment != nullptr) {
        fact.sale_id = payment->sale_id;
        // A live API key never finds a test payment. Its refund involves no real money, so it can
        // simply count as failed.
        const bool is_left_over = payment->is_test && settings().is_live();
        if (is_left_over && fact.text == "resource_missing") fact.status = CardCase::Status::failed;
        if (cards().case_named_by(fact) < cards().cases_of(fact.sale_id).size()) fact.marks.reset();
    } else if (fact.is_of_case()) {
        const FoundMoney* const found = cards().found_with(fact.payment);
        if (found != nullptr) fact.sale_id = found->sale_id;
    }
    if (fact.is_charge && !is_on()) return false;
    return cards().is_changed_by(fact, /*is_dated=*/true, book().accounts().cards());
}

// Logs the facts one at a time, starting with the last, because Stripe lists the newest first.
Task<> CardCourier::log_facts(std::string key, Stripe::Report report, Waiters waiters) {
    while (!report.facts.empty()) {
        CardFact fact = std::move(report.facts.back());
        report.facts.pop_back();
        if (!report.card.empty()) {
            fact.card_state =
                state_by_date(word_in(parse_json(report.card), "expires"), card_month(unix_us()));
        }
        if (!prepare(fact)) continue;
        if (shows_other_key(fact)) checked_month_.clear();
        announce(fact, waiters);
        if (!report.card.empty() || fact.kind == CardFact::Kind::deleted) {
            const RecordChange change = co_await change_record(fact, report.card);
            if (change == RecordChange::postponed) {
                finish(key, {.has_failed = true}, std::move(waiters));
                co_return;
            }
            if (change == RecordChange::impossible) fact.status = CardCase::Status::failed;
        }
        const LogResult logged = co_await submit_command(house_, std::move(fact));
        if (logged.error != SubmitError::none) {
            finish(key, {.has_failed = true}, std::move(waiters));
            co_return;
        }
    }
    finish(key, report, std::move(waiters));
}

void CardCourier::announce(const CardFact& fact, const Waiters& waiters) const {
    const bool is_paid = fact.kind == CardFact::Kind::paid;
    const auto ended = cards().checkouts.find(fact.key);
    const bool is_page =
        ended != cards().checkouts.end() && ended->second.purpose != Checkout::Purpose::charge;
    if (fact.kind == CardFact::Kind::ended && !fact.text.empty() && is_page) {
        for (const auto& waiter : waiters) waiter->result = fact.text;
    } else if (fact.kind == CardFact::Kind::mismatch) {
        service_logger("cards")->error("{} is not recorded: it has another {}", fact.payment,
                                       fact.text);
    } else if (is_paid && (book().sales().find(fact.sale_id) == nullptr ||
                           ended->second.start.party.empty())) {
        service_logger("cards")->warn("{} waits for the desk: its buyer is not known",
                                      fact.payment);
    }
}

Task<CardCourier::RecordChange> CardCourier::change_record(CardFact fact, std::string card) {
    const bool is_saved = fact.kind == CardFact::Kind::saved;
    const AccountNumber holder = book().accounts().holder_of(
        is_saved ? account_named(cards().checkouts.at(fact.key).start.party)
                 : book().accounts().cards().retired.at(fact.key).account);
    People::Change change{holder, nlohmann::json::object()};
    change.patch["cards"][fact.key] = is_saved ? parse_json(card) : nlohmann::json();
    try {
        co_await people_.change(std::move(change));
    } catch (const HTTPError& refusal) {
        // A 409 means that the account is deleted or its record is full, which is final. If the
        // account was merged meanwhile, another attempt will succeed.
        const bool is_final = refusal.status() == 409 && !book().accounts().is_merged(holder);
        co_return is_final ? RecordChange::impossible : RecordChange::postponed;
    }
    co_return RecordChange::made;
}

}  // namespace gavel::auction
