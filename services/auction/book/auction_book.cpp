#include "services/auction/book/auction_book.h"

#include <algorithm>
#include <cassert>
#include <type_traits>

#include "common/base/mutant.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/ledger/positions.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t us_per_second = 1'000'000;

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

// The end of an auction that opens at that time; 0: none.
std::int64_t end_of(const CreateAuction& create, std::int64_t opened_us) {
    if (create.closes_at_us != 0) return create.closes_at_us;
    return create.duration_seconds > 0 ? opened_us + create.duration_seconds * us_per_second : 0;
}

// The soft close of a new auction must not have a hard end before the end.
bool has_valid_end(const CreateAuction& create, std::int64_t now_us) {
    if (!create.rules || !create.rules->soft_close) return true;
    const std::int64_t hard_end_us = create.rules->soft_close->hard_end_us;
    const std::int64_t end_us = end_of(create, std::max(now_us, create.rules->opens_at_us));
    return hard_end_us == 0 || hard_end_us >= end_us;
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
    rules_version_ = std::max(rules_version_, command.rules_version);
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
    Applied applied = take_effect(command);
    if (has_archive()) {
        archive_old_auctions(applied.left);
        archive_old_heads(applied.left);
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
    const bool respects_keys = command.rules_version >= Command::rules_with_records;
    if (!refused && respects_keys && transactions_.holds_key_of(command) != nullptr) {
        refused = Outcome{.code = OutcomeCode::in_transaction};
    }
    if (!refused && !outcomes_.make_room(command, time_us_))
        refused = Outcome{.code = OutcomeCode::keys_full};
    applied.outcome = refused ? std::move(*refused) : decide(command);
    applied.outcome.index = last_index_;
    if (refused) return applied;

    applied.events = std::exchange(events_, {});
    if (tracks_changes()) {
        for (const auto& event : applied.events) {
            Auction& auction = *auctions_.find_mutable(event.auction_id);
            auction.changed_index = last_index_;
            if (has_archive()) begin_rest(auction);
            if (rules_version_ >= Command::rules_with_people) note_public_account(auction, event);
            Sale* const sale =
                is_over(auction.status) ? sales_.find_mutable(auction.sale_id()) : nullptr;
            if (sale != nullptr) sale->ledger.note(auction, last_index_, clock_.at(time_us_));
        }
    }
    applied.receipt = write_journal(command, applied);
    if (is_lasting(applied.outcome.code)) outcomes_.remember(command, applied.outcome, time_us_);
    return applied;
}

std::optional<Outcome> AuctionBook::failed_condition(const Command& command) const {
    if (!command.unchanged_since) return std::nullopt;
    const auto party_has_changed = [&]<class T>(const T& action) {
        if constexpr (OnLedger<T>) {
            const Sale* const sale = sales_.find(action.sale_id);
            return sale != nullptr && sale->ledger.last_change_of(PartyId::of(action.party)) >
                                          *command.unchanged_since;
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
    if (mutated("condition_before_key") && failed_condition(command)) return std::nullopt;
    if (auto known = transactions_.first_outcome(command)) return known;
    return outcomes_.find(command, time_us_);
}

std::vector<std::uint64_t> AuctionBook::batches_to_search(const Command& command) const {
    if (!command.idempotency || mutated("keys_on_disk_are_new")) return {};
    auto batches = outcomes_.keys.batches_with(*command.idempotency, command.searched_batches);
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
    const bool created =
        !applied.events.empty() && applied.events.front().type == Event::Type::created;
    if (created) {
        // Secrets cannot be hidden without a seed, so such an auction has no journal.
        if (auction->rule_state != nullptr && auction->journal.seed.empty()) return std::nullopt;
    } else {
        if (!auction->journal.is_kept()) return std::nullopt;
        act.action = action_of(command, applied.outcome, !applied.events.empty());
        if (!act.action) return std::nullopt;
        const std::string* const by = operator_of(command);
        if (by != nullptr && is_for_another(*act.action, *by)) act.entered_by = *by;
        if (auto* const correct = std::get_if<CorrectAuction>(&*act.action)) {
            act.entered_by = command.caller.value_or("");
            if (const auto& amendment = correct->amendment) {
                amendment->seed.clear();
                if (auto& end_us = amendment->closes_at_us) *end_us = clock_.to_log_us(*end_us);
            }
        }
    }
    const std::int64_t before_us = auction->journal.last_us;
    const Receipt receipt = append_act(*auction, act, rules_version_);
    daily_heads_.add(*auction, before_us);
    return receipt;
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
        } else {
            return decide(action, command);
        }
    };
    return std::visit(decide_action, command.action);
}

// ---- Creating ----------------------------------------------------------------------------------

Outcome AuctionBook::decide(const CreateAuction& create, const Command& command) {
    CreateAuction timed = in_log_time(create);
    if (create.sale_id != 0) return add_to_sale(std::move(timed), command);
    if (const auto refusal = refusal_of(timed, command)) return {.code = *refusal};
    return make_auction(next_id(), timed);
}

// REQUIRES: the times of the create are log time.
std::optional<OutcomeCode> AuctionBook::refusal_of(const CreateAuction& create,
                                                   const Command& command) const {
    const std::int64_t opens_at_us = create.rules ? create.rules->opens_at_us : 0;
    if (create.closes_at_us != 0 && create.closes_at_us <= std::max(time_us_, opens_at_us)) {
        return OutcomeCode::ends_too_early;
    }
    if (!has_valid_end(create, time_us_)) return OutcomeCode::hard_end_before_end;
    if (!create.rules || command.rules_version < Command::rules_with_accounts) return std::nullopt;
    const AccountNumber owner = account_named(create.rules->seller);
    const bool is_by_house =
        command.rules_version >= Command::rules_with_sales && operator_of(command) != nullptr;
    const bool has_too_many =
        accounts_.open_auctions(owner) >=
        (is_by_house ? limits::max_open_auctions_by_house : limits::max_open_auctions);
    return has_too_many ? std::optional(OutcomeCode::too_many_auctions) : std::nullopt;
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
    if (const auto refusal = refusal_by_sale(auction, offer.bidder, command)) return *refusal;
    const auto affordable = affordable_units(auction, offer.bidder, offer.amount.units, command);
    const std::string* const caller = bidding_caller(command);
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
    if (const auto refusal = refusal_by_sale(auction, purchase.bidder, command)) {
        return outcome_for(auction, *refusal);
    }
    const std::string* const caller = bidding_caller(command);
    return outcome_for(auction, decide_by_rules(auction, purchase.bidder,
                                                affordable_units(auction, purchase.bidder,
                                                                 limits::max_money_units, command),
                                                OutcomeCode::not_for_sale, [&](RulesEngine& rules) {
                                                    return rules.buy_now(purchase.bidder, caller);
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
    if (mutated("wins_are_free")) count(auction, -1);
    add_event(status == AuctionStatus::ended ? Event::Type::ended : Event::Type::closed, auction);
    if (auction.place && was_scheduled) reorder(auction, auction.place->lot_number);
}

AuctionStatus AuctionBook::effective_status(const Auction& auction) const {
    const bool over = !is_over(auction.status) && auction.time_is_over(time_us_);
    return over ? AuctionStatus::ended : auction.status;
}

// ---- Settlements -------------------------------------------------------------------------------

namespace {

// The lot of a sale is paid or collected.
bool is_taken_in_sale(const SaleTable& sales, const Auction& auction) {
    const Sale* const sale = sales.find(auction.sale_id());
    return sale != nullptr && is_taken(*sale, auction.id);
}

}  // namespace

Billing::Context AuctionBook::billing_context(const Command& command) {
    return {.index = last_index_,
            .log_us = time_us_,
            .unix_us = clock_.at(time_us_),
            .caller = command.caller.value_or(""),
            .settings = settings_,
            .accounts = accounts_,
            .messages = messages_};
}

// All auctions are marked, or none.
Outcome AuctionBook::decide(const MarkSettlement& mark, const Command& command) {
    for (const AuctionId id : mark.auctions) {
        const Auction* const auction = find(id);
        if (auction == nullptr) return not_found(id);
        const AuctionResult result = current_result(*auction);
        if (result.kind != AuctionResult::Kind::sold) {
            return outcome_for(*auction, OutcomeCode::not_sold);
        }
        if (!mark.bidder.empty() && PartyId::of(mark.bidder) != PartyId::of(result.winner)) {
            return outcome_for(*auction, OutcomeCode::other_winner);
        }
    }
    Outcome outcome{.code = OutcomeCode::accepted};
    std::map<SaleId, std::set<AuctionId>> in_sales;
    for (const AuctionId id : mark.auctions) {
        Auction& auction = *auctions_.find_mutable(id);
        if (sales_.find(auction.sale_id()) != nullptr) {
            in_sales[auction.sale_id()].insert(id);
            continue;
        }
        if (!settlement_of(auction).mark(mark.paid, mark.collected, time_us_)) continue;
        add_act(auction, MarkSettlement{{}, mark.paid, mark.collected});
        add_event(Event::Type::settled, auction);
        ++outcome.affected;
    }
    for (const auto& [sale_id, ids] : in_sales) {
        outcome.affected +=
            Billing::mark_lots(*sales_.find_mutable(sale_id), ids, mark, billing_context(command));
    }
    return outcome;
}

Outcome AuctionBook::decide(Auction& auction, const OfferLot& offer, const Command&) {
    if (is_taken_in_sale(sales_, auction)) return outcome_for(auction, OutcomeCode::settled);
    if (auction.settlement) {
        Settlement& settlement = *auction.settlement;
        if (settlement.is_marked()) return outcome_for(auction, OutcomeCode::settled);
        if (settlement.open_offer(time_us_) != nullptr) {
            return outcome_for(auction, OutcomeCode::offered);
        }
    }
    auto next = next_lot_offer(auction);
    if (!next || next->bidder != offer.bidder) {
        return outcome_for(auction, OutcomeCode::not_next_bidder);
    }
    if (offer.price) {
        const bool is_too_fine =
            auction.rule_state &&
            !amount_refusal(auction.rule_state->rules, *offer.price, "").empty();
        if (is_too_fine) return outcome_for(auction, OutcomeCode::too_fine);
        next->price = *offer.price;
    }
    next->made_us = time_us_;
    next->seconds = offer.seconds;
    settlement_of(auction).offers.push_back(std::move(*next));
    add_event(Event::Type::settled, auction);
    return outcome_for(auction, OutcomeCode::accepted);
}

// The new winner owes the price, and the earlier one owes nothing.
Outcome AuctionBook::decide(Auction& auction, const AnswerLotOffer& answer,
                            const Command& command) {
    LotOffer* const offer = auction.settlement ? auction.settlement->open_offer(time_us_) : nullptr;
    // A private payment cannot withdraw the offer in public.
    if (offer == nullptr || offer->bidder != answer.bidder || is_taken_in_sale(sales_, auction)) {
        return outcome_for(auction, OutcomeCode::no_lot_offer);
    }
    if (answer.accepts) {
        const auto affordable =
            affordable_units(auction, answer.bidder, offer->price.units, command);
        if (!affordable) return outcome_for(auction, OutcomeCode::suspended);
        if (offer->price.units > *affordable) {
            Outcome refused = outcome_for(auction, OutcomeCode::over_limit);
            refused.left_units = std::max<std::int64_t>(*affordable, 0);
            return refused;
        }
    }
    const auto given = answer.accepts ? LotOffer::Answer::accepted : LotOffer::Answer::declined;
    if (mutated("winners_keep_debts")) offer->answer = given;
    const Change change(*this, auction);
    offer->answer = given;
    add_event(Event::Type::settled, auction);
    events_.back().has_new_winner =
        answer.accepts && command.rules_version >= Command::rules_with_people;
    return outcome_for(auction, OutcomeCode::accepted);
}

// ---- The archive -------------------------------------------------------------------------------

namespace {

constexpr std::int64_t never = INT64_MAX / 2;

// `state` is that of the LeftAuction, which begins with the version at which it left.
Cost archived_cost(Cost cost, const std::string& state) {
    const auto version = static_cast<std::uint8_t>(state.front());
    if (version < Command::rules_with_sales) cost.scope = unknown_currency;
    return cost;
}

void count_archived(Sale* sale, const Auction& auction, int sign) {
    if (sale == nullptr) return;
    sale->archived_units += static_cast<std::uint64_t>(sign * current_result(auction).price.units);
    if (may_have_bids(auction)) sale->archived_with_bids += static_cast<std::uint32_t>(sign);
}

}  // namespace

// Call it after each change of an auction that is over; does nothing for others.
void AuctionBook::begin_rest(Auction& auction) {
    if (!is_over(auction.status)) return;
    std::int64_t since_us = time_us_;
    const LotOffer* const offer =
        auction.settlement ? auction.settlement->open_offer(time_us_) : nullptr;
    if (offer != nullptr) {
        since_us = offer->made_us + offer->seconds * us_per_second;
    }
    // A rehearsal stays until it is discarded, which changes all of its lots.
    const Sale* const sale = sales_.find(auction.sale_id());
    if (sale != nullptr && sale->details.is_rehearsal) since_us = never;
    auctions_.rest(auction, since_us);
}

std::int64_t AuctionBook::rest_us() const {
    const bool is_crowded =
        ended_bids_ > limits::ended_bids_in_book && rules_version_ >= Command::rules_with_packing;
    return is_crowded ? us_per_day : settings_.archive_after_us();
}

// Limits how many leave at once, so that the first entry after an upgrade does not take long.
void AuctionBook::archive_old_auctions(std::vector<LeftAuction>& left) {
    const std::int64_t until_us = time_us_ - rest_us();
    if (auctions_.resting_since(until_us - limits::archive_delay_us) == nullptr) return;
    constexpr std::size_t share = 64;
    const std::size_t most = std::max(share, auctions().size() / share);
    while (left.size() < most) {
        const Auction* const oldest = auctions_.resting_since(until_us);
        if (oldest == nullptr) break;
        Auction& auction = auctions_.to_change(*oldest);
        std::string state = write_auction(auction);
        if (state.size() > limits::max_archived_bytes) {
            auctions_.rest(auction, never);
            continue;
        }
        count(auction, -1);
        each_cost(auction, [&](const Cost& cost) {
            accounts_.add_archived_cost(archived_cost(cost, state), won_us(auction));
        });
        count_archived(sales_.find_mutable(auction.sale_id()), auction, 1);
        left.push_back({auction.id, last_index_, std::move(state)});
        auctions_.archive(auction);
    }
    auctions_.drop_archived();
}

// One day for each entry: after an upgrade there are years of them.
void AuctionBook::archive_old_heads(std::vector<LeftAuction>& left) {
    const auto day = daily_heads_.archive_day(time_us_ - settings_.archive_after_us());
    if (!day) return;
    Encoder out(Layout::with_archive);
    out(out.version, *day);
    left.push_back({LeftAuction::id_of_heads(day->day), last_index_, out.take()});
}

Outcome AuctionBook::decide(const RecallAuction& recall, const Command&) {
    auto auction = std::make_unique<Auction>(read_auction(recall.state));
    if (find(auction->id) != nullptr) return {.code = OutcomeCode::ignored};
    Outcome outcome = outcome_for(*auction, OutcomeCode::accepted);
    each_cost(*auction, [&](const Cost& cost) {
        accounts_.remove_archived_cost(archived_cost(cost, recall.state));
    });
    count_archived(sales_.find_mutable(auction->sale_id()), *auction, -1);
    auction->resting_since_us = time_us_;
    insert(std::move(auction));
    return outcome;
}

// ---- Transactions ------------------------------------------------------------------------------

// The vote of the auction service. A prepared create reserves its id; the auction exists from the
// commit on, and its duration counts from there. A prepared close locks its auction.
Outcome AuctionBook::decide(const PrepareTransaction& prepare, const Command& command) {
    if (transactions_.full()) return {.code = OutcomeCode::transactions_full};
    const bool is_older = command.rules_version < Command::rules_with_records;
    if (is_older && prepare.began_us <= transactions_.forgotten_us()) {
        return {.code = OutcomeCode::aborted};  // if it was committed, nobody waits for this vote
    }
    Outcome outcome;
    std::string name;
    if (const auto* create = std::get_if<CreateAuction>(&prepare.action)) {
        // The sale could change before the commit, which cannot refuse.
        const auto refusal = create->sale_id != 0 ? std::optional(OutcomeCode::breaks_sale)
                                                  : refusal_of(in_log_time(*create), command);
        outcome.code = refusal.value_or(OutcomeCode::prepared);
        if (!refusal) outcome.auction_id = next_id();
        name = create->name;
    } else {
        outcome = vote_to_close(std::get<CloseAuction>(prepare.action).auction_id);
        if (const Auction* auction = find(outcome.auction_id)) name = auction->name;
    }
    outcome.index = last_index_;
    // Not remembered: the coordinator repeats it after the decision of the other transaction.
    if (!is_older && outcome.code == OutcomeCode::in_transaction) return outcome;
    transactions_.take(command, outcome, time_us_, std::move(name));
    return outcome;
}

Outcome AuctionBook::vote_to_close(AuctionId id) {
    Auction* auction = auctions_.find_mutable(id);
    if (auction == nullptr) return not_found(id);
    if (is_locked(id)) return outcome_for(*auction, OutcomeCode::in_transaction);
    // The auction is over. This records its end if the expire command has not come yet.
    if (is_over(effective_status(*auction))) return decide(*auction, CloseAuction{id}, {});
    auctions_.unwatch(*auction);
    return outcome_for(*auction, OutcomeCode::prepared);
}

Outcome AuctionBook::decide(const CommitTransaction& commit, const Command&) {
    const auto* entry = transactions_.find(commit.transaction);
    if (entry == nullptr) return {.code = OutcomeCode::not_prepared};
    const Command command = *entry->prepare;
    const auto& prepared = std::get<PrepareTransaction>(command.action);
    Outcome outcome;
    if (const auto* create = std::get_if<CreateAuction>(&prepared.action)) {
        outcome = make_auction(entry->vote.auction_id, in_log_time(*create));
    } else {
        // The auction was open when it was locked, so it is closed even if its time is over now.
        Auction& auction = *auctions_.find_mutable(entry->vote.auction_id);
        end_auction(auction, AuctionStatus::closed);
        outcome = outcome_for(auction, OutcomeCode::accepted);
    }
    outcome.index = last_index_;
    transactions_.commit(commit.transaction, outcome, time_us_);
    // The prepare reserved a client's key, so that is remembered even if the table is full.
    const bool is_new = !outcomes_.find(command, time_us_);
    if (is_new && (command.idempotency || outcomes_.make_room(command, time_us_))) {
        outcomes_.remember(command, outcome, time_us_);
    }
    return outcome;
}

// Unlocks the auction, and ends it if its time is over.
Outcome AuctionBook::decide(const AbortTransaction& abort, const Command&) {
    Outcome outcome{.code = OutcomeCode::aborted};
    outcome.index = last_index_;
    const auto* entry = transactions_.find(abort.transaction);
    if (entry == nullptr) {
        // Its prepare may still come, and must find it aborted.
        transactions_.refuse(abort.transaction, outcome, time_us_);
        return outcome;
    }
    outcome.auction_id = entry->vote.auction_id;
    transactions_.abort(abort, outcome, time_us_);
    Auction* auction = auctions_.find_mutable(outcome.auction_id);
    if (auction == nullptr) return outcome;  // it was a create
    open_if_due(*auction);
    if (auction->time_is_over(time_us_)) {
        end_auction(*auction, AuctionStatus::ended);
    } else {
        watch(*auction);
    }
    return outcome;
}

Outcome AuctionBook::decide(const FinishTransaction& finish, const Command&) {
    transactions_.finish(finish, time_us_);
    return {};
}

const std::string* AuctionBook::lock_on(const Command& command) const {
    const auto can_wait = []<class T>(const T&) {
        return std::is_same_v<T, CreateAuction> || std::is_same_v<T, PrepareTransaction> ||
               (requires(T action) { action.auction_id; } && !std::is_same_v<T, ExpireAuction>);
    };
    if (transactions_.prepared().empty()) return nullptr;
    if (const auto* const change = std::get_if<SteerSale>(&command.action)) {
        const Sale* const sale = sales_.find(change->sale_id);
        const bool ends = change->step == SaleStep::close || change->step == SaleStep::discard;
        return sale != nullptr && ends ? lock_on(*sale) : nullptr;
    }
    if (!std::visit(can_wait, command.action)) return nullptr;
    // A repeated prepare has its vote.
    if (transactions_.first_outcome(command)) return nullptr;
    const std::string* const transaction = transactions_.locks(auction_of(command.action));
    return transaction != nullptr ? transaction : transactions_.holds_key_of(command);
}

// ---- Settings and clock ------------------------------------------------------------------------

Outcome AuctionBook::decide(const SetSetting& change, const Command&) {
    const bool applied = settings_.apply(change, last_index_);
    return {.code = applied ? OutcomeCode::accepted : OutcomeCode::ignored};
}

Outcome AuctionBook::decide(const BeginGeneration& generation, const Command&) {
    generations_.emplace(last_index_, generation.id);
    return {.code = OutcomeCode::accepted};
}

Outcome AuctionBook::decide(const RemoveImage& removal, const Command&) {
    const bool is_known = removed_images_.contains(removal.sha256);
    if (!is_known && removed_images_.size() >= limits::max_removed_images) {
        return {.code = OutcomeCode::ignored};
    }
    removed_images_.emplace(removal.sha256, last_index_);
    return {};
}

// The offset between log time and Unix time was corrected. Auctions keep the Unix time at which
// they were announced to end, and end at once if it has passed. Exception: an open auction that was
// created with a duration, within the last ten minutes and after the owner started, keeps its
// remaining time, since the clock was wrong when its end was announced.
Outcome AuctionBook::decide(const SetClockOffset& change, const Command&) {
    constexpr std::int64_t recent_us = 600 * us_per_second;
    const std::int64_t recent_since_us = std::max(change.started_us, time_us_ - recent_us);
    const std::int64_t change_us = change.offset_us - clock_.offset_us();
    const PublicClock before = clock_;
    clock_.change(time_us_, change.offset_us);
    for (const auto& listed : auctions()) {
        if (is_over(effective_status(*listed))) continue;
        Auction* const auction = &auctions_.to_change(*listed);
        const std::int64_t end_us = before.at(auction->in_log_time(auction->closing_time_us));
        const auto created_us = static_cast<std::int64_t>(auction->id) * 1000;
        const bool keeps_remaining_time = auction->status == AuctionStatus::open &&
                                          !auction->has_exact_end && created_us >= recent_since_us;
        if (!keeps_remaining_time) {
            const std::int64_t shift_us = shift_clock(*auction, change_us);
            const bool has_times = auction->closing_time_us != 0 || auction->rule_state != nullptr;
            if (has_times) add_act(*auction, SetClockOffset{shift_us, time_us_});
        }
        if (clock_.at(auction->in_log_time(auction->closing_time_us)) == end_us) continue;
        add_end_event(*auction);
    }
    return {};
}

// All times of the rules move with the end: a soft close keeps its windows, and a falling price
// continues with the price that it had this long ago.
Outcome AuctionBook::decide(const ExtendAuctions& extension, const Command&) {
    Outcome outcome{.code = OutcomeCode::accepted};
    for (const auto& listed : auctions()) {
        if (is_over(listed->status) || listed->waits_for_sale()) continue;
        Auction* const auction = &auctions_.to_change(*listed);
        if (!is_locked(auction->id)) open_if_due(*auction);
        if (auction->status != AuctionStatus::open || auction->closing_time_us == 0) continue;
        const std::int64_t end_us = auction->in_log_time(auction->closing_time_us);
        const std::int64_t late_us = std::max<std::int64_t>(time_us_ - end_us, 0);
        shift_clock(*auction, -extension.seconds * us_per_second - late_us);
        add_act(*auction, extension);
        add_end_event(*auction);
        ++outcome.affected;
    }
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.state != SaleState::open || sale.details.closes_at_us == 0) continue;
        sales_.find_mutable(id)->details.closes_at_us += extension.seconds * us_per_second;
        sales_.watch(id);
    }
    return outcome;
}

// Changes the offset of the auction's own clock, but not so far that its end is before now. Returns
// the change.
std::int64_t AuctionBook::shift_clock(Auction& auction, std::int64_t change_us) {
    const std::int64_t end_us = auction.in_log_time(auction.closing_time_us);
    if (end_us != 0 && !auction.waits_for_sale())
        change_us = std::min(change_us, end_us - time_us_);
    const Change change(*this, auction);
    auction.ahead_us += change_us;
    return change_us;
}

// Adds an act to the journal that a client did not cause by a command for this auction, so that a
// check of the proof can do the same.
void AuctionBook::add_act(Auction& auction, Action action, std::string entered_by) {
    if (!auction.journal.is_kept()) return;
    const std::int64_t before_us = auction.journal.last_us;
    append_act(auction,
               {last_index_, time_us_, static_cast<std::uint32_t>(auction.bids.size()),
                auction.status, std::move(action), std::move(entered_by)},
               rules_version_);
    daily_heads_.add(auction, before_us);
}

// ---- Events and look-ups -----------------------------------------------------------------------

void AuctionBook::add_event(Event::Type type, const Auction& auction, std::size_t bid_number) {
    // A bid by rules has two or three events, seldom more.
    if (events_.empty() && auction.rule_state != nullptr) events_.reserve(4);
    Event& event = events_.emplace_back();
    event.index = last_index_;
    event.n = static_cast<std::uint32_t>(events_.size()) * 2 - 1;
    event.type = type;
    event.status = auction.status;
    event.auction_id = auction.id;
    event.time_us = clock_.at(time_us_);
    event.bid_number = static_cast<std::uint32_t>(bid_number);
}

void AuctionBook::add_end_event(const Auction& auction) {
    add_event(Event::Type::extended, auction, std::max<std::size_t>(auction.bids.size(), 1) - 1);
}

void AuctionBook::add_bid_events(const Auction& auction, std::size_t first) {
    for (std::size_t number = first; number < auction.bids.size(); ++number) {
        const bool retracted = !auction.bids[number].retracted_by.empty();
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
    if (auction.place) {
        sales_.count(auction.place->sale_id, is_over(auction.status),
                     current_result(auction).price.units, sign);
    }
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

std::optional<std::int64_t> AuctionBook::next_due_us(std::int64_t held_us) const {
    std::optional<std::int64_t> of_sale;
    if (!sales_.due().empty()) of_sale = clock_.to_log_us(sales_.due().begin()->first);
    for (const auto& [due_us, id] : auctions_.due()) {
        if (due_us > held_us || !auctions_.at(id).time_is_over(held_us)) {
            return std::min(due_us, of_sale.value_or(due_us));
        }
    }
    return of_sale;
}

std::vector<AuctionId> AuctionBook::due_auctions(std::int64_t now_us, std::size_t max_count,
                                                 std::int64_t held_us) const {
    std::vector<AuctionId> due;
    for (const auto& [unix_us, id] : sales_.due()) {
        if (clock_.to_log_us(unix_us) > now_us || due.size() == max_count) break;
        due.push_back(id);
    }
    for (const auto& [due_us, id] : auctions_.due()) {
        if (due_us > now_us || due.size() == max_count) break;
        const bool is_held = due_us <= held_us && auctions_.at(id).time_is_over(held_us);
        if (!is_held) due.push_back(id);
    }
    return due;
}

}  // namespace gavel::auction
