#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/base/json.h"
#include "common/host/linux_host.h"
#include "services/settings/house/opened_setup.h"
#include "services/settings/house/sealed_secrets.h"
#include "services/setup/addresses.h"
#include "services/setup/setup_report.h"

namespace gavel {
namespace {

using SettingNames = std::vector<std::string>;

TEST_CASE(
    "house: a change replaces whole parts, and keeps secrets and the machine's out of the log") {
    OpenedSetup house;
    house.choose({{"MAIL_URL", "a"},
                  {"MAIL_OAUTH_URL", "b"},
                  {"STRIPE_SECRET_KEY", "k"},
                  {"BACKUP_DIR", "/saved"}});
    CHECK(house.setup.values == SettingValues{{"MAIL_OAUTH_URL", "b"}});
    house.choose({{"MAIL_URL", "c"}});
    CHECK(house.values() == SettingValues{{"MAIL_URL", "c"}, {"STRIPE_SECRET_KEY", "k"}});
    house.choose({{"MAIL_URL", ""}});
    CHECK(house.setup.secret_names == SettingNames{"STRIPE_SECRET_KEY"});
}

TEST_CASE("house: a secret of a later release stays secret") {
    OpenedSetup house{.secrets = {{"LATER_PASSWORD", "p"}}};
    house.choose({{"MAIL_URL", "a"}});
    CHECK(house.setup.values.empty());
    CHECK(house.secrets.contains("LATER_PASSWORD"));
}

TEST_CASE("house: a lost secret is asked for until it is entered, unset or dismissed") {
    OpenedSetup house;
    house.choose({{"MAIL_URL", "a"}, {"STRIPE_SECRET_KEY", "k"}, {"STRIPE_WEBHOOK_SECRET", "w"}});
    house.secrets.clear();
    house.choose({{"STRIPE_SECRET_KEY", "k"}, {"MAIL_URL", ""}});
    CHECK(house.missing_secrets() == SettingNames{"STRIPE_WEBHOOK_SECRET"});
    house.forget_missing_secrets();
    CHECK(house.setup.secret_names == SettingNames{"STRIPE_SECRET_KEY"});
}

TEST_CASE("house: a file that disagrees stays until an operator chooses, and the rest moves") {
    OpenedSetup house;
    const SettingValues first{{"MAIL_URL", "a"}, {"BACKUP_DIR", "/saved"}};
    const SettingValues second{{"MAIL_URL", "b"}, {"STRIPE_SECRET_KEY", "k"}};
    for (int start = 0; start < 2; ++start) {  // a killed process repeats the move
        CHECK(house.adopt(first) == SettingValues{{"BACKUP_DIR", "/saved"}});
        CHECK(house.adopt(second) == SettingValues{{"MAIL_URL", "b"}});
        CHECK(house.values() == SettingValues{{"MAIL_URL", "a"}, {"STRIPE_SECRET_KEY", "k"}});
    }
    house.choose({{"MAIL_URL", ""}});
    CHECK(house.adopt(second).empty());
    CHECK_FALSE(house.values().contains("MAIL_URL"));
    CHECK(house.adopt({{"BACKUP_DIR", ""}}).empty());
}

TEST_CASE("house: each step of the secret's replacement opens what its neighbours have sealed") {
    LinuxHost host;
    const SettingValues secrets{{"MAIL_URL", "a"}};
    const std::vector<SettingNames> steps{{"old"}, {"old", "new"}, {"new", "old"}, {"new"}};
    for (const SettingNames& writer : steps) {
        const std::string sealed = seal_secrets(host, writer, secrets);
        for (const SettingNames& reader : steps) {
            const bool shares_none = writer.size() + reader.size() == 2 && writer != reader;
            const UnsealedSecrets found = unseal_secrets(host, reader, sealed);
            CHECK(found.secrets == (shares_none ? SettingValues() : secrets));
            CHECK(found.needs_sealing == (writer.size() != reader.size()));
        }
    }
}

TEST_CASE("house: the machine with the rarer settings is named, unless it only lags behind") {
    const auto machine = [](const char* name, const char* mail) {
        return SetupReport{.process = name, .revision = 2, .digests = {{"mail", mail}}};
    };
    SetupReports reports{{machine("a", "other"), machine("b", "usual"), machine("c", "usual")}};
    CHECK(json_text(reports.problems()) == R"([{"code":"settings_differ","subject":"a"}])");
    reports.all[0].revision = 1;
    CHECK(reports.problems().empty());
    reports.all[2].leads = true;
    CHECK(reports.speaking_for_setting("MAIL_URL").process == "c");
    CHECK(reports.responsible_for(setup_part::cards) == nullptr);
}

TEST_CASE("house: Docker's address is the server's only while no other machine can use it") {
    const auto counts = [](const char* published, const char* url, const char* client) {
        const Environment environment =
            Environment([](const char*) { return nullptr; })
                .with_page_values(without_unset(
                    {{"SERVICE", "gateway"}, {"PUBLISH_ADDRESS", published}, {"PUBLIC_URL", url}}));
        return is_on_server(Settings::read(environment), client);
    };
    CHECK(counts("127.0.0.1", "", "172.31.77.1"));
    CHECK(counts("127.0.0.1", "https://auctions.example.org", "172.31.77.1"));
    CHECK_FALSE(counts("127.0.0.1", "http://auction.lan", "172.31.77.1"));
    CHECK_FALSE(counts("127.0.0.1", "", "203.0.113.7"));
    CHECK_FALSE(counts("0.0.0.0", "", "172.31.77.1"));
    CHECK_FALSE(counts("", "", "172.31.77.1"));
}

}  // namespace
}  // namespace gavel
