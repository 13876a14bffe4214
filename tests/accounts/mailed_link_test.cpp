#include "services/accounts/records/mailed_link.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/limits.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::accounts {
namespace {

struct Seals {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler};

    Sealer with(const std::vector<std::string>& secrets, const char* purpose = "links") {
        return {host, secrets, purpose};
    }
};

TEST_CASE("a sealed text opens with its secret and its purpose only") {
    Seals seals;
    const std::string sealed = seals.with({"old"}).encrypt("text");
    CHECK(seals.with({"old"}).decrypt(sealed) == "text");
    CHECK(seals.with({"old"}).encrypt("text") != sealed);
    CHECK_FALSE(seals.with({"new"}).decrypt(sealed));
    CHECK_FALSE(seals.with({"old"}, "mails").decrypt(sealed));
}

TEST_CASE("while the secret is replaced, the second one opens but does not seal") {
    Seals seals;
    const Sealer both = seals.with({"new", "old"});
    CHECK(both.decrypt(seals.with({"old"}).encrypt("text")) == "text");
    CHECK(seals.with({"new"}).decrypt(both.encrypt("text")) == "text");
    CHECK_FALSE(seals.with({"old"}).decrypt(both.encrypt("text")));
}

TEST_CASE("without a secret, the key is random") {
    Seals seals;
    const Sealer own = seals.with({""});
    CHECK(own.decrypt(own.encrypt("text")) == "text");
    CHECK_FALSE(seals.with({""}).decrypt(own.encrypt("text")));
}

TEST_CASE("a mailed link carries its meaning, also with the longest address") {
    Seals seals;
    const Sealer sealer = seals.with({"s"});
    const std::string email = std::string(limits::max_mail_address_bytes - 2, 'a') + "@b";
    const MailedLink made{
        MailedLink::Use::new_address, 1LL << 52, 42, 3, "0123456789ab", email, "de"};
    const MailedLink read = MailedLink::read(made.secret(sealer), sealer).value();
    CHECK(read.use == made.use);
    CHECK(read.expires_us == made.expires_us);
    CHECK(read.account == 42);
    CHECK(read.revocations == 3);
    CHECK(read.generation == made.generation);
    CHECK(read.email == email);
    CHECK(read.language == "de");
}

// Another text for the same link would have another hash, and so a second use.
TEST_CASE("a mailed link with a changed, missing or additional character is none") {
    Seals seals;
    const Sealer sealer = seals.with({"s"});
    for (const char* email : {"a@b", "an@b", "ann@b"}) {  // each number of spare bits at the end
        const std::string text = MailedLink{.email = email}.secret(sealer);
        for (std::size_t i = 0; i < text.size(); ++i) {
            std::string changed = text;
            changed[i] = static_cast<char>(changed[i] + 1);
            CHECK_FALSE(MailedLink::read(changed, sealer));
            CHECK_FALSE(MailedLink::read(text.substr(0, i), sealer));
        }
        for (const char* end : {"A", "=", "==", " "}) {
            CHECK_FALSE(MailedLink::read(text + end, sealer));
        }
    }
}

}  // namespace
}  // namespace gavel::accounts
