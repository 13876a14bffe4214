#include <doctest/doctest.h>

#include <set>
#include <string>

#include "common/base/json.h"
#include "common/http/response.h"
#include "services/backup/schedule/backup_record.h"
#include "services/backup/schedule/limits.h"
#include "services/contract/api/operation.h"
#include "services/gateway/accounts/credentials.h"
#include "services/runner/package/system_files.h"
#include "services/settings/house/saved_setup.h"
#include "services/settings/limits.h"
#include "services/settings/settings_help.h"
#include "services/setup/settings_change.h"

namespace gavel {
namespace {

const Environment without_variables([](const char*) { return nullptr; });

// 200 if the change is accepted.
int status_of_change(const nlohmann::json& change) {
    try {
        changed_environment(without_variables, change);
        return 200;
    } catch (const HTTPError& error) {
        return error.status();
    }
}

TEST_CASE(
    "setup: the page's settings are all those of mail and backups in the help, and five more") {
    const std::string help = settings_help();
    std::size_t count = 5;
    for (const char* prefix : {"\n  MAIL_", "\n  BACKUP_"}) {
        for (auto at = help.find(prefix); at != std::string::npos; at = help.find(prefix, at + 1)) {
            if (help.compare(at + 3, 15, "BACKUP_SERVICE_") == 0) continue;  // its address
            CHECK(is_page_setting(help.substr(at + 3, help.find_first_of(" \n", at + 3) - at - 3)));
            ++count;
        }
    }
    CHECK(count == page_settings.size());
}

TEST_CASE("setup: the description of the API has the page's settings") {
    const auto described = api::operation_at("PATCH", "/api/setup").body->names;
    std::set<std::string> names;
    for (const PageSetting& setting : page_settings) names.insert(setting.name);
    CHECK(names == std::set<std::string>(described.begin(), described.end()));
}

// Processes of different releases compare digests of a part's values in this order.
TEST_CASE("setup: the page's settings keep their order, and their secrets are marked") {
    std::string names;
    for (const PageSetting& setting : page_settings) {
        names.append(setting.name).append(setting.is_secret ? "* " : " ");
    }
    CHECK(names ==
          "PUBLIC_URL ACCESS FRONTEND_BIND_ADDRESS MAIL_URL* MAIL_OAUTH_URL MAIL_OAUTH_CLIENT_ID "
          "MAIL_OAUTH_CLIENT_SECRET* MAIL_OAUTH_REFRESH_TOKEN* MAIL_OAUTH_SCOPE STRIPE_SECRET_KEY* "
          "STRIPE_WEBHOOK_SECRET* BACKUP_DIR BACKUP_INTERVAL_SECONDS BACKUP_REPOSITORY "
          "BACKUP_PASSWORD* BACKUP_ACCESS_KEY_ID* BACKUP_SECRET_ACCESS_KEY* BACKUP_REGION ");
}

TEST_CASE("setup: a value must pass the validation of a start, and the page's own") {
    CHECK(status_of_change({{"FRONTEND_BIND_ADDRESS", "0.0.0.0"}, {"MAIL_URL", nullptr}}) == 200);
    for (const char* change :
         {R"({"FRONTEND_BIND_ADDRESS": "192.168.1.5"})", R"({"ACCESS": "open"})",
          R"({"ACCESS": ""})", R"({"BACKUP_DIR": "saved"})", R"({"BACKUP_DIR": "/a\nb"})",
          R"({"BACKUP_DIR": 1})", R"({"BACKUP_INTERVAL_SECONDS": "0"})",
          R"({"PUBLIC_URL": "http://example.org"})", R"({"PUBLIC_URL": "192.168.1.5"})",
          R"({"ADMIN_TOKEN": "sixteen characters"})", "[]"}) {
        INFO(change);
        CHECK(status_of_change(parse_json(change)) == 400);
    }
    CHECK(status_of_change({{"BACKUP_DIR", std::string(limits::max_setting_bytes, '/')}}) == 200);
    CHECK(status_of_change({{"BACKUP_DIR", std::string(limits::max_setting_bytes + 1, '/')}}) ==
          400);
}

TEST_CASE("setup: blanks around a pasted value are dropped, and an empty one unsets it") {
    const Environment set =
        changed_environment(without_variables, {{"STRIPE_SECRET_KEY", " sk_1 "}});
    CHECK(set.text("STRIPE_SECRET_KEY", "") == "sk_1");
    CHECK(changed_environment(set, {{"STRIPE_SECRET_KEY", ""}}).page_values().empty());
}

TEST_CASE("setup: only the holder of the cluster's secret can tag a link") {
    const std::string link = gateway::setup_link_with("secret", "https://a.example.org", "cluster");
    CHECK(gateway::secret_in(link) == "secret");
    CHECK(gateway::is_setup_link(link + '\n', "cluster"));
    CHECK_FALSE(gateway::is_setup_link(link, "another cluster"));
    CHECK_FALSE(gateway::is_setup_link("other" + link.substr(link.rfind('.')), "cluster"));
    CHECK_FALSE(gateway::is_setup_link(gateway::link_with("secret", "http://a"), "cluster"));
    CHECK_FALSE(gateway::is_setup_link(gateway::setup_link_with("secret", "http://a", ""), ""));
}

TEST_CASE("backup schedule: hourly after a change, at once after a sale, and else daily") {
    constexpr std::int64_t hour = 3'600;
    constexpr std::int64_t last = 1'000'000;
    CHECK(BackupRecord{"/saved"}.needs_backup({}, last, hour));
    BackupRecord record{.folder = "/saved", .saved = {7, 1}, .good_s = last, .verified_s = last};
    CHECK_FALSE(record.needs_backup({8, 1}, last + hour - 1, hour));
    CHECK(record.needs_backup({8, 1}, last + hour, hour));
    CHECK(record.needs_backup({8, 2}, last, hour));
    CHECK_FALSE(record.needs_backup({7, 1}, last + 24 * hour - 1, hour));
    CHECK(record.needs_backup({7, 1}, last + 24 * hour, hour));
    CHECK(record.needs_backup({7, 1}, last - 1, hour));  // the clock was set back
    CHECK_FALSE(record.needs_verification(last + 24 * hour - 1));
    CHECK(record.needs_verification(last + 24 * hour));

    record.failed_s = last;
    CHECK_FALSE(record.needs_backup({8, 2}, last + limits::backup_retry_seconds - 1, hour));
    CHECK(record.needs_backup({7, 1}, last + limits::backup_retry_seconds, hour));
}

TEST_CASE("backup schedule: the record of another folder, or a damaged one, is not used") {
    const std::string text = BackupRecord{"/saved", "/", {7, 1}, 100, 90}.to_text();
    CHECK(BackupRecord::from_text(text, "/saved").to_text() == text);
    CHECK(BackupRecord::from_text(text, "/other").good_s == 0);
    CHECK(BackupRecord::from_text(text.substr(1), "/saved").good_s == 0);
}

TEST_CASE("publish: its lines are replaced and removed without a change of the others") {
    for (const std::string others : {"", "a", "a\n", "a {\n}\n\n"}) {
        const std::string first = with_own_lines(others, "one\n");
        CHECK(first.starts_with(others + '\n'));
        CHECK(with_own_lines(first, "two\n") == with_own_lines(others, "two\n"));
        CHECK(with_own_lines(first, "") == others);
        CHECK_THROWS(with_own_lines(first.substr(0, first.find("# END")), ""));
    }
    CHECK(with_own_lines(with_own_lines("a\n", "one\n") + "later\n", "") == "a\nlater\n");
}

}  // namespace
}  // namespace gavel
