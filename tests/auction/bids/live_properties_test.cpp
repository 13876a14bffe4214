#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "tests/auction/live_commands.h"
#include "tests/auction/maximum_watch.h"

namespace gavel::auction {
namespace {

// The slow reference. It keeps only the moves, with whole amounts, and computes each state from the
// beginning. The lead follows from a ranking of each bidder's best offer.
class CalledLot {
  public:
    explicit CalledLot(std::int64_t reserve) : reserve_(reserve) {}

    struct Best {
        std::int64_t amount = 0;
        std::int64_t maximum = 0;
    };
    struct View {
        LiveStage stage = LiveStage::upcoming;
        std::string leader;
        bool is_in_room = false;
        std::int64_t price = 0;
        std::int64_t ask = 10;
        std::int64_t step = 5;
        std::map<std::string, Best> best;
    };
    View view() const {
        View v;
        for (const Made& made : moves_) play(v, made.move);
        return v;
    }

    // Returns whether the rules take the move.
    bool take(const LiveMove& move) {
        const View before = view();
        if (move.act == LiveAct::undo) return take_back();
        if (!allows(before, move)) return false;
        add(move);
        return true;
    }

  private:
    struct Made {
        LiveMove move;
        bool was_upcoming = false;
        bool is_raise = false;
    };

    void add(const LiveMove& move) {
        const View before = view();
        moves_.push_back({move, before.stage == LiveStage::upcoming});
        moves_.back().is_raise =
            move.is_maximum && move.bidder == before.leader && view().price == before.price;
    }

    bool allows(const View& v, const LiveMove& move) const {
        const bool is_called = v.stage == LiveStage::on_block;
        const bool is_coming = v.stage == LiveStage::upcoming;
        switch (move.act) {
            case LiveAct::bid:
                if (!is_called && !(is_coming && move.is_maximum)) return false;
                return move.amount >=
                       (move.is_maximum && move.bidder == v.leader ? v.price + 1 : v.ask);
            case LiveAct::open: return is_coming;
            case LiveAct::ask: return is_called && move.amount > v.price;
            case LiveAct::floor: return is_called && move.amount >= v.ask;
            case LiveAct::overrule: return is_called && v.price > 0 && !v.is_in_room;
            case LiveAct::sell:
                return is_called && v.price > 0 && (move.force || v.price >= reserve_);
            default: return is_called;
        }
    }

    void play(View& v, const LiveMove& move) const {
        switch (move.act) {
            case LiveAct::bid: return offer(v, move.bidder, move.amount, move.is_maximum);
            case LiveAct::floor: return offer(v, "#room", move.amount, false);
            case LiveAct::overrule: return offer(v, "#room", v.price, false);
            case LiveAct::open: v.stage = LiveStage::on_block; break;
            case LiveAct::sell: v.stage = LiveStage::knocked_down; break;
            case LiveAct::pass: v.stage = LiveStage::passed; break;
            case LiveAct::ask:
                v.ask = move.amount;
                v.step = move.step;
                break;
            case LiveAct::park:
                v.stage = LiveStage::upcoming;
                v.step = 5;
                v.ask = v.price == 0 ? 10 : v.price + 5;
                break;
            default: break;
        }
    }

    void offer(View& v, const std::string& bidder, std::int64_t amount, bool is_maximum) const {
        const View before = v;
        Best& own = v.best[bidder];
        own.amount = std::max(own.amount, amount);
        if (is_maximum) own.maximum = std::max(own.maximum, amount);
        if (v.best[v.leader].maximum < amount) v.leader = bidder;
        std::int64_t second = 0;
        for (const auto& [name, other] : v.best) {
            if (name != v.leader) second = std::max(second, other.amount);
        }
        const Best first = v.best[v.leader];
        // The leader goes up coin by coin, as far as there is a reason.
        const auto must_rise = [&] {
            if (first.maximum >= reserve_ && v.price < reserve_) return true;
            if (v.leader != bidder) return v.price < second + v.step;
            if (!is_maximum) return v.price < amount;
            if (bidder == before.leader) return false;
            return v.price < before.ask || (second > before.price && v.price < second + v.step);
        };
        while (v.price < first.amount && must_rise()) ++v.price;
        if (bidder == before.leader && v.price == before.price) return;
        v.ask = v.price + v.step;
        v.is_in_room = v.leader == "#room";
    }

    bool can_take_back(std::size_t place) const {
        const Made& made = moves_[place];
        const LiveAct act = made.move.act;
        if (made.is_raise || made.was_upcoming) return false;
        return act == LiveAct::bid || act == LiveAct::floor || act == LiveAct::overrule ||
               std::none_of(moves_.begin() + static_cast<std::ptrdiff_t>(place), moves_.end(),
                            [](const Made& later) { return later.move.act == LiveAct::park; });
    }

    bool take_back() {
        std::size_t kept = moves_.size();
        while (kept > 0 && !can_take_back(kept - 1)) --kept;
        if (kept == 0) return false;
        const std::vector<Made> all = moves_;
        moves_.resize(kept - 1);
        for (std::size_t later = kept; later < all.size(); ++later) {
            const Made& made = all[later];
            const bool stays =
                !made.is_raise || made.was_upcoming || made.move.bidder == view().leader;
            if (stays) add(made.move);
        }
        return true;
    }

    std::int64_t reserve_;
    std::vector<Made> moves_;
};

LiveMove random_live_move(std::mt19937& random, std::int64_t ask) {
    const auto below = [&random](unsigned end) {
        return static_cast<std::int64_t>(random() % end);
    };
    const std::string bidder = std::array{"ann", "bob", "cy"}.at(random() % 3);
    const std::int64_t near = below(2) == 0 ? ask : std::max<std::int64_t>(ask - 7 + below(20), 1);
    const std::vector<LiveMove> moves{
        {LiveAct::bid, bidder, near},
        {.bidder = bidder, .amount = near, .is_maximum = true},
        {.bidder = bidder, .amount = near + below(60), .is_maximum = true},
        {LiveAct::floor, "", near},
        {LiveAct::overrule},
        {LiveAct::undo},
        {LiveAct::open},
        {LiveAct::ask, "", near, 1 + below(9)},
        {.act = LiveAct::call, .call = LiveCall::last_call},
        {.act = LiveAct::sell, .force = below(2) == 0},
        {LiveAct::pass},
        {LiveAct::park}};
    return moves[random() % (below(3) == 0 ? moves.size() : 7)];
}

bool is_taken_by(LiveSale& b, const LiveMove& move) {
    const Command bid{.action = PlaceBid{b.id, move.bidder, money(move.amount), move.is_maximum}};
    return b.code(move.act == LiveAct::bid ? bid : b.act(move)) == OutcomeCode::accepted;
}

// Ends the lot, whatever its stage is, and returns its proof.
std::string finished_proof(LiveSale& b) {
    CHECK(proof_of(b.at(b.id), "log").find("\"opens\"") == std::string::npos);
    b.apply(b.act({LiveAct::open}));
    b.apply(b.act({LiveAct::sell}));
    b.apply(b.act({LiveAct::pass}));
    const bool is_unnamed = refusal_to_close(b.at(b.id)).has_value();
    b.perform({LiveAct::finish, is_unnamed ? "dee" : ""});
    b.check_proofs();
    return proof_of(b.at(b.id), "log");
}

AuctionRules live_rules_with(std::int64_t reserve) {
    AuctionRules rules = proxy_rules();
    if (reserve != 0) rules.reserve = money(reserve);
    return rules;
}

// The proof with the first `from` replaced, and with all later hashes made to fit.
std::string rehashed_with(std::string proof, const std::string& from, const std::string& to) {
    const std::string honest = proof;
    const auto line_of = [](const std::string& text, int n) {
        const std::size_t begin = text.find("{\"n\":" + std::to_string(n) + ',');
        return begin == std::string::npos ? "" : text.substr(begin, text.find('\n', begin) - begin);
    };
    proof.replace(proof.find(from), from.size(), to);
    for (int n = 1; !line_of(honest, n).empty(); ++n) {
        const std::string hash = sha256_text(line_of(honest, n));
        proof.replace(proof.find(hash), hash.size(), sha256_text(line_of(proof, n)));
    }
    return proof;
}

TEST_CASE("live: random lots agree with the slow reference, and only honest proofs hold") {
    int forged = 0;
    for (unsigned seed = 1; seed <= 200; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        const std::int64_t reserve = seed % 2 == 0 ? 0 : 20 + seed % 70;
        LiveSale b(live_rules_with(reserve));
        CalledLot reference(reserve);
        for (int step = 0; step < 60; ++step) {
            CAPTURE(step);
            const LiveMove move = random_live_move(random, reference.view().ask);
            REQUIRE(is_taken_by(b, move) == reference.take(move));
            const CalledLot::View v = reference.view();
            REQUIRE(b.state().stage == v.stage);
            REQUIRE(b.shown() == v.leader + " " + std::to_string(v.price == 0 ? 10 : v.price) +
                                     ", ask " + std::to_string(v.ask));
            b.check_invariants();
            if (step % 20 == 0) b.book = AuctionBook::deserialize(b.book.serialize());
        }
        const std::string proof = finished_proof(b);
        for (const auto& [from, to] : {std::pair{R"("kind":"undo")", R"("kind":"finish")"},
                                       {R"("leader":"#room")", R"("leader":"ann")"},
                                       {R"("winner":")", R"("winner":"not )"}}) {
            if (proof.find(from) == std::string::npos) continue;
            const ProofReport report = check_proof(rehashed_with(proof, from, to));
            REQUIRE_FALSE(report.holds());
            CHECK(report.faults[0].what.find("the rules") != std::string::npos);
            ++forged;
        }
    }
    CHECK(forged > 300);
}

// A lot of six units with a consignor, whose bidders are suspended, deleted and merged.
struct TroubledLot : LiveSale {
    TroubledLot(unsigned seed, std::uint8_t version)
        : LiveSale(rules_for(seed), version), random(seed), reserve(60 + seed % 60) {
        apply(create_accounts(5, 100'000));
    }
    static AuctionRules rules_for(unsigned seed) {
        AuctionRules rules = live_rules_with(60 + seed % 60);
        rules.seller = "#5";
        rules.units = 6;
        return rules;
    }
    AccountNumber any_guest() { return 1 + random() % 4; }

    void make_move() {
        const std::int64_t ask = hammer_of(at(id)).ask(state()) / Money::units_per_whole;
        LiveMove move = random_live_move(random, ask);
        const bool can_name = move.act == LiveAct::floor || move.act == LiveAct::sell;
        if (move.act == LiveAct::bid || (can_name && random() % 3 == 0)) {
            move.bidder = name_of_account(any_guest());
        }
        if (move.act == LiveAct::floor && random() % 8 == 0) move.amount += 100;
        if (!is_taken_by(*this, move) || rules_version < Command::rules_with_strict_live_acts)
            return;
        const bool is_contested =
            move.act == LiveAct::open || move.act == LiveAct::floor || move.act == LiveAct::sell;
        if (is_contested) REQUIRE(can_buy(state().leader));
    }
    Command any_trouble() {
        const auto set_to = [this](AccountState wanted) -> Command {
            return {.action = SetAccount{.account = any_guest(), .state = wanted}};
        };
        switch (random() % 36) {
            case 0:
            case 1: return void_bid(id, name_of_account(any_guest()), random() % 2 == 0);
            case 2: return amend(id, {.reserve = money(reserve -= reserve / 4)});
            case 3: return act({LiveAct::pass_out, "eve"});
            case 4: return steer(sale_id, SaleStep::pause);
            case 5: return set_to(AccountState::suspended);
            case 6: return set_to(random() % 2 == 0 ? AccountState::deleted : AccountState::active);
            case 7: return {.action = MergeAccounts{any_guest(), any_guest() + 1}};
            case 8:
            case 9:
            case 10: return set_to(AccountState::active);
            case 11:
            case 12:
                if (rules_version < Command::rules_with_guests)
                    return steer(sale_id, SaleStep::resume);
                return act({LiveAct::name, name_of_account(any_guest())});
            default: return steer(sale_id, SaleStep::resume);
        }
    }
    AccountState state_of(const std::string& bidder) const {
        return book.accounts().find(account_named(bidder))->state;
    }
    bool can_buy(const std::string& bidder) const {
        return state_of(bidder) == AccountState::active &&
               !book.accounts().is_one_person(bidder, "#5");
    }

    std::mt19937 random;
    std::int64_t reserve;
};

TEST_CASE("live: with corrections and changing accounts, only a possible buyer wins") {
    int protected_maximums = 0;
    for (unsigned seed = 1; seed <= 300; ++seed) {
        CAPTURE(seed);
        const bool is_upgraded = seed % 4 == 0;
        TroubledLot b(seed, is_upgraded ? 21 : Command::current_rules_version);
        MaximumWatch watch;
        for (int step = 0; step < 50; ++step) {
            if (step == 25) b.rules_version = Command::current_rules_version;
            b.make_move();
            watch.look_at(b.at(b.id));
            b.apply(b.any_trouble());
            watch.look_at(b.at(b.id));
            b.check_invariants();
        }
        b.apply(steer(b.sale_id, SaleStep::resume));
        b.apply(b.act({LiveAct::open}));
        watch.look_at(b.at(b.id));
        finished_proof(b);
        b.check_invariants();
        if (is_upgraded) continue;
        protected_maximums += watch.check_proof_of(b.at(b.id));
        const AuctionResult result = current_result(b.at(b.id));
        CHECK(b.state_of(result.winner) != AccountState::deleted);
        CHECK_FALSE(b.book.accounts().is_one_person(result.winner, "#5"));
    }
    CHECK(protected_maximums > 100);
}

}  // namespace
}  // namespace gavel::auction
