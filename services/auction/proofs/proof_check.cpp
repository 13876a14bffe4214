#include "services/auction/proofs/proof_check.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/http/json_request.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/heads.h"
#include "services/auction/book/journal.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/json/create_input.h"
#include "services/auction/json/input_fields.h"
#include "services/auction/json/live_json.h"
#include "services/auction/json/sale_input.h"
#include "services/auction/proofs/hidden_maximums.h"
#include "services/auction/proofs/proof.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using nlohmann::json;
using Fault = ProofReport::Fault;

// The line of an act.
struct Act {
    std::string_view text;
    json object;
    std::string hash;
    std::uint64_t n = 0;
    std::uint64_t index = 0;
    std::int64_t time_us = 0;
};

// A secret that a line commits to: the act, the field, and the offer within the act.
using Place = std::tuple<std::uint64_t, std::string, std::uint64_t>;

// Ends the check at the first fault: nothing after it can be trusted.
[[noreturn]] void fail(std::uint64_t n, std::uint64_t index, std::string what) {
    throw Fault{n, index, std::move(what)};
}
[[noreturn]] void fail(std::string what) {
    fail(0, 0, std::move(what));
}

[[noreturn]] void fail(const Act& act, std::string what) {
    fail(act.n, act.index, std::move(what));
}

// One entry of the log creates the copy of a lot, and awards it, or closes and offers it.
bool makes_copy(const Act& before, const Act& act) {
    const std::string name = text_member(act.object, "act");
    if (act.n == 3) return name == "offer_lot" && text_member(before.object, "act") == "close";
    return act.n == 2 && before.object.contains("lot_number") &&
           (name == "close" || text_member(act.object, "kind") == "award");
}

std::string act_name(std::uint64_t n) {
    return "act " + std::to_string(n);
}

std::uint64_t number_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

std::vector<std::string_view> lines_of(std::string_view text) {
    std::vector<std::string_view> lines;
    while (!text.empty()) {
        const auto end = text.find('\n');
        lines.push_back(text.substr(0, end));
        if (end == std::string_view::npos) break;
        text.remove_prefix(end + 1);
    }
    return lines;
}

json object_in(std::string_view text, std::size_t line_number) {
    auto object = try_parse_json(text);
    if (!object.is_object()) {
        fail("line " + std::to_string(line_number) + " of the file is no JSON object");
    }
    return object;
}

// The bytes for which a commitment stands.
std::string canonical(const json& value) {
    std::string out;
    if (value.is_string()) {
        append_json_string(out, value.get_ref<const std::string&>());
    } else {
        append_json_money(out, read_money(value, "value"));
    }
    return out;
}

// ---- The chain ---------------------------------------------------------------------------------

// The lines of a proof. The constructor throws a Fault unless each act fits the one before it and
// each opened secret fits its commitment.
class Chain {
  public:
    explicit Chain(std::string_view text) {
        const auto lines = lines_of(text);
        if (lines.empty()) fail("the file is empty");
        header_ = object_in(lines[0], 1);
        if (text_member(header_, "gavel") != "proof" || number_in(header_, "version") != 1) {
            fail("the file is no proof of version 1");
        }
        const std::string as_written =
            proof_header(text_member(header_, "log_id"), auction_id(), length(), head());
        if (lines[0] != as_written) fail("its first line was altered");
        for (std::size_t i = 1; i < lines.size(); ++i) read(lines[i], i + 1);
        check_acts();
        for (const auto& [place, opening] : openings_) check_opening(place, opening);
    }

    std::string log_id() const { return text_member(header_, "log_id"); }
    std::string auction_id() const { return text_member(header_, "auction_id"); }
    std::string head() const { return text_member(header_, "head"); }
    const std::vector<Act>& acts() const { return acts_; }
    bool is_over() const { return acts_.back().object.contains("status"); }
    // The act that ended the auction; payments and offers of its lot can follow. REQUIRES:
    // is_over()
    const Act& end() const {
        return *std::find_if(acts_.begin(), acts_.end(),
                             [](const Act& act) { return act.object.contains("status"); });
    }

    // The opened secret; null when the proof does not open it.
    const json* opened(std::uint64_t n, const std::string& field, std::uint64_t offer) const {
        const auto found = openings_.find({n, field, offer});
        return found == openings_.end() ? nullptr : &found->second.at("value");
    }

  private:
    std::uint64_t length() const { return number_in(header_, "acts"); }

    void read(std::string_view text, std::size_t line_number) {
        json object = object_in(text, line_number);
        if (const auto n = number_in(object, "opens"); n != 0) {
            const std::string field = text_member(object, "field");
            const std::uint64_t offer = number_in(object, "offer");
            if (!object.contains("value") || openings_.contains({n, field, offer})) {
                fail(n, 0, "a secret of it is opened twice, or has no value");
            }
            const std::string as_written = opening_line(
                n, field, offer, text_member(object, "salt"), canonical(object.at("value")));
            if (text != as_written) fail(n, 0, "what is opened of it was altered");
            openings_.emplace(Place{n, field, offer}, std::move(object));
            return;
        }
        Act& line = acts_.emplace_back();
        line.text = text;
        line.hash = sha256_text(text);
        line.n = number_in(object, "n");
        line.index = number_in(object, "index");
        line.time_us = static_cast<std::int64_t>(number_in(object, "time_us"));
        line.object = std::move(object);
    }

    void check_acts() const {
        Act none;
        none.hash = std::string(64, '0');
        const Act* before = &none;
        for (const auto& act : acts_) {
            check_place(act, *before);
            if (text_member(act.object, "before") != before->hash) {
                // Either line may have been altered; only a receipt shows which.
                if (act.n == 1) fail(act, "act 1 was altered: nothing stands before it");
                fail(*before, act_name(before->n) + " was altered, or what " + act_name(act.n) +
                                  " says of it");
            }
            const bool is_same_entry = makes_copy(*before, act);
            if (act.index < before->index + (is_same_entry ? 0 : 1) ||
                act.time_us < before->time_us) {
                fail(act, "its index or time is not above the one before it");
            }
            if (act.time_us > limits::max_opens_at_us) {
                fail(act, "its time is out of range");
            }
            before = &act;
        }
        if (acts_.empty()) fail("it has no acts");
        if (before->n != length()) {
            fail(before->n + 1, 0,
                 act_name(before->n + 1) + " and what follows was dropped: there are to be " +
                     std::to_string(length()));
        }
        if (before->hash != head()) {
            fail(*before,
                 act_name(before->n) + " was altered: it is not the one that the head stands for");
        }
        if (text_member(acts_.front().object, "auction_id") != auction_id()) {
            fail(acts_.front(), "it is the proof of another auction");
        }
    }

    // Entries are numbered, so a missing or moved one is distinguished from an altered one.
    void check_place(const Act& act, const Act& before) const {
        const std::uint64_t wanted = before.n + 1;
        if (act.n == wanted) return;
        const bool comes_later = std::any_of(acts_.begin(), acts_.end(),
                                             [&](const Act& other) { return other.n == wanted; });
        if (comes_later) {
            fail(wanted, act.index,
                 act_name(wanted) + " was moved: " + act_name(act.n) + ", of index " +
                     std::to_string(act.index) + ", stands in its place");
        }
        fail(wanted, 0,
             act_name(wanted) + " was dropped, after index " + std::to_string(before.index));
    }

    void check_opening(const Place& place, const json& opening) const {
        const auto& [n, field, offer] = place;
        if (n > acts_.size()) fail(n, 0, "it opens an act that does not exist");
        const Act& act = acts_[n - 1];
        const json* object = &act.object;
        if (const auto offers = object->find("offers"); offers != object->end()) {
            object = offers->is_array() && offer < offers->size() ? &(*offers)[offer] : nullptr;
        }
        const auto salt = from_hex(text_member(opening, "salt"));
        const bool fits =
            object != nullptr && salt && object->contains(field) && object->at(field).is_object() &&
            text_member(object->at(field), "commitment") ==
                to_hex(bytes_of(commitment_to(canonical(opening.at("value")), *salt)));
        if (!fits) {
            fail(act, "the opened " + field + " is not what the act has committed to");
        }
    }

    json header_;
    std::vector<Act> acts_;
    std::map<Place, json> openings_;
};

// ---- The rules ---------------------------------------------------------------------------------

// The price of the leading bid after each act; 0 where nobody leads.
std::vector<Money> prices_of(const Chain& chain) {
    std::vector<Money> prices;
    for (const Act& act : chain.acts()) {
        const auto price =
            Fields(act.object).find(act.object.contains("compete") ? "winning_bid" : "price");
        const bool has_leader = !text_member(act.object, "leader").empty();
        prices.push_back(price && has_leader ? price->money() : Money());
    }
    return prices;
}

// Replays the acts in a book, so that the rules are those of every book.
class Replay {
  public:
    Replay(const Chain& chain, const std::vector<Money>& prices, HiddenMaximums& hidden)
        : chain_(chain), prices_(prices), hidden_(hidden) {}

    void run(std::vector<std::string>& notes) {
        for (const auto& act : chain_.acts()) {
            try {
                apply(act);
                note_false_lift(act);
                compare(act);
            } catch (const HTTPError& refusal) {
                contradict(act, refusal.what());
            } catch (const json::exception&) {
                contradict(act, "it lacks a field, or has one of another kind");
            }
        }
        if (assumed_ > 0) {
            notes.push_back(std::to_string(assumed_) +
                            (assumed_ == 1 ? " amount stays" : " amounts stay") +
                            " secret, since no price has reached it; the highest possible amount "
                            "leads to the same prices");
        }
    }

  private:
    [[noreturn]] static void contradict(const Act& act, const std::string& what) {
        fail(act, act_name(act.n) + ": " + what);
    }

    // An assumed amount has lifted the price to the reserve, which the line's price is below.
    void note_false_lift(const Act& act) {
        const Auction& auction = *book_.find(id_);
        if (assumed_ == 0 || auction.rule_state == nullptr) return;
        const AuctionRules& rules = auction.rule_state->rules;
        if (!rules.reserve || prices_[act.n - 1].units == 0) return;
        if (prices_[act.n - 1] < *rules.reserve && auction.current_bid() >= *rules.reserve) {
            hidden_.note_unreached_reserve(act.n, *rules.reserve, rules.smallest_units());
        }
    }

    // Of a lot with retractions: the bidder's offers that stand and were not idle.
    std::size_t offers_of(const std::string& bidder) const {
        const auto& state = book_.find(id_)->rule_state;
        if (state == nullptr) return 0;
        return static_cast<std::size_t>(std::count_if(
            state->offers.begin(), state->offers.end(),
            [&bidder](const Offer& offer) { return offer.bidder == bidder && !offer.is_idle; }));
    }

    // For an action that can remove offers of the bidder.
    void apply_removal(const Act& act, const std::string& bidder, Action action,
                       std::uint8_t version = Command::current_rules_version) {
        const std::size_t before = offers_of(bidder);
        apply(act, std::move(action), version);
        hidden_.note_removal(act.n, bidder, before - std::min(before, offers_of(bidder)));
    }

    void apply(const Act& act) {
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
            // A line does not say which edition of the rules has accepted the name of a winner.
            const bool names_winner =
                live.move.act == LiveAct::sell || live.move.act == LiveAct::finish;
            apply(act, std::move(live),
                  names_winner ? Command::rules_with_strict_corrections
                               : Command::current_rules_version);
        } else if (kind == "bid") {
            const Offer offer = read_offer(act, act.object, 0);
            apply(act, PlaceBid{id_, offer.bidder, offer.amount, offer.is_maximum});
        } else if (kind == "bids") {
            PlaceBids bids{id_, {}};
            for (const auto& offer : act.object.at("offers")) {
                bids.offers.push_back(read_offer(act, offer, bids.offers.size()));
            }
            apply(act, std::move(bids));
        } else if (kind == "buy_now") {
            apply(act, BuyNow{id_, read_bidder(act.object)});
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
                contradict(act, "no extension has this length");
            }
            apply(act, ExtendAuctions{seconds});
        } else if (kind == "edit") {
            EditAuction edit = read_edit(with_reserve(act));
            edit.auction_id = id_;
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
            apply_lot_offer(act, std::move(offer));
        } else if (kind == "accept_lot" || kind == "decline_lot") {
            apply_lot_offer(act,
                            AnswerLotOffer{id_, read_bidder(act.object), kind == "accept_lot"});
        } else if (kind == "set_clock") {
            clock_offset_us_ += act.object.at("offset_us").get<std::int64_t>();
            // Started in the future: so the auction keeps its announced end.
            apply(act, SetClockOffset{clock_offset_us_, limits::max_opens_at_us});
        } else {
            contradict(act, "\"" + kind + "\" is an unknown act");
        }
        last_time_us_ = act.time_us;
    }

    // The book keeps a journal, with any seed, since a voided bid needs the earlier offers.
    static std::string any_seed() { return std::string(limits::seed_bytes, '0'); }

    json with_reserve(const Act& act) const {
        json request = act.object;
        if (request.value("reserve", json()).is_object())
            request["reserve"] = opened(act, "reserve");
        return request;
    }

    void create(const Act& act) {
        CreateAuction lot = read_create(with_reserve(act));
        if (lot.rules) {
            lot.seed = any_seed();
            lot.rules->new_leaders_extend = act.object.contains("new_leaders_extend");
        }
        if (!act.object.contains("sale_id")) {
            // A transaction may have begun before the opening time that the auction has.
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

    void apply_lot_offer(const Act& act, Action action) {
        apply(act, std::move(action));
        const Money price = book_.find(id_)->settlement->offers.back().price;
        if (read_money(act.object.at("amount"), "amount") != price) {
            contradict(act, "by the rules the lot is offered at " + format_decimal(price));
        }
    }

    // A transaction that locked the auction in time closes it, even if its time is over by then.
    void close(const Act& act) {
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
    Outcome commit(const Act& act, Prepared action, std::int64_t began_us) {
        const std::string transaction = act_name(act.n);
        apply_at(began_us, PrepareTransaction{transaction, std::move(action)});
        return apply(act, CommitTransaction{transaction});
    }

    Outcome apply(const Act& act, Action action,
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
        // A bid soon after an edit had a condition, which journals do not name.
        const Command command{.rules_version = version,
                              .time_us = time_us,
                              .unchanged_since = book_.last_index(),
                              .action = std::move(action)};
        return book_.apply(command, book_.last_index() + 1).outcome;
    }

    const json& opened(const Act& act, const char* field, std::uint64_t offer = 0) const {
        const json* value = chain_.opened(act.n, field, offer);
        if (value == nullptr) contradict(act, std::string("its ") + field + " is not opened");
        return *value;
    }

    Offer read_offer(const Act& act, json offer, std::uint64_t number) {
        const auto is_secret = [&](const char* field) {
            return offer.contains(field) && offer[field].is_object();
        };
        if (is_secret("bidder")) offer["bidder"] = opened(act, "bidder", number);
        const std::size_t assumed_before = assumed_;
        for (const char* field : {"amount", "max_amount"}) {
            if (!is_secret(field)) continue;
            if (const json* amount = chain_.opened(act.n, field, number)) {
                offer[field] = *amount;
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
    Money assumed_amount(const Act& act, const std::string& bidder) {
        const Auction& auction = *book_.find(id_);
        Money amount{limits::max_money_units / auction.units()};
        if (auction.rule_state == nullptr) return amount;
        const AuctionRules& rules = auction.rule_state->rules;
        const std::int64_t step = rules.smallest_units();
        if (rules.format == Format::english && text_member(act.object, "status") != "BOUGHT") {
            if (rules.buy_now_price && rules.buy_now_policy == BuyNowPolicy::always) {
                amount.units = std::min(amount.units, rules.buy_now_price->units - step);
            }
            const json price = act.object.value("price", json());
            if (rules.reserve && price.is_number() && read_money(price, "price") < *rules.reserve) {
                amount.units = std::min(amount.units, rules.reserve->units - step);
            }
            amount = hidden_.capped(act.n, amount);
        }
        amount.units -= amount.units % step;
        const bool needs_order = rules.retractions && !act.object.contains("status");
        if (!needs_order) return amount;
        return hidden_.next(act.n, bidder, amount, auction.rule_state->maximum, step);
    }

    // The line must say what follows from the rules.
    void compare(const Act& act) const {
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
        // The act does not change the result of the bids.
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

    const Chain& chain_;
    const std::vector<Money>& prices_;
    HiddenMaximums& hidden_;
    AuctionBook book_;
    AuctionId id_ = 0;
    std::int64_t last_time_us_ = 1;
    std::int64_t clock_offset_us_ = 0;
    std::size_t assumed_ = 0;
};

// Searches depth first. If no guess fits, throws the fault of the one that got furthest.
void replay_with_guesses(const Chain& chain, std::vector<std::string>& notes) {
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
            return Replay(chain, prices, path.emplace_back(*guess, prices)).run(notes);
        } catch (const Fault& fault) {
            if (acts == 0 || fault.n > furthest.n) furthest = fault;
        }
        tried.insert(*guess);
        while (!path.empty() && (!guess || tried.contains(*guess))) {
            guess = path.back().take_alternative();
            if (!guess) path.pop_back();
        }
    }
    fail(furthest.n, furthest.index, furthest.what);
}

// ---- Published heads ---------------------------------------------------------------------------

// The heads of one day, or of all auctions at one moment.
class Heads {
  public:
    Heads(std::string_view text, const Chain& chain) : chain_(chain) {
        const auto lines = lines_of(text);
        if (lines.empty()) fail("the file of heads is empty");
        const json header = object_in(lines[0], 1);
        if (text_member(header, "gavel") != "heads") fail("the file of heads has no heads");
        const std::uint64_t version = number_in(header, "version");
        if (version == 2) day_ = parse_utc_day(text_member(header, "day"));
        if (version != 1 && !day_) fail("the heads have an unknown version");
        index_ = number_in(header, "index");
        for (std::size_t i = 1; i < lines.size(); ++i) {
            json head = object_in(lines[i], i + 1);
            if (text_member(head, "auction_id") == chain.auction_id()) head_ = std::move(head);
        }
        if (lines.size() - 1 != number_in(header, "auctions")) {
            fail("the number of heads is not that of the first line");
        }
        // The heads of a day are the same in every copy of a log, whatever its id.
        if (!day_ && text_member(header, "log_id") != chain.log_id()) {
            fail("the heads are those of another log");
        }
    }

    // Throws a Fault unless the proof has the head of its auction. Returns a note.
    std::string check() const { return head_ ? check_head() : check_missing(); }

  private:
    // Entries up to then are covered by the heads.
    bool cover(const Act& act) const {
        return act.index <= index_ || (day_ && utc_day_of(act.time_us) <= *day_);
    }

    std::string check_head() const {
        const auto& acts = chain_.acts();
        const std::uint64_t count = number_in(*head_, "acts");
        if (count == 0 || count > acts.size()) {
            fail(count, 0, "the heads know " + act_name(count) + ", which is missing here");
        }
        if (acts[count - 1].hash != text_member(*head_, "head")) {
            fail(acts[count - 1],
                 act_name(count) + ", or one before it, is another than the published heads say");
        }
        if (count < acts.size() && cover(acts[count])) {
            fail(acts[count], act_name(count + 1) + " is not in the published heads");
        }
        return "the heads cover its acts up to " + std::to_string(count);
    }

    // The heads of a day include each auction whose journal got an act on it, but no sealed
    // auction before its end.
    std::string check_missing() const {
        if (!day_) fail("the heads do not contain this auction");
        const std::string day = utc_day_text(*day_);
        const auto& acts = chain_.acts();
        const auto found = std::find_if(acts.begin(), acts.end(), [&](const Act& act) {
            return utc_day_of(act.time_us) == *day_;
        });
        if (found == acts.end()) {
            return "it did not change on " + day + ", so these heads do not contain it";
        }
        const auto format = find_format(text_member(acts.front().object, "format"));
        const bool is_sealed = format == Format::sealed_first_price || format == Format::vickrey;
        if (!is_sealed || (chain_.is_over() && cover(chain_.end()))) {
            fail(*found,
                 act_name(found->n) + " is of " + day + ", whose published heads do not know it");
        }
        return "its bids were sealed on " + day + ": check the heads of the day on which it ended";
    }

    const Chain& chain_;
    std::optional<std::int64_t> day_;  // nothing: they are of all auctions at one moment
    std::uint64_t index_ = 0;          // of the log
    std::optional<json> head_;         // of the auction
};

// A sentence for each correction, and for each bid that a clerk has overruled or undone.
void list_corrections(const Chain& chain, std::vector<std::string>& notes) {
    for (const Act& act : chain.acts()) {
        const json& line = act.object;
        // As JSON, so that no text of the file can pass for a line of the report.
        const auto shown = [&line](const char* name) {
            return json_text(line.value(name, json()));
        };
        const std::string kind = text_member(line, "kind");
        if (text_member(line, "act") == "live" && (kind == "overrule" || kind == "undo")) {
            notes.push_back(act_name(act.n) + ": " + kind + " by " + shown("entered_by") +
                            ", then the leader is " + shown("leader") + " at " + shown("price"));
        }
        if (text_member(line, "act") == "live" && line.contains("voids")) {
            notes.push_back(act_name(act.n) + ": " + shown("kind") + " by " + shown("entered_by") +
                            " voids the bids of " + shown("voids") + ", who can no longer buy");
        }
        if (text_member(line, "act") != "correct") continue;
        std::string note = act_name(act.n) + ": corrected by " + shown("entered_by") + ", " +
                           shown("kind") + " for the reason " + shown("reason");
        if (line.contains("bidder")) note += ", bidder " + shown("bidder");
        if (kind == "award") note += ", price " + shown("price");
        if (line.contains("compete")) {
            note += " as a bid, won by " + shown("leader") + " at " + shown("winning_bid");
        }
        for (const char* field :
             {"name", "description", "category", "images", "closes_at", "reserve"}) {
            if (line.contains(field)) (note += ", new ") += field;
        }
        notes.push_back(std::move(note));
    }
}

bool has_commitment(const json& value) {
    return value.is_structured() && (value.contains("commitment") ||
                                     std::any_of(value.begin(), value.end(), has_commitment));
}

bool has_secrets(const Chain& chain) {
    return std::any_of(chain.acts().begin(), chain.acts().end(),
                       [](const Act& act) { return has_commitment(act.object); });
}

}  // namespace

ProofReport check_proof(std::string_view proof, const std::optional<std::string_view>& heads) {
    ProofReport report;
    auto& notes = report.notes;
    try {
        const Chain chain(proof);
        report.auction_id = chain.auction_id();
        report.head = chain.head();
        notes.push_back("the chain holds: " + std::to_string(chain.acts().size()) +
                        " acts, none altered, dropped or moved");
        list_corrections(chain, notes);
        if (heads) {
            const Heads published(*heads, chain);
            notes.push_back("the heads are those whose SHA-256 is " + sha256_text(*heads));
            notes.push_back(published.check());
        }
        if (text_member(chain.acts().back().object, "status") == "CANCELLED") {
            notes.emplace_back("it was cancelled, so it has no winner and its secrets stay closed");
        } else if (!chain.is_over() && has_secrets(chain)) {
            notes.emplace_back(
                "it is not over, and keeps secrets until then: its prices cannot be computed yet");
        } else {
            replay_with_guesses(chain, notes);
            notes.emplace_back(chain.is_over() ? "the rules give this winner and this price"
                                               : "the rules give these prices; it is not over");
        }
    } catch (const Fault& fault) {
        report.faults.push_back(fault);
    } catch (const HTTPError& refusal) {
        report.faults.push_back({0, 0, refusal.what()});
    }
    return report;
}

}  // namespace gavel::auction
