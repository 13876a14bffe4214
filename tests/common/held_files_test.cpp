#include "common/storage/held_files.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "common/storage/exclusive_database.h"
#include "tests/support/temporary_directory.h"

namespace gavel {
namespace {

namespace fs = std::filesystem;

struct HeldDatabase {
    HeldDatabase() {
        const auto create = [](Database& database) { database.execute("CREATE TABLE t(v)"); };
        file.emplace(path, ExclusiveDatabase::Options{1'000, create});
        REQUIRE_FALSE(insert());
    }

    std::optional<StorageError> insert() {
        return error_of([this] { file->database().execute("INSERT INTO t VALUES(1)"); });
    }

    const testing::TemporaryDirectory directory;
    const std::string path = directory.file("a.db");
    std::optional<ExclusiveDatabase> file;
};

std::string count_of_rows(const std::string& path) {
    return Database(path).query_text("SELECT count(*) FROM t");
}

TEST_CASE("the first commit after a file has left its path fails, and later ones change nothing") {
    for (const std::string suffix : {"", "-wal"}) {
        HeldDatabase held;
        CHECK_FALSE(HeldFiles::find_replacement({held.path}));
        fs::rename(held.path + suffix, held.directory.file("away"));
        const auto error = held.insert();
        REQUIRE(error);
        CHECK(error->kind() == StorageError::Kind::sync_failed);
        CHECK(std::string(error->what()).starts_with(held.path + suffix + " was deleted"));

        fs::rename(held.directory.file("away"), held.path + suffix);
        CHECK(held.insert());
        CHECK(HeldFiles::find_replacement({held.path}));
        CHECK_FALSE(HeldFiles::find_replacement({held.directory.file("other.db")}));
        held.file.reset();
        CHECK_FALSE(HeldFiles::find_replacement({held.path}));
        CHECK(count_of_rows(held.path) == "2");
    }
}

TEST_CASE("a deleted database can be copied after its connection is closed") {
    HeldDatabase held;
    for (const char* suffix : {"", "-wal", "-shm"}) fs::remove(held.path + suffix);
    const auto replacement = HeldFiles::find_replacement({held.path});
    REQUIRE(replacement);
    held.file.reset();
    fs::create_directory(held.directory.file("rescued"));
    replacement->all.at(0)->copy_to(held.directory.file("rescued"));
    CHECK(count_of_rows(held.directory.file("rescued/a.db")) == "1");
}

// In another process, because closing a file would end the locks that SQLite has on it.
void run_in(const testing::TemporaryDirectory& directory, const std::string& command) {
    // NOLINTNEXTLINE(bugprone-command-processor)
    REQUIRE(std::system(("cd '" + directory.file("") + "' && " + command).c_str()) == 0);
}

void checkpoint(HeldDatabase& held, const std::string& mode) {
    REQUIRE(held.file->database().query_text("PRAGMA wal_checkpoint(" + mode + ")") == "0");
}

TEST_CASE("no commit succeeds after a file was overwritten with an older copy") {
    for (const std::string name : {"a.db", "a.db-wal", "a.db-shm"}) {
        for (const std::string tool : {"cp copy ", "dd status=none conv=notrunc if=copy of="}) {
            for (const bool is_idle : {false, true}) {
                CAPTURE(name);
                CAPTURE(tool);
                HeldDatabase held;
                run_in(held.directory, "cp " + name + " copy");
                REQUIRE_FALSE(held.insert());
                if (name == "a.db") checkpoint(held, "PASSIVE");
                run_in(held.directory, tool + name);
                if (is_idle) CHECK(HeldFiles::find_replacement({held.path}));
                const auto error = held.insert();
                REQUIRE(error);
                CHECK(error->kind() == StorageError::Kind::sync_failed);
                const auto replacement = HeldFiles::find_replacement({held.path});
                REQUIRE(replacement);
                CHECK(replacement->path == held.directory.file(name));
                CHECK(replacement->all.at(0)->is_overwritten());
            }
        }
    }
}

TEST_CASE("a connection whose shared memory was overwritten loses no commit when it closes") {
    HeldDatabase held;
    run_in(held.directory, "cp a.db-shm copy");
    REQUIRE_FALSE(held.insert());
    run_in(held.directory, "cp copy a.db-shm");
    held.file.reset();
    CHECK(count_of_rows(held.path) == "2");
}

TEST_CASE("new times, owners and modes, and all writes of SQLite itself, are no replacement") {
    HeldDatabase held;
    Database& database = held.file->database();
    for (const char* mode : {"PASSIVE", "FULL", "RESTART", "TRUNCATE"}) {
        run_in(held.directory, "touch a.db* && chown $(id -u) a.db* && chmod 640 a.db*");
        CHECK_FALSE(held.insert());
        checkpoint(held, mode);
        CHECK_FALSE(HeldFiles::find_replacement({held.path}));
        database.execute("PRAGMA cache_size=10; BEGIN; INSERT INTO t VALUES(zeroblob(300000))");
        CHECK_FALSE(HeldFiles::find_replacement({held.path}));
        database.execute("ROLLBACK");
        CHECK_FALSE(held.insert());
        database.execute("INSERT INTO t VALUES(zeroblob(300000)); DELETE FROM t; VACUUM");
        checkpoint(held, mode);
        CHECK_FALSE(held.insert());
        Database(held.path).execute("INSERT INTO t VALUES(2)");
        CHECK_FALSE(HeldFiles::find_replacement({held.path}));
    }
}

}  // namespace
}  // namespace gavel
