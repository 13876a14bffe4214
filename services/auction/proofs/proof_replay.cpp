#include "services/auction/proofs/proof_replay.h"

#include <algorithm>
#include <span>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/live_json.h"
#include "services/auction/lot_json/sale_input.h"
#include "services/auction/proofs/hidden_maximums.h"
#include "services/auction/proofs/proof_check.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using nlohmann::json;
using Fault = ProofReport::Fault;

// A line does not record the ceiling of a purchase.
constexpr Money any_price{limits::max_money_units};

// The price of the leading bid after each act; 0 where nobody leads.
std::vector<Money> prices_of(const ProofChain& chain) {
    std::vector<Money> prices;
    for (const ProofAct& act : chain.acts()) {
        const auto price =
            Fields(act.object).find(act.object.contains("compete") ? "winning_bid" : "price");
        const bool has_leader = !text_member(act.object, "leader").empty();
        prices.push_back(price && has_leader ? price->money() : Money());
    }
    return prices;
}

class Replay {
  public:
    Replay(const ProofChain& chain, const OwnAmounts& own, const std::vector<Money>& prices,
           HiddenMaximums& hidden)
        : chain_(chain), own_(own), prices_(prices), hidden_(hidden) {}

    Replayed run() {
        Replayed replayed;
        for (const auto& act : chain_.acts()) {
            try {
                apply(act);
                note_wrongly_reached_reserve(act);
                compare(act);
            } catch (const HTTPError& refusal) {
                contradict(act, refusal.what());
            } catch (const json::exception&) {
                contradict(act, "a field is missing or has the wrong type");
            }
            const Auction& auction = *book_.find(id_);
            if (is_over(auction.status)) replayed.results[act.n] = current_result(auction);
        }
        replayed.assumed = assumed_;
        replayed.has_closed_reserve = has_closed_reserve_;
        return replayed;
    }

    AuctionResult run_without(const std::set<SecretPlace>& left_out) {
        left_out_ = left_out;
        const ProofAct& end = chain_.end();
        for (const auto& act : chain_.acts()) {
            if (act.n > end.n) break;
            try {
                apply(act);
            } catch (const Fault&) {
                // The act depends on a bid that is left out.
            }
        }
        // One of those bids may have ended the auction.
        apply_at(end.time_us, CloseAuction{id_});
        return current_result(*book_.find(id_));
    }

  private:
    [[noreturn]] static void contradict(const ProofAct& act, const std::string& what) {
        fail_proof(act, act_name(act.n) + ": " + what);
    }

    // Detects that an assumed amount has lifted the price to the reserve although the price in the
    // proof is below it, and records a lower amount as an alternative.
    void note_wrongly_reached_reserve(const ProofAct& act) {
        const Auction& auction = *book_.find(id_);
        if (assumed_ == 0 || auction.rule_state == nullptr) return;
        const AuctionRules& rules = auction.rule_state->rules;
        if (!rules.reserve || prices_[act.n - 1].units == 0) return;
        if (prices_[act.n - 1] < *rules.reserve && auction.current_bid() >= *rules.reserve) {
            hidden_.note_unreached_reserve(act.n, *rules.reserve,
                                           Steps(rules, auction.starting_bid));
        }
    }

    // For a lot with retractions, counts the bidder's offers that stand and were not idle.
    std::size_t offers_of(const std::string& bidder) const {
        const auto& state = book_.find(id_)->rule_state;
        if (state == nullptr) return 0;
        return static_cast<std::size_t>(std::count_if(
            state->offers.begin(), state->offers.end(),
            [&bidder](const Offer& offer) { return offer.bidder == bidder && !offer.is_idle; }));
    }

    // Applies an action that can remove offers of the bidder, and tells `hidden_` how many it
    // removed.
    void apply_removal(const ProofAct& act, const std::string& bidder, Action action,
                       std::uint8_t version = Command::current_rules_version) {
        const std::size_t before = offers_of(bidder);
        apply(act, std::move(action), version);
        hidden_.note_removal(act.n, bidder, before - std::min(before, offers_of(bidder)));
    }

    void apply(const ProofAct& act) {
        const std::string kind = text_member(act.object, "act");
        if ((kind == "create") != (act.n == 1)) {
            contradict(act, "the first act, and no other, must be a create");
        }
        if (kind == "create") {
            create(act);
        } else if (kind == "correct") {
            CorrectAuction correct = read_correction_act(with_reserve(act));
            correct.auction_id = id_;
            if (correct.amendment) prepare_edit(*correct.amendment);
            const bool lets_price_fall = correct.amendment && !act.object.contains("holds_price");
            apply_removal(
                act, correct.bidder, correct,
                lets_price_fall ? Command::rules_with_large_sales : Command::current_rules_version);
        } else if (const auto step = step_named(kind)) {
            const auto end = Fields(act.object).find("closes_at");
            apply(act, SteerLot{id_, *step, end ? end->time_us() : 0,
                                act.object.contains("holds_price")});
        } else if (kind == "live") {
            ActLive live = read_live_line(act.object);
            live.auction_id = id_;
            const LiveLot* const lot = book_.find(id_)->live();
            if (!left_out_.empty() && lot != nullptr) live.sequence = lot->sequence;
            // The price may have met a closed reserve until its bid was undone.
            if (is_reserve_closed_ && live.move.act == LiveAct::sell) live.move.force = true;
            // A line does not record which Hammer::Edition accepted the name of a winner, so these
            // acts are replayed with the older one, which is more lenient about that.
            const bool names_winner =
                live.move.act == LiveAct::sell || live.move.act == LiveAct::finish;
            apply(act, std::move(live),
                  names_winner ? Command::rules_with_strict_corrections
                               : Command::current_rules_version);
        } else if (kind == "bid") {
            if (is_left_out(act, 0)) return;
            const Offer offer = read_offer(act, act.object, 0);
            apply(act, PlaceBid{id_, offer.bidder, offer.amount, offer.is_maximum});
        } else if (kind == "bids") {
            PlaceBids bids{id_, {}};
            std::uint64_t number = 0;
            for (const auto& offer : act.object.at("offers")) {
                if (!is_left_out(act, number))
                    bids.offers.push_back(read_offer(act, offer, number));
                ++number;
            }
            apply(act, std::move(bids));
        } else if (kind == "buy_now") {
            apply(act, BuyNow{id_, read_bidder(act.object), any_price});
        } else if (kind == "retract") {
            const std::string bidder = read_bidder(act.object);
            hidden_.note_retraction(act.n, bidder);
            apply_removal(act, bidder, RetractBids{id_, bidder});
        } else if (kind == "cancel") {
            apply(act, CancelAuction{id_});
        } else if (kind == "expire") {
            apply(act, ExpireAuction{id_});
        } else if (kind == "close") {
            close(act);
        } else if (kind == "extend") {
            const auto seconds = act.object.at("seconds").get<std::int64_t>();
            if (seconds < 1 || seconds > limits::max_extension_seconds) {
                contradict(act, "the length of the extension is out of range");
            }
            apply(act, ExtendAuctions{seconds});
        } else if (kind == "move") {
            const auto by_us = act.object.at("by_us").get<std::int64_t>();
            if (by_us < -max_clock_offset_us || by_us > max_clock_offset_us) {
                contradict(act, "the length of the move is out of range");
            }
            apply(act, MoveLot{id_, by_us});
        } else if (kind == "edit") {
            EditAuction edit = read_edit(with_reserve(act));
            edit.auction_id = id_;
            if (edit.kind) edit.kind = read_kind(act);
            prepare_edit(edit);
            apply(act, std::move(edit));
        } else if (kind == "settle") {
            MarkSettlement mark{{id_}};
            if (act.object.contains("paid")) mark.paid = act.object["paid"].get<bool>();
            if (act.object.contains("collected")) {
                mark.collected = act.object["collected"].get<bool>();
            }
            apply(act, std::move(mark));
        } else if (kind == "offer_lot") {
            const auto seconds = act.object.at("seconds").get<std::int64_t>();
            OfferLot offer{id_, read_bidder(act.object), seconds};
            if (const auto price = Fields(act.object).find("price")) offer.price = price->money();
            offer.passed_over = act.object.value("passed_over", std::vector<std::string>());
            apply_lot_offer(act, std::move(offer));
        } else if (kind == "accept_lot" || kind == "decline_lot") {
            apply_lot_offer(
                act, AnswerLotOffer{id_, read_bidder(act.object), kind == "accept_lot", any_price});
        } else if (kind == "set_clock") {
            clock_offset_us_ += act.object.at("offset_us").get<std::int64_t>();
            // With a start time in the future, the auction does not count as recently created, so
            // it keeps its announced end.
            apply(act, SetClockOffset{clock_offset_us_, limits::max_opens_at_us});
        } else {
            contradict(act, "\"" + kind + "\" is an unknown act");
        }
        last_time_us_ = act.time_us;
    }

    // The replay's book must keep a journal, because voiding a bid needs the earlier offers. The
    // journal requires a seed, but its value does not matter.
    static std::string any_seed() { return std::string(limits::seed_bytes, '0'); }

    json with_reserve(const ProofAct& act) {
        json request = act.object;
        if (!request.contains("reserve")) return request;
        is_reserve_closed_ = false;
        if (!request["reserve"].is_object()) return request;
        const json* const value = chain_.opened(act.n, "reserve", 0);
        is_reserve_closed_ = value == nullptr;
        has_closed_reserve_ = has_closed_reserve_ || is_reserve_closed_;
        request["reserve"] =
            value != nullptr ? *value : parse_json(format_decimal(assumed_reserve(act)));
        return request;
    }

    // The highest reserve that the rules allow from this act until the next one that sets a
    // reserve. A closed reserve has lifted no price, so no higher one would have either.
    Money assumed_reserve(const ProofAct& act) const {
        const Auction* const lot = book_.find(id_);
        AuctionRules rules = lot == nullptr ? AuctionRules() : lot->rules_or_plain();
        Money most{limits::max_money_units};
        if (lot != nullptr && may_have_bids(*lot)) most = rules.reserve.value_or(most);
        std::int64_t step = 1;
        for (const ProofAct& later : std::span(chain_.acts()).subspan(act.n - 1)) {
            const json& line = later.object;
            if (later.n != act.n && line.contains("reserve")) break;
            const Fields fields(line);
            if (line.contains("rules") && line.at("live") != rules.is_live) {
                rules.is_live = !rules.is_live;
                rules.buy_now_price.reset();
            }
            if (line.contains("buy_now_price")) rules.buy_now_price.reset();
            if (const auto price = fields.find("buy_now_price"))
                rules.buy_now_price = price->money();
            if (line.contains("currency"))
                rules.currency = find_currency(text_member(line, "currency"));
            most = std::min(most, rules.buy_now_price.value_or(most));
            step = std::max(step, rules.smallest_units());
        }
        return {most.units - most.units % step};
    }

    void create(const ProofAct& act) {
        CreateAuction lot = read_create(with_reserve(act));
        if (lot.rules) {
            lot.seed = any_seed();
            lot.rules->new_leaders_extend = act.object.contains("new_leaders_extend");
        }
        if (!act.object.contains("sale_id")) {
            // The auction may have been prepared by a transaction before its opening time and
            // committed after it, so the replay prepares it at the earliest possible time.
            id_ = commit(act, std::move(lot), 1).auction_id;
            return;
        }
        const auto currency = lot.rules ? lot.rules->currency : std::nullopt;
        if (!currency) contradict(act, "a lot of a sale needs a currency");
        SaleDetails sale{.name = "", .currency = *currency};
        if (!act.object.contains("preview")) sale.opens_at_us = 1;
        lot.sale_id = apply_at(1, CreateSale{std::move(sale)}).sale_id;
        lot.rules->opens_at_us = 0;
        id_ = apply(act, std::move(lot)).auction_id;
    }

    static LotKind read_kind(const ProofAct& act) {
        auto rules = read_rules(act.object.at("rules"), {Money::units_per_whole}, true);
        if (!rules || rules->dutch) contradict(act, "no sale has these rules for its lots");
        rules->is_live = act.object.at("live") == true;
        return kind_of(*rules);
    }

    void prepare_edit(EditAuction& edit) const {
        if (edit.closes_at_us && *edit.closes_at_us != 0) *edit.closes_at_us += clock_offset_us_;
        edit.seed = any_seed();
    }

    static std::optional<SaleStep> step_named(const std::string& name) {
        for (const SaleStep step : {SaleStep::open, SaleStep::pause, SaleStep::resume,
                                    SaleStep::discard, SaleStep::move_end}) {
            if (name == to_string(step)) return step;
        }
        return std::nullopt;
    }

    void apply_lot_offer(const ProofAct& act, Action action) {
        apply(act, std::move(action));
        const Money price = book_.find(id_)->settlement->offers.back().price;
        if (read_money(act.object.at("amount"), "amount") != price) {
            contradict(act, "by the rules the lot is offered at " + format_decimal(price));
        }
    }

    // A transaction that locked the auction in time closes it, even if its time is over by then.
    void close(const ProofAct& act) {
        const Auction& auction = *book_.find(id_);
        const std::int64_t end_us = auction.in_log_time(auction.closing_time_us);
        const bool late = end_us != 0 && act.time_us >= end_us;
        if (late && text_member(act.object, "status") == "CLOSED") {
            commit(act, CloseAuction{id_}, last_time_us_);
        } else {
            apply(act, CloseAuction{id_});
        }
    }

    template <class Prepared>
    Outcome commit(const ProofAct& act, Prepared action, std::int64_t began_us) {
        const std::string transaction = act_name(act.n);
        apply_at(began_us, PrepareTransaction{transaction, std::move(action)});
        return apply(act, CommitTransaction{transaction});
    }

    Outcome apply(const ProofAct& act, Action action,
                  std::uint8_t version = Command::current_rules_version) {
        Outcome outcome = apply_at(act.time_us, std::move(action), version);
        const auto& bids = outcome.bids;
        const bool accepted =
            outcome.code == OutcomeCode::bulk
                ? !bids.empty() && std::all_of(bids.begin(), bids.end(), is_accepted)
                : outcome.code == OutcomeCode::accepted;
        if (!accepted) contradict(act, "the rules refuse it");
        return outcome;
    }
    static bool is_accepted(const BidOutcome& bid) { return bid.code == OutcomeCode::accepted; }

    Outcome apply_at(std::int64_t time_us, Action action,
                     std::uint8_t version = Command::current_rules_version) {
        // A bid shortly after an edit is accepted only with a condition. Journals do not record
        // conditions, so every command is given one that holds.
        const Command command{.rules_version = version,
                              .time_us = time_us,
                              .unchanged_since = book_.last_index(),
                              .action = std::move(action)};
        return book_.apply(command, book_.last_index() + 1).outcome;
    }

    const json& opened(const ProofAct& act, const char* field, std::uint64_t offer = 0) const {
        const json* value = chain_.opened(act.n, field, offer);
        if (value == nullptr) contradict(act, std::string("its ") + field + " is not opened");
        return *value;
    }

    bool is_left_out(const ProofAct& act, std::uint64_t offer) const {
        return left_out_.contains({act.n, "amount", offer}) ||
               left_out_.contains({act.n, "max_amount", offer});
    }

    Offer read_offer(const ProofAct& act, json offer, std::uint64_t number) {
        const auto is_secret = [&](const char* field) {
            return offer.contains(field) && offer[field].is_object();
        };
        if (is_secret("bidder")) offer["bidder"] = opened(act, "bidder", number);
        const std::size_t assumed_before = assumed_;
        for (const char* field : {"amount", "max_amount"}) {
            if (!is_secret(field)) continue;
            if (const json* amount = chain_.opened(act.n, field, number)) {
                offer[field] = *amount;
            } else if (const auto own = own_.find({act.n, field, number}); own != own_.end()) {
                offer[field] = parse_json(format_decimal(own->second));
            } else {
                offer[field] = parse_json(format_decimal(assumed_amount(act, read_bidder(offer))));
                ++assumed_;
            }
        }
        const auto bid = read_bid(offer);
        Offer read{bid.bidder, bid.amount, bid.is_maximum};
        if (assumed_ == assumed_before) hidden_.note_known(act.n, read);
        return read;
    }

    // The highest possible amount for a secret that no price has reached. It is below the
    // buy_now_price, or the bid would have bought the auction, and below each reserve that the
    // price has not reached.
    Money assumed_amount(const ProofAct& act, const std::string& bidder) {
        const Auction& auction = *book_.find(id_);
        Money amount{limits::max_money_units / auction.units()};
        if (auction.rule_state == nullptr) return amount;
        const AuctionRules& rules = auction.rule_state->rules;
        const Steps steps(rules, auction.starting_bid);
        if (rules.format == Format::english && text_member(act.object, "status") != "BOUGHT") {
            if (rules.buy_now_price && rules.buy_now_policy == BuyNowPolicy::always) {
                amount.units = std::min(amount.units, steps.below(rules.buy_now_price->units));
            }
            const json price = act.object.value("price", json());
            if (rules.reserve && price.is_number() && read_money(price, "price") < *rules.reserve) {
                amount.units = std::min(amount.units, steps.below(rules.reserve->units));
            }
            amount = hidden_.capped(act.n, amount);
        }
        amount.units = steps.at_most(amount.units);
        const bool needs_order = rules.retractions && !act.object.contains("status");
        if (!needs_order) return amount;
        return hidden_.next(act.n, bidder, amount, auction.rule_state->maximum, steps);
    }

    // Fails unless the act's line agrees with the state that the rules have produced.
    void compare(const ProofAct& act) const {
        const Auction& auction = *book_.find(id_);
        const json& line = act.object;
        const bool over = is_over(auction.status);
        if (over != line.contains("status")) {
            contradict(act, "by the rules it does not end there");
        }
        if (over && text_member(line, "status") != name_of(auction.status)) {
            contradict(act, std::string("by the rules it is ") + name_of(auction.status));
        }
        const auto expect_text = [&](const char* field, const std::string& by_rules) {
            if (text_member(line, field) == by_rules) return;
            contradict(act, std::string("by the rules the ") + field + " is \"" + by_rules + "\"");
        };
        if (line.contains("leader")) expect_text("leader", auction.highest_bidder());
        if (line.contains("compete")) {
            const AuctionResult won = current_result(auction);
            expect_text("leader", won.winner);
            if (read_money(line.at("winning_bid"), "winning_bid") != won.price) {
                contradict(act, "by the rules the price is " + format_decimal(won.price));
            }
        }
        // After a settlement or a corrected result, an act no longer changes the result of the
        // bids, so there is nothing more to compare.
        if (auction.settlement || auction.corrected_result() != nullptr) return;
        std::string winner = auction.highest_bidder();
        Money price = auction.current_bid();
        if (over && auction.rule_state != nullptr) {
            const AuctionResult result = result_of(auction);
            expect_text("outcome", to_string(result.kind));
            winner = result.winner;
            price = result.price;
        }
        if (line.contains("winner")) expect_text("winner", winner);
        if (line.contains("price") && read_money(line.at("price"), "price") != price) {
            contradict(act, "by the rules the price is " + format_decimal(price));
        }
        if (line.contains("closing_time_us") &&
            line.at("closing_time_us") != auction.closing_time_us) {
            contradict(act, "by the rules it ends at " + std::to_string(auction.closing_time_us));
        }
    }

    const ProofChain& chain_;
    const OwnAmounts& own_;
    std::set<SecretPlace> left_out_;
    const std::vector<Money>& prices_;
    HiddenMaximums& hidden_;
    AuctionBook book_;
    AuctionId id_ = 0;
    std::int64_t last_time_us_ = 1;
    std::int64_t clock_offset_us_ = 0;
    std::size_t assumed_ = 0;
    bool is_reserve_closed_ = false;   // the present one
    bool has_closed_reserve_ = false;  // any so far
};

}  // namespace

std::string in_words(const AuctionResult& result) {
    if (result.kind == AuctionResult::Kind::sold) {
        return "sold to " + in_quotes(result.winner) + " for " + format_decimal(result.price);
    }
    return result.kind == AuctionResult::Kind::cancelled ? "cancelled" : "unsold";
}

// Searches depth first for a guess at the hidden maximums that fits the proof. If none fits, throws
// the fault of the guess that got furthest.
Replayed replay_proof(const ProofChain& chain, const OwnAmounts& own) {
    const std::vector<Money> prices = prices_of(chain);
    std::vector<HiddenMaximums> path;
    std::set<HiddenMaximums::Guess> tried;
    std::optional<HiddenMaximums::Guess> guess = HiddenMaximums::Guess();
    Fault furthest{};
    for (std::size_t acts = 0; guess; acts += chain.acts().size()) {
        if (acts > limits::max_replayed_acts) {
            furthest.what += "; its secret maximums have too many orders to try them all";
            break;
        }
        try {
            return Replay(chain, own, prices, path.emplace_back(*guess, prices)).run();
        } catch (const Fault& fault) {
            if (acts == 0 || fault.n > furthest.n) furthest = fault;
        }
        tried.insert(*guess);
        while (!path.empty() && (!guess || tried.contains(*guess))) {
            guess = path.back().take_alternative();
            if (!guess) path.pop_back();
        }
    }
    fail_proof(furthest.n, furthest.index, furthest.what);
}

AuctionResult result_without(const ProofChain& chain, const OwnAmounts& own,
                             const std::set<SecretPlace>& left_out) {
    const std::vector<Money> prices = prices_of(chain);
    HiddenMaximums hidden({}, prices);
    return Replay(chain, own, prices, hidden).run_without(left_out);
}

}  // namespace gavel::auction
