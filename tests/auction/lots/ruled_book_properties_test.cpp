#include <doctest/doctest.h>

#include <random>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/house/live_book.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "services/auction/rules/buy_now.h"
#include "tests/auction/ruled_commands.h"
#include "tests/auction/rules/reference_auction.h"
#include "tests/auction/stepped_snapshots.h"

namespace gavel::auction {
namespace {

// Random commands on auctions with random rules. Their times mostly rise. `has_accounts`: the
// bidders are accounts, whose states and limits change.
class RandomHouse {
  public:
    explicit RandomHouse(std::uint64_t seed, bool has_accounts = false)
        : random_(seed), has_accounts_(has_accounts) {}

    Command next(const AuctionBook& book) {
        Command command = any(book);
        time_us_ += (below(20) - 2) * second_us;  // sometimes the clock goes back
        if (below(60) == 0) time_us_ += 1'800 * second_us;
        command.time_us = time_us_;
        return command;
    }

    std::int64_t below(std::int64_t bound) {
        return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound));
    }
    std::string bidder() {
        const std::int64_t number = below(5);
        if (has_accounts_ && number > 0) return name_of_account(static_cast<AccountNumber>(number));
        return std::string(1, static_cast<char>('a' + number));
    }

  private:
    // Also before there are accounts.
    Command change_of_accounts() {
        if (below(3) == 0) return create_accounts(1, 300);
        const auto account = static_cast<AccountNumber>(1 + below(4));
        const auto state = below(4) == 0 ? AccountState::suspended : AccountState::active;
        return {.action = SetAccount{account, below(4) == 0 ? Role::manager : Role::bidder, state,
                                     money(below(1'000)).units}};
    }

    Command any(const AuctionBook& book) {
        if (has_accounts_ && below(20) == 0) return change_of_accounts();
        Command command = any_on_auctions(book);
        if (has_accounts_ && below(2) == 0) command.caller = bidder();
        return command;
    }
    Command any_on_auctions(const AuctionBook& book) {
        const auto& auctions = book.auctions();
        if (auctions.empty() || below(25) == 0) return some_create();
        const AuctionId id =
            auctions[static_cast<std::size_t>(below(static_cast<std::int64_t>(auctions.size())))]
                ->id;
        switch (below(20)) {
            case 0: return expire(id);
            case 1: return below(8) == 0 ? close(id) : expire(id);
            case 2: return below(8) == 0 ? cancel(id) : expire(id);
            case 3: return below(4) == 0 ? buy_now(id, bidder()) : expire(id);
            case 4:
            case 5: return retract(id, bidder());
            case 8: return some_edit(id);
            case 6:
            case 7: {
                Command command =
                    bids(id, {{bidder(), 50 + below(60)}, {bidder(), 50 + below(60)}});
                std::get<PlaceBids>(command.action).offers[0].is_maximum = below(2) == 0;
                return command;
            }
            default:
                return below(2) == 0 ? bid(id, bidder(), 45 + below(70))
                                     : maximum(id, bidder(), 45 + below(70));
        }
    }

    LotDetails some_details() {
        LotDetails details;
        if (below(2) == 0) details.category = "Lamps";
        for (std::int64_t i = below(3); i > 0; --i) {
            const std::string name = std::to_string(below(9));
            details.images.push_back(
                {gavel::sha256_of({"large", name}), gavel::sha256_of({"small", name})});
        }
        return details;
    }

    // Some of them contradict the rules of the auction, or come after its first bid.
    Command some_edit(AuctionId id) {
        EditAuction edit{id};
        LotDetails details = some_details();
        if (below(2) == 0) edit.name = "Lamp " + std::to_string(below(9));
        if (below(3) == 0) edit.description = std::optional<std::string>();
        if (below(3) == 0) edit.category = std::move(details.category);
        if (below(3) == 0) edit.images = std::move(details.images);
        if (below(2) == 0) edit.starting_bid = money(40 + below(15));
        if (below(2) == 0) edit.closes_at_us = time_us_ + below(1'200) * second_us + below(9);
        if (below(9) == 0) edit.closes_at_us = 0;
        return {.action = std::move(edit)};
    }

    Command some_create() {
        Command command = some_plain_or_ruled_create();
        auto& create = std::get<CreateAuction>(command.action);
        if (below(2) == 0) create.details = some_details();
        if (below(4) > 0 || create.duration_seconds == 0) return command;
        create.closes_at_us = time_us_ + create.duration_seconds * second_us + below(9);
        create.duration_seconds = 0;
        return command;
    }
    Command some_plain_or_ruled_create() {
        if (below(6) == 0) return create("Lamp", 50, below(2) * 600);
        AuctionRules rules;
        if (below(3) == 0) rules.seller = bidder();
        if (below(3) == 0) rules.currency = find_currency("EUR");
        if (below(3) == 0) rules.opens_at_us = time_us_ + (below(60) - 10) * second_us;
        rules.format = static_cast<Format>(below(8) < 5 ? 0 : 1 + below(3));
        if (rules.format == Format::dutch) rules.dutch = DutchFall{money(20), money(3), 10};
        if (rules.format != Format::dutch && below(2) == 0) rules.reserve = money(51 + below(40));
        if (rules.format == Format::english) {
            rules.increments =
                below(2) == 0 ? Increments::ebay() : Increments::fixed(money(1 + below(5)));
            rules.bids_on_steps = rules.increments == Increments::fixed(money(2));
            rules.proxy = below(4) > 0;
            rules.retractions = below(2) == 0;
            if (below(3) == 0) rules.buy_now_price = money(95 + below(30));
            if (below(2) == 0 && rules.buy_now_price) rules.buy_now_policy = BuyNowPolicy::always;
            if (below(2) == 0) rules.soft_close = SoftClose{120, 60 + below(120), 3, 0};
        }
        if (rules == AuctionRules()) rules.seller = std::string(1, 'z');
        return with_seed(create(rules, 50, 300 + below(3) * 300));
    }

    std::mt19937_64 random_;
    const bool has_accounts_;
    std::int64_t time_us_ = start_us;
};

bool is_refused(OutcomeCode code) {
    return code != OutcomeCode::accepted;
}

// The invariants of a step.
void check_step(const Auction& before, const Auction& after) {
    // The list of bids only grows.
    REQUIRE(after.bids.size() >= before.bids.size());
    REQUIRE(std::equal(before.bids.begin(), before.bids.end(), after.bids.begin()));
    // An auction that is over does not change.
    if (is_over(before.status)) REQUIRE(after == before);
    if (after.rule_state == nullptr) return;
    const auto& rule_state = *after.rule_state;
    const bool rises = rule_state.rules.format == Format::english;
    for (std::size_t n = before.bids.size(); n < after.bids.size() && rises; ++n) {
        const bool retracted = !after.bids[n].retracted_by.empty();
        const Money price = n == 0 ? after.starting_bid : after.bids[n - 1].amount;
        // Only a retraction lowers the price.
        if (!retracted) REQUIRE(after.bids[n].amount >= price);
        if (!retracted) REQUIRE(after.bids[n].bidder != rule_state.rules.seller);
    }
    if (rises && !after.highest_bidder().empty()) {
        REQUIRE(after.current_bid() <= rule_state.maximum);
        if (rule_state.rules.buy_now_price &&
            rule_state.rules.buy_now_policy == BuyNowPolicy::always) {
            REQUIRE(after.current_bid() <= *rule_state.rules.buy_now_price);
        }
    }
    if (after.edits != before.edits) {
        REQUIRE(after.bids.empty());
        return;
    }
    // Apart from edits, only an extension changes the end, and it never becomes earlier.
    REQUIRE(after.closing_time_us >= before.closing_time_us);
    REQUIRE(rule_state.extensions.size() <= 3);
    // Sealed bids are secret.
    if (rule_state.rules.is_sealed() && !is_over(after.status)) {
        REQUIRE(after.bids.empty());
    }
}

TEST_CASE("random commands keep the invariants of auctions with rules") {
    std::size_t sold = 0;
    std::size_t unsold = 0;
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed);
        LiveBook live;
        for (int step = 0; step < 1'500; ++step) {
            const Command command = random.next(live.book());
            std::vector<Auction> before;
            for (const auto& auction : live.book().auctions()) before.push_back(*auction);
            const auto result = live.apply(command);
            for (std::size_t i = 0; i < before.size(); ++i) {
                const Auction& after = *live.book().auctions()[i];
                check_step(before[i], after);
                const bool concerned = after.id == result.auction_id;
                if (concerned && is_refused(result.code) && result.code != OutcomeCode::bulk) {
                    REQUIRE(after.closing_time_us == before[i].closing_time_us);
                }
            }
        }
        check_every_proof(live.book());
        for (const auto& auction : live.book().auctions()) {
            if (auction->rule_state == nullptr) continue;
            const auto kind = result_of(*auction).kind;
            if (kind == AuctionResult::Kind::sold) ++sold;
            if (kind == AuctionResult::Kind::unsold) ++unsold;
        }
    }
    CHECK(sold > 50);
    CHECK(unsold > 50);
}

TEST_CASE("a restored book with rules continues like the original, with the same public state") {
    for (std::uint64_t seed = 21; seed <= 24; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed, seed % 2 == 0);
        LiveBook live;
        for (int step = 0; step < 1'200; ++step) {
            live.apply(random.next(live.book()));
            if (step % 100 != 99) continue;
            const std::string bytes = live.book().serialize();
            LiveBook read(AuctionBook::deserialize(bytes));
            REQUIRE(read.book().serialize() == bytes);
            REQUIRE(read.book().next_due_us() == live.book().next_due_us());
            for (const auto& auction : live.book().auctions()) {
                for (std::uint32_t count = 0; count <= auction->bids.size(); ++count) {
                    const auto original =
                        live.document(Outcome{.auction_id = auction->id, .bid_count = count});
                    const auto restored =
                        read.document(Outcome{.auction_id = auction->id, .bid_count = count});
                    std::string text;
                    std::string restored_text;
                    original->append_json(text, {count, auction->status});
                    restored->append_json(restored_text, {count, auction->status});
                    REQUIRE(text == restored_text);
                }
            }
            live = std::move(read);
        }
        check_every_proof(live.book());
    }
}

TEST_CASE("the sums that accounts have committed are those that a snapshot's reader computes") {
    std::size_t compared = 0;
    for (std::uint64_t seed = 61; seed <= 70; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed, true);
        AuctionBook book;
        for (int step = 0; step < 600; ++step) {
            book.apply(random.next(book), book.last_index() + 1);
            if (step % 20 != 19) continue;
            const AuctionBook read = AuctionBook::deserialize(book.serialize());
            for (AccountNumber number = 1; number < 5; ++number) {
                const std::int64_t committed = book.accounts().committed_units(number);
                REQUIRE(read.accounts().committed_units(number) == committed);
                REQUIRE(read.accounts().open_auctions(number) ==
                        book.accounts().open_auctions(number));
                if (committed > 0) ++compared;
            }
        }
        check_every_proof(book);
    }
    CHECK(compared > 500);
}

TEST_CASE("the proof of an auction holds after random commands") {
    std::size_t over = 0;
    for (std::uint64_t seed = 41; seed <= 60; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed, seed % 2 == 0);
        AuctionBook book;
        for (int step = 0; step < 600; ++step) {
            book.apply(random.next(book), book.last_index() + 1);
        }
        const std::string heads = heads_of(book, "log").rest();
        for (const auto& auction : book.auctions()) {
            if (hides_its_bids(*auction)) continue;
            const std::string proof = proof_of(*auction, "log");
            const ProofReport report = check_proof(proof, heads);
            CAPTURE(proof);
            REQUIRE_MESSAGE(report.holds(), report.faults[0].what);
            check_true_amounts(*auction, proof);
            if (is_over(auction->status)) ++over;
        }
    }
    CHECK(over > 200);
}

// The receipts that bidders have fetched at any moment of a history.
struct KeptReceipts {
    struct Kept {
        AuctionId id = 0;
        std::string file;
        std::uint64_t last_index = 0;  // of the newest act that it covers
    };

    void fetch(const AuctionBook& book, const Auction& lot, const std::string& bidder) {
        const auto& generations = book.generations();
        const std::string statement =
            statement_for(lot, bidder, generations.empty() ? "" : generations.rbegin()->second);
        if (statement.empty()) return;
        const SigningKey& key = book.receipt_keys().back().signer();
        Kept kept{lot.id, with_openings(signed_receipt(statement, key), openings_of(lot)[bidder])};
        for (JournalPlace place; place.n < lot.journal.acts;) {
            const JournalAct act = read_act(lot, place);
            const bool is_covered =
                is_over(lot.status) || (act.action && names_bidder(*act.action, bidder));
            if (is_covered) kept.last_index = act.index;
        }
        all.push_back(std::move(kept));
    }

    std::vector<Kept> all;
};

TEST_CASE("every signed receipt of a random history holds, unless a restore has lost its bid") {
    int held = 0;
    int lost = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed, seed % 2 == 0);
        AuctionBook book;
        KeptReceipts receipts;
        const auto run = [&](int steps) {
            for (int step = 0; step < steps; ++step) {
                Command command = random.next(book);
                if (step % 50 == 0) {
                    command.action = AddReceiptKey{true};
                    command.key_secret = bytes_of(sha256_of({std::to_string(command.time_us)}));
                }
                const Applied applied = book.apply(command, book.last_index() + 1);
                if (!applied.receipt) continue;
                for (int i = 0; i < 3; ++i) {
                    receipts.fetch(book, *book.find(applied.outcome.auction_id), random.bidder());
                }
            }
        };
        run(150);
        const std::string backup = book.serialize();
        const std::uint64_t backup_index = book.last_index();
        run(30);
        const std::size_t before_restore = receipts.all.size();
        book = AuctionBook::deserialize(backup);
        book.apply({.action = BeginGeneration{std::string(limits::generation_digits, 'a')}},
                   backup_index + 1);
        run(150);
        CHECK(book.receipt_keys().size() == 6);
        for (const auto& lot : book.auctions()) {
            Command end = close(lot->id);
            end.time_us = book.time_us() + 3'600 * second_us;
            book.apply(end, book.last_index() + 1);
        }
        for (std::size_t i = 0; i < receipts.all.size(); ++i) {
            const KeptReceipts::Kept& kept = receipts.all[i];
            const Auction* const lot = book.find(kept.id);
            if (lot == nullptr) continue;  // it was created after the backup
            const ProofReport report =
                check_proof(proof_of(*lot, "log"), std::nullopt, {kept.file});
            const std::string fault = report.holds() ? "" : report.faults[0].what;
            CAPTURE(fault);
            const bool is_lost = i < before_restore && kept.last_index > backup_index;
            REQUIRE(report.holds() == !is_lost);
            if (is_lost) CHECK(fault.find("in an earlier generation") != std::string::npos);
            ++(is_lost ? lost : held);
        }
    }
    CHECK(held > 200);
    CHECK(lost > 5);
}

TEST_CASE(
    "a snapshot in steps has the book of its beginning, whatever changes or leaves meanwhile") {
    for (std::uint64_t seed = 81; seed <= 84; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed, seed % 2 == 0);
        LiveBook live;
        SteppedSnapshots snapshots;
        live.apply(set(SettingsTable::archive_setting, "1"));
        for (std::int64_t step = 0; step < 1'500; ++step) {
            Command command = random.next(live.book());
            if (step % 500 == 499) command = {.action = RequireAccounts{}};
            command.time_us += step / 300 * 86'400 * second_us;
            live.apply(command);
            snapshots.step(live);
        }
        check_every_proof(live.book());
        CHECK(live.book().some_have_left());
        CHECK(snapshots.completed() > 20);
    }
}

TEST_CASE("a page of the book has the same bids when they are packed, also by a corrected clock") {
    std::size_t compared = 0;
    for (std::uint64_t seed = 71; seed <= 78; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed);
        LiveBook live;
        for (int step = 0; step < 1'000; ++step) {
            if (step == 500 && seed % 2 == 0)
                live.apply({.action = SetClockOffset{7 * second_us, 0}});
            live.apply(random.next(live.book()));
        }
        check_every_proof(live.book());
        const BookPage all = parse_book_page(live.page("L", 0, LiveBook::PageBids::all));
        const BookPage packed = parse_book_page(live.page("L", 0, LiveBook::PageBids::packed));
        REQUIRE(packed.auctions.size() == all.auctions.size());
        for (std::size_t i = 0; i < all.auctions.size(); ++i) {
            BidList expected;
            for (const Event& one : all.auctions[i].events) {
                if (one.type != Event::Type::bid) continue;
                expected.push_back(
                    {one.bidder, one.amount, one.time_us, one.automatic, one.retracted_by});
            }
            if (expected.size() < 2) continue;  // its event has it
            CHECK(packed.auctions[i].bids == expected);
            compared += expected.size();
        }
    }
    CHECK(compared > 100);
}

TEST_CASE("a damaged snapshot with rules is refused, or is another valid book") {
    RandomHouse random(31);
    LiveBook live;
    for (int step = 0; step < 300; ++step) live.apply(random.next(live.book()));
    const std::string bytes = live.book().serialize();
    for (std::size_t size = 0; size < bytes.size(); size += 7) {
        CHECK_THROWS_AS(AuctionBook::deserialize(std::string_view(bytes).substr(0, size)),
                        MalformedBytes);
    }
    std::size_t read = 0;
    for (int i = 0; i < 5'000; ++i) {
        std::string altered = bytes;
        const auto at =
            static_cast<std::size_t>(random.below(static_cast<std::int64_t>(altered.size())));
        altered[at] = static_cast<char>(random.below(256));
        try {
            LiveBook book(AuctionBook::deserialize(altered));
            for (int step = 0; step < 5; ++step) book.apply(random.next(book.book()));
            ++read;
        } catch (const MalformedBytes&) {
        }
    }
    CHECK(read > 100);  // an amount or a letter of a name, for example
}

// English auctions with maximums, reserve and retractions, one book each, against the reference.
TEST_CASE("the winner and the price in the book are those of the reference") {
    std::size_t sold = 0;
    for (std::uint64_t seed = 101; seed <= 500; ++seed) {
        CAPTURE(seed);
        RandomHouse random(seed);
        AuctionRules rules = proxy_rules();
        const std::int64_t step = 1 + random.below(6);
        rules.increments = Increments::fixed(money(step));
        rules.retractions = random.below(2) == 0;
        if (random.below(2) == 0) rules.reserve = money(51 + random.below(60));
        TimedBook b;
        // More than twelve hours, so a retraction removes all bids of the bidder.
        const AuctionId id = b.apply(with_seed(create(rules, 50, 100 * 3'600))).outcome.auction_id;
        ReferenceAuction reference;
        reference.starting_bid = money(50).units;
        reference.reserve = rules.reserve ? rules.reserve->units : 0;
        reference.first_bid_may_be_starting_bid = true;
        reference.step = [&](std::int64_t) { return money(step).units; };
        for (int i = 0; i < 40; ++i) {
            const std::string bidder = random.bidder();
            const std::int64_t amount = 45 + random.below(80);
            const bool is_maximum = random.below(3) > 0;
            if (rules.retractions && random.below(12) == 0) {
                const auto code = b.apply(retract(id, bidder)).outcome.code;
                const auto gone = std::erase_if(
                    reference.taken, [&](const auto& taken) { return taken.bidder == bidder; });
                REQUIRE((code == OutcomeCode::accepted) == (gone > 0));
                continue;
            }
            const ReferenceAuction::Bid offer{bidder, money(amount).units, is_maximum, 0};
            const bool takes = reference.would_take(offer);
            const auto code =
                b.apply(is_maximum ? maximum(id, bidder, amount) : bid(id, bidder, amount))
                    .outcome.code;
            REQUIRE((code == OutcomeCode::accepted) == takes);
            if (takes) reference.taken.push_back(offer);
            const auto state = reference.state();
            REQUIRE(b.at(id).highest_bidder() == state.leader);
            REQUIRE(b.at(id).current_bid().units == state.price);
        }
        b.apply(close(id));
        check_every_proof(b.book);
        const auto state = reference.state();
        const bool met = !state.leader.empty() && state.price >= reference.reserve;
        const auto result = result_of(b.at(id));
        REQUIRE((result.kind == AuctionResult::Kind::sold) == met);
        if (!met) continue;
        REQUIRE(result.winner == state.leader);
        REQUIRE(result.price.units == state.price);
        ++sold;
    }
    CHECK(sold > 50);
}

}  // namespace
}  // namespace gavel::auction
