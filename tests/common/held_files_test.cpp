#include "common/storage/held_files.h"

#include <doctest/doctest.h>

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

}  // namespace
}  // namespace gavel
