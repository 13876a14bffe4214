#include <doctest/doctest.h>

#include <set>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/backup/backup_folder.h"
#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/retention.h"
#include "services/backup/off_site/snapshots.h"
#include "services/backup/restore/retries.h"

namespace gavel::off_site {
namespace {

using Ids = std::vector<std::string>;

constexpr std::int64_t hour_s = 3'600;
constexpr std::int64_t day_s = 86'400;
constexpr std::int64_t noon_s = 100 * day_s + 12 * hour_s;

Ids snapshot_ids(const Snapshots& snapshots) {
    Ids ids;
    for (const Snapshot& one : snapshots) ids.push_back(one.id);
    return ids;
}

Snapshot original(const char* id, std::int64_t time_s, std::uint64_t index) {
    return {id, time_s, "house", {}, index};
}

// Of a house that was restored from entry 10 at the time 500.
Snapshot successor(const char* id, std::int64_t time_s, std::uint64_t index,
                   const char* generation = "b") {
    return {id, time_s, "house", {{11, generation}}, index, 500};
}

TEST_CASE("off-site: the tags carry the log, its chain and its index") {
    const Snapshot made{"1a2b", 60, "house", {{11, "b"}, {200, "c"}}, 321, 30};
    nlohmann::json listed{
        {"id", "1a2b"}, {"time", "1970-01-01T00:01:00Z"}, {"tags", tags_of(made)}};
    listed["tags"].push_back("the owner's tag");
    CHECK(snapshots_in('[' + json_text(listed) + ']') == Snapshots{made});
}

TEST_CASE("off-site: snapshots without valid tags are not Gavel's") {
    for (const std::string tags :
         {"null", R"(["log=a"])", R"(["log=a","index=-1"])", R"(["log=a b","index=1"])",
          R"(["log=a","index=1","generation=7"])"}) {
        CHECK(snapshots_in(R"([{"id":"1","time":"2026-05-16T22:30:00Z","tags":)" + tags + "}]") ==
              Snapshots());
    }
    for (const char* text : {"", "[", "[1]", "[{}]"}) CHECK(!snapshots_in(text));
}

TEST_CASE("off-site: a time is in UTC unless it has an offset") {
    for (const char* text :
         {"1970-01-02T00:00:00Z", "1970-01-02 00:00", "1970-01-02T02:00+02:00"}) {
        CHECK(parse_time(text) == day_s);
    }
    for (const char* text :
         {"", "yesterday", "1970-01-02", "1970-02-30 00:00", "1970-01-02 00:00 pm"}) {
        CHECK(!parse_time(text));
    }
}

TEST_CASE("off-site: the end of the chain counts, and not the latest time") {
    Snapshots all{original("a1", 9'000, 5), original("a2", 8'000, 10)};
    CHECK(snapshot_ids(ends_of(all)) == Ids{"a2"});
    all.push_back(successor("b1", 600, 12));
    CHECK(snapshot_ids(ends_of(all)) == Ids{"b1"});
    CHECK(conflict_in(all).empty());
}

TEST_CASE("off-site: entries that a restore has dropped are neither a conflict nor a fallback") {
    const Snapshots all{original("a1", 100, 10), original("a2", 200, 11), original("a3", 300, 90),
                        successor("b1", 600, 12), successor("b2", 700, 13)};
    CHECK(snapshot_ids(ends_of(all)) == Ids{"b2"});
    CHECK(snapshot_ids(history_of(all.back(), all)) == Ids{"b2", "b1", "a1"});
}

TEST_CASE("off-site: a generation that went on after its successor began is a conflict") {
    const Snapshots all{original("a1", 501, 11), successor("b1", 9'000, 40)};
    CHECK(snapshot_ids(ends_of(all)) == Ids{"b1", "a1"});
    CHECK(conflict_in(all).starts_with("the old server went on"));
}

TEST_CASE("off-site: a server's successors are the generations of later restores") {
    Snapshots all{original("a1", 100, 10), successor("b1", 600, 12), successor("c1", 700, 12, "c")};
    CHECK(successors_of(original("", 0, 90), all) == std::set<std::string>{"b", "c"});
    CHECK(successors_of(successor("", 0, 90), all).empty());
    all.back().began_s = 650;  // the same backup was restored once more
    CHECK(successors_of(successor("", 0, 90), all) == std::set<std::string>{"c"});
    CHECK(successors_of(successor("", 0, 90, "c"), all).empty());
}

TEST_CASE("off-site: a restore has left out the latest copy with further entries") {
    const Snapshot house = successor("", 0, 40);
    Snapshots all{original("a1", 100, 10)};
    CHECK_FALSE(left_out_of(house, all));
    all.insert(all.end(), {original("a3", 550, 30), original("a2", 510, 11)});
    CHECK(left_out_of(house, all) == original("a3", 550, 30));
    all.push_back(successor("b1", 600, 40));
    CHECK_FALSE(left_out_of(house, all));
}

TEST_CASE("off-site: two restores of one generation are a fork") {
    const Snapshots all{original("a1", 100, 10), successor("b1", 600, 12),
                        successor("c1", 700, 14, "c")};
    CHECK(snapshot_ids(ends_of(all)) == Ids{"c1", "b1"});
    CHECK(conflict_in(all).starts_with("the house was restored more than once"));
    CHECK(snapshot_ids(history_of(all.back(), all)) == Ids{"c1", "a1"});
}

TEST_CASE("off-site: another house has its own end, and never expires") {
    const Snapshots all{
        {"x1", 1, "other", {}, 1}, {"x2", 2, "other", {}, 2}, successor("b1", 600, 12)};
    CHECK(conflict_in(all) == "the repository contains several houses");
    CHECK(snapshot_ids(history_of(all.back(), all)) == Ids{"b1"});
    CHECK(expired_ids(all, "house", noon_s).empty());
    CHECK(expired_ids(all, "new", noon_s).empty());
}

TEST_CASE("off-site: all stay for an hour, hourly ones for two days, and daily ones for 30") {
    Snapshots all{original("too old", noon_s - 30 * day_s - 1, 1),
                  original("daily", noon_s - 29 * day_s, 2),
                  original("same day", noon_s - 49 * hour_s, 3),
                  original("hourly 1", noon_s - 48 * hour_s, 4),
                  original("hourly 2", noon_s - 47 * hour_s, 5),
                  original("same hour", noon_s - hour_s - 2, 6),
                  original("hourly 3", noon_s - hour_s - 1, 7),
                  original("recent 1", noon_s - hour_s, 8),
                  original("recent 2", noon_s - 1, 9)};
    // The server has run all the time.
    all.push_back(original("yesterday", noon_s - day_s, 5));
    for (int days = 3; days < 29; ++days) {
        all.push_back(original("daily", noon_s - days * day_s, 2));
    }
    CHECK(expired_ids(all, "house", noon_s) == Ids{"too old", "same day", "same hour"});
    CHECK(expired_ids(all, "house", 0) == Ids{"same day", "same hour"});  // the clock was reset
}

TEST_CASE("off-site: a generation's last snapshot stays for 30 days, and the house's for ever") {
    Snapshots all{original("a1", 100, 9), original("a2", 200, 90), successor("b1", 600, 12)};
    CHECK(expired_ids(all, "house", 34 * day_s) == Ids{"a1", "a2"});
    for (std::uint64_t day = 1; day <= 30; ++day) {
        all.push_back(successor("daily", static_cast<std::int64_t>(day) * day_s, 12 + day));
    }
    CHECK(expired_ids(all, "house", 30 * day_s) == Ids{"a1"});
    CHECK(expired_ids(all, "house", 31 * day_s) == Ids{"a1", "a2", "b1"});
}

TEST_CASE("off-site: a copy has the earlier logs, but only the current personal records") {
    Backup backup;
    backup.number = 7;
    backup.copies["people"].name = "people-7.txt";
    backup.earlier = {"until-5"};
    CHECK(entries_of(backup) == std::set<std::string>{"backup.json", "images", "people-7.txt",
                                                      "state-7.json", "until-5"});
}

TEST_CASE("off-site: a message quotes restic without the secrets") {
    const Error error = error_in("Fatal: rest:https://ann:pw@host/ KEY SECRET PASS\n",
                                 {"rest:https://ann:pw@host/", "PASS", "KEY", "SECRET"});
    CHECK(error.cause() == "other");
    CHECK(std::string(error.what()) ==
          "restic has failed: Fatal: rest:https://***@host/ *** *** ***");
    CHECK(
        error_in(R"({"code":12,"message":"Fatal: wrong password or no key found"})", {}).cause() ==
        "wrong_password");
}

TEST_CASE("off-site: a cap on requests or downloads is not a full storage") {
    const auto cause = [](const std::string& reason) {
        return error_in("Fatal: List(key): " + reason + '\n', {}).cause();
    };
    CHECK(cause("Transaction cap exceeded, see the Caps & Alerts page") == "request_cap");
    CHECK(cause("download bandwidth or transaction (Class B) cap exceeded") == "request_cap");
    CHECK(cause("Cannot upload files, storage cap exceeded") == "storage_full");
}

TEST_CASE("off-site: restic may retry scattered failures, but not lasting ones") {
    const auto failure = [](const std::string& file, const char* reason = "broken pipe") {
        return "Save(<data/" + file + ">) returned error, retrying after 1s: " + reason + '\n';
    };
    CHECK(!retries_in_vain(failure("1") + failure("2") + failure("3") + failure("1")));
    CHECK(retries_in_vain(failure("1") + failure("1") + failure("1")));
    CHECK(retries_in_vain(failure("1", "Access Denied.")));
}

// The messages are those of restic 0.14 and 0.18.
TEST_CASE("off-site: only a missing file or a wrong hash is damage") {
    const std::string retry = "Load(<data/54b6>, 317, 0) returned error, retrying after 1.08s: ";
    for (const char* reason : {"Please reduce your request rate.", "ReadFull: unexpected EOF"}) {
        CHECK(error_in(retry + reason, {}).cause() == "unreachable");
    }
    for (const std::string& message :
         {retry + "an answer that nobody has seen yet",
          retry + "read /r/data/54: input/output error",
          std::string("ignoring error for /a: UtimesNano: no such file or directory"),
          std::string("it was ended by signal 9")}) {
        CHECK(error_in(message, {}).cause() == "other");
    }
    for (const std::string& message :
         {retry + "The specified key does not exist.",
          retry + "open /r/data/54: no such file or directory",
          retry + "The requested range is not satisfiable",
          std::string("Load(<data/3279>, 317, 0) failed: restic-file-too-short"),
          std::string("ignoring error for /: id 8751 not found in repository"),
          std::string("ignoring error for /b: nonce is invalid"),
          std::string("Fatal: load <index/87c5>: invalid data returned")}) {
        CHECK(error_in(message, {}).cause() == "damaged");
    }
}

TEST_CASE("off-site: a snapshot that the storage withholds is not a damaged one") {
    const std::string damaged =
        "could not load snapshot b177: load <snapshot/b177>: invalid data returned\n";
    const std::string withheld =
        "Ignoring \"c288\": failed to load snapshot c288: Access Denied.\n";
    CHECK(!skipped_snapshot_in("", {}));
    CHECK(skipped_snapshot_in(damaged, {}).value().cause() == "damaged");
    CHECK(skipped_snapshot_in(damaged + withheld + damaged, {}).value().cause() == "wrong_keys");
}

TEST_CASE("off-site: a restore repeats what may pass, and believes damage the second time") {
    // The pauses and the outcome, if the attempts fail with these causes and the next one succeeds.
    const auto course = [](const Ids& causes) {
        std::string seen;
        std::size_t attempts = 0;
        try {
            retry_reading(
                [&] {
                    if (attempts < causes.size()) throw Error(causes[attempts++], "");
                },
                [&seen](const Error&, int seconds) { seen += std::to_string(seconds) + ' '; });
        } catch (const Error& error) {
            return seen + error.cause();
        }
        return seen + "done";
    };
    CHECK(course({"unreachable", "timeout", "other"}) == "2 4 8 done");
    CHECK(course(Ids(5, "unreachable")) == "2 4 8 16 unreachable");
    CHECK(course({"wrong_keys"}) == "wrong_keys");
    CHECK(course({"damaged", "other", "damaged"}) == "2 done");
    CHECK(course({"damaged", "damaged"}) == "damaged");
}

}  // namespace
}  // namespace gavel::off_site
