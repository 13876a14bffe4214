#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "services/auction/book/sums/positions.h"
#include "services/auction/house/live_book.h"
#include "tests/auction/rules/reference_auction.h"
#include "tests/auction/sale_commands.h"
#include "tests/auction/stepped_snapshots.h"

namespace gavel::auction {
namespace {

// Random commands on two sales. The reference has each lot's standing offers, and the house's
// results.
class RandomSales {
  public:
    explicit RandomSales(std::uint64_t seed) : random_(seed) {
        apply(create_accounts(3, 100'000));
        for (int i = 0; i < 2; ++i) {
            SaleDetails details = evening();
            details.is_rehearsal = i == 0;
            details.fees = house_fees();
            details.fees.hammer_tax = 7'125;
            if (below(3) == 0) details.closes_at_us = 0;
            sales_.push_back(apply({.action = CreateSale{details}}).sale_id);
            add_lot(sales_.back());
        }
    }

    void step() {
        now_us_ += below(below(12) == 0 ? 1'500 : 40) * second_us;
        for (auto due = book().due_auctions(now_us_, 1); !due.empty();
             due = book().due_auctions(now_us_, 1)) {
            REQUIRE(apply(expire(due.front())).code == OutcomeCode::accepted);
        }
        const SaleId sale = sales_[below(2)];
        Lot& lot = lots_[below(std::ssize(lots_))];
        const std::string bidder = name_of_account(1 + below(3));
        const std::int64_t choice = below(100);
        if (choice < 45) {
            offer(lot, bidder);
        } else if (choice == 45) {
            enter_sheet(lot, bidder);
        } else if (choice < 70) {
            correct(lot, bidder);
        } else if (choice < 75) {
            add_lot(sale);
        } else if (choice < 79) {
            apply({.action = EditSale{.sale_id = sale, .closes_at_us = some_end_us()}});
        } else if (choice < 81) {
            apply({.action = ExtendAuctions{1 + below(100)}});
        } else if (choice < 83) {
            ++now_us_;  // a new offset also dates the earlier entries of its microsecond
            apply({.action = SetClockOffset{
                       book().public_clock().offset_us() + (below(200) - 100) * second_us,
                       now_us_ + 1}});
        } else {
            const auto step = static_cast<SaleStep>(below(choice == 99 ? 5 : 3));
            apply(steer(sale, step));
        }
        if (below(10) == 0) give_second_chance(lot);
        if (below(2) == 0) bill(sale, lot.id, bidder);
        compare();
    }

    void finish() {
        for (const SaleId sale : sales_) apply(steer(sale, SaleStep::close));
        compare();
        for (Lot& lot : lots_) give_second_chance(lot);
        compare();
        apply(steer(sales_.front(), SaleStep::discard));
        compare();
        for (const Lot& lot : lots_) check_holds(proof_of(*book().find(lot.id), "log"));
        check_snapshot(book());
    }

    std::map<CorrectionKind, int> corrections;

  private:
    struct Lot {
        AuctionId id = 0;
        SaleId sale = 0;
        ReferenceAuction reference = {};
        std::optional<ReferenceAuction::State> given = {};  // by the house
    };

    const AuctionBook& book() const { return live_.book(); }
    std::int64_t below(std::int64_t end) { return static_cast<std::int64_t>(random_() % end); }
    std::int64_t some_end_us() {
        return now_us_ + book().public_clock().offset_us() + (1 + below(2'000)) * second_us;
    }

    Outcome apply(Command command) {
        command.time_us = now_us_;
        REQUIRE(decode(encode(command)) == command);
        Outcome outcome = live_.apply(command);
        snapshots_.step(live_);
        for (const auto& [id, sale] : book().sales().all()) check_sums(sale);
        return outcome;
    }

    // buyers' totals = consignors' totals + the house's income + tax + free lines
    void check_sums(const Sale& sale) const {
        const SaleReport report = report_of(sale);
        Units rest = report.total - report.consignors.total() - report.income;
        for (const auto& [percent, sum] : report.taxes) rest -= sum.tax;
        for (auto kind = static_cast<std::size_t>(LineKind::donation); kind < line_kinds.size();
             ++kind) {
            rest -= report.lines.at(kind);
        }
        REQUIRE(static_cast<std::int64_t>(rest) == 0);
        REQUIRE(static_cast<std::int64_t>(report.lines[0]) == book().sales().total_units(sale));
        for (const auto& entry : sale.ledger.parties) {
            REQUIRE(static_cast<std::int64_t>(position_of(sale, entry.second).total()) >= 0);
        }
    }

    void bill(SaleId id, AuctionId lot, const std::string& buyer) {
        const std::int64_t choice = below(6);
        const std::int64_t units = (1 + below(5'000)) * Money::units_per_whole / 100;
        if (choice == 0) {
            apply({.action = AddInvoiceLine{id, buyer, static_cast<LineKind>(2 + below(4)),
                                            Money{units}, 19'000}});
        } else if (choice == 1) {
            apply({.action = RecordPayment{id, buyer, below(4) == 0 ? -units : units}});
        } else if (choice == 2) {
            apply({.action = SetPartyTerms{id, buyer, below(2) == 0}});
        } else if (choice == 3) {
            apply({.action = MarkSettlement{{lot}, below(3) != 0, {}, buyer}});
        } else if (apply({.action = IssueInvoices{id, buyer, Side::buyer, choice == 5}}).code ==
                   OutcomeCode::accepted) {
            const Sale& sale = *book().sales().find(id);
            const Party& party = sale.ledger.party(PartyId::of(buyer));
            Units rest = position_of(sale, party).total();
            for (const Document& document : party.documents) rest -= document.charges.total();
            REQUIRE(static_cast<std::int64_t>(rest) == 0);
        }
    }

    void add_lot(SaleId sale) {
        AuctionRules rules = proxy_rules();
        if (below(2) == 0) rules.seller = "cy";
        rules.retractions = below(2) == 0;
        if (below(2) == 0) rules.reserve = money(50 + below(100));
        if (below(2) == 0) rules.soft_close = SoftClose{600, 300, 100};
        rules.new_leaders_extend = rules.soft_close.has_value();
        const Outcome outcome = apply(lot_of(sale, std::to_string(below(20)), rules));
        if (outcome.code != OutcomeCode::accepted) return;
        lots_.push_back({outcome.auction_id, sale});
        ReferenceAuction& reference = lots_.back().reference;
        reference.starting_bid = money(10).units;
        reference.reserve = rules.reserve.value_or(Money()).units;
        reference.first_bid_may_be_starting_bid = true;
        reference.step = [](std::int64_t) { return money(5).units; };
    }

    void offer(Lot& lot, const std::string& bidder) {
        const std::int64_t amount =
            lot.reference.state().price / Money::units_per_whole + below(40);
        const bool is_maximum = below(2) == 0;
        const ReferenceAuction::Bid offered{bidder, money(amount).units, is_maximum};
        const OutcomeCode code =
            apply(is_maximum ? maximum(lot.id, bidder, amount) : bid(lot.id, bidder, amount)).code;
        if (code == OutcomeCode::not_open || code == OutcomeCode::sale_paused) return;
        REQUIRE((code == OutcomeCode::accepted) == lot.reference.would_take(offered));
        if (code == OutcomeCode::accepted) lot.reference.taken.push_back(offered);
    }

    void give_second_chance(Lot& lot) {
        const auto next = next_lot_offer(*book().find(lot.id));
        if (!next) return;
        apply({.action = OfferLot{lot.id, next->bidder}});
        const Outcome answered = apply({.action = AnswerLotOffer{lot.id, next->bidder, true}});
        if (answered.code == OutcomeCode::accepted) lot.given = {next->bidder, next->price.units};
    }

    void enter_sheet(Lot& lot, const std::string& bidder) {
        const std::int64_t amount =
            lot.reference.state().price / Money::units_per_whole + 5 + below(20);
        const bool has_rival =
            !is_over(book().find(lot.id)->status) && !lot.reference.taken.empty();
        if (apply(sheet(lot.id, bidder, amount, true)).code != OutcomeCode::accepted) return;
        lot.given = {bidder, money(amount).units};
        if (!has_rival) return;
        lot.reference.taken.push_back({bidder, money(amount).units, false});
        lot.given = lot.reference.state();
    }

    void correct(Lot& lot, const std::string& bidder) {
        const std::int64_t choice = below(20);
        const std::int64_t price = 1 + below(200);
        const bool all = below(3) == 0;
        const auto is_made = [this](const Command& command) {
            const bool is_accepted = apply(command).code == OutcomeCode::accepted;
            corrections[std::get<CorrectAuction>(command.action).kind] += is_accepted ? 1 : 0;
            return is_accepted;
        };
        auto& taken = lot.reference.taken;
        if (choice < 10 && is_made(void_bid(lot.id, bidder, all))) {
            bool goes_on = true;
            for (auto i = std::ssize(taken) - 1; i >= 0 && goes_on; --i) {
                if (taken[i].bidder != bidder) continue;
                taken.erase(taken.begin() + i);
                goes_on = all;
            }
            REQUIRE(goes_on == all);
        } else if (choice == 10 && is_made(award(lot.id, bidder, price, true))) {
            lot.given = {bidder, money(price).units};
        } else if (choice > 10 && choice < 14 && is_made(void_result(lot.id))) {
            lot.given = {"", 0};
        } else if (choice >= 14 && choice < 16 &&
                   is_made(amend(lot.id, {.reserve = money(price)}))) {
            lot.reference.reserve = money(price).units;
        } else if (choice >= 16) {
            is_made(amend(lot.id, all ? EditAuction{.name = bidder}
                                      : EditAuction{.closes_at_us = some_end_us()}));
        }
    }

    void compare() const {
        std::map<SaleId, std::int64_t> totals;
        std::map<std::pair<SaleId, std::string>, std::int64_t> committed;
        for (const Lot& lot : lots_) {
            const Auction& auction = *book().find(lot.id);
            ReferenceAuction::State state = lot.reference.state();
            REQUIRE(auction.highest_bidder() == state.leader);
            REQUIRE(auction.current_bid().units == state.price);
            if (is_over(auction.status)) {
                if (state.leader.empty() || state.price < lot.reference.reserve) state = {};
                state =
                    auction.is_discarded() ? ReferenceAuction::State() : lot.given.value_or(state);
                REQUIRE(current_result(auction).winner == state.leader);
                totals[lot.sale] += state.price;
            }
            committed[{lot.sale, state.leader}] +=
                is_over(auction.status) ? state.price : state.maximum;
            compare_documents(auction);
        }
        for (const SaleId id : sales_) {
            const Sale* const sale = book().sales().find(id);
            REQUIRE((sale == nullptr ? 0 : book().sales().total_units(*sale)) == totals[id]);
            for (AccountNumber number = 1; number <= 3; ++number) {
                REQUIRE(book().accounts().commitments(number).in(id) ==
                        committed[{id, name_of_account(number)}]);
            }
        }
    }

    // Readers who have followed the events see what a new reader sees.
    void compare_documents(const Auction& auction) const {
        std::string followed;
        std::string rendered;
        const auto document = live_.document(auction.id);
        document->append_json(followed, document->current(), true);
        const AuctionDocument again = render(auction, book().public_clock());
        again.append_json(rendered, again.current(), true);
        REQUIRE(followed == rendered);
    }

    std::mt19937_64 random_;
    LiveBook live_;
    SteppedSnapshots snapshots_;
    std::int64_t now_us_ = start_us;
    std::vector<SaleId> sales_;
    std::deque<Lot> lots_;  // a step keeps its lot while it adds another
};

}  // namespace

TEST_CASE("sales: random sales with corrections agree with the reference, and their proofs hold") {
    std::map<CorrectionKind, int> corrections;
    for (std::uint64_t seed = 1; seed <= 200 / limits::table_divisor; ++seed) {
        CAPTURE(seed);
        RandomSales sales(seed);
        for (int step = 0; step < 120; ++step) sales.step();
        sales.finish();
        for (const auto& [kind, count] : sales.corrections) corrections[kind] += count;
    }
    REQUIRE(corrections.size() == correction_kinds.size());
    for (const auto& [kind, count] : corrections) CHECK(count > 0);
}

}  // namespace gavel::auction
