#include "common/mail/mail.h"

#include <doctest/doctest.h>

#include <stdexcept>

#include "common/limits.h"
#include "common/mail/mail_connection.h"
#include "common/mail/refusal.h"

namespace gavel {
namespace {

TEST_CASE("a URL names the server, the login and the sender") {
    const auto server =
        MailServer::parse("smtp://ann%40example.org:p%3Aw@mail.example.org:587?from=a%2Bb@c.org");
    CHECK(server.url == "smtp://mail.example.org:587/c.org");
    CHECK(server.user == "ann@example.org");
    CHECK(server.password == "p:w");
    CHECK(server.from == "a+b@c.org");
    CHECK(MailServer::parse("smtps://[::1]?from=a@b").url == "smtps://[::1]/b");
}

TEST_CASE("the name for EHLO is the URL's path, or a full name of this machine") {
    CHECK(MailServer::parse("smtp://m/a.org?from=a@c.org", "b.org").url == "smtp://m/a.org");
    CHECK(MailServer::parse("smtp://m?from=a@c.org", "b.org").url == "smtp://m/b.org");
    for (const char* own_host : {"localhost", "192.0.2.7"}) {
        CHECK(MailServer::parse("smtp://m?from=a@c.org", own_host).url == "smtp://m/c.org");
    }
}

TEST_CASE("a certificate is checked where TLS is required, except on this machine") {
    for (const char* text : {"smtps://m?from=a@b", "smtp://u:p@m?from=a@b",
                             "smtps://127.0.0.1.example.org?from=a@b"}) {
        CHECK(MailServer::parse(text).checks_certificate);
    }
    for (const char* text : {"smtp://m?from=a@b", "smtps://127.0.0.1?from=a@b",
                             "smtps://m?from=a@b&certificate=any"}) {
        CHECK_FALSE(MailServer::parse(text).checks_certificate);
    }
}

TEST_CASE("a URL that cannot be used is refused") {
    for (const char* text :
         {"", "mail.example.org", "http://mail.example.org?from=a@b", "smtp://mail.example.org",
          "smtp://mail.example.org?from=ann", "smtp://mail.example.org:x?from=a@b",
          "smtp://mail.example.org?from=a@b&certificate=no"}) {
        CAPTURE(text);
        CHECK_THROWS_AS(MailServer::parse(text), std::invalid_argument);
    }
}

TEST_CASE("the refusal of a password names the character to encode, and nothing else of it") {
    const std::pair<std::string, std::string> rows[] = {
        {"#", "%23"}, {"/", "%2F"}, {"?", "%3F"}, {"@", "%40"}, {" ", "%20"}};
    for (const auto& [character, encoded] : rows) {
        // The digits before the character would pass for a port.
        const auto url_with = [](const std::string& text) {
            return "smtp://ann:123" + text + "heron@mail.example.org:587?from=a@b.org";
        };
        const std::string refusal = "the user or the password contains \"" + character +
                                    "\", which must be written as " + encoded;
        CHECK_THROWS_WITH_AS(MailServer::parse(url_with(character)), refusal.c_str(),
                             std::invalid_argument);
        CHECK(MailServer::parse(url_with(encoded)).password == "123" + character + "heron");
    }
}

TEST_CASE("a mail can be sent again if its server does not answer") {
    // Nothing listens on port 1.
    MailConnection connection(MailServer::parse("smtp://127.0.0.1:1?from=a@b"));
    const auto outcome = connection.send({"ann@example.org", "Sign in", "Hello"}, 0, {});
    CHECK(outcome.result == MailResult::failed);
    CHECK(outcome.reason != "");
}

TEST_CASE("an address cannot end its line or its brackets") {
    for (const char* text : {"ann@example.org", "ann+auction@example.org", "a@b"}) {
        CHECK(is_mail_address(text));
    }
    for (const char* text : {"", "ann", "@example.org", "ann@", "a b@c.org", "ann@c.org\r\nX: y",
                             "<ann@c.org>", "ann@b@c.org", "a,b@c.org", "j\xc3\xb6rg@c.org"}) {
        CAPTURE(text);
        CHECK_FALSE(is_mail_address(text));
    }
    CHECK_FALSE(is_mail_address(std::string(limits::max_mail_address_bytes, 'a') + "@c.org"));
}

TEST_CASE("other text than short ASCII is encoded for headers") {
    CHECK(mail_header_text("Sign in") == "Sign in");
    CHECK(mail_header_text("Vase\r\nBcc: x@y") == "=?utf-8?B?VmFzZQ0KQmNjOiB4QHk=?=");
    // 22 times two bytes fit into a word of 45.
    std::string umlauts;
    for (int i = 0; i < 23; ++i) umlauts += "\xc3\xb6";
    CHECK(mail_header_text(umlauts) ==
          "=?utf-8?B?w7bDtsO2w7bDtsO2w7bDtsO2w7bDtsO2w7bDtsO2w7bDtsO2w7bDtsO2w7Y=?=\r\n "
          "=?utf-8?B?w7Y=?=");
}

TEST_CASE("a limit of the sender's account is a failure of the server, whatever its code") {
    for (const char* reply :
         {"550 5.4.5 Daily user sending limit exceeded.", "550-5.4.5 Too much. 550 5.4.5 gsmtp",
          "550 5.7.1 Daily SMTP relay limit exceeded",
          "454 Throttling failure: Maximum sending rate exceeded",
          "454 Throttling failure: Daily message quota exceeded",
          "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
          "432 4.3.2 Concurrent connections limit exceeded",
          "450 4.7.1 Error: too much mail from 192.0.2.1",
          "550 5.1.8 Access denied, bad outbound sender", "421", "530 5.7.0 Log in"}) {
        CAPTURE(reply);
        CHECK(result_of_refusal(reply, "ann@example.org") == MailResult::failed);
    }
}

TEST_CASE("trouble with one recipient or one mail does not pause the server") {
    for (const char* reply :
         {"550 5.1.1 No such user", "552 5.2.2 Mailbox quota exceeded",
          "552 5.3.4 Message size limit exceeded", "552 Error: Too much mail data",
          "550 5.4.51 Other", "550", "550 The domain THROTTLE.example is unknown"}) {
        CAPTURE(reply);
        CHECK(result_of_refusal(reply, "ann@throttle.example") == MailResult::refused);
    }
    for (const char* reply : {"450 4.2.1 The user gets too many messages", "451 Greylisted", ""}) {
        CHECK(result_of_refusal(reply, "ann@example.org") == MailResult::deferred);
    }
}

TEST_CASE("a reason has no secret and no recipient, also where it is cut") {
    CHECK(shown_reason("535 key\nof ANN@b.org", {"", "key", "*"}, "ann@b.org") ==
          "535 ********* of recipient");
    CHECK(shown_reason(std::string(297, 'x') + "secret!", {"secret"}).ends_with("x***"));
}

}  // namespace
}  // namespace gavel
