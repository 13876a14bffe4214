#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "common/base/json.h"
#include "services/auction/api/accounts/code_table.h"
#include "services/contract/limits.h"
#include "tests/accounts/served_accounts.h"

namespace gavel::accounts {
namespace {

using auction::CodeTable;
using nlohmann::json;

// Asks for codes, and guesses wrongly for as long as the table lets it.
struct Guesser {
    // Returns the number of guesses that the table has compared with the code.
    int use_up_challenge(const std::string& mailbox) {
        const std::string challenge = std::to_string(++challenges);
        if (!table.add(challenge, {mailbox, "12345678", "link"}, now_us)) return 0;
        int guesses = 1;
        while (guesses < 100 &&
               table.check(challenge, "00000000", now_us).result == CodeTable::Result::wrong) {
            ++guesses;
        }
        CHECK(table.check(challenge, "12345678", now_us).result == CodeTable::Result::link_only);
        return guesses;
    }
    int use_up_house() {
        int guesses = 0;
        for (int i = 0; i < 120; ++i) guesses += use_up_challenge(std::to_string(i));
        return guesses;
    }

    CodeTable table;
    std::int64_t now_us = 0;
    int challenges = 0;
};

TEST_CASE("codes: a challenge has 5 guesses, an address 10 a day, and the house 500 a day") {
    Guesser g;
    REQUIRE(g.table.add("early", {"ann", "12345678", "link"}, 0));
    CHECK(g.use_up_challenge("ann") == 5);
    CHECK(g.use_up_challenge("ann") == 5);
    CHECK(g.use_up_challenge("ann") == 0);
    CHECK(g.table.check("early", "12345678", 0).result == CodeTable::Result::link_only);
    CHECK(g.use_up_house() == 490);
    g.now_us = limits::wrong_codes_period_us - 1;
    CHECK(g.use_up_house() == 0);
    ++g.now_us;
    CHECK(g.use_up_challenge("ann") == 5);
}

TEST_CASE("codes: however often the counts are lost, a day adds at most 500 guesses") {
    for (const int losses : {1, 20, 500, 501}) {
        Guesser g;
        int guesses = 0;
        for (int i = 0; i < losses; ++i) {
            g.table = CodeTable(g.now_us);
            CHECK(g.use_up_challenge("ann") == 0);
            g.now_us += limits::wrong_codes_period_us / losses;
            guesses += g.use_up_house();
        }
        CHECK(guesses == (losses <= 500 ? 500 : 0));
    }
}

TEST_CASE("codes: a code works for ten minutes, and only with its challenge") {
    CodeTable table;
    table.add("a", {"ann", "11111111", "link a"}, 0);
    table.add("b", {"ann", "", "link b"}, 0);
    CHECK(table.check("b", "11111111", 0).result == CodeTable::Result::wrong);
    CHECK(table.check("b", "", 0).result == CodeTable::Result::wrong);
    CHECK(table.check("a", "11111111", limits::code_us - 1).link == "link a");
    CHECK(table.check("a", "11111111", limits::code_us).result == CodeTable::Result::link_only);
}

TEST_CASE("codes: the number of open codes has a limit") {
    CodeTable table;
    for (std::size_t i = 0; i < limits::max_open_codes; ++i) table.add(std::to_string(i), {}, 0);
    CHECK_FALSE(table.add("more", {}, 0));
    CHECK(table.add("more", {}, limits::code_us));
}

struct ServedCodes : ServedAccounts {
    // What a gateway sends for a wrong code.
    json request_code(const char* email) {
        json proof = ask(202, "POST", "/sign_in/mail", {{"email", email}, {"with_code", true}});
        CHECK(proof.size() == 1);
        proof.update({{"digits", "wrong"}, {"cookie", sha256_text("c1")}});
        return proof;
    }
    // "" if that mail has none.
    std::string code_of_mail(std::size_t count) {
        secret_of_mail(count);
        const std::string before = "Your code is:\n\n";
        const std::string& text = mails[count - 1].text;
        return text.starts_with(before) ? text.substr(before.size(), limits::code_digits) : "";
    }
    std::uint64_t last_index() { return auctions.house().live().book().last_index(); }
};

TEST_CASE("codes: nothing is logged before the right code, which works once with its link") {
    ServedCodes s;
    const std::uint64_t index = s.last_index();
    json proof = s.request_code("ann@example.org");
    s.ask(401, "POST", "/sign_in", proof);
    CHECK(s.last_index() == index);
    proof["digits"] = s.code_of_mail(1);
    CHECK(s.ask(200, "POST", "/sign_in", proof)["proof"] == "code");
    CHECK(s.ask(200, "POST", "/sign_in", proof)["account"] == 43);  // the answer was lost
    proof["cookie"] = sha256_text("c2");
    s.ask(410, "POST", "/sign_in", proof);
    s.ask(410, "POST", "/sign_in", ServedCodes::link_proof(s.secret_of_mail(1), "c2"));
}

TEST_CASE("codes: strangers, guests and the staff get the same responses, but the staff no code") {
    ServedCodes s;
    s.set_email(7, "guest@example.org");
    s.set_email(8, "clerk@example.org");
    s.apply(auction::SetAccount{8, Role::clerk});
    std::size_t count = 0;
    for (const char* email : {"new@example.org", "guest@example.org", "clerk@example.org"}) {
        const json proof = s.request_code(email);
        CHECK(proof.at("challenge").get<std::string>().size() == 43);
        for (const int status : {401, 401, 401, 401, 410}) s.ask(status, "POST", "/sign_in", proof);
        ++count;
        CHECK(s.code_of_mail(count).empty() == (count == 3));
        s.ask(200, "POST", "/sign_in", ServedCodes::link_proof(s.secret_of_mail(count)));
    }
}

TEST_CASE("codes: a request beyond the quota of mails gets a challenge like any other") {
    ServedCodes s;
    for (std::uint64_t i = 0; i <= limits::max_mailed_links_to_address; ++i) {
        s.ask(401, "POST", "/sign_in", s.request_code("ann@example.org"));
    }
}

TEST_CASE("codes: whatever revokes a mailed link revokes its code") {
    ServedCodes s;
    s.ask(204, "PUT", "/sign_in/7/email", {{"email", "ann@example.org"}});
    json proof = s.request_code("ann@example.org");
    proof["digits"] = s.code_of_mail(1);
    SUBCASE("a correction") {
        s.ask(204, "PUT", "/sign_in/7/email?by_operator=1",
              {{"email", "anne@example.org"}, {"replaces", "ann@example.org"}});
    }
    SUBCASE("a merge") {
        s.apply(auction::MergeAccounts{7, 8});
    }
    SUBCASE("a deletion") {
        s.apply(auction::SetAccount{7, std::nullopt, AccountState::deleted});
    }
    SUBCASE("a restore") {
        s.apply(auction::BeginGeneration{"0123456789ab"});
    }
    s.ask(410, "POST", "/sign_in", proof);
}

}  // namespace
}  // namespace gavel::accounts
