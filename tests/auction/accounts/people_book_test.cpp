#include <doctest/doctest.h>

#include <string>

#include "common/base/crypto.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"

// The commands of format 18 in the book and in its snapshots.
namespace gavel::auction {
namespace {

// Has the accounts 1 and 2 from release 0.2. Continues from its snapshot after each command.
struct RestartedBook : TimedBook {
    RestartedBook() {
        rules_version = 17;
        apply(create_accounts(2, 100));
        rules_version = Command::current_rules_version;
    }
    OutcomeCode run(Action action) {
        const OutcomeCode code = apply({.action = std::move(action)}).outcome.code;
        const std::string snapshot = book.serialize();
        book = AuctionBook::deserialize(snapshot);
        CHECK(book.serialize() == snapshot);
        return code;
    }
};

TEST_CASE("people change all or none, and only from the version that the sender has seen") {
    RestartedBook b;
    const Digest record = gavel::sha256_of({"record"});
    CHECK(b.run(ChangePeople{0, {{1, record}, {9, record}}}) == OutcomeCode::not_found);
    CHECK_FALSE(b.book.accounts().find(1)->has_record());
    CHECK(b.book.accounts().awaits_people());
    const ChangePeople change{0, {{1, record}, {house_account, record}}, true};
    CHECK(b.run(change) == OutcomeCode::accounts_changed);
    CHECK(b.run(change) == OutcomeCode::changed);
    CHECK(b.book.accounts().last() == 3);
    CHECK(b.book.accounts().older_accounts() == 2);
    CHECK_FALSE(b.book.accounts().awaits_people());
    CHECK(b.book.accounts().find(3)->record == record);
    b.run(SetAccount{3, std::nullopt, AccountState::deleted});
    CHECK_FALSE(b.book.accounts().find(3)->has_record());
    CHECK(b.book.accounts().people_version() == 2);
}

TEST_CASE("the setup changes only from the sender's version, and a restore ends its sessions") {
    RestartedBook b;
    const ChangeSetup change{0,
                             {1, {{"ACCESS", "accounts"}}, {"MAIL_URL"}, {"mail"}, true, 100, 700},
                             gavel::sha256_of({"sealed"}),
                             {gavel::sha256_of({"cookie"})}};
    CHECK(std::get<ChangeSetup>(decode(encode({.action = change})).action) == change);
    CHECK(b.run(change) == OutcomeCode::accounts_changed);
    CHECK(b.run(ChangeSetup{0}) == OutcomeCode::changed);
    CHECK(b.book.accounts().setup_sessions() == change.sessions);
    b.run(BeginGeneration{std::string(limits::generation_digits, 'a')});
    CHECK(b.book.accounts().setup_sessions().empty());
    CHECK(b.book.accounts().setup() == change.setup);
    CHECK(b.book.accounts().find(house_account)->record == change.secrets);
}

TEST_CASE("a mailed link works for one cookie, until a new address or a sign-out ends it") {
    RestartedBook b;
    const auto use = [&b](const char* link, const char* cookie, std::uint32_t revocations) {
        return b.run(UseMailedLink{1, revocations, gavel::sha256_of({link}),
                                   gavel::sha256_of({cookie}), second_us});
    };
    CHECK(use("a", "1", 0) == OutcomeCode::accounts_changed);
    CHECK(use("a", "1", 0) == OutcomeCode::accounts_changed);
    CHECK(use("a", "2", 0) == OutcomeCode::link_used);
    b.run(ChangePeople{0, {{1, gavel::sha256_of({"record"}), true}}});
    CHECK(use("b", "3", 0) == OutcomeCode::link_used);
    CHECK(use("c", "3", 1) == OutcomeCode::accounts_changed);
    b.run(RevokeCredentials{1});
    CHECK(use("d", "4", 1) == OutcomeCode::link_used);
}

TEST_CASE("queued messages stay for a limited time, and generations for ever") {
    RestartedBook b;
    b.run(QueueMessages{Notice::Kind::unpaid, {1, 2}});
    b.run(BeginGeneration{"0123456789ab"});
    REQUIRE(b.book.messages().all().size() == 1);
    CHECK(b.book.messages().all().front() ==
          MessageTable::Messages{2, start_us, Notice::Kind::unpaid, {1, 2}});
    b.now_us += limits::message_keep_us;
    b.run(RequireAccounts{});
    CHECK(b.book.messages().all().empty());
    CHECK(b.book.generations().at(3) == "0123456789ab");
}

TEST_CASE("once accounts are required, each lot that is not over needs one") {
    RestartedBook b;
    const AuctionId open_lot = b.make("Lamp", 50);
    const AuctionId closed_lot = b.make("Desk", 50);
    b.apply(close(closed_lot));
    b.run(RequireAccounts{});
    CHECK(b.at(open_lot).needs_account);
    CHECK_FALSE(b.at(closed_lot).needs_account);
}

}  // namespace
}  // namespace gavel::auction
