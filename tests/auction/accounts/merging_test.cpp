#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "services/auction/book/merging/name_on_lot.h"
#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

// A sale with random bids, results, papers and merges among five accounts.
struct RandomMerges : SaleBook {
    explicit RandomMerges(std::uint64_t seed) : random(seed) {
        apply(create_accounts(5, 100'000));
        SaleDetails details = evening();
        details.fees = house_fees();
        id = sale(details);
        done(steer(id, SaleStep::open));
        for (int i = 0; i < 8; ++i) {
            AuctionRules rules = proxy_rules();
            if (i % 2 == 0) rules.seller = name_of_account(anybody());
            lots.push_back(done(lot_of(id, "", rules)));
        }
    }
    AccountNumber anybody() { return 1 + random() % 5; }

    Command any_command() {
        const AuctionId lot = lots[random() % lots.size()];
        const std::string name = name_of_account(anybody());
        const auto amount = static_cast<std::int64_t>(10 + random() % 200);
        const Side side = random() % 2 == 0 ? Side::buyer : Side::consignor;
        const Units owed = balance_of(sale_at(id), sale_at(id).ledger.party(PartyId::of(name)));
        switch (random() % 12) {
            case 0: return {.action = MergeAccounts{anybody(), anybody()}};
            case 1: return award(lot, name, amount, true);
            case 2: return amount % 2 == 0 ? void_result(lot) : void_bid(lot, name);
            case 3:
                return {.action =
                            AddInvoiceLine{id, name, LineKind::charge, money(amount), 0, "", side}};
            case 4:
                return {.action = RecordPayment{id, name, money(amount).units, PaymentMethod::cash,
                                                true, true}};
            case 5:
            case 6: return {.action = IssueInvoices{id, "", side}};
            case 7:
            case 8:
                return {
                    .action = RecordPayment{
                        id, name, owed == 0 ? -money(1).units : static_cast<std::int64_t>(owed)}};
            default: return amount < 20 ? steer(id, SaleStep::close) : maximum(lot, name, amount);
        }
    }

    void step() {
        now_us += 1;
        Command command = any_command();
        use_names_on_lot(command.action, book.find(auction_of(command.action)), book.accounts());
        REQUIRE(decode(encode(command)) == command);
        const bool is_accepted = code(command) == OutcomeCode::accepted;
        if (const auto* const payment = std::get_if<RecordPayment>(&command.action)) {
            if (is_accepted) paid[payment->party] += payment->units;
        }
        if (random() % 10 == 0) book = AuctionBook::deserialize(book.serialize());
        check_lots();
        check_parties();
    }

    void check_lots() const {
        const AccountTable& accounts = book.accounts();
        std::map<AccountNumber, std::int64_t> committed;
        for (const AuctionId lot : lots) {
            const Cost cost = cost_to_leader(at(lot));
            committed[accounts.holder_of(cost.account)] += cost.units;
            if (sold_units(at(lot)) == 0) continue;
            const PartyId buyer = sale_at(id).ledger.lots.at(lot).buyer;
            REQUIRE(accounts.holder_of(buyer.account) == accounts.holder_of(cost.account));
            REQUIRE(sale_at(id).ledger.party(buyer).bought.contains(lot));
        }
        for (AccountNumber number = 1; number <= 5; ++number) {
            REQUIRE(accounts.commitments(number).in(id) == committed[accounts.holder_of(number)]);
        }
        REQUIRE(static_cast<std::int64_t>(report_of(sale_at(id)).lines[0]) ==
                money(total(id)).units);
    }

    void check_parties() {
        const Sale& gala = sale_at(id);
        std::map<std::string, Units> missing;
        for (const auto& [name, units] : paid) missing[book.accounts().holder_named(name)] += units;
        std::size_t documents = 0;
        for (const auto& [party_id, party] : gala.ledger.parties) {
            missing[book.accounts().holder_named(party.bidder)] -=
                sum_of(party.payments) + sum_of(party.payouts);
            documents += party.documents.size();
            for (const Document& document : party.documents) {
                const bool is_unchanged =
                    issued.try_emplace(document.number, document).first->second == document;
                REQUIRE(is_unchanged);
            }
            if (!book.accounts().is_merged(party_id.account)) continue;
            const bool is_settled = balance_of(gala, party) == 0 &&
                                    proceeds_of(gala, party).total() == sum_of(party.payouts) &&
                                    not_issued(position_of(gala, party), party).lines.empty();
            REQUIRE(is_settled);
            if (!party.documents.empty()) ++(party.has_position(Side::buyer) ? stayed : moved);
        }
        REQUIRE(documents == book.billing().last_issued_number());
        for (const auto& entry : missing) REQUIRE(static_cast<std::int64_t>(entry.second) == 0);
    }

    std::mt19937_64 random;
    SaleId id = 0;
    std::vector<AuctionId> lots;
    std::map<std::string, Units> paid;
    std::map<std::uint64_t, Document> issued;
    int stayed = 0;
    int moved = 0;
};

TEST_CASE("merging: a person has one balance, and no payment, document or proof is lost") {
    int stayed = 0;
    int moved = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        CAPTURE(seed);
        RandomMerges merges(seed);
        for (int step = 0; step < 150; ++step) merges.step();
        merges.apply(steer(merges.id, SaleStep::close));
        merges.check_proofs();
        stayed += merges.stayed;
        moved += merges.moved;
    }
    CHECK(stayed > 0);
    CHECK(moved > 0);
}

TEST_CASE("merging: a ledger that was in the archive follows when it comes back") {
    SaleBook b;
    b.apply(create_accounts(2, 100));
    const SaleId id = b.sale();
    b.done(steer(id, SaleStep::open));
    b.done(award(b.done(lot_of(id)), "#2", 50));
    b.done(steer(id, SaleStep::close));
    b.rules_version = Command::rules_of_0_8 - 1;  // so that the paid bill is not issued
    b.done({.action = RecordPayment{id, "#2", money(50).units}});
    b.rules_version = format_version;
    b.now_us += 30 * 86'400 * second_us;
    const LeftAuction ledger = b.apply(set("any", "command")).left.back();
    REQUIRE(b.sale_at(id).has_archived_ledger());

    REQUIRE(b.code({.action = MergeAccounts{2, 1}}) == OutcomeCode::accounts_changed);
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.book.accounts().commitments(1).in(id) == money(50).units);
    b.done({.action = RecallLedger{id, ledger.left_at, 0, ledger.state}});
    CHECK(b.sale_at(id).ledger.party({1}).bought.size() == 1);
    CHECK(b.sale_at(id).ledger.party({1}).payments.size() == 1);
}

TEST_CASE("merging: snapshots keep paddles, and an account takes a limited number of others") {
    SaleBook b;
    const AccountNumber last = limits::max_merged_accounts + 2;
    b.apply(create_accounts(last, 100));
    b.apply({.action = SetAccount{.account = 1, .paddle = "02"}});
    for (AccountNumber number = 1; number < last - 1; ++number) {
        REQUIRE(b.code({.action = MergeAccounts{number, number + 1}}) ==
                OutcomeCode::accounts_changed);
    }
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.code({.action = MergeAccounts{last - 1, last}}) == OutcomeCode::merge_too_large);
    CHECK(b.book.accounts().holder_of(1) == last - 1);
    CHECK(b.book.accounts().with_paddle("2") == 1);
    CHECK(b.book.accounts().paddle_of(2).empty());
}

}  // namespace
}  // namespace gavel::auction
