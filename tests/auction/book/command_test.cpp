#include "services/auction/book/command.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "services/auction/book/auction_book.h"
#include "services/contract/limits.h"
#include "tests/auction/fixture_file.h"
#include "tests/auction/ruled_commands.h"

namespace gavel::auction {
namespace {

// One command of each kind, with unusual values.
std::vector<Command> samples(std::uint8_t rules_version = Command::current_rules_version) {
    Command no_description = create("Lamp \"\xc3\xa9\"\n", 50, 60);
    std::get<CreateAuction>(no_description.action).description = std::nullopt;
    Command described = create("Lamp", 1);
    std::get<CreateAuction>(described.action).description = "used once";
    std::get<CreateAuction>(described.action).starting_bid = {5, Money::Notation::decimal};
    std::vector<Command> all = {
        no_description,
        described,
        bid(1'700'000'000'000, "ann", 100'000'000),
        bids(18'446'744'073'709'551'615ULL, {{"ann", 60}, {"b", 1}}),
        bids(7, {}),
        close(0),
        expire(9),
    };
    std::int64_t time_us = start_us;
    for (auto& command : all) {
        command.time_us = time_us++;
        command.rules_version = rules_version;
    }
    all[6].time_us = -1;
    const std::size_t count = all.size();
    for (std::size_t i = 0; i < count; ++i) {
        all.push_back(with_key(all[i], "key " + std::to_string(i), 0xfedcba9876543210ULL,
                               "POST /auctions/7/bid"));
    }
    return all;
}

// The same commands with sessions.
std::vector<Command> samples_with_sessions(
    std::uint8_t rules_version = Command::current_rules_version) {
    std::vector<Command> all = samples(rules_version);
    all.resize(all.size() / 2);  // those without a key
    std::uint64_t serial = 0xfffffffffffffff0ULL;
    for (auto& command : all) {
        command = with_session(command, 0x0123456789abcdefULL, serial, serial - 5, 0xfedcULL);
        ++serial;
    }
    return all;
}

// The commands of version 2 of the rules.
std::vector<Command> samples_of_transactions() {
    Command described = prepare_create("t-1", "Lamp \"\xc3\xa9\"\n", 50, 60);
    Command undescribed = prepare_create("t-2", "Lamp", 1);
    std::get<CreateAuction>(std::get<PrepareTransaction>(undescribed.action).action).description =
        std::nullopt;
    std::vector<Command> all = {
        described,
        undescribed,
        prepare_close(std::string(limits::max_transaction_id_bytes, 't'), 1'700'000'000'000),
        with_key(prepare_close("t-3", 7), "key", 0xfedcba9876543210ULL, "POST /auctions/7/close"),
        commit("t-1"),
        abort("t-2"),
    };
    std::int64_t time_us = start_us;
    for (auto& command : all) {
        command.time_us = time_us++;
        command = under(2, std::move(command));
    }
    return all;
}

// The commands of version 3 of the rules.
std::vector<Command> samples_with_rules() {
    AuctionRules english;
    english.currency = find_currency("EUR");
    english.seller = "sue";
    english.increments = {Increments::Kind::table,
                          {{500'000, 10'000}, {Increments::no_end, 25'000}}};
    english.proxy = true;
    english.reserve = money(77);
    english.buy_now_price = money(200);
    english.buy_now_policy = BuyNowPolicy::always;
    english.soft_close = SoftClose{60, 120, 3, start_us + 9'000 * second_us};
    english.opens_at_us = start_us + 5 * second_us;
    english.retractions = true;
    Command several = bids(7, {{"ann", 60}, {"bob", 70}});
    std::get<PlaceBids>(several.action).offers[1].is_maximum = true;
    Command prepared = prepare_create("t-1", "Lamp", 50, 60);
    auto& inner = std::get<PrepareTransaction>(prepared.action).action;
    std::get<CreateAuction>(inner).rules = format_rules(Format::vickrey);
    Command called = bid(7, "ann", 60);
    called.caller = "ann";
    Command called_with_key = with_key(maximum(7, "ann", 90), "k");
    called_with_key.caller = "ann";
    Command called_in_session = with_session(retract(7, "ann"), 1, 2);
    called_in_session.caller = "ann";
    std::vector<Command> all = {create(english, 50),
                                create(format_rules(Format::dutch), 50),
                                create(format_rules(Format::sealed_first_price), 50),
                                maximum(7, "ann", 100),
                                several,
                                buy_now(7, "ann"),
                                retract(7, "ann"),
                                cancel(7),
                                prepared,
                                called,
                                called_with_key,
                                called_in_session};
    std::int64_t time_us = start_us;
    for (auto& command : all) {
        command.time_us = time_us++;
        command = under(3, std::move(command));
    }
    return all;
}

// The commands of version 8 of the rules.
std::vector<Command> samples_with_accounts() {
    const auto digest = [](const char* secret) { return sha256_of({secret}); };
    constexpr std::int64_t hour_us = 3'600 * second_us;
    const AccountRights bidder{Role::bidder, money(100).units};
    SetAccount suspend{1};
    suspend.state = AccountState::suspended;
    std::vector<Command> all = {
        {.action = CreateAccounts{2, bidder, {digest("card 1"), digest("card 2")}, hour_us}},
        {.action = CreateAccounts{1, {Role::manager, any_amount}}},
        {.action = AddCredential{digest("token"), CredentialKind::token, 3, {}, 1, hour_us}},
        {.action = AddCredential{digest("poster"), CredentialKind::link, 0, bidder, 9, hour_us}},
        {.action = RedeemLink{digest("poster"), digest("cookie 1")}},
        {.action = RedeemLink{digest("card 2"), digest("cookie 2")}},
        {.action = SetAccount{3, Role::bidder, AccountState::active, money(50).units}},
        {.action = suspend},
        {.action = RevokeCredentials{1, id_of(digest("card 1"))}},
        {.action = RevokeCredentials{3}},
    };
    std::int64_t time_us = start_us;
    for (auto& command : all) {
        command.time_us = time_us++;
        command = under(Command::rules_with_accounts, std::move(command));
    }
    all[3].caller = "#0";
    return all;
}

TEST_CASE("records with accounts are read and written unchanged") {
    const auto records = read_fixture("records_with_accounts.hex");
    const auto expected = samples_with_accounts();
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CHECK(decode(records[i]) == expected[i]);
        CHECK(encode(expected[i]) == records[i]);
    }
}

// The commands and fields of format 18.
std::vector<Command> samples_with_people() {
    const Digest first = sha256_of({"first"});
    const Digest second = sha256_of({"second"});
    Command guarded = create("Lamp", 50);
    std::get<CreateAuction>(guarded.action).needs_account = true;
    std::vector<Command> all = {
        {.action = UseMailedLink{42, 3, first, second, 900 * second_us}},
        {.action = RequireAccounts{}},
        {.action = ChangePeople{7, {{house_account, first, false}, {42, second, true}}, true}},
        {.action = QueueMessages{Notice::Kind::unpaid, {7, 42}}},
        {.action = BeginGeneration{"0123456789ab"}},
        {.action = SetAccount{3, Role::clerk}},
        {.action = CreateAccounts{1, {Role::clerk, 0}}},
        {.action = AddCredential{first, CredentialKind::link, 3, {}, 1, second_us, true, false}},
        {.action = AddCredential{first, CredentialKind::link, 3, {}, 1, second_us, false, true}},
        guarded,
    };
    for (auto& command : all) command = under(Command::rules_with_people, std::move(command));
    return all;
}

TEST_CASE("records with people are read and written unchanged, and need format 18") {
    const auto records = read_fixture("records_with_people.hex");
    const auto expected = samples_with_people();
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CAPTURE(i);
        CHECK(decode(records[i]) == expected[i]);
        CHECK(encode(expected[i]) == records[i]);
        CHECK(first_rules_version(expected[i].action) == 18);
    }
}

TEST_CASE("commands about people have limits") {
    const auto refused = [](Action action) {
        CHECK_THROWS_AS(decode(encode(Command{.action = std::move(action)})), MalformedBytes);
    };
    refused(UseMailedLink{42, 0, {}, {}, -1});
    refused(ChangePeople{0, std::vector<ChangePeople::Change>(limits::max_changed_people + 1)});
    refused(QueueMessages{Notice::Kind::won, {7}});
    refused(QueueMessages{Notice::Kind::unpaid,
                          std::vector<AccountNumber>(limits::max_queued_recipients + 1, 7)});
    for (const char* id : {"", "0123456789", "0123456789ag"}) refused(BeginGeneration{id});
}

TEST_CASE("a repeated create has the same fingerprint after accounts became required") {
    CreateAuction lot{"Lamp", "", money(50)};
    const auto before = fingerprint_of(lot);
    lot.needs_account = true;
    CHECK(fingerprint_of(lot) == before);
}

std::vector<Command> all_samples() {
    std::vector<Command> all = samples();
    for (auto& command : samples_with_people()) all.push_back(std::move(command));
    for (auto& command : samples_with_accounts()) all.push_back(std::move(command));
    for (auto& command : samples_with_sessions()) all.push_back(std::move(command));
    for (auto& command : samples_of_transactions()) all.push_back(std::move(command));
    for (auto& command : samples_with_rules()) all.push_back(std::move(command));
    Command called = if_unchanged(with_session(bid(7, "ann", 60), 1, 2), ~0ULL);
    called.caller = "ann";
    all.push_back(called);
    all.push_back(if_unchanged(with_key(bid(7, "ann", 60), "k"), 0));
    all.push_back(if_unchanged(close(7), 12));
    all.push_back({.action = SetClockOffset{-5, start_us}});
    all.push_back(set("house", "Gavel", SetSetting::When::exists));
    all.push_back({.action = ExtendAuctions{600}});
    all.push_back({.action = SetClockOffset{5, start_us, true}});
    all.push_back({.action = GiveTimeBack{start_us, start_us - 1}});
    all.push_back({.action = MoveLot{7, -5}});
    const Ballot ballot{"t-1", Ballot::Kind::close, 7, "Lamp", {"a", "b"}, 5, 6, 2, 9};
    all.push_back({.action = BeginTransaction{ballot}});
    all.push_back({.action = AbortTransaction{.transaction = "t-1", .ballot = ballot}});
    all.push_back(with_key({.ballot = ballot, .action = CloseAuction{7}}, "k"));
    all.push_back(with_seed(create(proxy_rules(), 50)));
    all.push_back(with_seed(prepare("t-1", create(proxy_rules(), 50))));
    return all;
}

TEST_CASE("every command comes back from its record") {
    for (const auto& command : all_samples()) {
        const std::string record = encode(command);
        CHECK(decode(record) == command);
        CHECK(encode(decode(record)) == record);
    }
}

TEST_CASE("a record with missing or additional bytes is refused") {
    for (const auto& command : all_samples()) {
        const std::string record = encode(command);
        for (std::size_t size = 0; size < record.size(); ++size) {
            CHECK_THROWS_AS(decode(std::string_view(record).substr(0, size)), MalformedBytes);
        }
        CHECK_THROWS_AS(decode(record + '\0'), MalformedBytes);
    }
}

TEST_CASE(
    "a record with one changed byte is another record or none: equal commands have equal records") {
    for (const auto& command : all_samples()) {
        const std::string record = encode(command);
        for (std::size_t i = 0; i < record.size(); ++i) {
            for (const int change : {1, 2, 4, 8, 16, 32, 64, 128, 255}) {
                std::string changed = record;
                changed[i] = static_cast<char>(changed[i] ^ change);
                try {
                    const Command read = decode(changed);
                    REQUIRE(encode(read) == changed);
                } catch (const MalformedBytes&) {
                }
            }
        }
    }
}

TEST_CASE("a damaged count does not allocate memory") {
    std::string record = encode(bids(7, {{"ann", 60}}));
    record.resize(record.size() - 4 - 3 - 9 - 4);  // up to the count
    record += "\xff\xff\xff\xff";
    CHECK_THROWS_WITH_AS(decode(record), "a count is too large", MalformedBytes);
}

TEST_CASE("a record of a later layout, of later rules or of no rules is refused") {
    const std::string record = encode(close(7));
    for (const auto& [at, value] :
         {std::pair(0, 2), std::pair(0, 0), std::pair(1, Command::current_rules_version + 1),
          std::pair(1, 0)}) {
        std::string changed = record;
        changed[static_cast<std::size_t>(at)] = static_cast<char>(value);
        CHECK_THROWS_AS(decode(changed), MalformedBytes);
    }
}

TEST_CASE("a transaction has an id, and only its prepare can have a key") {
    const auto refused = [](const Command& command) {
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    };
    refused(commit(""));
    refused(abort(std::string(limits::max_transaction_id_bytes + 1, 't')));
    refused(prepare_close("", 7));
    Command crowded = prepare_close("t", 7);
    std::get<PrepareTransaction>(crowded.action).participants.resize(limits::max_participants + 1);
    refused(crowded);
    Command timeless = prepare_close("t", 7);  // earlier versions need its begin
    timeless.rules_version = Command::rules_with_conditions;
    refused(timeless);
    for (Command command : {prepare_close("t", 7), commit("t"), abort("t")}) {
        command.rules_version = 1;
        refused(command);
    }
    refused(with_session(commit("t"), 1, 1));
    refused(with_session(abort("t"), 1, 1));
    refused(with_key(commit("t"), "k"));
    refused(with_key(abort("t"), "k"));
}

TEST_CASE("the rules of an auction need a version that knows them, and are never all off") {
    for (Command command : samples_with_rules()) {
        command.rules_version = 2;
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    }
    const auto refused = [](const AuctionRules& rules) {
        CHECK_THROWS_AS(decode(encode(create(rules, 50))), MalformedBytes);
    };
    refused(AuctionRules());
    AuctionRules rules = format_rules(Format::dutch);
    rules.dutch->floor = money(51);
    refused(rules);
    rules = format_rules(Format::dutch);
    rules.dutch->interval_seconds = 0;
    refused(rules);
    rules = proxy_rules();
    rules.increments.rows.clear();
    refused(rules);
    rules = proxy_rules();
    rules.increments.rows[0].step_units = 0;
    refused(rules);
    rules = AuctionRules();
    rules.currency = Currency{"EUR", 5};
    refused(rules);
    for (const auto& command : {buy_now(7, ""), retract(7, std::string(256, 'a'))}) {
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    }
}

// Old logs and snapshots stay readable: these fixtures are never written again.

TEST_CASE("records of layout 1 are read and written unchanged") {
    const auto records = read_fixture("records_layout_1.hex");
    const auto expected = samples(1);
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CHECK(decode(records[i]) == expected[i]);
        CHECK(encode(expected[i]) == records[i]);
    }
}

TEST_CASE("records with sessions are read and written unchanged") {
    const auto records = read_fixture("records_with_sessions.hex");
    const auto expected = samples_with_sessions(1);
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CHECK(decode(records[i]) == expected[i]);
        CHECK(encode(expected[i]) == records[i]);
    }
}

// The book in the fixtures; layout 1 had no sessions.
TimedBook fixture_book() {
    TimedBook b;
    b.rules_version = 3;
    b.apply(with_key(create("Lamp", 50, 60), "k1"));
    const auto id = b.book.auctions()[0]->id;
    b.apply(with_key(bids(id, {{"ann", 60}, {"bob", 55}, {"bob", 70}}), "k2", 7));
    Command no_description = create("Desk", 5);
    std::get<CreateAuction>(no_description.action).description = std::nullopt;
    b.apply(no_description);
    b.apply(close(id + 1));
    b.make("Chair", 9, 1);
    b.now_us += 2 * second_us;
    b.apply(expire(id + 2));
    b.apply(with_key(bid(id, "cy", 65), "k3"));
    return b;
}

TEST_CASE("a book of layout 1 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_1.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book();
    AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.last_index() == 7);
    REQUIRE(read.auctions().size() == 3);
    CHECK(*read.auctions()[0] == *b.book.auctions()[0]);
    CHECK(read.auctions()[1]->status == AuctionStatus::closed);
    CHECK(read.auctions()[2]->status == AuctionStatus::ended);
    CHECK(read.first_outcome(IdempotencyKey{"POST /x", "k3", 1})->code == OutcomeCode::too_low);
    const Command next = with_session(bid(read.auctions()[0]->id, "cy", 90), 7, 1);
    CHECK(read.apply(next, 8).outcome == b.book.apply(next, 8).outcome);
    CHECK(read.serialize() == b.book.serialize());
}

TEST_CASE("older records of transactions are read") {
    const auto records = read_fixture("records_of_transactions.hex");
    const auto expected = samples_of_transactions();
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CHECK(decode(records[i]) == expected[i]);
        CHECK(decode(encode(expected[i])) == expected[i]);
    }
}

TEST_CASE("a book of layout 2 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_2.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book();
    const auto id = b.book.auctions()[0]->id;
    b.apply(with_session(bids(id, {{"ann", 90}, {"bob", 91}}), 0x0123456789abcdefULL, 4, 2, 9));
    b.apply(with_session(close(12), 7, 1));
    AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.first_outcome(SessionKey{7, 1, 1, 1})->code == OutcomeCode::not_found);
    CHECK(read.first_outcome(SessionKey{0x0123456789abcdefULL, 1, 1, 1})->code ==
          OutcomeCode::session_expired);
    const Command next = prepare_create("t", "Vase", 5);
    CHECK(read.apply(next, 10).outcome == b.book.apply(next, 10).outcome);
    CHECK(read.serialize() == b.book.serialize());
}

// The book of layout 2's fixture with transactions in every state, one of them by a key.
TimedBook fixture_book_with_transactions() {
    TimedBook b = fixture_book();
    const auto id = b.book.auctions()[0]->id;
    b.apply(with_session(bids(id, {{"ann", 90}, {"bob", 91}}), 0x0123456789abcdefULL, 4, 2, 9));
    b.apply(with_session(close(12), 7, 1));
    for (Command command : {prepare_create("t-1", "Vase", 5, 60), prepare_create("t-2", "Bowl", 6),
                            with_key(prepare_close("t-3", id), "k4"), commit("t-2"),
                            prepare_close("t-4", id), abort("t-5")}) {
        command.rules_version = 2;
        b.apply(command);
    }
    return b;
}

TEST_CASE("a book of layout 3 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_3.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book_with_transactions();
    AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.transactions().prepared() == std::set<std::string>{"t-1", "t-3"});
    CHECK(read.is_locked(read.auctions()[0]->id));
    CHECK(read.auctions().back()->name == "Bowl");
    CHECK(read.transactions().find("t-4")->vote.code == OutcomeCode::in_transaction);
    CHECK(read.transactions().find("t-5")->state == TransactionTable::State::aborted);
    const Command next = create(proxy_rules(), 5);
    CHECK(read.apply(next, read.last_index() + 1).outcome.code == OutcomeCode::accepted);
    b.book.apply(next, b.book.last_index() + 1);
    CHECK(read.serialize() == b.book.serialize());
}

TEST_CASE("records with rules of an auction are read") {
    const auto records = read_fixture("records_with_rules.hex");
    const auto expected = samples_with_rules();
    REQUIRE(records.size() == expected.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
        CHECK(decode(records[i]) == expected[i]);
        CHECK(decode(encode(expected[i])) == expected[i]);
    }
}

// The book of layout 3's fixture with auctions of every format.
TimedBook fixture_book_with_rules() {
    TimedBook b = fixture_book_with_transactions();
    const auto last = [&] { return b.book.auctions().back()->id; };
    AuctionRules rules = proxy_rules();
    rules.currency = find_currency("EUR");
    rules.reserve = money(80);
    rules.soft_close = SoftClose{60, 120, 3, 0};
    rules.retractions = true;
    b.apply(create(rules, 50, 60));
    b.apply(maximum(last(), "ann", 100));
    b.apply(maximum(last(), "bob", 90));
    b.apply(retract(last(), "bob"));
    b.apply(create(format_rules(Format::vickrey), 50));
    b.apply(bid(last(), "ann", 70));
    b.apply(with_key(bid(last(), "bob", 60), "k5"));
    b.apply(create(format_rules(Format::sealed_first_price), 50));
    b.apply(bid(last(), "ann", 70));
    b.apply(close(last()));
    b.apply(create(format_rules(Format::dutch), 50));
    b.apply(buy_now(last(), "cy"));
    rules.opens_at_us = start_us + 600 * second_us;
    b.apply(create(rules, 50));
    b.apply(with_key(maximum(last(), "ann", 70), "k6"));
    b.apply(create(proxy_rules(), 50));
    b.apply(cancel(last()));
    return b;
}

TEST_CASE("a book of layout 4 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_4.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book_with_rules();
    AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    const auto& auctions = read.auctions();
    REQUIRE(auctions.size() == 10);
    CHECK(public_bids(*auctions[4]) == "ann 80, bob 90, ann 95 automatic, ann 80 retracted by bob");
    CHECK(auctions[4]->rule_state->maximum == money(100));
    CHECK(auctions[4]->closing_time_us > auctions[4]->rule_state->first_end_us);
    CHECK(auctions[5]->rule_state->sealed.size() == 2);
    CHECK(auctions[7]->status == AuctionStatus::bought);
    CHECK(auctions[8]->status == AuctionStatus::scheduled);
    CHECK(auctions[9]->status == AuctionStatus::cancelled);
    // Auctions from before there were receipts have none.
    Command next = with_seed(create(proxy_rules(), 5));
    CHECK(read.apply(bid(auctions[5]->id, "cy", 90), read.last_index() + 1).receipt ==
          std::nullopt);
    CHECK(read.apply(next, read.last_index() + 1).receipt.has_value());
    b.book.apply(bid(auctions[5]->id, "cy", 90), b.book.last_index() + 1);
    b.book.apply(next, b.book.last_index() + 1);
    CHECK(read.serialize() == b.book.serialize());
}

// The book of layout 4's fixture with auctions that have journals.
TimedBook fixture_book_with_journals() {
    TimedBook b = fixture_book_with_rules();
    b.rules_version = 4;
    const auto last = [&] { return b.book.auctions().back()->id; };
    AuctionRules rules = proxy_rules();
    rules.reserve = money(80);
    b.apply(with_seed(create(rules, 50, 60)));
    b.apply(maximum(last(), "ann", 100));
    b.apply(bids(last(), {{"bob", 60}, {"bob", 90}}));
    b.apply(close(last()));
    b.apply(with_seed(create(format_rules(Format::vickrey), 50)));
    b.apply(bid(last(), "ann", 70));
    b.apply(create("Lamp", 50));
    b.apply(bid(last(), "ann", 70));
    return b;
}

// Bids of the next day, and the first entry of the day after it.
void bid_on_later_days(TimedBook& b) {
    const AuctionId sealed = b.book.auctions()[11]->id;
    const AuctionId plain = b.book.auctions()[12]->id;
    b.now_us += 86'400 * second_us;
    b.apply(bid(sealed, "bob", 80));
    b.apply(bid(plain, "bob", 80));
    b.apply(close(sealed));
    b.now_us += 86'400 * second_us;
    b.apply(bid(plain, "cy", 90));
}

TEST_CASE("a book of layout 5 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_5.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book_with_journals();
    TimedBook read{.book = AuctionBook::deserialize(books[0]), .now_us = b.now_us};
    CHECK(read.book.serialize() == b.book.serialize());
    const auto& auctions = read.book.auctions();
    REQUIRE(auctions.size() == 13);
    CHECK_FALSE(auctions[9]->journal.is_kept());
    CHECK(auctions[10]->journal.acts == 4);
    CHECK(auctions[12]->journal.acts == 2);
    b.rules_version = Command::current_rules_version;
    bid_on_later_days(b);
    bid_on_later_days(read);
    CHECK(read.book.serialize() == b.book.serialize());
}

TEST_CASE("a book of layout 6 is read, and continues like a new one") {
    const auto books = read_fixture("book_layout_6.hex");
    REQUIRE(books.size() == 1);
    TimedBook b = fixture_book_with_journals();
    bid_on_later_days(b);
    TimedBook read{.book = AuctionBook::deserialize(books[0]), .now_us = b.now_us};
    CHECK(read.book.serialize() == b.book.serialize());
    const auto& days = read.book.daily_heads().days();
    REQUIRE(days.size() == 2);
    CHECK(days[0].heads.size() == 2);  // not those of sealed auctions
    CHECK(days[1].heads.size() == 2);
    // Changes under earlier rules count as made by the last entry before the first one of today.
    const AuctionId plain = b.book.auctions()[12]->id;
    const std::uint64_t last = b.book.last_index();
    b.rules_version = Command::current_rules_version;
    for (TimedBook* book : {&b, &read}) {
        CHECK(book->apply(if_unchanged(bid(plain, "ann", 95), last - 1)).outcome.code ==
              OutcomeCode::changed);
        CHECK(book->apply(if_unchanged(bid(plain, "ann", 95), last)).outcome.code ==
              OutcomeCode::accepted);
    }
    CHECK(read.book.serialize() == b.book.serialize());
}

TEST_CASE("a snapshot that nodes with earlier rules can read leads to an equal book") {
    TimedBook b = fixture_book_with_journals();
    b.rules_version = Command::rules_with_archive;
    bid_on_later_days(b);
    const std::string older = b.book.serialize();
    TimedBook read{.book = AuctionBook::deserialize(older), .now_us = b.now_us};
    CHECK(read.book.serialize() == older);
    for (TimedBook* book : {&b, &read}) {
        book->rules_version = Command::current_rules_version;
        book->apply(bid(b.book.auctions()[12]->id, "ann", 95));
    }
    const std::string now = b.book.serialize();
    CHECK(now == read.book.serialize());
    CHECK(now.size() < older.size());
    CHECK(AuctionBook::deserialize(now).serialize() == now);
}

// The book of layout 6's fixture after a bid of today's rules.
TimedBook fixture_book_with_changes() {
    TimedBook b = fixture_book_with_journals();
    bid_on_later_days(b);
    b.rules_version = 5;
    b.apply(bid(b.book.auctions()[12]->id, "ann", 95));
    return b;
}

TEST_CASE("a book of layout 7 is read, and continues like a new one") {
    const TimedBook b = fixture_book_with_changes();
    const auto books = read_fixture("book_layout_7.hex");
    REQUIRE(books.size() == 1);
    const AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.auctions()[12]->changed_index == read.last_index());
    CHECK(read.auctions()[11]->changed_index == read.last_index() - 1);
}

TimedBook fixture_book_with_a_corrected_clock() {
    TimedBook b = fixture_book_with_changes();
    b.make("Vase", 5, 3'600);
    b.apply({.action = SetClockOffset{60 * second_us, start_us}});
    b.now_us += second_us;
    b.apply({.action = SetClockOffset{-second_us, b.now_us}});
    return b;
}

TEST_CASE("a book of layout 8 is read") {
    const TimedBook b = fixture_book_with_a_corrected_clock();
    const auto books = read_fixture("book_layout_8.hex");
    REQUIRE(books.size() == 1);
    const AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.public_clock().offset_us() == -second_us);
}

TimedBook fixture_book_with_records() {
    TimedBook b = fixture_book_with_a_corrected_clock();
    b.rules_version = 6;
    const AuctionId lamp = b.make("Lamp", 5);
    for (const auto& command :
         {prepare_close("t-6", lamp), commit("t-6"), finish("t-6", {"auction_service"}),
          prepare_create("t-7", "Harp", 5), abort("t-7"), prepare_create("t-8", "Oboe", 5)}) {
        b.apply(command);
    }
    return b;
}

TEST_CASE("a book of layout 9 is read") {
    const TimedBook b = fixture_book_with_records();
    const auto books = read_fixture("book_layout_9.hex");
    REQUIRE(books.size() == 1);
    const AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.transactions().find("t-6")->details.finished_us == b.now_us);
}

TimedBook fixture_book_with_settings() {
    TimedBook b = fixture_book_with_records();
    b.rules_version = 7;
    b.apply(set("house", "Gavel"));
    b.apply(set("webhook-1", "{}"));
    return b;
}

TEST_CASE("a book of layout 10 is read") {
    const auto books = read_fixture("book_layout_10.hex");
    REQUIRE(books.size() == 1);
    CHECK(AuctionBook::deserialize(books[0]).serialize() ==
          fixture_book_with_settings().book.serialize());
}

TEST_CASE("a book of layout 11 is read") {
    TimedBook b = fixture_book_with_settings();
    b.rules_version = 8;
    for (const auto& command : samples_with_accounts()) b.apply(command);
    const AuctionId lamp = b.make("Lamp", 5);
    b.apply(bid(lamp, "#2", 40));
    b.apply(with_key(bid(lamp, "#3", 101), "over the limit"));
    const auto books = read_fixture("book_layout_11.hex");
    REQUIRE(books.size() == 1);
    const AuctionBook read = AuctionBook::deserialize(books[0]);
    CHECK(read.serialize() == b.book.serialize());
    CHECK(read.accounts().last() == 4);
    CHECK(read.accounts().committed_units(2) == money(40).units);
}

TEST_CASE("a condition needs a version that knows it") {
    Command command = if_unchanged(bid(7, "ann", 60), 1);
    CHECK(decode(encode(command)) == command);
    command.rules_version = 4;
    CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
}

TEST_CASE("a seed needs a version that knows it, and has a fixed size") {
    Command command = with_seed(create(proxy_rules(), 50));
    CHECK(decode(encode(command)) == command);
    command.rules_version = 3;
    CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    command.rules_version = 4;
    std::get<CreateAuction>(command.action).seed.pop_back();
    CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
}

}  // namespace
}  // namespace gavel::auction
