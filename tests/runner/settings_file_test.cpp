#include "services/settings/settings_file.h"

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/settings/settings.h"

namespace gavel {
namespace {

SettingsFile parsed(const std::string& text, const std::string& existing = "") {
    return parse_settings_file(text, "gavel.conf",
                               [&](const std::string& path) { return path == existing; });
}

TEST_CASE("settings file: a comment after a value is no part of it") {
    for (const std::string line : {"DATA_DIR=spring # the spring sale",
                                   "DATA_DIR='spring' # it's new", "export DATA_DIR = spring\t#"}) {
        CHECK(parsed(line).values.at("DATA_DIR") == "spring");
        CHECK(parsed(line).doubts.empty());
    }
    CHECK(parsed("DATA_DIR= # none").values.at("DATA_DIR").empty());
}

TEST_CASE("settings file: a removed setting is refused, and its successor is named") {
    for (const auto& [line, successor] :
         {std::pair("TLS=require", "CLUSTER_TLS"), std::pair("URL=http://localhost", "PUBLIC_URL"),
          std::pair("RAFT_JOIN=1", "with JOIN")}) {
        CHECK_THROWS_WITH_AS(parsed(line), doctest::Contains(successor), ConfigError);
    }
}

TEST_CASE("settings file: a # in quotes or within a word belongs to the value") {
    CHECK(parsed("DATA_DIR=\"sale #2\" # note").values.at("DATA_DIR") == "sale #2");
    CHECK(parsed("DATA_DIR=sale#2").values.at("DATA_DIR") == "sale#2");
    CHECK(parsed("CLUSTER_TOKEN='my secret #1'").doubts.empty());
}

TEST_CASE("settings file: a secret or an existing folder with a # stays, and its line is named") {
    const SettingsFile file =
        parsed("# Sale\rDATA_DIR=sale #2\r\nCLUSTER_TOKEN=my secret #1", "sale #2");
    CHECK(file.values.at("DATA_DIR") == "sale #2");
    CHECK(file.values.at("CLUSTER_TOKEN") == "my secret #1");
    REQUIRE(file.doubts.size() == 2);
    CHECK(file.doubts[0].starts_with("gavel.conf line 2:"));
    CHECK(file.doubts[1].starts_with("gavel.conf line 3:"));
    CHECK(file.doubts[1].find("my secret") == std::string::npos);
    CHECK(parsed("AUCTION_LOG=sqlite:a #1.db", "a #1.db").values.at("AUCTION_LOG") ==
          "sqlite:a #1.db");
}

}  // namespace
}  // namespace gavel
