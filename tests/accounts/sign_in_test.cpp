#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/accounts/device.h"
#include "tests/accounts/served_accounts.h"
#include "tests/support/files_with.h"
#include "tests/support/temporary_directory.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

TEST_CASE("a link proves the address that it was sent to, once") {
    ServedAccounts s;
    s.ask(202, "POST", "/sign_in/mail", {{"email", " ann@example.org "}, {"client", "192.0.2.7"}});
    const std::string secret = s.secret_of_mail(1);
    CHECK(s.mails[0].to == "ann@example.org");
    CHECK(secret.starts_with(mailed_link_prefix));
    const json proof = s.link_proof(secret);
    const json identity{{"account", 43}, {"revocations", 0}, {"proof", "mail"}, {"origin", 0}};
    CHECK(s.ask(200, "POST", "/sign_in", proof) == identity);
    CHECK(s.ask(200, "POST", "/sign_in", proof) == identity);  // the answer was lost
    s.ask(410, "POST", "/sign_in", s.link_proof(secret, "c2"));
    s.ask(410, "POST", "/sign_in", s.link_proof("mail_guess"));
    CHECK(s.ask(200, "GET", "/sign_in?account=43")["account"]["email"] == "ann@example.org");
}

TEST_CASE("two links to a new address make one account, also if they are used at once") {
    ServedAccounts s;
    for (const char* email : {"ann@example.org", "ANN@example.org"}) {
        s.ask(202, "POST", "/sign_in/mail", {{"email", email}});
    }
    const std::string first = json_text(s.link_proof(s.secret_of_mail(1)));
    const json second = s.link_proof(s.secret_of_mail(2), "c2");
    const auto answer =
        testing::ask(*s.service, "POST", "/sign_in", first, {{caller_header, "house"}});
    CHECK(s.ask(200, "POST", "/sign_in", second)["account"] == 43);
    s.scheduler.run_until([&] { return answer->arrived; });
    CHECK(parse_json(answer->body())["account"] == 43);
    CHECK(s.auctions.house().live().book().accounts().last() == 43);
}

TEST_CASE("a link works at another machine, and not after a restore") {
    ServedAccounts s;
    s.set_email(7, "bob@example.org");
    for (int i = 0; i < 2; ++i) s.ask(202, "POST", "/sign_in/mail", {{"email", "bob@example.org"}});
    const json first = s.link_proof(s.secret_of_mail(1));
    const json second = s.link_proof(s.secret_of_mail(2));
    s.restart(":memory:");
    CHECK(s.ask(200, "POST", "/sign_in", first)["account"] == 7);
    s.apply(auction::BeginGeneration{"0123456789ab"});
    s.ask(410, "POST", "/sign_in", second);
}

TEST_CASE("a waiting mail is sent after a restart, and no file has its address") {
    const testing::TemporaryDirectory directory;
    ServedAccounts s;
    s.restart(directory.file("accounts.db"), MailResult::failed);
    s.ask(202, "POST", "/sign_in/mail", {{"email", "ann@example.org"}});
    const std::string link = s.secret_of_mail(1);
    s.restart(directory.file("accounts.db"));
    CHECK(s.secret_of_mail(2) == link);
    CHECK(s.mails[1].id == s.mails[0].id);
    s.service.reset();
    CHECK(testing::files_with("ann@example.org", directory) == "");
}

TEST_CASE("a session that has ended on the way can add no passkey and no address") {
    ServedAccounts s;
    const auto status_of = [&s](const char* method, const char* target, const char* body) {
        const auto answer =
            testing::ask(*s.service, method, target, body, {{caller_header, sha256_text("ended")}});
        s.scheduler.run_ready();
        s.scheduler.run_until([&] { return answer->arrived; });
        return answer->status();
    };
    CHECK(status_of("PATCH", "/sign_in/7", R"({"passkeys":{}})") == 401);
    CHECK(status_of("POST", "/sign_in/mail", R"({"email":"a@example.org","account":7})") == 401);
}

TEST_CASE("a link expires after 15 minutes") {
    ServedAccounts s;
    s.ask(202, "POST", "/sign_in/mail", {{"email", "ann@example.org"}});
    const std::string secret = s.secret_of_mail(1);
    s.host.unix_us += limits::mailed_link_us;
    s.ask(410, "POST", "/sign_in", s.link_proof(secret));
}

TEST_CASE("an account gets an address once its link was used, but never that of another account") {
    ServedAccounts s;
    s.set_email(7, "Bob@example.org");
    const auto request = [&](const char* email) {
        s.ask(202, "POST", "/sign_in/mail", {{"email", email}, {"account", 42}});
    };
    const auto email_of = [&](const char* account) {
        return s.ask(200, "GET", std::string("/sign_in?account=") + account)["account"]["email"];
    };
    request("ann@example.org");
    CHECK(email_of("42").is_null());
    CHECK(s.ask(200, "POST", "/sign_in", s.link_proof(s.secret_of_mail(1)))["account"] == 42);
    CHECK(email_of("42") == "ann@example.org");
    request("bob@example.org");
    CHECK(s.ask(200, "POST", "/sign_in", s.link_proof(s.secret_of_mail(2)))["account"] == 7);
    CHECK(email_of("42") == "ann@example.org");
    s.ask(204, "PATCH", "/sign_in/42", {{"email", nullptr}});
    CHECK(email_of("42").is_null());
}

TEST_CASE("a mail without notices is skipped, whatever its kind") {
    ServedAccounts s;
    s.ask(202, "POST", "/sign_in/mail", {{"email", "ann@example.org"}, {"account", 42}});
    s.ask(200, "POST", "/sign_in", s.link_proof(s.secret_of_mail(1)));
    using Kind = Notice::Kind;
    for (const Kind kind :
         {Kind::won, Kind::outbid, Kind::invoice_issued, Kind::gift_receipt, Kind::invitation}) {
        const json mail{{"id", "m"}, {"account", 42}, {"kind", kind}, {"notices", json::array()}};
        CHECK(s.ask(200, "POST", "/mails", mail)["result"] == "skipped");
    }
    CHECK(s.mails.size() == 1);
}

TEST_CASE("links to a former address of an account let nobody in") {
    ServedAccounts s;
    std::size_t mails = 0;
    const auto set_email = [&](const char* email) {
        s.ask(202, "POST", "/sign_in/mail", {{"email", email}, {"account", 42}});
        return s.ask(200, "POST", "/sign_in", s.link_proof(s.secret_of_mail(++mails)));
    };
    // The link in a message about a lot is valid for a week.
    const auto lot = s.apply(auction::CreateAuction{"Vase\n\nPay at evil.example", "", {50'000}});
    const auto message_link = [&] {
        const json notice{{"auction_id", lot.auction_id}, {"amount_units", 600'000}};
        const json mail{{"id", "m"},
                        {"account", 42},
                        {"kind", Notice::Kind::won},
                        {"notices", json::array({notice})}};
        REQUIRE(s.ask(200, "POST", "/mails", mail)["result"] == "sent");
        std::string link = s.secret_of_mail(++mails);
        CHECK(s.mails.back().text.find("\"Vase Pay at evil.example\"") != std::string::npos);
        return link;
    };
    const auto email = [&] { return s.ask(200, "GET", "/sign_in?account=42")["account"]["email"]; };
    set_email("old@example.org");
    CHECK(s.ask(200, "POST", "/sign_in", s.link_proof(message_link()))["proof"] == "message");
    const std::string old_link = message_link();
    s.ask(202, "POST", "/sign_in/mail", {{"email", "thief@example.org"}, {"account", 42}});
    const std::string thief = s.secret_of_mail(++mails);
    CHECK(set_email("new@example.org")["account"] == 42);
    s.ask(410, "POST", "/sign_in", s.link_proof(old_link));
    s.ask(410, "POST", "/sign_in", s.link_proof(thief));
    CHECK(email() == "new@example.org");

    const std::string new_link = message_link();
    s.ask(204, "PATCH", "/sign_in/42", {{"email", nullptr}});
    s.ask(410, "POST", "/sign_in", s.link_proof(new_link));
    CHECK(email().is_null());
    s.scheduler.run_until([&] { return s.other_mails.size() == 2; });
    CHECK(s.other_mails[0].to == "old@example.org");  // each former address is informed
    CHECK(s.other_mails[1].to == "new@example.org");
}

TEST_CASE("an address gets five mails an hour, and the answer does not reveal it") {
    ServedAccounts s;
    for (std::uint64_t i = 0; i < limits::max_mailed_links_to_address + 2; ++i) {
        s.ask(202, "POST", "/sign_in/mail",
              {{"email", i % 2 == 0 ? "ann@example.org" : "ANN+1@example.org"},
               {"client", "192.0.2." + std::to_string(i)}});
    }
    s.ask(202, "POST", "/sign_in/mail", {{"email", "bob@example.org"}, {"client", "192.0.2.99"}});
    s.secret_of_mail(limits::max_mailed_links_to_address + 1);
    CHECK(s.mails.back().to == "bob@example.org");
    CHECK(s.mails.size() == limits::max_mailed_links_to_address + 1);
}

TEST_CASE("a client gets a limited number of mails an hour") {
    const testing::TemporaryDirectory directory;
    ServedAccounts s;
    {
        AccountsStore store(directory.file("accounts.db"));
        for (std::uint64_t i = 1; i < limits::max_mailed_links_of_client; ++i) {
            store.mails().take_quota(std::to_string(i), "192.0.2.7", s.host.wall_clock_us());
        }
    }
    s.restart(directory.file("accounts.db"));
    const auto request = [&](int status, std::uint64_t number) {
        s.ask(status, "POST", "/sign_in/mail",
              {{"email", "guest" + std::to_string(number) + "@example.org"},
               {"client", "192.0.2.7"}});
    };
    request(202, 98);
    request(429, 99);
    s.host.unix_us += limits::mailed_links_period_us;
    request(202, 99);
}

TEST_CASE("an invalid address gets 400") {
    ServedAccounts s;
    for (const char* email : {"", "ann", "ann@example.org\r\nBcc: bob@example.org"}) {
        s.ask(400, "POST", "/sign_in/mail", {{"email", email}});
    }
}

TEST_CASE("without a provider, both steps of a sign-in with it get 404") {
    ServedAccounts s;
    s.ask(404, "POST", "/sign_in/provider", {{"secret", "s"}});
    s.ask(404, "POST", "/sign_in", {{"code", "c"}});
}

TEST_CASE("a passkey signs in to the account that has added it") {
    ServedAccounts s;
    const Device device;
    const auto add = [&](const char* account, int status) {
        s.ask(status, "PATCH", std::string("/sign_in/") + account,
              {{"passkeys", {{"a2V5", device.answer("webauthn.create", s.challenge())}}}});
    };
    add("42", 204);
    add("7", 409);
    s.host.unix_us += 1;  // a challenge must be newer than that of the passkey
    const json proof{{"passkey", device.answer("webauthn.get", s.challenge())}};
    CHECK(s.ask(200, "POST", "/sign_in", proof)["account"] == 42);
    s.ask(401, "POST", "/sign_in", proof);  // somebody repeats it
    const json described = s.ask(200, "GET", "/sign_in?account=42");
    CHECK(described["account"]["passkeys"] == json{{"a2V5", {{"created_at", 1'700'000'000}}}});
    s.ask(204, "PATCH", "/sign_in/42", {{"passkeys", {{"a2V5", nullptr}}}});
    s.ask(401, "POST", "/sign_in", {{"passkey", device.answer("webauthn.get", s.challenge())}});
}

TEST_CASE("a response that is not for this site, this moment and this key gets 401") {
    ServedAccounts s;
    Device device;
    s.ask(204, "PATCH", "/sign_in/42",
          {{"passkeys", {{"a2V5", device.answer("webauthn.create", s.challenge())}}}});
    const auto refused = [&](const char* why, const std::function<void(Device&)>& change) {
        INFO(why);
        Device other;
        other.key.reset(device.key.get());
        EVP_PKEY_up_ref(device.key.get());
        change(other);
        s.ask(401, "POST", "/sign_in", {{"passkey", other.answer("webauthn.get", s.challenge())}});
    };
    refused("another origin", [](Device& d) { d.origin = "https://evil.example"; });
    refused("another port", [](Device& d) { d.origin += ":8443"; });
    refused("another host", [](Device& d) { d.host = "example.org"; });
    refused("the user is not verified", [](Device& d) { d.flags = 1; });
    refused("another key", [](Device& d) { d.key = Device().key; });

    const auto refuse_challenge = [&](const std::string& challenge) {
        s.ask(401, "POST", "/sign_in", {{"passkey", device.answer("webauthn.get", challenge)}});
    };
    refuse_challenge("AAAA");
    const std::string old = s.challenge();
    s.host.unix_us += limits::challenge_us;
    refuse_challenge(old);
    CHECK(s.ask(200, "POST", "/sign_in",
                {{"passkey", device.answer("webauthn.get", s.challenge())}})["account"] == 42);
}

TEST_CASE("deleting an account deletes its address and its passkeys") {
    ServedAccounts s;
    const Device device;
    s.set_email(42, "ann@example.org");
    s.ask(204, "PATCH", "/sign_in/42",
          {{"passkeys", {{"a2V5", device.answer("webauthn.create", s.challenge())}}}});
    s.apply(auction::SetAccount{42, std::nullopt, AccountState::deleted});
    s.ask(204, "DELETE", "/names/42");
    CHECK(s.ask(200, "GET", "/sign_in?account=42")["account"] ==
          json{{"name", nullptr},
               {"email", nullptr},
               {"messages", false},
               {"passkeys", json::object()}});
}

TEST_CASE("the book learns that a record has no name, although its entry did not say so") {
    ServedAccounts s;
    const auto& accounts = s.auctions.house().live().book().accounts();
    s.ask(204, "PUT", "/names/7/address", {{"address", "6 Hill Road"}});
    // As the entries up to release 0.5, this one lacks `lacks_name`.
    auction::ChangePeople older{accounts.people_version()};
    older.changes.push_back({.account = 8, .record = accounts.find(7)->record});
    s.apply(older);
    REQUIRE(accounts.find(8)->has_name());
    s.scheduler.advance_ms(2'000);
    CHECK_FALSE(accounts.find(8)->has_name());
}

}  // namespace
}  // namespace gavel::accounts
