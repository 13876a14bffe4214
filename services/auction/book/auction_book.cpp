#include "services/auction/book/auction_book.h"

#include <algorithm>
#include <cassert>
#include <type_traits>

#include "services/auction/book/billing/cards/card_payments.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/billing/cards/saving.h"
#include "services/auction/book/billing/changes.h"
#include "services/auction/book/billing/invoices/documents.h"
#include "services/auction/book/billing/invoices/lines.h"
#include "services/auction/book/billing/invoices/parcels.h"
#include "services/auction/book/billing/invoices/payments.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/billing/invoices/undoing.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/billing/orders/confirmations.h"
#include "services/auction/book/billing/orders/orders.h"
#include "services/auction/book/billing/orders/unpaid_tickets.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/own_papers.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/restores.h"
#include "services/auction/book/decisions/spending.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/persons/key_forms.h"
#include "services/auction/book/persons/moved_lines.h"
#include "services/auction/book/prefetch.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// The outcome of an action on an auction that a transaction has locked.
template <class T>
constexpr OutcomeCode code_when_locked() {
    if (std::is_same_v<T, ExpireAuction>) return OutcomeCode::ignored;
    const bool bids = std::is_same_v<T, PlaceBid> || std::is_same_v<T, PlaceBids>;
    return bids ? OutcomeCode::locked : OutcomeCode::in_transaction;
}

template <class T>
constexpr bool ends_auction = std::is_same_v<T, CloseAuction> || std::is_same_v<T, CancelAuction> ||
                              std::is_same_v<T, ExpireAuction> || std::is_same_v<T, CorrectAuction>;

// Spares bids the search for a changed ledger.
bool may_change_ledgers(const Command& command, const Applied& applied) {
    const bool bids = std::holds_alternative<PlaceBid>(command.action) ||
                      std::holds_alternative<PlaceBids>(command.action);
    return !bids || std::any_of(applied.events.begin(), applied.events.end(),
                                [](const BookEvent& event) { return is_over(event.status); });
}

// The rules refuse a bid whose caller is the lot's seller, but they compare only names. A bid that
// was appended just after a merge can still have another number of the seller.
const std::string* caller_for_rules(const AuctionBook& book, const Auction& lot,
                                    const std::string& bidder, const Command& command) {
    const AccountTable& accounts = book.accounts();
    const bool is_seller =
        !accounts.merged_into().empty() && lot.rule_state &&
        accounts.person(lot.rule_state->rules.seller, command.rules_version).is(bidder);
    return is_seller ? &lot.rule_state->rules.seller : book.bidding_caller(command);
}

bool must_wait(const AuctionBook& book, AuctionId id, std::int64_t due_us,
               const AuctionBook::IsHeld& is_held) {
    return is_held_by_restore(book, id) || (is_held && is_held(id, due_us));
}

// An action belongs to billing if a module in billing/ has a decide() for it, in one of three
// forms.
template <class T, class... Target>
concept BilledWith = requires(Target... target, const T& action, const BillingContext& context) {
    decide(target..., action, context);
};
template <class T>
concept Billed = BilledWith<T> || BilledWith<T, Sale*> || BilledWith<T, Sale&>;

template <class T>
Outcome decide_and_notify(Sale& sale, const T& action, const BillingContext& context) {
    if constexpr (requires { action.notifies; }) {
        if (action.notifies) {
            SeatsByBuyer before = seats_by_buyer(sale, context.accounts);
            Outcome outcome = decide(sale, action, context);
            confirm_changed_seats(sale, std::move(before), context);
            return outcome;
        }
    }
    return decide(sale, action, context);
}

template <Billed T>
Outcome decide_in_billing(SaleTable& sales, const T& action, const BillingContext& context) {
    if constexpr (BilledWith<T>) {
        return decide(action, context);
    } else if constexpr (BilledWith<T, Sale*>) {
        return decide(sales.find_mutable(action.sale_id), action, context);
    } else {
        Sale* const sale = sales.find_mutable(action.sale_id);
        if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = action.sale_id};
        const T meant =
            with_moved_line(action, sale->ledger, context.accounts, context.rules_version);
        const Debt debt = debt_of(*sale, PartyId::of(meant.party), context);
        Outcome outcome = decide_and_notify(*sale, meant, context);
        note_if_cleared(*sale, debt, context);
        outcome.sale_id = action.sale_id;
        return outcome;
    }
}

}  // namespace

// A repeated command has its first outcome. The condition comes after the key, since the condition
// may have failed because of the first attempt.
Applied AuctionBook::apply(const Command& command, std::uint64_t index) {
    assert(index == last_index_ + 1);
    last_index_ = index;
    time_us_ = std::max(time_us_, command.time_us);
    if (command.rules_version >= Command::rules_with_conditions && !tracks_changes()) {
        // An old snapshot does not have earlier changes. All of them count as made by the entry
        // before this one, so that a book from a snapshot equals a book that has applied the whole
        // log.
        for (const auto& auction : auctions())
            auctions_.to_change(*auction).changed_index = last_index_ - 1;
    }
    const bool had_archive = has_archive();
    if (rules_version_ < Command::rules_with_people &&
        command.rules_version >= Command::rules_with_people) {
        begin_people();
    }
    if (command.rules_version > rules_version_) {
        rules_version_ = command.rules_version;
        upgrade_ledgers(command);
    }
    if (has_archive() && !had_archive) {
        for (const auto& auction : auctions()) begin_rest(auctions_.to_change(*auction));
    }
    outcomes_.evict(time_us_);
    transactions_.evict(time_us_);
    accounts_.evict(time_us_);
    messages_.evict(time_us_);
    if (daily_heads_.must_end(time_us_)) {
        daily_heads_.end_day([this](AuctionId id) -> const Auction& { return auctions_.at(id); });
    }
    if (receipt_keys_.empty()) add_receipt_key(command);
    Applied applied =
        checks_book_invariants()
            ? take_checked_effect(*this, command, [&] { return take_effect(command); })
            : take_effect(command);
    if (command.ballot) record_decision(command, applied);
    if (has_archive()) {
        archive_old_auctions(applied.left);
        archive_old_heads(applied.left);
        archive_old_ledger(applied.left);
    }
    if (auto batch = outcomes_.keys.take_batch(settings_.key_batch())) {
        applied.left.push_back(
            {LeftAuction::id_of_keys(batch->number), last_index_, std::move(batch->state)});
    }
    return applied;
}

Applied AuctionBook::take_effect(const Command& command) {
    Applied applied;
    if (auto first = first_outcome(command)) {
        applied.outcome = std::move(*first);
        return applied;
    }
    const bool may_be_repeated = !batches_to_search(command).empty();
    std::optional<Outcome> refused =
        may_be_repeated ? Outcome{.code = OutcomeCode::key_on_disk} : failed_condition(command);
    if (restore_.is_waiting && !refused && must_wait_for_restore(*this, command)) {
        refused = Outcome{.code = OutcomeCode::restore_waiting};
    }
    if (!refused) refused = refusal_by_votes(command);
    if (!refused) refused = use_ledger(command);
    const bool respects_keys = command.rules_version >= Command::rules_with_records;
    if (!refused && respects_keys && transactions_.holds_key_of(command) != nullptr) {
        refused = Outcome{.code = OutcomeCode::in_transaction};
    }
    if (!refused && changes_own_papers(*this, command)) {
        refused = Outcome{.code = OutcomeCode::own_invoice};
    }
    if (!refused && !outcomes_.make_room(command, time_us_))
        refused = Outcome{.code = OutcomeCode::keys_full};
    applied.outcome = refused ? std::move(*refused) : decide(command);
    applied.outcome.index = last_index_;
    if (refused) return applied;

    applied.events = std::exchange(events_, {});
    if (tracks_changes()) {
        for (const auto& event : applied.events) {
            prefetch_lots_after(event, applied.events);
            Auction& auction = auctions_.to_change(*event.auction);
            auction.changed_index = last_index_;
            if (has_archive()) begin_rest(auction);
            if (rules_version_ >= Command::rules_with_people) note_public_account(auction, event);
            Sale* const sale =
                is_over(auction.status) ? sales_.find_mutable(auction.sale_id()) : nullptr;
            if (sale != nullptr) {
                const auto lot = sale->ledger.lots.find(auction.id);
                const BillingContext context = billing_context(command);
                const Debt debt = debt_of(
                    *sale, lot == sale->ledger.lots.end() ? PartyId() : lot->second.buyer, context);
                note_result(*sale, auction, context);
                note_if_cleared(*sale, debt, context);
            }
        }
    }
    // A new sale has a new ledger, and the archive may have one of an earlier format.
    if (std::holds_alternative<CreateSale>(command.action) ||
        std::holds_alternative<RecallLedger>(command.action)) {
        upgrade_ledgers(command);
    }
    move_reopened_debts(command, applied);
    if (may_change_ledgers(command, applied)) follow_ledgers(command);
    applied.receipt = write_journal(command, applied);
    if (is_lasting(applied.outcome.code)) outcomes_.remember(command, applied.outcome, time_us_);
    return applied;
}

std::optional<Outcome> AuctionBook::failed_condition(const Command& command) const {
    if (command.if_credential != 0 && accounts_.find_credential(command.if_credential) == nullptr) {
        return Outcome{.code = OutcomeCode::signed_out};
    }
    if (!command.unchanged_since) return std::nullopt;
    const auto party_has_changed = [&]<class T>(const T& action) {
        if constexpr (OnLedger<T>) {
            const Sale* const sale = sales_.find(action.sale_id);
            if (sale == nullptr) return false;
            const T meant = with_moved_line(action, sale->ledger, accounts_, command.rules_version);
            return sale->ledger.last_change_of(PartyId::of(meant.party)) > *command.unchanged_since;
        }
        return false;
    };
    if (std::visit(party_has_changed, command.action)) return Outcome{.code = OutcomeCode::changed};
    const Auction* auction = find(auction_of(command.action));
    if (auction == nullptr || auction->changed_index <= *command.unchanged_since) {
        return std::nullopt;
    }
    return outcome_for(*auction, OutcomeCode::changed, effective_status(*auction));
}

std::optional<Outcome> AuctionBook::first_outcome(const Command& command) const {
    if (auto known = transactions_.first_outcome(command)) return known;
    if (!KeyForms::are_several(command, accounts_)) return outcomes_.find(command, time_us_);
    return KeyForms(command, accounts_).first_outcome([this](const IdempotencyKey& key) {
        return first_outcome(key);
    });
}

std::vector<std::uint64_t> AuctionBook::batches_to_search(const Command& command) const {
    if (!command.idempotency) return {};
    auto batches = outcomes_.keys.batches_with(*command.idempotency, command.searched_batches);
    if (KeyForms::are_several(command, accounts_)) {
        const KeyForms forms(command, accounts_);
        for (const IdempotencyKey& key : forms.keys()) {
            for (const auto batch : outcomes_.keys.batches_with(key, command.searched_batches)) {
                if (std::count(batches.begin(), batches.end(), batch) == 0)
                    batches.push_back(batch);
            }
        }
    }
    if (!batches.empty() && first_outcome(command)) batches.clear();
    return batches;
}

// Adds an act to the auction's journal, if the command changed an auction.
std::optional<Receipt> AuctionBook::write_journal(const Command& command, const Applied& applied) {
    if (command.rules_version < Command::rules_with_receipts) return std::nullopt;
    Auction* auction = auctions_.find_mutable(applied.outcome.auction_id);
    if (auction == nullptr) return std::nullopt;
    JournalAct act{last_index_, time_us_, static_cast<std::uint32_t>(auction->bids.size()),
                   auction->status};
    const bool created = !applied.events.empty() &&
                         applied.events.front().type == Event::Type::created &&
                         applied.events.front().auction_id == auction->id;
    if (std::holds_alternative<CopyLot>(command.action)) return std::nullopt;  // it adds its acts
    if (created) {
        // Secrets cannot be hidden without a seed, so such an auction has no journal.
        if (auction->rule_state != nullptr && auction->journal.seed.empty()) return std::nullopt;
    } else {
        if (!auction->journal.is_kept()) return std::nullopt;
        act.action = action_of(command, applied.outcome, !applied.events.empty());
        if (!act.action) return std::nullopt;
        const std::string* const by = operator_of(command);
        if (by != nullptr && is_for_another(*act.action, *by)) act.entered_by = *by;
        if (auto* const live = std::get_if<ActLive>(&*act.action)) {
            act.entered_by = command.caller.value_or("");
            live->move.voids = std::exchange(excluded_bidders_, {});
        }
        if (auto* const offer = std::get_if<OfferLot>(&*act.action)) {
            offer->passed_over = std::exchange(excluded_bidders_, {});
            offer->force = offer->sells_twice = false;
        }
        if (auto* const correct = std::get_if<CorrectAuction>(&*act.action)) {
            act.entered_by = command.caller.value_or("");
            correct->sells_twice = false;
            // A correction after the end has begun the settlement.
            if (auction->settlement || auction->highest_bidder().empty()) correct->competes = false;
            if (const auto& amendment = correct->amendment) {
                correct->holds_price =
                    amendment->closes_at_us && holds_falling_price(*auction, command);
                amendment->seed.clear();
                if (auto& end_us = amendment->closes_at_us) *end_us = clock_.to_log_us(*end_us);
            }
        }
    }
    return append_to_journal(*auction, act);
}

Receipt AuctionBook::append_to_journal(Auction& auction, const JournalAct& act) {
    Journal& journal = auction.journal;
    if (rules_version_ >= Command::rules_with_signed_receipts && journal.is_kept()) {
        const auto newest = generations_.rbegin();
        if (newest != generations_.rend() && newest->first > journal.last_index) {
            journal.restores.push_back({journal.acts + 1, newest->second});
        }
    }
    const std::int64_t before_us = journal.last_us;
    const Receipt receipt = append_act(auction, act, rules_version_, line_buffer_);
    daily_heads_.add(auction, before_us);
    return receipt;
}

// Adds an act to the journal that a client did not cause by a command for this auction, so that a
// check of the proof can do the same.
void AuctionBook::add_act(Auction& auction, Action action, std::string entered_by) {
    if (!auction.journal.is_kept()) return;
    append_to_journal(auction,
                      {last_index_, time_us_, static_cast<std::uint32_t>(auction.bids.size()),
                       auction.status, std::move(action), std::move(entered_by)});
}

void AuctionBook::skip(std::uint64_t index) {
    assert(index == last_index_ + 1);
    last_index_ = index;
}

// A locked auction waits for the decision of its transaction: it accepts no action, and does not
// end by itself. But a bid that its closing time refuses is refused at once.
Outcome AuctionBook::decide(const Command& command) {
    const auto decide_action = [&]<class T>(const T& action) {
        if constexpr (requires { action.auction_id; }) {
            Auction* auction = auctions_.find_mutable(action.auction_id);
            if (auction == nullptr) {
                Sale* const sale = sales_.find_mutable(action.auction_id);
                const bool is_of_sale = std::is_same_v<T, ExpireAuction> && sale != nullptr;
                return is_of_sale ? expire(*sale) : not_found(action.auction_id);
            }
            if (is_locked(auction->id) && (ends_auction<T> || !auction->time_is_over(time_us_))) {
                return outcome_for(*auction, code_when_locked<T>());
            }
            return decide(*auction, action, command);
        } else if constexpr (Billed<T>) {
            return decide_in_billing(sales_, action, billing_context(command));
        } else {
            return decide(action, command);
        }
    };
    return std::visit(decide_action, command.action);
}

// ---- Creating ----------------------------------------------------------------------------------

Outcome AuctionBook::decide(const CreateAuction& create, const Command& command) {
    return create.relists == 0 ? create_lot(create, command) : relist(create, command);
}

Outcome AuctionBook::create_lot(const CreateAuction& create, const Command& command) {
    CreateAuction timed = in_log_time(create);
    if (create.sale_id != 0) return add_to_sale(std::move(timed), command);
    if (const auto refusal = refusal_of(*this, timed, command)) return {.code = *refusal};
    return make_auction(next_id(), timed);
}

// Clients send Unix times.
CreateAuction AuctionBook::in_log_time(CreateAuction create) const {
    const auto convert = [this](std::int64_t& time_us) { time_us = clock_.to_log_us(time_us); };
    if (create.rules) {
        convert(create.rules->opens_at_us);
        if (create.rules->soft_close) convert(create.rules->soft_close->hard_end_us);
    }
    convert(create.closes_at_us);
    return create;
}

AuctionId AuctionBook::next_id() {
    last_id_ = std::max(static_cast<AuctionId>(time_us_ / 1000), last_id_ + 1);
    return last_id_;
}

Outcome AuctionBook::make_auction(AuctionId id, const CreateAuction& create, const Sale* sale,
                                  bool has_own_end) {
    auto auction = std::make_unique<Auction>();
    auction->id = id;
    auction->name = create.name;
    auction->description = create.description;
    if (!create.details.is_empty()) auction->details = create.details;
    auction->starting_bid = create.starting_bid;
    auction->needs_account = create.needs_account;
    auction->relists = create.relists;
    std::int64_t opened_us = time_us_;
    if (create.rules && create.rules->opens_at_us > time_us_) {
        opened_us = create.rules->opens_at_us;
        auction->status = AuctionStatus::scheduled;
    }
    if (sale != nullptr) {
        auction->place = SalePlace{sale->id, create.lot_number, has_own_end};
        if (sale->state != SaleState::open) auction->status = AuctionStatus::scheduled;
        if (sale->state == SaleState::preview) {
            opened_us = std::max(opened_us, clock_.to_log_us(sale->details.opens_at_us));
        }
    }
    auction->closing_time_us = end_of(create, opened_us);
    auction->has_exact_end = create.closes_at_us != 0;
    auction->duration_seconds = auction->has_exact_end
                                    ? seconds_between(opened_us, create.closes_at_us)
                                    : create.duration_seconds;
    if (create.rules) {
        auction->rule_state = RuleState();
        auction->rule_state->rules = *create.rules;
        auction->rule_state->opened_us = opened_us;
        auction->rule_state->first_end_us = auction->closing_time_us;
        if (create.rules->is_live) auction->rule_state->live = LiveLot();
        auction->journal.seed = create.seed;
    }
    const Auction& created = *auction;
    insert(std::move(auction));
    add_event(Event::Type::created, created);
    return outcome_for(created, OutcomeCode::accepted);
}

// ---- Bidding -----------------------------------------------------------------------------------

Outcome AuctionBook::decide(Auction& auction, const PlaceBid& bid, const Command& command) {
    return outcome_for(auction,
                       decide_bid(auction, {bid.bidder, bid.amount, bid.is_maximum}, command));
}

Outcome AuctionBook::decide(Auction& auction, const PlaceBids& bids, const Command& command) {
    Outcome outcome = outcome_for(auction, OutcomeCode::bulk);
    outcome.bids.reserve(bids.offers.size());
    for (const auto& offer : bids.offers) {
        outcome.bids.push_back(decide_bid(auction, offer, command));
    }
    return outcome;
}

// A bid on a plain auction must be above the current price. So of two simultaneous bids, the second
// one in the log must exceed the first.
BidOutcome AuctionBook::decide_bid(Auction& auction, const Offer& offer, const Command& command) {
    if (const auto refusal = refusal_after_edit(auction, command)) return *refusal;
    if (const auto refusal = refusal_by_sale(*this, auction, offer.bidder, command))
        return *refusal;
    const auto affordable =
        affordable_units(*this, auction, offer.bidder, offer.amount.units, command);
    const std::string* const caller = caller_for_rules(*this, auction, offer.bidder, command);
    if (auction.rule_state != nullptr) {
        return decide_by_rules(auction, offer.bidder, affordable, OutcomeCode::accepted,
                               [&](RulesEngine& rules) { return rules.bid(offer, caller); });
    }
    const AuctionStatus status = effective_status(auction);
    const auto count = static_cast<std::uint32_t>(auction.bids.size());
    if (status != AuctionStatus::open) return {OutcomeCode::not_open, status, count};
    if (!affordable) return {OutcomeCode::suspended, status, count};
    // A plain auction never accepts later a bid that it refuses now.
    if (const auto refusal = final_refusal(auction, offer, caller)) {
        return {*refusal, status, count};
    }
    if (offer.amount.units > *affordable) {
        return {OutcomeCode::over_limit, status, count, std::max<std::int64_t>(*affordable, 0)};
    }
    const Cost before = cost_to_leader(auction);
    auction.bids.push_back({offer.bidder, offer.amount, time_us_});
    accounts_.replace_cost(before, cost_to_leader(auction));
    add_event(Event::Type::bid, auction, count);
    return {OutcomeCode::accepted, status, count + 1};
}

Outcome AuctionBook::decide(Auction& auction, const BuyNow& purchase, const Command& command) {
    if (const auto refusal = refusal_after_edit(auction, command)) {
        return outcome_for(auction, *refusal);
    }
    if (const auto refusal = refusal_by_sale(*this, auction, purchase.bidder, command)) {
        return outcome_for(auction, *refusal);
    }
    const std::string* const caller = caller_for_rules(*this, auction, purchase.bidder, command);
    return outcome_for(auction, decide_by_rules(auction, purchase.bidder,
                                                affordable_units(*this, auction, purchase.bidder,
                                                                 limits::max_money_units, command),
                                                OutcomeCode::not_for_sale, [&](RulesEngine& rules) {
                                                    return rules.buy_now(purchase, caller);
                                                }));
}

Outcome AuctionBook::decide(Auction& auction, const RetractBids& retraction, const Command&) {
    if (auction.is_paused()) return outcome_for(auction, OutcomeCode::sale_paused);
    return outcome_for(
        auction,
        decide_by_rules(auction, retraction.bidder, any_amount, OutcomeCode::no_retractions,
                        [&](RulesEngine& rules) { return rules.retract(retraction.bidder); }));
}

// Applies the rules to an open auction and adds the events. An open auction without rules has the
// outcome `without_rules`.
template <class ApplyRules>
BidOutcome AuctionBook::decide_by_rules(Auction& auction, const std::string& bidder,
                                        std::optional<std::int64_t> affordable,
                                        OutcomeCode without_rules, ApplyRules action) {
    open_if_due(auction);
    const AuctionStatus status = effective_status(auction);
    const std::size_t first_new = auction.bids.size();
    const auto refused = [&](OutcomeCode code) -> BidOutcome {
        return {code, status, static_cast<std::uint32_t>(first_new)};
    };
    if (status != AuctionStatus::open) return refused(OutcomeCode::not_open);
    if (auction.rule_state == nullptr) return refused(without_rules);
    if (!affordable) return refused(OutcomeCode::suspended);
    const std::int64_t end_us = auction.closing_time_us;
    const Cost before = cost_changed_by(bidder, auction);
    RulesEngine rules(auction, time_us_, *affordable, rules_version_);
    const RulesEngine::Decision decision = action(rules);
    accounts_.replace_cost(before, cost_changed_by(bidder, auction));
    add_bid_events(auction, first_new);
    if (auction.closing_time_us != end_us) {
        auctions_.postpone(auction, auction.in_log_time(end_us));
        add_event(Event::Type::extended, auction, auction.bids.size() - 1);
    }
    if (decision.bought) end_auction(auction, AuctionStatus::bought);
    BidOutcome outcome{decision.code, auction.status,
                       static_cast<std::uint32_t>(auction.bids.size())};
    outcome.nearest = decision.nearest;
    if (decision.code == OutcomeCode::over_limit) {
        outcome.left_units = std::max<std::int64_t>(*affordable, 0);
    }
    return outcome;
}

// ---- Opening and ending ------------------------------------------------------------------------

// A scheduled auction opens when its time has come, even before its expire command.
void AuctionBook::open_if_due(Auction& auction) {
    const bool is_scheduled = auction.status == AuctionStatus::scheduled && !auction.place;
    if (!is_scheduled || auction.due_us() > time_us_) return;
    const Change change(*this, auction);
    auction.status = AuctionStatus::open;
    add_event(Event::Type::opened, auction);
}

// Closing an auction that is over changes nothing.
Outcome AuctionBook::decide(Auction& auction, const CloseAuction&, const Command&) {
    if (const auto refusal = refusal_to_close(auction)) return outcome_for(auction, *refusal);
    open_if_due(auction);
    if (!is_over(auction.status)) {
        end_auction(auction,
                    auction.time_is_over(time_us_) ? AuctionStatus::ended : AuctionStatus::closed);
    }
    return outcome_for(auction, OutcomeCode::accepted);
}

Outcome AuctionBook::decide(Auction& auction, const CancelAuction&, const Command&) {
    const AuctionStatus status = effective_status(auction);
    if (is_over(status)) {
        const bool repeated = status == AuctionStatus::cancelled;
        return outcome_for(auction, repeated ? OutcomeCode::accepted : OutcomeCode::not_open,
                           status);
    }
    end_auction(auction, AuctionStatus::cancelled);
    return outcome_for(auction, OutcomeCode::accepted);
}

Outcome AuctionBook::decide(Auction& auction, const ExpireAuction&, const Command&) {
    open_if_due(auction);
    if (auction.status == AuctionStatus::open && auction.time_is_over(time_us_)) {
        end_auction(auction, AuctionStatus::ended);
    }
    return outcome_for(auction, events_.empty() ? OutcomeCode::ignored : OutcomeCode::accepted);
}

void AuctionBook::end_auction(Auction& auction, AuctionStatus status) {
    const bool was_scheduled = auction.status == AuctionStatus::scheduled;
    {
        const Change change(*this, auction);
        const std::size_t first_new = auction.bids.size();
        const bool opens_bids = auction.rule_state != nullptr && status != AuctionStatus::cancelled;
        if (opens_bids) RulesEngine(auction, time_us_).open_sealed();
        add_bid_events(auction, first_new);
        auction.status = status;
        if (auction.place) auction.place->paused_us = 0;
        auction.bids.shrink_to_fit();
    }
    Sale* const sale = auction.live() == nullptr ? nullptr : sales_.find_mutable(auction.sale_id());
    if (sale != nullptr && sale->on_block == auction.id) sale->on_block = 0;
    add_event(status == AuctionStatus::ended ? Event::Type::ended : Event::Type::closed, auction);
    if (auction.place && was_scheduled) reorder(auction, auction.place->lot_number);
}

AuctionStatus AuctionBook::effective_status(const Auction& auction) const {
    const bool over = !is_over(auction.status) && auction.time_is_over(time_us_);
    return over ? AuctionStatus::ended : auction.status;
}

// ---- Events and look-ups -----------------------------------------------------------------------

void AuctionBook::add_event(Event::Type type, const Auction& auction, std::size_t bid_number) {
    // A bid by rules has two or three events, seldom more.
    if (events_.empty() && auction.rule_state != nullptr) events_.reserve(4);
    BookEvent& event = events_.emplace_back();
    event.n = static_cast<std::uint32_t>(events_.size()) * 2 - 1;
    event.type = type;
    event.status = auction.status;
    event.auction_id = auction.id;
    event.auction = &auction;
    event.time_us = clock_.at(time_us_);
    event.bid_number = static_cast<std::uint32_t>(bid_number);
}

void AuctionBook::add_end_event(const Auction& auction) {
    add_event(Event::Type::extended, auction, std::max<std::size_t>(auction.bids.size(), 1) - 1);
}

void AuctionBook::add_bid_events(const Auction& auction, std::size_t first) {
    for (std::size_t number = first; number < auction.bids.size(); ++number) {
        const bool retracted = !auction.bids.view(number).retracted_by.empty();
        add_event(retracted ? Event::Type::retracted : Event::Type::bid, auction, number);
    }
}

AuctionBook::Change::Change(AuctionBook& book, const Auction& auction)
    : book_(book), auction_(auction) {
    book_.auctions_.unwatch(auction_);
    book_.count(auction_, -1);
}

AuctionBook::Change::~Change() {
    book_.count(auction_, 1);
    book_.watch(auction_);
}

void AuctionBook::count(const Auction& auction, int sign) {
    each_cost(auction, [&](const Cost& cost) { accounts_.add_cost(cost, sign); });
    if (is_over(auction.status))
        ended_bids_ += sign * static_cast<std::int64_t>(auction.bids.size());
    if (auction.place) sales_.count(auction, sold_units(auction), sign);
    if (auction.rule_state == nullptr || is_over(auction.status)) return;
    accounts_.add_open_auction(account_named(auction.rule_state->rules.seller), sign);
}

void AuctionBook::watch(const Auction& auction) {
    if (!is_locked(auction.id)) auctions_.watch(auction);
}

bool AuctionBook::may_create(AuctionId id) const {
    return id > last_id_ || transactions_.creates(id);
}

void AuctionBook::insert(std::unique_ptr<Auction> auction) {
    watch(*auction);
    count(*auction, 1);
    if (has_archive() && is_over(auction->status)) {
        auctions_.rest(*auction, auction->resting_since_us);
    }
    auctions_.add(std::move(auction));
}

std::optional<std::int64_t> AuctionBook::next_due_us(const IsHeld& is_held) const {
    std::optional<std::int64_t> of_sale;
    for (const auto& [unix_us, id] : sales_.due()) {
        if (must_wait(*this, id, clock_.to_log_us(unix_us), is_held)) continue;
        of_sale = clock_.to_log_us(unix_us);
        break;
    }
    for (const auto& [due_us, id] : auctions_.due()) {
        if (must_wait(*this, id, due_us, is_held)) continue;
        return std::min(due_us, of_sale.value_or(due_us));
    }
    return of_sale;
}

std::vector<AuctionId> AuctionBook::due_auctions(std::int64_t now_us, std::size_t max_count,
                                                 const IsHeld& is_held) const {
    std::vector<AuctionId> due;
    for (const auto& [unix_us, id] : sales_.due()) {
        const std::int64_t due_us = clock_.to_log_us(unix_us);
        if (due_us > now_us || due.size() == max_count) break;
        if (!must_wait(*this, id, due_us, is_held)) due.push_back(id);
    }
    for (const auto& [due_us, id] : auctions_.due()) {
        if (due_us > now_us || due.size() == max_count) break;
        if (!must_wait(*this, id, due_us, is_held)) due.push_back(id);
    }
    return due;
}

}  // namespace gavel::auction
