#include "services/auction/house/archive.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/auction/attachments/image_library.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/auction/ruled_commands.h"
#include "tests/auction/sale_commands.h"
#include "tests/auction/service.h"
#include "tests/support/temporary_directory.h"

// Auctions that are over leave the book after some days, and clients notice nothing.
namespace gavel::auction {
namespace {

constexpr std::int64_t day_us = 86'400 * second_us;

// Time passes until the next command, which leaves the book unchanged otherwise. Returns what
// follows, without the heads of past days.
Applied wait(TimedBook& b, std::int64_t us) {
    b.now_us += us;
    Applied applied = b.apply(expire(1));
    std::erase_if(applied.left, [](const LeftAuction& left) { return left.is_heads(); });
    return applied;
}

// An auction that ann has won at 80.
AuctionId won_auction(TimedBook& b, const std::string& winner = "ann") {
    const AuctionId id = b.apply(with_seed(create(proxy_rules(), 50))).outcome.auction_id;
    b.apply(bid(id, "bob", 70));
    REQUIRE(code_of(b.apply(bid(id, winner, 80))) == OutcomeCode::accepted);
    b.apply(close(id));
    return id;
}

TEST_CASE("an auction leaves the book a week after its last change, with its whole state") {
    TimedBook b;
    const AuctionId id = won_auction(b);
    b.now_us += day_us;
    b.apply({.action = MarkSettlement{{id}, true, {}}});
    const Auction before = b.at(id);
    CHECK(wait(b, 7 * day_us).left.empty());
    const Applied applied = wait(b, 2 * limits::archive_delay_us);
    REQUIRE(applied.left.size() == 1);
    CHECK(applied.left[0].id == id);
    CHECK(read_auction(applied.left[0].state) == before);
    CHECK(b.book.find(id) == nullptr);
    CHECK(b.book.may_have_left(id));
    check_snapshot(b.book);
}

TEST_CASE("while ended auctions have too many bids, they leave the book after a day") {
    TimedBook b;
    constexpr std::int64_t bids_of_each = 1'000;
    std::vector<std::pair<std::string, std::int64_t>> offers;
    for (std::int64_t i = 0; i < bids_of_each; ++i) offers.emplace_back("ann", 51 + i);
    const auto end_one = [&] {
        const AuctionId id = b.make("Lamp", 50);
        b.apply(bids(id, offers));
        b.apply(close(id));
        return id;
    };
    const AuctionId first = end_one();
    for (std::int64_t i = 1; i < limits::ended_bids_in_book / bids_of_each; ++i) end_one();
    CHECK(wait(b, 2 * day_us).left.empty());
    const AuctionId last = end_one();
    CHECK(b.book.find(first) == nullptr);
    CHECK(b.book.find(last) != nullptr);
    CHECK(wait(b, 2 * day_us).left.empty());  // they are few enough again
}

TEST_CASE("open auctions stay, and so do those with an open lot offer") {
    TimedBook b;
    const AuctionId open = b.make("Lamp", 50);
    const AuctionId offered = won_auction(b);
    b.apply({.action = OfferLot{offered, "bob", 20 * 86'400}});
    CHECK(wait(b, 26 * day_us).left.empty());
    const Applied applied = wait(b, 2 * day_us);
    REQUIRE(applied.left.size() == 1);
    CHECK(applied.left[0].id == offered);
    CHECK(b.book.find(open) != nullptr);
}

TEST_CASE("a replica that starts from a snapshot lets the same auctions leave at the same entry") {
    TimedBook b;
    for (int i = 0; i < 200; ++i) {
        won_auction(b);
        b.now_us += day_us / 20;
    }
    for (int i = 0; i < 30; ++i) {
        TimedBook other{AuctionBook::deserialize(b.book.serialize()), b.now_us};
        const auto here = wait(b, day_us / 3).left;
        const auto there = wait(other, day_us / 3).left;
        REQUIRE(here.size() == there.size());
        for (std::size_t n = 0; n < here.size(); ++n) CHECK(here[n].state == there[n].state);
        CHECK(b.book.serialize() == other.book.serialize());
    }
    CHECK(b.book.auctions().empty());
    CHECK(b.book.created_count() == 200);
}

TEST_CASE("the house chooses how long auctions stay") {
    TimedBook b;
    b.apply(set(SettingsTable::archive_setting, "30"));
    won_auction(b);
    CHECK(wait(b, 30 * day_us).left.empty());
    check_snapshot(b.book);
    b.apply(set(SettingsTable::archive_setting, "1"));
    CHECK(b.book.auctions().empty());
    for (const char* invalid : {"0", "x", "-1", "99999999999999999999"}) {
        b.apply(set(SettingsTable::archive_setting, invalid));
        CHECK(b.book.settings().archive_after_us() == 7 * day_us);
    }
}

TEST_CASE("the price of a win counts for the winner's limit after its auction has left") {
    TimedBook b;
    b.apply(create_accounts(1, 100));
    won_auction(b, "#1");
    REQUIRE(wait(b, 8 * day_us).left.size() == 1);
    CHECK(b.book.accounts().committed_units(1) == money(80).units);
    check_snapshot(b.book);
    const AuctionBook restored = AuctionBook::deserialize(b.book.serialize());
    CHECK(restored.accounts().committed_units(1) == money(80).units);
    const AuctionId next = b.make("Vase", 10);
    CHECK(code_of(b.apply(bid(next, "#1", 21))) == OutcomeCode::over_limit);
}

TEST_CASE("an auction comes back as it was, can be settled, and leaves again") {
    TimedBook b;
    b.apply(create_accounts(2, 1'000));
    const AuctionId first = won_auction(b, "#1");
    const AuctionId second = won_auction(b, "#2");
    const auto left = wait(b, 8 * day_us).left;
    REQUIRE(left.size() == 2);
    const AuctionId open = b.make("Vase", 10);
    CHECK(code_of(b.apply({.action = RecallAuction{left[1].state}})) == OutcomeCode::accepted);
    CHECK(code_of(b.apply({.action = RecallAuction{left[0].state}})) == OutcomeCode::accepted);
    CHECK(code_of(b.apply({.action = RecallAuction{left[0].state}})) == OutcomeCode::ignored);
    CHECK(b.book.auctions().front()->id == first);  // in order of creation
    CHECK(b.book.auctions().back()->id == open);
    CHECK(b.book.accounts().committed_units(1) == money(80).units);
    CHECK(code_of(b.apply({.action = MarkSettlement{{second}, true, {}}})) ==
          OutcomeCode::accepted);
    check_snapshot(b.book);
    const auto again = wait(b, 8 * day_us).left;
    REQUIRE(again.size() == 2);
    CHECK(read_auction(again[1].state).settlement->paid_us != 0);
    CHECK(b.book.accounts().committed_units(1) == money(80).units);
}

TEST_CASE("a lot without a sale counts while it is in the book, also when another one leaves") {
    SaleBook b;
    const SaleId sale = b.sale({.name = "Evening", .currency = currency_named("GBP")});
    b.done(lot_of(sale));
    CHECK_FALSE(b.book.has_lots_without_sale());
    won_auction(b);
    CHECK(AuctionBook::deserialize(b.book.serialize()).has_lots_without_sale());
    const auto left = wait(b, 8 * day_us).left;
    REQUIRE(left.size() == 1);
    b.done(steer(sale, SaleStep::close));
    CHECK_FALSE(b.book.has_lots_without_sale());

    // The sale's lot leaves as the other one returns, so the number of lots stays the same.
    b.now_us += 8 * day_us;
    b.done({.action = RecallAuction{left[0].state}});
    CHECK(b.book.auctions().size() == 1);
    CHECK(b.book.has_lots_without_sale());
}

TEST_CASE("under older rules auctions stay, and the first newer command begins their week") {
    TimedBook b;
    b.rules_version = Command::rules_with_archive - 1;
    won_auction(b);
    CHECK(wait(b, 30 * day_us).left.empty());
    check_snapshot(b.book);
    b.rules_version = Command::rules_with_archive;
    CHECK(wait(b, 1).left.empty());
    CHECK(wait(b, 8 * day_us).left.size() == 1);
}

TEST_CASE("the images of archived auctions are still named") {
    TimedBook b;
    const Digest large = sha256_of({"large"});
    const Digest small = sha256_of({"small"});
    Command lot = create("Lamp", 50);
    std::get<CreateAuction>(lot.action).details.images = {{large, small}};
    b.apply(close(b.apply(lot).outcome.auction_id));
    const auto names = [&b] {
        std::vector<Digest> all;
        std::uint64_t from = 0;
        do {
            const NamedImages page = named_images(b.book, from, 1);
            all.insert(all.end(), page.hashes.begin(), page.hashes.end());
            from = page.next;
        } while (from != 0);
        std::sort(all.begin(), all.end());
        return all;
    };
    const auto before = names();
    CHECK(before.size() == 2);
    REQUIRE(wait(b, 8 * day_us).left.size() == 1);
    CHECK(names() == before);
    check_snapshot(b.book);
}

TEST_CASE("the heads of a day leave the book after a week, and its hash stays") {
    TimedBook b;
    won_auction(b);
    wait(b, day_us);
    won_auction(b);
    wait(b, day_us);
    const std::vector<HeadsOfDay> before = b.book.daily_heads().days();
    REQUIRE(before.size() == 2);
    std::vector<HeadsOfDay> left;
    for (int day = 0; day < 10; ++day) {
        TimedBook replica{AuctionBook::deserialize(b.book.serialize()), b.now_us + day_us};
        b.now_us += day_us;
        const Applied applied = b.apply(expire(1));
        CHECK(replica.apply(expire(1)).left.size() == applied.left.size());
        for (const LeftAuction& one : applied.left) {
            if (one.is_heads()) left.push_back(read_heads(one.state));
        }
    }
    CHECK(left == before);
    const auto& days = b.book.daily_heads().days();
    REQUIRE(days.size() == 2);
    CHECK(days[0].heads.empty());
    CHECK(days[1].sha256 == before[1].sha256);
    CHECK_THROWS_AS(read_heads(b.book.serialize()), MalformedBytes);
}

TEST_CASE("the archive on disk finds auctions by id, by entry and by winner") {
    const testing::TemporaryDirectory directory;
    Database database(directory.file("archive"));
    Archive archive(database);
    TimedBook b;
    const AuctionId ann = won_auction(b, "ann");
    const AuctionId cy = won_auction(b, "Cy");
    const AuctionId nobody = b.make("Vase", 10);
    b.apply(close(nobody));
    const auto left = wait(b, 8 * day_us).left;
    REQUIRE(left.size() == 3);
    archive.add({left[0], left[1]});
    const std::uint64_t entry = left[0].left_at;
    archive.add({{nobody, entry + 2, left[2].state}});
    CHECK(archive.read(ann).at(0).state == left[0].state);
    CHECK(archive.read(1).empty());
    const auto won = archive.won_after({}, 10);
    REQUIRE(won.size() == 2);  // a lot without bids needs no settlement
    CHECK(won[0].id == ann);
    CHECK(won[1].id == cy);
    CHECK(archive.won_after(SettlementIndex::place_of("ann", ann), 10).at(0).id == cy);
    CHECK(archive.left_between(0, entry, 1).size() == 2);  // whole entries
    CHECK(archive.left_between(entry, entry + 2, 1).at(0).id == nobody);
    archive.remove(ann);
    CHECK(archive.read(ann).empty());
}

// ---- The service -------------------------------------------------------------------------------

struct Request {
    std::string method;
    std::string target;
    std::string body = {};
};

TEST_CASE("clients get the same answers about an auction after it has left the book") {
    Service s;
    const std::string path = s.make();
    s.post(path + "/bid", bid_of("ann", "60"));
    s.post(path + "/bid", bid_of("bob", "70"));
    s.post(path + "/close");
    const std::string id = path.substr(path.rfind('/') + 1);
    const std::vector<Request> requests = {
        {"GET", path},
        {"GET", path + "?bids=0"},
        {"GET", path + "/proof"},
        {"GET", "/settlement"},
        {"GET", "/settlement?bidder=bob"},
        {"GET", "/settlement?after=" + id},
        {"POST", path + "/bid", bid_of("cy", "90")},
        {"POST", path + "/bid", bid_of("", "90")},
        {"POST", path + "/bids/bulk", R"({"bids":[{"bidder":"cy","amount":90},{"amount":1}]})"},
        {"POST", path + "/buy_now", R"({"bidder":"cy"})"},
        {"POST", path + "/retract", R"({"bidder":"bob"})"},
        {"POST", path + "/close"},
        {"POST", path + "/cancel"},
        {"PATCH", path, R"({"name":"Other"})"},
        {"POST", path + "/offer/accept", R"({"bidder":"ann"})"},
    };
    const auto ask_all = [&] {
        std::vector<std::string> answers;
        for (const auto& request : requests) {
            const auto answer = s.send(request.method, request.target, request.body);
            answers.push_back(std::to_string(answer->status()) + ' ' + s.read(answer));
        }
        return answers;
    };
    const auto before = ask_all();
    s.scheduler.pass_ms(8 * 86'400'000LL);
    s.make();
    REQUIRE(s.service.house().live().book().find(std::stoull(id)) == nullptr);
    const auto after = ask_all();
    for (std::size_t i = 0; i < requests.size(); ++i) {
        INFO(requests[i].method << ' ' << requests[i].target);
        CHECK(after[i] == before[i]);
    }
    CHECK(s.send("GET", "/auctions/17")->status() == 404);
}

TEST_CASE("the house can mark and offer a lot that has left the book") {
    Service s;
    std::vector<std::string> paths;
    for (int i = 0; i < 3; ++i) {
        paths.push_back(s.make());
        s.post(paths.back() + "/bid", bid_of("ann", "60"));
        s.post(paths.back() + "/bid", bid_of("bob", "70"));
        s.post(paths.back() + "/close");
    }
    s.scheduler.pass_ms(8 * 86'400'000LL);
    s.make();
    REQUIRE(s.service.house().live().book().auctions().size() == 1);
    const auto id_of = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
    const auto marked = s.post(
        "/settlement",
        R"({"auctions":[")" + id_of(paths[0]) + R"(",")" + id_of(paths[1]) + R"("],"paid":true})",
        testing::as_operator());
    CHECK(marked->body() == R"({"changed":2})");
    CHECK(s.post(paths[2] + "/offer", R"({"bidder":"ann"})", testing::as_operator())->status() ==
          200);
    const auto answered = s.post(paths[2] + "/offer/accept", R"({"bidder":"ann"})");
    CHECK(answered->status() == 200);
    check_holds(s.read(s.send("GET", paths[2] + "/proof")));
    const auto unknown =
        s.post("/settlement", R"({"auctions":["17"],"paid":true})", testing::as_operator());
    CHECK(unknown->status() == 404);
}

}  // namespace
}  // namespace gavel::auction
