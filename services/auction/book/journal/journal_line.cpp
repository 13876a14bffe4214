#include <algorithm>
#include <utility>

#include "common/base/json_writer.h"
#include "services/auction/book/action_traits.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/rules/buy_now.h"

// The hashed lines of journals (journal.h). A line is rendered again for each proof, so its bytes
// never change: a new member is written only for values that older lots cannot have. For the same
// reason this file shares no renderer with the API (public_auction.h).
namespace gavel::auction {
namespace {

// An appended "text"sv needs no call of strlen().
using namespace std::string_view_literals;

std::string json_of(std::string_view text) {
    std::string out;
    append_json_string(out, text);
    return out;
}

std::string json_of(Money amount) {
    std::string out;
    append_json_money(out, amount);
    return out;
}

constexpr std::size_t usual_line_bytes = 512;

// ---- Secrets -----------------------------------------------------------------------------------

void add_secrets(std::vector<Secret>& secrets, const Auction& auction, const Offer& offer,
                 std::size_t number) {
    const AuctionRules& rules = auction.rule_state->rules;
    if (rules.is_sealed()) {
        secrets.push_back({"bidder", number, json_of(offer.bidder)});
    }
    if (hides_amount(rules, offer)) {
        secrets.push_back(
            {offer.is_maximum ? maximum_field : amount_field, number, json_of(offer.amount)});
    }
}

// ---- The lot and its rules ---------------------------------------------------------------------

void write_increments(std::string& out, const Increments& increments) {
    if (increments.kind == Increments::Kind::ebay) {
        out += "\"ebay\"";
        return;
    }
    if (increments.kind == Increments::Kind::fixed) {
        append_json_money(out, {increments.rows.front().step_units});
        return;
    }
    out += '[';
    for (const auto& row : increments.rows) {
        JSONObject members(out);
        if (row.below_units != Increments::no_end) members.money("below", {row.below_units});
        members.money("step", {row.step_units});
    }
    out += ']';
}

void write_soft_close(std::string& out, const SoftClose& soft_close) {
    JSONObject members(out);
    members.number("window_seconds", soft_close.window_seconds);
    members.number("extension_seconds", soft_close.extension_seconds);
    members.number("max_times", soft_close.max_times);
    if (soft_close.hard_end_us != 0) members.time("hard_end", soft_close.hard_end_us);
}

void write_dutch(std::string& out, const DutchFall& dutch) {
    JSONObject members(out);
    members.money("floor", dutch.floor);
    members.money("step", dutch.step);
    members.number("interval_seconds", dutch.interval_seconds);
}

void write_images(std::string& out, const std::vector<LotImage>& images) {
    out += '[';
    for (const LotImage& image : images) {
        JSONObject members(out);
        members.hex("large", bytes_of(image.large));
        members.hex("small", bytes_of(image.small));
    }
    out += ']';
}

// Percentages are written like amounts.
Money as_money(Percent percent) {
    return {std::int64_t{percent} * 10};
}

void write_details(JSONMembers& members, const LotDetails& details) {
    if (!details.category.empty()) members.text("category", details.category);
    if (!details.images.empty()) write_images(members.begin("images"), details.images);
    if (details.estimate_low) members.money("estimate_low", *details.estimate_low);
    if (details.estimate_high) members.money("estimate_high", *details.estimate_high);
    if (!details.donor.empty()) members.text("donor", details.donor);
    if (details.hammer_tax) members.money("hammer_tax_percent", as_money(*details.hammer_tax));
    if (details.value) members.money("value", {*details.value});
}

// The times are by the auction's own clock.
void write_rules(JSONMembers& members, const RuleState& state) {
    const AuctionRules& rules = state.rules;
    members.text("format", to_string(rules.format));
    if (rules.currency) members.text("currency", rules.currency->code);
    if (!rules.seller.empty()) members.text("seller", rules.seller);
    if (rules.increments.kind != Increments::Kind::none) {
        write_increments(members.begin("increments"), rules.increments);
    }
    if (rules.bids_on_steps) members.flag("bids_on_steps", true);
    if (rules.proxy) members.flag("proxy", true);
    if (rules.buy_now_price) {
        members.money("buy_now_price", *rules.buy_now_price);
        members.text("buy_now_policy", to_string(rules.buy_now_policy));
    }
    if (rules.soft_close) write_soft_close(members.begin("soft_close"), *rules.soft_close);
    // The price of a Dutch auction depends on the opening time.
    if (rules.opens_at_us != 0 || rules.dutch) {
        members.time("opens_at", state.opened_us);
    }
    if (rules.dutch) write_dutch(members.begin("dutch"), *rules.dutch);
    if (rules.retractions) members.flag("retractions", true);
    if (rules.new_leaders_extend) members.flag("new_leaders_extend", true);
    if (rules.is_live) members.flag("live", true);
    if (rules.units != 0) members.number("units", rules.units);
}

// ---- Actions -----------------------------------------------------------------------------------

// Writes the members of a line that describe its action.
class ActionMembers {
  public:
    ActionMembers(const Auction& auction, const JournalAct& act, JSONMembers& members)
        : auction_(auction),
          members_(members),
          index_(act.index),
          time_us_(act.time_us),
          status_(act.status),
          bid_count_(act.bid_count) {
        if (auction.rule_state != nullptr) secrets_ = secrets_of(auction, act);
    }

    void created() {
        members_.text("act", "create");
        members_.text("auction_id", std::to_string(auction_.id));
        members_.text("name", auction_.name);
        description(auction_.description);
        if (auction_.details) write_details(members_, *auction_.details);
        members_.money("starting_bid", auction_.starting_bid);
        if (auction_.has_exact_end) {
            members_.time("closes_at", auction_.rule_state ? auction_.rule_state->first_end_us
                                                           : auction_.closing_time_us);
        } else {
            members_.number("duration_seconds", auction_.duration_seconds);
        }
        if (auction_.rule_state == nullptr) return;
        write_rules(members_, *auction_.rule_state);
        if (const Secret* reserve = find("reserve", 0)) commit(members_, *reserve);
        if (!auction_.place) return;
        members_.text("sale_id", std::to_string(auction_.place->sale_id));
        members_.text("lot_number", auction_.place->lot_number);
        if (status_ == AuctionStatus::scheduled) members_.flag("preview", true);
    }
    void operator()(const PlaceBid& bid) {
        members_.text("act", "bid");
        offer(members_, {bid.bidder, bid.amount, bid.is_maximum}, 0);
    }
    void operator()(const PlaceBids& bids) {
        members_.text("act", "bids");
        std::string& out = members_.begin("offers");
        out += '[';
        for (std::size_t i = 0; i < bids.offers.size(); ++i) {
            JSONObject members(out);
            offer(members, bids.offers[i], i);
        }
        out += ']';
    }
    void operator()(const BuyNow& purchase) {
        members_.text("act", "buy_now");
        members_.text("bidder", purchase.bidder);
    }
    void operator()(const RetractBids& retraction) {
        members_.text("act", "retract");
        members_.text("bidder", retraction.bidder);
    }
    void operator()(const CancelAuction&) { members_.text("act", "cancel"); }
    void operator()(const CloseAuction&) { members_.text("act", "close"); }
    void operator()(const ExpireAuction&) { members_.text("act", "expire"); }
    void operator()(const SetClockOffset& shift) {
        members_.text("act", "set_clock");
        members_.number("offset_us", shift.offset_us);
    }
    void operator()(const MoveLot& move) {
        members_.text("act", "move");
        members_.number("by_us", move.by_us);
    }
    void operator()(const ExtendAuctions& extension) {
        members_.text("act", "extend");
        members_.number("seconds", extension.seconds);
    }
    void operator()(const EditAuction& edit) {
        members_.text("act", "edit");
        changes(edit);
        if (edit.kind) write_kind(*edit.kind);
        if (!edit.closes_at_us) return;
        if (*edit.closes_at_us == 0) {
            members_.begin("closes_at") += "null";
        } else {
            members_.time("closes_at", auction_.in_log_time(auction_.closing_time_us));
        }
    }

    // The time of an amendment is log time (JournalAct::action).
    void operator()(const CorrectAuction& correct) {
        members_.text("act", "correct");
        members_.text("kind", to_string(correct.kind));
        members_.text("reason", to_string(correct.reason));
        if (!correct.bidder.empty()) members_.text("bidder", correct.bidder);
        if (correct.all) members_.flag("all", true);
        if (correct.price) members_.money("price", *correct.price);
        if (correct.force) members_.flag("force", true);
        if (correct.competes) {
            const Lead best = public_lead(auction_, bid_count_);
            members_.flag("compete", true);
            members_.text("leader", best.bidder);
            members_.money("winning_bid", best.price);
        }
        if (correct.holds_price) members_.flag("holds_price", true);
        if (!correct.amendment) return;
        changes(*correct.amendment);
        if (const auto end_us = correct.amendment->closes_at_us)
            members_.time("closes_at", *end_us);
    }
    void operator()(const ActLive& act) {
        const LiveMove& move = act.move;
        const bool opens = move.act == LiveAct::open;
        members_.text("act", "live");
        members_.text("kind", to_string(move.act));
        if (!opens) members_.number("sequence", static_cast<std::int64_t>(act.sequence));
        if (!move.bidder.empty()) members_.text("bidder", move.bidder);
        if (move.amount != 0) members_.money(opens ? "ask" : "amount", {move.amount});
        if (move.step != 0) members_.money("step", {move.step});
        if (move.call != LiveCall::none) members_.text("level", to_string(move.call));
        if (move.force) members_.flag("force", true);
        write_bidders("voids", move.voids);
    }
    void operator()(const SteerLot& steer) {
        members_.text("act", to_string(steer.step));
        if (steer.end_us != 0) members_.time("closes_at", steer.end_us);
        if (steer.holds_price) members_.flag("holds_price", true);
    }

    void operator()(const MarkSettlement& mark) {
        members_.text("act", "settle");
        if (mark.paid) members_.flag("paid", *mark.paid);
        if (mark.collected) members_.flag("collected", *mark.collected);
    }
    void operator()(const OfferLot& offer) {
        members_.text("act", "offer_lot");
        members_.text("bidder", offer.bidder);
        const Person bidder = Person::only_named(offer.bidder);
        members_.money("amount", offer.price
                                     ? *offer.price
                                     : best_bid_of(auction_, bidder).value_or(LotOffer()).price);
        if (offer.price) members_.money("price", *offer.price);
        members_.number("seconds", offer.seconds);
        write_bidders("passed_over", offer.passed_over);
    }
    void operator()(const AnswerLotOffer& answer) {
        members_.text("act", answer.accepts ? "accept_lot" : "decline_lot");
        members_.text("bidder", answer.bidder);
        if (!auction_.settlement) return;
        // A copy can be offered to the same bidder again, which must not change this line.
        for (const LotOffer& offer : auction_.settlement->offers) {
            if (offer.made_us > time_us_) break;
            if (offer.bidder == answer.bidder) members_.money("amount", offer.price);
        }
    }

  private:
    void write_bidders(const char* name, const std::vector<std::string>& bidders) {
        if (bidders.empty()) return;
        std::string& out = members_.begin(name);
        char before = '[';
        for (const std::string& bidder : bidders) {
            append_json_string(out += std::exchange(before, ','), bidder);
        }
        out += ']';
    }

    void write_kind(const LotKind& kind) {
        members_.flag("live", kind.is_live);
        RuleState of_kind;
        of_kind.rules.currency = auction_.rule_state->rules.currency;
        of_kind.rules = with_kind(of_kind.rules, kind);
        JSONObject rules(members_.begin("rules"));
        write_rules(rules, of_kind);
    }

    // All but the end.
    void changes(const EditAuction& edit) {
        if (edit.name) members_.text("name", *edit.name);
        if (edit.description) description(*edit.description);
        if (edit.category) members_.text("category", *edit.category);
        if (edit.images) write_images(members_.begin("images"), *edit.images);
        if (edit.starting_bid) members_.money("starting_bid", *edit.starting_bid);
        if (edit.estimate_low) money_or_null("estimate_low", *edit.estimate_low);
        if (edit.estimate_high) money_or_null("estimate_high", *edit.estimate_high);
        if (edit.donor) members_.text("donor", *edit.donor);
        if (const Secret* reserve = find("reserve", 0)) {
            commit(members_, *reserve);
        } else if (edit.reserve) {
            members_.begin("reserve") += "null";
        }
        if (edit.seller) text_or_null("seller", *edit.seller);
        if (edit.currency) text_or_null("currency", edit.currency->value_or(Currency()).code);
        if (edit.lot_number) members_.text("lot_number", *edit.lot_number);
        if (edit.increments && edit.increments->kind == Increments::Kind::none) {
            members_.text("increments", "none");
        } else if (edit.increments) {
            write_increments(members_.begin("increments"), *edit.increments);
        }
        if (edit.bids_on_steps) members_.flag("bids_on_steps", *edit.bids_on_steps);
        if (edit.buy_now_price) money_or_null("buy_now_price", *edit.buy_now_price);
        if (edit.buy_now_policy) members_.text("buy_now_policy", to_string(*edit.buy_now_policy));
        if (const auto& value = edit.value) {
            money_or_null("value", *value ? std::optional(Money{**value}) : std::nullopt);
        }
        if (const auto& tax = edit.hammer_tax) {
            money_or_null("hammer_tax_percent",
                          *tax ? std::optional(as_money(**tax)) : std::nullopt);
        }
    }
    void text_or_null(std::string_view name, const std::string& text) {
        members_.begin(name) += text.empty() ? "null" : json_of(text);
    }
    void description(const std::optional<std::string>& text) {
        if (text) {
            members_.text("description", *text);
        } else {
            members_.begin("description") += "null";
        }
    }
    void money_or_null(std::string_view name, const std::optional<Money>& amount) {
        if (amount) {
            members_.money(name, *amount);
        } else {
            members_.begin(name) += "null";
        }
    }
    const Secret* find(std::string_view field, std::size_t offer) const {
        const auto found = std::find_if(secrets_.begin(), secrets_.end(), [&](const Secret& s) {
            return s.field == field && s.offer == offer;
        });
        return found == secrets_.end() ? nullptr : &*found;
    }
    void commit(JSONMembers& members, const Secret& secret) const {
        const Salt salt = salt_of(auction_.journal, index_, time_us_, secret);
        JSONObject(members.begin(secret.field))
            .hex("commitment", bytes_of(commitment_to(secret.value, bytes_of(salt))));
    }
    void offer(JSONMembers& members, const Offer& offer, std::size_t number) const {
        if (const Secret* bidder = find("bidder", number)) {
            commit(members, *bidder);
        } else {
            members.text("bidder", offer.bidder);
        }
        const std::string_view field = offer.is_maximum ? maximum_field : amount_field;
        if (const Secret* amount = find(field, number)) {
            commit(members, *amount);
        } else {
            members.money(field, offer.amount);
        }
    }

    const Auction& auction_;
    JSONMembers& members_;
    std::uint64_t index_;
    std::int64_t time_us_;
    AuctionStatus status_;
    std::uint32_t bid_count_;
    std::vector<Secret> secrets_;
};

// Adds the public state of the auction after the act.
void add_state(JSONMembers& members, const Auction& auction, const JournalAct& act) {
    if (is_over(act.status)) {
        members.text("status", name_of(act.status));
        if (act.action && traits_of(*act.action).line == Line::after_end) return;
        if (auction.rule_state != nullptr) {
            const AuctionResult result = result_of(auction);
            members.text("outcome", to_string(result.kind));
            if (result.kind != AuctionResult::Kind::sold) return;
            members.text("winner", result.winner);
            members.money("price", result.price);
        } else if (act.status != AuctionStatus::cancelled) {
            const Lead lead = public_lead(auction, act.bid_count);
            members.text("winner", lead.bidder);
            members.money("price", lead.price);
        }
        return;
    }
    if (auction.rule_state == nullptr || !act.action) return;
    const AuctionRules& rules = auction.rule_state->rules;
    if (rules.format != Format::english) return;
    const Lead lead = public_lead(auction, act.bid_count);
    members.text("leader", lead.bidder);
    members.money("price", lead.price);
    // Before its sale opens, the end of a lot moves without a line.
    if (rules.soft_close && !(auction.place && act.status == AuctionStatus::scheduled)) {
        members.number("closing_time_us", auction.rule_state->closing_time_after(act.bid_count));
    }
}

}  // namespace

std::string act_line(const Auction& auction, const JournalAct& act, std::uint32_t n,
                     const Digest& before) {
    std::string line;
    line.reserve(usual_line_bytes);
    write_act_line(line, auction, act, n, before);
    return line;
}

void write_act_line(std::string& line, const Auction& auction, const JournalAct& act,
                    std::uint32_t n, const Digest& before) {
    line.clear();
    line += R"({"n":)"sv;
    append_number(line, n);
    line += R"(,"before":")"sv;
    append_hex(line, bytes_of(before));
    line += R"(","index":)"sv;
    append_number(line, act.index);
    line += R"(,"time_us":)"sv;
    append_number(line, act.time_us);
    JSONMembers members(line, false);
    for (const Journal::Restore& restore : auction.journal.restores) {
        if (restore.act == n) members.text("generation", restore.generation);
    }
    ActionMembers action(auction, act, members);
    if (act.action) {
        std::visit(
            [&action]<class T>(const T& known) {
                if constexpr (traits<T>.is_act()) action(known);
            },
            *act.action);
    } else {
        action.created();
    }
    if (!act.entered_by.empty()) members.text("entered_by", act.entered_by);
    add_state(members, auction, act);
    line += '}';
}

bool hides_amount(const AuctionRules& rules, const Offer& offer) {
    return offer.is_maximum || rules.is_sealed() || rules.format == Format::dutch ||
           bid_buys_now(rules, offer.amount);
}

std::vector<Secret> secrets_of(const Auction& auction, const JournalAct& act) {
    std::vector<Secret> secrets;
    const AuctionRules& rules = auction.rule_state->rules;
    const auto add_reserve = [&secrets](const std::optional<Money>& reserve) {
        if (reserve) secrets.push_back({"reserve", 0, json_of(*reserve), reserve});
    };
    if (!act.action) {
        add_reserve(auction.edits ? auction.edits->first_reserve.value_or(rules.reserve)
                                  : rules.reserve);
    } else if (const auto* edit = std::get_if<EditAuction>(&*act.action)) {
        if (edit->reserve) add_reserve(*edit->reserve);
    } else if (const auto* correct = std::get_if<CorrectAuction>(&*act.action)) {
        const bool has_reserve = correct->amendment && correct->amendment->reserve;
        if (has_reserve) add_reserve(*correct->amendment->reserve);
    } else if (const auto* bid = std::get_if<PlaceBid>(&*act.action)) {
        add_secrets(secrets, auction, {bid->bidder, bid->amount, bid->is_maximum}, 0);
    } else if (const auto* bids = std::get_if<PlaceBids>(&*act.action)) {
        for (std::size_t i = 0; i < bids->offers.size(); ++i) {
            add_secrets(secrets, auction, bids->offers[i], i);
        }
    }
    return secrets;
}

Salt salt_of(const Journal& journal, std::uint64_t index, std::int64_t time_us,
             const Secret& secret) {
    constexpr std::size_t usual_name_bytes = 63;
    std::string name;
    name.reserve(usual_name_bytes);
    append_number(name, index);
    append_number(name += '/', secret.offer);
    (name += '/') += secret.field;
    if (journal.has_timed_salts(index)) append_number(name += '@', time_us);
    const Digest digest = sha256_of({journal.seed, name});
    Salt salt;
    std::copy_n(digest.begin(), salt.size(), salt.begin());
    return salt;
}

Digest commitment_to(std::string_view value, std::string_view salt) {
    return sha256_of({salt, value});
}

}  // namespace gavel::auction
